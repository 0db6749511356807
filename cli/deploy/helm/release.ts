// SPDX-License-Identifier: Apache-2.0
// Runs the user's Helm, version 3 or 4, for one release in the cluster that `deploy` has verified.
import { at, listAt, textAt } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { EngineError } from '../../../engine/index.ts';
import { ClusterError } from '../../../kube/error.ts';
import { UsageError } from '../../exit.ts';
import { durationOf } from '../../wait/flags.ts';
import { refuseUnappliable, type Writes } from '../apply.ts';
import { ApplyError, type InCluster } from '../deployment.ts';
import { isInstalled, type ProgramResult, runProgram } from '../program.ts';

/** One entry of `helm history`. */
export interface Revision {
  readonly number: number;
  /** Such as `deployed`, `failed` or `pending-upgrade`. */
  readonly status: string;
  readonly description: string;
  readonly updated: string;
}

/** A revision as Helm stores it, or as a dry run would. */
interface ReleaseContent {
  /** The manifest and the hooks, as `helm template` prints them. */
  readonly stream: string;
  readonly isServerSide: boolean;
}

export interface Release {
  readonly name: string;
  readonly namespace: string;
  readonly isHelm4: boolean;
  /** Runs Helm with these arguments and variables. */
  helm(args: readonly string[], env?: Readonly<Record<string, string>>): Promise<ProgramResult>;
  /** Runs a command that changes the release, and shows its output. Rejects with {ApplyError} */
  change(args: readonly string[]): Promise<void>;
  /** The oldest first. Empty if the release does not exist. */
  history(): Promise<readonly Revision[]>;
  stored(revision: number): Promise<ReleaseContent>;
  /** Removes a revision that was never finished, so that Helm does it again. Rejects with {ApplyError} */
  drop(revision: Revision): Promise<void>;
}

const releaseSecretId = (name: string, namespace: string, revision: number): string =>
  `/Secret/${namespace}/sh.helm.release.v1.${name}.v${revision}`;

export const isPending = ({ status }: Revision): boolean => status.startsWith('pending-');
export const isUnfinished = (revision: Revision): boolean =>
  isPending(revision) || revision.status === 'failed';

/** The cause of a failure, without Helm's warnings before it. */
export const errorLines = ({ err, end }: ProgramResult): readonly string[] =>
  (
    err
      .slice(Math.max(0, err.search(/^Error: /m)))
      .replace(/^Error: /, '')
      .trim() || end
  )
    .split('\n')
    .filter(Boolean);

/** Reads the output of `--output json`. @throws {EngineError} RENDER_FAILED */
export function contentOf(result: ProgramResult): ReleaseContent {
  if (!result.isSuccess)
    throw new EngineError('RENDER_FAILED', `helm: ${errorLines(result).join(' ')}`, {
      hint: 'correct the chart, its values or the release, then run this command again',
    });
  const release: unknown = parseJson(result.out.slice(result.out.indexOf('{')));
  const hooks = listAt(release, 'hooks').map(
    (hook) => `---\n# Source: ${textAt(hook, 'path')}\n${textAt(hook, 'manifest')}`,
  );
  const parts = [textAt(release, 'manifest') ?? '', ...hooks];
  return {
    stream: parts.map((text) => text.replace(/([^\n])$/, '$1\n')).join(''),
    isServerSide: at(release, 'apply_method') === 'ssa',
  };
}

/** Rejects with {UsageError} if Helm is missing, or older than 3.13, which introduced `--dry-run=server` */
export async function openRelease(name: string, namespace: string, run: InCluster): Promise<Release> {
  const { args, io, cluster, stopped } = run;
  // These variables would lead Helm to another cluster, or make it another user.
  const own = Object.fromEntries(Object.entries(io.env).filter(([key]) => !key.startsWith('HELM_KUBE')));
  const where = [
    `--namespace=${namespace}`,
    ...args.list('kubeconfig').map((file) => `--kubeconfig=${file}`),
    ...(cluster.context === undefined ? [] : [`--kube-context=${cluster.context}`]),
  ];
  const helm: Release['helm'] = (words, env) =>
    runProgram(['helm', ...words, ...where], { env: { ...own, ...env }, stopped });
  // Helm waits this long for each hook.
  const patience = `--timeout=${Math.max(durationOf(args, 'timeout', '15m') / 1000, 300)}s`;
  const version = isInstalled('helm', own) ? (await helm(['version', '--short'])).out : '';
  const [major = 0, minor = 0] = /v(\d+)\.(\d+)/.exec(version)?.slice(1).map(Number) ?? [];
  if (major < 3 || (major === 3 && minor < 13))
    throw new UsageError(
      `a chart is deployed by Helm 3.13 or later, and ${major === 0 ? 'no helm is on the PATH' : `this one is ${major}.${minor}`}`,
      'install Helm (https://helm.sh/docs/intro/install/), or apply the chart with --gitops or -- COMMAND',
    );
  return {
    ...{ name, namespace, helm },
    isHelm4: major > 3,
    async change(words) {
      const result = await runProgram(['helm', ...words, ...where, patience], {
        env: own,
        stopped,
        out: run.say,
      });
      if (result.isSuccess) return io.err(result.err);
      const [first = '', ...rest] = errorLines(result);
      throw new ApplyError('helm', first, [...rest, 'next: remove the cause, and run this command again']);
    },
    async history() {
      const result = await helm(['history', name, '--output=json']);
      if (result.isSuccess) return listAt({ all: parseJson(result.out) }, 'all').map(revisionOf);
      if (result.err.includes('release: not found')) return [];
      throw new ClusterError(
        'CLUSTER_REFUSED',
        `helm cannot read the release ${JSON.stringify(name)}: ${errorLines(result).join(' ')}`,
        {
          hint: 'use a valid --release NAME, and a kubeconfig that may list the Secrets of its namespace',
        },
      );
    },
    stored: async (revision) =>
      contentOf(await helm(['status', name, `--revision=${revision}`, '--output=json'])),
    async drop({ number, status }) {
      io.err(`note: revision ${number} of the release is ${status}, so it is done again\n`);
      const { isDone, message } = await cluster.delete(releaseSecretId(name, namespace, number));
      if (!isDone) throw new ApplyError('helm', `revision ${number} cannot be removed: ${message}`);
    },
  };
}

const revisionOf = (entry: unknown): Revision => ({
  number: Number(at(entry, 'revision')),
  status: textAt(entry, 'status') ?? '',
  description: textAt(entry, 'description') ?? '',
  updated: textAt(entry, 'updated') ?? '',
});

/**
 * Does the dry runs of `refuseUnappliable`, with a Secret of the release. The webhook admits that Secret for a deliverer without any approval.
 * Rejects with {ClusterError} CLUSTER_REFUSED
 */
export async function refuseUnreleasable(
  { name, namespace }: Release,
  { objects, deletes }: Writes,
  run: InCluster,
): Promise<void> {
  const id = releaseSecretId(name, namespace, 0);
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'helm.sh/release.v1',
    metadata: { name: id.split('/').at(-1), namespace },
  };
  const denials = await refuseUnappliable(
    { objects: new Map([...objects, [id, Buffer.from(JSON.stringify(secret))]]), deletes },
    run,
    true,
  );
  const denial = denials.find((one) => one.id === id);
  if (denial !== undefined)
    throw new ClusterError(
      'CLUSTER_REFUSED',
      `Helm could not store the release, so nobody is asked: ${denial.message}`,
      {
        hint: 'run countersign install as this Kubernetes user, which lists the user under deliverers',
      },
    );
}

/** Helm 4 stops at a field that somebody else has changed, such as the replicas. Approved values must win, as they do in Helm 3. */
export const conflictFlags = (
  { isHelm4 }: Release,
  { isServerSide }: Pick<ReleaseContent, 'isServerSide'>,
): readonly string[] => (isHelm4 && isServerSide ? ['--force-conflicts'] : []);
