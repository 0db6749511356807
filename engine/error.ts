// SPDX-License-Identifier: Apache-2.0
// The error of the engine, with its codes and the source locations that it can point to.
import { CodedError } from '../base/error.ts';

/** The codes of all errors of the engine. `cli/exit.ts` maps each code to an exit code. */
export type EngineErrorCode =
  | 'INPUT_EMPTY'
  | 'INPUT_UNREADABLE'
  | 'INPUT_SYNTAX'
  | 'INPUT_ENCODING'
  | 'INPUT_SHAPE'
  | 'INPUT_TOO_LARGE'
  | 'INPUT_TOO_DEEP'
  | 'INPUT_DUPLICATE_KEY'
  | 'INPUT_KEY'
  | 'INPUT_ALIASES'
  | 'INPUT_NUMBER'
  | 'INPUT_DUPLICATE_OBJECT'
  | 'RENDER_FAILED'
  | 'RENDER_REMOTE'
  | 'RENDER_FETCH'
  | 'RENDER_DIGEST'
  | 'RENDER_SOURCE'
  | 'RENDER_DEADLINE'
  | 'RENDER_LIMIT'
  | 'RENDER_UNSTABLE'
  | 'POLICY_UNREADABLE'
  | 'POLICY_EMPTY'
  | 'POLICY_FORMAT'
  | 'POLICY_COMPILE'
  | 'POLICY_METADATA'
  | 'POLICY_BUILTIN'
  | 'POLICY_MODULE'
  | 'POLICY_LIMIT'
  | 'POLICY_DEADLINE'
  | 'POLICY_EVALUATION'
  | 'POLICY_RESULT'
  | 'POLICY_PARAMETERS'
  | 'POLICY_DATA'
  | 'BUNDLE_ARCHIVE'
  | 'BUNDLE_ENTRY'
  | 'BUNDLE_TOO_LARGE'
  | 'BUNDLE_MANIFEST'
  | 'BUNDLE_ROOTS'
  | 'BUNDLE_SIGNATURE'
  | 'BUNDLE_UNPINNED'
  | 'BUNDLE_ROLLBACK'
  | 'BUNDLE_EXPIRED'
  | 'LOCK_SHAPE'
  | 'PROJECT_UNREADABLE'
  | 'PROJECT_SYNTAX'
  | 'PROJECT_SCHEMA'
  | 'ENVIRONMENT_UNKNOWN'
  | 'ACCEPTED_SHAPE'
  | 'CHANGE_SHAPE'
  | 'RECORD_SHAPE'
  | 'RECORD_LIST'
  | 'RECORD_TOO_LARGE'
  | 'TOOLCHAIN_DIGEST'
  | 'TOOLCHAIN_FAILED';

/** The chart value or Kustomize patch that decides a value of a rendered object. */
export interface DecidingLocation {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** The value of the chart, such as `image.tag`; absent for patches of Kustomize. */
  readonly value?: string;
}

/** A position in a file that a person wrote; `line` and `column` are 1-based. */
export interface Location {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** The template or resource file, if `file` is the output of a chart or a Kustomize folder. */
  readonly source?: string;
  /** The position in `source` that the line came from, if it is known. */
  readonly sourceLine?: number;
  readonly sourceColumn?: number;
  /** The chart value or patch that decides the value at this position, if that is known and not in `source`. */
  readonly decidedBy?: DecidingLocation;
  /** The flag that sets the value, which has no line: `--set image.tag`. */
  readonly setBy?: string;
}

/** One of several faults behind an error. `code` is the code of the tool that found it, such as OPA's `rego_type_error`. */
export interface Problem {
  readonly message: string;
  readonly code?: string;
  readonly location?: Location;
}

/** Optional details of an EngineError. */
export interface EngineErrorDetail {
  /** The part of a check that failed, such as `HelmRelease media/plex`. */
  readonly part?: string;
  readonly location?: Location;
  readonly hint?: string;
  readonly problems?: readonly Problem[];
  readonly cause?: unknown;
}

/** The input, the policy or the Project cannot be used. A denial is a value, never an EngineError. */
export class EngineError extends CodedError<EngineErrorCode> {
  override name = 'EngineError';
  declare readonly part?: string;
  readonly location?: Location;
  readonly problems: readonly Problem[];

  constructor(code: EngineErrorCode, message: string, detail: EngineErrorDetail = {}) {
    super(code, message, detail);
    this.problems = detail.problems ?? [];
    if (detail.part !== undefined) this.part = detail.part;
    if (detail.location !== undefined) this.location = detail.location;
  }
}
