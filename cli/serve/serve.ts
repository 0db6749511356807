// SPDX-License-Identifier: Apache-2.0
// `countersign serve`: turns the flags into the settings of the admission webhook and the web UI, starts both, and stops them at a signal.

import { resolve } from 'node:path';
import { openRegoBuiltins } from '../../engine/toolchain/builtins.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { keyOf } from '../../project/keys.ts';
import type { CheckpointSchedule } from '../../project/ledger/destinations.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import { stateKey } from '../../project/ledger/state.ts';
import { findProject } from '../../project/project.ts';
import type { LoadingReports, PolicySettings } from '../../webhook/index.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, reportError } from '../exit.ts';
import { BUNDLE_FLAGS, bundleSettings, REGISTRY_FLAGS } from '../flags/bundles.ts';
import { refuseIdleFlags, refuseWithoutEnvironments } from '../flags/idle.ts';
import { POSTGRES_FLAG } from '../flags/ledger.ts';
import { NAMESPACE_FLAGS_OF_POLICY } from '../flags/namespaces.ts';
import { PACK_FLAG, policiesFromFlags } from '../flags/policies.ts';
import { CLUSTER_FLAG, clusterProject } from '../flags/project.ts';
import { keyRequest, PASSWORD_FLAG } from '../flags/signing.ts';
import { refuseArguments } from '../flags/values.ts';
import { VERSION_FLAGS } from '../flags/version.ts';
import { hostOf, type Io, logOf } from '../io.ts';
import { ledgerFromFlags } from '../ledger/locate.ts';
import { withProgress } from '../output/progress.ts';
import { openKey } from '../sign/key.ts';
import { AUDIT_FLAGS, auditOf } from './audit.ts';
import { CLIENT_FLAGS, clientsOf } from './clients.ts';
import { CONNECTION_FLAGS, connectionOf } from './cluster.ts';
import {
  DEFAULT_LISTEN,
  DEFAULT_THREADS,
  listenOf,
  readersOf,
  refreshOf,
  serverOptions,
  threadsOf,
} from './options.ts';
import { PUBLISH_FLAGS, publishingOf } from './publishing.ts';
import {
  certificateNames,
  NOT_PRINTED,
  printManifest,
  REGISTRATION_FLAGS,
  registrationOf,
} from './registration.ts';
import { openReleased, RELEASED_FLAGS, type ServedProject, withReleasedProject } from './released.ts';
import { startWebUi, startWithoutWebUi, UI_FLAGS, webUiFlags } from './ui.ts';

export const serve: Command = {
  name: 'serve',
  summary:
    'Serves the Kubernetes validating webhook: evaluates each request, signs and stores a record, then answers.',
  positionals: '',
  details:
    'Without a Project, the pack "baseline" decides. Key, ledger, CA and certificate are created in the state folder on first use.',
  flags: {
    listen: {
      value: 'HOST:PORT',
      help: `where to listen (default ${DEFAULT_LISTEN}; port 0 takes a free one)`,
    },
    state: {
      value: 'DIR',
      help: "folder of key, ledger, CA and certificate (default the Project's ledger, or .countersign)",
    },
    project: {
      value: 'FILE|oci://…',
      help: 'the Project, as a file or as published (default countersign.yaml in this folder, if there is one)',
    },
    ...RELEASED_FLAGS,
    env: { value: 'NAME', help: 'evaluate every request for this environment, whatever its namespace' },
    ...CLUSTER_FLAG,
    warn: { help: 'without a Project: allow what rules would deny, and answer with a warning' },
    policy: {
      value: 'PATH',
      multiple: true,
      help: 'folder or file of Rego policies, or a policy bundle; adds to the packs',
    },
    ...PACK_FLAG,
    ...NAMESPACE_FLAGS_OF_POLICY,
    'strict-errors': {
      help: 'treat a failing builtin as an error in Conftest rules too, as in native ones',
    },
    parameters: { value: 'FILE', help: 'JSON or YAML of parameters by rule' },
    data: { value: 'FILE', multiple: true, help: 'JSON or YAML whose keys become the document under data' },
    refresh: {
      value: 'SECONDS',
      help: 'reload policies and lock file this often (at least 10); if they are refused, the last good ones stay in use',
    },
    'revision-file': {
      value: 'FILE',
      needs: ['refresh'],
      help: 'reload at once when this file changes, and report its content and the public keys to install, in --secret or the state folder',
    },
    follow: {
      needs: ['refresh'],
      help: 'use the digest that the tag of an oci:// reference points to now, if its release is signed by a trusted key and not older',
    },
    key: {
      value: 'FILE|URI',
      help: 'private key that signs records, or URI of a key in a KMS (default: the key in the state folder)',
    },
    ...PASSWORD_FLAG,
    'metrics-token-file': {
      value: 'FILE',
      help: 'file with the bearer token that /metrics requires (default: no token, and only callers on this machine)',
    },
    ...CLIENT_FLAGS,
    threads: {
      value: 'N',
      help: `threads that evaluate large and slow requests (default: one fewer than processors, at least 1 and at most ${DEFAULT_THREADS}); each loads the policies`,
    },
    readers: {
      value: 'N',
      help: 'threads that share the port and evaluate ordinary requests (default: 0 below 4 processors, else up to 4); each loads the policies',
    },
    'drain-delay': {
      value: 'SECONDS',
      help: 'how long to keep serving after SIGTERM while /readyz fails (default 5; if only this machine can connect, until no connection is in use)',
    },
    host: {
      value: 'NAME',
      multiple: true,
      help: 'further host name in the certificate, such as countersign.countersign.svc',
    },
    ...REGISTRATION_FLAGS,
    namespace: {
      value: 'NAME',
      help: 'namespace that this server runs in, which the webhook leaves out (default countersign; with --url none)',
    },
    ...CONNECTION_FLAGS,
    ...UI_FLAGS,
    ...AUDIT_FLAGS,
    ...POSTGRES_FLAG,
    ...PUBLISH_FLAGS,
    ...VERSION_FLAGS,
    ...BUNDLE_FLAGS,
    ...REGISTRY_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  refuseArguments(args, 'serve');
  const reader = openYamlReader(findInstallation().toolchain);
  // `released` is set if the Project comes from a registry. `clusterProject` keeps only the environments of `--cluster`.
  const released = await openReleased(args, io, (file) => clusterProject(args, findProject(file, reader)));
  const found = clusterProject(args, findProject(released?.file() ?? args.text('project'), reader));
  const polls = released !== undefined || found?.project.recordSources?.some((source) => 'oci' in source);
  await refuseIdleFlags(args, io, {
    found,
    environment: args.text('env'),
    polls: polls === true,
    isReleased: released !== undefined,
  });
  refuseWithoutEnvironments(args, found);
  // The folder of a published Project is replaced with each release, so nothing is written there.
  const home = found && released ? { ...found, directory: resolve('.') } : found;
  const ledger = ledgerFromFlags(args, home);
  if (!args.has('print-manifest'))
    return startAndWait(args, { ledger, found, released, publishing: publishingOf(args, home) }, io);
  const idle = Object.keys(serve.flags).filter((flag) => args.has(flag) && NOT_PRINTED.has(flag));
  if (idle.length > 0)
    io.err(`note: --print-manifest ignores ${idle.map((flag) => `--${flag}`).join(', ')}\n`);
  const evaluator = (): PolicySettings =>
    withReleasedProject(
      policySettings(args, { installation: findInstallation(), hasProject: found !== undefined }, io),
      released,
    );
  return printManifest(args, { state: ledger.state, project: found?.project, policySettings: evaluator }, io);
}

/** `found` is the Project, `released` its source if that is a registry, and `publishing` says where ledger checkpoints are sent. */
interface ServeSetup {
  readonly ledger: LedgerLocation;
  readonly publishing: CheckpointSchedule | undefined;
  readonly found: ReturnType<typeof findProject>;
  readonly released: ServedProject | undefined;
}

/** Starts the webhook and, with `--ui-listen`, the web UI. Waits for a stop signal, then closes both. */
async function startAndWait(
  args: Args,
  { ledger, publishing, found, released }: ServeSetup,
  io: Io,
): Promise<ExitCode> {
  const installation = findInstallation();
  const { host, port } = listenOf(args);
  const system = hostOf(io);
  const webUi = await webUiFlags(args, found);
  const { openWebhook } = await import('../../webhook/index.ts');
  let stopped: Promise<void> = Promise.resolve();
  const server = await openWebhook({
    host,
    port,
    ...serverOptions(args, host),
    clients: await clientsOf(args),
    memory: io.memory ?? 0,
    policies: withReleasedProject(
      policySettings(args, { installation, hasProject: found !== undefined }, io),
      released,
    ),
    project: found?.project,
    ledger,
    key: async () =>
      args.has('key') ? openKey(keyRequest(args), io) : keyOf(stateKey(ledger.state, system)),
    names: [...(await certificateNames(args)), ...(webUi?.exposure.names ?? [])],
    registration: await registrationOf(args),
    threads: threadsOf(args),
    readers: readersOf(args, io),
    refreshMs: refreshOf(args) ?? released?.refreshMs,
    revisionFile: args.text('revision-file'),
    publishing,
    audit: auditOf(args),
    connection: await connectionOf(args, io),
    system,
    reports: loadingReports(io),
    loading: (load) => withProgress(io, 'compiling policies', () => released?.serve(load) ?? load()),
    // Registered before the server listens, so that an early signal is not lost and requests in progress are finished.
    starting: () => {
      stopped = new Promise<void>((stop) => io.onStop(stop));
    },
  });
  const { inside } = server; // the state and functions of the webhook that the web UI uses
  const parts = { inside, found, place: ledger, installation };
  const ui = await (webUi
    ? startWebUi(args, { ...webUi, ...parts }, io)
    : startWithoutWebUi(args, parts, io)
  ).catch(async (error: unknown) => {
    await server.close();
    throw error;
  });
  io.out(`listening on ${server.url}\n${ui.lines}`);
  await stopped;
  await Promise.all([ui.close(), server.close()]);
  return 0;
}

/** Writes the log of a server to stderr, and reports why its first policies could not be loaded. */
export const loadingReports = (io: Io): LoadingReports => ({
  log: logOf(io),
  failed: (error) => {
    hostOf(io).note('no policies yet, not ready');
    reportError(error, io);
  },
});

/** The settings with which the server loads its policies each time, from its flags. */
export function policySettings(
  args: Args,
  { installation, hasProject }: Pick<PolicySettings, 'installation' | 'hasProject'>,
  io: Io,
): PolicySettings {
  return {
    installation,
    hasProject,
    builtins: openRegoBuiltins(installation.toolchain),
    projectFile: args.text('project'),
    environment: args.text('env'),
    onlyWarns: args.has('warn'),
    inCluster: (project) => clusterProject(args, project),
    policies: (reader) => policiesFromFlags(args, reader),
    bundles: (project) => ({ ...bundleSettings(args, io, project), follow: args.has('follow') }),
  };
}
