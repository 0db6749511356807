// SPDX-License-Identifier: Apache-2.0
// What a rendering does not show, and a cluster may get all the same.
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, describe, expect, it } from '@jest/globals';
import { EngineError } from '../../../engine/index.ts';
import { openRenderer, type RenderedStream, undelivered } from '../../../engine/render/index.ts';
import { refuseInCrds } from '../../../engine/render/unseen/index.ts';
import { expectRejected } from '../../expect.ts';
import { member, tar } from '../archive/tar.ts';
import { chartOf, frame, makePlace, type RenderFolder } from './place.ts';

const renderer = openRenderer(frame);
afterAll(() => renderer.close());
const places: RenderFolder[] = [];
afterEach(() => {
  for (const made of places.splice(0)) made.remove();
});
const place = (files: Readonly<Record<string, string | Uint8Array>>): RenderFolder => {
  const made = makePlace(files);
  places.push(made);
  return made;
};

const POD = 'kind: Pod\napiVersion: v1\nmetadata: {name: a}\n';
const DEFINITION =
  'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: a.b}\n';

function chart(
  files: Readonly<Record<string, string | Uint8Array>>,
  { path = '', ...more }: { readonly path?: string; readonly includeCrds?: boolean } = {},
): Promise<RenderedStream> {
  const made = place(files);
  const job = { release: 'r', namespace: 'n', values: [], ...more };
  return renderer.chart({ path: made.path(path), root: made.folder, job });
}

describe('an object in crds/ that is not a definition', () => {
  const packed = gzipSync(
    tar(
      member('web/Chart.yaml', chartOf('')['Chart.yaml'] ?? ''),
      member('web/crds/a.json', '{"kind": "Pod", "apiVersion": "v1", "metadata": {"name": "a"}}'),
    ),
  );

  it.each([
    ['of the chart', { ...chartOf(POD), 'crds/deep/a.YML': `${DEFINITION}---\n${POD}` }, ''],
    [
      'of a chart in it',
      {
        ...chartOf(POD),
        'charts/sub/Chart.yaml': 'apiVersion: v2\nname: sub\nversion: 1.0.0\n',
        'charts/sub/crds/a.yaml': POD,
      },
      '',
    ],
    ['of a packed chart in it', { ...chartOf(POD), 'charts/web-1.tgz': packed }, ''],
    ['of a packed chart', { 'web-1.tgz': packed }, 'web-1.tgz'],
  ])('%s is refused, unless crds/ is rendered too', async (_, files, path) => {
    await expectRejected(
      chart(files, { path }),
      EngineError,
      'RENDER_FAILED',
      'Pod "a" is in crds/ but is not a CustomResourceDefinition; Helm would still create it unchecked',
    );
    // Where they are asked for they are checked, and where Flux is told to skip them they are never created.
    for (const includeCrds of [true, false]) await chart(files, { path, includeCrds });
  });

  it('is refused in a fetched chart too, whose definitions alone may have a key twice', async () => {
    const definition = DEFINITION.replace(' {name: a.b}', '\n  name: a.b\n  name: a.c');
    const fetched = (text: string): Promise<RenderedStream> => {
      const { folder } = place({ ...chartOf(POD), 'crds/a.yaml': text });
      const job = { release: 'r', namespace: 'n', values: [] };
      return renderer.chart({ path: folder, root: folder, foreign: { name: 'web' }, job });
    };
    await fetched(definition);
    for (const text of [
      `${definition}kind: Pod\n`,
      `${definition}\u2028kind: Pod\n`,
      `${DEFINITION}---\n${POD}`,
    ])
      await expect(fetched(text)).rejects.toBeInstanceOf(EngineError);
  });

  it('is assumed to exist if Helm cannot render crds/', async () => {
    const files = [{ path: 'crds/a.yaml', bytes: Buffer.from(POD) }];
    const answer = { error: 'out of luck', wanted: [], origins: [], warnings: [], lookups: [] };
    const render = async () => ({ ...answer, stream: new Uint8Array() });
    const about = { path: 'web', nameOf: String, yaml: frame.yaml };
    await expectRejected(refuseInCrds(files, render, about), EngineError, 'RENDER_FAILED', 'out of luck');
  });

  it('is not looked for in a chart that is itself called crds', async () => {
    const files = [{ path: 'charts/crds/templates/a.yaml', bytes: Buffer.from(POD) }];
    const render = () => Promise.reject(new Error('rendered'));
    await refuseInCrds(files, render, { path: 'web', nameOf: String, yaml: frame.yaml });
    const own = [{ path: 'charts/crds/crds/a.yaml', bytes: Buffer.from(POD) }];
    await expect(
      refuseInCrds(own, render, { path: 'web', nameOf: String, yaml: frame.yaml }),
    ).rejects.toThrow('rendered');
  });

  it('is distinguished from definitions, empty files, and files that Helm does not read', async () => {
    const files = {
      'crds/a.yaml': DEFINITION,
      'crds/none.yaml': '# later\n',
      'crds/left.yaml': POD,
      '.helmignore': 'crds/left.yaml\n',
      'templates/crds/a.yaml': `{{- if .Values.none }}\n${POD}{{- end }}\n`,
      'crds/README.md': POD,
      'mycrds/a.yaml': 'x: 1\n',
    };
    expect((await chart({ ...chartOf(POD), ...files })).warnings).toEqual([]);
  });
});

describe('a warning', () => {
  it('names templates that depend on an upgrade', async () => {
    const template = `{{ if .Release.IsUpgrade }}\n${POD}{{ end }}`;
    expect((await chart(chartOf(template))).warnings).toEqual([
      'templates/a.yaml depends on whether the release is installed or upgraded: it was rendered as an installation, and an upgrade may differ',
    ]);
  });

  it('names templates that depend on the revision, but not the notes', async () => {
    const files = {
      ...chartOf(`# {{ .Release.Revision }}\n${POD}`),
      'templates/NOTES.txt': '{{ .Release.Revision }}',
    };
    expect((await chart(files)).warnings).toEqual([
      'templates/a.yaml depends on the revision of the release: it was rendered as revision 1, and an upgrade may differ',
    ]);
  });

  const beside = (name: string): string =>
    `${name} is not part of the rendered output, so it was not checked`;

  it('names manifests beside a chart, but not values files', async () => {
    const files = { 'b.yaml': POD, 'values-x.yaml': POD, 'notes.yaml': 'kind: x\n', 'b.txt': POD };
    expect((await chart({ ...chartOf(POD), ...files })).warnings).toEqual([beside('b.yaml')]);
  });

  it('names manifests that a kustomization does not include', async () => {
    const { folder } = place({
      Kustomization: 'resources: [a.yaml]\n',
      'a.yaml': POD,
      'b.json': '{"kind":"Pod","apiVersion":"v1"}',
      'countersign.yaml': 'apiVersion: countersign.dev/v1alpha1\nkind: Project\n',
      'sub/c.yaml': POD,
    });
    const { warnings } = await renderer.kustomize({ path: folder, root: folder });
    expect(warnings).toEqual([beside('b.json')]);
  });
});

describe('an object that a controller does not apply', () => {
  const warnings = (annotation: string): readonly string[] =>
    undelivered(
      [
        {
          name: 'a.yaml',
          bytes: Buffer.from(POD.replace('{name: a}', `{name: a, annotations: {${annotation}}}`)),
        },
      ],
      frame.yaml,
    );

  it.each([
    ['kustomize.toolkit.fluxcd.io/ssa: Ignore', 'Flux does not apply it'],
    [
      'kustomize.toolkit.fluxcd.io/reconcile: disabled',
      'Flux does not change it if the cluster already has it',
    ],
    ['argocd.argoproj.io/hook: Skip', 'Argo CD does not apply it'],
  ])('is named for %s', (annotation, effect) => {
    expect(warnings(annotation)).toEqual([`a.yaml: Pod "a" has the annotation ${annotation}, so ${effect}`]);
  });

  it('is not reported if the annotation has another value', () => {
    expect(warnings('kustomize.toolkit.fluxcd.io/ssa: Merge')).toEqual([]);
  });
});
