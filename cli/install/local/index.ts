// SPDX-License-Identifier: Apache-2.0
// `install --local`: runs the server on this machine, with the user's kubeconfig. address.ts finds the address that the API server calls,
// and process.ts starts and stops the server. The server gets a copy of the Project, so an edit counts only after `install`.

import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { stagePath } from '../../../base/files/atomic.ts';
import { at, listAt, textAt } from '../../../base/json/fields.ts';
import { namedContext } from '../../../kube/kubeconfig.ts';
import { writing } from '../../../project/files/whole.ts';
import { findInstallation } from '../../../project/installation.ts';
import { ownLog, REPORT_FILE, REVISION_FILE, readReport } from '../../../project/installed.ts';
import { keyOf } from '../../../project/keys.ts';
import { openState, stateKey } from '../../../project/ledger/state.ts';
import { type LoadedProject, PROJECT_FILE } from '../../../project/project.ts';
import { teamFiles } from '../../../project/surroundings.ts';
import { UsageError } from '../../exit.ts';
import { kubeconfigOptions } from '../../flags/kubeconfig.ts';
import { hostOf } from '../../io.ts';
import type { ProjectFiles } from '../files.ts';
import { CONFIGURATION, NAME, type Place, type Run, type ServerKeys } from '../place.ts';
import { progressOf, waitFor } from '../wait.ts';
import { freePorts, localAddress } from './address.ts';
import {
  isRunning,
  type Launch,
  localFolder,
  logFileOf,
  readLaunch,
  startServer,
  stopServer,
  textOf,
  variablesDigest,
} from './process.ts';

/** Whether this machine has the cluster's server, or had the one that the Project still names. */
export function belongsHere({ io, uid, pinned }: Pick<Run, 'io' | 'uid' | 'pinned'>): boolean {
  const folder = localFolder(io, uid);
  if (readLaunch(folder) !== undefined) return true;
  const kept = textOf(join(folder, 'project', PROJECT_FILE)) ?? '';
  return pinned?.url !== undefined && pinned.service === undefined && kept.includes(pinned.url);
}

export async function localPlace(run: Run): Promise<Place> {
  const { args, io, api, uid, found } = run;
  if (found.project.ledger?.url !== undefined)
    throw new UsageError(
      '--local keeps the ledger in a folder, and the Project has ledger.url',
      'install into the cluster, with --image and --postgres',
    );
  const folder = localFolder(io, uid);
  const earlier = readLaunch(folder);
  const nodes = listAt((await api.ask({ path: '/api/v1/nodes?limit=10' })).value, 'items');
  const interfaces = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
  const { called, listen } = localAddress(
    args.text('address') ?? earlier?.called,
    { server: api.server, nodes },
    interfaces,
  );
  const port = earlier?.port ?? (await freePorts(listen, uid));
  const { value: configuration } = await api.ask({ path: CONFIGURATION });
  refuseOtherServer(configuration, earlier ?? { called, port });
  const project = join(folder, 'project');
  const argv = await serveArguments(run, { called, listen, port }, folder);
  const url = `https://${listen === '0.0.0.0' ? '127.0.0.1' : listen}:${port}`;
  const keys = await localKeys(folder, run);
  const logText = (): string => textOf(logFileOf(folder)) ?? '';
  return {
    plan: `${earlier === undefined ? 'start' : 'update'} the server on this machine, which the cluster calls at ${called}:${port}`,
    installed: configuration === undefined ? undefined : textOf(join(project, PROJECT_FILE)),
    ...(configuration === undefined && { removed: textOf(join(project, PROJECT_FILE)) }),
    teamFiles: (pattern) => teamFiles(join(project, PROJECT_FILE), pattern),
    address: { url },
    uiUrl: `http://127.0.0.1:${port + 1}`,
    keys,
    prepare:
      async (files, { ledger, login }) =>
      async () => {
        const fixed = JSON.stringify([findInstallation().toolVersion, ledger, login]);
        const [now, variables] = [readLaunch(folder), variablesDigest(io)];
        const isKept =
          now !== undefined &&
          isDeepStrictEqual([now.argv, now.fixed], [argv, fixed]) &&
          // A shell without these variables leaves the server with those that it has.
          (variables === undefined || variables === now.variables) &&
          (await api.ask({ path: CONFIGURATION })).status !== 404 &&
          (await isRunning(now, io));
        // A server leaves a configuration alone that calls another address. The new server creates its own.
        if (now !== undefined && now.called !== called)
          await api.ask({ method: 'DELETE', path: CONFIGURATION });
        if (!isKept) await stopServer(folder, run);
        copyProject(project, files, found);
        const logged = isKept ? 0 : logText().length;
        const hasEnded = isKept
          ? () => false
          : await startServer(folder, { called, listen, port, argv, fixed, variables }, io);
        const hint = `its log is ${logFileOf(folder)}`;
        const { key, log } = await waitFor(run, async () =>
          hasEnded()
            ? { waiting: `the server has ended: ${lastError(folder)}`, hint, isHopeless: true }
            : {
                hint,
                ...progressOf('the server', readReport(textOf(join(folder, REPORT_FILE))), files.revision),
              },
        );
        // The web UI starts last. Until then the log has only the link of an earlier start.
        await waitFor(run, async () =>
          isKept || hasEnded() || logText().includes('pages on ', logged)
            ? { done: true }
            : { waiting: 'the web UI is starting', hint },
        );
        return { ...keys, key, log };
      },
    giveUp: async () => {
      if (configuration !== undefined) return;
      await removeLocal(run);
      hostOf(io).warn(
        'the webhook was removed again, because it would refuse every change',
        'name this machine as the API server reaches it, with --address HOST',
      );
    },
    directions: () => [
      `web UI: ${[...logText().matchAll(/^(?:open once:|pages on) (\S+)$/gm)].at(-1)?.[1]}`,
      `log: ${logFileOf(folder)}`,
      'while the server is stopped, the cluster refuses changes: countersign install starts it again, and --remove takes it away',
    ],
  };
}

/** Takes the webhook away and stops the server. Returns the folder that keeps the ledger and the keys. */
export async function removeLocal(run: Pick<Run, 'args' | 'io' | 'api' | 'uid'>): Promise<string> {
  const folder = localFolder(run.io, run.uid);
  refuseOtherServer((await run.api.ask({ path: CONFIGURATION })).value, readLaunch(folder));
  await run.api.ask({ method: 'DELETE', path: CONFIGURATION });
  await stopServer(folder, run);
  return folder;
}

function refuseOtherServer(configuration: unknown, own: Pick<Launch, 'called' | 'port'> | undefined): void {
  const target = at(listAt(configuration, 'webhooks')[0], 'clientConfig');
  const url = textAt(target, 'url');
  if (target === undefined || url?.startsWith(`https://${own?.called}:${own?.port}/`)) return;
  throw new UsageError(
    `the cluster has another server ${url === undefined ? 'inside it' : `at ${JSON.stringify(url)}`}`,
    `remove that one first, in the way in which it was installed; kubectl delete validatingwebhookconfiguration ${NAME} takes its webhook away`,
  );
}

async function serveArguments(
  { args, io, cluster }: Run,
  { called, listen, port }: Pick<Launch, 'called' | 'listen' | 'port'>,
  folder: string,
): Promise<readonly string[]> {
  const flags = {
    listen: `${listen}:${port}`,
    url: `https://${called}:${port}`,
    'ui-listen': port + 1,
    state: folder,
    project: join(folder, 'project', PROJECT_FILE),
    'revision-file': join(folder, 'project', REVISION_FILE),
    refresh: 60,
    'drain-delay': 0,
    ...(await namedContext(kubeconfigOptions(args, io))),
    cluster,
  };
  return [
    'serve',
    '--register',
    ...Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`)),
  ];
}

/** Creates the key, the ledger and the CA if they are missing, so that the Project can name them before the server starts. */
async function localKeys(folder: string, { io }: Run): Promise<ServerKeys> {
  const { ensureCertificate } = await import('../../../webhook/index.ts');
  const { signer } = keyOf(stateKey(folder, hostOf(io)));
  if (textOf(join(folder, 'trusted_root.json')) === undefined) await openState(folder, signer, io).close();
  const ca =
    textOf(join(folder, 'ca.crt')) ??
    (await ensureCertificate({ directory: folder, names: [], now: io.now() })).caCert;
  return { key: signer.publicKeyPem, log: ownLog(folder), ca };
}

/** Replaces the server's copy. Folders that the Project names as record sources are linked, because they change without `install`. */
function copyProject(
  folder: string,
  { text, files, revision }: ProjectFiles,
  { project, directory }: LoadedProject,
): void {
  writing(folder, () => {
    const { temporary, commit } = stagePath(folder);
    const made = (path: string): string => {
      mkdirSync(dirname(join(temporary, path)), { recursive: true, mode: 0o700 });
      return join(temporary, path);
    };
    for (const [path, content] of [...files, [PROJECT_FILE, text], [REVISION_FILE, revision]] as const)
      writeFileSync(made(path), content);
    for (const source of project.recordSources ?? [])
      if ('folder' in source && !isAbsolute(source.folder) && !source.folder.startsWith('..'))
        symlinkSync(resolve(directory, source.folder), made(source.folder), 'junction');
    rmSync(folder, { recursive: true, force: true });
    commit();
  });
}

const lastError = (folder: string): string =>
  [...(textOf(logFileOf(folder)) ?? '').matchAll(/^countersign: (.*)$/gm)].at(-1)?.[1] ?? 'it named no cause';
