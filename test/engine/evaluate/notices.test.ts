// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { isSetNotice, type ProtectedObjects, setNotices } from '../../../engine/evaluate/decide/notices.ts';
import { documentOf } from './stubs.ts';

function reasonOf(id: string, protects: ProtectedObjects | undefined): string | undefined {
  const [group, kind = '', namespace, name = ''] = id.split('/');
  const metadata = { name, ...(namespace ? { namespace } : {}) };
  const [notice] = setNotices(
    documentOf({ apiVersion: group ? `${group}/v1` : 'v1', kind, metadata }),
    protects,
  );
  return notice?.message.replace(
    /^admission cannot protect this object, because (.*); drift detection covers it$/,
    '$1',
  );
}

describe('an object of a protected environment', () => {
  const VITAL = 'a cluster must be able to write its kind while the webhook is down';
  const ROLE = 'rbac.authorization.k8s.io/ClusterRole//a';

  it.each([
    ['admissionregistration.k8s.io/ValidatingAdmissionPolicy//a', 'Kubernetes sends its kind to no webhook'],
    ['coordination.k8s.io/Lease/shop/a', VITAL],
    ['cilium.io/CiliumNode//a', VITAL],
    ['/Namespace//other', 'namespace "other" is outside the environment'],
    ['/ConfigMap/kube-system/a', 'kube-system is exempt from the webhook'],
    [ROLE, 'it has no namespace and the environment is not clusterScoped'],
    ['networking.k8s.io/IPAddress//a', VITAL],
    ['apiregistration.k8s.io/APIService//a', undefined],
    ['apiregistration.k8s.io/APIService/shop/a', undefined],
    ['shop.example/Pool//a', undefined],
    ['/Namespace//shop', undefined],
    ['/Secret/shop/a', undefined],
    ['/Secret//a', undefined],
  ])('such as %s is unprotected because: %s', (id, reason) => {
    expect(reasonOf(id, { namespaces: ['shop'] })).toBe(reason);
  });

  it('is unprotected if clusterScoped does not cover its kind', () => {
    expect(reasonOf('storage.k8s.io/FutureKind//a', { clusterScoped: true })).toBe(
      'its kind is not sent to the webhook',
    );
  });

  it('has no notice if its environment is clusterScoped, may select its namespace, or requires no record', () => {
    const reasons = [
      reasonOf(ROLE, { clusterScoped: true }),
      reasonOf('/Namespace//other', {}),
      reasonOf(ROLE, undefined),
    ];
    expect(reasons).toEqual([undefined, undefined, undefined]);
  });
});

describe('a placeholder in a manifest', () => {
  it('has a notice only where it unpins a value', () => {
    const [unpinned, block] = ['countersign/unpinned', 'countersign/unpinned\n'];
    const annotations = { 'checksum/a': block, 'checksum/b': 'abcdef01', other: unpinned };
    const value = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'a', annotations },
      data: { caBundle: unpinned },
    };
    expect(setNotices(documentOf(value), undefined).map(({ rule, path }) => [rule, path])).toEqual([
      ['set.unpinned', '/metadata/annotations/checksum~1a'],
    ]);
    expect(setNotices(documentOf({ a: unpinned }), {})).toEqual([]);
  });

  it('has a notice that says which values an approval covers', () => {
    const service = documentOf({
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: 'a', annotations: { checksum: 'countersign/unpinned' } },
      spec: { caBundle: 'countersign/unpinned' },
    });
    expect(setNotices(service, undefined).map(({ message }) => message)).toEqual([
      '/metadata/annotations/checksum is unpinned: it differs in each rendering, so an approval covers any digest there',
      '/spec/caBundle is unpinned: it differs in each rendering, so an approval covers any certificates there',
    ]);
  });
});

describe('a test hook with a random name', () => {
  it('has a notice that the set leaves it out', () => {
    const id = { namespace: 'shop', name: 'probe-%random%' };
    const metadata = { ...id, annotations: { 'helm.sh/hook': 'test' } };
    expect(
      setNotices(documentOf({ apiVersion: 'v1', kind: 'Pod', metadata }), { namespaces: ['till'] }),
    ).toEqual([
      {
        rule: 'set.test-hook',
        result: 'warn',
        message:
          'this test hook has a random name, so it is left out of the set; a protected environment denies it',
        severity: 'low',
        controls: [],
        object: { apiVersion: 'v1', kind: 'Pod', ...id },
      },
    ]);
  });
});

describe('a finding', () => {
  it.each([
    ['set.unpinned', 'warn', true],
    ['set.unpinned', 'fail', false],
    ['pod.privileged', 'warn', false],
  ])('of %s with the result %s is a notice: %s', (rule, result, isNotice) => {
    expect(isSetNotice({ rule, result })).toBe(isNotice);
  });
});
