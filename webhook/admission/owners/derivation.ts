// SPDX-License-Identifier: Apache-2.0
// A protected environment admits only approved objects, but controllers also write objects that follow from those, such as the pods of a
// Deployment. engine/delivery/actor/derive checks such derived writes against their owner. This file supplies it with owners, from watches
// or else from the API server.
import {
  type Derivation,
  type DerivationSettings,
  derive,
  type StoredObjects,
} from '../../../engine/delivery/actor/derive/index.ts';
import type { WriteRequest } from '../../../engine/delivery/actor/index.ts';
import type { ClusterApi } from '../../../kube/index.ts';
import type { Log } from '../../observability/log.ts';
import { openOwnerReader, readNothing } from './reading.ts';
import { openWorkloads } from './watching.ts';

/** Evaluates the writes of controllers and operators in protected environments. */
export interface Derivations {
  /**
   * Decides whether a write passes without being in an approved set. The result has one `skip` finding if so, and otherwise `fail`
   * findings, also for an owner that cannot be read. Undefined means that the write must be compared with the approved sets instead, as
   * that of a CD tool or pipeline always is.
   */
  evaluate(request: WriteRequest, settings: DerivationSettings): Promise<Derivation | undefined>;
  /** The milliseconds since each watch was last confirmed. */
  ages(): readonly (readonly [string, number])[];
  close(): Promise<void>;
}

/** Reads each object from the API server. Without `api`, every read fails. */
export const unwatchedObjects = (api: ClusterApi | undefined, log: Log): StoredObjects => ({
  watched: () => [],
  read: api === undefined ? readNothing : openOwnerReader(api, log),
});

/** Starts to watch the workloads of the cluster. Without `api`, every write that needs an owner fails. */
export function openDerivation({
  api,
  log,
}: {
  readonly api: ClusterApi | undefined;
  readonly log: Log;
}): Derivations {
  const workloads = api && openWorkloads(api, log, () => performance.now());
  const stored: StoredObjects = {
    ...unwatchedObjects(api, log),
    watched: (place) => workloads?.watched(place) ?? [],
  };
  return {
    evaluate: (request, settings) => derive(request, settings, stored),
    ages: () => workloads?.ages() ?? [],
    close: async () => workloads?.close(),
  };
}
