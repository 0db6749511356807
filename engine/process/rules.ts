// SPDX-License-Identifier: Apache-2.0
// The codes of the findings about the process, and what lifts each of them.
import type { Liftable } from '../config/process.ts';

export const SOAK_RULE = 'process.soak';
export const METRIC_RULE = 'process.metric';
export const FREEZE_RULE = 'process.freeze';

const LIFTED_AS: ReadonlyMap<string, Liftable> = new Map([
  [SOAK_RULE, 'promotion'],
  [METRIC_RULE, 'promotion'],
  [FREEZE_RULE, 'freezes'],
]);

/** The word under `lifts` that lifts a finding of this rule. Undefined for all other rules. */
export const liftedAs = (rule: string): Liftable | undefined => LIFTED_AS.get(rule);

export const isProcessRule = (rule: string): boolean => LIFTED_AS.has(rule);
