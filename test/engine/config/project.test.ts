// SPDX-License-Identifier: Apache-2.0
import { resolve } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { environmentOfNamespace } from '../../../engine/config/namespaces.ts';
import {
  environmentNamed,
  type Project,
  projectIn,
  readProject,
  startSeconds,
} from '../../../engine/config/project.ts';
import { EngineError } from '../../../engine/error.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { expectThrown, thrownBy } from '../../expect.ts';

const reader = openYamlReader(resolve('engine/toolchain/built'));
const HEAD = 'apiVersion: countersign.dev/v1alpha1\nkind: Project\n';
const read = (text: string): Project =>
  readProject({ name: 'countersign.yaml', bytes: Buffer.from(text) }, reader);

/** Code and faults (`line:column message`) of a Project that is refused. */
function refused(text: string): { code: string; problems: readonly string[] } {
  const error = thrownBy(() => read(text));
  if (!(error instanceof EngineError)) throw new Error('expected an EngineError', { cause: error });
  const faults = error.problems.length > 0 ? error.problems : [error];
  const problems = faults.map(({ location, message }) => {
    if (location !== undefined) expect(location.file).toBe('countersign.yaml');
    return `${location?.line ?? '-'}:${location?.column ?? '-'} ${message}`;
  });
  return { code: error.code, problems };
}
const schema = (...problems: string[]): object => ({ code: 'PROJECT_SCHEMA', problems });

describe('custom kinds', () => {
  it('have a scope', () => {
    const customKinds = [{ group: 'a.example', kind: 'Widget', scope: 'Cluster' }];
    expect(read(`${HEAD}customKinds: ${JSON.stringify(customKinds)}\n`).customKinds).toEqual(customKinds);
    expect(read(HEAD)).not.toHaveProperty('customKinds');
  });

  it.each([
    [
      '[{group: a.example, kind: A, scope: Cluster}, {group: a.example, kind: A, scope: Namespaced}]',
      '3:60 the scope of "a.example/A" is set twice',
    ],
    ['[{group: a.example, kind: A}]', "3:15 must have required property 'scope'"],
    [
      '[{group: a.example, kind: A, scope: namespaced}]',
      '3:43 must be equal to one of the allowed values: ["Namespaced","Cluster"]',
    ],
    ['[{group: "", kind: A, scope: Cluster}]', '3:16 must match pattern "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"'],
  ])('are refused: %s', (kinds, problem) => {
    expect(refused(`${HEAD}customKinds: ${kinds}\n`)).toEqual(schema(problem));
  });
});

const FULL = `${HEAD}environments:
  - name: production/eu
    tier: production
    namespaces: [shop, pay]
    packs:
      - name: baseline
        parameters:
          images.registry: {registries: [r.example]}
    rules: {pod.read-only-root: warn, pod.privileged: deny, rbac.wildcard: audit}
    values: [deploy/values.yaml]
    kubernetes: v1.37.2
    apiVersions: [monitoring.coreos.com/v1]
  - {name: dev, tier: development}
unmapped: warn
policies:
  - {path: policies, namespaces: [main], parameters: {a.b: {c: 1}}}
ledger: {directory: .countersign}
issuers:
  - {name: shop, issuer: 'https://gitlab.shop.example', audience: countersign, kind: gitlab, jwks: {file: jwks.json}}
  - name: hub
    issuer: https://token.actions.githubusercontent.com
    audience: countersign
    kind: github
    jwks: {url: 'https://token.actions.githubusercontent.com/.well-known/jwks', private: false}
`;

describe('a Project', () => {
  it('has every setting of its file', () => {
    expect(read(FULL)).toEqual({
      settingsDigests: {
        dev: expect.stringMatching(/^[0-9a-f]{64}$/),
        'production/eu': expect.stringMatching(/^[0-9a-f]{64}$/),
      },
      apiVersion: 'countersign.dev/v1alpha1',
      kind: 'Project',
      environments: [
        {
          name: 'production/eu',
          tier: 'production',
          namespaces: ['shop', 'pay'],
          packs: [{ name: 'baseline', parameters: { 'images.registry': { registries: ['r.example'] } } }],
          rules: { 'pod.read-only-root': 'warn', 'pod.privileged': 'deny', 'rbac.wildcard': 'audit' },
          values: ['deploy/values.yaml'],
          kubernetes: 'v1.37.2',
          apiVersions: ['monitoring.coreos.com/v1'],
        },
        { name: 'dev', tier: 'development' },
      ],
      unmapped: 'warn',
      policies: [{ path: 'policies', namespaces: ['main'], parameters: { 'a.b': { c: 1 } } }],
      ledger: { directory: '.countersign' },
      issuers: [
        {
          name: 'shop',
          issuer: 'https://gitlab.shop.example',
          audience: 'countersign',
          kind: 'gitlab',
          jwks: { file: 'jwks.json' },
        },
        {
          name: 'hub',
          issuer: 'https://token.actions.githubusercontent.com',
          audience: 'countersign',
          kind: 'github',
          jwks: { url: 'https://token.actions.githubusercontent.com/.well-known/jwks', private: false },
        },
      ],
      digest: expect.stringMatching(/^[0-9a-f]{64}$/),
    });
  });

  it('that is empty has no environments and denies every namespace', () => {
    expect(read(HEAD)).toMatchObject({ environments: [], unmapped: 'deny', policies: [] });
  });

  it('has a digest that depends on its content, but not on comments and order', () => {
    const { digest } = read(`${HEAD}unmapped: warn\nenvironments: []\n`);
    expect(read(`# c\nenvironments: []\nunmapped: "warn"\n${HEAD}`).digest).toBe(digest);
    expect(read(`${HEAD}unmapped: allow\nenvironments: []\n`).digest).not.toBe(digest);
  });
});

describe('a Project is refused, with line and column,', () => {
  it('if a key is unknown at any depth, with all such keys at once', () => {
    const text = `${HEAD}unmaped: allow
environments:
  - name: a
    tier: other
    namespace: [shop]
    packs:
      - {name: baseline, parameter: {}}
policies:
  - {path: p, package: main}
ledger: {directory: d, dir: e}
cluster: eu-1
`;
    expect(refused(text)).toEqual(
      schema(
        '13:1 unknown key "cluster"',
        '3:1 unknown key "unmaped"',
        '7:5 unknown key "namespace"',
        '9:26 unknown key "parameter"',
        '11:15 unknown key "package"',
        '12:24 unknown key "dir"',
      ),
    );
  });

  it.each([
    ['issuer', 'http://a.example'],
    ['issuer', 'https://user@a.example'],
    ['issuer', 'https://a.example?x'],
    ['issuer', ''],
    ['audience', ''],
    ['kind', 'other'],
    ['name', ''],
    ['jwks', {}],
    ['jwks', { file: 'a', url: 'https://a.example/jwks' }],
    ['jwks', { url: 'http://a.example/jwks' }],
    ['jwks', { url: 'https://a.example' }],
    ['jwks', { file: 'a', private: true }],
    ['keys', []],
    ['audience', undefined],
    ['jwks', null],
  ])('if an issuer has %s %j', (name, value) => {
    const good = {
      name: 'a',
      issuer: 'https://a.example',
      audience: 'b',
      kind: 'generic',
      jwks: { file: 'c' },
    };
    expect(read(`${HEAD}issuers: ${JSON.stringify([good])}\n`).issuers).toEqual([good]);
    const text = `${HEAD}issuers: ${JSON.stringify([{ ...good, [name]: value }])}\n`;
    expect(refused(text).code).toBe('PROJECT_SCHEMA');
  });

  it('unless an issuer only lacks jwks, which its OpenID configuration then names', () => {
    const issuer = { name: 'a', issuer: 'https://a.example', audience: 'b', kind: 'generic' };
    expect(read(`${HEAD}issuers: ${JSON.stringify([issuer])}\n`).issuers).toEqual([issuer]);
  });

  it('if an issuer is declared twice', () => {
    const issuer = '{name: a, issuer: "https://a.example", audience: b, kind: generic, jwks: {file: c}}';
    expect(refused(`${HEAD}issuers:\n  - ${issuer}\n  - ${issuer}\n`)).toEqual(
      schema(
        '5:6 name "a" of an issuer is declared twice',
        '5:15 issuer "https://a.example" of an issuer is declared twice',
      ),
    );
  });

  it('if a duration is none', () => {
    expect(refused(`${HEAD}recordSources: [{folder: a, mayFailFor: soon}]\n`)).toEqual(
      schema('3:29 must be a duration such as 5s or 5m or 5h, and match pattern "^[1-9][0-9]{0,3}[smh]$"'),
    );
  });

  it('if an unknown key has a slash or a tilde in its name', () => {
    expect(refused(`${HEAD}"a/b~c": 1\n`)).toEqual(schema('3:1 unknown key "a/b~c"'));
  });

  it.each([
    [
      'an unknown tier',
      'environments: [{name: a, tier: prod}]',
      '3:26 must be equal to one of the allowed values: ["production","staging","testing","development","other"]',
    ],
    ['an environment without a tier', 'environments:\n  - name: a', "4:5 must have required property 'tier'"],
    [
      'an environment without a name',
      'environments:\n  - tier: other',
      "4:5 must have required property 'name'",
    ],
    [
      'an empty name',
      'environments: [{name: "", tier: other}]',
      '3:17 must NOT have fewer than 1 characters',
    ],
    [
      'a rule that is off',
      'environments:\n  - {name: a, tier: other, rules: {pod.x: off}}',
      '4:36 must be equal to one of the allowed values: ["deny","warn","audit"]',
    ],
    [
      'patterns of two environments that cross',
      'environments:\n  - {name: a, tier: other, namespaces: ["shop-*"]}\n  - {name: b, tier: other, namespaces: ["*-test"]}',
      '5:41 a namespace can fit both "*-test" and "shop-*" of environment "a"',
    ],
    [
      'a misspelt enforcement',
      'environments:\n  - {name: a, tier: other, enforce: warning}',
      '4:28 must be equal to one of the allowed values: ["deny","warn","audit"]',
    ],
    [
      'a date that is never reached',
      'environments:\n  - {name: a, tier: other, enforce: {mode: warn, denyFrom: 2027-13-01}}',
      '4:50 "2027-13-01" must be a day of the calendar',
    ],
    [
      'a date that makes nothing stricter',
      'environments:\n  - {name: a, tier: other, rules: {a.b: {mode: warn, warnFrom: 2027-01-01}}}',
      '4:54 warnFrom requires "mode: audit"',
    ],
    [
      'dates in the wrong order',
      'environments:\n  - {name: a, tier: other, enforce: {mode: audit, warnFrom: 2027-02-01, denyFrom: 2027-01-01}}',
      '4:73 denyFrom must be later than warnFrom',
    ],
    [
      'a selector without values',
      'environments:\n  - {name: a, tier: other, namespaceSelector: {matchExpressions: [{key: a, operator: In}]}}',
      '4:67 the operator In requires values',
    ],
    [
      'an exemption of everybody',
      'exemptions:\n  - {reason: a, until: 2027-01-01}',
      '4:5 an exemption requires users, kinds, names or namespaces; use "rules" of an environment to relax a rule for everybody',
    ],
    [
      'an exemption without an end',
      'exemptions:\n  - {reason: a, users: [a]}',
      "4:5 must have required property 'until'",
    ],
    [
      'an exemption in an unknown environment',
      'exemptions:\n  - {reason: a, until: 2027-01-01, users: [a], environments: [prod]}',
      '4:63 there is no environment "prod"',
    ],
    [
      'namespaces that are text',
      'environments:\n  - {name: a, tier: other, namespaces: shop}',
      '4:28 must be array',
    ],
    [
      'another unmapped',
      'unmapped: ignore',
      '3:1 must be equal to one of the allowed values: ["deny","warn","allow"]',
    ],
    [
      'unmapped that is empty',
      'unmapped:',
      '3:1 must be equal to one of the allowed values: ["deny","warn","allow"]',
    ],
    ['a policy without a path', 'policies: [{namespaces: [a]}]', "3:12 must have required property 'path'"],
    [
      'a policy of no namespaces',
      'policies: [{path: a, namespaces: []}]',
      '3:22 must NOT have fewer than 1 items',
    ],
    ['a ledger that is text', 'ledger: here', '3:1 must be object'],
  ])('for %s', (_, yaml, problem) => {
    expect(refused(`${HEAD}${yaml}\n`)).toEqual(schema(problem));
  });

  it('if it has another kind or version', () => {
    expect(refused('apiVersion: countersign.dev/v2\nkind: Projects\n')).toEqual(
      schema(
        '1:1 must be equal to constant: ["countersign.dev/v1alpha1"]',
        '2:1 must be equal to constant: ["Project"]',
      ),
    );
    expect(refused('[]\n').code).toBe('PROJECT_SCHEMA');
    expect(refused('text\n').code).toBe('PROJECT_SCHEMA');
  });

  it('if two environments have the same name', () => {
    expect(
      refused(`${HEAD}environments:\n  - {name: a, tier: other}\n  - {name: a, tier: production}\n`),
    ).toEqual(schema('5:6 environment "a" is declared twice'));
  });

  it('if a namespace is in two environments, or twice in one', () => {
    const yaml =
      'environments:\n  - {name: a, tier: other, namespaces: [p, q, p]}\n  - {name: b, tier: other, namespaces: [q]}\n';
    expect(refused(HEAD + yaml)).toEqual(
      schema(
        '4:47 namespace "p" already belongs to environment "a"',
        '5:41 namespace "q" already belongs to environment "a"',
      ),
    );
  });

  it('for such overlaps only if both environments may be in the same cluster', () => {
    const environments = (first: string, second: string): string =>
      `${HEAD}environments:\n  - {name: a, tier: other, namespaces: [p], clusterScoped: true${first}}\n  - {name: b, tier: other, namespaces: [p], clusterScoped: true${second}}\n`;
    expect(read(environments(', cluster: eu-1', ', cluster: us-1')).environments).toHaveLength(2);
    for (const [first, second] of [
      [', cluster: eu-1', ', cluster: eu-1'],
      [', cluster: eu-1', ''],
      ['', ', cluster: eu-1'],
    ] as const)
      expect(refused(environments(first, second))).toEqual(
        schema(
          '5:45 cluster-scoped objects already belong to environment "a"',
          '5:41 namespace "p" already belongs to environment "a"',
        ),
      );
  });

  it('if two environments accept cluster-scoped objects', () => {
    const yaml =
      'environments:\n  - {name: a, tier: other, clusterScoped: true}\n  - {name: b, tier: other, clusterScoped: false}\n  - {name: c, tier: other, clusterScoped: true}\n';
    expect(refused(HEAD + yaml)).toEqual(
      schema('6:28 cluster-scoped objects already belong to environment "a"'),
    );
  });

  it.each([
    ['that is empty', '', '1:1 no objects found in "countersign.yaml"'],
    [
      'that is two',
      `${HEAD}---\n${HEAD}`,
      '-:- "countersign.yaml" has 2 documents, but a Project must be exactly one',
    ],
  ])('if it is a file %s', (_, text, problem) => {
    const { code, problems } = refused(text);
    expect(['PROJECT_SYNTAX', 'PROJECT_SCHEMA']).toContain(code);
    expect(problems).toEqual([problem]);
  });

  it('if it is not YAML, or has a duplicate key', () => {
    expect(refused(`${HEAD}name: [\n`)).toMatchObject({ code: 'PROJECT_SYNTAX' });
    const twice = refused(`${HEAD}unmapped: deny\nunmapped: allow\n`);
    expect(twice).toMatchObject({ code: 'PROJECT_SYNTAX' });
    expect(twice.problems[0]).toMatch(/^4:1 /);
  });
});

describe('the environments of a Project', () => {
  const project = read(FULL);

  it('are found by their exact name', () => {
    expect(environmentNamed(project, 'dev')).toEqual({ name: 'dev', tier: 'development' });
    for (const name of ['Dev', 'de', 'production', '', '*', '__proto__']) {
      expect(thrownBy(() => environmentNamed(project, name))).toMatchObject({
        code: 'ENVIRONMENT_UNKNOWN',
        message: `there is no environment ${JSON.stringify(name)}`,
        hint: 'the Project declares: production/eu, dev',
      });
    }
    expect(thrownBy(() => environmentNamed(read(HEAD), 'dev'))).toMatchObject({
      hint: 'the Project declares no environments',
    });
  });

  it('have only the namespaces that they list', () => {
    expect(environmentOfNamespace(project, 'pay')?.name).toBe('production/eu');
    for (const namespace of ['', 'default', 'sho', 'shop2', 'dev', undefined])
      expect(environmentOfNamespace(project, namespace)).toBeUndefined();
  });

  it('accept cluster-scoped objects only with clusterScoped', () => {
    const cluster = read(
      `${HEAD}environments: [{name: a, tier: other}, {name: b, tier: other, clusterScoped: true}]\n`,
    );
    expect(environmentOfNamespace(cluster, undefined)?.name).toBe('b');
    expect(environmentOfNamespace(cluster, '')).toBeUndefined();
  });
});

it('a damaged YAML reader is reported as a toolchain error, not as a fault of the Project', () => {
  const broken = {
    ...reader,
    read: () => {
      throw new EngineError('TOOLCHAIN_DIGEST', 'the program "yaml" is not the one that was built');
    },
  };
  // With an anchor the ordinary reader has to be asked.
  const bytes = Buffer.from(`${HEAD}unmapped: &a deny\n`);
  expect(thrownBy(() => readProject({ name: 'countersign.yaml', bytes }, broken))).toMatchObject({
    code: 'TOOLCHAIN_DIGEST',
  });
});

describe('the time until an allow must be applied', () => {
  const of = (tier: 'production' | 'testing', startWithin?: string): number =>
    startSeconds({ name: 'a', tier, ...(startWithin === undefined ? {} : { startWithin }) });

  it('is set by the environment, or eight hours in production and seven days elsewhere', () => {
    expect([of('production'), of('testing')]).toEqual([28_800, 604_800]);
    expect([of('production', '30m'), of('production', '12h'), of('production', '7d')]).toEqual([
      1800, 43_200, 604_800,
    ]);
  });

  it('is at most seven days', () => {
    expect(of('testing', '9999m')).toBe(599_940);
    for (const startWithin of ['8d', '169h', '0m', '1w', 'h', '-1h'])
      expectThrown(
        () => read(`${HEAD}environments: [{name: a, tier: other, startWithin: ${startWithin}}]`),
        EngineError,
        'PROJECT_SCHEMA',
      );
  });
});

describe('the Project for one cluster', () => {
  const environments = [
    { name: 'eu', tier: 'production', cluster: 'eu-1', namespaces: ['shop'] },
    { name: 'us', tier: 'production', cluster: 'us-1', namespaces: ['shop'] },
    { name: 'tools', tier: 'other', namespaces: ['tools'] },
  ];
  const project = read(`${HEAD}environments: ${JSON.stringify(environments)}\n`);

  it('sets the environments of other clusters aside, and has the digest of the whole Project', () => {
    const seen = projectIn('us-1', project);
    expect(seen).toEqual({
      ...project,
      environments: environments.slice(1),
      elsewhere: environments.slice(0, 1),
    });
    expect(environmentOfNamespace(seen, 'shop')?.name).toBe('us');
    expect(environmentOfNamespace(seen, 'tools')?.name).toBe('tools');
  });

  it('is complete if no environment sets a cluster', () => {
    const plain = read(`${HEAD}environments: [{name: a, tier: other}]\n`);
    expect(projectIn(undefined, plain)).toEqual(plain);
  });

  it('is refused if the cluster is missing or unknown', () => {
    expectThrown(() => projectIn(undefined, project), EngineError, 'ENVIRONMENT_UNKNOWN');
    const ofClusters = { ...project, environments: project.environments.slice(0, 2) };
    expectThrown(() => projectIn('eu-2', ofClusters), EngineError, 'ENVIRONMENT_UNKNOWN');
  });

  it('has the environments without a cluster, even if no environment names this cluster', () => {
    expect(projectIn('eu-2', project).environments).toEqual(environments.slice(2));
    // What a misspelt name takes away would be let through.
    for (const unmapped of ['warn', 'allow'] as const)
      expectThrown(() => projectIn('eu-2', { ...project, unmapped }), EngineError, 'ENVIRONMENT_UNKNOWN');
  });
});
