// SPDX-License-Identifier: Apache-2.0
// Which objects Argo CD deploys for an Application; what it does not tell before a deployment is refused.
import { afterAll, describe, expect, it } from '@jest/globals';
import { writeArchive } from '../../../engine/archive/index.ts';
import { EngineError } from '../../../engine/index.ts';
import type { Plan } from '../../../engine/render/gitops/context.ts';
import { thrownBy } from '../../expect.ts';
import { makePlace } from './place.ts';
import { application, planIn } from './plans.ts';

const MAP = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n';
const CHART = 'apiVersion: v2\nname: web\nversion: 1.0.0\n';
const place = makePlace({
  'web/Chart.yaml': CHART,
  'web/latin.yaml': Buffer.from('city: Z\xfcrich\n', 'latin1'),
  'web/a,b.yaml': 'a: b\n',
  'web/templates/map.yaml': MAP,
  'changed/Chart.yaml': CHART,
  'changed/.argocd-source.yaml':
    'path: elsewhere\nhelm:\n  releaseName: null\n  parameters: [{name: tag, value: "2"}]\n  valuesObject: {a: {b: null, c: 2}}\n',
  'changed/.argocd-source-shop.yaml': 'helm: {valuesObject: {d: [1]}}\n',
  'over/kustomization.yaml': 'resources: []\n',
  'over/.argocd-source.yaml': '# nothing yet\n',
  'over/.argocd-source-blog.yaml': 'kustomize: {images: ["a:2"]}\n',
  'over/.argocd-source-team_blog.yaml': 'kustomize: {images: ["a:3"]}\n',
  'over/.argocd-source-team_wiki.yaml': 'kustomize: {images: ["a:4"]}\n',
  'two/.argocd-source.yaml': 'directory: {recurse: true}\n---\ndirectory: {recurse: false}\n',
  'files/map.yaml': MAP,
  'files/values.yaml': 'replicas: 2\nimage: x\n',
  'files/template.yaml': 'a: {{ .Values.a }}\n',
  'files/flow.yaml': '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "b"}}',
  'files/skipped.yaml': `# +argocd:skip-file-rendering\n${MAP}`,
  'files/notes.txt': MAP,
  'files/UPPER.YAML': MAP,
  'files/deep/map.yaml': MAP,
  'files/deep/other.yml': MAP,
  ...{
    'envs/a.yaml': 'in: a',
    'envs/b.yaml': 'in: b',
    'envs/z.yaml': 'in: z',
    'envs/more/c.yaml': 'in: more',
  },
  'jsonnet/map.yaml': MAP,
  'jsonnet/web.jsonnet': '{}',
});
afterAll(place.remove);

const plan = (source: string, name?: string, more?: string): readonly Plan[] =>
  planIn(place, application(source, name, more));

const refused = (run: () => unknown): object => {
  const error = thrownBy(run);
  if (!(error instanceof EngineError)) throw new Error('expected an EngineError', { cause: error });
  const { code, message, location, hint } = error;
  return {
    code,
    message,
    file: location?.file.replace(/^.*countersign-render-\w+\//, ''),
    line: location?.line,
    hint,
  };
};

const valuesOf = ([first]: readonly Plan[]): readonly string[] =>
  first?.kind === 'chart' ? first.source.job.values.map(({ kind, text }) => `${kind} ${text}`) : [];
const imagesOf = ([first]: readonly Plan[]): readonly object[] | undefined =>
  first?.kind === 'kustomize' ? first.source.edit?.images : undefined;
const filesOf = (plans: readonly Plan[]): readonly string[] =>
  plans
    .flatMap((one) => (one.kind === 'files' ? one.sources : []))
    .map(({ name }) => name.replace(/^.*\/files\//, ''));

it('tells a chart of the version of APIService that every cluster has', () => {
  const [first] = plan('{path: web}');
  expect(first?.kind === 'chart' && first.source.job.apiVersions).toEqual(['apiregistration.k8s.io/v1']);
});

describe('files that override a source', () => {
  it('are merged as in Argo CD: null deletes nothing, and an item keeps its old fields', () => {
    const helm =
      '{releaseName: own, valuesObject: {a: {b: 1, c: 1}}, parameters: [{name: tag, value: "1", forceString: true}]}';
    const [first] = plan(`{path: changed, helm: ${helm}}`);
    expect(first).toMatchObject({ kind: 'chart', source: { job: { release: 'own' } } });
    expect(valuesOf(plan(`{path: changed, helm: ${helm}}`))).toEqual([
      'yaml {"a":{"c":2},"d":[1]}',
      'string tag=2',
    ]);
  });

  it.each([
    ['argocd', 'blog', '2'],
    ['team', 'wiki', '4'],
    ['argocd', 'wiki', undefined],
  ])('of an Application in %s that is called %s are found by its name', (namespace, name, newTag) => {
    const text = application('{path: over}').replace(
      '{name: shop}',
      `{name: ${name}, namespace: ${namespace}}`,
    );
    expect(imagesOf(planIn(place, text))).toEqual(newTag === undefined ? [] : [{ name: 'a', newTag }]);
  });

  it('are refused if it is unknown which of them Argo CD reads', () => {
    const text = application('{path: over}').replace('{name: shop}', '{name: blog, namespace: team}');
    expect(refused(() => planIn(place, text))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: expect.stringContaining('".argocd-source-blog.yaml" or by ".argocd-source-team_blog.yaml"'),
    });
    expect(refused(() => plan('{path: two}'))).toMatchObject({
      file: 'two/.argocd-source.yaml',
      message: expect.stringContaining('second document'),
    });
  });

  it('may have names in lower case, as the Image Updater of Argo CD writes them', () => {
    const parameters = 'parameters: [{name: tag, value: "012", forcestring: true}]';
    place.write('updated/Chart.yaml', CHART);
    place.write('updated/.argocd-source-shop.yaml', `helm: {${parameters}}\n`);
    expect(valuesOf(plan('{path: updated}'))).toEqual(['string tag=012']);
    place.write('updated/.argocd-source-shop.yaml', 'helm: {valuefiles: [a.yaml], valueFiles: []}\n');
    expect(refused(() => plan('{path: updated}'))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: '"helm.valuefiles" is the same field as "valueFiles"',
    });
  });

  it('keep the names of labels', () => {
    place.write('labels/kustomization.yaml', 'resources: []\n');
    place.write('labels/.argocd-source.yaml', 'kustomize: {commonLabels: {releasename: b}}\n');
    expect(plan('{path: labels, kustomize: {commonLabels: {a: a}}}')).toMatchObject([
      { source: { edit: { commonLabels: { a: 'a', releasename: 'b' } } } },
    ]);
  });

  it('cannot remove the values of an Application', () => {
    place.write('kept/Chart.yaml', CHART);
    place.write('kept/.argocd-source.yaml', 'helm: {valuesObject: null}\n');
    expect(valuesOf(plan('{path: kept, helm: {valuesObject: {a: 1}}}'))).toEqual(['yaml {"a":1}']);
  });

  it('are refused in a packed chart, where they are not merged', () => {
    const override = { path: 'web/.argocd-source-shop.yaml', bytes: Buffer.from('helm: {}\n') };
    const chart = { path: 'web/Chart.yaml', bytes: Buffer.from(CHART) };
    const source = '{chart: web, repoURL: "https://charts.example"}';
    place.write('changed.tgz', writeArchive([chart, override], 'changed.tgz'));
    place.write('same.tgz', writeArchive([chart], 'same.tgz'));
    expect(refused(() => planIn(place, application(source), place.path('changed.tgz')))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: '"spec.source" is changed by ".argocd-source-shop.yaml" in the packed chart',
    });
    expect(planIn(place, application(source), place.path('same.tgz'))).toHaveLength(1);
  });

  it('are named in errors about their content', () => {
    place.write('wrong/.argocd-source.yaml', 'directory:\n  recurse: yes please\n');
    expect(refused(() => plan('{path: wrong}'))).toMatchObject({
      message: '"directory.recurse" must be true or false',
      file: 'wrong/.argocd-source.yaml',
      line: 2,
    });
  });
});

describe('a plain folder', () => {
  it('gives the files with objects, and names those that Argo CD skips', () => {
    const plans = plan('{path: files}');
    expect(filesOf(plans)).toEqual(['flow.yaml', 'map.yaml']);
    expect(plans[0]?.warnings?.map((text) => text.replace(/^.*\/files\//, ''))).toEqual([
      'skipped.yaml has the comment "+argocd:skip-file-rendering": Argo CD skips it',
      'template.yaml contains no Kubernetes object: Argo CD skips it',
      'values.yaml contains no Kubernetes object: Argo CD skips it',
    ]);
  });

  it.each([
    ['{recurse: true, include: "*map.yaml"}', ['deep/map.yaml', 'map.yaml']],
    ['{recurse: true, exclude: "{deep/*,flow.yaml}"}', ['map.yaml']],
    ['{disableExtensionFilter: true, include: "*.txt"}', ['notes.txt']],
  ])('with %s gives the selected files', (directory, names) => {
    expect(filesOf(plan(`{path: files, directory: ${directory}}`))).toEqual(names);
  });

  it('is read without its subfolders, unless the source sets "recurse"', () => {
    place.write('flat/map.yaml', MAP);
    place.write('flat/deep/map.yaml', MAP);
    place.link('nothing', 'flat/deep/broken');
    expect(plan('{path: flat}')).toMatchObject([{ sources: [{ name: expect.any(String) }] }]);
    expect(refused(() => plan('{path: flat, directory: {recurse: true}}'))).toMatchObject({
      code: 'INPUT_UNREADABLE',
    });
  });

  it('keeps a file in UTF-16, which Argo CD reads, so that it is refused', () => {
    place.write('wide/map.yaml', Buffer.from(`\ufeff${MAP}`, 'utf16le'));
    expect(plan('{path: wide}')).toMatchObject([{ kind: 'files', sources: [{ name: expect.any(String) }] }]);
  });

  it('with Jsonnet is refused, unless the file is left out', () => {
    expect(refused(() => plan('{path: jsonnet}'))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: expect.stringContaining('jsonnet/web.jsonnet", and Countersign does not evaluate Jsonnet'),
    });
    expect(plan('{path: jsonnet, directory: {exclude: "*.jsonnet", jsonnet: {}}}')).toHaveLength(1);
  });

  it('is used if the source says so, whatever the folder contains', () => {
    expect(plan('{path: web, directory: {include: "templates/*", recurse: true}}')).toMatchObject([
      { kind: 'files' },
    ]);
  });
});

describe('the build environment', () => {
  it('is replaced in the same fields as in Argo CD, if its value is known', () => {
    const values = 'values: "a: $ARGOCD_APP_REVISION"';
    const known = `"\${ARGOCD_APP_NAMESPACE}/$ARGOCD_APP_SOURCE_PATH"`;
    const parameters = `parameters: [{name: a, value: "$$x"}, {name: b, value: ${known}}]`;
    expect(valuesOf(plan(`{path: web, helm: {${values}, ${parameters}}}`))).toEqual([
      'yaml a: $ARGOCD_APP_REVISION',
      'set a=$x',
      'set b=shop/web',
    ]);
  });

  it('has the name of an Application in the namespace of Argo CD', () => {
    const source = '{path: web, helm: {parameters: [{name: a, value: $ARGOCD_APP_NAME}]}}';
    expect(valuesOf(plan(source))).toEqual(['set a=shop']);
    const text = application(source).replace('{name: shop}', '{name: shop, namespace: team}');
    expect(refused(() => planIn(place, text))).toMatchObject({
      message: expect.stringContaining('"$ARGOCD_APP_NAME"'),
    });
  });

  it.each([
    [`{path: over, kustomize: {images: ["a:\${ARGOCD_APP_REVISION}"]}}`, 'kustomize.images.0'],
    ['{path: over, kustomize: {commonLabels: {rev: $ARGOCD_APP_REVISION}}}', 'kustomize.commonLabels.rev'],
    [`{path: over, kustomize: {images: ["a:\${ARGOCD_APP_NAMESPACE"]}}`, 'kustomize.images.0'],
    [`{path: web, helm: {valueFiles: ["\${ARGOCD_APP_REVISION}.yaml"]}}`, 'helm.valueFiles.0'],
  ])('is refused in %s', (source, field) => {
    expect(refused(() => plan(source))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: expect.stringMatching(`^"spec.source.${field}" uses`),
      line: 6,
    });
  });
});

describe('values of a chart', () => {
  it('keep a list as a list, and a comma in a text as a comma', () => {
    const parameters = '[{name: a, value: "{x,y}"}, {name: b, value: ",x,,y"}]';
    expect(valuesOf(plan(`{path: web, helm: {parameters: ${parameters}}}`))).toEqual([
      'set a={x,y}',
      'set b=\\,x\\,\\,y',
    ]);
  });

  it('come from the files that a pattern matches, in the order of Argo CD', () => {
    const [one] = plan('{path: web, helm: {valueFiles: ["/envs/**/*.yaml", /envs/a.yaml]}}');
    const steps = one?.kind === 'chart' ? one.source.job.values : [];
    expect(steps.map(({ text }) => text)).toEqual(['in: b', 'in: z', 'in: more', 'in: a']);
  });

  it('come from files of the folder and of the repository', () => {
    const files = '[{name: a, path: "a,b.yaml"}, {name: b, path: /files/map.yaml}]';
    const [a = '', b = ''] = valuesOf(plan(`{path: web, helm: {fileParameters: ${files}}}`));
    expect(a).toMatch(/^file a=.*web\/a\\,b\.yaml$/);
    expect(b).toMatch(/^file b=.*[^b]\/files\/map\.yaml$/);
  });

  it.each([
    ['["*.yaml"], ignoreMissingValueFiles: true', 'is a pattern'],
    ['["none/*.yaml"]', 'matches no file'],
    ['["a,b.yaml", "./a,b.yaml"]', 'is listed twice'],
  ])('from the files %s are refused', (files, message) => {
    expect(refused(() => plan(`{path: web, helm: {valueFiles: ${files}}}`))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: expect.stringContaining(message),
    });
  });

  it('are refused at the first invalid character if their file is not UTF-8', () => {
    expect(refused(() => plan('{path: web, helm: {valueFiles: [latin.yaml]}}'))).toEqual({
      code: 'INPUT_ENCODING',
      message: 'the file is not valid UTF-8',
      file: 'web/latin.yaml',
      line: 1,
      hint: 'save it as UTF-8',
    });
  });
});

describe('other settings of an Application', () => {
  const respect = (rule: string): string =>
    `  syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}\n  ignoreDifferences: [{kind: Deployment, ${rule}}]\n`;

  it('give a warning if replicas keep their value in the cluster', () => {
    const [first] = plan('{path: web}', 'shop', respect('jsonPointers: [/spec/replicas]'));
    expect(first?.warnings).toEqual([
      '/spec/replicas keeps its value from the cluster, which Countersign does not know',
    ]);
  });

  it.each([
    ['jqPathExpressions: [".spec.template.spec.containers[].image"]', 'jqPathExpressions.0" keeps the value'],
    ['jqPathExpressions: [".spec.template, .spec.replicas"]', 'jqPathExpressions.0" keeps the value'],
    ['managedFieldsManagers: [replicas]', 'managedFieldsManagers.0" keeps every field that "replicas" sets'],
  ])('are refused if other fields keep their value: %s', (rule, message) => {
    expect(refused(() => plan('{path: web}', 'shop', respect(rule)))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: expect.stringContaining(`"spec.ignoreDifferences.0.${message}`),
      line: 8,
    });
  });

  it('give a warning about sources in several repositories, since there is only one root', () => {
    const sources = ['a', 'a.git/', 'b'].map((name) => `{repoURL: "https://git.example/${name}", path: web}`);
    const text = application('null', 'shop', `  sources: [${sources.join(', ')}]\n`);
    expect(planIn(place, text).map(({ warnings }) => warnings)).toEqual([
      [expect.stringContaining('the files of https://git.example/b are read from the same root folder')],
      undefined,
      undefined,
    ]);
  });

  it('add the Namespace that Argo CD creates with labels', () => {
    const policy =
      '  syncPolicy: {syncOptions: [CreateNamespace=true], managedNamespaceMetadata: {labels: {a: b}}}\n';
    const [first] = plan('{path: web}', 'shop', policy);
    expect(first?.kind === 'files' && Buffer.from(first.sources[0]?.bytes ?? []).toString()).toBe(
      'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n  labels:\n    a: b\n',
    );
  });

  it.each([
    ['{path: web, helm: {}, kustomize: {}}', '', '"spec.source.kustomize" cannot be combined with "helm"'],
    ['{path: web}', '  sourceHydrator: {}\n', '"spec.sourceHydrator" makes Argo CD apply'],
    ['{path: web}', 'operation: {sync: {manifests: [a]}}\n', '"operation.sync.manifests" is applied once'],
  ])('are refused if Argo CD would apply something else: %s', (source, more, message) => {
    expect(refused(() => plan(source, 'shop', more))).toMatchObject({
      code: 'RENDER_SOURCE',
      message: expect.stringContaining(message),
    });
  });
});
