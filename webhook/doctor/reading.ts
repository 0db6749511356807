// SPDX-License-Identifier: Apache-2.0
// A check of `countersign doctor`: whether the server can read the objects of protected namespaces back. A set with an object that the
// server may not read never becomes complete, and drift of such objects goes unseen.
import { at, listAt, textAt, textsAt } from '../../base/json/fields.ts';
import type { UnreadableResource } from '../../engine/delivery/drift/predicates.ts';
import { readerRoleOf, type ServerAccount } from '../../engine/delivery/reader.ts';
import { ClusterError } from '../../kube/error.ts';
import { type Diagnosis, diagnosesFor, shortList } from './diagnosis.ts';
import { type FetchedMetrics, seriesIn } from './metrics.ts';
import { type Api, namespaceOf } from './objects.ts';

export interface ReadingExamination {
  readonly api: Api;
  /** The protected namespaces that exist. */
  readonly namespaces: readonly string[];
  /** The pods of the webhook. Empty if it runs outside the cluster. */
  readonly pods: readonly unknown[];
  /** The account that printed commands name if there are no pods. */
  readonly usualAccount: ServerAccount;
  readonly metrics: FetchedMetrics;
}

/** The right to list and watch a resource: in one namespace, or else in the whole cluster. */
type ReadRight = Omit<UnreadableResource, 'why'>;

/** The resources that the server watches in every protected namespace, to find unapproved objects. */
export const ALWAYS_READ: readonly ReadRight[] = Object.entries({
  '': [
    ...['pods', 'services', 'configmaps', 'serviceaccounts', 'persistentvolumeclaims'],
    ...['replicationcontrollers', 'resourcequotas', 'limitranges'],
  ],
  apps: ['deployments', 'statefulsets', 'daemonsets', 'replicasets'],
  batch: ['jobs', 'cronjobs'],
  autoscaling: ['horizontalpodautoscalers'],
  'networking.k8s.io': ['ingresses', 'networkpolicies'],
  policy: ['poddisruptionbudgets'],
  'rbac.authorization.k8s.io': ['roles', 'rolebindings'],
}).flatMap(([group, resources]) => resources.map((resource) => ({ group, resource })));

const { ok, warn, fail } = diagnosesFor('reading');
const titleOf = ({ group, resource }: ReadRight): string => (group ? `${resource}.${group}` : resource);
const placeOf = ({ namespace }: ReadRight): string =>
  namespace === undefined ? 'in the whole cluster' : `in namespace ${JSON.stringify(namespace)}`;

/** Names each missing right with the commands that grant it. It asks the server itself, and the API server about the pods' account. */
export async function checkReading(examination: ReadingExamination): Promise<readonly Diagnosis[]> {
  const { api, namespaces, pods, usualAccount, metrics } = examination;
  if (!isConnected(examination))
    return [
      warn(
        'the server has no connection to the cluster, so sets are admitted, not confirmed, and drift goes unseen',
        'start it with --in-cluster or --kubeconfig FILE',
      ),
    ];
  const account = accountOf(pods[0]);
  const reviewed = account && (await reviewRights(api, account, namespaces));
  const reported = 'text' in metrics ? unreadableIn(metrics.text) : [];
  const missing = [...(reviewed ?? []), ...reported.filter(({ why }) => why === 'forbidden')];
  const failing = reported.filter(({ why }) => why === 'unavailable');
  const found = [
    ...[...Map.groupBy(missing, placeOf)].map(([place, rights]) =>
      missingRights(place, rights, account ?? usualAccount),
    ),
    ...[...Map.groupBy(failing, placeOf)].map(([place, rights]) =>
      warn(
        `the API server fails to list ${shortList(rights.map(titleOf))} ${place}`,
        'check the API server, and the APIService or conversion webhook of these resources',
      ),
    ),
  ];
  if (found.length > 0) return found;
  if ('text' in metrics) return [ok('the server reports no resource that it cannot read')];
  return reviewed === undefined
    ? [warn(`the rights of the server are not known: ${metrics.why}`, metrics.hint)]
    : [
        ok(
          'the server may read the usual kinds in each protected namespace; --metrics also checks the others',
        ),
      ];
}

/** False only if the server says so, or if the command line of its pods lacks the flags. */
function isConnected({ metrics, pods }: ReadingExamination): boolean {
  if ('text' in metrics) return seriesIn(metrics.text, 'cluster_connection')[0]?.value !== 0;
  const words = listAt(pods[0], 'spec', 'containers')
    .flatMap((one) => [...textsAt(one, 'command'), ...textsAt(one, 'args')])
    .join(' ');
  return !/\bserve\b/.test(words) || /--(?:in-cluster|kubeconfig)\b/.test(words);
}

function accountOf(pod: unknown): ServerAccount | undefined {
  const name = textAt(pod, 'spec', 'serviceAccountName');
  return name === undefined ? undefined : { namespace: namespaceOf(pod), name };
}

/** The names end up in commands that people paste, so a series with other characters than Kubernetes allows is left out. */
const unreadableIn = (metrics: string): readonly UnreadableResource[] =>
  seriesIn(metrics, 'unreadable_resources').flatMap(({ labels }) => {
    const { group = '', resource = '', namespace = '', why } = labels;
    if (!/^[a-z0-9.-]+$/.test(`${group}${resource}${namespace}`)) return [];
    const cause = why === 'forbidden' ? why : 'unavailable';
    return [{ group, resource, ...(namespace === '' ? {} : { namespace }), why: cause } as const];
  });

/** The rights of `ALWAYS_READ` that an account lacks. Undefined if the API server does not tell the user of doctor. */
async function reviewRights(
  api: Api,
  account: ServerAccount,
  namespaces: readonly string[],
): Promise<readonly ReadRight[] | undefined> {
  const subject = {
    user: `system:serviceaccount:${account.namespace}:${account.name}`,
    groups: ['system:serviceaccounts', `system:serviceaccounts:${account.namespace}`, 'system:authenticated'],
  };
  const isAllowed = async (right: ReadRight, verb: string): Promise<boolean> => {
    const spec = { ...subject, resourceAttributes: { ...right, verb } };
    const { value } = await api.ask({
      method: 'POST',
      path: '/apis/authorization.k8s.io/v1/subjectaccessreviews',
      body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec },
    });
    return at(value, 'status', 'allowed') === true;
  };
  const lacking = async (rights: readonly ReadRight[]): Promise<readonly ReadRight[]> => {
    const allowed = await Promise.all(
      rights.map(async (right) => (await isAllowed(right, 'list')) && isAllowed(right, 'watch')),
    );
    return rights.filter((_, index) => !allowed[index]);
  };
  try {
    const missing = [...(await lacking([{ group: '', resource: 'namespaces' }]))];
    // A right in the whole cluster needs no review in each namespace.
    const local = await lacking(ALWAYS_READ);
    for (const namespace of namespaces)
      missing.push(...(await lacking(local.map((right) => ({ ...right, namespace })))));
    return missing;
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return undefined;
  }
}

/** The result for the rights that are missing in one place. */
function missingRights(place: string, rights: readonly ReadRight[], account: ServerAccount): Diagnosis {
  const unique = [...new Map(rights.map((right) => [titleOf(right), right])).values()];
  const titles = unique.map(titleOf).sort();
  const namespace = unique[0]?.namespace;
  const [role, subject] = [readerRoleOf(account), `--serviceaccount=${account.namespace}:${account.name}`];
  const result = (value: string, details: readonly string[]): Diagnosis => ({
    ...fail(
      `the server may not list and watch ${titles.join(', ')} ${place}, so sets with such objects stay incomplete and their drift goes unseen`,
      `add ${value} in the chart, or run the commands above`,
    ),
    details,
  });
  if (namespace === undefined)
    return result(
      'the resources to readBack.clusterResources',
      titles.flatMap((title) => [
        `kubectl create clusterrole ${role}-${title} --verb=list,watch --resource=${title}`,
        `kubectl create clusterrolebinding ${role}-${title} --clusterrole=${role}-${title} ${subject}`,
      ]),
    );
  // The chart's role has all of `ALWAYS_READ`. If one of these is missing, so is the binding. Anything else is missing in the role.
  const others = unique.filter((right) => !ALWAYS_READ.some((one) => titleOf(one) === titleOf(right)));
  if (others.length < unique.length)
    return result('the namespace to readBack.namespaces', [
      `kubectl create rolebinding ${role}-added --namespace=${namespace} --clusterrole=${role} ${subject}`,
    ]);
  const patch = others.map(({ group, resource }) => ({
    op: 'add',
    path: '/rules/-',
    value: { apiGroups: [group], resources: [resource], verbs: ['list', 'watch'] },
  }));
  return result('the resources to readBack.resources', [
    `kubectl patch clusterrole ${role} --type=json --patch='${JSON.stringify(patch)}'`,
  ]);
}
