// SPDX-License-Identifier: Apache-2.0
// Examines a webhook in its cluster, for `countersign doctor`. Nothing is changed: the only write is a dry run.
// - configuration.ts and protected.ts check the webhook configuration, and namespaces.ts the namespaces that it selects.
// - probe.ts tests whether the API server reaches the webhook. server.ts checks its pods, and dependencies.ts whether they can restart.
// - bypasses/ lists the ways around the webhook, and reading.ts names the rights that the server lacks for reading objects back.
// - objects.ts reads the cluster, metrics.ts reads the server's metrics, and diagnosis.ts defines the results.
import { at, textAt } from '../../base/json/fields.ts';
import type { Project } from '../../engine/config/project.ts';
import type { PackedEvaluator } from '../../engine/evaluate/packed.ts';
import { discoverKinds } from '../registration/configuration/discovery.ts';
import { buildConfiguration } from '../registration/configuration/model.ts';
import { policyScopeOf } from '../registration/configuration/scope.ts';
import { readNamespaceLists } from '../registration/namespace_lists.ts';
import { readConfiguration, type StoredConfiguration } from '../registration/stored.ts';
import {
  checkCaBundle,
  checkRegistration,
  checkServerKey,
  checkWebhookRules,
  exemptNamespacesOf,
} from './configuration.ts';
import { type ComponentName, checkClusterDependencies, checkOtherWebhooks } from './dependencies.ts';
import { type Diagnosis, tryExamine } from './diagnosis.ts';
import { checkNamespaceSelection } from './namespaces.ts';
import { type Api, labelsOf, listAllObjects, nameOf, selectorMatches } from './objects.ts';
import { probeWebhook } from './probe.ts';
import { checkProtectionWebhooks } from './protected.ts';
import {
  checkDatabaseNamespace,
  checkReplicas,
  checkVolumes,
  ledgerUrlOfPods,
  namespacesOfAddress,
  podsBehind,
  volumeClaimsOf,
} from './server.ts';

export { examineBypasses } from './bypasses/index.ts';
export type { Diagnosis } from './diagnosis.ts';

/** The cluster to examine, and its expected state. */
export interface Examination {
  readonly api: Api;
  /** The name of the ValidatingWebhookConfiguration. */
  readonly name: string;
  /** The Project and the compiled policies (`parts`) that the server is expected to have. */
  readonly project: Project | undefined;
  readonly parts: PackedEvaluator | undefined;
  readonly now: Date;
}

/**
 * Checks that the webhook configuration exists and is switched on, then its CA, its rules, and everything that an admission depends on.
 * `tryExamine` turns a failed request into an `unknown` result under the given subject, so that the other checks still run.
 */
export function examineCluster(examination: Examination): Promise<readonly Diagnosis[]> {
  const { api, name, now } = examination;
  return tryExamine('cluster', async () => {
    const stored = await readConfiguration(api, name);
    const registration = checkRegistration(name, stored);
    if (stored === undefined || stored.webhooks.length === 0) return [registration];
    return [
      registration,
      checkCaBundle(stored, now),
      ...checkServerKey(stored, examination.project),
      ...(await tryExamine('rules', () => examineRules(examination, stored))),
      ...(await tryExamine('namespaces', () => examinePath(examination, stored))),
    ];
  });
}

/** Builds the configuration that a server with these policies would write, and compares the stored one with it. */
async function examineRules(
  { api, name, parts, project }: Examination,
  stored: StoredConfiguration,
): Promise<readonly Diagnosis[]> {
  // Only rules and conditions are compared, so `target` is a placeholder. `scope` describes the requests that the policies need.
  const settings = {
    name,
    target: { service: { name, namespace: name } },
    exempt: exemptNamespacesOf(stored.webhooks[0]),
    kinds: [],
  };
  const scope = policyScopeOf(parts, project);
  const lists = await readNamespaceLists(api, scope.protection?.environments);
  const wanted = buildConfiguration(settings, scope, await discoverKinds(api), lists);
  return [...checkWebhookRules(stored, wanted), ...checkProtectionWebhooks(stored, wanted)];
}

/** Checks everything that an admission depends on: the namespaces, the connection, the pods, their volumes and their database. */
async function examinePath(
  { api, project }: Examination,
  stored: StoredConfiguration,
): Promise<readonly Diagnosis[]> {
  const [webhook] = stored.webhooks;
  // `bootstrap` names the namespaces that bypass the webhook but have an environment, so that audits cover them. The chart lists them.
  const bootstrap = stored.annotation('bootstrap')?.split(',');
  const namespaces = await listAllObjects(api, '/api/v1/namespaces');
  const selected = namespaces.filter((one) =>
    selectorMatches(at(webhook, 'namespaceSelector'), labelsOf(one)),
  );
  const evaluated = new Set(selected.map(nameOf));
  const [own, service] = ['namespace', 'name'].map((field) =>
    textAt(webhook, 'clientConfig', 'service', field),
  );
  const active = selected.filter((one) => textAt(one, 'status', 'phase') === 'Active').map(nameOf);
  // The probe is a dry run that creates a ConfigMap, so it needs an active namespace whose requests go to the webhook.
  const first = [
    await probeWebhook(api, webhook, active.includes('default') ? 'default' : active[0]),
    ...checkNamespaceSelection({
      all: namespaces.map(nameOf),
      evaluated,
      own,
      project,
      bootstrap,
    }),
  ];
  // `own` is the namespace of the webhook's Service. Without a Service, the webhook runs outside the cluster and has no pods to check. It
  // then depends only on the tunnel (such as Konnectivity) through which the API server may send its calls.
  if (own === undefined || service === undefined)
    return [
      ...first,
      ...(await examineDependencies(api, {
        url: project?.ledger?.url,
        own,
        evaluated,
        parts: ['tunnel'],
      })),
    ];
  const inside = await tryExamine('replicas', async () => {
    const found = await podsBehind(api, own, service);
    const pods = found ?? [];
    const parts: readonly ComponentName[] = [
      'network',
      'tunnel',
      'dns',
      ...(volumeClaimsOf(pods).length > 0 ? (['storage'] as const) : []),
    ];
    const namespace = namespaces.find((one) => nameOf(one) === own);
    return [
      checkReplicas(found, `${own}/${service}`),
      ...(pods.length === 0 ? [] : await tryExamine('volumes', () => checkVolumes(api, own, pods))),
      ...(await examineDependencies(api, {
        url: ledgerUrlOfPods(pods) ?? project?.ledger?.url,
        own,
        evaluated,
        parts,
      })),
      ...(pods.length === 0
        ? []
        : await tryExamine('other-webhooks', () => checkOtherWebhooks(api, { namespace, pods }, evaluated))),
    ];
  });
  return [...first, ...inside];
}

/**
 * The cluster components that the webhook needs (`parts`), its namespace (`own`), and the namespaces whose requests it gets (`evaluated`).
 */
interface WebhookDependencies {
  /** The address of the ledger's database, if it has one. */
  readonly url: string | undefined;
  readonly own: string | undefined;
  readonly evaluated: ReadonlySet<string>;
  readonly parts: readonly ComponentName[];
}

/**
 * Checks that the ledger's database and the needed components run outside evaluated namespaces, so that they can restart while the webhook
 * is down. A database in the cluster adds the pod network and storage to the needed components.
 */
async function examineDependencies(
  api: Api,
  { url, own, evaluated, parts }: WebhookDependencies,
): Promise<readonly Diagnosis[]> {
  const needed = new Set(parts);
  const database = await tryExamine('database', async () => {
    if (url === undefined) return [];
    const homes = await namespacesOfAddress(api, url, own);
    const namespace = homes.find((home) => evaluated.has(home)) ?? homes[0];
    if (namespace !== undefined) needed.add('network').add('storage');
    return [checkDatabaseNamespace(namespace, evaluated)];
  });
  return [
    ...database,
    ...(await tryExamine('dependencies', () => checkClusterDependencies(api, [...needed], evaluated))),
  ];
}
