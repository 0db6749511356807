// SPDX-License-Identifier: Apache-2.0
// Removes the people who lose their last role. A revocation in the Project's folder that no longer verifies would deny every change, so its
// signer stays, with keys that end now. A server needs no such care, because it remembers who signed its statements.
import { parseSshKey } from '../../attest/ssh/index.ts';
import { isRecord, textAt } from '../../base/json/fields.ts';
import { RESTRICTING_KINDS } from '../../engine/approvals/unverified.ts';
import { peopleAmong } from '../../engine/config/deployers.ts';
import { isAmong, type Person } from '../../engine/config/people.ts';
import type { Environment } from '../../engine/config/project.ts';
import { gatherFor } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import { hostOf, type Io } from '../io.ts';
import { withPerson } from './people.ts';
import { approversGroup, type Settings } from './roles.ts';

/** The keys of the Project whose lists give people a role. */
const ROLE_KEYS: ReadonlySet<string> = new Set(['from', 'deployers', 'administrators']);

function namesWithRole(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value.flatMap(namesWithRole);
  return Object.entries(isRecord(value) ? value : {}).flatMap(([key, inner]) =>
    ROLE_KEYS.has(key) && Array.isArray(inner) ? inner : namesWithRole(inner),
  );
}

const holdersIn = ({ people = [] }: Settings, from: readonly string[]): readonly string[] =>
  people.filter((one) => isAmong(one, from)).map(({ name }) => name);

/** The people who were approvers or deployers of the environment, and have lost that role. */
function leaversOf(before: Settings, after: Settings, name: string): ReadonlySet<string> {
  const [earlier, later] = [before, after].map((settings) => {
    const environment = settings.environments.find((one) => one.name === name);
    const lists = environment ? [[approversGroup(environment)], peopleAmong(environment.deployers)] : [];
    return lists.map((from) => holdersIn(settings, from));
  });
  return new Set(earlier?.flatMap((names, role) => names.filter((one) => !later?.[role]?.includes(one))));
}

/** @param found the Project as it is in the file, of which `before` has the stated values */
export async function withoutLeavers(
  { before, after, found }: { before: Settings; after: Settings; found: LoadedProject },
  { name }: Environment,
  io: Io,
): Promise<Settings> {
  const leavers = leaversOf(before, after, name);
  const environment = found.project.environments.find((one) => one.name === name);
  if (leavers.size === 0 || environment === undefined) return after;
  const { note, warn } = hostOf(io);
  const gathered = await Promise.all(
    found.project.environments.map((one) =>
      gatherFor({ found, environment: one, folders: [], now: io.now() }),
    ),
  );
  const restricting = gathered
    .flatMap(({ signed }) => signed)
    .filter(({ kind }) => RESTRICTING_KINDS.has(kind));
  const withRole = namesWithRole([after, found.project.environments.filter((one) => one !== environment)]);
  let settings = after;
  for (const person of (after.people ?? []).filter((one) => leavers.has(one.name))) {
    const own = restricting.filter((one) => one.person === person.name);
    const here = own.filter(({ statement }) => statement.predicate.environment === name);
    // Keys under `trust` were added by hand, and may have other uses.
    const isNeeded =
      withRole.includes(person.name) || person.groups !== undefined || person.keys !== undefined;
    if (!isNeeded && own.length === 0) {
      note(`${person.name} has no role any more, and is removed`);
      settings = { ...settings, people: settings.people?.filter((one) => one !== person) ?? [] };
    }
    if (own[0] !== undefined)
      note(`${person.name} stays listed, so that ${JSON.stringify(own[0].file)} still verifies`);
    if (here.length > 0) settings = retired(settings, person, { environment: name, isNeeded, now: io.now() });
    for (const { file } of person.ssh === undefined ? [] : here.filter(({ kind }) => kind === 'release-lock'))
      warn(
        `the lock ${JSON.stringify(file)} of ${person.name} denies every change once its signer is no approver`,
        'have an approver run countersign lock again, and delete that file',
      );
  }
  return settings;
}

/** Trusts the person's SSH keys in the environment until now. Revocations and rejections outlive a key, and nothing else does. */
function retired(
  settings: Settings,
  person: Person,
  { environment, isNeeded, now }: { environment: string; isNeeded: boolean; now: Date },
): Settings {
  const { ssh, ...rest } = person;
  if (ssh === undefined) return settings;
  const { trust = {} } = settings;
  const { keys = [] } = trust;
  const prefix = formerPrefix(person.name, environment);
  const taken = Math.max(
    0,
    ...(person.keys ?? []).map((one) => (one.startsWith(prefix) ? Number(one.slice(prefix.length)) : 0)),
  );
  // The first entry for a use decides, and a deployer still asks for waivers.
  const deployers = settings.environments.find(({ name }) => name === environment)?.deployers;
  const uses = isAmong(person, peopleAmong(deployers)) ? ['approval'] : ['approval', 'waiver'];
  const entries = ssh.map((line, index) => ({
    name: `${prefix}${taken + index + 1}`,
    uses,
    environments: [environment],
    notAfter: now.toISOString(),
    publicKey: parseSshKey(line).line,
  }));
  const names = [...(person.keys ?? []), ...entries.map((one) => one.name)];
  return {
    ...settings,
    people: withPerson(settings.people ?? [], { ...(isNeeded ? person : rest), keys: names }),
    trust: { ...trust, keys: [...keys, ...entries] },
  };
}

const formerPrefix = (person: string, environment: string): string => `${person} formerly in ${environment} `;

/** Drops the ended keys of approvers who have returned with the same keys. The ended entries would hide the valid ones. */
export function withReturners(settings: Settings, environment: Environment): Settings {
  const { people = [], trust } = settings;
  const returned = people.filter((one) => isAmong(one, [approversGroup(environment)]));
  const isBack = (entry: unknown): boolean =>
    returned.some(
      ({ name, ssh = [] }) =>
        textAt(entry, 'name')?.startsWith(formerPrefix(name, environment.name)) &&
        ssh.some((line) => parseSshKey(line).line === textAt(entry, 'publicKey')),
    );
  const dropped = (trust?.keys ?? []).filter(isBack).map((entry) => textAt(entry, 'name'));
  if (dropped.length === 0) return settings;
  return {
    ...settings,
    trust: { ...trust, keys: trust?.keys?.filter((entry) => !isBack(entry)) ?? [] },
    people: people.map(({ keys, ...person }) => {
      const rest = keys?.filter((name) => !dropped.includes(name)) ?? [];
      return rest.length === 0 && keys?.length !== 0 ? person : { ...person, keys: rest };
    }),
  };
}
