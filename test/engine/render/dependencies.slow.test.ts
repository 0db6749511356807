// SPDX-License-Identifier: Apache-2.0
// The dependencies of a chart, and the names of a chart that was fetched.
import { describe, expect, it, jest } from '@jest/globals';
import { EngineError } from '../../../engine/index.ts';
import type { ChartSource } from '../../../engine/render/index.ts';
import { type Files, namesIn, objectNamed, packed, withRemotes } from './fetched.ts';
import { chartOf } from './place.ts';

jest.setTimeout(120_000);
const { renderer, place, serve, asked } = withRemotes();
const REPOSITORY = 'https://charts.example';
const job = { release: 'r', namespace: 'n', values: [] };
const db = (version: string): Uint8Array =>
  packed('db', version, objectNamed('{{ .Chart.Name }}-{{ .Chart.Version }}'));
const needs = (...entries: readonly string[]): string =>
  `dependencies:\n${entries.map((entry) => `  - {${entry}}\n`).join('')}`;
const chartYaml = (name: string, list: string): string =>
  `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n${list}`;
const onDb = (version: string, more = ''): string =>
  `name: db, version: "${version}", repository: "${REPOSITORY}"${more}`;

function render(list: string, files: Files = {}, more: Partial<ChartSource> = {}) {
  const made = place({ ...chartOf(objectNamed('web')), 'Chart.yaml': chartYaml('web', list), ...files });
  return renderer.chart({ path: made.folder, root: made.folder, job, ...more });
}

describe('a dependency', () => {
  it('comes from the cache, in each version that an alias asks for', async () => {
    serve(`${REPOSITORY}/db 1.x`, db('1.2.0'));
    serve(`${REPOSITORY}/db 2.0.0`, db('2.0.0'));
    const rendered = await render(
      needs(onDb('1.x', ', alias: old'), onDb('2.0.0', ', alias: new'), onDb('2.0.0')),
    );
    expect([namesIn(rendered), rendered.unchecked]).toEqual([
      ['db-2.0.0', 'new-2.0.0', 'old-1.2.0', 'web'],
      undefined,
    ]);
  });

  it('has the version of Chart.lock only while that is in step', async () => {
    serve(`${REPOSITORY}/db 1.1.0`, db('1.1.0'));
    serve(`${REPOSITORY}/db >=1.1`, db('1.9.0'));
    const lock = {
      'Chart.lock': `${needs(onDb('1.1.0'))}digest: sha256:421a88c965f3dc6690b65b0690d7ab970e3d5562d5cb479cbb65328aca6e0b29\n`,
    };
    expect(namesIn(await render(needs(onDb('>=1.0')), lock))).toEqual(['db-1.1.0', 'web']);
    expect(namesIn(await render(needs(onDb('>=1.1')), lock))).toEqual(['db-1.9.0', 'web']);
  });

  it('is found for requirements.yaml, a local dependency and a subchart', async () => {
    for (const version of ['1.0.0', '2.0.0', '3.0.0']) serve(`${REPOSITORY}/db ${version}`, db(version));
    const rendered = await render('', {
      'Chart.yaml': 'apiVersion: v1\nname: web\nversion: 1.0.0\n',
      'requirements.yaml': needs(onDb('1.0.0'), 'name: near, version: 1.0.0, repository: "file://near"'),
      'near/Chart.yaml': chartYaml('near', needs(onDb('2.0.0'))),
      'charts/sub/Chart.yaml': chartYaml('sub', needs(onDb('3.0.0'))),
    });
    expect(namesIn(rendered)).toEqual(['db-1.0.0', 'db-2.0.0', 'db-3.0.0', 'web']);
  });

  it('in charts/ is used as it is, and a stale archive is never replaced in silence', async () => {
    const files = { 'charts/db-1.0.0.tgz': db('1.0.0') };
    expect([namesIn(await render(needs(onDb('^1')), files)), asked.size]).toEqual([['db-1.0.0', 'web'], 0]);
    const kept = await render(needs(onDb('^2')), files);
    serve(`${REPOSITORY}/db ^2`, db('2.0.0'));
    const replaced = await render(needs(onDb('^2')), files);
    expect([kept, replaced].map((one) => [namesIn(one), one.unchecked?.map(({ reason }) => reason)])).toEqual(
      [
        [['db-1.0.0', 'web'], [`dependency "${REPOSITORY}/db ^2" is remote, and not fetched`]],
        [
          ['db-2.0.0', 'web'],
          ['dependency "charts/db-1.0.0.tgz" is stale, and version "^2" was checked instead'],
        ],
      ],
    );
  });

  it('that is not fetched is not checked, unless a condition or tag switches it off', async () => {
    const list = needs(
      onDb('1.0.0', ', alias: a, condition: a.enabled'),
      onDb('2.0.0', ', tags: [extra]'),
      onDb('3.0.0', ', alias: c, condition: c.enabled'),
    );
    const files = { 'values.yaml': '{a: {enabled: false}, c: {enabled: false}, tags: {extra: false}}' };
    const values = [{ kind: 'set', name: '--set', text: 'c.enabled=true' }] as const;
    const rendered = await render(list, files, { mayLack: true, job: { ...job, values } });
    expect([namesIn(rendered), rendered.warnings, rendered.source.isPartial]).toEqual([['web'], [], true]);
    expect(rendered.unchecked).toEqual([
      {
        part: rendered.source.name,
        reason: `dependency "${REPOSITORY}/db 3.0.0" is remote, and not fetched`,
        remedy: 'add --fetch, or run countersign fetch',
        location: { file: `${rendered.source.name}/Chart.yaml`, line: 7, column: 5 },
      },
    ]);
  });

  it('is an error if the chart must be whole, or needs its templates, or its download failed', async () => {
    const list = needs(onDb('1.0.0'), onDb('2.0.0', ', alias: b'));
    const hint = expect.stringContaining('--fetch');
    await expect(render(list)).rejects.toMatchObject({ code: 'RENDER_REMOTE', hint, location: { line: 5 } });
    expect(asked.size).toBe(2);
    const library = { 'templates/a.yaml': '{{ include "db.name" . }}' };
    await expect(render(list, library, { mayLack: true })).rejects.toMatchObject({
      code: 'RENDER_FAILED',
      hint,
    });
    serve(`${REPOSITORY}/db 2.0.0`, new EngineError('RENDER_DIGEST', 'differs'));
    await expect(render(list, {}, { mayLack: true })).rejects.toMatchObject({ code: 'RENDER_DIGEST' });
  });
});

describe('a fetched chart', () => {
  const at = { file: 'release.yaml', line: 3, column: 5 };
  const foreign = { name: 'oci://registry.example/db:1.0.0', at };
  const fetched = (template: string) => {
    const made = place({ 'chart.tgz': packed('db', '1.0.0', template) });
    return renderer.chart({ path: made.path('chart.tgz'), root: made.folder, job, foreign });
  };

  it('has its own name in the stream, the origins and the warnings', async () => {
    const { source, warnings } = await fetched(objectNamed('a{{ .Release.Revision }}'));
    expect([source.name, source.origins, source.rendering, warnings]).toEqual([
      foreign.name,
      [{ line: 1, file: `${foreign.name}/templates/a.yaml` }],
      { path: foreign.name, values: [] },
      [
        expect.stringMatching(
          /^oci:\/\/registry.example\/db:1.0.0\/templates\/a.yaml depends on the revision/,
        ),
      ],
    ]);
  });

  it('fails at the place that refers to it', async () => {
    await expect(fetched('\n{{ fail "no" }}')).rejects.toMatchObject({
      code: 'RENDER_FAILED',
      message: `${foreign.name}/templates/a.yaml:2: execution error at (db/templates/a.yaml:2:3): no`,
      location: at,
    });
  });
});
