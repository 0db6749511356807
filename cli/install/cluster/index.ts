// SPDX-License-Identifier: Apache-2.0
// Installs the server into the cluster. owner.ts finds an earlier installation, and settings.ts its flags. chart.ts renders the objects,
// keys.ts creates the keys, objects.ts applies, and pods.ts waits for the replicas. print.ts writes the objects for another tool instead.

import { at, textAt } from '../../../base/json/fields.ts';
import { UsageError } from '../../exit.ts';
import { storedFiles } from '../files.ts';
import { CONFIGURATION, NAME, type Place, type Run } from '../place.ts';
import { waitFor } from '../wait.ts';
import { renderChart, rightsOf } from './chart.ts';
import { KEYS_SECRET, keysIn, newKeys, readSecret, setFields, storeOwnSecret } from './keys.ts';
import {
  apply,
  createNamespaces,
  isBlocked,
  isStored,
  type PlacedObject,
  placed,
  remove,
} from './objects.ts';
import { findInstalled } from './owner.ts';
import { replicasProgress, statefulSetPath } from './pods.ts';
import { printManifests } from './print.ts';
import { memoryObject, memoryPath, type Settings, settingsOf } from './settings.ts';

export async function clusterPlace(run: Run, out: (text: string) => void): Promise<Place> {
  const { args, api, io } = run;
  const { namespace, earlier, running } = await findInstalled(run);
  const { settings, password } = settingsOf(args, earlier?.settings);
  const secret = await readSecret(api, namespace);
  const inNamespace = async (path: string): Promise<unknown> =>
    (await api.ask({ path: `/api/v1/namespaces/${namespace}/${path}` })).value;
  // The volume of an earlier installation has keys of its own, which the server moves into the Secret.
  const isNew =
    !args.has('print') &&
    secret('ca.pem') === undefined &&
    (await inNamespace(`persistentvolumeclaims/state-${NAME}-0`)) === undefined;
  let unstored = isNew ? await newKeys(io.now()) : undefined;
  const shown = (keys: Place['keys']): Place['keys'] =>
    keys && settings.isBehindProxy ? { key: keys.key, log: keys.log } : keys;
  const stored = at(await inNamespace(`configmaps/${NAME}-project`), 'data');
  let applied = earlier?.objects ?? [];
  const verb = args.has('print') ? 'print' : running === undefined ? 'create' : 'update';
  return {
    plan: `${verb} the server in the namespace ${namespace}, from the image ${settings.image}`,
    installed: textAt(stored, 'countersign.yaml'),
    teamFiles: (pattern) => storedFiles(stored, pattern),
    address: { ...(settings.url && { url: settings.url }), service: `${namespace}/${NAME}` },
    uiUrl: settings.uiUrl ?? 'http://127.0.0.1:8080',
    keys: shown(keysIn((name) => unstored?.[name] ?? secret(name), io.now())),
    prepare: async (files, project, survey) => {
      const inputs = {
        namespace,
        settings,
        files,
        project,
        found: await rightsOf(api, project, survey, namespace),
      };
      if (args.has('print')) return printManifests(inputs, { ...run, out });
      const objects = await placed(api, (await renderChart({ ...inputs, hasSessions: true }, run)).objects);
      refuseOtherLedger(running, objects, namespace);
      return async () => {
        const remember = (paths: readonly string[]): Promise<void> =>
          apply(api, {
            path: memoryPath(namespace),
            body: memoryObject(namespace, { settings, objects: paths }),
          });
        const paths = objects.map(({ path }) => path);
        const stale = applied.filter((path) => !paths.includes(path));
        await createNamespaces(api, [namespace]);
        await remember([...paths, ...stale]);
        if (unstored !== undefined) await setFields(api, namespace, KEYS_SECRET, unstored);
        unstored = undefined;
        await storeOwnSecret(api, namespace, password);
        const blocked = await applyAll(run, objects, namespace);
        const reports = await waitFor(run, () => replicasProgress(api, namespace, files.revision));
        await untilWritten(run, [
          ...blocked.map((one) => () => apply(api, one)),
          ...stale.map((path) => () => remove(api, path)),
        ]);
        await remember(paths);
        applied = paths;
        return shown(keysIn(reports, io.now()));
      };
    },
    directions: () => directionsOf(namespace, settings),
  };
}

/**
 * Applies the StatefulSet last, so that its pods find their rights and volumes. Returns the objects that the webhook must see and cannot,
 * because the server is down. The server's own namespace is exempt, so a broken server can always be repaired.
 */
async function applyAll(
  { api }: Run,
  objects: readonly PlacedObject[],
  namespace: string,
): Promise<readonly PlacedObject[]> {
  const isLast = ({ path }: PlacedObject): number => Number(path === statefulSetPath(namespace));
  const blocked: PlacedObject[] = [];
  for (const object of objects.toSorted((a, b) => isLast(a) - isLast(b))) {
    const isEvaluated = !object.path.includes(`/namespaces/${namespace}/`) && object.path !== CONFIGURATION;
    // The Project in force may deny even a write that changes nothing.
    if (isEvaluated && (await isStored(api, object))) continue;
    if ((isEvaluated && blocked.length > 0) || (await isBlocked(apply(api, object)))) blocked.push(object);
  }
  return blocked;
}

/** API servers need a moment to notice that a webhook is back, or gone. */
async function untilWritten(
  run: Pick<Run, 'args' | 'io'>,
  writes: readonly (() => Promise<unknown>)[],
  cause?: RegExp,
): Promise<void> {
  for (const write of writes)
    await waitFor(run, async () =>
      (await isBlocked(write(), cause))
        ? { waiting: 'the API server has not noticed the change of the webhook yet' }
        : { done: true },
    );
}

function refuseOtherLedger(running: unknown, objects: readonly PlacedObject[], namespace: string): void {
  const hasDatabase = (set: unknown): boolean => at(set, 'spec', 'podManagementPolicy') === 'Parallel';
  if (
    running === undefined ||
    hasDatabase(running) ===
      hasDatabase(objects.find(({ path }) => path === statefulSetPath(namespace))?.body)
  )
    return;
  throw new UsageError(
    'an update cannot add or remove PostgreSQL, because records do not move between a volume and a database',
    `run countersign install --remove, back up and delete the volumes and the Secret ${KEYS_SECRET}, and install again with --new-server`,
  );
}

const directionsOf = (namespace: string, { url, uiUrl }: Settings): readonly string[] => [
  `web UI: ${uiUrl ?? `kubectl port-forward --namespace ${namespace} ${NAME}-0 8080, and the line "open once" in the pod's log`}`,
  ...(url === undefined
    ? [
        'commands reach the server by a port-forward; give that right to approvers and pipelines:',
        `  kubectl create rolebinding ${NAME}-clients --namespace ${namespace} --role ${NAME}-client --group GROUP`,
        `  kubectl create clusterrolebinding ${NAME}-clients --clusterrole ${NAME}-client --group GROUP`,
      ]
    : [
        `commands reach the server at ${url}: route that address to port 443 of the Service ${namespace}/${NAME}`,
      ]),
];

/** Deletes the webhook first, so that nothing is refused while the rest goes. Returns what keeps the ledger and the keys. */
export async function removeFromCluster(run: Pick<Run, 'args' | 'io' | 'api' | 'pinned'>): Promise<string> {
  const { api } = run;
  const { namespace, earlier } = await findInstalled(run);
  if (earlier?.objects === undefined)
    throw new UsageError(
      'install has put no server into this cluster',
      'check the context of the kubeconfig, and --namespace',
    );
  const rest = earlier.objects.filter(
    (path) => path !== CONFIGURATION && !path.endsWith(`/secrets/${KEYS_SECRET}`),
  );
  await untilWritten(
    run,
    [CONFIGURATION, ...rest].map((path) => () => remove(api, path)),
    /webhook \S+\.countersign\.dev/,
  );
  await apply(api, {
    path: memoryPath(namespace),
    body: memoryObject(namespace, { ...earlier, objects: [] }),
  });
  return `the volumes and Secrets of the namespace ${namespace}${earlier.settings.postgres === undefined ? '' : ', and in the database'}`;
}
