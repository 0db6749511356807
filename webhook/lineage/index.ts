// SPDX-License-Identifier: Apache-2.0
// Fetches the stored objects that can prove that a fault of a new pod, Job or ReplicaSet is older than the request.
// - lineage.ts reads the owner from the API server. It does so only after a rule has objected, so ordinary admissions never wait for it.
// - predecessors.ts remembers the latest object of each owner, from watches.
// engine/review/existing.ts compares the findings.
export { type Lineages, openLineages } from './lineage.ts';
