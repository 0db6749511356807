// SPDX-License-Identifier: Apache-2.0
// Rereads the signed statements (waivers, approvals, revocations, locks, break-glass) while a server runs, and puts them into the loaded
// policies. This happens every ten seconds and apart from reloading policies, because a missed revocation or lock would let a deployment
// through.

import { setTimeout as wait } from 'node:timers/promises';
import { AttestError } from '../../../attest/error.ts';
import { repeat } from '../../../base/async.ts';
import { errorField } from '../../../base/error.ts';
import { onlyForText, type StatementFile, type StatementsInForce } from '../../../engine/approvals/index.ts';
import type { Environment } from '../../../engine/config/project.ts';
import type { PackedRules } from '../../../engine/evaluate/packed.ts';
import { EngineError } from '../../../engine/index.ts';
import type { LoadedProject } from '../../../project/project.ts';
import type { Log } from '../../observability/log.ts';
import type { LoadedEvaluator, StatementsByEnvironment } from './loaded.ts';
import { currentStatements, type StatementCache } from './statement_cache.ts';

/** Two copies of the rules hold statements, each in its field `standing`: `parts` for admissions, and `checks` for CI jobs. */
type StatementHolders = Pick<LoadedEvaluator, 'parts' | 'checks'>;

/**
 * The statements in the loaded policies, by environment. `parts` has either one set of `rules` for all requests, or one per environment.
 */
export function statementsInUse({ parts }: StatementHolders): StatementsByEnvironment {
  const ruleSets = 'rules' in parts ? [parts.rules] : [...parts.environments.values()];
  return new Map(
    ruleSets.flatMap(({ environment, standing }) =>
      environment === undefined || standing === undefined ? [] : [[environment.name, standing] as const],
    ),
  );
}

export function replaceStatements<T extends StatementHolders>(
  loaded: T,
  standings: StatementsByEnvironment,
): T {
  const { parts, checks } = loaded;
  const renewed = (rules: PackedRules): PackedRules => {
    const standing = standings.get(rules.environment?.name ?? '');
    return standing === undefined ? rules : { ...rules, standing };
  };
  const all = <K, V>(map: ReadonlyMap<K, V>, renew: (value: V) => V): ReadonlyMap<K, V> =>
    new Map([...map].map(([key, value]) => [key, renew(value)]));
  return {
    ...loaded,
    parts:
      'rules' in parts
        ? { rules: renewed(parts.rules) }
        : { ...parts, environments: all(parts.environments, renewed) },
    ...(checks && {
      checks: {
        ...checks,
        policies: {
          ...checks.policies,
          environments: all(checks.policies.environments, (one) => ({ ...one, rules: renewed(one.rules) })),
        },
      },
    }),
  };
}

export interface RereadOptions {
  readonly found: LoadedProject;
  readonly now: () => Date;
  /** The pause before a retry. Reading may fail because a mounted folder changes meanwhile. */
  readonly retryMs?: number;
  /** The cache of this Project's verified statements. Pass the same object to every call. */
  readonly cache: StatementCache;
  /** Gives the statements of the record sources. */
  readonly published?: (() => readonly StatementFile[]) | undefined;
}

const TRIES = 3;
const RETRY_MS = 500;

/**
 * Reads the statements again for each environment in `before`, with up to three tries. If all fail, the environment denies every request,
 * because an unreadable file may be a revocation. Its approvals, waivers and break-glass statements are dropped, and its locks stay.
 */
export async function rereadStatements(
  before: StatementsByEnvironment,
  { found, now, retryMs, cache, published }: RereadOptions,
): Promise<StatementsByEnvironment> {
  const read = async (
    environment: Environment,
    previous: StatementsInForce,
    tries: number,
  ): Promise<StatementsInForce> => {
    try {
      return await currentStatements(environment, {
        found,
        now: now(),
        cache,
        published: published?.(),
      });
    } catch (error) {
      if (!(error instanceof EngineError || error instanceof AttestError)) throw error;
      if (tries <= 1) return unreadable(previous, error.message);
      await wait(retryMs ?? RETRY_MS);
      return read(environment, previous, tries - 1);
    }
  };
  const standings = new Map<string, StatementsInForce>();
  for (const environment of found.project.environments) {
    const previous = before.get(environment.name);
    if (previous !== undefined) standings.set(environment.name, await read(environment, previous, TRIES));
  }
  return standings;
}

/** The statements after a failed read. An entry in `unverified` makes the environment deny every request. */
const unreadable = ({ approvals, ...previous }: StatementsInForce, message: string): StatementsInForce => ({
  ...previous,
  waivers: [],
  breakGlass: [],
  unverified: [message],
  ...(approvals && { approvals: { ...approvals, given: [] } }),
});

/** Whether two sets of statements are equal. Both are plain values in the order of the Project. */
export const areSameStatements = (a: StatementsByEnvironment, b: StatementsByEnvironment): boolean =>
  JSON.stringify([...a]) === JSON.stringify([...b]);

/** Logs changed statements. Each new break-glass statement is a warning. */
export function logStatementChanges(
  before: StatementsByEnvironment,
  now: StatementsByEnvironment,
  log: Log,
): void {
  const say = (level: 'info' | 'warn', environment: string, message: string): void =>
    log({ level, event: 'statements', environment, message });
  for (const [environment, standing] of now) {
    const previous = before.get(environment);
    if (JSON.stringify(previous) === JSON.stringify(standing)) continue;
    const known = new Set([
      ...(previous?.breakGlass.map(({ id }) => id) ?? []),
      ...(previous?.unverified ?? []),
    ]);
    say('info', environment, 'the signed statements have changed, and the new ones are in force');
    for (const message of standing.unverified)
      if (!known.has(message)) say('warn', environment, `all requests are denied: ${message}`);
    for (const { id, incident, people, until, ...glass } of standing.breakGlass)
      if (!known.has(id))
        say(
          'warn',
          environment,
          `break-glass ${JSON.stringify(incident)} by ${people.join(', ')}, until ${until}${onlyForText(glass)}`,
        );
  }
}

const LEAST_MS = 10_000;
/** Limits reading to half a percent of the time. */
const PAUSE_FACTOR = 200;

/** Calls `run` every ten seconds, or less often if it is slow, one call at a time. Returns a function that ends the calls. */
export function startStatementRereading(run: () => Promise<void>, log: Log, leastMs = LEAST_MS): () => void {
  return repeat(leastMs, async () => {
    const began = performance.now();
    try {
      await run();
    } catch (error) {
      const message = `changed statements could not be put in force: ${String(errorField(error, 'message'))}`;
      log({ level: 'error', event: 'statements', message });
    }
    return Math.max(leastMs, (performance.now() - began) * PAUSE_FACTOR);
  });
}
