// SPDX-License-Identifier: Apache-2.0
// A worker thread of the admission pool (threads.ts). It loads the policies that it is sent, and evaluates admissions in the order in which
// they arrive.
import { parentPort, workerData } from 'node:worker_threads';
import { openPackedEvaluator, type PackedEvaluator, reusingPolicies } from '../../engine/evaluate/packed.ts';
import type { Evaluator } from '../../engine/index.ts';
import type { EngineIdentity } from '../../engine/record/statement.ts';
import { openRegoBuiltins } from '../../engine/toolchain/builtins.ts';
import { WebhookError } from '../error.ts';
import { type AdmissionFacts, type AdmissionResult, evaluateBody, timed } from './evaluate.ts';
import { type PackedError, packError } from './packed_error.ts';

/** The data that a thread is started with. */
export interface EvaluationThreadData {
  /** The folder of the toolchain's WebAssembly programs. */
  readonly toolchain: string;
  readonly engine: EngineIdentity;
}

/**
 * One admission to evaluate. `ticket` matches it to its reply, `time` is Unix time in milliseconds, `decision` is the id for its Decision.
 */
export interface EvaluationRequest extends Omit<AdmissionFacts, 'time' | 'id'> {
  readonly ticket: number;
  readonly body: Uint8Array;
  readonly time: number;
  readonly decision: string;
}

/** A message to the thread: either new compiled policies as plain data (`parts`), or a batch of admissions to evaluate. */
export type ToEvaluationThread = { readonly parts: PackedEvaluator } | readonly EvaluationRequest[];

/** The result of one admission. */
export type EvaluationReply = { readonly ticket: number } & (
  | { readonly result: AdmissionResult }
  | { readonly error: PackedError }
);

/** A message from the thread: the new policies are in use (`opened`), they could not be loaded (`refused`), or a batch of results. */
export type FromEvaluationThread =
  | { readonly opened: true }
  | { readonly refused: PackedError }
  | readonly EvaluationReply[];

/** Results are collected and sent in batches. A batch is sent after HOLD_MS, or before a body larger than HOLD_BYTES would delay it. */
const HOLD_MS = 2;
const HOLD_BYTES = 16 * 1024;

const { toolchain, engine }: EvaluationThreadData = workerData;
const builtins = openRegoBuiltins(toolchain);
const beginLoad = reusingPolicies();
let evaluator: Evaluator | undefined;

parentPort?.on('message', (message: ToEvaluationThread) => {
  if ('parts' in message) use(message.parts);
  else evaluateBatch(message);
});

function use(parts: PackedEvaluator): void {
  // If the new evaluator cannot be opened, the old one stays in use, and the pool decides what to do.
  try {
    evaluator = openPackedEvaluator(parts, builtins, beginLoad());
    reply({ opened: true });
  } catch (error) {
    reply({ refused: packError(error) });
  }
}

function evaluateBatch(batch: readonly EvaluationRequest[]): void {
  let results: EvaluationReply[] = [];
  let since = performance.now();
  for (const request of batch) {
    if (request.body.length > HOLD_BYTES || performance.now() - since > HOLD_MS) {
      if (results.length > 0) reply(results);
      results = [];
      since = performance.now();
    }
    results.push({ ticket: request.ticket, ...evaluateOne(request) });
  }
  if (results.length > 0) reply(results);
}

function evaluateOne(
  request: EvaluationRequest,
): { readonly result: AdmissionResult } | { readonly error: PackedError } {
  try {
    if (evaluator === undefined) throw new WebhookError('NOT_READY', 'not ready: no policies');
    const body = Buffer.from(request.body.buffer, request.body.byteOffset, request.body.length);
    const { ticket: _ticket, body: _body, time, decision, ...proved } = request;
    const facts = { time: new Date(time), id: decision, ...proved };
    return { result: timed(performance.now(), evaluateBody(body, { evaluator, engine }, facts)) };
  } catch (error) {
    return { error: packError(error) };
  }
}

const reply = (message: FromEvaluationThread): void => parentPort?.postMessage(message);
