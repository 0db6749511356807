// SPDX-License-Identifier: Apache-2.0
// Which files the sources of an Argo CD Application get when they are in other repositories.
import { afterAll, describe, expect, it } from '@jest/globals';
import { writeArchive } from '../../../engine/archive/index.ts';
import { readDocuments } from '../../../engine/manifest/index.ts';
import type { GitOpsOptions } from '../../../engine/render/gitops/context.ts';
import { planEach } from '../../../engine/render/gitops/plan.ts';
import { STAND_IN } from '../../../engine/render/gitops/unknown.ts';
import { type FindRemote, findNothing, type Remote } from '../../../engine/render/remote.ts';
import { frame, makePlace } from './place.ts';
import { application } from './plans.ts';

const MAP = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n';
const CHART = 'apiVersion: v2\nname: web\nversion: 1.0.0\n';
const HERE = 'https://git.example/shop.git';
const OTHER = 'https://git.example/other.git';

const own = makePlace({
  'web/Chart.yaml': CHART,
  'values/web.yaml': 'from: here\n',
  'both/Chart.yaml': CHART,
  'both/kustomization.yaml': 'resources: []\n',
});
const packed = (path: string, text: string) => ({ path: `web/${path}`, bytes: Buffer.from(text) });
const cache = makePlace({
  'chart/web.tgz': writeArchive(
    [packed('Chart.yaml', CHART), packed('large.yaml', 'from: chart\n')],
    'web.tgz',
  ),
  'file/values.yaml': 'from: url\n',
  'git/web/Chart.yaml': CHART,
  'git/values/web.yaml': 'from: other\n',
  'git/plain/map.yaml': MAP,
  'git/over/kustomization.yaml': 'resources: []\n',
});
cache.link(own.path('values/web.yaml'), 'git/values/link.yaml');
afterAll(own.remove);
afterAll(cache.remove);

const PATHS = { chart: 'chart/web.tgz', file: 'file/values.yaml', git: 'git', artifact: 'git' };
const findAll: FindRemote = ({ kind }) => ({
  path: cache.path(PATHS[kind]),
  root: cache.path(kind === 'artifact' ? 'git' : kind),
  name: `remote-${kind}`,
  digest: 'sha256:0',
});

/** The remotes that the sources ask for, and what is planned for them. */
function planned(sources: readonly string[], more: Partial<GitOpsOptions> = {}, spec = '') {
  const text = application('null', 'shop', `  sources: [${sources.join(', ')}]\n${spec}`);
  const file = { name: 'app.yaml', bytes: Buffer.from(text) };
  const asked = new Map<string, Remote>();
  const all = planEach(file, readDocuments([file], frame.yaml), {
    ...{ root: own.folder, objects: [], cluster: {}, yaml: frame.yaml },
    isHere: (url) => url === HERE,
    ...more,
    find: (remote, at) => {
      asked.set(JSON.stringify(remote), remote);
      return (more.find ?? findAll)(remote, at);
    },
  });
  const plans = all.flatMap((one) => one.plans);
  return {
    asked: [...asked.values()],
    plans,
    names: plans.flatMap((plan) =>
      plan.kind === 'files'
        ? plan.sources.map(({ name }) => name)
        : (plan.source.foreign?.name ?? 'work tree'),
    ),
    values: plans.flatMap((plan) =>
      plan.kind === 'chart' ? plan.source.job.values.map((step) => step.text) : [],
    ),
    refusals: all.flatMap(({ refusal }) =>
      refusal === undefined ? [] : `${refusal.code} ${refusal.message}`,
    ),
  };
}

const chart = (helm = '{}'): string => `{repoURL: "https://charts.example", chart: web, helm: ${helm}}`;

describe('a remote source', () => {
  it.each([
    ['https://charts.example/', 'https://charts.example'],
    ['registry.example/charts', 'oci://registry.example/charts'],
    ['oci://registry.example/charts', 'oci://registry.example/charts'],
    ['oci://registry.example/charts/web', 'oci://registry.example/charts'],
  ])('with a chart in %s is asked for', (url, repository) => {
    expect(planned([`{repoURL: "${url}", chart: web, targetRevision: 1.x}`])).toMatchObject({
      asked: [{ kind: 'chart', repository, name: 'web', version: '1.x' }],
      names: ['remote-chart'],
    });
  });

  it.each([
    [OTHER, 'HEAD', { kind: 'git', submodules: true }],
    [OTHER, 'main', { kind: 'git', submodules: true, ref: 'main' }],
    [OTHER, '1.2.*', { kind: 'git', submodules: true, semver: '1.2.*' }],
    ['oci://registry.example/web', '1.0.0', { kind: 'artifact', tag: '1.0.0' }],
    ['oci://registry.example/web', 'sha256:0', { kind: 'artifact', digest: 'sha256:0' }],
  ])('in %s at %s is asked for, although the work tree has its path', (url, revision, remote) => {
    const { asked, names } = planned([`{repoURL: "${url}", path: web, targetRevision: "${revision}"}`]);
    expect({ asked, names }).toEqual({ asked: [{ url, ...remote }], names: [`remote-${remote.kind}/web`] });
  });

  it('may be a kustomization or plain files, and fails without hiding the others', () => {
    const sources = ['over', 'lost', 'plain', 'web, plugin: {}'].map(
      (rest) => `{repoURL: "${OTHER}", path: ${rest}}`,
    );
    expect(planned(sources)).toMatchObject({
      names: ['remote-git/over', 'remote-git/plain/map.yaml'],
      refusals: [
        'RENDER_SOURCE "spec.sources.1.path" names "lost", which does not exist in "remote-git"',
        expect.stringMatching(/^RENDER_SOURCE "spec.sources.3.plugin" runs a program/),
      ],
    });
  });
});

describe('values files', () => {
  const files = '[large.yaml, $here/values/web.yaml, $other/values/web.yaml, "https://files.example/v.yaml"]';
  const refs = [`{repoURL: "${HERE}", ref: here}`, `{repoURL: "${OTHER}", ref: other}`];

  it('come from the packed chart, from this and another repository, and from a URL', () => {
    expect(planned([chart(`{valueFiles: ${files}}`), ...refs]).values).toEqual(
      ['chart', 'here', 'other', 'url'].map((place) => `from: ${place}\n`),
    );
  });

  it('are all asked for at once', () => {
    const { asked, refusals } = planned([chart(`{valueFiles: ${files}}`), ...refs], { find: findNothing });
    expect(asked.map(({ kind }) => kind)).toEqual(['chart', 'git', 'file']);
    expect(refusals).toEqual(['RENDER_REMOTE "https://charts.example/web" is remote, and not fetched']);
  });

  it('may be missing only if the source says so', () => {
    const lost = 'valueFiles: [lost.yaml, $here/values/lost.yaml, $other/lost.yaml]';
    expect(planned([chart(`{${lost}, ignoreMissingValueFiles: true}`), ...refs]).names).toEqual([
      'remote-chart',
    ]);
    expect(planned([chart(`{${lost}}`), ...refs]).refusals).toEqual([
      'RENDER_SOURCE "spec.sources.0.helm.valueFiles.0" names "lost.yaml", which does not exist in "remote-chart"',
    ]);
  });

  it.each([
    ['../values/web.yaml', { values: ['from: other\n'] }],
    ['../../file/values.yaml', { refusals: [expect.stringMatching(/is outside "remote-git"$/)] }],
    [
      '/values/link.yaml',
      { refusals: [expect.stringMatching(/cannot read "remote-git\/values\/link.yaml": it is outside/)] },
    ],
  ])('of a fetched chart stay inside its repository: %s', (file, result) => {
    expect(planned([`{repoURL: "${OTHER}", path: web, helm: {valueFiles: [${file}]}}`])).toMatchObject(
      result,
    );
  });
});

describe('a check that signs nothing', () => {
  const search = { mayLack: true, isFetched: false };

  it('renders with a stand-in for the commit', () => {
    const source = chart('{parameters: [{name: a, value: $ARGOCD_APP_REVISION}]}');
    expect(planned([source], { search }).values).toEqual([`a=${STAND_IN}`]);
  });

  it('only warns about fields that keep their value in the cluster', () => {
    const more =
      '  syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}\n  ignoreDifferences: [{jsonPointers: [/data]}]\n';
    expect(planned([chart()], { search }, more).plans).toMatchObject([
      { warnings: [expect.stringContaining('keep their values from the cluster')] },
    ]);
    expect(planned([chart()], {}, more).refusals).toEqual([
      expect.stringContaining('keeps the value of "/data"'),
    ]);
  });
});

describe('the checked repository', () => {
  const source = (revision: string): string => `{repoURL: "${HERE}", path: web, targetRevision: ${revision}}`;

  it('is the work tree for a branch, and fetched for a tag or commit', () => {
    expect(planned(['main', 'v1.2.3', 'abc1234'].map(source)).names).toEqual([
      'work tree',
      'remote-git/web',
      'remote-git/web',
    ]);
  });

  it('stands in for a tag that is not fetched, which is then not checked', () => {
    expect(planned([source('v1.2.3')], { find: findNothing })).toMatchObject({
      names: ['work tree'],
      plans: [{ unchecked: [{ part: 'Application shop', remedy: 'add --fetch, or run countersign fetch' }] }],
    });
  });

  it('is recognised by its paths if its address is not known', () => {
    const sources = [source('v1.2.3'), `{repoURL: "${OTHER}", path: over}`];
    expect(planned(sources, { isHere: () => undefined }).names).toEqual(['work tree', 'remote-git/over']);
  });

  it('may have a kustomization beside a chart, which reads outside its folder unless argocd-cm forbids it', () => {
    const isUnrestricted = (...options: readonly string[]): boolean => {
      const text = options.map(
        (one) => `${MAP.replace('a}', 'argocd-cm}')}data: {kustomize.buildOptions: "${one}"}\n`,
      );
      const objects = text.flatMap((one) =>
        readDocuments([{ name: 'cm', bytes: Buffer.from(one) }], frame.yaml),
      );
      const [plan] = planned([`{repoURL: "${HERE}", path: both}`], { objects }).plans;
      return plan?.kind === 'kustomize' && plan.source.isUnrestricted === true;
    };
    expect([
      isUnrestricted(),
      isUnrestricted('--enable-helm'),
      isUnrestricted('', '--load-restrictor LoadRestrictionsNone'),
    ]).toEqual([true, false, true]);
  });
});
