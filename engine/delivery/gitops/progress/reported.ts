// SPDX-License-Identifier: Apache-2.0
// Words the webhook's report on a set (`applied/v1`) for a pipeline that waits. Only `complete` is a success, and only without drift.
import { at, textAt, textsAt } from '../../../../base/json/fields.ts';
import type { Drift } from '../../drift/predicates.ts';
import { driftText } from '../../drift/words.ts';
import type { Progress } from './progress.ts';

/** The state that a pipeline waits for. */
export type Goal = 'complete' | 'ready';

const MOST_NAMED = 5;
const MOST_DRIFT = 500;

const count = (report: unknown, what: string): number => Number(at(report, 'counts', what) ?? 0);
const listed = (report: unknown, ...lists: readonly string[]): readonly string[] =>
  lists.flatMap((what) => textsAt(report, what).map((id) => `${what}: ${id}`));
const withDetails = (details: readonly string[]) => (details.length === 0 ? {} : { details });

/** One line for each object, and the remedy. */
export const driftDetails = (drift: readonly Drift[]): readonly string[] => [
  ...drift.slice(0, MOST_DRIFT).map((one) => `drift: ${driftText(one)}`),
  'next: apply the set again; kubectl replace also removes fields that others have added',
];

/**
 * The progress that a report states.
 * @param drift the objects of the set that are changed or missing now, or are back after their deletion
 */
export function reportedProgress(report: unknown, drift: readonly Drift[], goal: Goal): Progress {
  const status = textAt(report, 'status');
  if (status === 'admitted')
    return {
      state: 'admitted',
      message:
        'admitted, not confirmed: the server has no connection to the cluster, so it cannot read objects back',
      details: ['next: start countersign serve with --in-cluster or --kubeconfig'],
    };
  if (status !== 'complete') return incomplete(report);
  if (drift.length > 0)
    return {
      state: 'partial',
      message: `the set was complete, but ${drift.length} of its objects ${drift.length === 1 ? 'has' : 'have'} drifted`,
      details: driftDetails(drift),
    };
  return textAt(report, 'completeAt') === undefined ? neverReadBack(report, goal) : complete(report, goal);
}

/** `extra` objects should have been deleted. `unreadable` ones count as missing. */
function incomplete(report: unknown): Progress {
  const unreadable = count(report, 'unreadable');
  const counts = `objects: ${count(report, 'objects')}, missing: ${count(report, 'missing')}, left over: ${count(report, 'extra')}`;
  return {
    state: 'partial',
    message: unreadable === 0 ? counts : `${counts}, unreadable: ${unreadable}`,
    details: [
      ...listed(report, 'missing', 'extra', 'unreadable', 'unconfirmed'),
      ...(unreadable === 0 ? [] : ['next: countersign doctor prints the right that the server lacks']),
    ],
  };
}

function complete(report: unknown, goal: Goal): Progress {
  const [objects, readyAt] = [count(report, 'objects'), textAt(report, 'readyAt')];
  const unread = count(report, 'unconfirmed');
  const why = unread === 0 ? '' : ' (Secrets and finished hooks or Jobs need not be)';
  const message = `complete, with ${objects - unread} of ${objects} objects read back${why}`;
  const unconfirmed = listed(report, 'unconfirmed');
  if (readyAt !== undefined)
    return {
      state: 'applied',
      message: `${message}, and ready since ${readyAt}`,
      ...withDetails(unconfirmed),
    };
  if (goal === 'complete') return { state: 'applied', message, ...withDetails(unconfirmed) };
  const named = textsAt(report, 'unready').slice(0, MOST_NAMED);
  const more = count(report, 'unready') - named.length;
  const names = named.length === 0 ? '' : `: ${named.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  return {
    state: 'waiting',
    message: `${message}, but not ready${names}`,
    ...withDetails([...listed(report, 'unready'), ...unconfirmed]),
  };
}

/** A `complete` of an earlier release says only that the webhook has admitted the objects. It was never asked about `unseen` ones. */
function neverReadBack(report: unknown, goal: Goal): Progress {
  const objects = count(report, 'objects');
  const message = `complete, with ${objects - count(report, 'unseen')} of ${objects} objects seen by an earlier release, which read nothing back`;
  return goal === 'complete'
    ? { state: 'applied', message, ...withDetails(listed(report, 'unseen')) }
    : {
        state: 'waiting',
        message: `${message}, so the set does not count as ready`,
        details: ['next: upgrade the server, and start it with --in-cluster or --kubeconfig'],
      };
}
