// SPDX-License-Identifier: Apache-2.0
// For `wait`: reads and verifies the statements that the webhook signs while a set is applied, from its ledger or through its server.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AttestError, type Trust, verifyRecord } from '../../attest/index.ts';
import { oneLine } from '../../base/escape/log.ts';
import { at, textAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { DRIFT_TYPE } from '../../engine/delivery/drift/predicates.ts';
import type { Progress } from '../../engine/delivery/gitops/index.ts';
import { clusterNames, ledgerProgress } from '../../engine/delivery/gitops/progress/ledger.ts';
import type { Goal } from '../../engine/delivery/gitops/progress/reported.ts';
import { APPLIED_TYPE, type AppliedPredicate } from '../../engine/delivery/timeline/applied.ts';
import { EVENT_TYPE } from '../../engine/delivery/timeline/statements.ts';
import { DECISION_TYPES } from '../../engine/record/predicate.ts';
import { openApplied } from '../../project/ledger/applied.ts';
import { trustOf } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import { warningsIn } from '../../project/server/connection.ts';
import { readTrustFile } from '../../project/trust_file.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { ledgerFromFlags } from '../ledger/locate.ts';
import type { ServerCalls } from '../server/server.ts';
import type { FollowedChange } from './change.ts';
import type { ProgressSource } from './follow.ts';

/** The change and the cluster whose statements count. */
export interface StatementFilter {
  readonly change: FollowedChange;
  readonly found: LoadedProject | undefined;
  readonly cluster: AppliedPredicate['cluster'];
  readonly goal: Goal;
  /**
   * Whether the webhook's denials count as denials of this change. False if Flux or Argo CD is followed, whose status shows only its own
   * denials.
   */
  readonly countsDenials: boolean;
}

const TIMELINE_TYPES = [APPLIED_TYPE, EVENT_TYPE, DRIFT_TYPE];
const ANSWER_MS = 75_000;

/** Returns a source whose `look` reads the statements about the change from a ledger. Rejects with {AttestError} LEDGER_* | TRUST_* */
export async function ledgerSource(args: Args, filter: StatementFilter, io: Io): Promise<ProgressSource> {
  const place = ledgerFromFlags(args, filter.found);
  const ledger = await openApplied(place);
  // A pipeline often has a ledger of its own, in which no statement would ever arrive.
  if (args.text('state') === undefined && place.url === undefined)
    io.err(
      `note: reading the ledger in ${oneLine(JSON.stringify(place.state))}; if the webhook has another, use --server\n`,
    );
  try {
    const trust = ledgerTrust(args, filter.found, join(place.state, 'trust.json'));
    const look = async () =>
      progressOf(await ledger.about({ ...filter.change, withDrift: true }), trust, filter, io);
    return { name: 'ledger', look, close: ledger.close };
  } catch (error) {
    await ledger.close();
    throw error;
  }
}

/** Returns a source whose `look` asks the server's `/v1/applied` for the statements. @throws {UsageError} @throws {AttestError} TRUST_* */
export function serverSource(
  server: ServerCalls,
  args: Args,
  filter: StatementFilter,
  io: Io,
): ProgressSource {
  const trust = statedTrust(args, filter.found);
  if (trust === undefined)
    throw new UsageError(
      'no key is trusted to sign statements of the server',
      'use --trust FILE with trust.json of the server, or add its keys and logs to trust in the Project',
    );
  return statementsOf(server, trust, filter, io);
}

/** Does the same with a server that is open already. */
export function statementsOf(
  server: ServerCalls,
  trust: Trust,
  filter: StatementFilter,
  io: Io,
): ProgressSource {
  const { environment, listing, record, time } = filter.change;
  const request = {
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'AppliedRequest',
    listing,
    record,
    time,
    drift: true,
  };
  const path = `/v1/applied?${new URLSearchParams({ environment })}`;
  const warned = new Set<string>();
  const look = async (): Promise<Progress> => {
    const body = Buffer.from(JSON.stringify(request));
    const bytes = await server.call({ path, body, resultName: 'decision', timeoutMs: ANSWER_MS });
    const response: unknown = parseStrict(bytes)?.value;
    const records = at(response, 'records');
    if (at(response, 'kind') !== 'AppliedAnswer' || !Array.isArray(records))
      throw new AttestError(
        'SERVER_ANSWER',
        `the answer of ${JSON.stringify(server.host)} is not an AppliedAnswer`,
        {
          hint: 'check that --server names a Countersign server',
        },
      );
    for (const warning of warningsIn(response)) {
      // An age in the text grows with each answer, and must not make the warning a new one.
      const topic = warning.replace(/\d+/g, '');
      if (!warned.has(topic)) io.err(`warning: ${warning}\n`);
      warned.add(topic);
    }
    const uid = textAt(response, 'cluster', 'uid');
    const cluster = { ...(uid === undefined ? {} : { uid }), ...filter.cluster };
    return progressOf(records, trust, { ...filter, cluster }, io);
  };
  return { name: 'server', look, close: server.close };
}

/** The keys and logs of `--trust`, or else the Project's if it names a log; otherwise undefined. */
function statedTrust(args: Args, found: LoadedProject | undefined): Trust | undefined {
  const file = args.text('trust');
  if (file !== undefined) return readTrustFile(file);
  return found?.project.trust?.logs?.length ? trustOf(found.project) : undefined;
}

/**
 * Without `--trust`, only the webhook's keys count: those in trust.json beside its ledger, and the Project's `webhookKeys`. If that file is
 * missing, the Project's trust is used.
 */
function ledgerTrust(args: Args, found: LoadedProject | undefined, ownFile: string): Trust {
  const stated = statedTrust(args, found);
  if (stated !== undefined && (args.has('trust') || !existsSync(ownFile))) return stated;
  const own = readTrustFile(ownFile);
  const named = (stated?.keys ?? []).filter(({ name }) => found?.project.webhookKeys?.includes(name));
  return { ...own, keys: [...own.keys, ...named] };
}

/**
 * Verifies the statements, and derives the progress from them. An invalid one is an error, because it may say that the set was replaced or
 * revoked.
 */
function progressOf(records: readonly unknown[], trust: Trust, filter: StatementFilter, io: Io): Progress {
  const { change, cluster, countsDenials } = filter;
  const predicateType = [...TIMELINE_TYPES, ...DECISION_TYPES];
  const options = { use: 'record', predicateType, environment: change.environment, at: io.now() } as const;
  const payloads = records.flatMap((record) => {
    const verdict = verifyRecord(record, trust, options);
    if (!verdict.ok)
      throw new AttestError(
        'SERVER_ANSWER',
        `a statement about the set cannot be verified: ${verdict.reason}`,
        {
          hint: "use --trust FILE with trust.json of the webhook, or add the webhook's key and log to trust in the Project",
        },
      );
    return countsDenials || TIMELINE_TYPES.includes(verdict.value.predicateType)
      ? [verdict.value.statement]
      : [];
  });
  const names = clusterNames(payloads);
  if (cluster.name === undefined && cluster.uid === undefined && names.length > 1)
    throw new UsageError(
      'the environment runs in several clusters',
      `add --cluster with one of: ${names.join(', ')}`,
    );
  return ledgerProgress(payloads, change, cluster, filter.goal);
}
