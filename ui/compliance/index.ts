// SPDX-License-Identifier: Apache-2.0
// The pages for compliance managers: frameworks, controls, their rules and exceptions, and reports for an auditor.
// work/ reads the ledger in a further thread. assessments.ts keeps its results, view.ts narrows one to a filter, and home.ts,
// framework.ts and control.ts show it. orders.ts, downloads.ts and ready.ts make samples and evidence packs.
export { complianceSection } from './section.ts';
