// SPDX-License-Identifier: Apache-2.0
// A protected environment admits only approved objects. Derived writes are the exception: they follow from objects that are already in the
// cluster, such as the Pods of a Deployment, and need no record.
// - derive.ts is the entry, and result.ts has the shared types.
// - controllers.ts evaluates Kubernetes' own writes against the table in writes.ts. proofs.ts looks up their owners.
// - operators.ts evaluates the operators that the Project declares under `derived`.
// - hooks.ts evaluates the writes of an approved hook while it runs.
export { type DerivationSettings, derive } from './derive.ts';
export { ownerClaimsOf } from './operators.ts';
export type { Derivation, LookupFailure, ObjectLookup, StoredObjects } from './result.ts';
