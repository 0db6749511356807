// SPDX-License-Identifier: Apache-2.0
// For `reinstate`, with which several people sign that approved sets may be applied again in a rebuilt cluster: determines the sets, the
// new cluster and the deadline. The first signer takes the sets from the arguments or the ledger. Later signers copy everything from an
// earlier signer's file.

import { textAt } from '../../../base/json/fields.ts';
import { type AnySignedStatement, REINSTATE_MOST_MS } from '../../../engine/approvals/index.ts';
import { ClusterError } from '../../../kube/error.ts';
import type { Args } from '../../args.ts';
import { UsageError } from '../../exit.ts';
import { kubeconfigOptions } from '../../flags/kubeconfig.ts';
import type { SigningContext } from '../context.ts';
import { parseEndTime, readVerifiedStatement } from '../signing.ts';
import { effectiveIn } from './effective.ts';
import { approvedSetNamed, type NamedSet, namesSet } from './named.ts';

/** The content that all signers of a reinstatement sign. */
export interface ReinstatementProposal {
  readonly sets: readonly NamedSet[];
  readonly clusterUid: string; // the uid of the new cluster's namespace kube-system
  readonly until: string; // the deadline for applying the sets
  readonly reason: string | undefined;
  /** The statement that the proposal was copied from. */
  readonly earlier?: AnySignedStatement;
}

const LEDGER_FLAGS = ['state', 'ledger', 'trust', 'from'];

/**
 * A single argument that names no set is an earlier signer's file, and is copied. Otherwise the arguments name the sets. Without
 * arguments, the sets are those that the ledger shows in force in the lost cluster (`effectiveIn`).
 * @param fetched the earlier signer's statement, if the argument is its id
 * @throws {UsageError} @throws {ClusterError} CLUSTER_*
 */
export async function reinstatementProposal(
  context: SigningContext,
  fetched?: AnySignedStatement,
): Promise<ReinstatementProposal> {
  const { args, io } = context;
  const [first, more] = args.positionals;
  if (first !== undefined && more === undefined && (fetched !== undefined || !namesSet(first)))
    return copyOf(first, fetched, context);
  if (first !== undefined) refuseIdle(args, LEDGER_FLAGS, 'the arguments name the sets');
  const until = parseEndTime('for', args.text('for') ?? '1d', io.now());
  if (Date.parse(until) - io.now().getTime() > REINSTATE_MOST_MS)
    throw new UsageError('--for is longer than 7 days', 'sign again when the time is up');
  const named = args.positionals.map((text) => approvedSetNamed(text, context));
  const clusterUid = await clusterUidOf(context);
  const all = first === undefined ? await effectiveIn(context, clusterUid) : named;
  const sets = [...new Map(all.map((set) => [set.digest, set])).values()];
  return { sets, clusterUid, until, reason: args.text('reason') };
}

async function copyOf(
  path: string,
  fetched: AnySignedStatement | undefined,
  context: SigningContext,
): Promise<ReinstatementProposal> {
  const { args, io } = context;
  refuseIdle(
    args,
    [...LEDGER_FLAGS, 'for', 'cluster-uid', 'kubeconfig', 'context'],
    'the statement names sets, cluster and end',
  );
  const earlier = fetched ?? (await readVerifiedStatement(path, context));
  if (earlier.kind !== 'reinstatement')
    throw new UsageError(
      `${JSON.stringify(path)} must be a reinstatement, but its kind is ${earlier.kind}`,
      'name the file that the first signer made',
    );
  const { clusterUid, until, reason } = earlier.statement.predicate;
  if (Date.parse(until) <= io.now().getTime())
    throw new UsageError(
      `${JSON.stringify(path)} ended at ${until}`,
      'start again with the change bundles or the ledger',
    );
  const sets = earlier.statement.subject.map(({ digest }) => ({ digest: digest.sha256 }));
  return { sets, clusterUid, until, reason: args.text('reason') ?? reason, earlier };
}

function refuseIdle(args: Args, flags: readonly string[], why: string): void {
  const idle = flags.find((flag) => args.has(flag));
  if (idle !== undefined) throw new UsageError(`--${idle} has no effect, because ${why}`, 'leave it out');
}

async function clusterUidOf(context: SigningContext): Promise<string> {
  const uid = context.args.text('cluster-uid') ?? (await fetchClusterUid(context));
  if (/^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(uid)) return uid;
  throw new UsageError(
    `${JSON.stringify(uid)} must be the uid of the namespace kube-system`,
    "kubectl get namespace kube-system -o 'jsonpath={.metadata.uid}' prints it",
  );
}

async function fetchClusterUid({ args, io }: SigningContext): Promise<string> {
  const { openClusterApi } = await import('../../../kube/index.ts');
  let api: Awaited<ReturnType<typeof openClusterApi>> | undefined;
  try {
    api = await openClusterApi(kubeconfigOptions(args, io));
    return textAt((await api.ask({ path: '/api/v1/namespaces/kube-system' })).value, 'metadata', 'uid') ?? '';
  } catch (cause) {
    if (!(cause instanceof ClusterError)) throw cause;
    const hint =
      'use a kubeconfig that may get the namespace kube-system of the new cluster, or give its uid with --cluster-uid';
    throw new ClusterError(cause.code, cause.message, { hint, cause });
  } finally {
    api?.close();
  }
}
