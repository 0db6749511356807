// SPDX-License-Identifier: Apache-2.0
// The part of `countersign doctor` that looks for ways to change a protected environment without approval.
// - powers.ts names the RBAC rights that bypass the webhook, rights.ts reads the bindings, and holders.ts lists the users who have them.
// - reach.ts finds changes that the webhook does not see, and cycles.ts finds parts that could not start in a rebuilt cluster.
// - enrolment.ts checks that the Project lists this cluster, by the uid of kube-system. Records then count only in the listed clusters.
// - on_call.ts lists the people whom the Project lets act without an approval.
// - sources.ts checks when the server last read each store of approvals (record source). A server that lags misses revocations.
// - timeline.ts checks that several replicas share one ledger in PostgreSQL, from which they learn which approved sets are in force.
import { at, textAt } from '../../../base/json/fields.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import { environmentOfNamespace } from '../../../engine/config/namespaces.ts';
import type { Project } from '../../../engine/config/project.ts';
import { usersOfDeliverer } from '../../../engine/delivery/actor/declared.ts';
import { isGitopsTool } from '../../../engine/delivery/actor/tools.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import { labelsOf, namespacesIn } from '../../../kube/namespaces.ts';
import { placementOf } from '../../admission/namespaces/placement.ts';
import { readConfiguration, type StoredConfiguration } from '../../registration/stored.ts';
import { type Diagnosis, tryExamine } from '../diagnosis.ts';
import { fetchMetrics, type MetricsAccess } from '../metrics.ts';
import { listAllObjects, nameOf, selectorMatches } from '../objects.ts';
import { checkReading } from '../reading.ts';
import { checkReceivers } from '../receivers.ts';
import { podsBehind } from '../server.ts';
import { checkBootstrapCycles } from './cycles.ts';
import { checkEnrolment } from './enrolment.ts';
import { listBypassHolders } from './holders.ts';
import { listOnCall, onCallEntries } from './on_call.ts';
import { bypassesIn, type ClusterLayout } from './powers.ts';
import { checkMutators, checkUnsentKinds } from './reach.ts';
import { readGrants } from './rights.ts';
import { checkSourceAges } from './sources.ts';
import { checkSharedLedger } from './timeline.ts';

export interface BypassExamination {
  readonly api: ClusterApi;
  /** The name of the ValidatingWebhookConfiguration. */
  readonly name: string;
  readonly project: Project | undefined;
  /** The name that the server has for its cluster. */
  readonly cluster: string | undefined;
  /** Users and groups whose rights are listed without a warning. */
  readonly expected: readonly string[];
  readonly metrics: MetricsAccess;
}

/**
 * Runs all checks of this folder. The checks against the Project (`ofProject`) run only if it has a protected environment. `tryExamine`
 * turns a failed request into an `unknown` result under the given subject, so that the other checks still run.
 */
export function examineBypasses(examination: BypassExamination): Promise<readonly Diagnosis[]> {
  const { api, name, project, cluster, expected } = examination;
  return tryExamine('administrators', async () => {
    const [stored, namespaces] = await Promise.all([
      readConfiguration(api, name),
      listAllObjects(api, '/api/v1/namespaces'),
    ]);
    const webhooks = stored?.webhooks ?? [];
    const layout = await readLayout(examination, webhooks, namespaces);
    const protectedNamespaces = namespaces.filter((one) => layout.protected.includes(nameOf(one)));
    const uid =
      textAt(
        namespaces.find((one) => nameOf(one) === 'kube-system'),
        'metadata',
        'uid',
      ) ?? '';
    const deliverers = serviceAccountNamespaces(
      (project?.deliverers ?? []).filter(({ tools }) => tools?.some(isGitopsTool)).flatMap(usersOfDeliverer),
    );
    const ofProject = project?.environments.some(isProtected)
      ? [
          checkEnrolment(project, cluster, uid),
          ...listOnCall(project),
          ...(stored === undefined || webhooks.length === 0
            ? []
            : await examineServer({ ...examination, project }, stored, layout)),
          ...(await tryExamine('bootstrap', () =>
            checkBootstrapCycles(api, project, { ...layout, deliverers }),
          )),
        ]
      : [];
    return [
      ...ofProject,
      ...(await tryExamine('administrators', async () =>
        listBypassHolders(await readGrants(api), bypassesIn(layout), expected),
      )),
      ...(await tryExamine('mutation', async () => [await checkMutators(api, protectedNamespaces)])),
      ...(await tryExamine('custom-kinds', () => checkUnsentKinds(api, webhooks, project))),
    ];
  });
}

/** Checks the running server: its record sources, its ledger, and its rights to read the protected namespaces. */
async function examineServer(
  { api, name, project, metrics: access }: BypassExamination & { readonly project: Project },
  stored: StoredConfiguration,
  { own = 'countersign', protected: namespaces }: ClusterLayout,
): Promise<readonly Diagnosis[]> {
  const metrics = await fetchMetrics(stored, access);
  return [
    ...checkSourceAges(metrics),
    ...checkReceivers(metrics),
    ...(await tryExamine('timeline', async () => {
      const pods = await webhookPods(api, stored);
      const usualAccount = { namespace: own, name };
      return [
        ...checkSharedLedger(pods, project),
        ...(await checkReading({ api, namespaces, pods, usualAccount, metrics })),
      ];
    })),
  ];
}

/** The namespaces of the service accounts among these users. */
const serviceAccountNamespaces = (users: readonly string[]): readonly string[] =>
  [...new Set(users.flatMap((user) => /^system:serviceaccount:([^:]+):/.exec(user)?.[1] ?? []))].sort();

/**
 * Classifies the namespaces. `exempt` ones are left out by the first webhook's selector. `protected` ones belong to a protected
 * environment; without such an environment, all that are not exempt count. `trusted` ones hold accounts that write without approval:
 * Kubernetes' controllers, deliverers, and the operators under `derived` in the Project.
 * `readsLabels` says whether labels put namespaces into a protected environment, and `lists` names the ConfigMaps that do so. A user who
 * can edit those labels or ConfigMaps can take a namespace out of protection.
 */
async function readLayout(
  { api, name, project }: BypassExamination,
  webhooks: readonly unknown[],
  namespaces: readonly unknown[],
): Promise<ClusterLayout> {
  const isEvaluated = (namespace: unknown): boolean =>
    webhooks.length === 0
      ? nameOf(namespace) !== 'kube-system'
      : selectorMatches(at(webhooks[0], 'namespaceSelector'), labelsOf(namespace));
  const protectedEnvironments = project?.environments.filter(isProtected) ?? [];
  const protectedNamespaces: string[] = [];
  for (const namespace of namespaces.filter(isEvaluated)) {
    const environment =
      project && protectedEnvironments.length > 0 ? await environmentOf(namespace, project, api) : undefined;
    if (protectedEnvironments.length === 0 || protectedEnvironments.some((one) => one.name === environment))
      protectedNamespaces.push(nameOf(namespace));
  }
  const { deliverers = [], derived = [] } = project ?? {};
  return {
    configuration: name,
    own: textAt(webhooks[0], 'clientConfig', 'service', 'namespace'),
    exempt: namespaces.filter((one) => !isEvaluated(one)).map(nameOf),
    protected: protectedNamespaces,
    trusted: [
      ...new Set([
        'kube-system',
        ...serviceAccountNamespaces([
          ...deliverers.flatMap(usersOfDeliverer),
          ...derived.map(({ user }) => user),
          ...(project ? onCallEntries(project) : []).flatMap(({ users = [] }) => users),
        ]),
      ]),
    ],
    readsLabels: protectedEnvironments.some(({ namespaceSelector }) => namespaceSelector !== undefined),
    lists: protectedEnvironments.flatMap(({ namespacesFrom }) => namespacesFrom?.configMap ?? []),
  };
}

/** The environment of a namespace. `placementOf` finds it by labels and ConfigMap lists, and gives undefined if the name alone decides. */
async function environmentOf(
  namespace: unknown,
  project: Project,
  api: ClusterApi,
): Promise<string | undefined> {
  const placement = await placementOf(nameOf(namespace), project, namespacesIn(api), labelsOf(namespace));
  return placement === undefined
    ? environmentOfNamespace(project, nameOf(namespace))?.name
    : placement.environment;
}

/** The pods of a server that runs in the cluster. */
async function webhookPods(
  api: ClusterApi,
  { webhooks: [webhook] }: StoredConfiguration,
): Promise<readonly unknown[]> {
  const [namespace, service] = ['namespace', 'name'].map((field) =>
    textAt(webhook, 'clientConfig', 'service', field),
  );
  return namespace === undefined || service === undefined
    ? []
    : ((await podsBehind(api, namespace, service)) ?? []);
}
