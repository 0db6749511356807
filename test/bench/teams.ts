// SPDX-License-Identifier: Apache-2.0
// How long a Project with many teams takes to load, from its files to its digests. Each team has three environments, a file and two people.
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import { spreadOf, spreadText, tableText } from './statistics.ts';

/** The number of teams, and the target in milliseconds. */
const SIZES = [
  [200, 300],
  [2000, 3000],
] as const;

function sshKeyOf(name: string): string {
  const head = Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0\x20');
  return `ssh-ed25519 ${Buffer.concat([head, hash('sha256', name, 'buffer')]).toString('base64')}`;
}

const person = (name: string, group: string): string =>
  `  - {name: ${name}, groups: [${group}], ssh: [${sshKeyOf(name)}]}`;

const mainText = (teams: readonly string[]): string => `apiVersion: countersign.dev/v1alpha1
kind: Project
include:
  - files: teams/*.yaml
    teams: [${teams.join(', ')}]
    notify: [COUNTERSIGN_NOTIFY_$TEAM_*]
people:
${[person('boss', 'managers'), ...teams.flatMap((team) => [person(`${team}-ann`, team), person(`${team}-bob`, team)])].join('\n')}
environments:
  - {name: $team/development, tier: development, namespaces: [$team-dev-*]}
  - {name: $team/staging, tier: staging, namespaces: [$team-staging], require: [policy, record]}
  - {name: $team/production, tier: production, namespaces: [$team], require: [policy, record]}
minimums:
  - match: {}
    packs: [{name: pss-baseline}]
  - match: {tier: production}
    packs: [{name: pss-restricted}]
    promotion:
      from: [staging]
      soak: 2h
      metrics:
        - {name: errors, prometheus: "https://prometheus.shop.example", query: 'errors{job="$workload"}', below: 5}
    freezes:
      - {reason: weekend, start: "0 16 * * 5", end: "0 8 * * 1", timeZone: Europe/Berlin}
    approvals:
      - {role: release, count: 1, from: [managers], lifts: [freezes, promotion]}
`;

const teamText = (team: string): string => `environments:
  - name: ${team}/staging
    paths: [apps/${team}]
    deployers: [${team}]
  - name: ${team}/production
    paths: [apps/${team}]
    deployers: [${team}]
    promotion: {soak: 4h}
    approvals: [{role: lead, count: 1, from: [${team}]}]
    notify: [{to: slack, url: COUNTERSIGN_NOTIFY_${team.toUpperCase()}_SLACK, when: [denied]}]
`;

/** Writes the Project, and returns the path of its main file. */
function writeOrganisation(folder: string, count: number): string {
  const teams = Array.from({ length: count }, (_, index) => `team${index}`);
  mkdirSync(join(folder, 'teams'), { recursive: true });
  for (const team of teams) writeFileSync(join(folder, 'teams', `${team}.yaml`), teamText(team));
  writeFileSync(join(folder, 'countersign.yaml'), mainText(teams));
  return join(folder, 'countersign.yaml');
}

/** Each run starts a new process and loads twice. The first load stands for a command, and the second for a server's refresh. */
export function benchTeams(directory: string, runs: number): string {
  const rows = SIZES.map(([count, target]) => {
    const file = writeOrganisation(join(directory, `teams-${count}`), count);
    const times = Array.from({ length: runs }, () =>
      execFileSync(process.execPath, [import.meta.filename, file], { encoding: 'utf8' })
        .split(' ')
        .map(Number),
    );
    const column = (index: number): string => spreadText(spreadOf(times.map((one) => one[index] ?? 0)), 0);
    return [String(count * 3), column(0), column(1), column(2), String(target)];
  });
  return tableText([
    ['environments', 'first load, ms', 'its CPU time, ms', 'second load, ms', 'target, ms'],
    ...rows,
  ]);
}

if (import.meta.main) {
  const reader = openYamlReader(findInstallation().toolchain);
  const load = (): readonly number[] => {
    const [began, used] = [performance.now(), process.threadCpuUsage()];
    findProject(process.argv[2], reader);
    const { user, system } = process.threadCpuUsage(used);
    return [performance.now() - began, (user + system) / 1000];
  };
  process.stdout.write([...load(), load()[0]].join(' '));
}
