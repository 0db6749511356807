// SPDX-License-Identifier: Apache-2.0
import type { Lineage } from '../../engine/cluster/index.ts';
import type { Decision, Placement } from '../../engine/index.ts';
import { WebhookError } from '../error.ts';
import { type Failure, failureOf } from '../log.ts';
import { isRequestError } from '../reply.ts';
import { answerFailure, renderReview } from './answer.ts';
import type { Judged, JudgingFacts, Reviewed } from './judging.ts';
import { parseReview } from './review.ts';

/** Verified claims about the images of an admission, and the digest of the trust settings that they were verified against. */
export type ProvedFacts = Pick<JudgingFacts, 'claims' | 'trustDigest'>;

/** The functions that answer an admission. */
export interface Admission {
  /** Judges a body (see `judgeBody`) when a thread is free, unless `isWanted` returns false by then. */
  readonly judge: (body: Buffer, facts: JudgingFacts, isWanted: () => boolean) => Promise<Judged>;
  /** Verifies claims about the images of a body before it is judged. Absent if no environment requires attestations. */
  readonly claims?: (body: Buffer, placement?: Placement) => Promise<ProvedFacts | undefined>;
  /** Asks the cluster for the environment of a body's namespace. Resolves with undefined if the name of the namespace decides. */
  readonly place?: (body: Buffer) => Promise<Placement | undefined>;
  /** Reads the owner of an object that a controller creates. Resolves with undefined if there is none, and the first judgement stands. */
  readonly lineage?: (review: Reviewed, type: string) => Promise<Lineage | undefined>;
  /** Signs a statement, appends it to the ledger and stores the evaluated input. Resolves when all of it is durable. */
  readonly record: (statement: string, kept: Judged['kept']) => Promise<{ readonly recordId: string }>;
  /** The time of a Decision. */
  readonly now: () => Date;
  /** The id of a Decision, a UUIDv7. */
  readonly newId: () => string;
}

/** The milliseconds of the phases of an admission, in their order. A phase that did not happen is absent. */
export interface Phases {
  /** Finding the environment and the attestations. */
  readonly prepare?: number;
  /** The first judgement, with its wait for a thread. */
  readonly judge?: number;
  /** Reading the owner and judging again. */
  readonly owner?: number;
  readonly record?: number;
}

/** An answer with the facts for logs and metrics. */
export interface Outcome {
  readonly review: Reviewed;
  /** The whole AdmissionReview as JSON text. */
  readonly answer: string;
  readonly allowed: boolean;
  readonly verdict: Decision['verdict'];
  readonly decision?: Judged['decision'];
  readonly recordId?: string;
  readonly isHeartbeat?: true;
  readonly phases?: Phases;
  /** The times of the first judgement. */
  readonly judging?: Judged['judging'];
  readonly failure?: Failure;
  /** The thrown error, for the log. */
  readonly error?: unknown;
}

/**
 * Handles one admission: judges it, signs and appends its record, then answers. An allow is sent only after its record is durable. A dry
 * run is judged in the same way but leaves no record. Every failure refuses the request.
 * Rejects with {WebhookError} REQUEST_* if the body is not an AdmissionReview, since the answer then has no uid
 * @param late whether the caller has stopped waiting; a late judgement is not recorded, because nobody will act on it
 * @param ahead a reader's judgement by the current policies; it counts only if no facts had to be fetched
 */
export async function answerBody(
  body: Buffer,
  admission: Admission,
  late: () => boolean,
  ahead?: Judged,
): Promise<Outcome> {
  let judged: Judged | undefined;
  const phases: { -readonly [name in keyof Phases]: number } = {};
  let judging: Judged['judging'];
  let sinceMs = performance.now();
  const ended = (name: keyof Phases): void => {
    const nowMs = performance.now();
    phases[name] = nowMs - sinceMs;
    sinceMs = nowMs;
  };
  const isWanted = (): boolean => !late();
  try {
    if (late()) throw tooLate();
    const known = await knownAbout(body, admission);
    ended('prepare');
    const facts = { time: admission.now(), id: admission.newId(), ...known };
    judged = (known === undefined ? ahead : undefined) ?? (await admission.judge(body, facts, isWanted));
    ended('judge');
    judging = judged.judging;
    if (judged.madeByController !== undefined && admission.lineage !== undefined) {
      const lineage = await admission
        .lineage(judged.review, judged.madeByController)
        .catch(unlessAllowed(judged));
      if (lineage !== undefined) judged = await admission.judge(body, { ...facts, lineage }, isWanted);
      ended('owner');
    }
    if (late()) throw tooLate();
    const { statement, kept } = judged;
    if (statement === undefined) return { ...decided(judged), phases, judging };
    const { recordId } = await admission.record(statement, kept);
    ended('record');
    return { ...decided(judged, recordId), phases, judging };
  } catch (error) {
    if (isRequestError(error)) throw error;
    return { ...failed(error, judged?.review ?? parseReview(body)), phases, judging };
  }
}

/** If the owner cannot be read, a denial would blame a rule for a failure of the cluster. An allow did not need the owner, so it stands. */
const unlessAllowed =
  ({ answer }: Judged) =>
  (error: unknown): undefined => {
    if (!answer.allowed) throw error;
    return undefined;
  };

/** The facts that must be fetched before a body is judged. Undefined if it needs none. */
async function knownAbout(
  body: Buffer,
  { place, claims }: Admission,
): Promise<Partial<JudgingFacts> | undefined> {
  const placement = await place?.(body);
  const proved = await claims?.(body, placement);
  return placement === undefined ? proved : { ...proved, placement };
}

/** The outcome of a Decision. */
const decided = ({ review, verdict, decision, answer, isHeartbeat }: Judged, recordId?: string): Outcome => ({
  review,
  verdict,
  decision,
  allowed: answer.allowed,
  answer: renderReview(review.uid, answer, recordId),
  ...(recordId === undefined ? {} : { recordId }),
  ...(isHeartbeat === undefined ? {} : { isHeartbeat }),
});

/** The outcome if there is no Decision. The request is refused. */
export function failed(error: unknown, review: Reviewed): Outcome {
  const failure = failureOf(error);
  const answer = renderReview(review.uid, answerFailure(failure.code, failure.message, failure.hint));
  return { review, answer, allowed: false, verdict: 'error', failure, error };
}

export function tooLate(): WebhookError {
  return new WebhookError('DEADLINE', 'there was no decision before the timeout of the caller', {
    hint: 'try again; if this continues, run more replicas of the webhook or raise its timeoutSeconds',
  });
}
