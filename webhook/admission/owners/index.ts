// SPDX-License-Identifier: Apache-2.0
// Reads the owners of objects that controllers create, such as the ReplicaSet of a pod. There are two uses.
//
// derivation.ts checks that a controller's write follows from an admitted owner:
// - watching.ts caches the templates of workloads.
// - reading.ts reads all other owners from the API server, and workloads too when a watch is behind.
//
// lineage.ts reads an owner after a rule has denied, to prove that the fault is older than the request:
// - predecessors.ts remembers the latest object of each owner, from watches.
export type { Derivation } from '../../../engine/delivery/actor/derive/index.ts';
export { type Derivations, openDerivation, unwatchedObjects } from './derivation.ts';
export { openLineages } from './lineage.ts';
