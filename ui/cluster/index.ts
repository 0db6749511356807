// SPDX-License-Identifier: Apache-2.0
// The state of the server's cluster, for pages. Secrets are never read, and no value of a manifest is kept except images.
// - watcher.ts reads the cluster in the background while pages ask for it. One round is read.ts, over namespaces.ts and listing.ts.
// - workloads.ts, pods.ts, events.ts and deliverers.ts turn objects into plain values (state.ts). sync.ts has the six states of a deliverer.
// - approved.ts finds what was approved, comparing.ts compares a workload with it, and drift.ts sums that up.
// - log_access.ts decides who may read the log of a pod, and logs.ts reads and follows it.
export { type Drift, driftIn, driftMark, driftOf } from './drift.ts';
export { type LogTarget, logAccess } from './log_access.ts';
export { LOG_LINES, type LogReader, openLogs, podOf } from './logs.ts';
export type { ClusterEvent, Deliverer, EnvironmentState, Match, Pod, Workload } from './state.ts';
export type { SyncState } from './sync.ts';
export { type ClusterView, closeCluster, viewOf } from './watcher.ts';
