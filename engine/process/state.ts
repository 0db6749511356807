// SPDX-License-Identifier: Apache-2.0
// The process as one evaluation sees it: the settings of the environment, the facts that its caller gathered, and what follows from both.
import type { ApprovalRule } from '../config/people.ts';
import type { FreezeRule, Liftable, PromotionRule } from '../config/process.ts';
import type { Environment } from '../config/sections.ts';
import type { Document } from '../manifest/index.ts';
import type { Freeze, Measurement, PromotedImage, Promotion } from './facts.ts';
import { freezesAt } from './freeze.ts';
import { setImagesOf } from './images.ts';
import { promotionOf } from './metrics.ts';

/** The settings of an environment about its process, with the people who can make an exception. */
export interface ProcessRules {
  readonly promotion?: PromotionRule;
  readonly freezes?: readonly FreezeRule[];
  /** The entries of `approvals` that have `lifts`. */
  readonly lifters: readonly Pick<ApprovalRule, 'role' | 'count' | 'from' | 'lifts'>[];
  /** The people and groups who may use break-glass. */
  readonly breakGlass?: readonly string[];
}

/** What the caller of the evaluator has found out. An image or a metric that is not listed here does not pass. */
export interface ProcessFacts {
  /** Set for a check that nobody signs. It has gathered nothing, and its findings about the process only warn. */
  readonly isUnsigned?: true;
  readonly images?: readonly PromotedImage[];
  readonly measured?: readonly Measurement[];
  /** Only in a replay: the freezes that were in force. The rules of a time zone may have changed since. */
  readonly freezes?: readonly Freeze[];
}

/** What rules see of the process in `input.context`. Each field is absent if the environment lacks its key. */
export interface ProcessState {
  /** Only in a check. */
  readonly promotion?: Promotion;
  readonly freezes?: readonly Freeze[];
}

/** One exception for one set: by the approvals of a role, or by the break-glass statement with this id. */
export interface Lift {
  readonly what: Liftable;
  readonly role?: string;
  readonly breakGlass?: string;
}

/** The process of a checked set. A lift of `freezes` covers exactly the occurrences under `freezes`. */
export interface ProcessOutcome extends ProcessState {
  readonly lifted: readonly Lift[];
}

/** The process settings of an environment. Undefined if it has neither `promotion` nor `freezes`. */
export function processRulesOf({
  promotion,
  freezes,
  approvals = [],
  breakGlass,
}: Pick<Environment, 'promotion' | 'freezes' | 'approvals' | 'breakGlass'>): ProcessRules | undefined {
  if (promotion === undefined && freezes === undefined) return undefined;
  return {
    ...(promotion && { promotion }),
    ...(freezes && { freezes }),
    lifters: approvals.flatMap(({ role, count, from, lifts }) =>
      lifts ? [{ role, count, from, lifts }] : [],
    ),
    ...(breakGlass && { breakGlass: breakGlass.from }),
  };
}

interface CheckedSet {
  readonly phase: string;
  readonly documents: readonly Document[];
  readonly process?: ProcessFacts;
}

/** The promotion and the freezes of a change. The images are taken from its objects, so facts about other images have no effect. */
export function processStateOf(
  rules: ProcessRules | undefined,
  change: CheckedSet,
  time: Date,
): ProcessState {
  const { images = [], measured = [], freezes } = change.process ?? {};
  const frozen = rules?.freezes && { freezes: freezes ?? freezesAt(rules.freezes, time) };
  if (rules?.promotion === undefined || change.phase !== 'check') return { ...frozen };
  const gathered = new Map(images.map((image) => [image.ref, image]));
  const promoted = setImagesOf(change.documents).map((one) => gathered.get(one.ref) ?? { ...one, soaks: [] });
  return { ...frozen, promotion: promotionOf(rules.promotion, promoted, measured) };
}
