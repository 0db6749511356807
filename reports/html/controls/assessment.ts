// SPDX-License-Identifier: Apache-2.0
// The result of a compliance report: the status of each control in each environment. The terminal, HTML, CSV and OSCAL formats all render
// this value.

import type { CountedExemption } from '../report/exemptions.ts';
import { plural } from '../report/words.ts';

export type ControlStatus = 'covered' | 'partly' | 'gap' | 'not applicable';

/** The figures behind a status. An object counts once for each decision that evaluated it. */
export interface Figures {
  /** Evaluated objects of the kinds that the rules are meant for. Renaming a field here changes the hashed UUIDs in OSCAL. */
  readonly judged: number;
  /** Changes that were stopped. */
  readonly denials: number;
  /** Findings that a signed waiver covered. */
  readonly waivers: number;
  /** Findings, or changes that missed a process, that were neither stopped nor waived. */
  readonly letThrough: number;
}

export interface RuleAssessment extends Figures {
  readonly code: string;
  readonly title: string;
  /** Whether any decision used the rule. */
  readonly isUsed: boolean;
}

/** One piece of evidence that a control requires from rules. */
export interface EvidenceAssessment {
  readonly title: string;
  readonly rules: readonly string[];
  /** Whether the records provide this evidence. */
  readonly isShown: boolean;
  readonly reason: string;
}

export interface ProcessAssessment {
  readonly name: string;
  /** Whether the records show that every allowed change followed the process. */
  readonly isShown: boolean;
  /** Present if the environment did not have to follow the process. */
  readonly isOptional?: true;
  readonly reason: string;
}

export interface ControlAssessment extends Figures {
  readonly id: string;
  readonly title: string;
  readonly status: ControlStatus;
  readonly reason: string;
  readonly notCovered: string | undefined;
  readonly rules: readonly RuleAssessment[];
  readonly evidence: readonly EvidenceAssessment[];
  readonly processes: readonly ProcessAssessment[];
  /** The exemptions of the Project that let findings through. Absent if there are none. */
  readonly exemptions?: readonly CountedExemption[];
  /** The ids of the first decisions that caused a gap, or that lacked evidence. */
  readonly causes: readonly string[];
}

/** One environment of one Project. */
export interface EnvironmentAssessment {
  readonly project: string | undefined;
  readonly environment: string | undefined;
  readonly decisions: number;
  readonly controls: readonly ControlAssessment[];
  /** The times in which changes could pass without a decision or a record, in words. Absent if there are none. */
  readonly coverageGaps?: readonly string[];
  /** The promotions and freezes that were lifted for allowed changes. Absent if there are none. */
  readonly lifts?: readonly CountedLift[];
}

/** How often one role has lifted a promotion or a freeze. Without `role`, a break-glass has. */
export interface CountedLift {
  readonly what: 'freezes' | 'promotion';
  readonly role?: string;
  readonly count: number;
  /** The ids of the first of these decisions. */
  readonly decisions: readonly string[];
}

/** A count of lifts in words, such as `2 lifts of a freeze by role "release"`, with the first decisions. */
export const liftText = ({ what, role, count, decisions }: CountedLift): string =>
  `${plural(count, 'lift')} of ${what === 'freezes' ? 'a freeze' : 'a promotion'} by ${role === undefined ? 'break-glass' : `role ${JSON.stringify(role)}`}: ${decisions.join(', ')}${count > decisions.length ? ', …' : ''}`;

/** Times are RFC 3339 in UTC, and `to` is not included. */
export interface Assessment {
  readonly framework: {
    readonly name: string;
    readonly title: string;
    readonly notCovered: readonly { readonly title: string }[];
  };
  readonly from: string;
  readonly to: string;
  readonly environments: readonly EnvironmentAssessment[];
}

/** The status of several results together is the worst of them. An empty list is a gap. */
export function statusOfAll(results: readonly { readonly status: ControlStatus }[]): ControlStatus {
  if (results.length === 0 || results.some(({ status }) => status === 'gap')) return 'gap';
  if (results.some(({ status }) => status === 'partly')) return 'partly';
  return results.some(({ status }) => status === 'covered') ? 'covered' : 'not applicable';
}

/** The results of all controls in all environments. */
export const resultsOf = ({ environments }: Assessment): readonly ControlAssessment[] =>
  environments.flatMap(({ controls }) => controls);
