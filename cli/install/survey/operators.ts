// SPDX-License-Identifier: Apache-2.0
// Finds the operators that write into protected namespaces, and proposes `derived` entries for them. A stored object does not name the user
// who wrote it. So the operator of an object is the service account that may update the status of its owner.
import { listAt, textAt, textsAt } from '../../../base/json/fields.ts';
import type { DerivedWrites } from '../../../engine/config/delivery.ts';
import type { Project } from '../../../engine/config/project.ts';
import { kindName } from '../../../engine/delivery/actor/index.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import type { Resource } from '../../../kube/resources.ts';
import { type ListedObject, listAll } from './objects.ts';

export interface Operators {
  readonly derived: readonly DerivedWrites[];
  /** Writers for which no safe entry follows from the stored objects. */
  readonly unknown: readonly string[];
}

const RBAC = '/apis/rbac.authorization.k8s.io/v1';
/** The field managers of Kubernetes itself, and of the tools that deliver. */
const USUAL = /^(?:kube|[hH]elm|kustomize-controller|argocd-|countersign|before-first-apply$|k3s$|unknown$)/;

export async function findOperators(
  api: ClusterApi,
  objects: readonly ListedObject[],
  { project, custom }: { readonly project: Project; readonly custom: readonly Resource[] },
): Promise<Operators> {
  const kindOf = ({ group, kind }: Resource): string => kindName(group, kind);
  const byOwner = Map.groupBy(objects, ({ object }) => ownerAmong(custom, object));
  const unknown = new Set(
    (byOwner.get(undefined) ?? []).flatMap(({ object, resource }) =>
      managersOf(object).map((manager) => `${JSON.stringify(manager)} writes ${kindOf(resource)}`),
    ),
  );
  const owned = [...byOwner].flatMap(([owner, written]) => (owner === undefined ? [] : [{ owner, written }]));
  const grants = owned.length === 0 ? [] : await grantsOf(api);
  const derived = owned.flatMap(({ owner, written }) => {
    const declared = (project.derived ?? [])
      .filter((one) => one.owner === kindOf(owner))
      .flatMap(({ kinds }) => kinds);
    const kinds = [...new Set(written.map(({ resource }) => kindOf(resource)))]
      .filter((kind) => !declared.includes(kind))
      .sort();
    if (kinds.length === 0) return [];
    const [user, second] = new Set(
      grants
        .filter(({ rules }) => rules.some((rule) => setsStatus(rule, owner)))
        .flatMap(({ users }) => users),
    );
    if (user !== undefined && second === undefined) return [{ user, kinds, owner: kindOf(owner) }];
    unknown.add(`the operator of ${kindOf(owner)} writes ${kinds.join(', ')}`);
    return [];
  });
  return { derived, unknown: [...unknown].sort() };
}

function ownerAmong(custom: readonly Resource[], object: unknown): Resource | undefined {
  const owners = listAt(object, 'metadata', 'ownerReferences');
  return custom.find(({ group, kind }) =>
    owners.some((one) => textAt(one, 'kind') === kind && textAt(one, 'apiVersion')?.startsWith(`${group}/`)),
  );
}

const managersOf = (object: unknown): readonly string[] =>
  listAt(object, 'metadata', 'managedFields')
    .filter((one) => textAt(one, 'subresource') !== 'status')
    .flatMap((one) => textAt(one, 'manager') ?? [])
    .filter((manager) => !USUAL.test(manager));

/** A rule for all API groups belongs to an administrator, and does not count. */
const setsStatus = (rule: unknown, { group, resource }: Resource): boolean =>
  textsAt(rule, 'apiGroups').includes(group) &&
  textsAt(rule, 'resources').some((one) => one === `${resource}/status` || one === '*') &&
  textsAt(rule, 'verbs').some((verb) => ['update', 'patch', '*'].includes(verb));

/** The rules of each ClusterRoleBinding, with its service accounts. */
async function grantsOf(
  api: ClusterApi,
): Promise<readonly { readonly rules: readonly unknown[]; readonly users: readonly string[] }[]> {
  const roles = new Map(
    (await listAll(api, `${RBAC}/clusterroles`)).map((role) => [
      textAt(role, 'metadata', 'name'),
      listAt(role, 'rules'),
    ]),
  );
  return (await listAll(api, `${RBAC}/clusterrolebindings`)).map((binding) => ({
    rules: roles.get(textAt(binding, 'roleRef', 'name')) ?? [],
    users: listAt(binding, 'subjects')
      .filter((one) => textAt(one, 'kind') === 'ServiceAccount')
      .map((one) => `system:serviceaccount:${textAt(one, 'namespace')}:${textAt(one, 'name')}`),
  }));
}
