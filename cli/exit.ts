// SPDX-License-Identifier: Apache-2.0
// The exit codes of the CLI: which code each decision and each error leads to, and how an error is printed.

import { AttestError, type AttestErrorCode } from '../attest/error.ts';
import { CodedError, codeOf, errorField, messageOf, whyOf } from '../base/error.ts';
import { oneLine, visible } from '../base/escape/log.ts';
import { isSetNotice } from '../engine/evaluate/decide/notices.ts';
import { UNREAD } from '../engine/evaluate/decide/unread.ts';
import type { Decision } from '../engine/index.ts';
import { EngineError, type EngineErrorCode, type Problem } from '../engine/index.ts';
import { isOutOfMemory } from '../engine/toolchain/exhausted.ts';
import { UsageError } from '../project/usage.ts';
import { positionPrefix } from '../reports/location.ts';
import type { Io } from './io.ts';

/** 0 allowed, 1 denied, 2 usage, 3 input, 4 policy, 5 trust or a service, 6 and 7 from `wait`, 70 a bug. No flag changes these. */
export type ExitCode = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 70;

export { UsageError };

/** The reader of standard output has closed the pipe, so no message can reach anybody. */
export class ClosedPipeError extends Error {
  constructor(cause: unknown) {
    super('standard output is closed', { cause });
    this.name = 'UnreadError';
  }
}

/** 0 for allow, and 1 for deny or for a warning with `--fail-on warn`. An error gives 3 (input) or 4 (policy). */
export function exitOf(decision: Decision, failOn: 'fail' | 'warn'): ExitCode {
  if (decision.verdict === 'error') return isOnlyUnread(decision) ? 3 : 4;
  if (decision.verdict === 'deny') return 1;
  return failOn === 'warn' && decision.findings.some((one) => one.result === 'warn' && !isSetNotice(one))
    ? 1
    : 0;
}

/** Whether unreadable files are the only reason for the verdict "error". */
function isOnlyUnread({ findings }: Decision): boolean {
  const errors = findings.filter(({ result }) => result === 'error');
  return errors.length > 0 && errors.every(({ rule }) => rule === UNREAD);
}

export const ENGINE_EXITS = {
  INPUT_EMPTY: 3,
  INPUT_UNREADABLE: 3,
  INPUT_SYNTAX: 3,
  INPUT_ENCODING: 3,
  INPUT_SHAPE: 3,
  INPUT_TOO_LARGE: 3,
  INPUT_TOO_DEEP: 3,
  INPUT_DUPLICATE_KEY: 3,
  INPUT_KEY: 3,
  INPUT_ALIASES: 3,
  INPUT_NUMBER: 3,
  INPUT_DUPLICATE_OBJECT: 3,
  RENDER_FAILED: 3,
  RENDER_REMOTE: 3,
  RENDER_FETCH: 3,
  RENDER_DIGEST: 3,
  RENDER_SOURCE: 3,
  RENDER_DEADLINE: 3,
  RENDER_LIMIT: 3,
  RENDER_UNSTABLE: 3,
  POLICY_UNREADABLE: 4,
  POLICY_EMPTY: 4,
  POLICY_FORMAT: 4,
  POLICY_COMPILE: 4,
  POLICY_METADATA: 4,
  POLICY_BUILTIN: 4,
  POLICY_MODULE: 4,
  POLICY_LIMIT: 4,
  POLICY_DEADLINE: 4,
  POLICY_EVALUATION: 4,
  POLICY_RESULT: 4,
  POLICY_PARAMETERS: 4,
  POLICY_DATA: 4,
  BUNDLE_ARCHIVE: 4,
  BUNDLE_ENTRY: 4,
  BUNDLE_TOO_LARGE: 4,
  BUNDLE_MANIFEST: 4,
  BUNDLE_ROOTS: 4,
  BUNDLE_SIGNATURE: 5,
  BUNDLE_UNPINNED: 5,
  BUNDLE_ROLLBACK: 5,
  BUNDLE_EXPIRED: 5,
  LOCK_SHAPE: 5,
  PROJECT_UNREADABLE: 3,
  PROJECT_SYNTAX: 3,
  PROJECT_SCHEMA: 3,
  ENVIRONMENT_UNKNOWN: 2,
  ACCEPTED_SHAPE: 3,
  RECORD_SHAPE: 3,
  RECORD_LIST: 3,
  CHANGE_SHAPE: 3,
  RECORD_TOO_LARGE: 3,
  TOOLCHAIN_DIGEST: 5,
  TOOLCHAIN_FAILED: 4,
} as const satisfies Record<EngineErrorCode, ExitCode>;

export const ATTEST_EXITS = {
  KEY_UNREADABLE: 5,
  KEY_KIND: 5,
  KEY_MISMATCH: 5,
  KEY_PASSWORD: 5,
  IDENTITY_TOKEN: 5,
  SIGSTORE_REFUSED: 5,
  SIGSTORE_UNAVAILABLE: 5,
  KMS_URI: 2,
  KMS_PACKAGE: 5,
  KMS_REFUSED: 5,
  KMS_UNAVAILABLE: 5,
  PREDICATE_SHAPE: 3,
  LEDGER_UNAVAILABLE: 5,
  LEDGER_CORRUPT: 5,
  LEDGER_FULL: 5,
  ARCHIVE_PACKAGE: 5,
  ARCHIVE_UNAVAILABLE: 5,
  ARCHIVE_CONTENT: 5,
  ARCHIVE_SHARED: 5,
  RETENTION_CLOCK: 5,
  INPUTS_UNAVAILABLE: 5,
  INPUTS_CORRUPT: 5,
  CHECKPOINT_SHAPE: 3,
  CHECKPOINT_UNPUBLISHED: 5,
  RECORD_UNWRITABLE: 5,
  RECORD_UNKNOWN: 3,
  TRUST_UNREADABLE: 5,
  TRUST_SHAPE: 5,
  TOKEN_UNREADABLE: 5,
  TOKEN_KEYS: 5,
  TOKEN_REFUSED: 5,
  TOKENS_UNAVAILABLE: 5,
  SERVER_UNAVAILABLE: 5,
  SERVER_REFUSED: 5,
  SERVER_ANSWER: 5,
  LOGIN_UNAVAILABLE: 5,
  LOGIN_REFUSED: 5,
  TRUST_EXPIRED: 5,
  TRUST_UNAVAILABLE: 5,
  BUNDLE_SHAPE: 3,
  REFERENCE_SHAPE: 2,
  REGISTRY_ADDRESS: 5,
  REGISTRY_UNAVAILABLE: 5,
  REGISTRY_REFUSED: 5,
  REGISTRY_CONTENT: 5,
  PROMETHEUS_UNAVAILABLE: 5,
  PROMETHEUS_ANSWER: 5,
  FORGE_UNAVAILABLE: 5,
  FORGE_REFUSED: 5,
} as const satisfies Record<AttestErrorCode, ExitCode>;

/** Exit codes for the errors of the webhook and of a cluster. */
export const WEBHOOK_EXITS: Readonly<Record<string, ExitCode>> = {
  HOST_NAME: 2,
  URL_UNUSABLE: 2,
  STATE_UNUSABLE: 5,
  CERTIFICATE_UNUSABLE: 5,
  LISTEN_FAILED: 5,
  CLUSTER_CONFIG: 5,
  CLUSTER_UNAVAILABLE: 5,
  CLUSTER_REFUSED: 5,
  CLUSTER_EXPIRED: 5,
  CLUSTER_TOO_LARGE: 5,
  CLUSTER_RESOURCE: 2,
  NAMESPACE_UNKNOWN: 5,
};

function webhookExit(error: unknown): ExitCode | undefined {
  return error instanceof CodedError ? WEBHOOK_EXITS[error.code] : undefined;
}

/** Prints an error with its hint and returns the exit code. A bug in countersign prints its stack and returns 70. */
export function reportError(error: unknown, io: Io): ExitCode {
  if (error instanceof UsageError) {
    io.err(errorText(error.message, error.hint));
    return 2;
  }
  if (error instanceof EngineError) {
    io.err(engineLines(error));
    return ENGINE_EXITS[error.code];
  }
  if (error instanceof AttestError) {
    io.err(errorText(`${error.message} [${error.code}]`, error.hint));
    return ATTEST_EXITS[error.code];
  }
  if (error instanceof ClosedPipeError) return 70;
  const exit = webhookExit(error);
  if (exit !== undefined) {
    const hint = errorField(error, 'hint');
    io.err(errorText(`${messageOf(error)} [${codeOf(error)}]`, typeof hint === 'string' ? hint : undefined));
    return exit;
  }
  const refusal = systemRefusal(error);
  if (refusal !== undefined) {
    io.err(errorText(refusal, 'check the free disk space and the permissions of the file'));
    return 5;
  }
  if (isOutOfMemory(error)) {
    io.err(errorText('out of memory', MORE_MEMORY));
    return 70;
  }
  io.err(
    `countersign: internal error, please report it\n${visible(error instanceof Error ? (error.stack ?? error.message) : String(error))}\n`,
  );
  return 70;
}

const MORE_MEMORY = 'give countersign more memory, or fewer objects at once';

/** Errors of the operating system that are not bugs of this program. */
const SYSTEM = ['ENOSPC', 'EDQUOT', 'EROFS', 'EIO', 'EFBIG', 'EMFILE', 'ENFILE', 'EACCES', 'EPERM'] as const;

export type SystemCode = (typeof SYSTEM)[number];

/** The message for a file system error that no caller has handled; undefined for any other error. */
function systemRefusal(error: unknown): string | undefined {
  const [call, path]: unknown[] = ['syscall', 'path'].map((name) => Reflect.get(Object(error), name));
  const code = codeOf(error);
  if (typeof call !== 'string' || !SYSTEM.some((known) => known === code)) return undefined;
  const what = typeof path === 'string' ? JSON.stringify(path) : 'a file';
  return `cannot use ${what}: ${whyOf(error)} [${code}]`;
}

/** The message, then the hint. Both may contain foreign file names and values, so each is kept on one line. */
const errorText = (message: string, hint: string | undefined): string =>
  `countersign: ${oneLine(message)}\n${hint === undefined ? '' : `hint: ${oneLine(hint)}\n`}`;

/**
 * `path:line:col: what is wrong [code]`, one line for each problem, then the hint. An error that repeats one of its problems is
 * printed once.
 */
function engineLines(error: EngineError): string {
  const own = error.location !== undefined || error.problems.length === 0;
  const isFirst = error.problems.some(
    (one) => one.message === error.message && locationPrefix(one) === locationPrefix(error),
  );
  const head =
    (own || error.problems.length > 1) && !isFirst
      ? [`${locationPrefix(error)}${error.message} [${error.code}]`]
      : [];
  const problems = error.problems.map(
    (problem) => `${locationPrefix(problem)}${problem.message} [${problem.code ?? error.code}]`,
  );
  const hint = error.hint === undefined ? [] : [`hint: ${error.hint}`];
  return [...new Set([...head, ...problems, ...hint])].map((line) => `${oneLine(line)}\n`).join('');
}

const locationPrefix = ({ location }: Pick<Problem, 'location'>): string =>
  location === undefined ? 'countersign: ' : positionPrefix(location);
