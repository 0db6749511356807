// SPDX-License-Identifier: Apache-2.0
// Drift and comparisons in words, the same in terminals, reports and the web UI. Ids, paths and names are foreign text.
import { plural } from '../../../base/text.ts';
import type { Comparison, Drift, UnreadableResource } from './predicates.ts';

/** One line about an object that has drifted. */
export const driftText = ({ id, kind, paths, manager, by, since }: Drift): string =>
  [
    `${id} is ${kind}${paths.length === 0 ? '' : ` at ${paths.join(', ')}`}`,
    ...(by === undefined ? [] : [`by ${by.user} under ${by.under}`]),
    ...(manager === undefined ? [] : [`last field manager ${JSON.stringify(manager)}`]),
    `since ${since}`,
  ].join('; ');

export const uncomparedText = (count: number): string =>
  `${plural(count, 'approved object')} could not be compared with a change bundle`;

/** The result of a comparison. It begins with `unknown` if the result is. */
export function comparisonText({ result, counts }: Pick<Comparison, 'result' | 'counts'>): string {
  const { uncompared = 0, unreadable } = counts;
  const unread =
    unreadable > 0
      ? `${plural(unreadable, 'resource')} could not be read`
      : uncompared > 0 && uncomparedText(uncompared);
  const secrets = counts.secrets > 0 ? ` (${plural(counts.secrets, 'Secret')} not read)` : '';
  if (result === 'same') return `nothing differed among ${plural(counts.objects, 'object')}${secrets}`;
  if (result !== 'differs') return `unknown: ${unread || 'the search for further kinds failed'}`;
  return `${plural(counts.drift, 'object')} differed${unread ? `, and ${unread}` : ''}`;
}

/** Such as `deployments.apps in shop (forbidden)`. */
export const unreadableText = ({ group, resource, namespace, why }: UnreadableResource): string =>
  `${resource}${group === '' ? '' : `.${group}`}${namespace === undefined ? '' : ` in ${namespace}`} (${why})`;
