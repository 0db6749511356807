// SPDX-License-Identifier: Apache-2.0
// Signs the result of comparing all objects of one environment: when the server starts, after a coverage gap, and when the resources that
// it cannot read have changed. Without such a statement, an auditor could not tell "nothing differed" from "nobody looked".
import { isSecretId } from '../../../engine/delivery/drift/index.ts';
import type { Comparison, UnreadableResource } from '../../../engine/delivery/drift/predicates.ts';
import type { Situation } from '../../../engine/delivery/situation.ts';
import { GONE } from '../../../engine/delivery/timeline/events.ts';
import { comparisonStatement, type TimelineScope } from '../../../engine/delivery/timeline/statements.ts';
import { applyEvent, nextTime, openDrift } from '../../../engine/delivery/timeline/timeline.ts';
import type { Log } from '../../observability/log.ts';
import type { DriftReporter } from './drift.ts';

/** The outcome of one pass over all objects. */
interface FullPass {
  readonly unreadable: readonly UnreadableResource[];
  /** Undefined if the search for further kinds has failed. */
  readonly unsearched: readonly string[] | undefined;
}

export interface ComparisonReporter {
  /** Asks for a new comparison, whose statement names the gap. */
  request(gap: NonNullable<Comparison['gap']>): void;
  /** Notes that all objects were compared with current watches. */
  passed(pass: FullPass, nowMs: number): void;
  /** Signs the statements that are due. Rejects as `record` does */
  report(situation: Situation, scope: TimelineScope): Promise<void>;
}

const MOST_LISTED = 100;
/** Watches fail for a moment whenever an API server restarts. */
const LASTING_MS = 5_000;

export function openComparisonReporter(
  drift: Pick<DriftReporter, 'unknown' | 'hasUnsettled'>,
  { record, log }: { readonly record: (statement: string) => Promise<unknown>; readonly log: Log },
): ComparisonReporter {
  /** The gaps that still need a comparison. `undefined` stands for the comparison after the server starts. */
  let owed: readonly Comparison['gap'][] = [undefined];
  /** The latest pass, and since when the passes have had the same blind spots (`key`). */
  let latest: (FullPass & { readonly key: string; readonly sinceMs: number }) | undefined;
  let signedKey: string | undefined;

  return {
    request(gap) {
      owed = [...owed.filter((one) => one !== undefined), gap];
      latest = undefined;
    },
    passed(pass, nowMs) {
      const key = JSON.stringify([pass.unreadable, pass.unsearched === undefined, drift.unknown().size > 0]);
      latest = { ...pass, key, sinceMs: latest?.key === key ? latest.sinceMs : nowMs };
    },
    async report(situation, scope) {
      const [pass, { timeline, now }] = [latest, situation];
      if (pass === undefined || drift.hasUnsettled(pass.sinceMs)) return;
      const hasChanged = pass.key !== signedKey && now.getTime() - pass.sinceMs >= LASTING_MS;
      for (const gap of owed.length === 0 && hasChanged ? [undefined] : owed) {
        const comparison = { ...comparisonOf(pass, drift.unknown().size, situation), ...(gap && { gap }) };
        const time = nextTime(timeline, now);
        await record(comparisonStatement({ ...scope, time, ...comparison }));
        applyEvent(timeline, { kind: 'compared', comparison, time });
        [owed, signedKey] = [owed.filter((one) => one !== gap), pass.key];
        const { result, counts } = comparison;
        const level = result === 'same' ? 'info' : 'warn';
        log({ level, event: 'drift', environment: scope.environment, result, ...counts, ...advice(pass) });
      }
    },
  };
}

function comparisonOf(
  { unreadable, unsearched }: FullPass,
  unknown: number,
  { timeline }: Situation,
): Comparison {
  const approved = [...timeline.claims].filter(([, { digest }]) => digest !== GONE).map(([id]) => id);
  const secrets = approved.filter(isSecretId).length;
  const drift = openDrift(timeline).map(({ id }) => id);
  const isBlind = unreadable.length + unknown > 0 || unsearched === undefined;
  return {
    result: drift.length > 0 ? 'differs' : isBlind ? 'unknown' : 'same',
    counts: {
      objects: approved.length - secrets - unknown,
      drift: drift.length,
      unreadable: unreadable.length,
      secrets,
      ...(unknown > 0 && { uncompared: unknown }),
    },
    drift: drift.slice(0, MOST_LISTED),
    unreadable: unreadable.slice(0, MOST_LISTED),
    ...(unsearched !== undefined &&
      unsearched.length > 0 && { unsearched: unsearched.slice(0, MOST_LISTED) }),
  };
}

const advice = ({ unreadable }: FullPass) =>
  unreadable.length > 0 && {
    message:
      'the server cannot read some resources, so their drift is unknown; countersign doctor prints the missing rights',
  };
