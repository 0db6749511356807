// SPDX-License-Identifier: Apache-2.0
// The client of the Kubernetes API server, for the webhook, the web UI and commands.
// - access.ts connects as kubectl does, with kubeconfig.ts and plugin.ts for credentials. It retries reads for commands (retry.ts).
// - api.ts reads and writes for a running server. request.ts sends one HTTP request, and shared_reads.ts merges equal ones.
// - watch.ts follows the objects of a resource, pages.ts lists them, and resources.ts discovers resources.
// - namespaces.ts reads the labels and lists that assign namespaces to environments.
// - forward.ts connects to a pod of a Service, over websocket.ts.
// - own_roles.ts recognises the roles of Kubernetes itself (default_roles.ts), and lease.ts elects one replica.
export { type Cluster, openCluster } from './access.ts';
export { type ApiRequest, type ClusterApi, openClusterApi } from './api.ts';
export type { Connection } from './connection.ts';
export { openWatch, type Watch } from './watch.ts';
