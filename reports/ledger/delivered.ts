// SPDX-License-Identifier: Apache-2.0
// Verifies and selects statements that the webhook writes to the ledger, for reports. `applied/v1` says whether an approved set of objects
// reached the cluster. `coverage-gap/v1` names a time in which changes could bypass the webhook, and `comparison/v1` what differed
// afterwards.
import type { SigstoreBundle } from '../../attest/index.ts';
import { at, textAt } from '../../base/json/fields.ts';
import { comparisonAfter, type GapResult, gapResultOf } from '../../engine/delivery/drift/after_gap.ts';
import { statedComparison } from '../../engine/delivery/drift/stated.ts';
import { clusterIn, DELIVERY_TYPES, environmentsIn, setsIn } from '../../engine/record/delivery.ts';
import { joinGaps, readCoverageGap } from '../../engine/record/gap.ts';
import { describeDeliveryStatement } from '../../engine/record/outcome.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { proveDelivery } from '../../engine/record/prove_delivery.ts';
import { endedOf, type TrustAtTime } from './ended.ts';

/** A statement of the webhook in a ledger. Its signature has not been verified. */
export interface DeliveryLedgerEntry {
  readonly index: number;
  /** The parsed statement. */
  readonly statement: unknown;
  readonly bundle: SigstoreBundle;
}

/** The remark on a statement that is invalid. */
export const UNVERIFIED = ' (this statement could not be verified)';

/** A statement is verified as of this long after its stated time, because the ledger may have been created only when it was signed. */
const SIGNED_WITHIN_MS = 60_000;

/**
 * Why a statement is invalid; undefined if it is valid. It is verified against the trusted keys (`believed`) as of its own time. If its key
 * or log has since expired or been revoked (`endedOf`), it must also verify today.
 */
export function deliveryFault(
  { statement, bundle }: Omit<DeliveryLedgerEntry, 'index'>,
  believed: TrustAtTime,
): string | undefined {
  const bytes = Buffer.from(JSON.stringify(bundle));
  const faultAt = (time: Date): string | undefined =>
    proveDelivery(bytes, believed.trust, { at: time }).find(({ holds }) => !holds)?.detail;
  const stated = Date.parse(textAt(statement, 'predicate', 'time') ?? '');
  if (Number.isNaN(stated)) return 'the statement has no time';
  const then = faultAt(new Date(stated + SIGNED_WITHIN_MS));
  return then ?? (endedOf(bundle, believed) === undefined ? undefined : faultAt(believed.now));
}

/** For each cluster, the latest statement on whether the objects of a check were applied. `all` must be in ledger order. */
export function appliedOf<T extends Pick<DeliveryLedgerEntry, 'statement'>>(
  { set, scope, phase }: DecisionPredicate,
  all: readonly T[],
): readonly T[] {
  const own = all.filter(
    ({ statement }) =>
      phase === 'check' &&
      at(statement, 'predicateType') === DELIVERY_TYPES.applied &&
      setsIn(statement).includes(set.digest.sha256) &&
      environmentsIn(statement)[0] === scope.environment,
  );
  // Statements can reach the ledger late, after an outage, so their stated times decide the order.
  const byTime = own.toSorted((a, b) => Date.parse(timeIn(a)) - Date.parse(timeIn(b)));
  return [...new Map(byTime.map((one) => [clusterIn(one.statement), one])).values()];
}

const timeIn = ({ statement }: Pick<DeliveryLedgerEntry, 'statement'>): string =>
  textAt(statement, 'predicate', 'time') ?? '';

/** One line about an `applied/v1`. */
export const appliedText = (one: Pick<DeliveryLedgerEntry, 'statement' | 'index'>): string =>
  `${describeDeliveryStatement(one.statement) ?? 'malformed'}, at ${timeIn(one)}, entry ${one.index} of the ledger`;

/** A coverage gap as a report shows it. */
export interface ShownGap {
  readonly text: string;
  readonly environments: readonly string[];
  /** For each environment: what the server found when it compared everything after the gap. */
  readonly results: readonly ({ readonly environment: string } & GapResult)[];
  /** The statements about the gap, and then those comparisons. */
  readonly statements: readonly DeliveryLedgerEntry[];
}

/** One line about a gap with its result, in one environment or else in all. */
export function gapLine({ text, results }: ShownGap, environment?: string): string {
  const own = results.filter((one) => (environment ?? one.environment) === one.environment);
  const parts = own.map(
    (one) => `afterwards${own.length === 1 ? '' : ` in ${one.environment}`}: ${one.text}`,
  );
  return [text, ...parts].join('; ');
}

/**
 * The coverage gaps that overlap a period. `joinGaps` merges valid statements (`holds`) about the same gap, such as those of several
 * replicas. An invalid statement is listed separately, so that it can neither end nor shorten a gap.
 */
export function gapsWithin(
  all: readonly DeliveryLedgerEntry[],
  { from, to }: { readonly from: Date; readonly to: Date },
  believed: TrustAtTime,
): readonly ShownGap[] {
  const stated = all.flatMap((one) => {
    const gap =
      at(one.statement, 'predicateType') === DELIVERY_TYPES['coverage-gap']
        ? readCoverageGap(at(one.statement, 'predicate'))
        : undefined;
    return gap === undefined
      ? []
      : [{ gap, sources: [one], holds: deliveryFault(one, believed) === undefined }];
  });
  const comparisons = all.flatMap((entry) => {
    const comparison = statedComparison(entry.statement);
    const isNeeded = comparison !== undefined && stated.some(({ gap }) => gap.from <= comparison.time);
    return isNeeded && deliveryFault(entry, believed) === undefined ? [{ ...comparison, entry }] : [];
  });
  const joined = joinGaps(stated.filter(({ holds }) => holds)).map((one) => ({ ...one, holds: true }));
  return [...joined, ...stated.filter(({ holds }) => !holds)]
    .filter(
      ({ gap }) =>
        Date.parse(gap.from) < to.getTime() && (gap.to === undefined || Date.parse(gap.to) >= from.getTime()),
    )
    .map(({ gap, sources, holds }) => {
      const after = gap.environments.map((name) =>
        holds ? comparisonAfter(gap, name, comparisons) : undefined,
      );
      return {
        text: `${describeDeliveryStatement({ predicateType: DELIVERY_TYPES['coverage-gap'], predicate: gap })}${holds ? '' : UNVERIFIED}`,
        environments: gap.environments,
        results: gap.environments.map((environment, index) => ({
          environment,
          ...gapResultOf(gap, after[index]),
        })),
        statements: [...sources, ...after.flatMap((one) => one?.entry ?? [])],
      };
    });
}
