// SPDX-License-Identifier: Apache-2.0
// Fetched charts that need more than the sandbox has, or that only Helm and Argo CD accept.
import { describe, expect, it, jest } from '@jest/globals';
import { readDocuments } from '../../../engine/manifest/index.ts';
import type { ChartSource } from '../../../engine/render/index.ts';
import { packChart } from '../../remote/servers.ts';
import { namesIn, objectNamed, withRemotes } from './fetched.ts';
import { frame } from './place.ts';

jest.setTimeout(120_000);
const { renderer, place, serve } = withRemotes();
const job = { release: 'web', namespace: 'shop', values: [] };
type Texts = Readonly<Record<string, string>>;

/** Renders a chart with the files `own`, whose fetched dependency has the files `fetched`. */
function render(fetched: Texts, own: Texts = {}, more: Partial<ChartSource> = { mayLack: true }) {
  serve('https://charts.example/db 1.0.0', packChart('db', '1.0.0', fetched));
  const { folder } = place({
    'Chart.yaml':
      '{apiVersion: v2, name: web, version: 1.0.0, dependencies: [{name: db, alias: store, version: 1.0.0, repository: "https://charts.example"}]}',
    ...own,
  });
  return renderer.chart({ path: folder, root: folder, job, ...more });
}

describe('a remote schema', () => {
  // The sandbox has no network, so this address is never contacted.
  const remote = { 'values.schema.json': '{"$ref": "https://schemas.example/a.json"}' };
  const template = { 'templates/a.yaml': objectNamed('a') };

  it('of a fetched chart is skipped with a warning', async () => {
    const rendered = await render({ ...remote, ...template }, {}, {});
    expect([namesIn(rendered), rendered.warnings, rendered.unchecked]).toEqual([
      ['a'],
      ['the values are not validated, because values.schema.json refers to "https://schemas.example/a.json"'],
      undefined,
    ]);
  });

  it("of the user's chart stays an error, and so do values that another schema refuses", async () => {
    await expect(render(template, remote)).rejects.toMatchObject({ code: 'RENDER_REMOTE' });
    await expect(render(remote, { 'values.schema.json': '{"required": ["size"]}' })).rejects.toMatchObject({
      message: expect.stringContaining("values don't meet"),
    });
  });
});

describe('a template that needs a cluster', () => {
  const lookup = {
    'templates/_a.tpl': `{{ define "owner" }}{{ if not (lookup "v1" "Pod" "" "") }}{{ fail "no controller was found" }}{{ end }}{{ end }}
{{ define "size" }}{{ required "the size is missing" .Values.size }}{{ end }}`,
    'templates/a.yaml': objectNamed('a', '{owner: "{{ include "owner" . }}"}'),
    'templates/b.yaml': objectNamed('b'),
  };

  it('gets the one API that it requires', async () => {
    const guard =
      '{{ if not (.Capabilities.APIVersions.Has "a.example/v1") }}{{ fail "install it first" }}{{ end }}\n';
    const rendered = await render({ 'templates/a.yaml': guard + objectNamed('a') });
    expect([namesIn(rendered), rendered.unchecked]).toEqual([['a'], undefined]);
  });

  it('is left out if its lookup finds nothing, and the chart is not checked', async () => {
    const rendered = await render(lookup);
    expect([namesIn(rendered), rendered.unchecked?.map(({ reason }) => reason)]).toEqual([
      ['b'],
      [
        expect.stringMatching(
          /^charts\/db\/templates\/a.yaml needs an object of the cluster: .*no controller/,
        ),
      ],
    ]);
  });

  it("is an error for a record, in the user's chart, and if a value is missing", async () => {
    const failed = { code: 'RENDER_FAILED' };
    await expect(render(lookup, {}, {})).rejects.toMatchObject(failed);
    await expect(render({}, lookup)).rejects.toMatchObject(failed);
    await expect(render({ ...lookup, 'templates/a.yaml': '{{ include "size" . }}' })).rejects.toMatchObject(
      failed,
    );
  });
});

describe('a key that a template writes twice', () => {
  const twice = { 'templates/a.yaml': objectNamed('a', '\n  city: Zürich\n  size: "1"\n  city: Bern') };
  const dataOf = async (...given: Parameters<typeof render>) =>
    readDocuments([(await render(...given)).source], frame.yaml).map(({ value }) => Object(value).data);

  it('has its last value in a fetched chart', async () => {
    expect(await dataOf(twice)).toEqual([{ city: 'Bern', size: '1' }]);
  });

  it('does not change a block of text before it', async () => {
    const data = '\n  script: |\n    run\n  city: Zürich\n  city: Bern';
    expect(await dataOf({ 'templates/a.yaml': objectNamed('a', data) })).toEqual([
      { city: 'Bern', script: 'run\n' },
    ]);
  });

  it("is refused in the user's chart, and for Flux", async () => {
    const refused = { code: 'INPUT_DUPLICATE_KEY' };
    await expect(dataOf({}, twice)).rejects.toMatchObject(refused);
    await expect(dataOf(twice, {}, { refusesRepeatedKeys: true })).rejects.toMatchObject(refused);
  });
});
