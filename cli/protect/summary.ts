// SPDX-License-Identifier: Apache-2.0
// The last lines of `protect`: who approves and who asks, what to set up elsewhere, and the command to run next.

import { shellWord } from '../../base/escape/shell.ts';
import { plural } from '../../base/text.ts';
import { requiredRules } from '../../engine/approvals/lifts.ts';
import { peopleAmong } from '../../engine/config/deployers.ts';
import { isAmong } from '../../engine/config/people.ts';
import type { Environment } from '../../engine/config/project.ts';
import { serverFor } from '../../engine/config/server.ts';
import { approversGroup, type Settings } from './roles.ts';

/** The people and the provider's groups behind a list of names. */
function holders({ people = [], login }: Settings, from: readonly string[]): readonly string[] {
  const groups = Object.entries(login?.groups?.map ?? {}).filter(([, ours]) =>
    ours.some((one) => from.includes(one)),
  );
  return [
    ...people.filter((one) => isAmong(one, from)).map(({ name }) => name),
    ...groups.map(([theirs]) => `members of ${theirs}`),
  ];
}

export function summaryLines(settings: Settings, environment: Environment): readonly string[] {
  const { name, namespaces = [], approvals = [], deployers = [] } = environment;
  const need = requiredRules(approvals).reduce((sum, { count }) => sum + count, 0);
  const jobs = deployers.filter((one) => typeof one !== 'string');
  const askers = [
    ...holders(settings, peopleAmong(deployers)),
    ...jobs.map(({ project }) => `jobs of ${project}`),
  ];
  const issuers = (settings.issuers ?? []).filter((one) => jobs.some(({ issuer }) => issuer === one.name));
  return [
    `environment ${name} (${namespaces.join(', ')}): each change needs ${plural(need, 'approval')}`,
    `  approvers  ${holders(settings, [approversGroup(environment)]).join(', ')}`,
    `  deployers  ${askers.join(', ')}`,
    ...issuers.map(
      ({ issuer, audience }) => `  jobs of ${issuer} need an id token with the audience ${audience}`,
    ),
  ];
}

/** @param file the value of `--project` */
export function nextLine(settings: Settings, environment: Environment, file: string | undefined): string {
  const command = `countersign install${file === undefined ? '' : ` --project ${shellWord(file)}`}`;
  return serverFor(settings, environment) === undefined
    ? `next: ${command} --image IMAGE    # or --local, for a cluster such as kind`
    : `next: ${command}    # puts this Project in force`;
}
