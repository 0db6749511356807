// SPDX-License-Identifier: Apache-2.0
// Charts, artifacts and files from servers on this machine: the lock file, the cache, and the rules for hosts and credentials.
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { textAt } from '../../base/json/fields.ts';
import { withProxies } from '../../base/proxy.ts';
import { lockText } from '../../engine/policy/release/index.ts';
import type { RemoteArtifact, RemoteChart } from '../../engine/render/remote.ts';
import { openAccess } from '../../project/remote/download/access.ts';
import { downloadChart } from '../../project/remote/download/chart.ts';
import { isCacheOf } from '../../project/remote/index.ts';
import { writeTree } from '../../project/remote/tree.ts';
import { ensureCertificate } from '../../webhook/registration/tls/certificate.ts';
import { digestOf, type FakeRegistry, startRegistry } from '../attest/oci/registry.ts';
import { startOutside } from '../proxy/outside.ts';
import { download, outcomeOf, useScene } from './scene.ts';
import { type ChartServer, packChart, pushArtifact, pushChart, startCharts } from './servers.ts';

const scene = useScene();
let charts: ChartServer;
let other: ChartServer;
let registry: FakeRegistry;
beforeEach(async () => {
  [charts, other, registry] = await Promise.all([startCharts(), startCharts(), startRegistry()]);
});
afterEach(() => Promise.all([charts, other, registry].map((server) => server.close())));

const chart = (version = '1.0.0', repository = charts.url, name = 'web'): RemoteChart => ({
  kind: 'chart',
  repository,
  name,
  version,
});
const artifact = (more: Partial<RemoteArtifact>): RemoteArtifact => ({
  kind: 'artifact',
  url: `oci://${registry.host}/app`,
  ...more,
});
const BASIC = `Basic ${Buffer.from('ida:secret').toString('base64')}`;
const logIn = (url: string, more = {}): string =>
  scene.write(
    'helm/repositories.yaml',
    JSON.stringify({ repositories: [{ name: 'shop', url, username: 'ida', password: 'secret', ...more }] }),
  );
const failure = (code: string, text: string) => ({
  code,
  message: expect.stringContaining(text),
  hint: expect.any(String),
});

describe('the lock file', () => {
  it('pins what was downloaded, and a later run needs no server', async () => {
    const [web, db] = [charts.add('web', '1.0.0'), charts.add('db', '2.1.0')];
    const wanted = [chart(), chart('^2', `${charts.url}/`, 'db')];
    const first = scene.open();
    expect(wanted.map((each) => outcomeOf(first, each))).toEqual(
      wanted.map(() => failure('RENDER_REMOTE', 'not fetched')),
    );
    expect([first.missing(), charts.seen]).toEqual([wanted, []]);
    const progress: string[] = [];
    await first.download((done, total) => progress.push(`${done}/${total}`));
    expect([progress, first.missing(), first.saveLock({ prune: true })]).toEqual([
      ['1/2', '2/2'],
      [],
      { added: 2, removed: 0 },
    ]);
    expect(scene.pins()).toEqual({
      [`chart ${charts.url}/db ^2`]: { version: '2.1.0', digest: digestOf(db) },
      [`chart ${charts.url}/web 1.0.0`]: { version: '1.0.0', digest: digestOf(web) },
    });
    expect(first.warnings()).toEqual([
      `"${charts.url}/db ^2" (checked as 2.1.0) names no exact version: state one, because the cluster may resolve it differently`,
    ]);
    const second = scene.open();
    expect(digestOf(readFileSync(second.find(chart()).path))).toBe(digestOf(web));
    expect(charts.seen.map(({ url }) => url).sort()).toEqual([
      '/db-2.1.0.tgz',
      '/index.yaml',
      '/web-1.0.0.tgz',
    ]);
    expect([false, true].map((prune) => second.saveLock({ prune }).removed)).toEqual([0, 1]);
  });

  it('holds a range at its version until an update', async () => {
    charts.add('web', '1.0.0');
    await scene.fetch(chart('1.x'));
    charts.add('web', '1.1.0');
    scene.dropCache();
    expect(await scene.outcome(chart('1.x'))).toBe(`${charts.url}/web:1.0.0`);
    expect(await scene.outcome(chart('1.x'), { update: true })).toBe(`${charts.url}/web:1.1.0`);
  });

  it('refuses a version whose content was replaced, also in an update', async () => {
    charts.add('web', '1.0.0');
    await scene.fetch(chart('1.x'));
    const pins = scene.pins();
    charts.add('web', '1.0.0', { 'values.yaml': 'privileged: true' });
    scene.dropCache();
    for (const update of [false, true])
      expect(await scene.outcome(chart('1.x'), { update })).toEqual(
        failure('RENDER_DIGEST', 'countersign.lock pins'),
      );
    expect(scene.pins()).toEqual(pins);
  });

  it('cannot put another version in the place of an exact one', async () => {
    const pin = { version: '0.9.0', digest: digestOf(charts.add('web', '0.9.0')) };
    charts.add('web', '1.0.0');
    const remotes = new Map([[`chart ${charts.url}/web 1.0.0`, pin]]);
    scene.write('countersign.lock', lockText({ bundles: new Map(), releases: new Map(), remotes }));
    expect(await scene.outcome(chart())).toEqual(failure('RENDER_DIGEST', `pins ${pin.digest}`));
  });

  it('is all that a check that signs downloads, and stays unchanged', async () => {
    charts.add('web', '1.0.0');
    expect(await scene.outcome(chart(), { isSigned: true })).toEqual(
      failure('RENDER_REMOTE', 'does not pin it'),
    );
    expect([charts.seen, existsSync(scene.at('countersign.lock'))]).toEqual([[], false]);
    await scene.fetch(chart());
    scene.dropCache();
    expect(await scene.outcome(chart(), { isSigned: true })).toBe(`${charts.url}/web:1.0.0`);
    expect(scene.open({ isSigned: true }).saveLock({ prune: true })).toEqual({ added: 0, removed: 0 });
  });

  it('keeps the pins of policy bundles', async () => {
    const bundles = new Map([['oci://r.example/p:1', { digest: digestOf(Buffer.from('')) }]]);
    const file = scene.write('countersign.lock', lockText({ bundles, releases: new Map() }));
    charts.add('web', '1.0.0');
    await scene.fetch(chart());
    expect(JSON.parse(readFileSync(file, 'utf8')).bundles).toEqual(Object.fromEntries(bundles));
  });

  it.each([
    ['{\n<<<<<<< HEAD\n', 'it has the markers of a merge conflict'],
    [
      lockText({ bundles: new Map(), releases: new Map(), remotes: new Map([['x', { files: '../..' }]]) }),
      'the entry "x" is malformed',
    ],
  ])('is an error if it is broken, and is not overwritten (%#)', (text, why) => {
    const file = scene.write('countersign.lock', text);
    expect(outcomeOf(scene.open(), chart())).toEqual(failure('LOCK_SHAPE', why));
    expect(() => scene.open().saveLock({ prune: true })).toThrow(why);
    expect(readFileSync(file, 'utf8')).toBe(text);
  });

  it('is not written through a link', async () => {
    symlinkSync(scene.at('.profile'), scene.at('countersign.lock'));
    charts.add('web', '1.0.0');
    await expect(scene.fetch(chart())).rejects.toMatchObject({ code: 'LOCK_SHAPE' });
    expect(existsSync(scene.at('.profile'))).toBe(false);
  });
});

describe('the cache', () => {
  it('never answers with changed content, and a download repairs it', async () => {
    charts.add('web', '1.0.0');
    pushArtifact(registry, 'app:latest', { 'a.yaml': 'a' });
    for (const [remote, file] of [
      [chart(), 'chart.tgz'],
      [chart(), 'more'],
      [artifact({}), 'a.yaml'],
      [artifact({}), 'more'],
    ] as const) {
      const good = await scene.fetch(remote);
      writeFileSync(join(good.root, file), 'forged');
      expect(outcomeOf(scene.open(), remote)).toEqual(failure('RENDER_REMOTE', 'not fetched'));
      expect(await scene.fetch(remote)).toEqual(good);
    }
    mkdirSync(join((await scene.fetch(artifact({}))).root, 'empty'));
    expect(outcomeOf(scene.open(), artifact({}))).toEqual(failure('RENDER_REMOTE', 'not fetched'));
  });

  it('keeps one entry for parallel runs, and nothing of an interrupted download', async () => {
    const archive = charts.add('web', '1.0.0');
    await Promise.all([scene.fetch(chart()), scene.fetch(chart())]);
    charts.override = (_, response) => {
      response.writeHead(200, { 'content-length': 9 }).write('half', () => response.destroy());
      return true;
    };
    expect(await scene.outcome({ kind: 'file', url: `${charts.url}/a.yaml` })).toMatchObject({
      code: 'RENDER_FETCH',
    });
    expect(readdirSync(scene.at('.cache/countersign/remotes'))).toEqual([
      '.gitignore',
      digestOf(archive).replace('sha256:', 'chart-'),
    ]);
  });

  it('is known to a search by its path alone', () => {
    const isCache = isCacheOf(scene.options({ env: { COUNTERSIGN_CACHE: scene.at('ci') } }).host);
    scene.write('ci/remotes/a.yaml', '');
    const paths = [relative('.', scene.at('ci/remotes')), scene.at('ci'), scene.at('deploy/remotes')];
    expect(paths.map(isCache)).toEqual([true, false, false]);
  });

  it.each(['../a', 'a/../../b', '/a', '.git/config', '..\\a'])('refuses the path %s', (path) => {
    expect(() => writeTree(scene.at('tree'), [{ path, bytes: Buffer.from('') }])).toThrow('forbidden path');
  });
});

describe('a Helm repository', () => {
  it('with a stale index gives the archive once the pin from the hint is in the lock file', async () => {
    charts.add('web', '1.0.0', {}, { digest: '0'.repeat(64) });
    const pin = /lock: (.*)$/.exec(textAt(await scene.outcome(chart()), 'hint') ?? '')?.[1];
    const head = '"apiVersion": "countersign.dev/v1alpha1", "kind": "Lock", "bundles": {}, "releases": {}';
    scene.write('countersign.lock', `{${head}, "remotes": {${pin}}}`);
    expect(await scene.outcome(chart())).toBe(`${charts.url}/web:1.0.0`);
  });

  it('gets the token in its address, which neither reports nor the lock file show', async () => {
    charts.add('web', '1.0.0');
    for (const [path, body] of [...charts.files]) charts.files.set(`${path}?a=b&token=c`, body);
    const shown = `${charts.url}?a=b&token=***/web`;
    expect(await scene.outcome({ ...chart(), repository: `${charts.url}?a=b&token=c` })).toBe(
      `${shown}:1.0.0`,
    );
    expect(Object.keys(scene.pins())).toEqual([`chart ${shown} 1.0.0`]);
  });

  it('must send the archive that its index states, and one failure hides no other chart', async () => {
    charts.add('web', '1.0.0', {}, { digest: '0'.repeat(64) });
    charts.add('web', '2.0.0');
    const [remotes, wanted] = [scene.open(), [chart(), chart('2.0.0'), chart('3.0.0')]];
    await download(remotes, ...wanted);
    expect(wanted.map((each) => outcomeOf(remotes, each))).toEqual([
      failure('RENDER_FETCH', 'but the index states'),
      `${charts.url}/web:2.0.0`,
      failure('RENDER_FETCH', 'none of its 2 versions matches'),
    ]);
  });

  it('may compress its index, and keep a chart in a registry', async () => {
    pushChart(registry, 'charts/web', '1.0.0');
    charts.add('web', '1.0.0', {}, { urls: [`oci://${registry.host}/charts/web:1.0.0`] });
    charts.override = (_, response) =>
      Boolean(
        response
          .writeHead(200, { 'content-encoding': 'gzip' })
          .end(gzipSync(charts.files.get('/index.yaml') ?? '')),
      );
    expect((await scene.fetch(chart())).digest).toBe(digestOf(packChart('web', '1.0.0')));
  });

  it('gets its own credentials, and no host of its index or of a redirect does', async () => {
    for (const version of ['1.0.0', '2.0.0']) other.add('web', version);
    charts.add('web', '1.0.0', {}, { urls: [`${other.url}/web-1.0.0.tgz`] });
    charts.add('web', '2.0.0');
    charts.override = ({ url }, response) =>
      url !== '/index.yaml' && Boolean(response.writeHead(302, { location: other.url + url }).end());
    logIn(`${charts.url}/`, { pass_credentials_all: true });
    await scene.fetch(chart('1.0.0', '@shop'));
    await scene.fetch(chart('2.0.0'));
    expect([charts, other].map(({ seen }) => seen.map(({ authorization }) => authorization))).toEqual([
      [BASIC, BASIC, BASIC],
      [undefined, undefined],
    ]);
    expect(await scene.outcome(chart('1.0.0', 'alias:none'))).toEqual(
      failure('RENDER_FETCH', 'no repository with the name "none"'),
    );
  });

  it('may have a password in its address, which is not written or shown', async () => {
    charts.add('web', '1.0.0');
    const { name } = await scene.fetch(chart('1.0.0', charts.url.replace('//', '//ida:secret@')));
    expect([name, Object.keys(scene.pins()), charts.seen[1]?.authorization]).toEqual([
      `${charts.url}/web:1.0.0`,
      [`chart ${charts.url}/web 1.0.0`],
      BASIC,
    ]);
  });

  it("is reached with the CA and the client certificate of Helm's settings", async () => {
    const { key, cert, caCert } = await ensureCertificate({
      directory: scene.at('ca'),
      names: ['localhost'],
      now: new Date(),
    });
    const secure = await startCharts({ key, cert, requestCert: true, rejectUnauthorized: false });
    const clients: unknown[] = [];
    secure.override = ({ socket }) => clients.push(Object(socket).getPeerCertificate().subjectaltname) < 0;
    secure.add('web', '1.0.0');
    const before = await scene.outcome(chart('1.0.0', secure.url));
    logIn(secure.url, {
      caFile: scene.write('ca.pem', caCert),
      certFile: scene.write('c.pem', cert),
      keyFile: scene.write('k.pem', key),
    });
    const after = await scene.outcome(chart('1.0.0', secure.url));
    await secure.close();
    expect([before, after, clients]).toEqual([
      failure('RENDER_FETCH', 'cannot be reached'),
      `${secure.url}/web:1.0.0`,
      Array(2).fill(expect.stringContaining('DNS:localhost')),
    ]);
  });

  it('is reached through the proxy and by https, also if only the proxy knows its name', async () => {
    const outside = await startOutside(['charts.example']);
    charts.add('web', '1.0.0');
    outside.reply = ({ url }) => ({ body: Buffer.from(charts.files.get(new URL(url).pathname) ?? '') });
    const access = openAccess(scene.options());
    const rules = {
      ...access.rules,
      resolve: async () => [],
      certificates: new Map([['charts.example', outside.ca]]),
    };
    await withProxies({ HTTPS_PROXY: outside.proxy }, () =>
      downloadChart(chart('', 'http://charts.example'), undefined, { ...access, rules }),
    ).finally(outside.close);
    expect(outside.arrived.map(({ url }) => url)).toEqual([
      'https://charts.example/index.yaml',
      'https://charts.example/web-1.0.0.tgz',
    ]);
  });
});

describe('a private host', () => {
  const refusal = {
    ...failure('RENDER_FETCH', 'it is a private address'),
    hint: 'if you trust this host, add to countersign.yaml: registries: [{host: 127.0.0.1, private: true}]',
  };
  const unlisted = (url: string): string => url.replace('localhost', '127.0.0.1');

  it('is not contacted unless it is listed: by a file, an index, a redirect or a token service', async () => {
    const hidden = unlisted(other.url);
    other.add('web', '1.0.0');
    charts.add('web', '1.0.0', {}, { urls: [`${hidden}/web-1.0.0.tgz`] });
    charts.override = ({ url }, response) =>
      url === '/a.yaml' && Boolean(response.writeHead(302, { location: hidden }).end());
    registry.override = (_, response) =>
      Boolean(response.writeHead(401, { 'www-authenticate': `Bearer realm="${hidden}/token"` }).end());
    const file = { kind: 'file', url: `${charts.url}/a.yaml` } as const;
    for (const remote of [
      chart('1.0.0', hidden),
      chart('1.0.0', hidden.replace('http', 'oci')),
      chart(),
      file,
      artifact({}),
    ])
      expect(await scene.outcome(remote)).toEqual(refusal);
    expect(other.seen).toEqual([]);
    expect(await scene.outcome(chart('1.0.0', hidden), { privateHosts: ['127.0.0.1'] })).toBe(
      `${hidden}/web:1.0.0`,
    );
  });
});

describe('a registry', () => {
  it('resolves a range over pages of tags, with _ for +', async () => {
    const revision = pushChart(registry, 'charts/web', '1.2.0+up');
    registry.override = ({ url = '' }, response) => {
      if (!url.includes('/tags/')) return false;
      const [tags, headers] = url.endsWith('last')
        ? [['1.2.0_up'], {}]
        : [['1.1.0', '2024', 'latest'], { link: '<?last>; rel="next"' }];
      return Boolean(response.writeHead(200, headers).end(JSON.stringify({ tags })));
    };
    const { digest } = await scene.fetch(chart('>=1', `oci://${registry.host}/charts`));
    expect(Object.values(scene.pins())).toEqual([{ version: '1.2.0+up', revision, digest }]);
  });

  it('gets the login of helm registry login', async () => {
    pushChart(registry, 'web', '1.0.0');
    registry.override = ({ headers }, response) =>
      headers.authorization !== BASIC &&
      Boolean(response.writeHead(401, { 'www-authenticate': 'Basic realm="r"' }).end());
    const remote = chart('1.0.0', `oci://${registry.host}`);
    expect(await scene.outcome(remote)).toEqual(failure('RENDER_FETCH', 'HTTP 401'));
    const file = scene.write(
      'logins.json',
      JSON.stringify({ auths: { [registry.host]: { auth: BASIC.slice(6) } } }),
    );
    expect(await scene.outcome(remote, { env: { HELM_REGISTRY_CONFIG: file } })).toBe(
      `oci://${registry.host}/web:1.0.0`,
    );
  });

  it('gives an artifact as a folder and a chart as an archive, by tag, range or digest', async () => {
    const digest = pushArtifact(registry, 'app:v1.0.0-rc.1', { 'deploy/a.yaml': 'a' });
    pushChart(registry, 'app', '1.1.0');
    for (const more of [
      { tag: 'v1.0.0-rc.1' },
      { digest, tag: '1.1.0' },
      { semver: '>=0-0', semverFilter: '-rc' },
    ])
      expect(readFileSync(join((await scene.fetch(artifact(more))).path, 'deploy/a.yaml'), 'utf8')).toBe('a');
    expect((await scene.fetch(artifact({ semver: '*' }))).path).toMatch(/chart\.tgz$/);
    expect(await scene.outcome(artifact({ digest, mediaType: 'text/plain' }))).toEqual(
      failure('RENDER_FETCH', 'no layer of the type'),
    );
  });

  it('refuses a version that was pushed again, although it still has the pinned content', async () => {
    const remote = chart('1.0.0', `oci://${registry.host}`);
    pushChart(registry, 'web', '1.0.0');
    const { digest } = await scene.fetch(remote);
    pushChart(registry, 'web', '1.0.0', { 'values.yaml': 'privileged: true' });
    scene.dropCache();
    expect(await scene.outcome(remote)).toEqual(failure('RENDER_DIGEST', `pins ${digest}`));
  });

  it('gives the pinned content after latest has moved, or an error if that is gone', async () => {
    const revision = pushArtifact(registry, 'app:latest', { 'a.yaml': 'a' });
    const remote = artifact({ tag: 'latest' });
    const first = await scene.fetch(remote);
    pushArtifact(registry, 'app:latest', { 'a.yaml': 'b' });
    scene.dropCache();
    expect(await scene.fetch(remote)).toEqual(first);
    registry.manifests.delete(`app:${revision}`);
    scene.dropCache();
    expect(await scene.outcome(remote)).toEqual(failure('RENDER_DIGEST', `pins ${revision}`));
  });
});
