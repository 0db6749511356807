// SPDX-License-Identifier: Apache-2.0
// Compares the objects that a cluster stores with the approved sets in force (docs/reference/delivery.md#drift). An admission proves
// nothing about the cluster: the API server may still refuse the write, and some writes never reach the webhook.
// webhook/delivery/cluster/ supplies the objects from watches.
// - stored.ts packs an object that was read back, and available.ts says whether a workload runs. pods.ts follows its pods over time.
//   inspection.ts has the input of the rest.
// - matching.ts compares a stored object with an approved version. tolerated.ts lists the differences that admission permits.
//   ca_bundle.ts recognises the certificates that an operator injects.
// - fingerprints.ts remembers what operators and people wrote, because a stored object does not say who wrote it.
// - drift.ts decides whether one object is drift. derived.ts explains the objects that no set lists, such as pods.
// - predicates.ts has the signed statements about drift.

export { type DriftFinding, driftOf } from './drift.ts';
export { forgetDeleted, overrideEvent, permittedEvent } from './fingerprints.ts';
export { type ClusterView, type Inspection, isSecretId, isStored, type ReadResult } from './inspection.ts';
export { type StoredObject, storedObjectOf } from './stored.ts';
