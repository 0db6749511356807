// SPDX-License-Identifier: Apache-2.0
// For `countersign doctor`: lists the users and groups that `onCall` lets change a protected environment without an approval.
import { isProtected } from '../../../engine/config/delivery.ts';
import { type OnCall, onCallIn } from '../../../engine/config/on_call.ts';
import type { Project } from '../../../engine/config/project.ts';
import { type Diagnosis, diagnosesFor } from '../diagnosis.ts';

/** The entries of `onCall` that have an effect, each with its protected environment. */
export const onCallEntries = (project: Project): readonly (OnCall & { readonly environment: string })[] =>
  project.environments
    .filter(isProtected)
    .flatMap((one) => onCallIn(one, project).map((entry) => ({ ...entry, environment: one.name })));

/** One result with the people on call. Empty if the Project has none. They are no warning, because the Project names them. */
export function listOnCall(project: Project): readonly Diagnosis[] {
  const details = onCallEntries(project).flatMap(({ users = [], groups = [], may, environment }) =>
    [...users.map((user) => `user ${user}`), ...groups.map((group) => `group ${group}`)].map(
      (holder) => `${holder}, in ${environment}: ${may.join(', ')}`,
    ),
  );
  const message = 'onCall lets these act without an approval; each act is recorded, and shows as drift';
  return details.length === 0 ? [] : [{ ...diagnosesFor('on-call').ok(message), details }];
}
