// SPDX-License-Identifier: Apache-2.0
// The result of one check of `countersign doctor`, and the helpers with which all checks build their results.

import { firstFew } from '../../base/text.ts';
import { ClusterError } from '../../kube/error.ts';

export type DiagnosisSubject =
  | 'project'
  | 'policies'
  | 'exemptions'
  | 'enforce'
  | 'cluster'
  | 'registration'
  | 'ca'
  | 'key'
  | 'rules'
  | 'reachable'
  | 'namespaces'
  | 'replicas'
  | 'volumes'
  | 'database'
  | 'dependencies'
  | 'other-webhooks'
  | 'require'
  | 'freezes'
  | 'enrolment'
  | 'sources'
  | 'notifications'
  | 'reading'
  | 'timeline'
  | 'bootstrap'
  | 'administrators'
  | 'impersonation'
  | 'admission'
  | 'server'
  | 'exempt'
  | 'accounts'
  | 'escalation'
  | 'kubelets'
  | 'exec'
  | 'certificates'
  | 'placement'
  | 'on-call'
  | 'mutation'
  | 'custom-kinds'
  | 'cluster-scoped';

/** One result of an examination. `unknown` means that the subject could not be examined. */
export interface Diagnosis {
  readonly subject: DiagnosisSubject;
  readonly result: 'ok' | 'warn' | 'fail' | 'unknown';
  readonly message: string;
  /** The action that fixes the problem. Absent for `ok`. */
  readonly hint?: string;
  /** A complete list that belongs to the message, or lines to paste. */
  readonly details?: readonly string[];
}

/** Makes the results about one subject. */
export const diagnosesFor = (subject: DiagnosisSubject) => ({
  ok: (message: string): Diagnosis => ({ subject, result: 'ok', message }),
  warn: (message: string, hint: string): Diagnosis => ({ subject, result: 'warn', message, hint }),
  fail: (message: string, hint: string): Diagnosis => ({ subject, result: 'fail', message, hint }),
  unknown: (message: string, hint: string): Diagnosis => ({ subject, result: 'unknown', message, hint }),
});

/** Runs a check. If a request to the API server fails or is forbidden, the result is `unknown`. */
export async function tryExamine(
  subject: DiagnosisSubject,
  examine: () => Promise<readonly Diagnosis[]>,
): Promise<readonly Diagnosis[]> {
  try {
    return await examine();
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    const hint =
      error.code === 'CLUSTER_REFUSED'
        ? 'run this as a user with the rights that docs/operate/recovery.md lists'
        : error.hint;
    return [diagnosesFor(subject).unknown(error.message, hint ?? 'try again')];
  }
}

const MOST_NAMES = 8;

/** Names for a message: the first few, and how many follow. */
export const shortList = (names: readonly string[]): string =>
  firstFew([...new Set(names)].sort(), MOST_NAMES);

/** The advice for a namespace on which the webhook depends. */
export const exemptHint = (namespace: string): string =>
  `start the server with --exempt-namespace ${namespace} (exemptNamespaces in the chart), and let only administrators write there`;
