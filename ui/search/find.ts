// SPDX-License-Identifier: Apache-2.0
// Searches the changes, decisions and people that a visitor may see. Nothing outside the visitor's environments is read.
import { isAmong } from '../../engine/config/people.ts';
import { shortDigest } from '../../reports/html/parts/index.ts';
import { imageText } from '../changes/index.ts';
import { visibleEnvironments } from '../records/index.ts';
import { ADDRESSES, type Change, type Site, sees, type Visitor, withQuery } from '../site/index.ts';

export interface Match {
  readonly kind: 'Applications' | 'Images' | 'People' | 'Ids';
  readonly name: string;
  readonly href?: string | undefined;
  readonly note?: string | undefined;
  /** The newest first. */
  readonly changes: readonly Change[];
}

/** The index knows neither images nor approvers, so this many of the latest changes are read for them. */
export const RECENT = 200;
const MOST = 100;

/** The changes that the index finds, and those that are current or recent. The newest comes first. */
async function candidatesOf(site: Site, { scope }: Visitor, text: string): Promise<readonly Change[]> {
  const all = [
    ...(await site.changes.list({ scope, limit: RECENT })).changes,
    ...(await site.changes.waiting(scope)),
  ];
  for (const name of visibleEnvironments(site, scope)) all.push(...(await site.changes.running(name)));
  for (const { environment, set } of site.records.list({ scope, isLatestCheck: true, text }, { limit: MOST })
    .records) {
    const change =
      environment === undefined || set === undefined ? undefined : await site.changes.find(environment, set);
    if (change !== undefined) all.push(change);
  }
  return [...new Map(all.map((one) => [`${one.set} ${one.environment}`, one])).values()].sort((a, b) =>
    b.since.localeCompare(a.since),
  );
}

/** The roles of each person in the visitor's environments, such as `security in production`. */
function rolesOf(site: Site, { scope }: Visitor): ReadonlyMap<string, string> {
  const { environments = [], people = [] } = site.found()?.project ?? {};
  const rules = environments
    .filter(({ name }) => sees(scope, name))
    .flatMap(({ name, approvals = [] }) => approvals.map((rule) => ({ ...rule, name })));
  return new Map(
    people.flatMap((person) => {
      const roles = rules
        .filter(({ from }) => isAmong(person, from))
        .map(({ role, name }) => `${role} in ${name}`);
      return roles.length === 0 ? [] : [[person.name, `Approves as ${roles.join(', ')}`] as const];
    }),
  );
}

const peopleOf = ({ requester, approvals: { roles, rejections } }: Change): readonly string[] => [
  // A job is recorded as its issuer and subject, and is no person.
  ...(requester === undefined || requester.startsWith('https:') ? [] : [requester]),
  ...[...roles.flatMap(({ given }) => given), ...rejections].map(({ person }) => person),
];

export async function find(site: Site, visitor: Visitor, typed: string): Promise<readonly Match[]> {
  const text = typed.toLowerCase().replace(/^sha256:(?=.)/, '');
  const has = (name = ''): boolean => name.toLowerCase().includes(text);
  const [changes, roles] = [await candidatesOf(site, visitor, text), rolesOf(site, visitor)];
  /** The changes by each of their matching names. `more` are names without a change. */
  const by = (namesOf: (change: Change) => readonly string[], more: readonly string[] = []) => {
    const found = new Map<string, Change[]>(more.map((name) => [name, []]));
    for (const change of changes)
      for (const name of new Set(namesOf(change))) found.set(name, [...(found.get(name) ?? []), change]);
    return [...found].map(([name, changes]) => ({ name, changes }));
  };
  // A few digits are a part of nearly every digest.
  const isId = /^[0-9a-f-]{4,64}$/.test(text);
  const decisions = isId
    ? site.records.list({ scope: visitor.scope, idPrefix: text }, { limit: MOST }).records
    : [];
  return [
    ...by(({ application, name, project }) => ([name, project].some(has) ? [application ?? name] : [])).map(
      (one): Match => {
        const project = one.changes[0]?.project;
        return {
          kind: 'Applications',
          ...one,
          href: project && withQuery(ADDRESSES.deployments(), { project }),
          note: project === one.name ? undefined : project,
        };
      },
    ),
    ...by((change) => peopleOf(change).filter(has), [...roles.keys()].filter(has)).map(
      (one): Match => ({
        kind: 'People',
        ...one,
        href: ADDRESSES.decisions({ requester: one.name }),
        note: roles.get(one.name),
      }),
    ),
    ...by(({ images }) =>
      images.filter((ref) => has(text.length < 4 ? ref.split('@')[0] : ref)).map(imageText),
    ).map((one): Match => ({ kind: 'Images', ...one })),
    ...by(({ set, decision }) => (isId && [set, decision].some(has) ? [set] : [])).map(
      (one): Match => ({ kind: 'Ids', ...one, name: shortDigest(one.name), note: 'Change' }),
    ),
    ...decisions.map(
      ({ id = '', phase, environment }): Match => ({
        kind: 'Ids',
        name: id,
        href: ADDRESSES.decision(id),
        note: `Record of the ${phase}${environment ? ` in ${environment}` : ''}`,
        changes: [],
      }),
    ),
  ];
}
