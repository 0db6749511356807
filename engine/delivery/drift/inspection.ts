// SPDX-License-Identifier: Apache-2.0
// The input of every comparison between the cluster and the approved sets: what is approved (`situation`), and what is stored (`cluster`).
import type { Fields } from '../../../base/json/fields.ts';
import { durationMs, type ProjectDelivery } from '../../config/delivery.ts';
import type { Definitions } from '../compare/index.ts';
import type { Situation } from '../situation.ts';
import type { StoredObject } from './stored.ts';

/**
 * A stored object, or why there is none. Only `absent` says something about the cluster. `forbidden`: the server lacks the right to read
 * it. `unknown`: its watch is starting, or fails.
 */
export type ReadResult = StoredObject | 'absent' | 'forbidden' | 'unknown';

export const isStored = (result: ReadResult): result is StoredObject => typeof result !== 'string';

/** The objects of a cluster, as last read back. */
export interface ClusterView {
  /** @param apiVersion the version to prefer, if the object is watched in several */
  read(id: string, apiVersion?: string): ReadResult;
  /** The objects of a kind in a namespace. `kind` is the start of their ids, such as `apps/Deployment` or `/Service`. */
  list(kind: string, namespace: string): Iterable<StoredObject>;
}

export interface Inspection {
  readonly situation: Situation;
  readonly project: ProjectDelivery;
  readonly definitions: Definitions | undefined;
  readonly cluster: ClusterView;
  /** Whether the webhook would deny creating this object without a record of this environment. */
  readonly needsRecord: (id: string) => boolean;
  /** Whether Kubernetes creates this object although it has no owner, as it does the account `default`. */
  readonly isBuiltIn: (object: Fields) => boolean;
}

/** The server never reads Secrets, so that it needs no right to do so. */
export const isSecretId = (id: string): boolean => id.startsWith('/Secret/');

/** How long the deliverer may take to apply a set. */
export const patienceMs = ({ environment }: Situation): number =>
  durationMs(environment.completeWithin ?? '10m');
