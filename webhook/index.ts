// SPDX-License-Identifier: Apache-2.0
// The admission webhook: it receives admission requests from a cluster over TLS and answers them.
//
// An admission (`/v1/admit`) passes through these files of `admission/`:
// 1. endpoint.ts checks the headers, reads the body and enforces the deadline.
// 2. handler.ts has the request judged, signed and recorded, and then answers.
// 3. direct.ts judges the request in the thread that reads connections, within a small budget. threads.ts passes larger and slower ones to
//    a thread (judging_worker.ts), so that they never block connections or health checks.
// 4. judging.ts parses the request strictly (review.ts), judges it, and creates the answer and the statement.
//
// A denial is a status 403 inside HTTP 200, a failure of the server is a 500 inside HTTP 200. Neither ever allows the request.
//
// The other parts:
// - `open.ts` opens a whole server, and `judges.ts` the parts of it that hold policies.
// - `server.ts` listens, applies limits, reports readiness and stops gracefully. `routes.ts` serves health and metrics with Express.
// - `claims/` verifies attestations before an admission is judged, if its environment requires them. A thread fetches them from registries,
//   and a cache stores them by image digest. The request is refused until they have been fetched.
// - `checking/` answers `/v1/check`: it judges whole sets of objects for CI jobs in a separate thread.
// - `connections/` tracks open requests, so that a stopping server does not cut them off.
// - `policies/` loads and reloads policies, trusted roots and signed statements.
// - `recording/` signs, appends and indexes records, and publishes checkpoints.
// - `coverage/` records the times in which changes could pass unjudged or unrecorded.
// - `cluster/` reads, writes and watches the objects of a running cluster.
// - `audit/` judges the running objects in the background, and `inventory/` watches the objects that rules read as `data.inventory`.
// - `placing/` finds the environment of a namespace by its labels or a list. `lineage/` reads the owners of objects that controllers create.
// - `monitoring/` connects a server to `readiness/`, Kubernetes `events/` and `traces/`.
// - `diagnosis/` examines a webhook in its cluster, for `doctor`. `adoption/` reads what runs there, for `adopt`.
// - `certificate.ts` stores a CA and a certificate in the state folder.
// - `configuration/` models the webhook configuration. `manifest.ts` prints it, and `registration/` keeps it current in the cluster.
export { type JudgingThreads, openThreads, type ThreadsOptions } from './admission/threads.ts';
export { warmUp } from './admission/warm.ts';
export { type Adopted, openAdoption } from './adoption/index.ts';
export { ensureCertificate, type ServingCertificate } from './certificate.ts';
export { type Checking, type CheckParts, type CheckService, openChecking } from './checking/index.ts';
export { openChecks } from './checking/service.ts';
export { type AdmissionClaims, openClaims } from './claims/claims.ts';
export { openPrepared } from './claims/prepared.ts';
export { openProving } from './claims/proving.ts';
export type { AskedOf, ClaimScope } from './claims/scope.ts';
export {
  type Cluster,
  type ClusterApi,
  type Connection,
  type Listed,
  type Listing,
  openCluster,
  openClusterApi,
  openListing,
} from './cluster/index.ts';
export { type Diagnosis, examineCluster, examineGuard } from './diagnosis/index.ts';
export { WebhookError, type WebhookErrorCode } from './error.ts';
export { listedInventory } from './inventory/index.ts';
export { DEFAULT_LIMITS, type Limits } from './limits.ts';
export type { Log, LogEvent } from './log.ts';
export { type OpenWebhook, openWebhook } from './open.ts';
export { type NamespaceSource, namespacesIn, placementOf } from './placing/index.ts';
export { type JudgeSettings, judgeLoader } from './policies/judge.ts';
export { keepFresh } from './policies/roots.ts';
export { type Loading, type LoadingReports, openPolicies } from './policies/serving.ts';
export { keepReading } from './policies/signed.ts';
export { keepPolicies, recordKept } from './recording/kept.ts';
export { startPublishing } from './recording/publishing.ts';
export { openRecording } from './recording/recording.ts';
export * from './registration/index.ts';
export { type ServerOptions, startServer, type TlsIdentity, type WebhookServer } from './server.ts';
export type { WebhookSettings } from './settings.ts';
export { startWarming } from './warming.ts';
