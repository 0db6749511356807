// SPDX-License-Identifier: Apache-2.0
// Drafts the statements that people sign: approvals, rejections, waivers, break-glass and revocations. A draft's `checkSigner` refuses a
// person whose signature would not count.

import {
  type AnySignedStatement,
  environmentDigest,
  isWaivable,
  lengthFault,
  type Predicates,
  type SignedOf,
  scopeDigest,
} from '../../engine/approvals/index.ts';
import type { ApprovedOutline } from '../../engine/approvals/outline.ts';
import { isSignerAmong, type Signer } from '../../engine/approvals/signers.ts';
import { settingsDigestOf } from '../../engine/config/binding.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import type { Severity } from '../../engine/index.ts';
import { UsageError } from '../usage.ts';
import type { Draft } from './draft.ts';

/** The Project, environment and time that a statement is made for. */
export interface DraftContext {
  readonly project: Project;
  readonly environment: Environment;
  readonly now: Date;
}

/** How long the approval of a set lasts unless its signer says otherwise. */
export const APPROVAL_DAYS = 7;
const FOR_EVER = '9999-12-31T23:59:59Z';

interface ApprovalExtras {
  readonly expires?: string | undefined;
  readonly comment?: string | undefined;
}

/** Returns a check that the signer is among the people or groups of `from`. */
function onlyFrom(from: readonly string[], what: string, { project, environment }: DraftContext) {
  return (signer: Signer): void => {
    if (isSignerAmong(signer, project.people ?? [], from)) return;
    throw new UsageError(
      `${signer.person} may not ${what} for ${JSON.stringify(environment.name)}`,
      from.length === 0 ? 'the Project allows nobody to do this' : `these may: ${from.join(', ')}`,
    );
  };
}

function onlyRole(role: string, verb: string, context: DraftContext) {
  const from = context.environment.approvals?.find((rule) => rule.role === role)?.from ?? [];
  return onlyFrom(from, `${verb} as ${JSON.stringify(role)}`, context);
}

/** The predicate of an approval. `end` is its expiry if the signer chose none. */
const approving = (
  role: string,
  end: string,
  { expires = end, comment }: ApprovalExtras,
  context: DraftContext,
) => ({
  environment: context.environment.name,
  role,
  projectDigest: { sha256: context.project.digest },
  time: context.now.toISOString(),
  expires,
  ...(comment === undefined ? {} : { comment }),
});

/**
 * The fields that bind the approval of a set to its environment instead of the whole Project. `policiesDigest` comes from the evaluation
 * that the approver saw. The record of an earlier version has none, and its pipeline would refuse these fields.
 */
export function bindingFields(
  policiesDigest: string | undefined,
  { project, environment }: Pick<DraftContext, 'project' | 'environment'>,
): Pick<Predicates['approval'], 'settingsDigest' | 'policiesDigest'> {
  const settingsDigest = settingsDigestOf(project, environment.name);
  if (settingsDigest === undefined || policiesDigest === undefined) return {};
  return { settingsDigest: { sha256: settingsDigest }, policiesDigest: { sha256: policiesDigest } };
}

/** The approval of a set. `set` is its digest in hex: the SHA-256 of `set.txt`, which lists its objects. */
export function approvalDraft(
  {
    set,
    role,
    outline,
    policiesDigest,
    ...parts
  }: ApprovalExtras & {
    readonly policiesDigest: string | undefined;
    readonly set: string;
    readonly role: string;
    readonly outline?: ApprovedOutline | undefined;
  },
  context: DraftContext,
): Draft<'approval'> {
  const end = new Date(context.now.getTime() + APPROVAL_DAYS * 86_400_000).toISOString();
  return {
    kind: 'approval',
    subject: [{ name: 'set.txt', digest: { sha256: set } }],
    predicate: {
      ...approving(role, end, parts, context),
      ...bindingFields(policiesDigest, context),
      ...(outline && { outline }),
    },
    checkSigner: onlyRole(role, 'approve', context),
  };
}

/** The rejection of a set. @throws {UsageError} if the reason is blank */
export function rejectionDraft(
  {
    set,
    role,
    reason,
    outline,
  }: {
    readonly set: string;
    readonly role: string;
    readonly reason: string;
    readonly outline?: ApprovedOutline | undefined;
  },
  context: DraftContext,
): Draft<'rejection'> {
  if (reason.trim() === '')
    throw new UsageError('a rejection requires a reason', 'say what the requester must change');
  return {
    kind: 'rejection',
    subject: [{ name: 'set.txt', digest: { sha256: set } }],
    predicate: {
      environment: context.environment.name,
      role,
      reason,
      time: context.now.toISOString(),
      ...(outline && { outline }),
    },
    checkSigner: onlyRole(role, 'reject', context),
  };
}

/**
 * The role in which a second person approves each kind of statement. A waiver lifts one rule for one object, a break-glass lets denied
 * changes through in an incident, and a release lock freezes images and objects.
 */
export const SECOND_ROLES = { waiver: 'waiver', 'break-glass': 'review', 'release-lock': 'lock' } as const;

/** Drafts a second person's approval of a waiver, break-glass or lock. By default it ends with the waiver, or else never. */
export function secondDraft(
  target: SignedOf<'waiver'> | SignedOf<'break-glass'> | SignedOf<'release-lock'>,
  parts: ApprovalExtras,
  context: DraftContext,
): Draft<'approval'> {
  const end = target.kind === 'waiver' ? target.statement.predicate.expires : FOR_EVER;
  return {
    kind: 'approval',
    subject: [{ name: target.kind, digest: { sha256: target.id } }],
    predicate: approving(SECOND_ROLES[target.kind], end, parts, context),
    checkSigner: (signer) => {
      if (signer.person === target.person)
        throw new UsageError(`${signer.person} has already signed it`, 'another person must approve it');
      if (target.kind === 'waiver')
        onlyFrom(context.project.waivers?.from ?? [], 'approve waivers', context)(signer);
    },
  };
}

/**
 * The request for a waiver, which excuses a finding for a limited time.
 * @param severity the severity of the finding, which limits how long the waiver may last. The default allows the longest time
 * @throws {UsageError} if the rule cannot be waived, or not for so long
 */
export function waiverDraft(
  parts: Omit<Predicates['waiver'], 'environment' | 'notBefore'>,
  { project, environment, now }: DraftContext,
  severity: Severity = 'low',
): Draft<'waiver'> {
  const predicate = { environment: environment.name, ...parts, notBefore: now.toISOString() };
  if (!isWaivable(parts.rule))
    throw new UsageError(`rule ${JSON.stringify(parts.rule)} cannot be waived`, 'fix what the rule found');
  const fault = lengthFault(predicate, severity, project.waivers?.longestDays ?? {});
  if (fault !== undefined) throw new UsageError(fault, 'choose an earlier end with --expires');
  return {
    kind: 'waiver',
    subject: [{ name: 'waiver.txt', digest: { sha256: scopeDigest(predicate) } }],
    predicate,
  };
}

export function revocationDraft(
  target: AnySignedStatement,
  reason: string,
  { environment, now }: DraftContext,
): Draft<'revocation'> {
  const statementType = target.statement.predicateType;
  return {
    kind: 'revocation',
    subject: [{ name: target.kind, digest: { sha256: target.id } }],
    predicate: { environment: environment.name, statementType, reason, time: now.toISOString() },
    checkSigner: ({ how, person }) => {
      // `forge` marks a statement that a CI job imported from GitLab or GitHub.
      if (how === 'forge' && target.how !== 'forge')
        throw new UsageError(`${person} may revoke only imported approvals`, 'sign with the key of a person');
      if (target.kind === 'rejection' && person !== target.person)
        throw new UsageError(
          `${person} may not revoke the rejection of ${target.person}`,
          `ask ${target.person} to revoke it, or change the objects`,
        );
    },
  };
}

/** The revocation of a set, with its records and approvals. `set` and `record` are digests in hex. */
export const setRevocationDraft = (
  {
    set,
    record,
    reason,
  }: { readonly set: string; readonly record?: string | undefined; readonly reason: string },
  { environment, now }: DraftContext,
): Draft<'set-revocation'> => ({
  kind: 'set-revocation',
  subject: [{ name: 'set.txt', digest: { sha256: set } }],
  predicate: {
    environment: environment.name,
    reason,
    time: now.toISOString(),
    ...(record === undefined ? {} : { record: { sha256: record } }),
  },
});

/** The longest break-glass, unless the environment says otherwise. */
export const BREAK_GLASS_HOURS = 4;

/** A break-glass for some users, or without any for everybody. @throws {UsageError} if a user is not an exact name */
export function breakGlassDraft(
  {
    incident,
    until,
    reason,
    users: named,
  }: {
    readonly incident: string;
    readonly until: string;
    readonly reason: string | undefined;
    readonly users: readonly string[];
  },
  context: DraftContext,
): Draft<'break-glass'> {
  const { name, breakGlass } = context.environment;
  const users = [...new Set(named)].sort();
  const inexact = users.find((user) => user === '' || user.includes('*'));
  if (inexact !== undefined)
    throw new UsageError(
      `--user ${JSON.stringify(inexact)} must be the exact name of a user`,
      'kubectl auth whoami prints your name; repeat --user for each user',
    );
  return {
    kind: 'break-glass',
    subject: [{ name: 'environment.txt', digest: { sha256: environmentDigest(name) } }],
    predicate: {
      environment: name,
      incident,
      ...(users.length === 0 ? {} : { users }),
      time: context.now.toISOString(),
      until,
      ...(reason === undefined ? {} : { reason }),
    },
    checkSigner: onlyFrom(breakGlass?.from ?? [], 'use break-glass', context),
  };
}
