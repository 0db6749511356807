// SPDX-License-Identifier: Apache-2.0
// The statements that the webhook signs about drift: objects of a protected environment that differ from the approved sets in force.
// `drift/v1` says when drift begins and ends. `comparison/v1` gives the result of comparing everything, such as after a coverage gap.
// All times are RFC 3339 in UTC.
import type { AppliedPredicate } from '../timeline/applied.ts';

export const DRIFT_TYPE = 'https://countersign.dev/attestation/drift/v1';
export const COMPARISON_TYPE = 'https://countersign.dev/attestation/comparison/v1';

export const DRIFT_KINDS = ['changed', 'missing', 'unapproved'] as const;

/** The person who changed an object without an approval, and the exception that allowed it. */
export interface Override {
  readonly user: string;
  readonly under: 'on-call' | 'break-glass';
}

/** One object that differs from what is approved. It holds no value of the object. */
export interface Drift {
  /** `<group>/<Kind>/<namespace>/<name>`. */
  readonly id: string;
  readonly kind: (typeof DRIFT_KINDS)[number];
  /** When the object began to differ, as far as the server knows. */
  readonly since: string;
  /** The JSON pointers that differ, at most 20. Empty unless the object is `changed`. */
  readonly paths: readonly string[];
  /** The field manager that wrote the object last. The writer chooses this name, so it proves nothing. */
  readonly manager?: string;
  /** The digest of the set that decides the object. */
  readonly set?: string;
  readonly by?: Override;
}

type Scope = Pick<AppliedPredicate, 'environment' | 'cluster' | 'time'>;

/** The predicate of `drift/v1`. An entry of `began` replaces an earlier one with the same id. */
export interface DriftPredicate extends Scope {
  readonly began: readonly Drift[];
  readonly ended: readonly Pick<Drift, 'id' | 'since'>[];
}

/** A resource that the server cannot list and watch. `namespace` is absent for objects without one. */
export interface UnreadableResource {
  readonly group: string;
  readonly resource: string;
  readonly namespace?: string;
  /** `forbidden`: the server lacks the right. `unavailable`: the API server fails. */
  readonly why: 'forbidden' | 'unavailable';
}

/** The result of comparing all objects of an environment with the sets in force. */
export interface Comparison {
  /** `same`: nothing differed. `differs`: there is drift. `unknown`: no drift was found, but something could not be read. */
  readonly result: 'same' | 'differs' | 'unknown';
  /** The coverage gap after which the server compared. Absent after a start, or when `unreadable` has changed. */
  readonly gap?: { readonly from: string; readonly to: string };
  /** `objects` were compared. `secrets` are approved, and never read. The lists below have at most 100 entries each. */
  readonly counts: { readonly [what in 'objects' | 'drift' | 'unreadable' | 'secrets']: number } & {
    /** The approved objects that cannot be read, or whose change bundle is in no record source any more. */
    readonly uncompared?: number;
  };
  readonly drift: readonly string[];
  readonly unreadable: readonly UnreadableResource[];
  /** Further resources, which no set names and the server may not list. Unapproved objects of these cannot be found. */
  readonly unsearched?: readonly string[];
}

/** The predicate of `comparison/v1`. A server without a connection to its cluster signs none. */
export interface ComparisonPredicate extends Scope, Comparison {}
