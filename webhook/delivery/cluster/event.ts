// SPDX-License-Identifier: Apache-2.0
// Words the beginning and the end of drift as a Kubernetes event about the object, so that `kubectl describe` shows it.
import { type ClusterView, isStored } from '../../../engine/delivery/drift/index.ts';
import type { Drift } from '../../../engine/delivery/drift/predicates.ts';
import { splitObjectId } from '../../../engine/delivery/ids.ts';
import { toSafeLine, truncateText } from '../../admission/text.ts';
import type { Occurrence } from '../../observability/events/event.ts';

const WORDS: Readonly<Record<Drift['kind'], string>> = {
  changed: 'the object differs from what was approved',
  missing: 'the approved object is missing',
  unapproved: 'the object is not approved',
};

/** The event names paths, and never values. */
export function driftEventOf(drift: Drift, hasEnded: boolean, cluster: ClusterView): Occurrence {
  const { id, kind, paths, manager, by, since } = drift;
  const { group, namespace, ...names } = splitObjectId(id);
  const stored = cluster.read(id);
  const { apiVersion = group === '' ? 'v1' : `${group}/v1`, uid } = isStored(stored) ? stored.content : {};
  const details = [
    paths.length > 0 && `at ${paths.join(', ')}`,
    by !== undefined && `by ${by.user} (${by.under})`,
    manager !== undefined && `last field manager: ${manager}`,
  ].filter((part) => part !== false);
  const message = hasEnded ? `the drift since ${since} has ended` : [WORDS[kind], ...details].join('; ');
  return {
    regarding: { apiVersion, ...names, ...(namespace !== '' && { namespace }), ...(uid && { uid }) },
    type: hasEnded ? 'Normal' : 'Warning',
    reason: hasEnded ? 'DriftEnded' : 'Drift',
    topic: since,
    message: truncateText(toSafeLine(message), 900),
  };
}
