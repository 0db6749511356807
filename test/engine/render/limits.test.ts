// SPDX-License-Identifier: Apache-2.0
// What a hostile chart or folder may try: each ends with its code and a hint, and the next rendering works.
import { symlinkSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, describe, expect, it } from '@jest/globals';
import { writeArchive } from '../../../engine/archive/index.ts';
import { EngineError } from '../../../engine/index.ts';
import { openRenderer, type RenderedStream, type Renderer } from '../../../engine/render/index.ts';
import { limitMemory } from '../../../engine/render/memory.ts';
import { recognise } from '../../../engine/render/recognise.ts';
import { expectThrown } from '../../expect.ts';
import { member, tar } from '../archive/tar.ts';
import { chartOf, frame, makePlace, type RenderFolder } from './place.ts';

const MIB = 1024 * 1024;
const rendererOf = (deadlineMs: number): Renderer =>
  openRenderer({ ...frame, limits: { deadlineMs, maxMemoryBytes: 384 * MIB } });
const renderer = rendererOf(8_000);
const hasty = rendererOf(1_000);
afterAll(() => Promise.all([renderer.close(), hasty.close()]));
const places: RenderFolder[] = [];
afterEach(() => {
  for (const made of places.splice(0)) made.remove();
});

const tarOf = (type: string, name: string): Uint8Array =>
  gzipSync(tar(member(name, '', { type, link: '/etc/passwd' })));

function chart(
  files: Readonly<Record<string, string | Uint8Array>>,
  path = '',
  by = renderer,
): Promise<RenderedStream> {
  const made = makePlace(files);
  places.push(made);
  const job = { release: 'r', namespace: 'n', values: [] };
  return by.chart({ path: made.path(path), root: made.folder, job });
}

const CALM = 'kind: A\napiVersion: v1\nmetadata: {name: a}\n';
const works = async (by = renderer): Promise<void> => {
  const { source } = await chart(chartOf(CALM), '', by);
  expect(Buffer.from(source.bytes).toString()).toBe(`---\n# Source: web/templates/a.yaml\n${CALM}`);
};

describe('a template', () => {
  it('that loops for ever is stopped at the deadline', async () => {
    const loop = '{{ range until 100000 }}{{ range until 100000 }}{{ end }}{{ end }}';
    await expect(chart(chartOf(loop), '', hasty)).rejects.toMatchObject({
      code: 'RENDER_DEADLINE',
      message: 'rendering did not finish within 1000 ms',
      location: { file: expect.stringMatching(/\/Chart\.yaml$/) },
      hint: expect.stringContaining('range'),
    });
    await works(hasty);
  }, 120_000);

  it('that prints a gigabyte is stopped at the memory limit', async () => {
    const flood = `{{ range until 100000 }}{{ repeat 100000 "x" }}{{ end }}`;
    await expect(chart(chartOf(flood))).rejects.toMatchObject({
      code: 'RENDER_LIMIT',
      message: 'rendering needs more memory than 384 MiB',
      location: { file: expect.stringMatching(/\/Chart\.yaml$/) },
      hint: expect.stringContaining('produces too much'),
    });
    await works();
  }, 120_000);

  it('that includes itself is refused by Helm', async () => {
    const self = '{{ define "x" }}{{ include "x" . }}{{ end }}{{ include "x" . }}';
    await expect(chart(chartOf(self))).rejects.toMatchObject({ code: expect.stringMatching(/^RENDER_/) });
    await works();
  }, 120_000);

  it('reads no file and no environment', async () => {
    await expect(chart(chartOf('a: {{ env "HOME" }}'))).rejects.toMatchObject({
      code: 'RENDER_FAILED',
      message: expect.stringContaining('function "env" not defined'),
      location: { line: 1, column: 1, file: expect.stringMatching(/\/templates\/a\.yaml$/) },
    });
    const { source } = await chart(chartOf('a: {{ .Files.Get "../../etc/passwd" | quote }}'));
    expect(Buffer.from(source.bytes).toString()).toContain('a: ""');
  }, 60_000);

  it('reaches no schema on the network', async () => {
    const files = { ...chartOf(CALM), 'values.schema.json': '{"$ref": "https://shop.example/schema.json"}' };
    await expect(chart(files)).rejects.toMatchObject({ code: 'RENDER_REMOTE' });
  }, 60_000);
});

describe('a packed chart', () => {
  const packed = Object.entries(chartOf(CALM)).map(([path, text]) => ({
    path: `web/${path}`,
    bytes: Buffer.from(text),
  }));

  it('is rendered from memory', async () => {
    const { source } = await chart({ 'web.tgz': writeArchive(packed, 'web.tgz') }, 'web.tgz');
    expect(Buffer.from(source.bytes).toString()).toContain('# Source: web/templates/a.yaml');
  }, 60_000);

  it.each([
    ['a link', '2', 'web/templates/l.yaml', 'INPUT_UNREADABLE'],
    ['a hard link', '1', 'web/templates/l.yaml', 'INPUT_UNREADABLE'],
    ['a path that leaves', '0', 'web/../../x', 'INPUT_UNREADABLE'],
    ['a device', '3', 'web/dev', 'INPUT_UNREADABLE'],
  ])('with %s is refused', async (_, type, name, code) => {
    await expect(chart({ 'web.tgz': tarOf(type, name) }, 'web.tgz')).rejects.toMatchObject({ code });
  });

  it('inside another has the same limits', async () => {
    const files = { ...chartOf(CALM), 'charts/sub.tgz': tarOf('2', 'sub/templates/l.yaml') };
    await expect(chart(files)).rejects.toMatchObject({ code: 'INPUT_UNREADABLE' });
  });

  it('is refused if it is not an archive', async () => {
    await expect(chart({ 'web.tgz': 'no archive' }, 'web.tgz')).rejects.toMatchObject({
      code: 'INPUT_UNREADABLE',
    });
  });
});

describe('a Kustomize folder', () => {
  const build = (made: RenderFolder, path: string, root = made.folder): Promise<RenderedStream> =>
    renderer.kustomize({ path: made.path(path), root });

  it('cannot read a file outside the root through a symbolic link', async () => {
    const made = makePlace({ 'app/kustomization.yaml': 'resources: [a.yaml]\n', 'secret.yaml': CALM });
    places.push(made);
    symlinkSync('../secret.yaml', made.path('app/a.yaml'));
    await expect(build(made, 'app', made.path('app'))).rejects.toMatchObject({ code: 'INPUT_UNREADABLE' });
  }, 60_000);

  it('that refers to itself is refused', async () => {
    const made = makePlace({
      'a/kustomization.yaml': 'resources: [../b]\n',
      'b/kustomization.yaml': 'resources: [../a]\n',
    });
    places.push(made);
    await expect(build(made, 'a')).rejects.toMatchObject({ code: 'RENDER_FAILED' });
  }, 60_000);

  it('that refers to a missing file is refused', async () => {
    const made = makePlace({ 'kustomization.yaml': 'resources: [none.yaml]\n' });
    places.push(made);
    await expect(build(made, '')).rejects.toMatchObject({
      code: expect.stringMatching(/^RENDER_/),
      message: expect.stringContaining('none.yaml'),
    });
  }, 60_000);

  it('that needs plugins is refused', async () => {
    const plugin =
      'apiVersion: v1\nkind: Plugin\nmetadata:\n  name: p\n  annotations:\n    config.kubernetes.io/function: |\n      exec: {path: ./run.sh}\n';
    const made = makePlace({ 'kustomization.yaml': 'generators: [p.yaml]\n', 'p.yaml': plugin });
    places.push(made);
    await expect(build(made, '')).rejects.toMatchObject({
      code: 'RENDER_FAILED',
      hint: expect.stringContaining('plugins are not run'),
    });
  }, 60_000);
});

describe('the detection of source types', () => {
  it('distinguishes charts, packed charts, Kustomize folders and files', () => {
    const made = makePlace({
      'chart/Chart.yaml': '',
      'k1/kustomization.yaml': '',
      'k2/kustomization.yml': '',
      'k3/Kustomization': '',
      'files/a.yaml': '',
      'web.tgz': '',
      'both/Chart.yaml': '',
      'both/Kustomization': '',
    });
    places.push(made);
    const kinds = ['chart', 'k1', 'k2', 'k3', 'files', 'web.tgz', 'files/a.yaml', 'nothing'].map((name) =>
      recognise(made.path(name)),
    );
    expect(kinds).toEqual([
      'chart',
      'kustomize',
      'kustomize',
      'kustomize',
      'plain',
      'archive',
      'plain',
      'plain',
    ]);
    expect(recognise('-')).toBe('plain');
    expectThrown(() => recognise(made.path('both')), EngineError, 'RENDER_SOURCE');
  });
});

describe('the memory limit', () => {
  it('is written into the module', () => {
    const bare = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, 5, 3, 1, 0, 2);
    expect([...limitMemory(bare, 3 * 65_536)]).toEqual([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, 5, 4, 1, 1, 2, 3]);
    expectThrown(() => limitMemory(bare, 65_536), EngineError, 'TOOLCHAIN_FAILED');
    expectThrown(() => limitMemory(bare.subarray(0, 8), 65_536), EngineError, 'TOOLCHAIN_FAILED');
  });
});
