// SPDX-License-Identifier: Apache-2.0
// How helmfiles are read: environments, what is not run, remote charts and errors. `npm run suite -- render` compares the objects with
// those of the real helmfile.
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, describe, expect, it, jest } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { openRenderer } from '../../../engine/render/index.ts';
import { notFetched, type Remote } from '../../../engine/render/remote.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { classifyPath, readPath } from '../../../project/discover/paths.ts';
import type { ManifestReadOptions } from '../../../project/discover/settings.ts';
import { findInstallation } from '../../../project/installation.ts';
import { countersign } from '../../cli/world.ts';

jest.setTimeout(120_000);
const { toolchain } = findInstallation();
const reader = openYamlReader(toolchain);
const renderer = openRenderer({ toolchain, yaml: reader, now: new Date() });
const top = realpathSync(mkdtempSync(join(tmpdir(), 'countersign-helmfile-')));
afterAll(async () => {
  await renderer.close();
  rmSync(top, { recursive: true });
});

const CHART = {
  'web/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
  'web/templates/map.yaml':
    'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: {{ .Release.Name }}}\ndata: {{ toJson .Values }}\n',
};

function folderOf(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(top, 'case-'));
  for (const [name, text] of Object.entries({ ...CHART, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

/** Searches a folder, and returns the values of each rendering, and each reason and error with its place. */
async function read(files: Readonly<Record<string, string>> | string, by: Partial<ManifestReadOptions> = {}) {
  const root = typeof files === 'string' ? files : folderOf(files);
  const short = (text: string): string => text.replaceAll(`${root}/`, '');
  const found = classifyPath(root, { reader, isExcluded: () => false, environ: {} });
  const {
    sources,
    unchecked = [],
    searched,
    warnings,
  } = await readPath(found, {
    ...{ reader, renderer, environment: undefined, mayLack: true, stdin: async () => new Uint8Array() },
    ...by,
    settings: { root, values: [], cluster: {}, ...by.settings },
  });
  const dataOf = (bytes: Uint8Array): unknown =>
    parseAllDocuments(Buffer.from(bytes).toString())[0]?.toJS().data;
  return {
    values: Object.fromEntries(sources.map(({ name, bytes }) => [short(name), dataOf(bytes)])),
    unchecked: unchecked.map(({ part, reason, location }) =>
      short(`${part}: ${reason} (${location?.file}:${location?.line})`),
    ),
    errors: (searched?.unread ?? []).map(({ message, location }) =>
      short(`${location?.file}:${location?.line}: ${message}`),
    ),
    skipped: [
      ...(searched?.others ?? []).map(({ name }) => name),
      ...(searched?.leftOut ?? []).map(({ path }) => path),
    ].map(short),
    warnings: warnings.map(short),
  };
}

const CLEAN = { unchecked: [], errors: [], skipped: [], warnings: [] };
const release = (name: string, rest = ''): string => `- {name: ${name}, chart: ./web, ${rest}}\n`;

describe('the environments of a helmfile', () => {
  const files = {
    'helmfile.yaml.gotmpl': `environments: {stage: {}, prod: {values: [prod.yaml]}}\n---\nreleases:\n${release('a', 'values: [a.yaml.gotmpl]')}`,
    'prod.yaml': 'size: large',
    'a.yaml.gotmpl': 'size: {{ .Values | get "size" "small" }}',
  };
  const prod = { 'helmfile.yaml.gotmpl (release a, prod)': { size: 'large' } };

  it('are all rendered, and neither the bare chart nor a values file is left over', async () => {
    const values = { 'helmfile.yaml.gotmpl (release a, stage)': { size: 'small' }, ...prod };
    expect(await read(files)).toEqual({ ...CLEAN, values });
  });

  it('are narrowed to the one that is named like ours', async () => {
    expect(await read(files, { environment: { name: 'production' }, mayLack: false })).toEqual({
      ...CLEAN,
      values: prod,
    });
  });

  it('leave out a release that lacks its values only in a bare "default"', async () => {
    const failing = { ...files, 'a.yaml.gotmpl': 'size: {{ .Values.size }}' };
    const named = (name: string) => files['helmfile.yaml.gotmpl'].replace('stage', name);
    expect(await read({ ...failing, 'helmfile.yaml.gotmpl': named('default') })).toEqual({
      ...CLEAN,
      values: prod,
      warnings: [expect.stringContaining('(release a) lacks values in the environment "default"')],
    });
    expect((await read(failing)).errors).toEqual([expect.stringContaining('no entry for key "size"')]);
  });

  it('are refused for a record, unless exactly one fits', async () => {
    await expect(read(files, { environment: { name: 'live' }, mayLack: false })).rejects.toMatchObject({
      code: 'RENDER_SOURCE',
      message: 'the helmfile has the environments "stage", "prod", and not exactly one is named like "live"',
    });
  });
});

describe('a helmfile without .gotmpl', () => {
  it('is run as a template that sees its own environment, if it is not YAML', async () => {
    const text = `environments:\n  default: {values: [{size: large}]}\nreleases:\n{{ if true }}\n${release('a', 'values: [{size: {{ .Values.size }} }]')}{{ end }}\n`;
    expect(await read({ 'helmfile.yaml': text })).toEqual({
      ...CLEAN,
      values: { 'helmfile.yaml (release a)': { size: 'large' } },
    });
  });

  it('cannot hide a release with actions in comments', async () => {
    const text = `releases:\n# {{ if false }}\n${release('a')}# {{ end }}\n`;
    expect(await read({ 'apps.yaml': text.replace(/- \{.*/, '- name: a\n  chart: ./web') })).toEqual({
      ...CLEAN,
      values: { 'apps.yaml (release a)': {} },
    });
  });
});

describe('programs and secrets', () => {
  it('leave only the releases that they touch not checked, and those are still rendered', async () => {
    const { values, unchecked } = await read({
      'helmfile.yaml.gotmpl': `environments: {default: {secrets: [sops.yaml]}}\n---\nreleases:\n${[
        release('exec', 'values: [{a: {{ exec "touch" (list "ran") }}, b: known}]'),
        release('ref', 'values: [{a: "ref+vault://x"}]'),
        release('secrets', 'secrets: [sops.yaml]'),
        release('encoded', 'values: [encoded.yaml.gotmpl]'),
        release('hook', 'hooks: [{events: [prepare], command: touch}]'),
        release('post', 'postRenderer: ./run'),
        release('whole', 'hooks: [{events: [postsync], command: touch}]'),
      ].join('')}`,
      'sops.yaml': 'password: ENC[x]\nsops: {}',
      'encoded.yaml.gotmpl': 'size: "{{ len .Values.password }}"',
    });
    expect(Object.values(values)).toEqual([
      { b: 'known' },
      {},
      { password: 'unknowntocountersign' },
      { size: '16' },
      {},
      {},
      {},
    ]);
    expect(unchecked.map((text) => text.replaceAll('helmfile.yaml.gotmpl', ''))).toEqual([
      ' (release exec): exec would run "touch" (:4)',
      ' (release ref): a value refers to a secret store (ref+vault://) (:5)',
      ' (release secrets): its "secrets" are not decrypted (:6)',
      ' (release encoded): its "secrets" are not decrypted (:1)',
      ' (release hook): a hook would run a program that prepares it (:8)',
      ' (release post): its "postRenderer" is a program (:9)',
    ]);
  });

  it.each([
    [
      'kubectl create namespace a -o yaml | kubectl apply -f - && echo done',
      ': a hook would run commands that may change the cluster',
    ],
    ['kubectl get configmap a > a.yaml', ' (release a): a hook would run a program that prepares it'],
    ['kubectl apply -f a.yaml; ./write', ' (release a): a hook would run a program that prepares it'],
  ])(
    'in a hook of the helmfile leave its releases checked only if they write no file: %s',
    async (script, said) => {
      const text = `hooks: [{events: [prepare], command: sh, args: [-c, "${script}"]}]\nreleases:\n${release('a')}`;
      expect((await read({ 'helmfile.yaml': text })).unchecked).toEqual([
        `helmfile.yaml${said} (helmfile.yaml:1)`,
      ]);
    },
  );

  it('give a chart the keys of an encrypted file if it requires them, and its plain values', async () => {
    const { values, unchecked } = await read({
      'helmfile.yaml': `releases:\n${release('a', 'secrets: [sops.yaml]')}`,
      'sops.yaml': 'salt: ENC[x]\nuser: plain\nsops: {}',
      'web/templates/need.yaml': '{{ $_ := required "a salt" .Values.salt }}',
    });
    expect([Object.values(values), unchecked.length]).toEqual([
      [{ salt: 'unknown-00000000', user: 'plain' }],
      1,
    ]);
  });

  it('are reported if they decide whether a release exists', async () => {
    const text = `releases:\n{{ if eq (exec "date" list) "x" }}\n${release('a')}{{ end }}`;
    expect((await read({ 'helmfile.yaml.gotmpl': text })).unchecked).toEqual([
      'helmfile.yaml.gotmpl: exec would run "date" (helmfile.yaml.gotmpl:2)',
    ]);
  });
});

describe('a template', () => {
  it('sees no variable of the job, only those that the user passes', async () => {
    const folder = folderOf({
      'helmfile.yaml.gotmpl': `releases:\n${release('a', 'values: [{a: "{{ env "PATH" }}{{ expandenv "$PATH" }}", b: {{ requiredEnv "TAG" }} }]')}`,
    });
    const run = (...flags: string[]) =>
      countersign(['render', join(folder, 'helmfile.yaml.gotmpl'), ...flags], {
        env: { PATH: '/bin', TAG: 'secret' },
      });
    expect((await run()).out).toContain('data: {"a":""}\n');
    expect((await run('--helmfile-var', 'TAG=v1')).out).toContain('data: {"a":"","b":"v1"}\n');
    expect((await read(folder)).unchecked).toEqual([
      'helmfile.yaml.gotmpl (release a): it requires the variable "TAG" (helmfile.yaml.gotmpl:2)',
    ]);
  });

  it('reads no file outside the root, and its error hides no other release', async () => {
    writeFileSync(join(top, 'outside.yaml'), 'a: outside');
    const folder = folderOf({
      'helmfile.yaml': `releases:\n${['a.gotmpl', 'b.gotmpl', 'link.txt', '../outside.yaml'].map((file, n) => release(`r${n}`, `values: [${file}], missingFileHandler: Warn`)).join('')}`,
      'a.gotmpl': '\n{{ readFile "../outside.yaml" }}',
      'b.gotmpl': '{{ readFile "link.txt" }}',
    });
    symlinkSync(join(top, 'outside.yaml'), join(folder, 'link.txt'));
    const { values, errors, unchecked } = await read(folder);
    const outside = (place: string) =>
      expect.stringMatching(`^${place}: .*outside the folder that may be read \\(release r`);
    expect(errors).toEqual([outside('a.gotmpl:2'), outside('b.gotmpl:1'), outside('helmfile.yaml:4')]);
    expect(values).toEqual({ 'helmfile.yaml (release r3)': {} });
    expect(unchecked).toEqual([
      'helmfile.yaml (release r3): no file below the root matches "../outside.yaml" (helmfile.yaml:5)',
    ]);
  });

  it("has Argo CD's functions in the other set, and no env", async () => {
    const texts = [
      '{{ .a | normalize }} {{ slugify 6 .a }} {{ fromYamlArray "[1]" | toYaml }}',
      '{{ env "HOME" }}',
    ];
    const templates = texts.map((text) => ({ name: 't', text, data: { a: 'Feat/My_Branch' } }));
    expect(await renderer.template({ functions: 'argo', missingKey: 'error', templates })).toEqual([
      { text: 'feat-my-branch feat - 1', unknown: [] },
      { text: '', unknown: [], error: { message: 'function "env" not defined', line: 1, column: 1 } },
    ]);
  });
});

describe('a remote chart', () => {
  const charts = [
    'web/a, version: 1.10',
    'web/b, version: ~2',
    'oci/c, version: 1.0.0',
    '"git::https://git.example/r.git@charts/d?ref=v1"',
  ];
  const files = {
    'helmfile.yaml': `repositories:\n- {name: web, url: "https://charts.example"}\n- {name: oci, url: registry.example/charts, oci: true}\nreleases:\n${charts.map((chart, n) => `- {name: r${n}, chart: ${chart}}\n`).join('')}`,
    'helmfile.lock': 'dependencies: [{name: b, repository: "https://charts.example", version: 2.1.0}]',
  };

  it('is asked for as the helmfile and its lock name it, and is not checked until it is fetched', async () => {
    const asked: Remote[] = [];
    const { unchecked, errors } = await read(files, {
      find: (remote, at) => {
        asked.push(remote);
        throw notFetched(remote, at);
      },
    });
    expect(asked).toEqual([
      { kind: 'chart', repository: 'https://charts.example', name: 'a', version: '1.10' },
      { kind: 'chart', repository: 'https://charts.example', name: 'b', version: '2.1.0' },
      { kind: 'chart', repository: 'oci://registry.example/charts', name: 'c', version: '1.0.0' },
      { kind: 'git', url: 'https://git.example/r.git', ref: 'v1' },
    ]);
    expect([unchecked.length, errors]).toEqual([4, []]);
  });

  it('may be in a repository that the helmfile above lists', async () => {
    const { unchecked } = await read({
      'helmfile.yaml': 'repositories: [{name: web, url: "https://charts.example"}]\nhelmfiles: [more.yaml]',
      'more.yaml': 'releases: [{name: a, chart: web/a}]',
    });
    expect(unchecked).toEqual([expect.stringContaining('"https://charts.example/a')]);
  });

  it('is an error for a record until it is fetched', async () => {
    await expect(read(files, { mayLack: false })).rejects.toMatchObject({ code: 'RENDER_REMOTE' });
  });
});

describe('a remote base', () => {
  const withBase = (text: string) => {
    const root = folderOf({ 'base.yaml': text });
    const helmfile = `bases: ["https://files.example/base.yaml"]\n---\nreleases:\n${release('a', 'values: [{size: "{{ .Values.size }}"}]')}`;
    return read(
      { 'helmfile.yaml.gotmpl': helmfile },
      { find: () => ({ path: join(root, 'base.yaml'), root, name: 'base', digest: '' }) },
    );
  };

  it('gives its settings and values', async () => {
    expect(await withBase('environments: {default: {values: [{size: large}]}}')).toEqual({
      ...CLEAN,
      values: { 'helmfile.yaml.gotmpl (release a)': { size: 'large' } },
    });
  });

  it.each([
    ['values: [{size: "{{ readFile `a` }}"}]', 'has templates'],
    ['commonLabels: {a: "\\x7b\\x7b readFile `a` }}"}', 'has templates'],
    ['environments: {default: {values: [web/Chart.yaml]}}', 'names further files'],
    ['releases: [{name: b, chart: ./web}]', 'has "releases"'],
  ])('cannot read the repository: %s', async (text, why) => {
    expect((await withBase(text)).unchecked).toEqual([
      `helmfile.yaml.gotmpl: a remote file that it includes ${why} (helmfile.yaml.gotmpl:1)`,
    ]);
  });
});

it('adds the dependencies of a release, and forces its namespace', async () => {
  const { out } = await countersign([
    'render',
    join(import.meta.dirname, '../../render/helmfiles/added/helmfile.yaml'),
  ]);
  const objects = parseAllDocuments(out).map((one) => one.toJS());
  expect(objects.map(({ metadata, data }) => [metadata.name, metadata.namespace, data.size])).toEqual([
    ['forced-extra', 'other', 'small'],
    ['added-more', undefined, 'large'],
    ['added', 'shop', undefined],
  ]);
});

it('gives no stand-in to objects that are printed or signed', async () => {
  const files = { 'helmfile.yaml': `releases:\n${release('a', 'values: [{password: "ref+vault://x"}]')}` };
  expect(Object.values((await read(files, { mayLack: false })).values)).toEqual([{}]);
});

it('tells a chart the APIs that replace a beta version, and skips a schema that is remote', async () => {
  const { values, warnings } = await read({
    'helmfile.yaml': `releases:\n${release('a')}`,
    'web/values.schema.json': '{"$ref": "https://schemas.example/web.json"}',
    'web/templates/map.yaml':
      '{{ $v := ternary "v1" "v1beta1" (.Capabilities.APIVersions.Has "batch/v1/CronJob") }}\napiVersion: batch/{{ $v }}\nkind: CronJob\nmetadata: {name: a}\ndata: {{ $v }}\n',
  });
  expect([Object.values(values), warnings]).toEqual([
    ['v1'],
    [expect.stringContaining('were not validated')],
  ]);
});

it('points a finding to the line of the values template that decides', async () => {
  const folder = folderOf({
    'helmfile.yaml': `releases:\n${release('a', 'values: [a.yaml.gotmpl]')}`,
    'a.yaml.gotmpl': '{{- /* one\ntwo */ -}}\nname: a\nhost: {{ true }}\n',
    'web/templates/pod.yaml':
      'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  hostNetwork: {{ .Values.host }}\n  containers: [{name: a, image: a}]\n',
  });
  const { exit, out } = await countersign(['check', '--all', relative('.', join(folder, 'helmfile.yaml'))]);
  expect([exit, out]).toEqual([1, expect.stringContaining('a.yaml.gotmpl:4:1')]);
});
