// SPDX-License-Identifier: Apache-2.0
// Adds the application and the revision (`check --application`, `--revision`) to an evaluation, so that its record names them.
import { fieldOf, type JsonObject, textField } from '../manifest/index.ts';
import type { Purpose } from '../record/purpose.ts';
import type { Evaluation, Revision } from './change.ts';

export const APPLICATION = /^[A-Za-z0-9][\w./-]{0,127}$/;
export const REVISION = /^[^\p{Cc}]{1,256}$/u;
export const COMMIT = /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/;

/** The unproved facts that the caller of a check states about a change. */
export interface ChangeMetadata {
  readonly application?: string;
  readonly revision?: string;
  /** The commit of the Git checkout. An id token takes precedence. */
  readonly checkout?: string;
  /** Set if a change bundle is wanted. */
  readonly bundle?: true;
  readonly purpose?: Purpose;
}

/**
 * Adds the stated fields. A record gets them only on request, so that earlier versions of Countersign can read all other records. A set of
 * version 2 has them in its heading, which approvers sign, so its record gets no others.
 */
export function withChangeMetadata(evaluation: Evaluation, stated: ChangeMetadata): Evaluation {
  const verified = verifiedCommit(evaluation.proved?.oidc);
  const { application, revision: id } = evaluation.set.heading ?? {
    application: stated.application,
    revision: stated.revision ?? (stated.bundle && (verified ?? stated.checkout)),
  };
  const revision: Revision | undefined =
    id === undefined
      ? undefined
      : {
          system: COMMIT.test(id) ? 'git' : 'revision',
          id,
          trust: id === verified ? 'verified' : 'asserted',
        };
  const { purpose } = stated;
  return {
    ...evaluation,
    ...(application !== undefined && { application }),
    ...(revision && { revision }),
    ...(purpose && { purpose }),
  };
}

/** The commit that a verified id token names (`norm.sha`). */
export const verifiedCommit = (tokens: readonly JsonObject[] = []): string | undefined =>
  tokens.map((token) => textField(fieldOf(token, 'norm'), 'sha') ?? '').find((commit) => COMMIT.test(commit));
