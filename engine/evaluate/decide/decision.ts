// SPDX-License-Identifier: Apache-2.0
// The Decision: the verdict about a change, with its findings. Every verdict of Countersign is computed here.
import { compareFindings, type Finding } from './finding.ts';
import type { Parts } from './parts.ts';

export type Verdict = 'allow' | 'deny' | 'error';
export type Phase = 'check' | 'admission' | 'audit';
export type Operation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

/** A policy that was evaluated, as a Decision lists it. Digests are SHA-256 in lower-case hex. */
export interface PolicyReference {
  readonly name: string;
  readonly revision: string;
  /** Digest of the module and data that were evaluated. */
  readonly digest: string;
  /** Digest of the sources that the policy was compiled from. */
  readonly sources: string;
  /** Only in environments with approvals or protection: a digest of rules, parameters and data that is the same on every machine. */
  readonly content?: string;
}

/** A verdict with its findings and everything that was evaluated. Digests are SHA-256 in lower-case hex, and `time` is RFC 3339 in UTC. */
export interface Decision {
  readonly apiVersion: 'countersign.dev/v1alpha1';
  readonly kind: 'Decision';
  /** UUIDv7. */
  readonly id: string;
  readonly phase: Phase;
  readonly operations: readonly Operation[];
  readonly verdict: Verdict;
  /** Whether the verdict takes effect. The evaluator always sets it to true. */
  readonly enforced: boolean;
  /** Set if an allow depends on a waiver or a break-glass. Absent if the rules alone allow, and if the verdict is not allow. */
  readonly basis?: 'waiver' | 'break-glass';
  readonly findings: readonly Finding[];
  /** For each rule, how many objects passed it. */
  readonly passed: Readonly<Record<string, number>>;
  readonly evaluated: { readonly objects: number; readonly rules: number };
  /** In a check that rendered a folder or left something out: how many of its parts were checked. */
  readonly parts?: Parts;
  readonly policies: readonly PolicyReference[];
  readonly environment?: string;
  readonly inputDigest: string;
  readonly setDigest: string;
  readonly projectDigest?: string;
  /** Digest of the trusted keys, identities, logs, issuers and trusted root. Absent if no signature or token was verified. */
  readonly trustDigest?: string;
  readonly contextDigest: string;
  readonly time: string;
}

/**
 * Computes the verdict. One error makes it an error, and otherwise one denial makes it a deny.
 * The default is deny, and an allow must be earned: if nothing was evaluated, the verdict is an error.
 */
export function verdictOf(findings: readonly Finding[], evaluated: Decision['evaluated']): Verdict {
  if (evaluated.objects === 0 || evaluated.rules === 0) return 'error';
  if (findings.some((finding) => finding.result === 'error')) return 'error';
  return findings.every((finding) => finding.result === 'warn' || finding.result === 'skip')
    ? 'allow'
    : 'deny';
}

/** The parts of a Decision after all rules were evaluated. */
export interface DecisionFields
  extends Omit<Decision, 'apiVersion' | 'kind' | 'verdict' | 'basis' | 'findings'> {
  readonly findings: readonly Finding[];
}

/** Makes a Decision. The order of findings, the verdict and its basis are always computed here, even if `parts` already has them. */
export function decide(parts: DecisionFields): Decision {
  const findings = [...parts.findings].sort(compareFindings);
  const verdict = verdictOf(findings, parts.evaluated);
  const { basis: _before, ...rest }: DecisionFields & Pick<Decision, 'basis'> = parts;
  const basis = verdict === 'allow' ? basisOf(findings) : undefined;
  return {
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'Decision',
    ...rest,
    verdict,
    ...(basis === undefined ? {} : { basis }),
    findings,
  };
}

/**
 * The basis of an allow. A break-glass turns a denial into a warning, and a waiver skips it; both leave the id of their
 * statement.
 */
function basisOf(findings: readonly Finding[]): Decision['basis'] {
  const signed = findings.filter(({ waiver }) => waiver !== undefined);
  if (signed.some(({ result }) => result === 'warn')) return 'break-glass';
  return signed.length > 0 ? 'waiver' : undefined;
}
