// SPDX-License-Identifier: Apache-2.0
// Finds the project, the group and the team that a decision belongs to, so that the web UI can filter and count by owner.
import { type InputStore, openInputs } from '../../attest/index.ts';
import { listAt, textAt, textsAt } from '../../base/json/fields.ts';
import { metadataIn } from '../../reports/rollout/metadata.ts';
import { kindNamespaceName } from '../../reports/rollout/sighting.ts';
import type { Sources } from '../site/index.ts';

/** The subject of a job's id token: `project_path:GROUP/NAME:…` in GitLab, `repo:OWNER/NAME:…` in GitHub. */
const JOB = /^(?:project_path|repo):([^:]+)\/([^:/]+)(?::|$)/;

/** The repository of the job that asked for a decision. */
export function jobRepositoryOf(
  predicate: unknown,
): { readonly project: string; readonly group: string } | undefined {
  for (const evidence of listAt(predicate, 'evidence')) {
    // GitHub can add the numbers of owner and repository to their names.
    const subject = (textAt(evidence, 'token', 'subject') ?? '').replace(/@\d+(?=[/:]|$)/g, '');
    const [, group, name] = JOB.exec(subject) ?? [];
    if (group !== undefined) return { project: `${group}/${name}`, group };
  }
  return undefined;
}

/** The first group of each of the Project's people. */
export type Groups = ReadonlyMap<string, string>;

/** Each query of the index asks for the groups, and a Project may have thousands of people. */
const known = new WeakMap<object, Groups>();

export function groupsOf({ found }: Pick<Sources, 'found'>): Groups {
  const people = found()?.project.people ?? [];
  const groups =
    known.get(people) ??
    new Map(
      people.flatMap(({ name, groups: [first] = [] }) =>
        first === undefined ? [] : [[name, first] as const],
      ),
    );
  if (people.length > 0) known.set(people, groups);
  return groups;
}

/** The people whose first group is this one. */
export const membersOf = (groups: Groups, group: string): readonly string[] =>
  [...groups].flatMap(([person, first]) => (first === group ? [person] : []));

/** Finds the team of a decision, given the ids of the objects that it lists. */
export type FindTeam = (predicate: unknown, objects: readonly string[]) => string | undefined;

/** The first namespace of a decision's objects. A large set lists none of them, so its scope is used. */
export const firstNamespaceOf: FindTeam = (predicate, objects) =>
  objects.map((id) => kindNamespaceName(id).namespace).find((namespace) => namespace !== '') ??
  textAt(textsAt(predicate, 'scope', 'namespaces')[0]);

const TEAM_LABEL = 'team';
/** Reading the stored inputs of a larger set would hold up the web UI. */
const MOST_OBJECTS = 1_000;

/** Finds teams by their label in the stored inputs of a state folder, or else by namespace. */
export function openTeams(state: string): { readonly teamOf: FindTeam; close(): void } {
  let inputs: InputStore | undefined;
  function labelOf(digest: string | undefined, objects: readonly string[]): string | undefined {
    if (digest === undefined || objects.length > MOST_OBJECTS) return undefined;
    try {
      inputs ??= openInputs(state, { create: false });
      const metadataOf = metadataIn(inputs, TEAM_LABEL);
      return objects
        .map((object) => metadataOf({ inputs: digest, object })?.team)
        .find((team) => team !== undefined);
    } catch {
      // The inputs may be on another machine, pruned or damaged. The namespace then stands for the team, as it does without a label.
      return undefined;
    }
  }
  return {
    teamOf: (predicate, objects) =>
      labelOf(textAt(predicate, 'inputs', 'digest', 'sha256'), objects) ??
      firstNamespaceOf(predicate, objects),
    close: () => inputs?.close(),
  };
}
