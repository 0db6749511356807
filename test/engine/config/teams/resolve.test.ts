// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { teamOf } from '../../../../engine/config/environments.ts';
import { environmentNamed, projectIn, readProject } from '../../../../engine/config/project.ts';
import { thrownBy } from '../../../expect.ts';
import { faultsOf, HEAD, read, reader, rendered } from './world.ts';

/** The entry of production is on line 7, and the minimums begin on line 9. */
const mainOf = (minimums: readonly string[] = [], entry = ''): string => `${HEAD}\
include: [{files: teams/*.yaml, teams: [pay, pay-eu], prometheus: ["https://p.example"], notify: [COUNTERSIGN_NOTIFY_$TEAM_*]}]
people: [{name: ann, groups: [leads, pay]}, {name: bob, groups: [leads]}, {name: eve}]
environments:
  - {name: $team/staging, tier: staging, cluster: test, namespaces: [$team], require: [policy, record]}
  - {name: $team/production, tier: production, cluster: eu, namespaces: [$team], ${entry}}
minimums:${minimums.map((one) => `\n  - {match: {tier: production}, ${one}}`).join('') || ' []'}
issuers: [{name: ci, kind: gitlab, issuer: "https://ci.example", audience: countersign}]
`;
const payOf = (keys: string) => ({ pay: `environments:\n  - {name: pay/production, ${keys}}\n` });

/** The resolved keys of pay/production, without those of its place. */
function resolved(minimums: readonly string[], team = '', entry = ''): object {
  const project = read(mainOf(minimums, entry), payOf(team));
  const { name, tier, cluster, namespaces, ...rest } = environmentNamed(project, 'pay/production');
  return rest;
}

const SMALL = 'packs: [{name: small}]';
const FREEZE = 'freezes: [{reason: incident, start: "2027-01-01T00:00"}]';
const metric = (limits: string, query = 'up'): string =>
  `{name: up, prometheus: "https://p.example", query: ${query}, ${limits}}`;
const role = (keys: string): string => `approvals: [{role: lead, ${keys}}]`;

describe('the main file', () => {
  it('gives each listed team its environments, with or without a file', () => {
    const main = `${HEAD}include: [{files: teams/*.yaml, teams: [pay, shop]}]
environments:
  - {name: $team/production, tier: production, namespaces: [$team, $team-jobs-*]}
  - {name: shop/production, tier: production, namespaces: [store]}
`;
    expect(read(main).environments).toEqual([
      { name: 'pay/production', tier: 'production', namespaces: ['pay', 'pay-jobs-*'] },
      { name: 'shop/production', tier: 'production', namespaces: ['store'] },
    ]);
  });

  it('refuses the file of a team that its pattern misses only by the ending', () => {
    expect(faultsOf(mainOf().replace('*.yaml', '*.yml'), payOf(''))).toEqual([
      'main.yaml:3 "teams/*.yml" does not match "teams/pay.yaml": rename that file',
    ]);
  });

  it('keeps the environments of other clusters for a server', () => {
    const { environments, elsewhere = [] } = projectIn('eu', read(mainOf()));
    expect([environments, elsewhere].map((all) => all.map(({ name }) => name))).toEqual([
      ['pay/production', 'pay-eu/production'],
      ['pay/staging', 'pay-eu/staging'],
    ]);
  });

  it('cannot be read without its teams', () => {
    expect(thrownBy(() => readProject({ name: 'a', bytes: Buffer.from(mainOf()) }, reader))).toMatchObject({
      code: 'PROJECT_SCHEMA',
    });
  });

  it.each([
    [
      'environments: [{name: $team/a, tier: other}]\ninclude: [teams/*.yaml]',
      '$team stands for the teams of "include": add "teams: [NAME, …]" there',
    ],
    [
      'environments: [{name: a, tier: other, namespaces: [$team]}]',
      '$team requires "include", and a name such as $team/production',
    ],
    ['minimums: [{match: {cluster: ue}}]', 'no environment belongs to cluster "ue"'],
    ['minimums: [{match: {names: [pya/*]}}]', 'no environment fits "pya/*"'],
    ['minimums: [{match: {}, breakGlass: {from: [ann]}}]', 'unknown key "breakGlass"'],
  ])('must not have %s', (text, message) =>
    expect(faultsOf(HEAD + text)).toEqual([`main.yaml:3 ${message}`]),
  );

  it.each(['review/*', '$team/a'])('keeps the environment %s as it is written without the new keys', (name) =>
    expect(read(`${HEAD}environments: [{name: ${name}, tier: other}]`).environments).toEqual([
      { name, tier: 'other' },
    ]),
  );

  it('has no limit on the number of environments', () => {
    const environments = Array.from(
      { length: 300 },
      (_, at) => `{name: e${at}, tier: other, namespaces: [n${at}-*]}`,
    );
    expect(read(`${HEAD}environments: [${environments.join(', ')}]`).environments).toHaveLength(300);
  });
});

describe('a team', () => {
  it.each([
    ...'tier cluster namespaces namespaceSelector clusterScoped breakGlass onCall grace mutations attestations enforceRecord requester'
      .split(' ')
      .map((key) => [`${key}: x`, `a team cannot set "${key}"`]),
    [role('count: 1, from: [ann], lifts: [freezes]'), 'a team cannot set "lifts"'],
    [
      role('count: 1, from: [ann], imported: {forge: f, project: a/b, via: [run]}'),
      'a team cannot set "imported"',
    ],
    [
      'values: [a/../../key.yaml]',
      `"a/../../key.yaml" must be inside the folder of the Project, where a team's paths begin`,
    ],
    ['paths: [/etc]', `"/etc" must be inside the folder of the Project, where a team's paths begin`],
    [
      `promotion: {from: [staging], metrics: [${metric('below: 1').replace('p.example', 'q.example')}]}`,
      'team pay may not use https://q.example: the main file must list it under include[].prometheus',
    ],
    ...['COUNTERSIGN_NOTIFY_OPS', 'COUNTERSIGN_NOTIFY_PAY_EU_HOOK'].map((name) => [
      `notify: [{to: webhook, url: COUNTERSIGN_NOTIFY_PAY_HOOK, secret: ${name}, when: [denied]}]`,
      `team pay may not use ${name}: the main file must list it under include[].notify`,
    ]),
    ['rules: {"*": deny}', 'write "enforce" for all rules, not "*" under rules'],
    [
      'rules: {schema.type: warn}',
      'rule schema.type: warn is weaker than deny, which main.yaml:7 requires by default',
    ],
    ['deployers: [mallory]', '"mallory" is neither a person nor a group under people'],
  ])('cannot write %s', (keys = '', message) =>
    expect(faultsOf(mainOf(), payOf(keys))).toEqual([`teams/pay.yaml:2 ${message}`]),
  );

  it.each([
    ['pay', 'environments: []\ntrust: {}', '2 a team cannot set "trust"'],
    ['pay', 'name: pay/production', '1 the file of a team requires a list "environments"'],
    [
      'pay',
      'environments: [{name: pay-eu/production}]',
      '1 the main file gives team pay no environment "pay-eu/production"; it has pay/staging, pay/production',
    ],
    [
      'new',
      'environments: [{name: new/production}]',
      '1 the main file gives team new no environment "new/production"; it has none',
    ],
    [
      'pay',
      'environments:\n- name: pay/staging\n- name: pay/staging',
      '3 environment "pay/staging" is already declared at teams/pay.yaml:2',
    ],
  ])('named %s cannot have the file %j', (team, text, fault) =>
    expect(faultsOf(mainOf(), { [team]: text })).toEqual([`teams/${team}.yaml:${fault}`]),
  );

  it('changes only the digests of its own environments', () => {
    const [before, after] = ['', SMALL].map((keys) => read(mainOf([FREEZE]), payOf(keys)));
    const changed = Object.entries(after?.settingsDigests ?? {}).filter(
      ([name, digest]) => before?.settingsDigests?.[name] !== digest,
    );
    expect([changed.map(([name]) => name), before?.digest === after?.digest]).toEqual([
      ['pay/production'],
      false,
    ]);
  });

  it('takes nobody’s say about waivers from other teams by giving them a role', () => {
    const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKXnwAJEN0PFg2dYx9HNjd79n88gYdqg76rGg/uZlmBX';
    const main = `${mainOf().replace('{name: eve}', `{name: eve, ssh: ["${key}"]}`)}waivers: {from: [eve]}`;
    expect(read(main, payOf(role('count: 1, from: [eve]'))).trust?.keys).toMatchObject([
      { uses: ['waiver'], environments: ['pay/staging', 'pay-eu/staging', 'pay-eu/production'] },
      { uses: ['approval', 'waiver'], environments: ['pay/production'] },
    ]);
  });

  it('gives nobody a say about release locks', () => {
    const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKXnwAJEN0PFg2dYx9HNjd79n88gYdqg76rGg/uZlmBX';
    const keysOf = (minimums: readonly string[]) =>
      read(
        mainOf(minimums).replace('{name: eve}', `{name: eve, ssh: ["${key}"]}`),
        payOf(role('count: 1, from: [eve]')),
      ).trust?.keys;
    expect([keysOf([]), keysOf([role('count: 1, from: [eve]')])]).toMatchObject([
      [{ uses: ['approval'] }],
      [{ uses: ['approval', 'lock'] }],
    ]);
  });

  it('gives nobody a say about waivers that the main file keeps to other environments', () => {
    const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKXnwAJEN0PFg2dYx9HNjd79n88gYdqg76rGg/uZlmBX';
    const faults = (tier: string, keys: string): readonly string[] => {
      const main = mainOf(['approvals: [{role: first, count: 1, from: [leads]}]'])
        .replace('match: {tier: production}', `match: {tier: ${tier}}`)
        .replace('{name: bob,', `{name: bob, ssh: ["${key}"],`);
      return faultsOf(`${main}waivers: {from: [leads]}`, payOf(keys));
    };
    const roles = [role('count: 1, from: [leads]'), 'deployers: [bob]', 'deployers: [eve]'];
    const refused = [
      'teams/pay.yaml:2 a role here would let bob approve waivers in pay/production: give that role in the main file',
    ];
    expect(['staging', 'production'].map((tier) => roles.map((keys) => faults(tier, keys)))).toEqual([
      [refused, refused, []],
      [[], [], []],
    ]);
  });
});

describe('minimums', () => {
  it('match by tier, cluster and names, and an environment without a cluster is in each', () => {
    const matched = (match: string): readonly string[] =>
      read(`${HEAD}minimums: [{match: ${match}, legalHold: true}]
environments:
  - {name: a/live, tier: production, cluster: eu}
  - {name: b/live, tier: production, cluster: us}
  - {name: a/test, tier: testing}
`).environments.flatMap(({ name, legalHold }) => (legalHold ? name : []));
    expect(
      [
        '{}',
        '{tier: [testing, other]}',
        '{cluster: us}',
        '{names: [a/*]}',
        '{names: ["*/live"], cluster: eu}',
      ].map(matched),
    ).toEqual([
      ['a/live', 'b/live', 'a/test'],
      ['a/test'],
      ['b/live', 'a/test'],
      ['a/live', 'a/test'],
      ['a/live'],
    ]);
  });

  it.each<[string, string[], string, object]>([
    [
      'packs and their versions add up',
      [SMALL, 'packs: [{name: small, version: 2}]'],
      'packs: [{name: other, enforce: warn}]',
      { packs: [{ name: 'small' }, { name: 'small', version: 2 }, { name: 'other', enforce: 'warn' }] },
    ],
    [
      'a lenient minimum loosens only its own packs',
      [SMALL, 'packs: [{name: other}], enforce: warn, failOn: high, rules: {a: audit}'],
      '',
      { packs: [{ name: 'small' }, { name: 'other', enforce: 'warn' }], rules: { a: 'deny' } },
    ],
    [
      'two schedules become the stricter one on each day',
      ['enforce: warn', 'enforce: {mode: audit, denyFrom: "2027-03-01"}'],
      '',
      { enforce: { mode: 'warn', denyFrom: '2027-03-01' } },
    ],
    [
      'a team may be stricter',
      [`${SMALL}, enforce: warn, failOn: high`],
      'rules: {a: deny}, failOn: medium',
      { packs: [{ name: 'small' }], enforce: 'warn', rules: { a: 'deny' }, failOn: 'medium' },
    ],
    ['a record is required beside the default', ['require: [record]'], '', { require: ['record', 'policy'] }],
    ['no default gets looser', ['startWithin: 2d, keepYears: 7, callers: any'], '', {}],
    [
      'a role takes the greater count and the fewer people',
      [role('count: 2, from: [leads, eve]'), role('count: 1, from: [ann, bob]')],
      '',
      { approvals: [{ role: 'lead', count: 2, from: ['ann', 'bob'] }] },
    ],
    [
      'a team may narrow the deployers to a group within them',
      ['deployers: [leads]'],
      'deployers: [pay]',
      { deployers: ['pay'] },
    ],
    [
      'a metric keeps to the environments of its own promotion',
      [`promotion: {from: [staging], soak: 2h, metrics: [${metric('below: 5')}]}`],
      'promotion: {from: [pay-eu/staging], soak: 180m}',
      {
        require: ['policy', 'record'],
        promotion: {
          from: ['pay/staging', 'pay-eu/staging'],
          soak: '180m',
          metrics: [
            { name: 'up', prometheus: 'https://p.example', query: 'up', below: 5, from: ['pay/staging'] },
          ],
        },
      },
    ],
    [
      'equal freezes count once, and $TEAM names a variable of each team',
      [FREEZE, 'notify: [{to: slack, url: COUNTERSIGN_NOTIFY_$TEAM, when: [drift]}]'],
      FREEZE,
      {
        freezes: [{ reason: 'incident', start: '2027-01-01T00:00' }],
        notify: [{ to: 'slack', url: 'COUNTERSIGN_NOTIFY_PAY', when: ['drift'] }],
      },
    ],
  ])('%s', (_, minimums, team, wanted) => expect(resolved(minimums, team)).toEqual(wanted));

  const weaker = (what: string, how = 'requires'): string => `${what}, which main.yaml:9 ${how}`;
  const byDefault = (what: string): string => weaker(what, 'requires by default');

  it.each([
    [
      'promotion: {from: [staging], soak: 2h}',
      'promotion: {soak: 119m}',
      weaker('soak: 119m is weaker than 2h'),
    ],
    [SMALL, 'enforce: warn', byDefault('enforce: warn is weaker than deny')],
    [SMALL, 'rules: {a: warn}', byDefault('rule a: warn is weaker than deny')],
    [
      SMALL,
      'packs: [{name: small, enforce: audit}]',
      byDefault('enforce of pack small: audit is weaker than deny'),
    ],
    [SMALL, 'failOn: high', byDefault('failOn: high is weaker than low')],
    [SMALL, 'existing: warn', byDefault('existing: warn is weaker than deny')],
    [
      SMALL,
      'packs: [{name: other, parameters: {a: {allow: all}}}]',
      'parameters can weaken a, which main.yaml:9 requires: set them there',
    ],
    [
      'packs: [{name: small, parameters: {a: {allow: few}}}]',
      'packs: [{name: large, parameters: {a: {allow: all}}}]',
      'the parameters of a differ from those that main.yaml:9 requires',
    ],
    [
      role('count: 2, from: [leads]'),
      role('count: 1, from: [leads]'),
      weaker('count of role lead: 1 is weaker than 2'),
    ],
    [
      role('count: 1, from: [leads]'),
      role('count: 1, from: [eve]'),
      weaker('from of role lead: ["eve"] is weaker than ["leads"]'),
    ],
    [
      role('count: 1, from: [leads], lifts: [freezes]'),
      role('count: 1, from: [leads]'),
      'role lead has other lifts at main.yaml:9: give this role another name',
    ],
    [
      'deployers: [ann, {issuer: ci, project: a/b}]',
      'deployers: [ann]',
      'deployers without a project of issuer ci accept more jobs than main.yaml:9: keep one',
    ],
    [
      `promotion: {from: [staging], metrics: [${metric('below: 5')}]}`,
      `promotion: {metrics: [${metric('below: 6')}]}`,
      weaker('below of metric up: 6 is weaker than 5'),
    ],
    [
      `promotion: {from: [staging], metrics: [${metric('below: 5')}]}`,
      `promotion: {metrics: [${metric('below: 5', 'vector')}]}`,
      'metric up is already declared at main.yaml:9: give it another name',
    ],
  ])('with %s refuse a team with %s, and name both lines', (minimum, team, message) =>
    expect(faultsOf(mainOf([minimum]), payOf(team))).toEqual([`teams/pay.yaml:2 ${message}`]),
  );

  it.each([
    [
      FREEZE,
      role('count: 1, from: [eve], lifts: [freezes]'),
      'role lead would lift the freezes that main.yaml:9 requires: move the role to a minimum',
    ],
    [
      SMALL,
      'accepted: a.yaml',
      'accepted findings weaken the rules that main.yaml:9 requires: that minimum needs "against: allow"',
    ],
    ['require: [record]', 'enforceRecord: warn', byDefault('enforceRecord: warn is weaker than deny')],
    [
      role('count: 1, from: [leads]'),
      'requester: asserted',
      byDefault('requester: asserted is weaker than verified'),
    ],
  ])('with %s refuse an entry of the main file with %s, once for all teams', (minimum, entry, message) =>
    expect(faultsOf(mainOf([minimum], entry))).toEqual([`main.yaml:7 ${message}`]),
  );

  it('make a rule stricter in all environments with one edit', () => {
    const modes = (mode: string): unknown =>
      read(mainOf([`rules: {a: ${mode}}`], SMALL)).environments.flatMap(({ rules }) =>
        rules ? [rules] : [],
      );
    expect(['warn', 'deny'].map(modes)).toEqual([
      [{ a: 'warn' }, { a: 'warn' }],
      [{ a: 'deny' }, { a: 'deny' }],
    ]);
  });
});

describe('the process of an environment', () => {
  it('requires records for a promotion, unless its own entry says otherwise', () => {
    const promotion = 'promotion: {from: [staging]}';
    expect([
      resolved([], '', promotion),
      resolved([promotion], 'require: [policy]'),
      resolved([], '', `${promotion}, require: [policy]`),
    ]).toEqual(
      [['policy', 'record'], ['policy', 'record'], ['policy']].map((require) => ({
        require,
        promotion: { from: ['pay/staging'] },
      })),
    );
    expect(faultsOf(mainOf([promotion], 'enforceRecord: warn'), payOf(''))).toEqual([
      'main.yaml:7 enforceRecord: warn is weaker than deny, which main.yaml:9 requires by default',
    ]);
  });

  const faults = (keys: string, staging = 'require: [record]'): readonly string[] =>
    faultsOf(
      `${HEAD}environments:\n- {name: staging, tier: staging, ${staging}}\n- {name: live, tier: production, ${keys}}`,
    );
  const measured = (...metrics: string[]): string =>
    `promotion: {from: [staging], metrics: [${metrics.join(', ')}]}`;

  it.each([
    ['promotion: {from: [stating]}', 'there is no environment "stating"'],
    ['promotion: {soak: 1h}', 'a promotion requires "from"'],
    ['require: [record], promotion: {from: [live]}', 'the promotions form a cycle: live from live'],
    [measured(metric('')), 'a metric requires "below" or "above"'],
    [measured(metric('below: 1, above: 1')), 'no value is below 1 and above 1'],
    [
      measured(metric('below: 2'), metric('below: 1')),
      'metric up is already declared at main.yaml:5: give it another name',
    ],
    [measured(metric('below: 1', '$workload')), '$workload must be inside quotes, as in {job="$workload"}'],
    [measured(metric('below: 1, from: [live]')), '"live" is missing in "from" of the promotion'],
    [measured(metric('below: 1', '"rate(up[$soak])"')), '[$soak] requires a "soak" longer than 0s'],
    [
      measured(metric('below: 1').replace('.example', '.example/api/v1/query')),
      'the address must end before /api/v1',
    ],
    [
      measured(metric('below: 1').replace('//', '//ann:hidden@')),
      'must be an address such as https://prometheus.shop.example, without a password or a query; put a credential into a variable COUNTERSIGN_PROMETHEUS_…',
    ],
    ['promotion: {from: [staging], soak: 1h30m0s}', 'must be one number with one unit: write 90m'],
    ['promotion: {from: [staging], soak: 120}', 'must be a duration such as 90m or 2h'],
    [
      'freezes: [{reason: a, start: 2027-12-20, duration: 1w 2d}]',
      'must be one number with one unit: write 9d',
    ],
    [
      'notify: [{to: slack, url: "https://chat.example/hidden", when: [drift]}]',
      'must be the name of a variable of the server, such as COUNTERSIGN_NOTIFY_OPS; put the value into that variable',
    ],
    [
      'notify: [{to: webhook, url: COUNTERSIGN_NOTIFY_A, secret:whsec_hidden, when: [drift]}]',
      'unknown key "secret:…"; a space must follow the colon after a key',
    ],
    ['freezes: [{reason: a, start: "0 16 * * 5"}]', 'a cron expression requires end or duration'],
    [
      'notify: [{to: webhook, url: COUNTERSIGN_NOTIFY_A, when: [drift]}]',
      'a webhook requires "secret", which signs its messages',
    ],
    [
      'notify: [{to: slack, url: COUNTERSIGN_NOTIFY_A, secret: COUNTERSIGN_NOTIFY_B, when: [drift]}]',
      'only a webhook takes "secret"',
    ],
  ])('must not be %s', (keys, message) => expect(faults(keys)).toEqual([`main.yaml:5 ${message}`]));

  it('requires records in the earlier environment, and no cycle', () => {
    const keys = 'require: [record], promotion: {from: [staging]}';
    expect([faults(keys, ''), faults(keys, 'require: [record], promotion: {from: [live]}')]).toEqual([
      [
        'main.yaml:5 environment "staging" must have "require: [policy, record]", because only then its server signs what ran there',
      ],
      ['main.yaml:4 the promotions form a cycle: staging from live from staging'],
    ]);
  });
});

describe('review/*', () => {
  const project = read(
    `${HEAD}environments: [{name: review/*, tier: development, namespaces: [review-*]}, {name: review/main, tier: staging}]`,
  );

  it('has an instance for each name, unless an environment has that name itself', () => {
    expect(['review/42', 'review/main'].map((name) => environmentNamed(project, name))).toEqual([
      {
        name: 'review/*',
        tier: 'development',
        namespaces: ['review-*'],
        instance: { name: '42', namespace: 'review-42' },
      },
      { name: 'review/main', tier: 'staging' },
    ]);
  });

  it.each(['review/', 'review/a/b', 'review/A', 'review'])('does not match %s', (name) =>
    expect(thrownBy(() => environmentNamed(project, name))).toMatchObject({ code: 'ENVIRONMENT_UNKNOWN' }),
  );

  it('says why the name of a branch is not an instance', () => {
    expect(thrownBy(() => environmentNamed(project, 'review/Fix_A'))).toMatchObject({
      hint: 'the * of review/* becomes part of a namespace, so use only lower-case letters, digits and "-" for it',
    });
  });

  it('belongs to no team', () => {
    const names = ['review/*', 'pay/review/*', 'pay/live', 'live'];
    expect(names.map((name) => teamOf({ name }))).toEqual([undefined, 'pay', 'pay', undefined]);
  });
});

describe('the resolved Project', () => {
  it('has the origin of each value as a comment', () => {
    const main = `${HEAD}include: [teams/*.yaml]
environments:
  - {name: pay/live, tier: production, namespaces: ["no", pay]}
minimums:
  - match: {}
    packs: [{name: small}]
    require: [record]
`;
    expect(
      rendered(main, { pay: 'environments:\n  - name: pay/live\n    packs:\n      - name: other\n' }),
    ).toBe(`\
apiVersion: countersign.dev/v1alpha1  # main.yaml:1
kind: Project  # main.yaml:2
environments:
  - name: pay/live  # main.yaml:5
    tier: production  # main.yaml:5
    namespaces: ["no", pay]  # main.yaml:5
    require:
      - record  # main.yaml:9
      - policy  # main.yaml:5
    packs:
      - name: small  # main.yaml:8
      - name: other  # teams/pay.yaml:4
`);
  });
});
