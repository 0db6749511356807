// SPDX-License-Identifier: Apache-2.0
// The key `people[].ssh` of the Project. A person's roles decide what their SSH keys may sign, and in which environments.
import { isSshKeyLine, parseSshKey, type SshKey } from '../../attest/ssh/index.ts';
import type { KeyUse } from '../../attest/trust/index.ts';
import { messageOf } from '../../base/error.ts';
import { textField } from '../manifest/index.ts';
import { peopleAmong } from './deployers.ts';
import { type PeopleSettings, type Person, personOfKey } from './people.ts';
import type { SchemaFault } from './schema.ts';
import type { Environment } from './sections.ts';

/** The sections of a Project that give people roles. */
interface RoleSettings extends PeopleSettings {
  readonly environments: readonly Environment[];
}

const parsed = new WeakMap<readonly string[], SshKey[]>();

/** One key of a person's list. It is parsed once for the validation and the expansion, because a Project may have thousands. */
function keyAt(lines: readonly string[], index: number): SshKey {
  const keys = parsed.get(lines) ?? [];
  parsed.set(lines, keys);
  keys[index] ??= parseSshKey(lines[index] ?? '');
  return keys[index];
}

/** For each environment, in their order: its entry and its minimums in the main file. */
export type GivenRoles = readonly (readonly Partial<Environment>[])[];

/** The people and groups that an environment gives a role. */
export const namedIn = ({
  approvals = [],
  breakGlass,
  reinstate,
  deployers,
}: Partial<Environment>): readonly string[] => [
  ...[...approvals, breakGlass, reinstate].flatMap((rule) => rule?.from ?? []),
  ...peopleAmong(deployers),
];

/** The people and groups that need each use in one environment. A deployer asks for waivers, and somebody else grants them. */
function holdersIn(
  { waivers }: RoleSettings,
  environment: Environment,
  {
    anywhere,
    given,
  }: { readonly anywhere: ReadonlySet<string>; readonly given: readonly Partial<Environment>[] },
): readonly (readonly [KeyUse, readonly string[]])[] {
  const { approvals = [], breakGlass, reinstate, deployers } = environment;
  const approvers = approvals.flatMap(({ from }) => from);
  // An entry of `waivers.from` with a role in some environments holds only there, so the approvers of staging get no say in production.
  // Any other entry, such as a security team, holds everywhere.
  const granting = waivers?.from.filter((name) => !anywhere.has(name) || namedIn(environment).includes(name));
  return [
    ['approval', [...approvers, ...(reinstate?.from ?? [])]],
    ['waiver', granting ? [...granting, ...peopleAmong(deployers)] : []],
    ['break-glass', breakGlass?.from ?? []],
    ['lock', given.flatMap((one) => one.approvals ?? []).flatMap(({ from }) => from)],
  ];
}

/** The uses that somebody needs in one environment. */
interface Role {
  readonly name: string;
  readonly uses: readonly KeyUse[];
}

const USES: readonly KeyUse[] = ['approval', 'waiver', 'break-glass', 'lock'];

/** Returns a function that gives a person's roles. It looks them up by the person's names, so a team's people cost nothing elsewhere. */
function rolesIn(project: RoleSettings, given: GivenRoles): (person: Person) => readonly Role[] {
  const anywhere = new Set(given.flat().flatMap(namedIn));
  const grants = project.environments.flatMap((environment, place) =>
    holdersIn(project, environment, { anywhere, given: given[place] ?? [] }).flatMap(([use, from]) =>
      from.map((who) => ({ who, use, place })),
    ),
  );
  const byName = Map.groupBy(grants, ({ who }) => who);
  return ({ name, groups = [] }) =>
    [
      ...Map.groupBy(
        [name, ...groups].flatMap((who) => byName.get(who) ?? []),
        ({ place }) => place,
      ),
    ]
      .sort(([a], [b]) => a - b)
      .map(([place, own]) => ({
        name: project.environments[place]?.name ?? '',
        uses: USES.filter((use) => own.some((one) => one.use === use)),
      }));
}

/** An entry gives all its uses in all its environments, so environments with other uses get another entry. */
function entriesOf(person: Person, keys: readonly SshKey[], roles: readonly Role[]) {
  const groups = [...Map.groupBy(roles, ({ uses }) => uses.join()).values()];
  return keys.flatMap(({ fingerprint, line }) =>
    groups.map((group, index) => ({
      name: `${person.name.slice(0, 128)} ${fingerprint}${index === 0 ? '' : ` ${index + 1}`}`,
      person: person.name,
      uses: [...new Set(group.flatMap(({ uses }) => uses))],
      environments: group.map(({ name }) => name),
      publicKey: line,
    })),
  );
}

/**
 * Adds what `people[].ssh` stands for to `trust.keys` and `people[].keys`, and drops the comments of the keys. Call `sshFaults` first.
 * A role in a team's file gives no say about release locks, and takes nobody's say about waivers away from other teams.
 */
export function withSshKeys<P extends RoleSettings>(project: P, given: GivenRoles): P {
  const { people = [], trust = {} } = project;
  if (people.every(({ ssh }) => ssh === undefined)) return project;
  const rolesOf = rolesIn(project, given);
  const expanded = people.map((person) => {
    if (person.ssh === undefined) return { person, entries: [] };
    const own = person.ssh.map((_, index, lines) => keyAt(lines, index));
    const entries = entriesOf(person, own, rolesOf(person));
    const keys = [...(person.keys ?? []), ...entries.map(({ name }) => name)];
    return { person: { ...person, ssh: own.map(({ line }) => line), keys }, entries };
  });
  return {
    ...project,
    people: expanded.map(({ person }) => person),
    trust: { ...trust, keys: [...(trust.keys ?? []), ...expanded.flatMap(({ entries }) => entries)] },
  };
}

/** Finds SSH keys that are invalid, and keys that are listed twice. A key of two people would count for both. */
export function sshFaults({ people = [], trust }: PeopleSettings): readonly SchemaFault[] {
  const trusted = (trust?.keys ?? []).flatMap((key, index) => {
    const [line = '', name = ''] = [textField(key, 'publicKey'), textField(key, 'name')];
    const owner = personOfKey(people, name)?.name ?? name;
    return isSshKeyLine(line)
      ? [{ open: () => parseSshKey(line), owner, pointer: `/trust/keys/${index}/publicKey`, mayRepeat: true }]
      : [];
  });
  const listed = people.flatMap(({ name: owner, ssh = [] }, index) =>
    ssh.map((_, at) => ({
      open: () => keyAt(ssh, at),
      owner,
      pointer: `/people/${index}/ssh/${at}`,
      mayRepeat: false,
    })),
  );
  const owners = new Map<string, { readonly owner: string; readonly mayRepeat: boolean }>();
  return [...trusted, ...listed].flatMap(({ open, owner, pointer, mayRepeat }) => {
    try {
      const { fingerprint } = open();
      const earlier = owners.get(fingerprint);
      owners.set(fingerprint, { owner: earlier?.owner ?? owner, mayRepeat });
      if (earlier === undefined || (earlier.mayRepeat && earlier.owner === owner)) return [];
      return [
        { message: `SSH key ${fingerprint} already belongs to ${JSON.stringify(earlier.owner)}`, pointer },
      ];
    } catch (error) {
      return [{ message: messageOf(error), pointer }];
    }
  });
}

/** The person who owns this SSH key, by `people[].ssh` or by an entry of `trust.keys` whose dates include `now`. */
export function personOfSshKey(
  { people = [], trust }: PeopleSettings,
  key: Pick<SshKey, 'line'>,
  now: Date,
): Person | undefined {
  const isKey = (line = ''): boolean => line.trim().split(/\s+/, 2).join(' ') === key.line;
  const entry = trust?.keys?.find((one) => {
    const time = (name: string): number => Date.parse(textField(one, name) ?? '');
    const at = now.getTime();
    const isOutside = at < time('notBefore') || at > time('notAfter') || at >= time('revokedAt');
    return isKey(textField(one, 'publicKey')) && !isOutside;
  });
  return (
    people.find(({ ssh = [] }) => ssh.some(isKey)) ?? personOfKey(people, textField(entry, 'name') ?? '')
  );
}
