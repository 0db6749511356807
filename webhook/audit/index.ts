// SPDX-License-Identifier: Apache-2.0
// The audit as a service: a server judges what runs in its cluster, and writes the findings as report objects.
// - service.ts starts a scan when one is due and this replica holds the Lease. status.ts logs and counts the scans.
// - scan.ts lists each resource page by page. claims.ts fetches the attestations that a page needs.
// - auditing.ts passes each page to a thread (auditing_worker.ts), which splits it (page.ts) and judges it (judging.ts).
// - own_roles.ts leaves out the roles of Kubernetes itself (default_roles.ts), and owners.ts the findings that an owner has too.
// - results.ts turns findings into results, and drafts.ts collects them into reports of a limited size.
// - writing.ts and reports.ts write the reports that have changed, and delete the stale ones.
export { isKubernetesRole } from './own_roles.ts';
export { type AuditService, type AuditSettings, openAudit } from './service.ts';
