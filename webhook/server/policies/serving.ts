// SPDX-License-Identifier: Apache-2.0
// Holds the policies that a running server uses. Three kinds of update replace them: a reload of the policies, changed signed statements
// (such as waivers and revocations), and refreshed trusted roots of Sigstore. The updates are applied one at a time, so that a slow one
// never undoes a newer one.

import { oneAtATime } from '../../../base/async.ts';
import type { PackedEvaluator } from '../../../engine/evaluate/packed.ts';
import type { LockFile } from '../../../engine/policy/release/index.ts';
import { loadLock, memoryFile, saveLock } from '../../../project/bundles/lock.ts';
import { remembered } from '../../../project/bundles/memory.ts';
import { makeStateFolder } from '../../../project/ledger/state.ts';
import type { AttestationRequirementsLookup } from '../../admission/attestations/scope.ts';
import type { CheckServerSettings } from '../../api/check/settings.ts';
import type { Log } from '../../observability/log.ts';
import type { LoadedEvaluator } from './loaded.ts';
import { areSameStatements, logStatementChanges, replaceStatements, statementsInUse } from './statements.ts';

/**
 * Functions that load policies and put them into use. If `use` fails, the previous policies must remain in use. `parts` are the compiled
 * policies, `checks` the settings for CI jobs' checks, and `protection` those for comparing writes with approved sets.
 */
export interface PolicyLoading {
  readonly load: (memory: LockFile) => Promise<LoadedEvaluator>;
  readonly use: (
    parts: PackedEvaluator,
    attestations: AttestationRequirementsLookup | undefined,
    checks: CheckServerSettings | undefined,
    protection?: LoadedEvaluator['protection'],
  ) => Promise<void>;
  readonly useChecks: (checks: CheckServerSettings) => void;
}

export interface LoadingReports {
  readonly log: Log;
  /** Called if the first load fails but the server starts anyway. The server is then not ready. */
  readonly failed: (error: unknown) => void;
}

export interface ServingPolicies {
  /** The reason why nothing can be evaluated; empty after the first successful load. */
  readonly notReady: () => readonly string[];
  /** Fetches the trusted roots of the current policies again. Rejects with {AttestError} TRUST_… */
  readonly refreshRoots: () => Promise<void>;
  /** Reads the signed statements again and puts them into use. Rejects if they cannot be put into use. */
  readonly reread: () => Promise<void>;
  /** For the caller's timer: `run` reloads the policies, and `hasGood` says whether any load has succeeded. Absent without an interval. */
  readonly refresh?: {
    readonly intervalMs: number;
    readonly run: () => Promise<void>;
    readonly hasGood: () => boolean;
    /** Set if the server starts with an earlier Project: why the newest one could not be loaded. */
    readonly firstFailure?: string | undefined;
  };
}

/**
 * Loads the policies of a server. Without an interval they are loaded once, and errors are thrown. With an interval the server starts even
 * if the first load fails, but it is not ready until a load succeeds. If a later load fails, the last good policies remain in use.
 * The versions of signed policy bundles (`releases`) are saved in the state folder before their use. The next load gets them as `memory`
 * and refuses older versions, even after a restart.
 */
export async function openPolicies(
  intervalMs: number | undefined,
  state: string,
  { load, use, useChecks }: PolicyLoading,
  { log, failed }: LoadingReports,
): Promise<ServingPolicies> {
  const file = memoryFile(state);
  let current: LoadedEvaluator | undefined;
  const inTurn = oneAtATime();
  const run = async (): Promise<void> => {
    const memory = loadLock(file);
    const loaded = await load(memory);
    if (loaded.releases.length > 0) {
      makeStateFolder(state);
      saveLock(file, remembered(memory, loaded.releases));
    }
    // Loading may have taken long. Statements that were signed meanwhile are already in use and must stay in use.
    await inTurn(async () => {
      const latest = current === undefined ? loaded : await withLatestStatements(loaded);
      await use(latest.parts, latest.attestations, latest.checks, latest.protection);
      current = latest;
    });
  };
  const reread = async (): Promise<void> => {
    if (current?.reread === undefined) return;
    const [before, next] = [statementsInUse(current), await withLatestStatements(current)];
    const standings = statementsInUse(next);
    if (areSameStatements(before, standings)) return;
    await use(next.parts, next.attestations, next.checks, next.protection);
    current = next;
    logStatementChanges(before, standings, log);
  };
  // Fetches the roots, which yields new settings for CI jobs' checks. Starts over if a reload replaced the policies meanwhile.
  const refreshRoots = async (): Promise<void> => {
    const refresh = current?.refreshRoots;
    const isReplaced = (): boolean => current?.refreshRoots !== refresh;
    await refresh?.((checks) =>
      inTurn(async () => {
        // `checks` belongs to policies that have been replaced, so it is dropped.
        if (current === undefined || isReplaced()) return;
        // `checks` contains the signed statements as of the last reload, so the current ones are put in.
        const next = replaceStatements({ ...current, checks }, statementsInUse(current));
        current = next;
        useChecks(next.checks);
      }),
    );
    if (isReplaced()) await refreshRoots();
  };
  try {
    await run();
  } catch (error) {
    if (intervalMs === undefined) throw error;
    failed(error);
  }
  return {
    notReady: () => (current === undefined ? ['no policies'] : []),
    reread: () => inTurn(reread),
    refreshRoots,
    ...(intervalMs === undefined
      ? {}
      : { refresh: { intervalMs, run, hasGood: () => current !== undefined } }),
  };
}

async function withLatestStatements(loaded: LoadedEvaluator): Promise<LoadedEvaluator> {
  const standings = await loaded.reread?.(statementsInUse(loaded));
  return standings === undefined ? loaded : replaceStatements(loaded, standings);
}
