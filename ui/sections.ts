// SPDX-License-Identifier: Apache-2.0
// The sections of the web UI. Each section brings its routes and its styles; to add one, add a row.

import { approvalsSection } from './approvals/index.ts';
import { complianceSection } from './compliance/section.ts';
import { decisionsSection } from './decisions/index.ts';
import { deploymentsSection } from './deployments/index.ts';
import { ledgerSection } from './ledger/index.ts';
import { liveSection } from './live/index.ts';
import { overviewSection } from './overview/index.ts';
import { policiesSection } from './policies/section.ts';
import { reviewSection } from './review/index.ts';
import { searchSection } from './search/index.ts';
import type { Section, Site } from './site/index.ts';

// biome-ignore format: one row for each section
const SECTIONS: readonly ((site: Site) => Section)[] = [
  liveSection,
  ledgerSection,
  deploymentsSection,
  reviewSection,
  searchSection,
  approvalsSection,
  decisionsSection,
  complianceSection,
  policiesSection,
  overviewSection,
];

export const sectionsOf = (site: Site): readonly Section[] => SECTIONS.map((open) => open(site));
