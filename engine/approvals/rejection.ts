// SPDX-License-Identifier: Apache-2.0
// A rejection is a signed veto: it denies one set of objects in one environment, despite any approvals, until its signer revokes it. Unlike
// an approval, it also counts from the requester or an author. Otherwise naming somebody with the unproved `--author` would void their
// veto.
import type { Person } from '../config/people.ts';
import type { Environment } from '../config/project.ts';
import { isLarge, type ListedObjects, type RecordedSet } from '../record/listing.ts';
import { type ApprovedOutline, isSameChange } from './outline.ts';
import { isSignerAmong, type Signer } from './signers.ts';

/** A rejection in force, as plain values. */
export interface Rejection {
  /** The id of the rejection's statement. */
  readonly id: string;
  readonly person: string;
  readonly how: 'key' | 'login' | 'forge';
  readonly role: string;
  /** SHA-256 (hex) of the rejected set. */
  readonly digest: string;
  /** Only for a set of version 2. */
  readonly outline?: ApprovedOutline;
  readonly reason: string;
  /** RFC 3339 in UTC. */
  readonly time: string;
}

/** The rule of findings about a rejected set. */
export const REJECTED_RULE = 'approval.rejected';

/** Why a person may neither approve nor reject in a role; undefined if they may. */
export function roleFault(
  { role, ...signer }: Signer & Pick<Rejection, 'role'>,
  { approvals = [] }: Pick<Environment, 'approvals'>,
  people: readonly Person[],
): string | undefined {
  const from = approvals.find((rule) => rule.role === role)?.from ?? [];
  return isSignerAmong(signer, people, from)
    ? undefined
    : `${signer.person} does not have the role ${JSON.stringify(role)}`;
}

type WithRejections = { readonly rejections?: readonly Rejection[] } | undefined;

/** The rejections of a set. With its objects (`listed`), also those under another heading: a new commit must not lift a veto. */
export const rejectionsOfSet = (
  duty: WithRejections,
  set: string,
  listed?: ListedObjects,
): readonly Rejection[] =>
  (duty?.rejections ?? []).filter(
    ({ digest, outline }) =>
      digest === set || (outline !== undefined && listed !== undefined && isSameChange(outline, listed)),
  );

/** The rejections of the set of a record. A large record lacks its objects, so only its digest is compared. */
export const rejectionsOfRecord = (duty: WithRejections, set: RecordedSet): readonly Rejection[] =>
  rejectionsOfSet(duty, set.digest.sha256, isLarge(set) ? undefined : set);

/** Names the signer and the reason. `what` stands for the set. */
export const rejectedText = ({ person, role, time, reason }: Rejection, what: string): string =>
  `${person} rejected ${what} as ${JSON.stringify(role)} at ${time}: ${JSON.stringify(reason)}`;

export const rejectionRemedy = ({ person }: Rejection): string =>
  `change the objects, or ask ${person} to revoke the rejection with countersign revoke`;
