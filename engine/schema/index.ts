// SPDX-License-Identifier: Apache-2.0
// Checks objects against the schema of Kubernetes.
//
// - `table` describes the Go types of Kubernetes. The `kube` program (../toolchain/programs/kube) prints them into kubernetes.json.
// - `read` reads an object like strict decoding and writes it like the Go types, with `scalar`, `quantity`, `time` and `state`.
// - `lifecycle` says which versions of Kubernetes serve a kind, and `crd/` checks custom kinds by their definitions.
// - `schema` turns all faults into findings, and `suggest` proposes names for misspelt ones.
//
// The table replaces the program at run time. The program has 60 MB, starts in a second and needs half a millisecond for an object. The
// table needs no start and about 15 µs. So every user gets the check, and an admission can compute the set digest. Tests in
// test/engine/schema compare the table with the program.
// `openSchema` opens the check, whose rules are `SCHEMA_RULES`. `kindOf` finds a built-in kind in the table of `KUBERNETES_MINOR`.
export { type CustomKinds, isDefinition, readCustomKinds } from './crd/definition.ts';
export { preferredApiVersion, servedVersions } from './lifecycle.ts';
export { type ObjectSchema, openSchema, SCHEMA_RULES } from './schema.ts';
export { groupOf, KUBERNETES_MINOR, kindOf, OLDEST_MINOR } from './table.ts';
