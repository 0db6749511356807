// SPDX-License-Identifier: Apache-2.0
// Shortens the actor (the classified sender of an admission request) to the form that a record has.
import type { Actor } from './actor.ts';

/** The field `actor` of a record. Groups are left out, because a user can have hundreds. */
export type RecordedActor = Partial<
  Pick<Actor, 'type' | 'person' | 'gitlab' | 'tool' | 'source' | 'deliverers'>
> & {
  readonly class: 'deliverer' | 'controller' | 'operator' | 'break-glass';
  readonly id: string;
  /** The id of the object that a controller or an operator acted for. */
  readonly owner?: string;
  readonly trust: 'verified' | 'asserted';
};

/**
 * An actor for a record. `class` follows from the user alone, and the delivery check may replace it. The trust is `asserted` (not proved),
 * because the user name comes from the API server, which the webhook cannot check.
 */
export function recordedActor({ type, id, person, gitlab, tool, source, deliverers }: Actor): RecordedActor {
  const isKubernetes = type === 'controller' || type === 'node';
  return {
    class: isKubernetes ? 'controller' : type === 'operator' ? 'operator' : 'deliverer',
    id,
    trust: 'asserted',
    type,
    ...(person !== undefined && person !== id && { person }),
    ...(gitlab && { gitlab }),
    ...(tool && { tool }),
    ...(source && { source }),
    ...(deliverers && { deliverers }),
  };
}
