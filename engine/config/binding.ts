// SPDX-License-Identifier: Apache-2.0
// Says which settings of the Project affect an environment. Approvals and the records of checks bind the digest of these settings, so an
// edit that cannot affect the environment voids nothing. A key that is missing in the tables below is bound.
import { hash } from 'node:crypto';
import { at, isRecord } from '../../base/json/fields.ts';
import { canonicalBytes } from '../record/canonical.ts';
import type { PeopleSettings } from './people.ts';
import type { Environment } from './sections.ts';

/** How much of a key an approval binds: the whole value (`bound`), nothing (`free`), or the part that a function returns. */
type Binding = 'bound' | 'free' | ((value: unknown) => (environment: Environment) => unknown);

/** The uses of keys that sign records and people's statements. Such a key is checked when its signature is counted. */
const SIGNING_USES: readonly unknown[] = ['record', 'approval', 'waiver', 'break-glass', 'lock', 'import'];

/** How each top-level key of the Project is bound. A test requires a row for each key of the schema. */
export const PROJECT_BINDINGS: Readonly<Record<string, Binding>> = {
  apiVersion: 'bound',
  kind: 'bound',
  customKinds: 'bound',
  exclude: 'bound',
  forges: 'bound',
  inputs: 'bound',
  inventory: 'bound',
  issuers: 'bound',
  limits: 'bound',
  registries: 'bound',
  statements: 'bound',
  strictErrors: 'bound',
  environments: () => (own) => boundPart(own, ENVIRONMENT_BINDINGS)(own),
  deliverers: entriesFor,
  derived: entriesFor,
  exemptions: entriesFor,
  onCall: entriesFor,
  clusters:
    (all) =>
    ({ cluster }) =>
      listOf(all).filter((one) => cluster === undefined || at(one, 'name') === cluster),
  // Rules and data are bound by their content, so their paths may differ between machines.
  policies: (all) => () => nonEmpty(listOf(all).map((one) => without(one, ['path', 'data']))),
  // The signers of images and policy bundles decide what rules see. Logs, like signing keys, are checked when a record is verified.
  trust: (trust) => {
    const keys = listOf(at(trust, 'keys')).filter(
      (key) => !listOf(at(key, 'uses')).every((use) => SIGNING_USES.includes(use)),
    );
    return entriesFor([...keys, ...listOf(at(trust, 'identities'))]);
  },
  waivers: (rule) => () =>
    nonEmpty(Object.entries(without(rule, ['from'])).sort(([a], [b]) => (a < b ? -1 : 1))),
  // These are resolved into the environments before anything is bound.
  include: 'free',
  minimums: 'free',
  // These are checked when a signature is counted.
  login: 'free',
  people: 'free',
  server: 'free',
  webhookKeys: 'free',
  // These say where a server reads and writes, who may look, and what happens outside every environment.
  ledger: 'free',
  recordSources: 'free',
  ui: 'free',
  unmapped: 'free',
};

/** How each key of an environment is bound. A test requires a row for each key of the schema. */
export const ENVIRONMENT_BINDINGS: Readonly<Record<string, Binding>> = {
  ...Object.fromEntries(
    `name tier cluster namespaces namespaceSelector namespacesFrom clusterScoped kubernetes apiVersions values packs enforce rules existing
    failOn against accepted attestations require enforceRecord mutations rollback reinstate startWithin completeWithin approvals requester
    generators callers breakGlass onCall implicitDeletes promotion`
      .split(/\s+/)
      .map((key) => [key, 'bound']),
  ),
  // Paths only choose the objects, and approvals and records list those.
  paths: 'free',
  // A grace keeps waiting changes valid, so adding one must not void them.
  grace: 'free',
  // Freezes are checked again when a set starts, so the freeze of an incident and its end void nothing.
  freezes: 'free',
  // Messages decide nothing.
  notify: 'free',
  // The requester is checked when the change is released.
  deployers: 'free',
  // These only say how long evidence is kept.
  keepYears: 'free',
  legalHold: 'free',
};

/**
 * The digest (SHA-256, hex) of the settings of each environment, by its name. `stated` is the Project as its file has it, before paths are
 * resolved. Comments and the order of keys have no influence.
 */
export function settingsDigestsOf(stated: {
  readonly environments?: readonly Environment[];
}): Readonly<Record<string, string>> {
  const partOf = boundPart(stated, PROJECT_BINDINGS);
  return Object.fromEntries((stated.environments ?? []).map((own) => [own.name, digestOf(partOf(own))]));
}

/** The digest of an environment's settings; undefined if the Project has no such environment. */
export const settingsDigestOf = (
  { settingsDigests = {} }: { readonly settingsDigests?: Readonly<Record<string, string>> },
  environment = '',
): string | undefined =>
  Object.hasOwn(settingsDigests, environment) ? settingsDigests[environment] : undefined;

const places = new WeakMap<readonly unknown[], ReadonlyMap<unknown, number>>();

/** The first entry with this name. The list is indexed once, because a server asks for each of thousands of people. */
function entryNamed<T>(list: readonly T[], name: string): T | undefined {
  const index =
    places.get(list) ?? new Map(list.map((one, place) => [at(one, 'name'), place] as const).reverse());
  places.set(list, index);
  return list[index.get(name) ?? -1];
}

/** The digest of the public keys and logins by which a check recognises a person. Groups and the dates of keys are left out. */
export function credentialsDigest(
  { people = [], trust }: Pick<PeopleSettings, 'people' | 'trust'>,
  name: string,
): string {
  const { keys = [], ssh = [], identities = [], email } = entryNamed(people, name) ?? {};
  const publicKeys = keys.map((key) => at(entryNamed(trust?.keys ?? [], key), 'publicKey'));
  // The entries for a key under `ssh` depend on the person's roles, so the key itself is taken.
  const others = publicKeys.filter((key) => !ssh.some((line) => line === key));
  return digestOf([
    name,
    [...others, ...ssh.toSorted()],
    identities,
    ...(email === undefined ? [] : [email.toLowerCase()]),
  ]);
}

/** The people whose keys and logins a record binds: the counted approvers, and then the proved requester. Nobody without approvers. */
export function peopleOfCheck(
  got: readonly { readonly person: string }[] | undefined,
  requester: { readonly id: string; readonly trust: string } | undefined,
): readonly string[] {
  const approvers = (got ?? []).map(({ person }) => person);
  return approvers.length > 0 && requester?.trust === 'verified' ? [...approvers, requester.id] : approvers;
}

/** One digest for a list of digests, in their order. */
export const digestOfAll = (digests: readonly string[]): string =>
  hash('sha256', digests.map((digest) => `${digest}\n`).join(''));

const digestOf = (value: unknown): string =>
  hash('sha256', canonicalBytes(Buffer.from(JSON.stringify(value))));

/** Returns a function that gives the bound part of these settings for an environment. What all environments share is computed once. */
function boundPart(
  settings: object,
  bindings: Readonly<Record<string, Binding>>,
): (own: Environment) => object {
  const parts = Object.entries(settings).flatMap(([key, value]) => {
    const binding = bindings[key] ?? 'bound';
    return binding === 'free' ? [] : [{ key, of: binding === 'bound' ? () => value : binding(value) }];
  });
  return (own) => Object.fromEntries(parts.map(({ key, of }) => [key, of(own)]));
}

/** The entries that apply to an environment, without their lists of environments. An entry without such a list applies to all. */
function entriesFor(all: unknown): (own: Environment) => readonly unknown[] | undefined {
  const scoped = listOf(all).flatMap((entry, index) => {
    const names = at(entry, 'environments');
    const value = without(entry, ['environments']);
    return (Array.isArray(names) ? names : ['*']).map((name: unknown) => ({ name, index, value }));
  });
  const byName = Map.groupBy(scoped, ({ name }) => name);
  return ({ name }) => {
    const own = [name, '*'].flatMap((key) => byName.get(key) ?? []).sort((a, b) => a.index - b.index);
    return nonEmpty([...new Set(own.map(({ value }) => value))]);
  };
}

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** An empty list binds the same as a missing one. */
const nonEmpty = (list: readonly unknown[]): readonly unknown[] | undefined =>
  list.length === 0 ? undefined : list;

const without = (value: unknown, keys: readonly string[]): object =>
  Object.fromEntries(Object.entries(isRecord(value) ? value : {}).filter(([key]) => !keys.includes(key)));
