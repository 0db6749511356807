// SPDX-License-Identifier: Apache-2.0
// The field `process` of a record: writes it within the record's size, and reads its values back for a verifier.
import { hash } from 'node:crypto';
import type { Liftable, PromotionRule } from '../config/process.ts';
import type { Measurement, MetricQuery, PromotedImage, Promotion } from './facts.ts';
import { metricQueries, promotionOf } from './metrics.ts';
import { statementsOf } from './soak.ts';
import type { Lift, ProcessOutcome, ProcessState } from './state.ts';

/** The measurements of one metric that a record has no room for. */
interface OmittedMetric {
  readonly name: string;
  readonly count: number;
  /** SHA-256 (hex) of their questions. */
  readonly queries: string;
  /** The least and the greatest value. Empty if one of the measurements had no value, or one that is not a number. */
  readonly values: readonly string[];
}

export interface RecordedPromotion extends Promotion {
  /** The `applied/v1` statements that the images rest on, by their SHA-256 in hex. */
  readonly statements: readonly string[];
  /** What is only counted, because the record would be too large. */
  readonly omitted?: {
    readonly images: number;
    readonly statements: number;
    readonly metrics: readonly OmittedMetric[];
  };
}

/** The process of a checked set, in its record. Absent if the environment has neither `promotion` nor `freezes`. */
export interface RecordedProcess extends Pick<ProcessState, 'freezes'> {
  readonly promotion?: RecordedPromotion;
  readonly lifted?: readonly Lift[];
}

/** The field of a record that lists at most `most` images, statements and measurements. */
export const recordedProcess = (
  { promotion, freezes, lifted }: ProcessOutcome,
  most: number,
): RecordedProcess => ({
  ...(promotion && { promotion: shortened(promotion, most) }),
  ...(freezes && { freezes }),
  ...(lifted.length > 0 && { lifted }),
});

function shortened(promotion: Promotion, most: number): RecordedPromotion {
  const { images, metrics } = promotion;
  const statements = statementsOf(images);
  if (Math.max(images.length, metrics.length, statements.length) <= most) return { ...promotion, statements };
  return {
    ...promotion,
    images: images.slice(0, most),
    metrics: metrics.slice(0, most),
    statements: statements.slice(0, most),
    omitted: {
      images: images.slice(most).length,
      statements: statements.slice(most).length,
      metrics: byName(metrics.slice(most)).map(([name, all]) => ({
        name,
        count: all.length,
        queries: digestOf(all),
        values: extremesOf(all),
      })),
    },
  };
}

const byName = <T extends MetricQuery>(all: readonly T[]): readonly (readonly [string, T[]])[] => [
  ...Map.groupBy(all, ({ name }) => name),
];

const keyOf = ({ name, environment, workload, prometheus, query, time }: MetricQuery): string =>
  JSON.stringify([name, environment, workload, prometheus, query, time]);

const digestOf = (queries: readonly MetricQuery[]): string =>
  hash('sha256', [...new Set(queries.map(keyOf))].sort().join('\n'));

function extremesOf(all: readonly Measurement[]): readonly string[] {
  const values = all.flatMap((one) => (one.values.length === 0 ? ['NaN'] : one.values));
  if (!values.every((one) => Number.isFinite(Number(one)))) return [];
  return values.sort((a, b) => Number(a) - Number(b)).filter((_, at) => at === 0 || at === values.length - 1);
}

/**
 * The promotion of images that a verifier has computed itself, with the metric values of a record and the verifier's own rule. A question
 * that the record does not answer has no value.
 */
export function promotionByRecord(
  rule: PromotionRule,
  images: readonly PromotedImage[],
  process: RecordedProcess | undefined,
): Promotion {
  const { metrics = [], omitted } = process?.promotion ?? {};
  const listed = new Set(metrics.map(keyOf));
  const others = byName(metricQueries(rule, images).filter((one) => !listed.has(keyOf(one))));
  const summed = others.flatMap(([name, queries]) => {
    const digest = digestOf(queries);
    const { values = [] } = omitted?.metrics.find((one) => one.name === name && one.queries === digest) ?? {};
    return queries.map((query) => ({ ...query, values }));
  });
  return promotionOf(rule, images, [...metrics, ...summed]);
}

/** The lift that a record states. A verifier must still check its approvals or its break-glass. */
export const liftIn = (process: RecordedProcess | undefined, what: Liftable): Lift | undefined =>
  process?.lifted?.find((one) => one.what === what);
