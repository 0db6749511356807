// SPDX-License-Identifier: Apache-2.0
// Access to a running cluster.
// - access.ts connects to an API server as kubectl does, and reads patiently for `countersign audit`.
// - api.ts reads and writes for a running server, and watch.ts follows the objects of a resource.
// - listing.ts lists the objects of all resources that the webhook judges (resources.ts, pages.ts).
// - own_roles.ts knows the roles of Kubernetes itself.
// - lease.ts elects one replica.
export { type Cluster, type ClusterOptions, openCluster } from './access.ts';
export { type ApiAnswer, type ApiRequest, type ClusterApi, openClusterApi } from './api.ts';
export type { Connection } from './connection.ts';
export { type Listed, type Listing, openListing } from './listing.ts';
export { openWatch, type Watch, type WatchOptions } from './watch.ts';
