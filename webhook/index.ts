// SPDX-License-Identifier: Apache-2.0
// The admission webhook. A Kubernetes API server sends it each change over TLS, and it evaluates the change, records its decision and
// responds. A denial is status 403 inside HTTP 200, and a failure of the server is status 500 inside HTTP 200. Neither ever allows the
// request.
//
// - server/ starts and stops a server: its port, policies, readiness and monitoring. Begin with server/open.ts.
// - admission/ handles `/v1/admit`: it parses a request, gathers attestations, owners and the environment, and evaluates the policies.
// - delivery/ lets only approved objects into protected environments.
// - recording/ signs decisions, appends them to the ledger and publishes checkpoints.
// - api/ serves pipelines: `/v1/check` evaluates a set of objects, and `/v1/applied` reports how far a set has been applied.
//   warnings.ts adds the server's own trouble to their answers.
// - audit/ evaluates the running objects in the background.
// - registration/ manages the ValidatingWebhookConfiguration, the certificate and the shared keys.
// - http/ holds the limits and the code for request bodies and responses that the endpoints share.
// - observability/ holds the log, the metrics, Kubernetes events and traces.
// - doctor/ examines an installed webhook, for `countersign doctor`.
// - error.ts defines the error codes, and error_help.ts explains them.
//
// The client of the API server is in kube/. This file exports the parts that commands and the library use.
// `openWebhook` opens a server, and `policyLoader` loads its policies. `placementOf` finds the environment of a namespace, with the labels
// and lists from `namespacesIn`. `openAuditListing`, `listedInventory` and `openCatalogues` serve `countersign audit`, and
// `openAdoption` serves `adopt`.

export { namespacesIn } from '../kube/namespaces.ts';
export { listedInventory } from './admission/inventory/index.ts';
export { placementOf } from './admission/namespaces/placement.ts';
export { type AuditListing, type ListedPage, openAuditListing } from './audit/listing.ts';
export { type AdoptedObjects, openAdoption } from './delivery/adoption/running.ts';
export { openCatalogues } from './delivery/catalogues.ts';
export { type Diagnosis, examineBypasses, examineCluster } from './doctor/index.ts';
export { WebhookError } from './error.ts';
export * from './registration/index.ts';
export { certificatesIn } from './server/connections/clients.ts';
export { type OpenWebhook, openWebhook } from './server/open.ts';
export { type PolicySettings, policyLoader } from './server/policies/load.ts';
export type { LoadingReports } from './server/policies/serving.ts';
export type { WebhookSettings } from './server/settings.ts';
