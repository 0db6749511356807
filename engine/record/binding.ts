// SPDX-License-Identifier: Apache-2.0
// Compares the Project of a record with another version of it. The record of a check in an environment with approvals or protection binds
// only that environment's settings. Every other record binds the whole Project.
import { credentialsDigest, digestOfAll, peopleOfCheck, settingsDigestOf } from '../config/binding.ts';
import type { Project } from '../config/project.ts';
import type { DecisionPredicate } from './predicate.ts';

/** A check lists the CustomResourceDefinitions that it has read as a policy of this name. They contain no rules. */
export const DEFINITIONS = 'crds';

/** Whether a record was decided under this Project, or under one with the same settings for the record's environment. */
export const hasSameSettings = (
  { projectDigest, settingsDigest, scope }: DecisionPredicate,
  project: Project,
): boolean =>
  settingsDigest === undefined
    ? projectDigest?.sha256 === project.digest
    : settingsDigest.sha256 === settingsDigestOf(project, scope.environment);

/**
 * Whether the check knew its approvers and its requester by the keys and logins that this Project gives them. Otherwise a requester could list their own
 * login under another person in a branch, and then approve their own change.
 */
export function hasSameApprovers(
  { projectDigest, approversDigest, approvalRule, requester }: DecisionPredicate,
  project: Project,
): boolean {
  const people = peopleOfCheck(approvalRule?.got, requester);
  if (people.length === 0 || projectDigest?.sha256 === project.digest) return true;
  return approversDigest?.sha256 === digestOfAll(people.map((name) => credentialsDigest(project, name)));
}

/**
 * The digest of the Project's policies that a record was decided under. A record for an earlier countersign does not state it. It is then
 * computed from the record's policies, without the definitions of custom kinds and without the packs, whose revision is the engine's version.
 */
export function policiesDigestOf({ policiesDigest, policies, engine }: DecisionPredicate): string {
  const own = policies.filter(({ name, revision }) => name !== DEFINITIONS && revision !== engine.version);
  return policiesDigest?.sha256 ?? digestOfAll(own.map(({ content, digest }) => (content ?? digest).sha256));
}
