// SPDX-License-Identifier: Apache-2.0
// Findings in charts, overlays and remotes: where they point, and which files `--fix` changes.
import { describe, expect, it } from '@jest/globals';
import type { Decision } from '../../../engine/index.ts';
import { positionToEdit } from '../../../engine/location.ts';
import { CHART, POD, project, put, useRepository } from './repository.ts';

const { charts, run, release } = await useRepository();
const CHECK = 'check --fetch';

/** The place of each failure, with the value to set. */
async function places(flags = ''): Promise<readonly string[]> {
  const { findings }: Decision = JSON.parse((await run(`${CHECK} --format json${flags}`)).out);
  return findings.flatMap(({ result, location }) => {
    if (result === 'warn' || location === undefined) return [];
    const { file, line } = positionToEdit(location);
    return `${file}:${line} ${location.decidedBy?.value ?? ''}`.trim();
  });
}

const setting = (indent: number): string =>
  ['web:', '  securityContext:', '    runAsNonRoot: true']
    .map((line) => `${' '.repeat(indent)}${line}\n`)
    .join('');
const VALUE = 'web.securityContext.runAsNonRoot';

const application = (helm: string): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  destination: {namespace: shop}
  source:
    repoURL: ${charts.url}
    chart: web
    targetRevision: 1.0.0
${helm}`;
const helmfile = (values: string): string =>
  `repositories: [{name: far, url: "${charts.url}"}]\nreleases:\n  - name: web\n    chart: far/web\n    version: 1.0.0\n${values}`;
const inflating = (values: string): string =>
  `helmCharts:\n  - name: web\n    repo: ${charts.url}\n    version: 1.0.0\n${values}`;
const UMBRELLA = `apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n  - {name: web, version: 1.0.0, repository: "${charts.url}"}\n`;
const LISTED = { 'app/kustomization.yaml': 'resources: [release.yaml]\n' };

describe('a value that only the defaults of a foreign chart have', () => {
  // The first file gets the fix at its end.
  it.each<[string, Record<string, string>, string, string]>([
    ['a HelmRelease', { 'release.yaml': release() }, 'release.yaml:10', `  values:\n${setting(4)}`],
    [
      'a HelmRelease in an overlay',
      { 'app/release.yaml': release('  values:\n    web:\n      port: 80\n'), ...LISTED },
      'app/release.yaml:12',
      '      securityContext:\n        runAsNonRoot: true\n',
    ],
    [
      'a file that a HelmRelease gets through a ConfigMap',
      {
        'app/values.yaml': '# ours\nweb:\n  port: 80\n',
        'app/release.yaml': release('  valuesFrom: [{kind: ConfigMap, name: web}]\n'),
        'app/kustomization.yaml':
          'resources: [release.yaml]\nconfigMapGenerator: [{name: web, namespace: shop, files: [values.yaml], options: {disableNameSuffixHash: true}}]\n',
      },
      'app/values.yaml:2',
      '  securityContext:\n    runAsNonRoot: true\n',
    ],
    [
      'an Application',
      { 'web.yaml': application('') },
      'web.yaml:8',
      `    helm:\n      valuesObject:\n${setting(8)}`,
    ],
    [
      'the text of values in an Application',
      {
        'web.yaml': application(
          '    helm:\n      values: |\n        # ours\n        web:\n          port: 80\n',
        ),
      },
      'web.yaml:13',
      '          securityContext:\n            runAsNonRoot: true\n',
    ],
    [
      'a release of a helmfile',
      { 'helmfile.yaml': helmfile('') },
      'helmfile.yaml:4',
      `    values:\n${setting(8).replace('        web', '      - web')}`,
    ],
    [
      'an empty values file of a helmfile',
      { 'web.yaml': '# none yet\n', 'helmfile.yaml': helmfile('    values: [web.yaml]\n') },
      'helmfile.yaml:4',
      setting(0),
    ],
    [
      'an entry of helmCharts',
      { 'app/kustomization.yaml': inflating('') },
      'app/kustomization.yaml:2',
      `    valuesInline:\n${setting(6)}`,
    ],
  ])('is named at %s, and added there', async (_name, files, place, added) => {
    put(files);
    const [[path, text] = ['', '']] = Object.entries(files);
    expect(await places()).toEqual([`${place} ${VALUE}`]);
    const { exit, changed } = await run(`${CHECK} --fix`);
    expect([exit, changed]).toEqual([0, { [path]: text + added }]);
  });

  it("is named at the dependency, and added to the parent's values", async () => {
    put({ 'shop/Chart.yaml': UMBRELLA, 'shop/values.yaml': 'team: shop\n' });
    expect(await places()).toEqual([`shop/Chart.yaml:5 web.${VALUE}`]);
    expect((await run(`${CHECK} --fix`)).changed).toEqual({
      'shop/values.yaml': `team: shop\nweb:\n${setting(2)}`,
    });
  });
});

describe('a finding in a foreign chart', () => {
  it('points to the patch that sets the value of a release', async () => {
    put({
      'base/kustomization.yaml': 'resources: [release.yaml]\n',
      'base/release.yaml': release(`  values:\n    shared: false\n${setting(4)}`),
      'live/kustomization.yaml': 'resources: [../base]\npatches: [{path: shared.yaml}]\n',
      'live/shared.yaml':
        'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web, namespace: shop}\nspec:\n  values:\n    shared: true\n',
    });
    expect(await places()).toEqual(['live/shared.yaml:6 shared']);
  });

  it('names the value of a field that a definition writes, or that a library computes', async () => {
    const [head, spec] = POD.split('spec:\n');
    const defined = `${head}spec:\n  {{- include "spec" . | nindent 2 }}\n{{- define "spec" }}\n${spec?.replaceAll(/^ {2}/gm, '').replace('nindent 6', 'nindent 4')}{{- end }}\n`;
    charts.add('defined', '1.0.0', { ...CHART, 'templates/pod.yaml': defined });
    const computed = `${head}spec:\n  {{- $all := list }}{{ range $name, $one := .Values.pod.containers }}{{ $all = append $all (set $one "name" $name) }}{{ end }}\n  containers: {{ toJson $all }}\n`;
    charts.add('computed', '1.0.0', { 'templates/pod.yaml': computed });
    put({ 'release.yaml': release('  values:\n    shared: true\n', 'defined') });
    expect(await places()).toEqual([`release.yaml:10 ${VALUE}`, 'release.yaml:12 shared']);
    put({
      'release.yaml': release(
        '  values:\n    pod:\n      containers:\n        web: {image: web}\n',
        'computed',
      ),
    });
    expect(await places()).toEqual(['release.yaml:14 pod.containers.web.securityContext.runAsNonRoot']);
  });

  it('names a file of the repository to code hosts, and the template as the second place', async () => {
    put({ 'release.yaml': release() });
    const template = `${charts.url}/web:1.0.0/templates/pod.yaml:11`;
    const [sarif] = JSON.parse((await run(`${CHECK} --format sarif`)).out).runs[0].results;
    const [gitlab] = JSON.parse((await run(`${CHECK} --format gitlab-codequality`)).out);
    expect([sarif.locations[0].physicalLocation.artifactLocation.uri, gitlab.location.path]).toEqual([
      'release.yaml',
      'release.yaml',
    ]);
    expect(sarif.relatedLocations[0].message.text).toBe(`value ${VALUE}, used in ${template}`);
    expect((await run(`${CHECK} --format github`)).out).toMatch(
      /^::error file=release.yaml,line=10,.*value web.securityContext/m,
    );
    expect(
      (await run(`${CHECK} --format github web --repo ${charts.url} --version 1.0.0`)).out,
    ).not.toContain('file=');
  });

  it('stays accepted, and stays an old one, in a new version of the chart', async () => {
    charts.add('web', '1.1.0', CHART);
    const accepting = project(
      '[{name: live, tier: production, namespaces: [shop], accepted: accepted.yaml}]',
    );
    put({
      'app/release.yaml': release(),
      '../earlier/app/release.yaml': release(),
      'countersign.yaml': accepting,
    });
    await run('fetch');
    const { changed } = await run('init --accept-existing');
    expect(changed['accepted.yaml']).toContain(`${charts.url}/web (HelmRelease web in app/release.yaml)`);
    put({ 'app/release.yaml': release('', 'web', '1.1.0') });
    expect((await run(CHECK)).exit).toBe(0);
    put({ 'countersign.yaml': project() });
    expect([(await run(CHECK)).exit, (await run(`${CHECK} --against ../earlier`)).exit]).toEqual([1, 0]);
  });
});

const WEB =
  'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n  - name: web\n    image: web\n';
const ADDED = '    securityContext:\n      runAsNonRoot: true\n';
const BASE = { 'base/kustomization.yaml': 'resources: [web.yaml]\n', 'base/web.yaml': WEB };
const overlay = (name: string, more = ''): Record<string, string> => ({
  [`${name}/kustomization.yaml`]: `resources: [../base]\nnameSuffix: -${name}\n${more}`,
});
const reasonsIn = (err: string): readonly string[] =>
  err.split('\n').filter((line) => line.startsWith('not fixed'));

describe('check --fix in an overlay', () => {
  it('fixes the resource once for all overlays, and the patch that adds a container', async () => {
    const side = WEB.replace('- name: web', '- name: side');
    const inline = `patches:\n- path: side.yaml\n- target: {kind: Pod}\n  patch: |\n    - op: add\n      path: /spec/containers/-\n      value:\n        name: log\n`;
    const live = overlay('live', inline);
    put({ ...BASE, ...overlay('test'), ...live, 'live/side.yaml': side });
    expect((await run(`${CHECK} --fix=diff`)).changed).toEqual({});
    const { exit, changed } = await run(`${CHECK} --fix`);
    expect([exit, changed]).toEqual([
      0,
      {
        'base/web.yaml': WEB + ADDED,
        'live/side.yaml': side + ADDED,
        'live/kustomization.yaml': `${live['live/kustomization.yaml']}        securityContext:\n          runAsNonRoot: true\n`,
      },
    ]);
  });

  it.each([
    [
      'changes an overlay that has not asked for it',
      'labels: [{pairs: {exempt: "yes"}}]\n',
      'it would also change /spec/containers/0/securityContext/runAsNonRoot of Pod "web-test" in test',
    ],
    [
      'brings a finding to another overlay',
      "patches:\n- target: {kind: Pod}\n  patch: '{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, securityContext: {runAsUser: 0}}]}}'\n",
      'it would bring a finding of starts.deny to Pod "web-test" in test',
    ],
  ])('does not write a fix that %s', async (_name, more, reason) => {
    put({ ...BASE, ...overlay('live'), ...overlay('test', more) });
    const { changed, err } = await run(`${CHECK} live --fix`);
    expect([changed, reasonsIn(err)]).toEqual([{}, [`not fixed: base/web.yaml:7:5: ${reason} [main.deny]`]]);
  });

  it('prints one patch for all environments', async () => {
    const each = ['live', 'test'].map(
      (name) => `{name: ${name}, tier: production, namespaces: [${name}], paths: [${name}]}`,
    );
    put({
      ...BASE,
      ...overlay('live'),
      ...overlay('test'),
      'countersign.yaml': project(`[${each.join(', ')}]`),
    });
    const { out, changed } = await run(`${CHECK} --fix=diff`);
    expect([changed, out.split('\n').filter((line) => line.startsWith('+'))]).toEqual([
      {},
      ['+++ b/base/web.yaml', '+    securityContext:', '+      runAsNonRoot: true'],
    ]);
  });
});

describe('check --fix in a chart', () => {
  const LOCAL = {
    'web/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
    'web/values.yaml': CHART['values.yaml'],
  };

  it('sets a value although an annotation is random', async () => {
    const random = POD.replace(
      /^metadata:.*?^spec:/ms,
      'metadata: {name: web, annotations: {roll: "{{ randAlpha 9 }}"}}\nspec:',
    );
    put({ ...LOCAL, 'web/templates/pod.yaml': random, 'web/values-live.yaml': 'shared: false\n' });
    const { exit, changed } = await run(`${CHECK} --fix`);
    expect([random.includes('roll'), exit, Object.keys(changed).length]).toEqual([true, 0, 1]);
  });

  it("sets the value in the chart's own values, and keeps the fixes that work beside one that does not", async () => {
    const picky = POD.replace('.Release.Name', '"picky"')
      .replace('.Values.web.', '.Values.')
      .replace('toYaml .', 'toYaml (pick . "runAsUser")');
    put({ ...LOCAL, 'web/templates/pod.yaml': POD, 'web/templates/picky.yaml': picky });
    const { changed, err } = await run(`${CHECK} web --fix`);
    expect(changed).toEqual({ 'web/values.yaml': `shared: false\n${setting(0)}` });
    expect(reasonsIn(err)).toEqual([
      'not fixed: web/templates/picky.yaml:11:5: the finding stays when the change is rendered: set the field by hand [main.deny]',
    ]);
  });

  it('sets a value beside a generated password, its checksum and a test with a random name', async () => {
    const hook = '{name: "test-{{ randAlphaNum 5 | lower }}", annotations: {helm.sh/hook: test}}';
    put({
      ...LOCAL,
      'web/templates/pod.yaml': POD.replace(
        'metadata:',
        'metadata:\n  annotations: {checksum/a: "{{ randAlpha 9 | sha256sum }}"}',
      ),
      'web/templates/secret.yaml':
        'apiVersion: v1\nkind: Secret\nmetadata: {name: web}\nstringData: {a: "{{ randAlpha 9 }}"}\n',
      'web/templates/test.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata: ${hook}\n`,
    });
    expect((await run(`${CHECK} --fix`)).changed).toEqual({
      'web/values.yaml': `shared: false\n${setting(0)}`,
    });
  });

  it.each<[string, Record<string, string>, RegExp]>([
    [
      'a template',
      { ...LOCAL, 'web/templates/pod.yaml': WEB },
      /no value or file of this repository is known/,
    ],
    [
      'a value that the schema refuses',
      {
        ...LOCAL,
        'web/templates/pod.yaml': POD,
        'web/values.schema.json':
          '{"properties": {"web": {"properties": {"securityContext": {"maxProperties": 0}}}}}',
      },
      /with it, a part cannot be checked: .*securityContext/,
    ],
    [
      'the values of a helmfile that are a template',
      { 'helmfile.yaml.gotmpl': helmfile('') },
      /"helmfile.yaml.gotmpl" is a template/,
    ],
  ])('does not write %s', async (_name, files, reason) => {
    put(files);
    const { exit, changed, err } = await run(`${CHECK} --fix`);
    expect([exit, changed]).toEqual([1, {}]);
    expect(err).toMatch(reason);
  });
});
