// SPDX-License-Identifier: Apache-2.0
// Generates Projects with minimums and teams from a seed. Values come from small sets, so that layers often meet at the same key.

export const PEOPLE = [
  { name: 'ann', groups: ['leads', 'staff'] },
  { name: 'bob', groups: ['leads', 'staff'] },
  { name: 'eve', groups: ['staff'] },
];
export const ISSUERS = [
  { name: 'ci', kind: 'gitlab', issuer: 'https://ci.example', audience: 'countersign' },
] as const;
export const CODES = ['a', 'b', 'c', 'd', 'e', 'own'];
const TEAMS = ['pay', 'shop'];

const ENFORCE = [
  ...['deny', 'deny', 'warn', 'audit'],
  { mode: 'warn', denyFrom: '2027-03-01' },
  { mode: 'audit', denyFrom: '2027-02-01' },
  { mode: 'audit', warnFrom: '2027-04-01' },
  { mode: 'audit', warnFrom: '2027-01-01', denyFrom: '2027-05-01' },
];
const JOBS = [
  { issuer: 'ci', project: 'a/b' },
  { issuer: 'ci', project: 'a/c' },
];
const FREEZES = [
  { reason: 'weekend', start: '0 16 * * 5', duration: '3d' },
  { reason: 'incident', start: '2027-01-01T00:00' },
];

/** The texts of a Project, as JSON. */
export function generate(seed: number): { readonly main: string; readonly teams: Record<string, string> } {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  const next = (): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
  const pick = <T>(values: readonly T[]): T | undefined => values[Math.floor(next() * values.length)];
  const maybe = <T>(chance: number, make: () => T): T | undefined => (next() < chance ? make() : undefined);
  const some = <T>(values: readonly T[]): (T | undefined)[] => [...new Set([pick(values), pick(values)])];

  const packs = () =>
    some([{ name: 'small' }, { name: 'small', version: 2 }, { name: 'large' }, { name: 'other' }]).map(
      (pack) => ({
        ...pack,
        enforce: maybe(0.3, () => pick(ENFORCE)),
        parameters: maybe(0.1, () => ({ [pick(CODES) ?? '']: { limit: pick([1, 2]) } })),
      }),
    );
  const approvals = (mayLift: boolean) =>
    some(['lead', 'review-board', 'release']).map((role) => ({
      role,
      count: pick([1, 1, 2]),
      from: pick([['staff'], ['leads'], ['ann', 'bob'], ['bob', 'eve'], ['leads', 'eve']]),
      lifts: maybe(mayLift && role === 'release' ? 0.8 : 0, () =>
        pick([['freezes'], ['freezes', 'promotion']]),
      ),
    }));
  const promotion = () => ({
    from: some(['staging', 'qa']),
    soak: maybe(0.7, () => pick(['90m', '2h', '1d'])),
    metrics: maybe(0.4, () =>
      some(['errors', 'latency']).map((name) => ({
        ...{ name, prometheus: 'https://p.example', query: name },
        ...pick([{ below: 5 }, { below: 9 }, { above: 1 }, { below: 7, above: 2 }]),
      })),
    ),
  });
  const ofTeam = (chance: number, isLast: boolean, mayLift = false) => ({
    packs: maybe(chance * 1.5, packs),
    enforce: maybe(chance, () => pick(ENFORCE)),
    rules: maybe(chance, () => Object.fromEntries(some(CODES).map((code) => [code, pick(ENFORCE)]))),
    failOn: maybe(chance, () => pick(['low', 'medium', 'high'])),
    existing: maybe(chance / 2, () => pick(['deny', 'warn'])),
    require: maybe(chance, () => some(['policy', 'record'])),
    approvals: maybe(chance, () => approvals(mayLift)),
    deployers: maybe(chance / 2, () => [
      ...some(['staff', 'leads', 'ann']),
      ...(maybe(0.4, () => some(JOBS)) ?? []),
    ]),
    promotion: maybe(isLast ? chance * 1.5 : 0, promotion),
    freezes: maybe(chance, () => some(FREEZES)),
    notify: maybe(chance, () => [
      { to: 'slack', url: 'COUNTERSIGN_NOTIFY_A', when: some(['denied', 'drift']) },
    ]),
  });
  const ofMain = (chance: number, isLast: boolean) => ({
    ...ofTeam(chance, isLast, true),
    enforceRecord: maybe(chance / 2, () => pick(ENFORCE)),
    against: maybe(chance / 3, () => pick(['deny', 'allow'])),
    requester: maybe(chance / 3, () => pick(['verified', 'asserted'])),
    callers: maybe(chance / 3, () => pick(['verified', 'any'])),
    implicitDeletes: maybe(chance / 3, () => pick(['deny', 'allow'])),
    legalHold: maybe(chance / 3, () => pick([true, false])),
    keepYears: maybe(chance / 3, () => pick([1, 7])),
    startWithin: maybe(chance / 3, () => pick(['30m', '12h'])),
  });
  const minimum = () => {
    const isLast = next() < 0.6;
    const match = {
      tier: isLast ? 'production' : maybe(0.3, () => some(['production', 'staging'])),
      cluster: maybe(0.2, () => pick(['eu', 'us'])),
      names: maybe(0.2, () => some(['pay/*', '*/production', 'shop/staging'])),
    };
    return { match, ...ofMain(0.3, isLast) };
  };
  const main = {
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', people: PEOPLE, issuers: ISSUERS },
    include: [
      {
        files: 'teams/*.yaml',
        teams: TEAMS,
        prometheus: ['https://p.example'],
        notify: ['COUNTERSIGN_NOTIFY_A'],
      },
    ],
    policies: maybe(0.3, () => [{ path: 'policies' }]),
    environments: [
      { name: 'qa', tier: 'testing', namespaces: ['qa'], require: ['record'] },
      { name: '$team/staging', tier: 'staging', cluster: 'us', namespaces: ['$team'], require: ['record'] },
      {
        ...{ name: '$team/production', tier: 'production', cluster: 'eu', namespaces: ['$team'] },
        ...ofMain(0.1, true),
        accepted: maybe(0.03, () => 'accepted.yaml'),
      },
    ],
    minimums: [minimum(), ...(maybe(0.7, () => [minimum()]) ?? []), ...(maybe(0.3, () => [minimum()]) ?? [])],
  };
  const teamOf = (team: string) => ({ environments: [{ name: `${team}/production`, ...ofTeam(0.1, true) }] });
  return {
    main: JSON.stringify(main),
    teams: Object.fromEntries(TEAMS.map((team) => [team, JSON.stringify(teamOf(team))])),
  };
}
