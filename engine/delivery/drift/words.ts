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

/** The result of a comparison. It begins with `unknown` if the result is. */
export function comparisonText({ result, counts }: Pick<Comparison, 'result' | 'counts'>): string {
  const unread = `${plural(counts.unreadable, 'resource')} could not be read`;
  const secrets = counts.secrets > 0 ? ` (${plural(counts.secrets, 'Secret')} not read)` : '';
  if (result === 'same') return `nothing differed among ${plural(counts.objects, 'object')}${secrets}`;
  if (result !== 'differs') return `unknown: ${unread}`;
  return `${plural(counts.drift, 'object')} differed${counts.unreadable > 0 ? `, and ${unread}` : ''}`;
}

/** Such as `deployments.apps in shop (forbidden)`. */
export const unreadableText = ({ group, resource, namespace, why }: UnreadableResource): string =>
  `${resource}${group === '' ? '' : `.${group}`}${namespace === undefined ? '' : ` in ${namespace}`} (${why})`;
