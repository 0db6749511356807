// SPDX-License-Identifier: Apache-2.0
// `fetch`, `--fetch` and remote charts on the command line, and what a check says about the parts that it could not see.
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from '@jest/globals';
import { generateKeyPair } from '../../attest/sign/index.ts';
import { FORMAT_NAMES } from '../../cli/output/formats.ts';
import { check } from '../../library/index.ts';
import { startRegistry } from '../attest/oci/registry.ts';
import { pushChart, startCharts } from '../remote/servers.ts';
import { countersign } from './world.ts';

const [root, start] = [mkdtempSync(join(tmpdir(), 'countersign-fetch-')), process.cwd()];
const [charts, registry] = await Promise.all([startCharts(), startRegistry()]);
afterAll(async () => {
  process.chdir(start);
  await Promise.all([charts.close(), registry.close()]);
  rmSync(root, { recursive: true });
});

const POD = `apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  hostPID: {{ .Values.shared }}
  containers: [{name: web, image: web}]
`;
const CHART = { 'values.yaml': 'shared: false\n', 'templates/pod.yaml': POD };
charts.add('web', '1.0.0', CHART);
pushChart(registry, 'charts/web', '1.0.0', CHART);

const release = (version: string, values = '{}'): string => `apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: shop}
spec: {url: "${charts.url}"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: shop}
spec:
  chart: {spec: {chart: web, version: "${version}", sourceRef: {kind: HelmRepository, name: charts}}}
  values: ${values}
`;

function put(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

let cache = '';
beforeEach(() => {
  process.chdir(mkdtempSync(join(root, 'repository-')));
  cache = mkdtempSync(join(root, 'cache-'));
  put('release.yaml', release('1.0.0'));
  put('rules/main.rego', 'package main\n\ndeny contains "shares processes" if input.spec.hostPID\n');
  put(
    'countersign.yaml',
    `apiVersion: countersign.dev/v1alpha1
kind: Project
environments: [{name: live, tier: production, namespaces: [shop]}]
policies: [{path: rules}]
registries: [{host: localhost, private: true}]
`,
  );
});

const run = (line: string, world: Parameters<typeof countersign>[1] = {}) =>
  countersign(line.split(' '), { env: { COUNTERSIGN_CACHE: cache }, ...world });
const lastLine = ({ out }: { readonly out: string }): string | undefined => out.trimEnd().split('\n').at(-1);
const PARTLY = 'allowed: 1 of 2 parts checked, 0 failures, 1 warning in 2 objects, 1 rule';
const WHOLLY = 'allowed: 0 failures, 0 warnings in 3 objects, 1 rule';

describe('a release whose chart is not fetched', () => {
  it('is in the last line and fails with --fail-on warn, and nothing is downloaded', async () => {
    const asked = charts.seen.length;
    const checked = await run('check');
    expect([checked.exit, lastLine(checked)]).toEqual([0, PARTLY]);
    expect(checked.out).toContain('--fetch');
    expect((await run('check --fail-on warn')).exit).toBe(1);
    expect([charts.seen.length, existsSync('countersign.lock')]).toEqual([asked, false]);
  });

  it("is not checked by the library's check, although it is pinned", async () => {
    await run('fetch');
    const { parts } = await check({ manifests: ['.'], project: 'countersign.yaml' });
    expect(parts?.unchecked.map(({ reason }) => reason)).toEqual([
      `"${charts.url}/web 1.0.0" is remote, and not fetched`,
    ]);
  });

  it('is named in every format', async () => {
    await run(`check ${FORMAT_NAMES.map((name) => `--format ${name}=${cache}/${name}`).join(' ')}`);
    const text = (name: string): string => readFileSync(join(cache, name), 'utf8');
    expect(FORMAT_NAMES.filter((name) => !/not checked: /i.test(text(name)))).toEqual([]);
    expect(text('markdown')).toContain('### ⚠️ Countersign: allowed for live: 1 of 2 parts checked\n');
    expect(JSON.parse(text('json')).parts).toEqual({
      total: 2,
      checked: 1,
      unchecked: [
        { part: 'HelmRelease shop/web', reason: `"${charts.url}/web 1.0.0" is remote, and not fetched` },
      ],
    });
  });

  it('is named in the record, which replays, and a check that signs writes no lock file', async () => {
    put('ci.pem', generateKeyPair().privateKeyPem);
    chmodSync('ci.pem', 0o600);
    expect((await run(`check --fetch --record ${cache}/r.json --key ci.pem`)).exit).toBe(0);
    const { payload } = JSON.parse(readFileSync(`${cache}/r.json`, 'utf8')).dsseEnvelope;
    expect(JSON.parse(Buffer.from(payload, 'base64').toString()).predicate.findings).toEqual([
      {
        controls: [],
        object: '///HelmRelease shop/web',
        result: 'warn',
        rule: 'manifest.unchecked',
        severity: 'high',
      },
    ]);
    expect(existsSync('countersign.lock')).toBe(false);
    expect(await run(`replay ${cache}/r.json`)).toMatchObject({ exit: 0 });
  });

  it.each([
    ['y', WHOLLY],
    ['', PARTLY],
  ])('is offered at a terminal, where the answer is %j', async (answer, last) => {
    const checked = await run('check', {
      inIsTerminal: true,
      errIsTerminal: true,
      stdinLine: async () => answer,
    });
    expect(checked.err).toContain('fetch 1 remote now? [y/N] ');
    expect(lastLine(checked)).toBe(last);
  });
});

describe('a test hook of a fetched chart', () => {
  const hooked = (annotations: string) => ({
    ...CHART,
    'templates/pod.yaml': POD.replace('{name: web}', `{name: web, annotations: {${annotations}}}`),
  });
  charts.add('web', '3.0.0', hooked('helm.sh/hook: test'));
  charts.add('web', '3.1.0', hooked('helm.sh/hook: "test,pre-install"'));
  charts.add('web', '3.2.0', hooked('helm.sh/hook: test, argocd.argoproj.io/hook: Sync'));
  const pod =
    '{apiVersion: v1, kind: Pod, metadata: {name: web, annotations: {helm.sh/hook: test}}, spec: {hostPID: true, containers: [{name: web, image: web}]}}';
  charts.add('web', '3.3.0', { 'templates/pod.yaml': `{apiVersion: v1, kind: List, items: [${pod}]}` });
  charts.add('web', '3.4.0', { 'crds/pod.yaml': pod });

  it.each([
    ['only warns', '3.0.0', '', 'warn: shares processes (only if somebody runs helm test)'],
    ['fails if Flux runs it', '3.0.0', '  test: {enable: true}\n', 'fail: shares processes'],
    [
      'fails after a post-renderer',
      '3.0.0',
      '  commonMetadata: {labels: {a: b}}\n  postRenderStrategy: combined\n',
      'fail: shares processes',
    ],
    ['fails if it is also another hook', '3.1.0', '', 'fail: shares processes'],
    ['fails if it is also a hook of Argo CD', '3.2.0', '', 'fail: shares processes'],
    ['fails in a List, whose items Helm creates', '3.3.0', '', 'fail: shares processes'],
    ['fails in crds/, whose objects Helm creates', '3.4.0', '', 'fail: shares processes'],
  ])('%s', async (_name, version, more, finding) => {
    put('release.yaml', release(version, '{shared: true}') + more);
    expect((await run('check --fetch')).out.match(/(?:warn|fail): .*(?= \[)/g)).toEqual([finding]);
  });
});

describe('a release in a named path', () => {
  beforeEach(() => {
    put('shop/release.yaml', release('1.0.0', '{shared: true}'));
    put('shop/kustomization.yaml', 'resources: [release.yaml]\n');
  });

  it('is rendered if an overlay has it', async () => {
    expect([lastLine(await run('check shop')), (await run('check shop --fetch')).exit]).toEqual([PARTLY, 1]);
  });

  it('counts as not checked in a file and in the record of an overlay, unless --from renders it', async () => {
    put('ci.pem', generateKeyPair().privateKeyPem);
    chmodSync('ci.pem', 0o600);
    expect([
      lastLine(await run('check release.yaml --fetch')),
      lastLine(await run(`check shop --record ${cache}/r.json --key ci.pem`)),
      lastLine(await run('check release.yaml --from release.yaml --fetch')),
    ]).toEqual([PARTLY, PARTLY, WHOLLY]);
    expect((await run('fetch release.yaml')).err).toContain('HelmRelease shop/web is not fetched');
  });

  it('is checked although another path fails', async () => {
    put('bad/Chart.yaml', 'apiVersion: v2\nname: bad\nversion: 1.0.0\n');
    put('bad/templates/a.yaml', '{{ fail "broken" }}');
    const { exit, out } = await run('check bad shop --fetch');
    expect([exit, out.match(/broken|shares processes/g)]).toEqual([3, ['broken', 'shares processes']]);
    put('worse/Chart.yaml', 'apiVersion: v2\nname: worse\nversion: 1.0.0\n');
    put('worse/templates/a.yaml', '{{ fail "broken too" }}');
    expect((await run('check bad worse')).err.match(/broken( too)?/g)).toEqual(['broken', 'broken too']);
  });

  it('is checked although another source of --from fails', async () => {
    const gone = release('9.9.9')
      .replace(/^.*---/s, '---')
      .replace('name: web', 'name: gone');
    put('release.yaml', release('1.0.0', '{shared: true}') + gone);
    const { exit, out } = await run('check --from release.yaml --fetch');
    expect([exit, out.includes('[RENDER_FETCH]'), out.includes('shares processes')]).toEqual([3, true, true]);
    put('release.yaml', release('9.9.8') + gone);
    const { err } = await run('check --from release.yaml --fetch');
    expect(err.match(/9\.9\.\d(?=": .*\[RENDER_FETCH\])/g)).toEqual(['9.9.8', '9.9.9']);
  });
});

describe('fetch', () => {
  it('is needed for the digest of a set whose chart is pinned', async () => {
    await run('fetch');
    cache = mkdtempSync(join(root, 'cache-'));
    expect(await run('render . --digest')).toMatchObject({ exit: 3, out: '' });
  });

  it('lets --against decide although the earlier version is gone', async () => {
    put(
      'countersign.yaml',
      readFileSync('countersign.yaml', 'utf8').replace('tier:', 'against: allow, tier:'),
    );
    put(`${cache}/earlier/release.yaml`, release('0.1.0'));
    expect(lastLine(await run(`check --fetch --against ${cache}/earlier`))).toBe(WHOLLY);
  });

  it('pins a chart, which check then takes from the cache, and removes the pin when nothing uses it', async () => {
    expect(await run('fetch')).toEqual({
      exit: 0,
      out: '1 of 1 remote fetched; countersign.lock has 1 new and 0 removed pins: commit it\n',
      err: `fetch 1/1: ${charts.url}/web 1.0.0\n`,
    });
    const asked = charts.seen.length;
    put('release.yaml', release('1.0.0', '{shared: true}'));
    expect([(await run('check')).exit, charts.seen.length]).toEqual([1, asked]);
    put('release.yaml', 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n');
    expect((await run('fetch')).out).toBe(
      '0 of 0 remotes fetched; countersign.lock has 0 new and 1 removed pins: commit it\n',
    );
  });

  it('fails for a version that does not exist, and so does check --fetch', async () => {
    put('release.yaml', release('9.9.9'));
    const [fetched, checked] = [await run('fetch'), await run('check --fetch')];
    expect([fetched.exit, checked.exit]).toEqual([3, 3]);
    expect(fetched.err).toMatch(/^release\.yaml:\d+:\d+: .*9\.9\.9.*\[RENDER_FETCH\]$/m);
  });

  it('warns of a range, and refuses other content than the lock file pins', async () => {
    put('release.yaml', release('1.x'));
    expect((await run('check --fetch')).err).toContain('the cluster may resolve');
    cache = mkdtempSync(join(root, 'cache-'));
    charts.add('web', '1.0.0', { ...CHART, 'values.yaml': 'shared: false # changed\n' });
    const checked = await run('check --fetch');
    expect([checked.exit, checked.out.includes('[RENDER_DIGEST]')]).toEqual([3, true]);
  });
});

describe('a remote chart on the command line', () => {
  it.each([
    ['in a registry', `oci://${registry.host}/charts/web:1.0.0 --plain-http`],
    ['in a repository', `web --repo ${charts.url} --version 1.0.0`],
  ])('is checked and rendered %s', async (_, chart) => {
    const [checked, rendered] = [await run(`check ${chart} --set shared=true`), await run(`render ${chart}`)];
    expect([checked.exit, checked.out.includes(cache)]).toEqual([1, false]);
    expect(rendered.out).toBe(`---\n# Source: web/templates/pod.yaml\n${POD.replace(/{{.*}}/, 'false')}`);
    expect(existsSync('countersign.lock')).toBe(false);
  });

  it('names --plain-http for a registry on this machine without TLS', async () => {
    expect((await run(`check oci://${registry.host}/charts/web:1.0.0`)).err).toContain('add --plain-http');
  });

  it.each([
    ['check --repo https://charts.example', '--repo needs a remote chart'],
    ['check a b --repo https://charts.example', '--repo needs the name of one chart'],
    ['check oci://registry.example', '"oci://registry.example" is not the address of a chart'],
    ['check oci://registry.example/web:1 --version 2', 'the address has a version, and so has --version'],
  ])('refuses %s', async (line, message) => {
    const { exit, err } = await run(line);
    expect([exit, err.split('\n')[0]]).toEqual([2, `countersign: ${message}`]);
  });
});

describe('a local chart', () => {
  beforeEach(() => {
    rmSync('release.yaml');
    put('web/Chart.yaml', 'apiVersion: v2\nname: web\nversion: 1.0.0\n');
    put('web/values.yaml', 'shared: true\n');
    put('web/templates/tests/pod.yaml', POD);
    put(
      'web/templates/a.yaml',
      'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  labels: {a: b, a: b}\n',
    );
  });

  it('loses the templates that are excluded, but not for a record', async () => {
    const exclude = '--exclude web/templates/tests/**';
    expect([(await run('check')).exit, (await run(`check ${exclude}`)).exit]).toEqual([1, 0]);
    put('ci.pem', generateKeyPair().privateKeyPem);
    chmodSync('ci.pem', 0o600);
    const recorded = await run(`check web ${exclude} --record ${cache}/r.json --key ci.pem`);
    expect(recorded.exit).toBe(1);
    expect(recorded.err).toContain(
      'web/templates/tests/pod.yaml is excluded, but counts, because Helm applies it',
    );
  });

  it.each(['mine.yaml', 'web/values.yaml'])('names the line of a fault in %s', async (file) => {
    put('mine.yaml', 'a: b\n');
    put(file, 'shared:\u00a0false\nreplicas: 2\n');
    expect((await run('check web --values mine.yaml')).err.split('\n')[0]).toBe(
      `${file}:1:8: a no-break space (U+00A0) stands where YAML needs a plain space or none [RENDER_FAILED]`,
    );
  });
});
