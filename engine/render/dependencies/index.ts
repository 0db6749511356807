// SPDX-License-Identifier: Apache-2.0
// Gives a Helm chart its dependencies in memory, as `helm dependency build` does on the disk.
//
// - `list` reads the dependencies of a chart, with the versions of its lock file.
// - `resolve` adds those that `charts/` lacks, from the repository or from the cache.
// - `missing` lets a chart render without those that cannot be had, and reports them.

// - `added` adds the charts that a helmfile names for a release.
export { filesOfChart, withAdded } from './added.ts';
export type { Dependency } from './list.ts';
export { isProbe, switchedOn, uncheckedOf } from './missing.ts';
export { withDependencies } from './resolve.ts';
