// SPDX-License-Identifier: Apache-2.0
// Signs the beginning and the end of drift in one environment. The timeline has the drift that is open, so a restarted server and other
// replicas continue where this one stopped. A finding must last for a moment, because other replicas may know why it is none.
import { setImmediate as yieldToRequests } from 'node:timers/promises';
import { type DriftFinding, driftOf, type Inspection } from '../../../engine/delivery/drift/index.ts';
import type { Drift } from '../../../engine/delivery/drift/predicates.ts';
import { GONE } from '../../../engine/delivery/timeline/events.ts';
import {
  batchesOf,
  driftStatement,
  type TimelineScope,
} from '../../../engine/delivery/timeline/statements.ts';
import { applyEvent, nextTime } from '../../../engine/delivery/timeline/timeline.ts';

export interface DriftReporterOptions {
  /** Signs a statement into the ledger. */
  readonly record: (statement: string) => Promise<unknown>;
  readonly onReported: (drift: Drift, hasEnded: boolean) => void;
  /** How long a finding must last. */
  readonly settleMs: number;
}

export interface DriftReporter {
  /** Compares these objects and all unsettled ones, and signs the findings that have lasted. Rejects as `record` does */
  report(ids: Iterable<string>, inspection: Inspection, scope: TimelineScope): Promise<void>;
  /** The approved objects that could not be compared. */
  unknown(): ReadonlySet<string>;
  /** Whether a finding from this time or before is still waiting to be signed. */
  hasUnsettled(untilMs: number): boolean;
}

/** A finding that differs from the timeline. Without `finding`, the drift has ended. */
interface Unsettled {
  readonly finding: DriftFinding | undefined;
  readonly sinceMs: number;
  readonly dueMs: number;
}

/** The time that the garbage collector gets. */
const ORPHAN_MS = 30_000;
/** Replicas with different Projects may disagree. Each repeats a report that another has taken back only after this time. */
const REPEAT_MS = 60_000;
/** The longest time for which a comparison keeps admissions waiting. */
const SLICE_MS = 5;

/** A change of the field manager alone is not reported, because an operator could cause one every second. */
const keyOf = (drift: DriftFinding | undefined): string =>
  drift === undefined ? '' : JSON.stringify([drift.kind, drift.paths, drift.by?.user, drift.by?.under]);

export function openDriftReporter({ record, onReported, settleMs }: DriftReporterOptions): DriftReporter {
  const unsettled = new Map<string, Unsettled>();
  const unknown = new Set<string>();
  const signed = new Map<string, { readonly key: string; readonly atMs: number }>();

  function compare(id: string, inspection: Inspection): void {
    const { timeline, now } = inspection.situation;
    const result = driftOf(id, inspection);
    if (result === 'unknown' && (timeline.claims.get(id)?.digest ?? GONE) !== GONE) unknown.add(id);
    else unknown.delete(id);
    const finding = typeof result === 'string' ? undefined : result;
    const key = keyOf(finding);
    if (result === 'unknown' || key === keyOf(timeline.drift.get(id)?.drift))
      return void unsettled.delete(id);
    const [known, last, nowMs] = [unsettled.get(id), signed.get(id), now.getTime()];
    // Drift whose paths keep changing must settle too.
    const isSame = known !== undefined && known.finding?.kind === finding?.kind;
    const sinceMs = isSame ? known.sinceMs : nowMs;
    const dueMs = sinceMs + (finding?.isOrphan ? ORPHAN_MS : settleMs);
    unsettled.set(id, {
      finding,
      sinceMs,
      dueMs: Math.max(dueMs, last?.key === key ? last.atMs + REPEAT_MS : 0),
    });
  }

  async function sign({ situation: { timeline, now } }: Inspection, scope: TimelineScope): Promise<void> {
    const due = [...unsettled]
      .filter(([, { dueMs }]) => dueMs <= now.getTime())
      .flatMap(([id, { finding, sinceMs }]): readonly { drift: Drift; hasEnded: boolean }[] => {
        const open = timeline.drift.get(id)?.drift;
        if (finding === undefined) return open === undefined ? [] : [{ drift: open, hasEnded: true }];
        const { isOrphan: _isOrphan, ...drift } = finding;
        return [
          { drift: { ...drift, since: open?.since ?? new Date(sinceMs).toISOString() }, hasEnded: false },
        ];
      });
    for (const batch of due.length === 0 ? [] : batchesOf(due)) {
      const time = nextTime(timeline, now);
      const began = batch.filter(({ hasEnded }) => !hasEnded).map(({ drift }) => drift);
      const ended = batch
        .filter(({ hasEnded }) => hasEnded)
        .map(({ drift: { id, since } }) => ({ id, since }));
      await record(driftStatement({ ...scope, time, began, ended }));
      for (const { drift, hasEnded } of batch) {
        applyEvent(timeline, { kind: 'drift', id: drift.id, time, ...(!hasEnded && { drift }) });
        unsettled.delete(drift.id);
        signed.set(drift.id, { key: keyOf(hasEnded ? undefined : drift), atMs: now.getTime() });
        onReported(drift, hasEnded);
      }
    }
    for (const [id, { atMs }] of signed) if (now.getTime() - atMs > REPEAT_MS) signed.delete(id);
  }

  return {
    async report(ids, inspection, scope) {
      let sliceMs = performance.now();
      for (const id of new Set([...ids, ...unsettled.keys()])) {
        compare(id, inspection);
        if (performance.now() - sliceMs < SLICE_MS) continue;
        await yieldToRequests();
        sliceMs = performance.now();
      }
      await sign(inspection, scope);
    },
    unknown: () => unknown,
    hasUnsettled: (untilMs) => [...unsettled.values()].some(({ sinceMs }) => sinceMs <= untilMs),
  };
}
