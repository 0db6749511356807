// SPDX-License-Identifier: Apache-2.0
// A check without a path: the values files that it finds, and the paths of each environment.
import { cpSync, readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import type { Decision } from '../../../engine/index.ts';
import { inEmptyFolder, put } from '../authors/folder.ts';
import { countersign } from '../world.ts';

inEmptyFolder();

const RULE = 'package main\ndeny contains "debug" if input.data.mode == "debug"\n';
const configMap = (mode: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\ndata:\n  mode: ${mode}\n`;

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries({ 'main.rego': RULE, ...files })) put(name, text);
}

const chart = (mode: string): Record<string, string> => ({
  'web/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
  'web/values.yaml': `mode: ${mode}\n`,
  'web/templates/a.yaml': configMap('{{ required "a mode is required" .Values.mode }}'),
});

const project = (...environments: readonly string[]): Record<string, string> => ({
  'countersign.yaml': `apiVersion: countersign.dev/v1alpha1\nkind: Project\npolicies: [{path: main.rego}]\nenvironments:\n${environments.map((one) => `  - {against: allow, ${one}}\n`).join('')}`,
});

/** The exit code, then each finding with its environment and its file or rendering. */
async function findings(...flags: readonly string[]): Promise<readonly unknown[]> {
  const { exit, out, err } = await countersign(['check', '--format', 'json', ...flags]);
  const decisions: readonly Decision[] = out === '' ? [] : [JSON.parse(out)].flat();
  const lines = decisions.flatMap(({ environment = '-', findings: all }) =>
    all.map(({ result, location, message }) => `${environment} ${result} ${location?.file ?? message}`),
  );
  return [exit, ...(out === '' ? [err] : lines)];
}

describe('the values files of a chart', () => {
  it('count as not checked if the only environment has other values and no paths', async () => {
    write({
      ...chart('live'),
      ...project('name: production, tier: production, namespaces: [shop]'),
      'web/values-production.yaml': 'mode: live\n',
      'web/values-staging.yaml': 'mode: debug\n',
    });
    expect([
      await findings('--fail-on', 'warn'),
      await findings('--exclude', 'web/values-staging.yaml'),
    ]).toEqual([[1, 'production warn web/values-staging.yaml'], [0]]);
  });

  it('have their own finding about a random value', async () => {
    write({
      ...chart('live'),
      'web/templates/a.yaml': configMap('a{{ randAlpha 9 }}'),
      'web/values-north.yaml': 'mode: live\n',
    });
    expect(await findings('--policy', 'main.rego')).toEqual([0, '- warn web (values-north.yaml)']);
  });

  it('in config/ may lack a value, and the defaults count if all of them do', async () => {
    write({ ...chart('null'), 'config/south.yaml': 'mode: null\n' });
    expect((await findings('--policy', 'main.rego'))[0]).toBe(3);
    write({ 'config/north.yaml': 'mode: debug\n' });
    expect(await findings('--policy', 'main.rego')).toEqual([
      1,
      '- warn web/templates/a.yaml',
      '- fail web (../config/north.yaml)',
    ]);
  });

  it('in config/ do not hide the defaults from their environment if they give no objects', async () => {
    write({
      ...chart('debug'),
      'config/prod.yaml': 'mode: null\n',
      'countersign.yaml':
        '{apiVersion: countersign.dev/v1alpha1, kind: Project, environments: [{name: prod, tier: production}], policies: [{path: main.rego}]}',
    });
    expect(await findings()).toEqual([1, 'prod warn web/templates/a.yaml', 'prod fail web']);
  });

  it('are rendered with the API that replaces a beta version', async () => {
    const version = '{{ ternary "v1" "v1beta1" (.Capabilities.APIVersions.Has "batch/v1/CronJob") }}';
    const job = `apiVersion: batch/${version}\nkind: CronJob\nmetadata: {name: web}\n`;
    const rule = 'package main\ndeny contains "old" if input.apiVersion != "batch/v1"\n';
    write({ ...chart('quiet'), 'web/templates/a.yaml': job, 'main.rego': rule });
    expect(await findings('--policy', 'main.rego')).toEqual([0]);
  });

  it('lie on the common ones, each give a finding, and are not counted as skipped', async () => {
    const values = {
      'web/values/common.yaml': 'mode: debug\n',
      'web/values/eu.yaml': '',
      'web/values/us.yaml': '',
    };
    write({ ...chart('quiet'), ...values });
    expect(await findings('--policy', 'main.rego')).toEqual([
      1,
      '- fail web (values/eu.yaml)',
      '- fail web (values/us.yaml)',
    ]);
    expect((await countersign(['check', '--explain-files', '--policy', 'main.rego'])).err).toBe(
      'left out: main.rego (neither YAML nor JSON)\n',
    );
  });

  it('turn faults of the defaults into warnings, unless a file keeps them or the chart is named', async () => {
    write({ ...chart('debug'), 'web/values-eu.yaml': 'mode: quiet\n' });
    expect(await findings('--policy', 'main.rego')).toEqual([0, '- warn web']);
    expect(await findings('--policy', 'main.rego', 'web')).toEqual([1, '- fail web']);
    write({ 'web/values-stray.yaml': '' });
    expect(await findings('--policy', 'main.rego')).toEqual([1, '- fail web (values-stray.yaml)']);
  });

  it('turn an error of the defaults into a warning, but not in an environment that has no values', async () => {
    write({ ...chart('null'), 'web/values-dev.yaml': 'mode: quiet\n' });
    const { exit, err } = await countersign(['check', '--policy', 'main.rego']);
    expect([exit, err]).toEqual([
      0,
      expect.stringContaining('with its default values alone, the chart fails'),
    ]);
    write(project('name: production, tier: production'));
    expect((await findings())[0]).toBe(3);
  });

  it.each(['values.example.yaml', 'values/pre-prod.yaml'])(
    'leave the defaults to production beside %s',
    async (name) => {
      write({
        ...chart('debug'),
        [`web/${name}`]: 'mode: quiet\n',
        ...project('name: production, tier: production'),
      });
      expect(await findings()).toEqual([1, 'production fail web']);
    },
  );

  it('can be named for each chart, which must exist', async () => {
    write({
      ...chart('quiet'),
      'a.yaml': 'mode: debug\n',
      ...project('name: a, tier: other, values: {web: [a.yaml]}'),
    });
    expect(await findings('web')).toEqual([1, 'a fail web']);
    write(project('name: a, tier: other, values: {wbe: [a.yaml]}'));
    expect(await findings('web')).toEqual([3, expect.stringContaining('"wbe", which does not exist')]);
  });
});

describe('environments with paths', () => {
  const FILES = {
    ...project('name: a, tier: testing, paths: [a]', 'name: b, tier: production, paths: ["*/b"]'),
    'a/web.yaml': configMap('quiet'),
    'apps/b/web.yaml': configMap('debug'),
  };

  it('are each checked with their own, and then the other files', async () => {
    write(FILES);
    expect(await findings()).toEqual([1, 'b fail apps/b/web.yaml']);
    expect(await findings('--env', 'a')).toEqual([0]);
    write({ 'new.yaml': configMap('debug') });
    expect(await findings()).toEqual([1, 'b fail apps/b/web.yaml', '- fail new.yaml']);
    expect((await countersign(['check'])).out).toMatch(/\ndenied: b, other files; allowed: a\n$/);
  });

  it('leave neither their bases nor their values to the other files, but unused values', async () => {
    write({
      ...project('name: prod, tier: production, paths: [a, web]'),
      'a/kustomization.yaml': 'resources: [../base]\n',
      'base/kustomization.yaml': 'resources: [web.yaml]\n',
      'base/web.yaml': configMap('debug'),
      ...chart('debug'),
      'web/values-prod.yaml': 'mode: quiet\n',
      'web/values-qa.yaml': '',
    });
    expect(await findings()).toEqual([1, 'prod fail a', '- fail web (values-qa.yaml)']);
  });

  it('fail for a path that matches nothing, in every report', async () => {
    write({
      ...FILES,
      ...project('name: a, tier: other, paths: [a, gone]', 'name: b, tier: other, paths: [apps]'),
    });
    const files = ['sarif=s', 'junit=j', 'text=t'].flatMap((target) => ['--format', target]);
    expect(await findings(...files)).toEqual([
      3,
      'a error path "gone" of environment "a" matches nothing',
      'b fail apps/b/web.yaml',
    ]);
    expect(JSON.parse(readFileSync('s', 'utf8')).runs).toMatchObject([
      { invocations: [{ executionSuccessful: false }] },
      { automationDetails: { id: 'countersign/b/' } },
    ]);
    expect(readFileSync('j', 'utf8')).toMatch(
      /<testsuites [^>]*failures="1" errors="1">.*"a: INPUT_UNREADABLE".*"b: /s,
    );
    expect(readFileSync('t', 'utf8')).toMatch(/\nno decision: a; denied: b\n$/);
  });

  it('inherit a finding only from their own earlier paths', async () => {
    write({ ...FILES, 'new.yaml': configMap('debug') });
    for (const path of ['a', 'apps', 'new.yaml', 'countersign.yaml'])
      cpSync(path, `.then/${path}`, { recursive: true });
    const against = ['--against', '.then', '--exclude', '.then'];
    expect(await findings(...against)).toEqual([0, 'b warn apps/b/web.yaml', '- warn new.yaml']);
    write(project('name: a, tier: other, paths: [a]', 'name: b, tier: other, paths: [apps, new.yaml]'));
    expect(await findings(...against)).toEqual([1, 'b warn apps/b/web.yaml', 'b fail new.yaml']);
  });
});

describe('a search', () => {
  it('leaves out the vendor folder of Go and no other, and counts the files that need a pack', async () => {
    const [fault, pipeline] = [configMap('debug'), 'a: {script: make}\n'];
    write({
      'go/go.mod': '',
      'go/vendor/a.yaml': fault,
      'vendor/a.yaml': fault,
      Dockerfile: '',
      '.gitlab-ci.yml': pipeline,
    });
    write({ '.github/workflows/a.yml': pipeline });
    expect(await findings('--policy', 'main.rego')).toEqual([1, '- fail vendor/a.yaml']);
    expect((await countersign(['check', '--policy', 'main.rego'])).err).toBe(
      'note: 1 Dockerfile not checked: add the pack "dockerfile" (--pack dockerfile)\nnote: 2 pipeline files not checked: add the pack "pipelines" (--pack pipelines)\n',
    );
  });
});
