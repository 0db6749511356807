// SPDX-License-Identifier: Apache-2.0
// The fast path of the webhook: evaluates small admissions in the thread that reads connections, within a small budget. Passing one to a
// worker thread and back would take as long as evaluating it. Admissions that exceed the budget go to the pool (threads.ts).
import { isDeepStrictEqual } from 'node:util';
import {
  openPackedEvaluator,
  openPolicy,
  type PackedEvaluator,
  type PackedPolicy,
  reusingPolicies,
  withRegoLimits,
} from '../../engine/evaluate/packed.ts';
import { EngineError, type Evaluator } from '../../engine/index.ts';
import type { Policy } from '../../engine/policy/policy.ts';
import type { EngineIdentity } from '../../engine/record/statement.ts';
import { type BuiltinServer, DEFAULT_LIMITS, type RegoLimits } from '../../engine/rego/index.ts';
import { openTurns } from '../http/turn.ts';
import {
  type AdmissionFacts,
  type AdmissionResult,
  admissionResultOf,
  evaluateReview,
  timed,
} from './evaluate.ts';
import { parseReview } from './review.ts';
import { openSlowKinds, type SlowKinds } from './slow_kinds.ts';

/** Evaluates quick admissions. All others are left to the worker threads, so connections and health checks never wait for them. */
export interface DirectEvaluator {
  /**
   * Evaluates one body, or resolves with undefined if a thread must evaluate it. Rejects with the errors of `evaluateBody`.
   *
   * A thread must evaluate large bodies, bodies with verified claims, objects of a kind that was slow before, and every admission whose
   * evaluation does not end well within a small budget.
   */
  evaluate(body: Buffer, facts: AdmissionFacts): Promise<AdmissionResult | undefined>;
  /**
   * Replaces the compiled policies (`parts`). Call this after the worker threads have loaded them, because those refuse faulty policies.
   */
  use(parts: PackedEvaluator): void;
}

/** Larger bodies take milliseconds to read, whatever the rules do. */
const MOST_BYTES = 64 * 1024;
/**
 * The budget, in steps of Rego evaluation and in memory. It is ten times that of an ordinary evaluation, which takes one or two
 * milliseconds.
 */
const DIRECT_LIMITS: Pick<RegoLimits, 'steps' | 'stepsPerByte' | 'memoryBytes'> = {
  steps: 20_000_000,
  stepsPerByte: 200,
  memoryBytes: 32 * 1024 * 1024,
};

/** Ends an evaluation here, so that a thread repeats it. */
class LeftToThreads extends Error {}
/** Made once, because collecting the stack would take as long as reading an admission. */
const LEFT_TO_THREADS = new LeftToThreads('a thread must evaluate this');

/** Awaiting this lets the other admissions of the same event loop turn finish their current stage. */
const NEXT_MICROTASK = Promise.resolve();

export function openDirectEvaluator(engine: EngineIdentity): DirectEvaluator {
  let evaluator: Evaluator | undefined;
  /** The compiled policies from which `evaluator` was opened. */
  let opened: PackedEvaluator | undefined;
  const beginLoad = reusingPolicies(openBounded);
  const endOfTurn = openTurns();
  return {
    evaluate: async (body, facts) => {
      if (body.length > MOST_BYTES || facts.claims !== undefined) return undefined;
      // Wait for the other admissions of this event loop turn. They then pass each stage (parse, evaluate, respond) together, which is
      // faster because the code of that stage is still in the processor's caches.
      await endOfTurn();
      const startMs = performance.now();
      const review = parseReview(body);
      await NEXT_MICROTASK;
      if (evaluator === undefined) return undefined;
      try {
        const evaluation = evaluateReview(review, evaluator, facts);
        await NEXT_MICROTASK;
        return timed(startMs, admissionResultOf(review, evaluation, engine));
      } catch (error) {
        if (error instanceof LeftToThreads) return undefined;
        throw error;
      }
    },
    use: (parts) => {
      // Each refresh loads the policies again, and most of them are the same. Opening them would hold up all connections.
      if (evaluator !== undefined && isDeepStrictEqual(parts, opened)) return;
      // If opening throws, the old policies must not stay in use here. The worker threads then evaluate everything.
      evaluator = undefined;
      evaluator = withoutSlow(openPackedEvaluator(parts, NO_BUILTINS, beginLoad()), openSlowKinds());
      opened = parts;
    },
  };
}

/** Wraps an evaluator, so that Kubernetes kinds that were slow recently go to the worker threads before any rule runs. */
const withoutSlow = (evaluator: Evaluator, slow: SlowKinds): Evaluator => ({
  review: (change, facts) => {
    const kind = change.documents[0]?.id?.kind ?? '';
    if (slow.has(kind)) throw LEFT_TO_THREADS;
    const since = performance.now();
    try {
      const evaluation = evaluator.review(change, facts);
      slow.took(kind, performance.now() - since);
      return evaluation;
    } catch (error) {
      // Other errors, such as that of an invalid number, say nothing about the time that a kind takes.
      if (error instanceof LeftToThreads) slow.add(kind);
      throw error;
    }
  },
});

/**
 * Opens a policy with a small budget. An evaluation that fails here is repeated by a worker thread, which reports the real error if any.
 */
function openBounded(packed: PackedPolicy, builtins: BuiltinServer): Policy {
  const policy = openPolicy(withLimits(packed), builtins);
  return {
    ...policy,
    evaluate: (style, input, moment) => {
      try {
        return policy.evaluate(style, input, moment);
      } catch {
        throw LEFT_TO_THREADS;
      }
    },
  };
}

/** The same policy with each of its limits lowered to DIRECT_LIMITS. Here `parts` is the compiled code and settings of one policy. */
function withLimits({ parts, ...packed }: PackedPolicy): PackedPolicy {
  const own = { ...DEFAULT_LIMITS, ...parts.facts.limits };
  const limits = {
    ...own,
    steps: Math.min(own.steps, DIRECT_LIMITS.steps),
    stepsPerByte: Math.min(own.stepsPerByte, DIRECT_LIMITS.stepsPerByte),
    memoryBytes: Math.min(own.memoryBytes, DIRECT_LIMITS.memoryBytes),
  };
  return { ...packed, parts: withRegoLimits(parts, limits) };
}

/**
 * Stands in for the WebAssembly program that runs rare Rego builtins, which takes 0.3 s to start. A rule that calls one fails here, so a
 * worker thread repeats the evaluation.
 */
const NO_BUILTINS: BuiltinServer = {
  prepare: () => undefined,
  begin: () => undefined,
  call: (name) => {
    throw new EngineError('POLICY_LIMIT', `${name} is only available in evaluation threads`);
  },
};
