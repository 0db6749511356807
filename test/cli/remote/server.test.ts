// SPDX-License-Identifier: Apache-2.0
// `check --server` against a server in this process: the same decision as the server's own `check`, and an error if it has none.
import { existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { writeRandomChart } from '../../engine/render/random_chart.ts';
import { unproved } from '../../expect.ts';
import { countersign, type Outcome } from '../world.ts';
import { podOf, type Running, remove, type Shop, serve, shopOf } from './shop.ts';

jest.setTimeout(120_000);

const FOR_FILES = `# METADATA
# scope: package
# title: t
# description: d
# custom: {severity: high, controls: [], remedy: r, file_types: [dockerfile, gitlab-ci]}
package countersign.rules.job.files

deny contains {"msg": "seen"}
`;

let shop: Shop;
let server: Running;
beforeAll(async () => {
  shop = await shopOf();
  shop.put('server/policy/files.rego', FOR_FILES);
  server = await serve(shop, '--ui-listen', '0');
});
afterAll(async () => {
  await server.stop();
  remove(shop);
});

const UNVERIFIED = ['--unverified'];
const ask = (argv: readonly string[], env: Record<string, string> = {}): Promise<Outcome> => {
  const whom = argv.includes('--trust') || argv.includes('--project') ? [] : UNVERIFIED;
  const at = ['--server', server.url, '--server-ca', shop.path('state/ca.pem')];
  return countersign(['check', ...argv, ...at, ...whom], { env, now: () => new Date() });
};
const production = async (file: string, argv: readonly string[] = [], more: object = {}): Promise<Outcome> =>
  ask([shop.path(file), '--env', 'production', '--id-token', 'ID_TOKEN', ...argv], await shop.token(more));
const trusted = (): string[] => ['--trust', shop.path('state/trust.json')];

describe('a check at a server', () => {
  it("allows what the server's policies allow, and writes a record that the server's trust file verifies", async () => {
    const record = shop.path('web.json');
    const { exit, err } = await production('job/web.yaml', [...trusted(), '--record', record]);
    expect({ exit, err }).toEqual({ exit: 0, err: `note: recorded allow in ${record}\n` });
    const argv = ['verify', 'record', record, ...trusted(), '--env', 'production'];
    const verified = await countersign([...argv, '--manifests', shop.path('job/web.yaml')], {
      now: () => new Date(),
    });
    expect(verified.exit).toBe(0);
    expect(readFileSync(`${record}.set.txt`, 'utf8')).toMatch(/^[0-9a-f]{64} {2}\/Pod\/shop\/web\n$/);
  });

  it('records a chart with random values under the digest of every rendering, and lists what is unpinned', async () => {
    const [chart, record] = [writeRandomChart(shop.path('chart')), shop.path('chart.json')];
    const flags = ['--root', chart, '--namespace', 'shop'];
    const { out } = await production('chart', [...flags, '--record', record, '--format', 'json']);
    const rules = JSON.parse(out)
      .findings.map(({ rule }: { rule: string }) => rule)
      .filter((rule: string) => rule.startsWith('set.'));
    expect(rules).toEqual(['set.test-hook', 'set.unpinned', 'set.unpinned', 'set.unpinned']);
    expect(readFileSync(`${record}.set.txt`, 'utf8')).toBe(
      (await countersign(['render', chart, ...flags, '--digest'])).out,
    );
  });

  it('records an object that names no namespace in that of its release', async () => {
    shop.put('released/chart/Chart.yaml', 'apiVersion: v2\nname: web\nversion: 1.0.0\n');
    shop.put('released/chart/templates/a.yaml', 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n');
    shop.put('released/helmfile.yaml', 'releases: [{name: web, namespace: shop, chart: ./chart}]\n');
    const record = shop.path('released.json');
    const flags = ['--root', shop.path('released'), '--namespace', 'other', '--record', record];
    expect(await production('released/helmfile.yaml', flags)).toMatchObject({ exit: 0 });
    expect(readFileSync(`${record}.set.txt`, 'utf8')).toMatch(/^[0-9a-f]{64} {2}\/ConfigMap\/shop\/web\n$/);
  });

  it("does not send Countersign's own files from a folder", async () => {
    shop.put('whole/.countersign/trust.json', readFileSync(shop.path('state/trust.json'), 'utf8'));
    shop.put('whole/web.yaml', podOf('web'));
    expect(await production('whole')).toMatchObject({ exit: 0 });
  });

  it('gives no decision if the job has files that the server has rules for', async () => {
    shop.put('mixed/web.yaml', podOf('web'));
    shop.put('mixed/.github/workflows/a.yml', 'name: a\n');
    expect(await production('mixed')).toMatchObject({ exit: 0 });
    shop.put('mixed/Dockerfile', 'FROM a\n');
    shop.put('mixed/.gitlab-ci.yml', 'a: {script: b}\n');
    expect(await production('mixed')).toMatchObject({
      exit: 5,
      out: '',
      err: expect.stringContaining('files of type dockerfile, gitlab-ci, but'),
    });
    const excluded = ['--exclude', 'Dockerfile', '--exclude', '.gitlab-ci.yml'];
    expect(await production('mixed', excluded)).toMatchObject({ exit: 0 });
  });

  it("denies with positions in the job's files, as a local check with the server's Project does", async () => {
    const { exit, out, err } = await production('job/bad.yaml', [...trusted(), '--format', 'json']);
    expect({ exit, err }).toEqual({ exit: 1, err: '' });
    const decision = JSON.parse(out);
    const own = await countersign(
      [
        ...['check', shop.path('job/bad.yaml'), '--env', 'production', '--format', 'json'],
        ...['--project', shop.path('server/countersign.yaml'), '--id-token', 'ID_TOKEN'],
      ],
      { env: await shop.token(), now: () => new Date() },
    );
    const { findings, passed, evaluated, policies, projectDigest, setDigest } = JSON.parse(own.out);
    expect(decision).toMatchObject({
      ...{ verdict: 'deny', phase: 'check', environment: 'production' },
      ...{ findings, passed, evaluated, policies, projectDigest, setDigest },
    });
    expect(findings[0].location).toEqual({ file: shop.path('job/bad.yaml'), line: 10, column: 7 });
  });

  it("ends a denial with the address of its page, which only the web UI's port serves", async () => {
    const { out } = await production('job/bad.yaml', [
      ...trusted(),
      '--format',
      'text',
      '--format',
      `json=${shop.path('bad.json')}`,
    ]);
    const page = new URL(/\nnext: (\S+)\n$/.exec(out)?.[1] ?? '');
    const { id } = JSON.parse(readFileSync(shop.path('bad.json'), 'utf8'));
    expect([page.pathname, page.port === new URL(server.url).port]).toEqual([`/ui/decisions/${id}`, false]);
    expect((await fetch(page)).status).toBe(401);
  });

  it('ends a local denial with a command that works, with a record and without', async () => {
    const check = [
      'check',
      shop.path('job/bad.yaml'),
      '--project',
      shop.path('server/countersign.yaml'),
      '--env',
      'production',
    ];
    const record = [
      '--record',
      shop.path('local.json'),
      '--key',
      shop.path('state/key.pem'),
      '--state',
      shop.path('local'),
    ];
    const now = () => new Date();
    for (const [flags, name] of [
      [[], /^main\.deny_privileged$/],
      [record, /^[0-9a-f-]{36}$/],
    ] as const) {
      const { out } = await countersign([...check, ...flags], { now });
      const argv = /\nnext: countersign (.*)\n$/.exec(out)?.[1]?.split(' ') ?? [];
      expect(argv.slice(0, 2)).toEqual(['explain', expect.stringMatching(name)]);
      expect(await countersign(argv, { now })).toMatchObject({ exit: 0 });
    }
  });

  it('may be asked to be stricter than its environment, but never less strict', async () => {
    expect(await production('job/web.yaml', [...trusted(), '--fail-on', 'low'])).toMatchObject({ exit: 0 });
    const { exit, err } = await production('job/web.yaml', [...trusted(), '--fail-on', 'high']);
    expect(exit).toBe(5);
    expect(err).toContain('denials block from severity low in this environment');
  });

  it("denies objects that violate definitions in the set, as a local check with the server's Project does", async () => {
    const definition =
      'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: guards.shop.example}\nspec:\n  group: shop.example\n  scope: Namespaced\n  names: {kind: Guard, plural: guards}\n  versions:\n    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {mode: {type: string}}}}}}}\n';
    const guard =
      'apiVersion: shop.example/v1\nkind: Guard\nmetadata: {name: g, namespace: shop}\nspec: {mode: 7, mdoe: off}\n';
    const file = shop.put('job/guard.yaml', `${definition}---\n${guard}`);
    const { exit, out } = await production('job/guard.yaml', [...trusted(), '--format', 'json']);
    const own = await countersign(
      [
        ...['check', file, '--env', 'production', '--format', 'json'],
        ...['--project', shop.path('server/countersign.yaml'), '--id-token', 'ID_TOKEN'],
      ],
      { env: await shop.token(), now: () => new Date() },
    );
    const { findings, policies } = JSON.parse(own.out);
    expect(exit).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'deny', findings, policies });
    expect(policies.map(({ name }: { name: string }) => name)).toContain('crds');
  });

  it.each(['text', 'sarif', 'junit'])('is reported as %s like any other check', async (format) => {
    const { exit, out } = await production('job/bad.yaml', ['--format', format]);
    expect(exit).toBe(1);
    expect(out).toContain('bad is privileged');
  });

  it('gives rules the verified claims of the token', async () => {
    expect(await production('job/web.yaml', [], { ref_protected: 'false' })).toMatchObject({ exit: 1 });
  });

  it('notes that no signature was verified, which requires --unverified', async () => {
    expect(await production('job/web.yaml')).toMatchObject({
      exit: 0,
      err: "note: the record's signature was not verified (--unverified)\n",
    });
  });

  it('trusts the keys and logs in the Project of the job', async () => {
    const { keys, logs } = JSON.parse(readFileSync(shop.path('state/trust.json'), 'utf8'));
    const project = (trust: object): string =>
      shop.put(
        'job/countersign.yaml',
        JSON.stringify({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', trust }),
      );
    const pinned = ['--project', project({ keys, logs })];
    expect(await production('job/web.yaml', pinned)).toMatchObject({ exit: 0, err: '' });
    const { exit, err } = await production('job/web.yaml', ['--project', project({ keys })]);
    expect({ exit, first: err.split('\n')[0] }).toEqual({
      exit: 2,
      first: 'countersign: the Project names a key for records of "production", but no log under trust.logs',
    });
  });

  it('denies objects in a namespace of another environment, because verify record would refuse them', async () => {
    const file = shop.put('job/stranger.yaml', podOf('web').replace('namespace: shop', 'namespace: open'));
    const { exit, out } = await production('job/stranger.yaml', trusted());
    expect({ exit, out }).toEqual({
      exit: 1,
      out: expect.stringContaining(
        `${file}:5:3: fail: namespace "open" does not belong to environment "production" [environment.namespace]`,
      ),
    });
  });

  it('reads standard input, and puts objects into a namespace', async () => {
    const input = podOf('free').replace('  namespace: shop\n', '');
    const argv = ['check', '-', '--env', 'production', '--namespace', 'shop', '--id-token', 'ID_TOKEN'];
    const outcome = await countersign(
      [
        ...argv,
        ...['--server', server.url, '--server-ca', shop.path('state/ca.pem'), '--format', 'json'],
        ...UNVERIFIED,
      ],
      { env: await shop.token(), now: () => new Date(), input },
    );
    expect(outcome.exit).toBe(0);
  });

  it('accepts anonymous callers only if the environment allows them', async () => {
    const file = shop.put('job/open.yaml', podOf('open').replace('namespace: shop', 'namespace: open'));
    expect(await ask([file, '--env', 'open'])).toMatchObject({ exit: 0 });
    expect(await ask([file, '--env', 'production'])).toEqual({
      exit: 5,
      out: '',
      err: `countersign: the server "${new URL(server.url).host}" gives no decision: 401 CALLER_REFUSED: "the caller is refused: an id token is required" [SERVER_REFUSED]\nhint: the server says: the Project of the server lists the trusted issuers and the required audience under issuers\n`,
    });
  });
});

describe('a check at a server gives no decision', () => {
  const refused = async (outcome: Promise<Outcome>, why: string, code = 'SERVER_REFUSED'): Promise<void> => {
    const { exit, out, err } = await outcome;
    expect({ exit, out }).toEqual({ exit: 5, out: '' });
    expect(err).toContain(why);
    expect(err).toContain(`[${code}]`);
  };

  it('for a token that was used before, even after the server was restarted', async () => {
    const env = await shop.token();
    const argv = [shop.path('job/web.yaml'), '--env', 'production', '--id-token', 'ID_TOKEN'];
    expect(await ask(argv, env)).toMatchObject({ exit: 0 });
    await refused(ask(argv, env), 'the token was used before');
    await server.stop();
    server = await serve(shop);
    await refused(ask(argv, env), 'the token was used before');
  });

  it.each([
    ['for another audience', { aud: 'somebody' }, 'not for \\"countersign\\" alone'],
    ['of another issuer', { iss: 'https://evil.example' }, 'is trusted'],
    ['that has expired', { iat: 1_000_000, exp: 1_000_300 }, 'expired'],
    ['without an id', { jti: undefined }, 'has no id'],
  ])('for a token %s', async (_, claims, why) => {
    await refused(production('job/web.yaml', [], claims), why);
  });

  it('for an environment that the server does not have', async () => {
    const argv = [shop.path('job/web.yaml'), '--env', 'staging', '--id-token', 'ID_TOKEN'];
    await refused(ask(argv, await shop.token()), '404 REQUEST_ENVIRONMENT');
  });

  it('if the certificate is not trusted, and no token is sent', async () => {
    const argv = ['check', shop.path('job/web.yaml'), '--env', 'production', '--id-token', 'ID_TOKEN'];
    const env = await shop.token();
    const outcome = countersign([...argv, '--server', server.url, ...UNVERIFIED], {
      env,
      now: () => new Date(),
    });
    await refused(outcome, 'cannot be reached', 'SERVER_UNAVAILABLE');
    // Images of jobs set it, and whoever is on the way would be believed.
    await unproved(async () => {
      const outcome = countersign([...argv, '--server', server.url, ...UNVERIFIED], {
        env,
        now: () => new Date(),
      });
      await refused(outcome, 'cannot be reached', 'SERVER_UNAVAILABLE');
    });
    expect(await ask(argv.slice(1), env)).toMatchObject({ exit: 0 });
  });

  it('if the server is not listening', async () => {
    const argv = ['check', shop.path('job/web.yaml'), '--env', 'open', '--server', 'https://127.0.0.1:1'];
    await refused(countersign([...argv, ...UNVERIFIED]), 'ECONNREFUSED', 'SERVER_UNAVAILABLE');
  });

  it('if a report cannot be written, and does not call the server, which would record its decision', async () => {
    const report = ['--format', `json=${shop.path('nowhere/report.json')}`];
    const argv = ['check', shop.path('job/web.yaml'), '--env', 'open', '--server', 'https://127.0.0.1:1'];
    const { exit, err } = await countersign([...argv, ...UNVERIFIED, ...report]);
    expect({ exit, err }).toMatchObject({
      exit: 3,
      err: expect.stringMatching(/^countersign: cannot write the report .* \[INPUT_UNREADABLE\]$/m),
    });
  });

  it('if the server refuses, and leaves no record file', async () => {
    const record = shop.path('none.json');
    await refused(ask([shop.path('job/web.yaml'), '--env', 'production', '--record', record]), '401');
    expect([record, `${record}.set.txt`].filter(existsSync)).toEqual([]);
  });

  it('if another key is trusted for the record', async () => {
    const other = await shopOf();
    const { generateKeyPair } = await import('../../../attest/sign/index.ts');
    const trust = JSON.parse(readFileSync(shop.path('state/trust.json'), 'utf8'));
    trust.keys[0].publicKey = generateKeyPair().publicKeyPem;
    const file = other.put('trust.json', JSON.stringify(trust));
    await refused(production('job/web.yaml', ['--trust', file]), 'its record does not hold', 'SERVER_ANSWER');
    remove(other);
  });
});

describe('before it sends anything, a check refuses', () => {
  const usage = async (argv: readonly string[], message: string): Promise<void> => {
    const { exit, out, err } = await countersign(['check', shop.path('job/web.yaml'), ...argv]);
    expect({ exit, out, first: err.split('\n')[0] }).toEqual({
      exit: 2,
      out: '',
      first: `countersign: ${message}`,
    });
  };
  const URL_FAULT = '--server must be an https URL without user, query and fragment';

  it.each([
    [['--server', 'https://x.example'], '--server needs an environment'],
    [['--server', 'https://x.example', '--env', 'all'], '--server decides for one environment'],
    [['--server', 'http://x.example', '--env', 'e'], URL_FAULT],
    [['--server', 'https://u:p@x.example', '--env', 'e'], URL_FAULT],
    [['--server', 'https://x.example/?a', '--env', 'e'], URL_FAULT],
    [['--server', 'x', '--env', 'e'], URL_FAULT],
    [['--server', 'https://x.example', '--env', 'e'], 'no key is trusted to sign records of the server'],
    [
      ['--server', 'https://x.example', '--env', 'e', '--id-token', 'a', '--id-token', 'b', ...UNVERIFIED],
      '--server takes one id token',
    ],
  ])('the arguments %j', usage);

  it('a certificate file without a certificate', async () => {
    const file = shop.path('job/web.yaml');
    await usage(
      ['--server', 'https://x.example', '--env', 'e', '--server-ca', file],
      `--server-ca ${JSON.stringify(file)} holds no certificate`,
    );
  });

  it('an object that occurs twice', async () => {
    const file = shop.put('job/twice.yaml', `${podOf('web')}---\n${podOf('web')}`);
    expect(await ask([file, '--env', 'open'])).toMatchObject({ exit: 3, out: '' });
  });
});
