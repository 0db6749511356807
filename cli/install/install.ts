// SPDX-License-Identifier: Apache-2.0
// `countersign install`: puts the server and the Project into a cluster, updates them, or takes them away. This file has the flags and finds
// the cluster. steps.ts has the steps of an installation, which runs the server in the cluster (cluster/) or on this machine (local/).
import { oneLine } from '../../base/escape/log.ts';
import { textAt } from '../../base/json/fields.ts';
import { projectIn } from '../../engine/config/project.ts';
import { serversOf } from '../../engine/config/server.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { ClusterError } from '../../kube/error.ts';
import { type ClusterApi, openClusterApi } from '../../kube/index.ts';
import { readSource } from '../../project/files/read.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, PROJECT_FILE } from '../../project/project.ts';
import { type Args, type Command, excluding, type Flags, withTopic } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { kubeconfigOptions } from '../flags/kubeconfig.ts';
import { refuseArguments } from '../flags/values.ts';
import { hostOf, type Io } from '../io.ts';
import { clusterPlace, removeFromCluster } from './cluster/index.ts';
import { namespaceOf } from './cluster/owner.ts';
import { printManifests } from './cluster/print.ts';
import { settingsOf } from './cluster/settings.ts';
import { projectFiles } from './files.ts';
import { belongsHere, localPlace, removeLocal } from './local/index.ts';
import type { Run } from './place.ts';
import { installAt } from './steps.ts';
import { TIMEOUT_SECONDS } from './wait.ts';

const CHART_FLAGS: Flags = {
  image: { value: 'IMAGE', help: 'image of the server, with a tag or a digest' },
  url: {
    value: 'URL|none',
    help: 'address that you route to the server, for commands (default: they use a port-forward)',
  },
  'behind-proxy': {
    needs: ['url'],
    help: "a proxy at --url ends TLS, with a certificate that the system's CAs prove",
  },
  'ui-url': { value: 'URL|none', help: 'address of the web UI in browsers; requires a login in the Project' },
  replicas: { value: 'N', help: 'number of replicas; more than one requires --postgres' },
  postgres: { value: 'URL', help: 'database of the ledger; a password in the URL goes into a Secret' },
  values: { value: 'FILE', multiple: true, help: 'values of the chart, as for Helm' },
  set: { value: 'KEY=VALUE', multiple: true, help: 'one value of the chart, as for Helm' },
  'reset-values': { help: 'forget --values and --set of earlier runs' },
  print: { help: 'print the manifests for GitOps, and change nothing in the cluster' },
};

export const install: Command = {
  name: 'install',
  summary:
    'Puts the server and the Project into a cluster, and writes into the Project how commands find the server.',
  positionals: '',
  details: [
    'Says first what it found and what will happen. Needs neither Helm nor kubectl. Ends when the webhook answers, and runs doctor.',
    'Run it again after each change of the Project: it keeps the earlier flags, and waits until every replica has that Project in force.',
    'Whoever may run install can replace the approvers. The server records each change of the Project.',
    'Exit code: 0 installed; 1 doctor fails; 2 a question has no answer; 5 the server does not start, or has other keys than the Project states.',
  ].join('\n'),
  flags: {
    ...withTopic('in the cluster', excluding('remove', excluding('local', CHART_FLAGS))),
    namespace: {
      value: 'NAME',
      topic: 'in the cluster',
      excludes: ['local'],
      help: 'namespace of the server (default countersign)',
    },
    local: { help: 'run the server on this machine, for a cluster such as kind; needs no image' },
    address: {
      value: 'HOST',
      needs: ['local'],
      excludes: ['remove'],
      help: 'this machine, as the API server reaches it (default: found from the nodes)',
    },
    remove: { help: 'take the webhook away, then the server; the ledger and the keys stay' },
    ...excluding('remove', {
      yes: {
        help: 'accept the proposals: entries for operators, and a week of warnings where things already run',
      },
      'warn-days': {
        value: 'N',
        help: 'where things already run, only warn for this many days; 0 denies at once',
      },
      'new-server': { help: 'accept other keys or another cluster than "server" in the Project states' },
    }),
    project: { value: 'FILE', help: 'the Project (default countersign.yaml in this folder)' },
    cluster: {
      value: 'NAME',
      help: 'name of the cluster, if environments of the Project belong to clusters',
    },
    kubeconfig: { value: 'FILE', help: 'kubeconfig of the cluster (default: the one that kubectl uses)' },
    context: { value: 'NAME', help: 'context of the kubeconfig (default the current one)' },
    timeout: { value: 'SECONDS', help: `how long to wait for each step (default ${TIMEOUT_SECONDS.usual})` },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  refuseArguments(args, 'install');
  const reader = openYamlReader(findInstallation().toolchain);
  const whole = findProject(args.text('project'), reader);
  const file = args.text('project') ?? PROJECT_FILE;
  const servers = serversOf(whole?.project ?? {});
  const inCluster = (uid: string | undefined) => {
    const cluster =
      args.text('cluster') ?? servers.find((one) => uid !== undefined && one.uid === uid)?.cluster;
    return { args, io, reader, cluster, pinned: servers.find((one) => one.cluster === cluster) };
  };
  const foundIn = (cluster: string | undefined): Run['found'] => {
    if (whole !== undefined) return { ...whole, project: projectIn(cluster, whole.project) };
    throw new UsageError(
      'there is no Project to install',
      'create one with countersign protect, or name one with --project FILE',
    );
  };
  if (whole === undefined && !args.has('remove')) foundIn(undefined);
  const reached = await reach(args, io);
  if (reached === undefined) {
    const offline = inCluster(undefined);
    const found = foundIn(offline.cluster);
    const files = projectFiles(Buffer.from(readSource(file).bytes).toString(), found, reader);
    const inputs = {
      namespace: namespaceOf(offline),
      settings: settingsOf(args, undefined).settings,
      files,
      project: found.project,
      found: {},
    };
    await (await printManifests(inputs, { ...offline, out: io.out }))();
    return 0;
  }
  try {
    const target = { ...inCluster(reached.uid), ...reached };
    const isLocal = args.has('local') || (belongsHere(target) && !Object.keys(CHART_FLAGS).some(args.has));
    if (args.has('remove')) {
      refuseOtherCluster(target);
      await confirmRemoval(target);
      const kept = await (isLocal ? removeLocal(target) : removeFromCluster(target));
      io.out(
        `removed the webhook and the server: nothing is protected now\nthe ledger and the keys stay in ${oneLine(kept)}\n`,
      );
      return 0;
    }
    if (!args.has('new-server')) refuseOtherCluster(target);
    // With --print, standard output has only the manifests.
    const run = {
      ...target,
      found: foundIn(target.cluster),
      io: args.has('print') ? { ...io, out: io.err } : io,
    };
    return await installAt(await (isLocal ? localPlace(run) : clusterPlace(run, io.out)), file, run);
  } finally {
    reached.api.close();
  }
}

/** Connects to the cluster. Undefined if there is none and `--print` goes on without it. */
async function reach(args: Args, io: Io): Promise<Pick<Run, 'api' | 'uid'> | undefined> {
  let api: ClusterApi | undefined;
  try {
    api = await openClusterApi(kubeconfigOptions(args, io));
    const uid = textAt((await api.ask({ path: '/api/v1/namespaces/kube-system' })).value, 'metadata', 'uid');
    if (uid !== undefined) return { api, uid };
    throw new ClusterError('CLUSTER_UNAVAILABLE', 'the cluster has no namespace kube-system', {
      hint: 'check the context of the kubeconfig',
    });
  } catch (error) {
    api?.close();
    if (
      !(error instanceof ClusterError) ||
      !args.has('print') ||
      args.has('kubeconfig') ||
      args.has('context')
    )
      throw error;
    hostOf(io).note(`the cluster is not examined, and the Project stays as it is: ${error.message}`);
    return undefined;
  }
}

/** Without a Project that names the cluster, only the current context chooses it. A person at a terminal is then asked first. */
async function confirmRemoval({ pinned, api, io }: Pick<Run, 'pinned' | 'api' | 'io'>): Promise<void> {
  io.out(`cluster: ${oneLine(api.server)}\n`);
  if (pinned?.uid !== undefined || !io.inIsTerminal) return;
  io.err('no countersign.yaml here names this cluster; end its protection? [y/N] ');
  if (/^y(?:es)?$/i.test(((await io.stdinLine?.()) ?? '').trim())) return;
  throw new UsageError(
    'nothing was removed',
    'answer y, or run this in the folder that has countersign.yaml',
  );
}

function refuseOtherCluster({ pinned, uid, api }: Pick<Run, 'pinned' | 'uid' | 'api'>): void {
  if (pinned?.uid === undefined || pinned.uid === uid) return;
  throw new UsageError(
    `"server" in the Project belongs to another cluster than ${JSON.stringify(api.server)}`,
    'choose its cluster with --context; if the cluster was rebuilt or replaced, install with --new-server',
  );
}
