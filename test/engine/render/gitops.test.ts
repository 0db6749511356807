// SPDX-License-Identifier: Apache-2.0
// What is planned for a GitOps source; test/cli/golden/render-flux-* and render-argo-* show what it renders to.
import { afterAll, describe, expect, it } from '@jest/globals';
import { EngineError } from '../../../engine/index.ts';
import type { Plan } from '../../../engine/render/gitops/context.ts';
import { thrownBy } from '../../expect.ts';
import { makePlace } from './place.ts';
import { application, kustomization, planIn, release } from './plans.ts';

const place = makePlace({
  'web/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
  'web/more.yaml': 'a: b\n',
  'over/kustomization.yaml': 'resources: []\n',
  'jsonnet/web.jsonnet': '{}',
});
afterAll(place.remove);

const plan = (text: string, chart?: string): readonly Plan[] => planIn(place, text, chart);

const refused = (text: string): object => {
  const error = thrownBy(() => plan(text));
  if (!(error instanceof EngineError)) throw new Error('expected an EngineError', { cause: error });
  const { code, message, location } = error;
  return { code, message, line: location?.line };
};

const LOCAL = 'chart: {spec: {chart: web, sourceRef: {kind: GitRepository, name: r}}}';
const jobOf = ([first]: readonly Plan[]): object | undefined =>
  first?.kind === 'chart' ? first.source.job : undefined;
const editOf = ([first]: readonly Plan[]): object | undefined =>
  first?.kind === 'kustomize' ? first.source.edit : undefined;

describe('a known field that is not supported', () => {
  const hint = (text: string): string | undefined => {
    const error = thrownBy(() => plan(text));
    return error instanceof EngineError ? error.hint : undefined;
  };

  it.each([
    [
      kustomization('{path: ./over, decryption: {provider: age}}'),
      4,
      '"spec.decryption.provider" is not supported by Flux',
      'set it to sops',
    ],
    [
      kustomization('{path: ./over, patchesJson6902: []}'),
      4,
      '"spec.patchesJson6902" belongs to API versions',
      'to "patches"',
    ],
    [
      release(`{${LOCAL}, postRenderers: [{kustomize: {patchesJson6902: []}}]}`),
      4,
      '"spec.postRenderers.0.kustomize.patchesJson6902" belongs to API versions',
      'to "patches"',
    ],
    [
      release(`{${LOCAL}, postRenderStrategy: all}`),
      4,
      '"spec.postRenderStrategy" is not a strategy of Flux',
      'combined, separate, nohooks',
    ],
    [
      application('{path: web, plugin: {name: p}}'),
      6,
      '"spec.source.plugin" runs a program',
      'countersign check -',
    ],
    [
      application('{path: jsonnet, directory: {jsonnet: {}}}'),
      6,
      'Countersign does not evaluate Jsonnet',
      'countersign check -',
    ],
  ])('gets a hint about an alternative', (text, line, message, instead) => {
    expect(refused(text)).toMatchObject({
      code: 'RENDER_SOURCE',
      line,
      message: expect.stringContaining(message),
    });
    expect(hint(text)).toContain(instead);
  });
});

describe('an Application', () => {
  it.each([
    ['a:1', { name: 'a', newTag: '1' }],
    ['a=b', { name: 'a', newName: 'b' }],
    ['r:5000/a=s:5000/b:2', { name: 'r:5000/a', newName: 's:5000/b', newTag: '2' }],
    ['a@sha256:00', { name: 'a', digest: 'sha256:00' }],
    ['r.example/a:1@sha256:00', { name: 'r.example/a', newTag: '1', digest: 'sha256:00' }],
  ])('names the image %s', (image, is) => {
    expect(editOf(plan(application(`{path: over, kustomize: {images: ["${image}"]}}`)))).toMatchObject({
      images: [is],
    });
  });

  it('gets the same release name, namespace and values as in Argo CD', () => {
    const helm =
      '{valueFiles: [/web/more.yaml], parameters: [{name: t, value: "x", forceString: true}, {name: s, value: "a,b\\\\,c"}]}';
    expect(jobOf(plan(application(`{path: web, helm: ${helm}}`)))).toMatchObject({
      release: 'shop',
      namespace: 'shop',
      includeCrds: true,
      kubeVersion: '1.37',
      values: [
        { kind: 'yaml', text: 'a: b\n' },
        { kind: 'set', text: 's=a\\,b\\,c' },
        { kind: 'string', text: 't=x' },
      ],
    });
  });

  it.each([
    ['{path: web, helm: {version: v3, postRender: x}}', '"spec.source.helm.postRender" is not supported'],
    ['{path: ../web}', '"spec.source.path" is outside the repository'],
    [
      '{path: over, kustomize: {images: [":1"]}}',
      '"spec.source.kustomize.images.0" must be an image reference',
    ],
    [
      '{path: web, helm: {valueFiles: ["$other/a.yaml"]}}',
      '"spec.source.helm.valueFiles.0" refers to an unknown source: "other"',
    ],
    ['{path: web, helm: [a]}', '"spec.source.helm" must be a map'],
    ['{repoURL: x}', '"spec.source.path" is missing'],
  ])('of %s is refused with its place', (source, message) => {
    expect(refused(application(source))).toEqual({ code: 'RENDER_SOURCE', message, line: 6 });
  });

  it('with a remote chart is told to vendor it', () => {
    const source = '{repoURL: "https://charts.shop.example", chart: web, targetRevision: 1.x}';
    expect(refused(application(source))).toMatchObject({ code: 'RENDER_REMOTE' });
    expect(jobOf(plan(application(source), place.path('web')))).toMatchObject({ release: 'shop' });
  });
});

describe('a HelmRelease', () => {
  it('gets the same release name as in Flux', () => {
    expect(jobOf(plan(release(`{${LOCAL}}`)))).toMatchObject({ release: 'web', namespace: 'flux' });
    expect(jobOf(plan(release(`{${LOCAL}, targetNamespace: shop}`)))).toMatchObject({
      release: 'shop-web',
      namespace: 'shop',
      includeCrds: true,
    });
    expect(jobOf(plan(release(`{${LOCAL}, releaseName: own, install: {crds: Skip}}`)))).toMatchObject({
      release: 'own',
      includeCrds: false,
    });
    // What only an upgrade creates is not in the stream, and looked at all the same.
    const later = plan(release(`{${LOCAL}, install: {crds: Skip}, upgrade: {crds: Create}}`));
    expect(jobOf(later)).not.toHaveProperty('includeCrds');
    const long = 'a'.repeat(60);
    expect(jobOf(plan(release(`{${LOCAL}}`, long)))).toMatchObject({
      release: expect.stringMatching(/^a{40}-[0-9a-f]{12}$/),
    });
  });

  it('overrides its values with those for one path, which are text if they are quoted or literal', () => {
    const given =
      'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndata: {values.yaml: "a: 1", one: "5", two: \'"5"\', three: "{a,b}"}\n---\n';
    const from = (fields: string): string => `{kind: ConfigMap, name: c, ${fields}}`;
    const valuesFrom = [
      from('valuesKey: one, targetPath: p'),
      from('valuesKey: two, targetPath: q'),
      from('valuesKey: three, targetPath: r, literal: true'),
      from('valuesKey: values.yaml'),
    ].join(', ');
    expect(
      jobOf(plan(given + release(`{${LOCAL}, values: {p: 4}, valuesFrom: [${valuesFrom}]}`))),
    ).toMatchObject({
      values: [
        { kind: 'yaml', text: 'a: 1' },
        { kind: 'yaml', text: '{"p":4}' },
        { kind: 'set', text: 'p=5' },
        { kind: 'string', text: 'q=5' },
        { kind: 'string', text: 'r=\\{a\\,b\\}' },
      ],
    });
  });

  it('reads values files from the root of the source, or from a chart of a HelmRepository', () => {
    const chart = (kind: string, more: string): string =>
      release(`{chart: {spec: {chart: web, sourceRef: {kind: ${kind}, name: r}, ${more}}}}`);
    const [own] = plan(
      chart('GitRepository', 'valuesFiles: [web/more.yaml, none.yaml], ignoreMissingValuesFiles: true'),
    );
    expect(own).toMatchObject({
      source: { defaults: { bytes: Buffer.from('a: b\n') }, job: { valuesFiles: [] } },
    });
    expect(refused(chart('GitRepository', 'valuesFiles: [more.yaml]'))).toMatchObject({
      code: 'INPUT_UNREADABLE',
    });
    const files = 'valuesFiles: [more.yaml, none.yaml], ignoreMissingValuesFiles: true';
    expect(jobOf(plan(chart('HelmRepository', files), place.path('web')))).toMatchObject({
      valuesFiles: ['more.yaml'],
    });
    expect(thrownBy(() => plan(chart('GitRepository', files), place.path('web')))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: expect.stringContaining('which is not available'),
    });
  });

  it('of a chart in a registry needs the chart', () => {
    const text = release(
      '{chart: {kind: OCIRepository, spec: {url: "oci://r.example/web", ref: {semver: "1"}}}}',
    );
    expect(refused(text)).toMatchObject({ code: 'RENDER_REMOTE' });
    expect(jobOf(plan(text, place.path('web')))).toMatchObject({ release: 'web' });
  });

  it.each([
    [
      `{${LOCAL}, valuesFrom: [{kind: Secret, name: s}]}`,
      '"spec.valuesFrom.0" refers to Secret "s", which is only in the cluster',
    ],
  ])('of %s is refused', (spec, message) => {
    expect(refused(release(spec))).toEqual({ code: 'RENDER_SOURCE', message, line: 4 });
  });

  it('with a remote chart is told to vendor it', () => {
    expect(refused(release('{chartRef: {kind: OCIRepository, name: x}}'))).toMatchObject({
      code: 'RENDER_REMOTE',
    });
  });
});
