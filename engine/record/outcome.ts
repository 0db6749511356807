// SPDX-License-Identifier: Apache-2.0
// Describes in a few words, for lists of records, a statement that the webhook wrote besides its decisions: how completely a set was
// applied, changes of the sets in force (delivery events), drift, a comparison of everything, or a period without checks (coverage gap).
import { at, listAt, textAt } from '../../base/json/fields.ts';
import { firstFew } from '../../base/text.ts';
import { statedComparison, statedDrift } from '../delivery/drift/stated.ts';
import { comparisonText } from '../delivery/drift/words.ts';
import { clusterIn, DELIVERY_TYPES } from './delivery.ts';
import { gapText, readCoverageGap } from './gap.ts';
import { projectChangeText } from './project_change.ts';

/** The description of a statement. Undefined for other types of statements, and for malformed ones. */
export function describeDeliveryStatement(statement: unknown): string | undefined {
  const [type, predicate] = [at(statement, 'predicateType'), at(statement, 'predicate')];
  if (type === DELIVERY_TYPES['coverage-gap']) {
    const gap = readCoverageGap(predicate);
    return gap && `${gapText(gap)}${inCluster(gap.cluster)}`;
  }
  const text =
    type === DELIVERY_TYPES.applied
      ? withRuns(statusOf(predicate), predicate)
      : type === DELIVERY_TYPES['delivery-event']
        ? eventsOf(predicate)
        : type === DELIVERY_TYPES.project
          ? projectChangeText(predicate)
          : (driftOf(statement) ?? comparisonOf(statement));
  return text && `${text}${inCluster(clusterIn(statement))}`;
}

const inCluster = (name: string | undefined): string =>
  name === undefined ? '' : `, in cluster ${JSON.stringify(name)}`;

/**
 * The status of an applied set, such as `partial (2 missing)`. A `complete` of an earlier release rests on admissions alone. `unseen` is
 * the earlier name of `unconfirmed`.
 */
function statusOf(predicate: unknown): string | undefined {
  const status = statusWords(predicate);
  const unconfirmed = at(predicate, 'counts', 'unconfirmed') === undefined ? 'unseen' : 'unconfirmed';
  const counts = ['missing', 'extra', 'unreadable', unconfirmed, 'unready'].flatMap((name) => {
    const count = at(predicate, 'counts', name);
    return typeof count === 'number' && count > 0 ? `${count} ${name}` : [];
  });
  return status && (counts.length === 0 ? status : `${status} (${counts.join(', ')})`);
}

/** Adds the runs of a statement, such as `sha256:0123456789ab ran from … until … (unready)`. */
function withRuns(status: string | undefined, predicate: unknown): string | undefined {
  const runs = listAt(predicate, 'runs').map((run) => {
    const [image, from, until, ended] = ['image', 'from', 'until', 'ended'].map((name) => textAt(run, name));
    return `${image?.slice(0, 19)} ran from ${from} until ${until}${ended === undefined ? '' : ` (${ended})`}`;
  });
  return status && runs.length > 0 ? `${status}; ${firstFew(runs, 2)}` : status;
}

function statusWords(predicate: unknown): string | undefined {
  const status = textAt(predicate, 'status');
  if (status === 'admitted') return 'admitted, not confirmed';
  if (status !== 'complete') return status;
  if (textAt(predicate, 'completeAt') === undefined) return 'complete, not confirmed';
  return textAt(predicate, 'readyAt') === undefined ? 'complete' : 'complete and ready';
}

function driftOf(statement: unknown): string | undefined {
  const drift = statedDrift(statement);
  if (drift === undefined) return undefined;
  const [began, ended] = [
    drift.began.map(({ id, kind }) => `${id} (${kind})`),
    drift.ended.map(({ id }) => id),
  ];
  const parts = Object.entries({ began, ended }).flatMap(([what, ids]) =>
    ids.length === 0 ? [] : `${what}: ${firstFew(ids, 2)}`,
  );
  return parts.join('; ') || undefined;
}

function comparisonOf(statement: unknown): string | undefined {
  const comparison = statedComparison(statement);
  const gap = comparison?.gap;
  return (
    comparison &&
    `${comparisonText(comparison)}${gap === undefined ? '' : `, after the gap between ${gap.from} and ${gap.to}`}`
  );
}

function eventsOf(predicate: unknown): string | undefined {
  if (at(predicate, 'snapshot') !== undefined) return 'a snapshot of the sets in force';
  const kinds = listAt(predicate, 'events').flatMap((event) => {
    const [kind, how] = [textAt(event, 'kind'), textAt(event, 'how')];
    return kind === undefined ? [] : how === undefined ? kind : `${kind} (${how})`;
  });
  return [...new Set(kinds)].join(', ') || undefined;
}
