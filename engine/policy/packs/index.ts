// SPDX-License-Identifier: Apache-2.0
// The shipped packs: named sets of rules with versions. pack.ts reads one, versions.ts finds those that exist, and sources.ts has the Rego
// of their rules with the libraries that they import.
export { type Pack, type PackName, readPack, severityIn } from './pack.ts';
export { readLibraries, readPackSources } from './sources.ts';
export { newestVersion, packVersions } from './versions.ts';
