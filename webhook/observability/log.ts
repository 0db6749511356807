// SPDX-License-Identifier: Apache-2.0
// The structured log of the server: the type of a line, and the lines for errors. No line may contain values of the evaluated objects.
import { isNativeError } from 'node:util/types';
import { failureOf } from '../../base/error.ts';
import { EngineError, type Problem } from '../../engine/index.ts';

/** One line of the log, without nested values. Never contains values of an object, headers or secrets. */
export interface LogEvent {
  readonly level: 'info' | 'warn' | 'error';
  readonly event:
    | 'listening'
    | 'admission'
    | 'check'
    | 'change'
    | 'late'
    | 'refused'
    | 'failure'
    | 'certificate'
    | 'policies'
    | 'statements'
    | 'sources'
    | 'ledger'
    | 'index'
    | 'checkpoint'
    | 'watch'
    | 'registration'
    | 'coverage'
    | 'drift'
    | 'audit'
    | 'delivery'
    | 'readiness'
    | 'events'
    | 'traces'
    | 'ui'
    | 'notify'
    | 'stopping'
    | 'stopped';
  readonly [field: string]: string | number | boolean;
}

export type Log = (event: LogEvent) => void;

/**
 * The log line of an error. For unexpected errors it contains the name and the stack frames but not the message, because JSON.parse and
 * others quote their input in messages.
 */
export function failureEvent(
  error: unknown,
  about: Readonly<Record<string, string | number | boolean>>,
): LogEvent {
  const { code, message } = failureOf(error);
  const event = { level: 'error', event: 'failure', code, message, ...about } as const;
  return code === 'INTERNAL' ? { ...event, ...framesOf(error) } : event;
}

/**
 * The log line of policies that could not be loaded. It gives the position of each problem and the hint, for the authors of the policies.
 * `lastGoodKept` says that the server goes on with the previous policies.
 */
export function policiesEvent(error: unknown, lastGoodKept: boolean): LogEvent {
  const { hint } = failureOf(error);
  const problems = error instanceof EngineError ? problemsOf(error).map(problemText).join('; ') : '';
  return failureEvent(error, {
    about: 'policies',
    lastGoodKept,
    ...(problems === '' ? {} : { problems }),
    ...(hint === undefined ? {} : { hint }),
  });
}

/** The problems of an error. An error without problems counts as one if it has a location. */
const problemsOf = ({ problems, location, message }: EngineError): readonly Problem[] =>
  problems.length > 0 || location === undefined ? problems : [{ message, location }];

function problemText({ location, message, code }: Problem): string {
  const place = location === undefined ? '' : `${location.file}:${location.line}:${location.column}: `;
  return `${place}${message}${code === undefined ? '' : ` [${code}]`}`;
}

/** The name and stack frames of an error, without its message. */
export function framesOf(error: unknown): { readonly error: string; readonly stack: string } {
  // The error that ended a thread arrives as a copy, which is no native error.
  if (!isNativeError(error) && !(error instanceof Error)) return { error: typeof error, stack: '' };
  const frames = (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
  return { error: error.name, stack: frames.map((frame) => frame.trim()).join('; ') };
}
