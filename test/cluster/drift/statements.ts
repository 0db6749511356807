// SPDX-License-Identifier: Apache-2.0
// Reads what a server has signed about sets and drift from the records of its ledger.
import {
  COMPARISON_TYPE,
  type ComparisonPredicate,
  DRIFT_TYPE,
  type Drift,
  type DriftPredicate,
} from '../../../engine/delivery/drift/predicates.ts';
import { APPLIED_TYPE, type AppliedPredicate } from '../../../engine/delivery/timeline/applied.ts';
import type { EventOf } from '../../../engine/delivery/timeline/events.ts';
import { EVENT_TYPE, type Events } from '../../../engine/delivery/timeline/statements.ts';
import { DELIVERY_TYPES } from '../../../engine/record/delivery.ts';
import type { Gap } from '../../../engine/record/gap.ts';
import type { RecordRead } from '../checks/records.ts';

/** Each list has the oldest statement first. */
export interface Statements {
  /** `set` is the subject of the statement. */
  readonly applied: readonly (AppliedPredicate & { readonly set: string })[];
  /** The starts of sets, without those that a snapshot repeats. */
  readonly starts: readonly EventOf<'started'>[];
  readonly drift: readonly DriftPredicate[];
  readonly comparisons: readonly ComparisonPredicate[];
  readonly gaps: readonly Gap[];
}

export function statementsIn(records: readonly RecordRead[]): Statements {
  const all = records.map(({ json }) =>
    JSON.parse(Buffer.from(JSON.parse(json).dsseEnvelope.payload, 'base64').toString()),
  );
  const ofType = (type: string) => all.filter(({ predicateType }) => predicateType === type);
  const predicates = <T>(type: string): readonly T[] => ofType(type).map(({ predicate }) => predicate);
  return {
    applied: ofType(APPLIED_TYPE).map(({ subject, predicate }) => ({
      ...predicate,
      set: subject[0].digest.sha256,
    })),
    starts: predicates<Events>(EVENT_TYPE)
      .filter(({ snapshot }) => snapshot === undefined)
      .flatMap(({ events }) => events.filter((event) => event.kind === 'started')),
    drift: predicates(DRIFT_TYPE),
    comparisons: predicates(COMPARISON_TYPE),
    gaps: predicates(DELIVERY_TYPES['coverage-gap']),
  };
}

/** The drift that has begun and not ended, sorted by id. */
export function openDriftIn({ drift }: Statements): readonly Drift[] {
  const open = new Map<string, Drift>();
  for (const { began, ended } of drift) {
    for (const one of began) open.set(one.id, one);
    for (const { id } of ended) open.delete(id);
  }
  return [...open.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** The latest `applied/v1` about a set. */
export const latestAbout = ({ applied }: Statements, { set }: { readonly set: string }) =>
  applied.findLast((one) => one.set === set);
