// SPDX-License-Identifier: Apache-2.0
// Reports what an approval of a set does not guarantee: unpinned values, test hooks that the set leaves out, and objects that admission
// cannot protect. These notices are findings, so that the record lists them and every approver sees them.
import { fitsName } from '../../config/names.ts';
import { isClusterResource, isNeverProtected, isProtectedByName, pluralOf } from '../../delivery/reach.ts';
import type { Document, ObjectId } from '../../manifest/index.ts';
import { isListed } from '../../record/set.ts';
import { isUnnamedTest, unpinnedPaths } from '../../record/unpinned.ts';
import { groupOf, kindOf } from '../../schema/table.ts';
import type { Finding } from './finding.ts';

/** What each notice means, by its rule. A record has no messages, so its readers print these. */
export const SET_NOTICES: ReadonlyMap<string, string> = new Map([
  ['set.unprotected', 'admission cannot protect these objects, so only drift detection covers them'],
  [
    'set.unpinned',
    'these values differ in each rendering, so any digest or any certificates are admitted there',
  ],
  [
    'set.test-hook',
    'these test hooks have random names, so the set leaves them out and a protected environment denies them',
  ],
]);

/** Whether a finding is such a notice. It informs approvers, and never fails a check. */
export const isSetNotice = ({ rule, result }: { readonly rule: string; readonly result: string }): boolean =>
  result === 'warn' && SET_NOTICES.has(rule);

/** The objects for which an environment requires a record. */
export interface ProtectedObjects {
  /** Names and patterns. Absent if labels or a ConfigMap can add namespaces. */
  readonly namespaces?: readonly string[];
  readonly clusterScoped?: true;
}

/** The notices about one object. `protects` is undefined if the environment requires no record. */
export function setNotices(document: Document, protects: ProtectedObjects | undefined): readonly Finding[] {
  const { id: object } = document;
  if (object === undefined) return [];
  const notice = (rule: string, message: string): Finding => ({
    rule,
    result: 'warn',
    message,
    severity: 'low',
    controls: [],
    object,
  });
  if (isUnnamedTest(document))
    return [
      notice(
        'set.test-hook',
        'this test hook has a random name, so it is left out of the set; a protected environment denies it',
      ),
    ];
  const why = protects && isListed(document) ? whyUnprotected(object, protects) : undefined;
  return [
    ...(why === undefined
      ? []
      : [
          notice(
            'set.unprotected',
            `admission cannot protect this object, because ${why}; drift detection covers it`,
          ),
        ]),
    ...unpinnedPaths(document).map((path) => ({
      ...notice(
        'set.unpinned',
        `${path} is unpinned: it differs in each rendering, so an approval covers ${path.endsWith('/caBundle') ? 'any certificates' : 'any digest'} there`,
      ),
      path,
    })),
  ];
}

/** Why the webhook does not compare the writes of an object with the sets of this environment; undefined if it does. */
function whyUnprotected(
  { apiVersion, kind, namespace, name }: ObjectId,
  protects: ProtectedObjects,
): string | undefined {
  const group = groupOf(apiVersion);
  if (group === 'admissionregistration.k8s.io') return 'Kubernetes sends its kind to no webhook';
  const isNamespaced = kindOf(apiVersion, kind)?.isNamespaced ?? namespace !== undefined;
  if (!isNamespaced && isProtectedByName({ group, kind })) return undefined;
  if (isNeverProtected({ group, resource: pluralOf(kind) }))
    return 'a cluster must be able to write its kind while the webhook is down';
  if (group === '' && kind === 'Namespace') return whyOutside(name, protects);
  if (isNamespaced) return namespace === undefined ? undefined : whyOutside(namespace, protects);
  if (protects.clusterScoped !== true) return 'it has no namespace and the environment is not clusterScoped';
  return isClusterResource({ group, kind }) ? undefined : 'its kind is not sent to the webhook';
}

function whyOutside(namespace: string, { namespaces }: ProtectedObjects): string | undefined {
  if (namespace === 'kube-system') return 'kube-system is exempt from the webhook';
  const isInside = namespaces?.some((pattern) => fitsName(pattern, namespace)) ?? true;
  return isInside ? undefined : `namespace ${JSON.stringify(namespace)} is outside the environment`;
}
