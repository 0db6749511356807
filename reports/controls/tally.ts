// SPDX-License-Identifier: Apache-2.0
// Adds up the decisions of one environment for one control. A tally keeps its size however many decisions it has counted.
import type { Figures } from '../../pages/controls/assessment.ts';
import { type CountedExemption, exemptionText } from '../../pages/report/exemptions.ts';
import { type Case, type Cases, MOST_CASES, NO_CASES, withCase } from './cases.ts';
import type { MappedControl } from './mapping.ts';
import { NO_FIGURES, plus, type Share } from './share.ts';

interface RuleTally {
  readonly code: string;
  isUsed: boolean;
  figures: Figures;
}

interface ProcessTally {
  readonly name: string;
  followed: number;
  warned: number;
  missed: Cases;
}

export interface Tally {
  decisions: number;
  figures: Figures;
  readonly rules: readonly RuleTally[];
  readonly processes: readonly ProcessTally[];
  /** Whether any rule proved itself, and whether any decision had an object that a rule is about. */
  hasProof: boolean;
  hasSubjects: boolean;
  /** Decisions with a finding that was neither stopped nor waived. */
  open: Cases;
  /** Changes that no rule judged, by the rules that are about their objects. Only the end shows whether those rules were in use. */
  unjudged?: Map<string, { readonly codes: readonly string[]; readonly cases: Cases }>;
  exemptions?: Map<string, CountedExemption>;
  /** The last decisions that show a rule or a process at work, and that let nothing through. */
  proofs: readonly Case[];
}

export const emptyTally = ({ codes, processes }: MappedControl): Tally => ({
  decisions: 0,
  figures: NO_FIGURES,
  rules: codes.map((code) => ({ code, isUsed: false, figures: NO_FIGURES })),
  processes: processes.map((name) => ({ name, followed: 0, warned: 0, missed: NO_CASES })),
  hasProof: false,
  hasSubjects: false,
  open: NO_CASES,
  proofs: [],
});

/** Counts one decision. Decisions must arrive in the order of the ledger. */
export function addShare(tally: Tally, share: Share, one: Case): void {
  const { observations, outcomes, figures } = share;
  const isProof = observations.some((observation) => observation.isProof);
  tally.decisions++;
  tally.figures = plus(tally.figures, figures);
  tally.hasProof ||= isProof;
  tally.hasSubjects ||= observations.some(({ subjects }) => subjects > 0);
  if (observations.some(({ letThrough }) => letThrough > 0)) tally.open = withCase(tally.open, one);
  const isAtWork = isProof || outcomes.some((outcome) => ['followed', 'warned', 'denied'].includes(outcome));
  if (isAtWork && figures.letThrough === 0) tally.proofs = [...tally.proofs.slice(1 - MOST_CASES), one];
  tally.rules.forEach((rule, index) => {
    const observation = observations[index];
    if (observation?.isUsed !== true) return;
    rule.isUsed = true;
    rule.figures = plus(rule.figures, observation);
  });
  tally.processes.forEach((counts, index) => {
    const outcome = outcomes[index];
    if (outcome === 'missed') counts.missed = withCase(counts.missed, one);
    if (outcome === 'followed' || outcome === 'warned') counts.followed++;
    if (outcome === 'warned') counts.warned++;
  });
  addUnjudged(tally, share.unjudged, one);
  for (const exemption of share.exemptions) addExemption(tally, exemption);
}

function addUnjudged(tally: Tally, codes: readonly string[], one: Case): void {
  if (codes.length === 0) return;
  const key = codes.join('\n');
  tally.unjudged ??= new Map();
  tally.unjudged.set(key, { codes, cases: withCase(tally.unjudged.get(key)?.cases ?? NO_CASES, one) });
}

function addExemption(tally: Tally, exemption: CountedExemption): void {
  const key = exemptionText(exemption);
  tally.exemptions ??= new Map();
  tally.exemptions.set(key, {
    ...exemption,
    findings: exemption.findings + (tally.exemptions.get(key)?.findings ?? 0),
  });
}
