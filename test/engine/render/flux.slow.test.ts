// SPDX-License-Identifier: Apache-2.0
// Whole Flux repositories, as a search reads them. Remotes come from a folder that stands for the cache.
import { afterAll, describe, expect, it } from '@jest/globals';
import { EngineError } from '../../../engine/index.ts';
import { readDocuments } from '../../../engine/manifest/index.ts';
import { isSameRepository } from '../../../engine/render/gitops/address.ts';
import { isHarmless } from '../../../engine/render/gitops/unknown.ts';
import { openRenderer } from '../../../engine/render/index.ts';
import { addressOf, type FindRemote, notFetched } from '../../../engine/render/remote.ts';
import { renderContained } from '../../../project/discover/render.ts';
import { searchFolder } from '../../../project/discover/search.ts';
import { frame, makePlace } from './place.ts';

const object = (apiVersion: string, kind: string, name: string, rest: string): string =>
  `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}, namespace: flux}\n${rest}\n`;
const source = (kind: string, name: string, spec: string): string =>
  object('source.toolkit.fluxcd.io/v1', kind, name, `spec: ${spec}`);
const applies = (name: string, path: string, more = '', from = 'GitRepository, name: flux-system'): string =>
  object(
    'kustomize.toolkit.fluxcd.io/v1',
    'Kustomization',
    name,
    `spec: {path: ${path}, sourceRef: {kind: ${from}}, ${more}}`,
  );
const release = (more = ''): string =>
  object(
    'helm.toolkit.fluxcd.io/v2',
    'HelmRelease',
    'web',
    `spec: {chartRef: {kind: OCIRepository, name: web}, ${more}}`,
  );
const chartAt = (tag: string): string =>
  source('OCIRepository', 'web', `{url: "oci://r.example/web", ref: {tag: "${tag}"}}`);
const pod = (spec: string): string => object('v1', 'Pod', 'a', `spec: ${spec}`);
const variable = (name: string): string => `\${${name}}`;
const FROM_SECRET = 'postBuild: {substituteFrom: [{kind: Secret, name: vars}]}';

const cache = makePlace({
  ...Object.fromEntries(
    ['1', '2'].flatMap((tag) => [
      [`oci_r.example_web_${tag}/Chart.yaml`, 'apiVersion: v2\nname: web\nversion: 1.0.0\n'],
      [
        `oci_r.example_web_${tag}/templates/a.yaml`,
        `${pod(`{tag: ${tag}, values: {{ toJson .Values }} }`)}
{{- if .Values.monitor }}{{ fail "install monitoring.coreos.com/v1 first" }}{{ end }}`,
      ],
    ]),
  ),
  'oci_r.example_web_apps/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
  'oci_r.example_web_apps/templates/a.yaml': `{{- if .Values.addsHelm }}{{ $_ := set .Values.apps.own "helm" dict }}{{ end }}
${object('argoproj.io/v1alpha1', 'Application', 'own', 'spec: {source: {{ toJson .Values.apps.own }} }')}`,
  'https_git.example_team_refs_tags_v1/app/release.yaml': chartAt('1') + release(),
  'https_git.example_team_refs_tags_v1/app/ignored.yaml': pod('{ignored: true}'),
  'https_git.example_team_refs_tags_v1/plain/pod.yaml': pod('{team: true}'),
  'https_git.example_team_refs_tags_v1/thief/ks.yaml': applies('thief', './private'),
});
const find: FindRemote = (remote, at) => {
  const name = addressOf(remote);
  if (name.endsWith(' changed')) throw new EngineError('RENDER_DIGEST', 'the digest differs');
  if (name.endsWith(' missing')) throw notFetched(remote, at);
  const path = cache.path(name.replaceAll(/[:/ ]+/g, '_'));
  return { path, root: path, name, digest: name };
};
const renderer = openRenderer({ ...frame, find });
afterAll(async () => {
  await renderer.close();
  cache.remove();
});

/** The specs of all Pods, the parts that are not checked, and the errors. */
async function read(files: Readonly<Record<string, string>>, mayLack = true): Promise<object> {
  const place = makePlace(files);
  const { yaml } = frame;
  const done = await renderContained(searchFolder(place.folder, { reader: yaml, isExcluded: () => false }), {
    ...{ renderer, yaml, find, mayLack, root: place.folder, cluster: {}, environment: undefined },
    isHere: (url) => isSameRepository(url, ['git@git.example:own.git']),
    runsOf: () => [],
  });
  const streams = [...done.files, ...done.rendered.map((one) => one.source)];
  const pods = readDocuments(streams, yaml).filter(({ id }) => id?.kind === 'Pod');
  place.remove();
  const file = (at?: { file: string }): string | undefined =>
    at?.file.replace(/.*countersign-render-\w+\//, '');
  return {
    pods: pods.map(({ value }) => Object(value).spec),
    unchecked: done.unchecked.map(({ part, reason, location }) => `${file(location)}: ${part}: ${reason}`),
    errors: done.unread.map(({ code, message, location }) => `${file(location)}: ${message} [${code}]`),
  };
}
const whole = (...pods: readonly object[]): object => ({ pods, unchecked: [], errors: [] });

describe('a Flux repository', () => {
  it('leaves a variable that nobody sets empty, unless the check signs', async () => {
    const files = {
      'ks.yaml': applies('a', './a', 'postBuild: {substitute: {A: b}}'),
      'a/pod.yaml': pod(`{hostname: "a${variable('A')}${variable('X')}"}`),
    };
    expect(await read(files)).toEqual(whole({ hostname: 'ab' }));
    expect(await read(files, false)).toMatchObject({ errors: [expect.stringContaining('"X" is not set')] });
  });

  it('gives each cluster the chart version that its own variables choose', async () => {
    const cluster = (name: string, tag: string) => ({
      [`clusters/${name}/ks.yaml`]:
        applies('apps', './apps', 'postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}') +
        applies('vars', `./vars/${tag}`),
      [`vars/${tag}/vars.yaml`]: object('v1', 'ConfigMap', 'vars', `data: {TAG: "${tag}"}`),
    });
    const apps = { 'apps/web.yaml': chartAt(variable('TAG')) + release() };
    expect(await read({ ...cluster('a', '1'), ...cluster('b', '2'), ...apps })).toEqual(
      whole({ tag: 1, values: {} }, { tag: 2, values: {} }),
    );
  });

  it('finds generated values by their hashed name, in a file outside the folder', async () => {
    const files = {
      'ks.yaml': applies('web', './web'),
      'values.yaml': 'a: 1\n',
      'web/web.yaml': chartAt('1') + release('valuesFrom: [{kind: ConfigMap, name: values}]'),
      'web/names.yaml':
        'nameReference: [{kind: ConfigMap, fieldSpecs: [{kind: HelmRelease, path: spec/valuesFrom/name}]}]',
      'web/kustomization.yaml':
        'namespace: flux\nresources: [web.yaml]\nconfigurations: [names.yaml]\nconfigMapGenerator: [{name: values, files: [../values.yaml]}]',
    };
    expect(await read(files)).toEqual(whole({ tag: 1, values: { a: 1 } }));
  });

  const team = source(
    'GitRepository',
    'team',
    '{url: "https://git.example/team", ref: {tag: v1}, ignore: ignored.yaml}',
  );

  it('follows another repository, with its ignore rules and the sources in it', async () => {
    expect(
      await read({ 'ks.yaml': team + applies('team', './app', '', 'GitRepository, name: team') }),
    ).toEqual(whole({ tag: 1, values: {} }));
  });

  it('adds the files that a GitRepository includes', async () => {
    const own = source(
      'GitRepository',
      'own',
      '{url: "https://git.example/own", include: [{repository: {name: team}, fromPath: plain, toPath: app/team}]}',
    );
    const files = { 'ks.yaml': team + own + applies('app', './app', '', 'GitRepository, name: own') };
    expect(await read(files)).toEqual(whole({ team: true }));
  });

  it('does not let a source in fetched content read the repository', async () => {
    const files = {
      'ks.yaml': team + applies('team', './thief', '', 'GitRepository, name: team'),
      'private/a.txt': '',
    };
    expect(await read(files)).toEqual({
      ...whole(),
      unchecked: [
        'ks.yaml: Kustomization flux/thief: it is declared in fetched content, which may not read this repository',
      ],
    });
  });

  it('does not check a Bucket, or a chart that is not fetched, and fails for a wrong digest', async () => {
    const files = {
      'a/web.yaml': chartAt('missing') + release(),
      'b/web.yaml': chartAt('changed') + release(),
      'c/ks.yaml': applies('files', './x', '', 'Bucket, name: files'),
    };
    expect(await read(files)).toEqual({
      pods: [],
      unchecked: [
        'c/ks.yaml: Kustomization flux/files: Bucket "files" cannot be fetched',
        'a/web.yaml: HelmRelease flux/web: "oci://r.example/web missing" is remote, and not fetched',
      ],
      errors: ['b/web.yaml: HelmRelease flux/web, 2: the digest differs [RENDER_DIGEST]'],
    });
  });

  it('does not check a fetched chart that needs an API which the environment does not list', async () => {
    expect(await read({ 'web.yaml': chartAt('1') + release('values: {monitor: true}') })).toEqual({
      ...whole(),
      unchecked: [expect.stringContaining('install monitoring.coreos.com/v1 first')],
    });
  });

  it('replaces a variable in a name before the name is validated', async () => {
    const more = 'decryption: {provider: sops}, postBuild: {substitute: {HOST: a.b}}';
    const files = {
      'ks.yaml': applies('app', './app', more),
      'app/kustomization.yaml': 'resources: [pod.yaml]',
      'app/pod.yaml': object('v1', 'Pod', `"${variable('HOST/./-')}"`, 'spec: {}'),
    };
    expect(await read(files)).toEqual(whole({}));
  });

  it('lets an Application of a fetched chart read the repository only if the user has written its source', async () => {
    const files = (values: string) => ({
      'web.yaml': chartAt('apps') + release(`values: {apps: {own: {path: own}}${values}}`),
      'own/kustomization.yaml': 'resources: [pod.yaml]',
      'own/pod.yaml': pod('{}'),
    });
    expect(await read(files(''))).toEqual(whole({}));
    expect(await read(files(', addsHelm: true'))).toEqual({
      ...whole({}),
      unchecked: [expect.stringContaining('may not read this repository')],
    });
  });

  it('refuses aliases without limit in a post-renderer', async () => {
    const patch = 'a: &a [*a]';
    const more = `postRenderers: [{kustomize: {patches: [{patch: "${patch}"}]}}]`;
    expect(await read({ 'web.yaml': chartAt('1') + release(more) })).toEqual({
      ...whole(),
      errors: [expect.stringMatching(/\[INPUT_\w+\]$/)],
    });
  });
});

describe('a value that only the cluster has', () => {
  const secret = object('v1', 'Secret', 'vars', 'stringData: {X: "ENC[AES256_GCM,data:a]"}');
  const using = (key: string) => ({
    'ks.yaml': secret + applies('a', './a', FROM_SECRET),
    'a/pod.yaml': pod(`{${key}: "${variable('X')}"}`),
  });
  const depends = (key: string): string =>
    `"spec.${key}" of Pod depends on a value that only the cluster has (Secret "vars")`;

  it('gets a stand-in, and leaves its part unchecked unless its field is harmless', async () => {
    expect(await read(using('hostname'))).toEqual(whole({ hostname: 'unknowntocountersign' }));
    expect(await read(using('hostPID'))).toEqual({
      ...whole({ hostPID: false }),
      unchecked: [`ks.yaml: Kustomization flux/a: ${depends('hostPID')}`],
    });
  });

  it('may replace a default in an embedded values file', async () => {
    const values = object('v1', 'ConfigMap', 'values', `data: {values.yaml: "a: ${variable('X:=false')}"}`);
    expect(await read({ 'ks.yaml': applies('a', './a', FROM_SECRET), 'a/values.yaml': values })).toEqual({
      ...whole(),
      unchecked: [expect.stringContaining('"data.values.yaml" of ConfigMap depends on')],
    });
  });

  it('never gets into a signed set', async () => {
    expect(await read(using('hostname'), false)).toMatchObject({
      errors: [`ks.yaml: Kustomization flux/a: ${depends('hostname')} [RENDER_SOURCE]`],
    });
  });

  it('is harmless at the targetPath of a password, but not as a whole values file', async () => {
    const from = (more: string) => ({
      'web.yaml': chartAt('1') + release(`valuesFrom: [{kind: Secret, name: s${more}}]`),
    });
    expect(await read(from(', targetPath: password'))).toEqual(
      whole({ tag: 1, values: { password: 'unknowntocountersign' } }),
    );
    expect(await read(from(''))).toEqual({
      ...whole({ tag: 1, values: {} }),
      unchecked: ['web.yaml: HelmRelease flux/web: only the cluster has the values in Secret "s"'],
    });
    expect(await read(from(''), false)).toEqual({
      ...whole(),
      unchecked: [expect.stringContaining('only in the cluster')],
    });
  });

  it.each([
    ['spec.rules.host', true],
    ['spec.containers.env.value', true],
    ['spec.containers.image', false],
    ['spec.values.image.name', false],
    ['roleRef.name', false],
    ['spec.replicas', false],
  ])('in %s is harmless: %s', (path, is) => expect(isHarmless(path.split('.'))).toBe(is));
});

it.each([
  ['ssh://git@GitHub.com:22/shop/fleet.git', true],
  ['https://user:token@github.com/shop/fleet/', true],
  ['https://mirror.example/github/fleet', undefined],
  ['https://github.com/shop/web', false],
  ['/srv/fleet', undefined],
])('%s is the checked repository: %s', (url, is) => {
  expect(isSameRepository(url, ['git@github.com:shop/fleet.git'])).toBe(is);
});
