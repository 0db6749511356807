// SPDX-License-Identifier: Apache-2.0
// Compares the Project of a record with another version of it. The record of a check in an environment with approvals or protection binds
// only that environment's settings. Every other record binds the whole Project.
import { credentialsDigest, digestOfAll, settingsDigestOf } from '../config/binding.ts';
import type { Project } from '../config/project.ts';
import type { DecisionPredicate } from './predicate.ts';

/** Whether a record was decided under this Project, or under one with the same settings for the record's environment. */
export const hasSameSettings = (
  { projectDigest, settingsDigest, scope }: DecisionPredicate,
  project: Project,
): boolean =>
  settingsDigest === undefined
    ? projectDigest?.sha256 === project.digest
    : settingsDigest.sha256 === settingsDigestOf(project, scope.environment);

/**
 * Whether the check knew its approvers by the keys and logins that this Project gives them. Otherwise a requester could list their own
 * login under another person in a branch, and then approve their own change.
 */
export function hasSameApprovers(
  { projectDigest, approversDigest, approvalRule }: DecisionPredicate,
  project: Project,
): boolean {
  const people = (approvalRule?.got ?? []).map(({ person }) => person);
  if (people.length === 0 || projectDigest?.sha256 === project.digest) return true;
  return approversDigest?.sha256 === digestOfAll(people.map((name) => credentialsDigest(project, name)));
}
