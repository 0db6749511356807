// SPDX-License-Identifier: Apache-2.0
// Writes the events about approved sets as in-toto Statements for the ledger, and reads them back. The replicas of the webhook share their
// timeline this way, and restore it after a restart.
import { at, textAt } from '../../../base/json/fields.ts';
import { parseJson, parseJsonBytes } from '../../../base/json/parse.ts';
import { environmentDigest } from '../../approvals/break_glass.ts';
import { canonicalText } from '../../record/canonical.ts';
import {
  COMPARISON_TYPE,
  type ComparisonPredicate,
  DRIFT_TYPE,
  type DriftPredicate,
} from '../drift/predicates.ts';
import { APPLIED_TYPE, type AppliedPredicate, appliedSummary } from './applied.ts';
import type { DeliveryEvent } from './events.ts';

export const EVENT_TYPE = 'https://countersign.dev/attestation/delivery-event/v1';

/** The types of all statements that `readEvents` reads. */
export const TIMELINE_TYPES = [EVENT_TYPE, APPLIED_TYPE, DRIFT_TYPE, COMPARISON_TYPE] as const;

/** The environment and cluster that events belong to. */
export type TimelineScope = Pick<AppliedPredicate, 'environment' | 'cluster'>;

/**
 * A snapshot restates a whole timeline in `parts` statements, of which this is number `part` (from 0). Its writer had read `covers` ledger
 * entries.
 */
export interface SnapshotPart {
  readonly id: string;
  readonly part: number;
  readonly parts: number;
  readonly covers: number;
}

/** The predicate of `delivery-event/v1`. */
export interface Events extends TimelineScope {
  readonly time: string;
  readonly events: readonly DeliveryEvent[];
  readonly snapshot?: SnapshotPart;
}

/** Well below the 256 KiB that a statement may have. */
const MOST_BYTES = 192 * 1024;
/** An id has at most about 600 bytes, so this many objects always fit. */
const MOST_OBJECTS = 250;

const statementOf = (
  predicateType: string,
  subject: { name: string; sha256: string },
  predicate: object,
): string =>
  canonicalText(
    parseJson(
      JSON.stringify({
        _type: 'https://in-toto.io/Statement/v1',
        subject: [{ name: subject.name, digest: { sha256: subject.sha256 } }],
        predicateType,
        predicate,
      }),
    ),
  );

export const appliedStatement = (set: string, applied: AppliedPredicate): string =>
  statementOf(APPLIED_TYPE, { name: 'set.txt', sha256: set }, applied);

const environmentSubject = (environment: string) => ({
  name: 'environment',
  sha256: environmentDigest(environment),
});

export const driftStatement = (drift: DriftPredicate): string =>
  statementOf(DRIFT_TYPE, environmentSubject(drift.environment), drift);

export const comparisonStatement = (comparison: ComparisonPredicate): string =>
  statementOf(COMPARISON_TYPE, environmentSubject(comparison.environment), comparison);

/**
 * Writes events as one or more statements, in their order. The subject is the set that starts, or else the environment.
 * @param snapshot makes the statements the parts of a snapshot
 */
export function eventStatements(
  events: readonly DeliveryEvent[],
  about: TimelineScope & { readonly time: string },
  snapshot?: Pick<SnapshotPart, 'id' | 'covers'>,
): readonly string[] {
  const started = snapshot === undefined ? events.find((event) => event.kind === 'started') : undefined;
  const subject =
    started === undefined ? environmentSubject(about.environment) : { name: 'set.txt', sha256: started.set };
  const batches = batchesOf(events.flatMap(split));
  return batches.map((batch, part) => {
    const predicate: Events = {
      ...about,
      events: batch,
      ...(snapshot && { snapshot: { ...snapshot, part, parts: batches.length } }),
    };
    return statementOf(EVENT_TYPE, subject, predicate);
  });
}

function split(event: DeliveryEvent): readonly DeliveryEvent[] {
  if (!('objects' in event)) return [event];
  return Array.from({ length: Math.ceil(event.objects.length / MOST_OBJECTS) }, (_, index) => ({
    ...event,
    objects: event.objects.slice(index * MOST_OBJECTS, (index + 1) * MOST_OBJECTS),
  }));
}

/** Fills batches up to the limit. Without events there is one empty batch, because an empty snapshot is a snapshot too. */
export function batchesOf<T>(events: readonly T[]): readonly (readonly T[])[] {
  const batches: T[][] = [[]];
  let bytes = 0;
  for (const event of events) {
    const size = Buffer.byteLength(JSON.stringify(event)) + 1;
    if (bytes > 0 && bytes + size > MOST_BYTES) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(event);
    bytes += size;
  }
  return batches;
}

/** Whether the bytes of a statement may be about a timeline. This is much faster than parsing them. */
export function mayBeEvents(payload: Uint8Array): boolean {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  return TIMELINE_TYPES.some((type) => bytes.includes(type));
}

/**
 * Reads a statement that a webhook has written. The caller must have verified that the key of a webhook signed it.
 * A report on how complete a set is (`applied/v1`) becomes the events of `reportEvents`, and `drift/v1` and `comparison/v1` become
 * the events `drift` and `compared`. Undefined for other statements.
 */
export function readEvents(payload: Uint8Array): Events | undefined {
  const statement: unknown = parseJsonBytes(payload);
  const [type, predicate] = [at(statement, 'predicateType'), at(statement, 'predicate')];
  if (type === EVENT_TYPE && isEvents(predicate)) return predicate;
  if (type === DRIFT_TYPE && isDrift(predicate)) {
    const { environment, cluster, time, began, ended } = predicate;
    const events: readonly DeliveryEvent[] = [
      ...began.map((drift) => ({ kind: 'drift', id: drift.id, drift, time }) as const),
      ...ended.map(({ id }) => ({ kind: 'drift', id, time }) as const),
    ];
    return { environment, cluster, time, events };
  }
  if (type === COMPARISON_TYPE && isComparison(predicate)) {
    const { environment, cluster, time, ...comparison } = predicate;
    return { environment, cluster, time, events: [{ kind: 'compared', comparison, time }] };
  }
  const subjects = at(statement, 'subject');
  const set = Array.isArray(subjects) ? textAt(subjects[0], 'digest', 'sha256') : undefined;
  if (type !== APPLIED_TYPE || set === undefined || !isApplied(predicate)) return undefined;
  const { environment, cluster, time, repeats = time } = predicate;
  return { environment, cluster, time: repeats, events: reportEvents(set, predicate) };
}

/** The events that an `applied/v1` statement stands for. */
export function reportEvents(
  set: string,
  applied: Omit<AppliedPredicate, 'cluster'>,
): readonly DeliveryEvent[] {
  const { time, repeats = time, application, images, runs = [] } = applied;
  return [
    { kind: 'reported', set, time: repeats, summary: appliedSummary(applied) },
    ...(images === undefined ? [] : [{ kind: 'listed', set, record: applied.record.sha256, time } as const]),
    ...runs.map((run) => ({ kind: 'ran', application, run, time }) as const),
  ];
}

const hasScope = (value: unknown): boolean =>
  textAt(value, 'environment') !== undefined && typeof at(value, 'cluster') === 'object';
const isEvents = (value: unknown): value is Events => hasScope(value) && Array.isArray(at(value, 'events'));
const isDrift = (value: unknown): value is DriftPredicate =>
  hasScope(value) && Array.isArray(at(value, 'began')) && Array.isArray(at(value, 'ended'));
const isComparison = (value: unknown): value is ComparisonPredicate =>
  hasScope(value) && textAt(value, 'result') !== undefined;
const isApplied = (value: unknown): value is AppliedPredicate =>
  hasScope(value) && at(value, 'counts') !== undefined;
