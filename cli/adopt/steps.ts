// SPDX-License-Identifier: Apache-2.0
// For `adopt`, which writes a cluster's running objects to files: formats the next steps that turn these files into the first approved set.

import { shellWord } from '../../base/escape/shell.ts';
import { requiredRules } from '../../engine/approvals/lifts.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { serverFor } from '../../engine/config/server.ts';
import { ADOPTED } from '../../engine/delivery/situation.ts';

export interface NextStepsOptions {
  readonly project: Project;
  /** The value of `--project`. */
  readonly projectFile: string | undefined;
  readonly environment: Environment;
  readonly folder: string;
}

/**
 * Numbers the steps: review and deploy. Without a server they are: review, protect the environment, approve, check and sign, publish.
 * The commands name `folder/*.yaml`, because in a whole folder `check` would render the Flux and Argo CD objects.
 */
export function adoptionSteps({ project, projectFile, environment, folder }: NextStepsOptions): string {
  const own = projectFile === undefined ? '' : ` --project ${shellWord(projectFile)}`;
  const objects = `${shellWord(folder)}/*.yaml --env ${shellWord(environment.name)}${own}`;
  const [record, bundle] = [shellWord(`${folder}.record.json`), shellWord(`${folder}.change`)];
  const rules = requiredRules(environment.approvals);
  const target = (project.recordSources ?? []).length > 0 ? '' : ' oci://REGISTRY/REPOSITORY';
  // Approvals and records are bound to the Project, so it must be changed first.
  const protect = `add to environment ${JSON.stringify(environment.name)} in the Project: require: [policy, record], enforceRecord: warn`;
  const review = `review ${folder}/, and remove what should not run`;
  if (isProtected(environment) && serverFor(project, environment) !== undefined)
    return numbered([
      `${review} and what you will deploy from its own manifests`,
      `ask for the approvals; what runs stays as it is:\n     countersign deploy ${objects} --application ${ADOPTED}`,
    ]);
  return numbered([
    review,
    ...(isProtected(environment) ? [] : [protect]),
    ...rules.map(
      ({ role, count, from }) =>
        `${count} of ${from.join(', ')} ${count === 1 ? 'approves' : 'approve'}:\n     countersign approve ${objects} --application ${ADOPTED}${rules.length > 1 ? ` --role ${shellWord(role)}` : ''} --key KEY`,
    ),
    `check and sign:\n     countersign check ${objects} --application ${ADOPTED} --record ${record} --bundle ${bundle} --key KEY`,
    `publish, which brings the set into force:\n     countersign publish ${bundle}${target}${own}`,
  ]);
}

const numbered = (steps: readonly string[]): string =>
  `next:\n${steps.map((step, index) => `  ${index + 1}. ${step}\n`).join('')}`;
