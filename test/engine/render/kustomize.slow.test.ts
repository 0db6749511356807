// SPDX-License-Identifier: Apache-2.0
// Kustomize folders with remotes, charts, files outside their folder, and entries that fail.
import { describe, expect, it, jest } from '@jest/globals';
import { locate, readDocuments } from '../../../engine/manifest/index.ts';
import type { RenderedStream } from '../../../engine/render/index.ts';
import type { KustomizeSource } from '../../../engine/render/source.ts';
import { type Files, namesIn, objectNamed, packed, withRemotes } from './fetched.ts';
import { frame } from './place.ts';

jest.setTimeout(120_000);
const { renderer, place, serve, asked } = withRemotes();
const GIT = 'https://git.example/a/b';
const BASE = `${GIT}//deploy?ref=v1`;
const FILE = 'https://files.example/c.yaml';
const CHART = 'helmCharts:\n  - {name: db, repo: "oci://registry.example", version: 1.0.0';

function build(kustomization: string, files: Files = {}, more: Partial<KustomizeSource> = {}) {
  const made = place({
    'app/kustomization.yaml': kustomization,
    'app/own.yaml': objectNamed('own'),
    ...files,
  });
  return renderer.kustomize({ path: made.path('app'), root: made.folder, ...more });
}
const textOf = ({ source }: RenderedStream): string => Buffer.from(source.bytes).toString();
const patchOf = (name: string): string => `{patch: ${JSON.stringify(objectNamed(name, '{patched: "yes"}'))}}`;

/** The places that decide `data.a` of each object. */
const deciders = ({ source }: RenderedStream) =>
  Promise.all(
    readDocuments([source], frame.yaml).map(async (document) => {
      const location = locate(source, document, '/data/a');
      const { decidedBy } = (await source.trace?.({ document, pointer: '/data/a', location })) ?? location;
      return `${decidedBy?.file.replace(source.name, '')}:${decidedBy?.line}`;
    }),
  );

describe('a remote', () => {
  it('is a base, component, resource, patch or file of a generator, also inside another remote', async () => {
    serve(`${GIT} v1`, {
      'deploy/kustomization.yaml': `resources: [../base, "${FILE}", "git@git.example:a/inner.git"]`,
      'base/kustomization.yaml': 'resources: [a.yaml]',
      'base/a.yaml': objectNamed('a', '{a: b}'),
      'part/kustomization.yaml': 'kind: Component\nnameSuffix: -x',
    });
    serve('git@git.example:a/inner.git', {
      'kustomization.yaml': 'resources: [b.yaml]',
      'b.yaml': objectNamed('b', '{a: b}'),
    });
    serve(FILE, objectNamed('c', '{a: b}'));
    serve('https://files.example/patch', objectNamed('a', '{patched: "yes"}'));
    serve('https://files.example/text', 'hello');
    const rendered = await build(
      `components: ["${GIT}//part?ref=v1"]\nresources: ["${BASE}"]\npatches: [{path: "https://files.example/patch"}]
configMapGenerator: [{name: d, options: {disableNameSuffixHash: true}, files: ["https://files.example/text", "k=https://files.example/text"]}]`,
    );
    expect(namesIn(rendered)).toEqual(['a-x', 'b-x', 'c-x', 'd-x']);
    expect(textOf(rendered)).toMatch(/patched: "yes".*k: hello\n {2}text: hello/s);
    expect(rendered.source.origins?.map(({ file }) => file)).toEqual([
      `${GIT}@v1/base/a.yaml`,
      'git@git.example:a/inner.git/b.yaml',
      FILE,
      `${rendered.source.name}/kustomization.yaml`,
    ]);
    expect((await deciders(rendered)).slice(0, 3)).toEqual(Array(3).fill('/kustomization.yaml:2'));
  });

  it('cannot reach the files of the user, even where a kustomization may read outside its folder', async () => {
    const made = place({
      'kustomization.yaml': `resources: [own, "${BASE}"]`,
      'own/kustomization.yaml': 'resources: [a.yaml]',
      'own/a.yaml': objectNamed('own'),
    });
    const climb = '../'.repeat(20) + made.folder.slice(1);
    for (const text of [
      `resources: ["${climb}/own"]`,
      `configMapGenerator: [{name: a, files: ["${made.path('own/a.yaml')}"]}]`,
    ]) {
      serve(`${GIT} v1`, { 'deploy/kustomization.yaml': `namePrefix: x\n${text}` });
      await expect(
        renderer.kustomize({ path: made.folder, root: made.folder, isUnrestricted: true }),
      ).rejects.toMatchObject({
        code: 'RENDER_FAILED',
        message: expect.stringContaining(`${GIT}@v1/deploy`),
        location: { file: made.path('kustomization.yaml'), line: 1, column: 19 },
      });
    }
  });

  it('that refers to itself, or lacks the folder, is refused', async () => {
    serve(`${GIT} v1`, { 'deploy/kustomization.yaml': `resources: ["${BASE}"]` });
    await expect(build(`resources: ["${BASE}"]`)).rejects.toMatchObject({
      message: 'remote bases are nested deeper than 10 levels',
    });
    await expect(build(`resources: ["${GIT}//../x?ref=v1"]`)).rejects.toMatchObject({
      message: `"${GIT}@v1" has no folder "../x"`,
    });
  });

  it('that is not fetched is an error, after all others were asked for', async () => {
    await expect(
      build(`resources: ["${BASE}", "${FILE}"]\n${CHART}, valuesFile: "https://files.example/v"}`),
    ).rejects.toMatchObject({
      code: 'RENDER_REMOTE',
      location: { line: 1, column: 13 },
    });
    expect([...asked]).toEqual([
      `${GIT} v1`,
      FILE,
      'https://files.example/v',
      'oci://registry.example/db 1.0.0',
    ]);
  });
});

describe('an entry that fails', () => {
  const rest = (text: string, files: Files = {}) => build(text, files, { mayLack: true });
  const summary = (one: RenderedStream) => [
    namesIn(one),
    one.source.isPartial,
    one.unread?.map(({ code }) => code),
  ];

  it('leaves the other resources, with the changes that still apply', async () => {
    const rendered = await rest(
      `namePrefix: x-\nresources: [own.yaml, "${BASE}"]\npatches: [${patchOf('remote')}, ${patchOf('own')}]
configMapGenerator: [{name: remote, behavior: merge, literals: [a=b]}]\nreplicas: [{name: remote, count: 2}]`,
    );
    expect(summary(rendered)).toEqual([['x-own'], true, ['RENDER_REMOTE']]);
    expect(textOf(rendered)).toContain('patched: "yes"');
  });

  it('is searched for within its base, so the patches of other bases stay', async () => {
    const deleting = JSON.stringify(
      '{$patch: delete, apiVersion: v1, kind: ConfigMap, metadata: {name: own}}',
    );
    const rendered = await rest('resources: [own.yaml, ../twin, ../far]', {
      'twin/kustomization.yaml': `resources: [own.yaml, twin.yaml]\npatches: [{patch: ${deleting}}]`,
      'twin/own.yaml': objectNamed('own'),
      'twin/twin.yaml': objectNamed('twin'),
      'far/kustomization.yaml': `resources: [near.yaml, "${BASE}"]\npatches: [${patchOf('remote')}]`,
      'far/near.yaml': objectNamed('near'),
    });
    expect(summary(rendered)).toEqual([['near', 'own', 'twin'], true, ['RENDER_REMOTE']]);
  });

  it('may be a missing file or a plugin', async () => {
    expect(summary(await rest('resources: [none.yaml, own.yaml]'))).toEqual([
      ['own'],
      true,
      ['RENDER_FAILED'],
    ]);
    const plugin =
      'apiVersion: viaduct.ai/v1\nkind: ksops\nmetadata:\n  name: p\n  annotations:\n    config.kubernetes.io/function: "exec: {path: ksops}"\n';
    for (const field of ['generators', 'transformers']) {
      const { unread } = await rest(`resources: [own.yaml]\n${field}: [p.yaml]`, { 'app/p.yaml': plugin });
      expect(unread).toMatchObject([
        { code: 'RENDER_FAILED', hint: expect.stringContaining('plugins are not run') },
      ]);
    }
  });

  it('leaves nothing if it is a patch whose failure no missing part explains, or the only resource', async () => {
    await expect(rest(`resources: [own.yaml]\npatches: [${patchOf('other')}]`)).rejects.toMatchObject({
      code: 'RENDER_FAILED',
    });
    await expect(rest(`resources: ["${BASE}"]`)).rejects.toMatchObject({ code: 'RENDER_REMOTE' });
  });
});

describe('a chart of helmCharts', () => {
  const serveChart = (template: string): void =>
    serve('oci://registry.example/db 1.0.0', packed('db', '1.0.0', template, 'a: one\nb: one'));

  it('is fetched with its values, and a finding leads to the value or the entry', async () => {
    serveChart(
      `${objectNamed('a', '\n  a: {{ .Values.a }}')}---\n${objectNamed('b', '\n  a: fixed-{{ len .Values }}')}`,
    );
    serve('https://files.example/v', 'c: two');
    const rendered = await build(
      `${CHART}, valuesFile: "https://files.example/v",\n     valuesInline: {a: three}}`,
    );
    expect(textOf(rendered)).toMatch(/a: three.*a: fixed-3/s);
    expect(rendered.source.origins?.[0]?.file).toBe('oci://registry.example/db@1.0.0/templates/a.yaml');
    expect(await deciders(rendered)).toEqual(['/kustomization.yaml:3', '/kustomization.yaml:2']);
  });

  it('with random values is reported like any other chart', async () => {
    serveChart(objectNamed('a', '{a: x{{ randAlphaNum 20 }} }'));
    expect((await build(`${CHART}}`)).unstable).toMatchObject([{ rule: 'render.unstable', path: '/data/a' }]);
  });

  it('fails at its entry', async () => {
    serveChart('{{ fail "no" }}');
    await expect(build(`${CHART}}`)).rejects.toMatchObject({ code: 'RENDER_FAILED', location: { line: 2 } });
    await expect(build(`${CHART}, value: 1}`)).rejects.toMatchObject({
      code: 'RENDER_SOURCE',
      location: { line: 2 },
    });
  });
});

it.each([['resources: [../a.yaml]'], [`${CHART}, valuesFile: ../a.yaml}`]])(
  'a file outside the folder is read only where that is allowed, and never outside the root: %s',
  async (text) => {
    serve(
      'oci://registry.example/db 1.0.0',
      packed('db', '1.0.0', objectNamed('{{ .Values.metadata.name }}')),
    );
    const made = place({ 'app/kustomization.yaml': text, 'a.yaml': objectNamed('a') });
    const source = { path: made.path('app'), root: made.folder };
    await expect(renderer.kustomize(source)).rejects.toMatchObject({
      code: 'RENDER_FAILED',
      hint: expect.stringContaining('LoadRestrictionsNone'),
    });
    expect(namesIn(await renderer.kustomize({ ...source, isUnrestricted: true }))).toEqual(['a']);
    await expect(
      renderer.kustomize({ ...source, root: source.path, isUnrestricted: true }),
    ).rejects.toMatchObject({ code: 'INPUT_UNREADABLE' });
  },
);
