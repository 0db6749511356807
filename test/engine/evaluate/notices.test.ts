// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { type ProtectedObjects, setNotices } from '../../../engine/evaluate/decide/notices.ts';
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
});
