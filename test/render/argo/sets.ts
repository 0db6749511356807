// SPDX-License-Identifier: Apache-2.0
// ApplicationSets whose Applications are known. `expected.json` has what Argo CD generates for each; compare.ts writes it.

/** The address that stands for the repository with {@link FILES}. */
export const REPOSITORY = 'https://git.example/shop/deploy.git';

export const FILES: Readonly<Record<string, string>> = {
  'apps/Web_1/map.yaml': 'a: 1\n',
  'apps/api/deep/map.yaml': 'a: 1\n',
  'apps/old/map.yaml': 'a: 1\n',
  'apps/.hidden/map.yaml': 'a: 1\n',
  'sites/north/site.yaml': 'site: north\nsize: {cpu: 2, bytes: 11223344}\nzones: [a, b]\nopen: true\n',
  'sites/south/old/site.yaml': '- {site: south-1}\n- {site: south-2}\n',
  'sites/west/site.yaml': '',
  'sites/east/site.yaml': 'site: east\n',
  'teams.yaml': 'teams: [{team: red, cpu: 1}, {team: blue, cpu: 2}]\n',
};

const cluster = (name: string, labels: object): object => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: {
    name: `cluster-${name.toLowerCase().replace('_', '-')}`,
    namespace: 'argocd',
    labels: { 'argocd.argoproj.io/secret-type': 'cluster', ...labels },
    annotations: { owner: 'shop' },
  },
  data: { name: btoa(name), server: btoa(`https://${name.toLowerCase().replace('_', '-')}.example`) },
});

export const CLUSTERS = [cluster('North_1', { site: 'north' }), cluster('east', { site: 'east' })];

const git = (more: object): object => ({ git: { repoURL: REPOSITORY, revision: 'HEAD', ...more } });
const list = (...elements: readonly object[]): object => ({ list: { elements } });
const FOLDERS = { directories: [{ path: 'apps/*' }, { path: 'apps/[o]ld', exclude: true }] };
const SITES = { files: [{ path: 'sites/*/site.yaml' }, { path: 'sites/east/*', exclude: true }] };

/** A set whose Applications show `text` as the values of their chart. */
function set(generators: readonly object[], text: string, more: object = {}): object {
  const source = { repoURL: REPOSITORY, path: 'web', helm: { values: text, valueFiles: ['a.yaml'] } };
  const spec = { project: 'default', source, destination: { name: 'in-cluster', namespace: 'shop' } };
  return {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'ApplicationSet',
    metadata: { name: 'shop', namespace: 'argocd' },
    spec: { generators, template: { metadata: { name: 'web' }, spec }, ...more },
  };
}

/** A set with Go templates, whose Applications show all their parameters. */
const go = (generators: readonly object[], more: object = {}): object =>
  set(generators, '{{ toJson . }}', { goTemplate: true, ...more });

export const SETS: Readonly<Record<string, object>> = {
  'a list': set([list({ a: 'x', values: { b: 'y' } })], '{{a}} {{ values.b }} {{unknown}} {{ .Values.c }}'),
  'a list as YAML': go([{ list: { elements: [{ a: { b: 1 } }], elementsYaml: '- {a: [true]}' } }]),
  'functions of Go templates': set(
    [list({ name: 'Feature/Add A_Cart!', yaml: 'a: {b: [1]}' })],
    '{{ normalize .name }} {{ slugify 12 .name }} {{ .name | upper }} {{ .none }} {{ fromYaml .yaml | toYaml }}',
    { goTemplate: true },
  ),
  folders: go([git({ ...FOLDERS, values: { own: '{{ .path.basename }}' } })]),
  'folders without Go templates': set(
    [git({ ...FOLDERS, pathParamPrefix: 'app', values: { own: '{{app.path[0]}}' } })],
    '{{app.path}} {{app.path.basename}} {{app.path.basenameNormalized}} {{app.path[1]}} {{values.own}}',
  ),
  'folders at the top and further down': set(
    [git({ directories: [{ path: '*' }, { path: 'apps/**/*' }] })],
    '{{path}}',
  ),
  files: go([git({ ...SITES, pathParamPrefix: 'file' })]),
  'files without Go templates': set(
    [git(SITES)],
    '{{site}} {{size.cpu}} {{size.bytes}} {{zones.1}} {{open}} {{path}} {{path[1]}} {{path.filenameNormalized}}',
  ),
  'a matrix whose second generator uses the first': go([
    {
      matrix: {
        generators: [
          git({ files: [{ path: 'teams.yaml' }] }),
          { list: { elements: [], elementsYaml: '{{ toJson .teams }}' } },
        ],
      },
    },
  ]),
  'a matrix in a matrix': go([
    {
      matrix: {
        generators: [
          list({ top: 'apps', both: { a: 1 } }),
          {
            matrix: {
              generators: [git({ directories: [{ path: '{{ .top }}/a*' }] }), list({ both: { a: 2, b: 2 } })],
            },
          },
        ],
      },
    },
  ]),
  'values in the second generator of a matrix': go([
    { matrix: { generators: [list({ name: 'first' }), { clusters: { values: { own: '{{ .name }}' } } }] } },
  ]),
  'a merge': go([
    {
      merge: {
        mergeKeys: ['id'],
        generators: [
          list({ id: 'a', size: { cpu: 1, disk: 1 }, open: true }, { id: 'b' }),
          list({ id: 'a', size: { cpu: 2 }, open: false }, { id: 'c' }),
        ],
      },
    },
  ]),
  selectors: go([
    {
      ...git(FOLDERS),
      selector: { matchExpressions: [{ key: 'path.basename', operator: 'NotIn', values: ['api'] }] },
    },
    {
      matrix: {
        generators: [
          { ...list({ a: 'x' }, { a: 'y' }), selector: { matchLabels: { a: 'y' } } },
          list({ b: 'z' }),
        ],
      },
    },
  ]),
  'the template of a generator': go([
    {
      list: {
        elements: [{ a: 'x' }],
        template: {
          metadata: {},
          spec: { project: '', destination: {}, source: { repoURL: '', path: '{{ .a }}' } },
        },
      },
    },
  ]),
  'a patch': go([list({ files: ['b.yaml', 'c.yaml'] })], {
    templatePatch:
      'spec:\n  project: other\n  source:\n    helm:\n      values: null\n      valueFiles:\n      {{- range .files }}\n        - {{ . }}\n      {{- end }}\n',
  }),
  clusters: go([{ clusters: { values: { own: '{{ .name }}' } } }]),
  'clusters without Go templates': set(
    [{ clusters: { selector: { matchLabels: { site: 'north' } } } }],
    '{{name}} {{nameNormalized}} {{server}} {{metadata.labels.site}} {{metadata.annotations.owner}}',
  ),
  'clusters as one list': go([{ clusters: { flatList: true, selector: { matchLabels: { site: 'east' } } } }]),
  'clusters for each file': set(
    [
      {
        matrix: {
          generators: [
            git({ files: [{ path: 'sites/east/site.yaml' }] }),
            { clusters: { selector: { matchLabels: { site: '{{site}}' } }, values: { own: '{{name}}' } } },
          ],
        },
      },
    ],
    '{{path.basename}} {{server}} {{values.own}}',
  ),
};
