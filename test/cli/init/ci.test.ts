// SPDX-License-Identifier: Apache-2.0
// The jobs of `init --ci` are run as a runner of GitLab or GitHub runs them: their scripts in bash, with its options and variables.
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { at, listAt, textAt } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { type CiName, writeJob } from '../../../cli/init/ci/index.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { countersign } from '../world.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'countersign-ci-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const read = (path: string): string => readFileSync(join(folder, path), 'utf8');
const reader = openYamlReader(resolve('engine/toolchain/built'));
const yamlOf = (text: string): readonly unknown[] =>
  reader.read(Buffer.from(text)).map(({ json }): unknown => parseJson(Buffer.from(json).toString()));

const POD = `apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec: {hostNetwork: true, containers: [{name: web, image: a.example/web}]}
`;
const CONFIG = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\n';

/** Makes a repository with one manifest and the job. */
async function start(ci: string, manifest: string): Promise<string> {
  writeFileSync(join(folder, 'web.yaml'), manifest);
  const { exit, out, err } = await countersign(['init', folder, '--ci', ci]);
  expect({ exit, err }).toEqual({ exit: 0, err: '' });
  return out;
}

const REPOSITORY = 'https://git.example/platform/countersign.git';

/** Writes a job from a clone with this remote. Returns what `init` says, and the commit of the clone. */
function jobFrom(ci: CiName, remote?: string): { readonly said: string; readonly commit: string } {
  const root = mkdtempSync(join(folder, '.installation-'));
  symlinkSync(resolve('deploy'), join(root, 'deploy'));
  const git = (...words: readonly string[]): string =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@shop.example', ...words], {
      cwd: root,
      encoding: 'utf8',
    }).trim();
  git('init', '--quiet');
  git('commit', '--quiet', '--allow-empty', '--message', 'first');
  if (remote !== undefined) git('remote', 'add', 'origin', remote);
  const said = writeJob(folder, ci, [{ excluded: [] }], { env: { PATH: process.env['PATH'] } }, root).join(
    '\n',
  );
  return { said, commit: git('rev-parse', 'HEAD') };
}

/** The commands that npm got, without the temporary folder. */
const installed = (): string => read('installed').replace(/\/\S*\/tmp\.\w+/g, 'FOLDER');
const installing = (source: string): string =>
  `pack --loglevel error --pack-destination FOLDER ${source}\ninstall --global FOLDER/*.tgz\n`;

/** Runs steps as a runner does, after an installation that makes the command from the sources. */
function run(script: string, options: string, env: Readonly<Record<string, string>>): number | null {
  const bin = join(folder, '.bin');
  mkdirSync(bin, { recursive: true });
  writeFileSync(
    join(bin, 'countersign'),
    `#!/bin/sh\nexec '${process.execPath}' '${resolve('cli/launcher.cjs')}' "$@"\n`,
  );
  chmodSync(join(bin, 'countersign'), 0o755);
  writeFileSync(join(bin, 'npm'), `#!/bin/sh\necho "$@" >> '${join(folder, 'installed')}'\n`);
  chmodSync(join(bin, 'npm'), 0o755);
  const { status } = spawnSync('bash', [...options.split(' '), '-c', script], {
    cwd: folder,
    env: { PATH: `${bin}${delimiter}${process.env['PATH']}`, HOME: folder, CI: 'true', ...env },
    encoding: 'utf8',
  });
  return status;
}

/** Fills in `$[[ inputs.x ]]` or `${{ inputs.x }}` everywhere in a value. */
function filled(value: unknown, inputs: (name: string) => string): unknown {
  const text = JSON.stringify(value).replace(
    /\$(?:\[\[|\{\{) inputs\.([\w-]+) (?:\]\]|\}\})/g,
    (_, name: string) => JSON.stringify(inputs(name)).slice(1, -1),
  );
  return parseJson(text);
}

const strings = (value: unknown): Record<string, string> =>
  Object.fromEntries(Object.entries(Object(value)).map(([name, text]) => [name, String(text)]));

/** Runs the job that `.gitlab-ci.yml` includes. */
function runGitlab(variables = {}): number | null {
  const [pipeline] = yamlOf(read('.gitlab-ci.yml'));
  const [include] = listAt(pipeline, 'include');
  const [spec, jobs] = yamlOf(read(textAt(include, 'local') ?? ''));
  const inputs = (name: string): string =>
    textAt(include, 'inputs', name) ?? textAt(spec, 'spec', 'inputs', name, 'default') ?? '';
  const job = at(filled(jobs, inputs), 'countersign');
  return run(listAt(job, 'script').join('\n'), '-eo pipefail', {
    ...strings(at(job, 'variables')),
    ...variables,
  });
}

/** Runs the steps of the action that the workflow uses. */
function runGithub(variables: Readonly<Record<string, string>> = {}): number | null {
  const [workflow] = yamlOf(read('.github/workflows/countersign.yml'));
  const use = listAt(workflow, 'jobs', 'check', 'steps').at(-1);
  const [action] = yamlOf(read(`${textAt(use, 'uses')}/action.yml`));
  const inputs = (name: string): string =>
    textAt(use, 'with', name)?.replace(
      /^\$\{\{ vars\.(\w+) \}\}$/,
      (_, one: string) => variables[one] ?? '',
    ) ??
    textAt(action, 'inputs', name, 'default') ??
    '';
  const steps = listAt(filled(action, inputs), 'runs', 'steps');
  writeFileSync(join(folder, 'summary.md'), '');
  const env = { GITHUB_STEP_SUMMARY: join(folder, 'summary.md') };
  return steps.reduce<number | null>(
    (status, step) =>
      status === 0
        ? run(textAt(step, 'run') ?? '', '--noprofile --norc -eo pipefail', {
            ...env,
            ...strings(at(step, 'env')),
          })
        : status,
    0,
  );
}

describe.each([
  ['gitlab', runGitlab, 'gl-code-quality-report.json'],
  ['github', runGithub, 'summary.md'],
] as const)('the job for %s', (ci, runJob, report) => {
  it('installs the commit of this installation without its credentials, and fails with a report', () => {
    writeFileSync(join(folder, 'web.yaml'), POD);
    const { said, commit } = jobFrom(ci, REPOSITORY.replace('//', '//ida:hunter2@'));
    expect(runJob()).toBe(1);
    expect(installed()).toBe(installing(`git+${REPOSITORY}#${commit}`));
    expect(read(report)).toContain('pod.host-namespaces');
    expect(said).toContain(`note: the job installs Countersign from git+${REPOSITORY}#${commit},`);
    expect(said).toContain('push it first');
  }, 120_000);

  it('requires a variable if the installation has no Git address', () => {
    writeFileSync(join(folder, 'web.yaml'), CONFIG);
    expect(jobFrom(ci).said).toContain('the job requires the variable COUNTERSIGN_SOURCE');
    expect([runJob() === 0, existsSync(join(folder, 'installed'))]).toEqual([false, false]);
    const source = 'https://packages.example/countersign-0.1.0.tgz';
    expect([runJob({ COUNTERSIGN_SOURCE: source }), installed()]).toEqual([0, installing(source)]);
  }, 120_000);
});

describe('the pipeline for GitLab', () => {
  const MERGE_REQUEST = { if: '$CI_PIPELINE_SOURCE == "merge_request_event"' };

  it('runs our job, and all later ones, in merge request pipelines', () => {
    jobFrom('gitlab');
    const [, jobs] = yamlOf(read('.gitlab/countersign.yml'));
    expect(at(jobs, '$[[ inputs.job-name ]]', 'rules')).toEqual([MERGE_REQUEST, { when: 'on_success' }]);
    expect(listAt(yamlOf(read('.gitlab-ci.yml'))[0], 'workflow', 'rules')[0]).toEqual(MERGE_REQUEST);
  });

  it.each([
    ['test: {script: make}\n', true, 'or your other jobs are missing there'],
    ['workflow: {rules: [{when: always}]}\n', false, 'every pipeline that your workflow: rules create'],
  ])('prints a workflow only for a file that has none: %j', (text, isPrinted, note) => {
    writeFileSync(join(folder, '.gitlab-ci.yml'), text);
    const { said } = jobFrom('gitlab');
    expect([said.includes('\nworkflow:\n'), said.includes(note)]).toEqual([isPrinted, true]);
  });
});

describe('the hook for pre-commit', () => {
  function entryOf(): string {
    const [repository] = listAt(yamlOf(read('.pre-commit-config.yaml'))[0], 'repos');
    return textAt(listAt(repository, 'hooks')[0], 'entry') ?? '';
  }

  it('fetches a missing command from the repository of this installation', () => {
    const { commit } = jobFrom('pre-commit', `${REPOSITORY}?private_token=hunter2`);
    run(entryOf().replace('sh countersign', 'sh missing'), '-e', {});
    expect(installed()).toBe(`exec --yes --package git+${REPOSITORY}#${commit} -- missing check --fetch\n`);
  });

  it('otherwise runs the installed command, or the one from the variable', () => {
    expect(jobFrom('pre-commit').said).toContain('requires the variable COUNTERSIGN_SOURCE');
    const entry = entryOf();
    expect(run(entry.replace(/check --fetch$/, '--version'), '-e', {})).toBe(0);
    const missing = entry.replace('sh countersign', 'sh missing');
    expect([run(missing, '-e', {}) === 0, existsSync(join(folder, 'installed'))]).toEqual([false, false]);
    run(missing, '-e', { COUNTERSIGN_SOURCE: 'file.tgz' });
    expect(installed()).toBe('exec --yes --package file.tgz -- missing check --fetch\n');
  });
});

describe('init --ci', () => {
  it('changes no existing CI file, and prints the lines to add', async () => {
    writeFileSync(join(folder, '.gitlab-ci.yml'), 'test: {script: make}\n');
    expect(await start('gitlab', CONFIG)).toContain(
      'exists and was not changed; add this to it:\n\ninclude:\n  - local: .gitlab/countersign.yml\n',
    );
    expect(read('.gitlab-ci.yml')).toBe('test: {script: make}\n');
  });

  it('checks every environment in one job', async () => {
    for (const [name, text] of Object.entries({ staging: POD, production: CONFIG })) {
      mkdirSync(join(folder, 'overlays', name), { recursive: true });
      writeFileSync(join(folder, 'overlays', name, 'web.yaml'), text.replace('shop', name));
    }
    expect(await start('gitlab', CONFIG)).toContain('countersign check\n');
    expect(runGitlab({ COUNTERSIGN_SOURCE: 'file.tgz' })).toBe(1);
    expect(read('gl-code-quality-report.json')).toContain('overlays/staging/web.yaml');
  }, 120_000);

  it('writes a job for each environment of a Project without paths', async () => {
    writeFileSync(
      join(folder, 'countersign.yaml'),
      'apiVersion: countersign.dev/v1alpha1\nkind: Project\nenvironments: [{name: a, tier: other}, {name: b, tier: other}]\n',
    );
    await start('gitlab', CONFIG);
    expect(listAt(yamlOf(read('.gitlab-ci.yml'))[0], 'include')).toMatchObject([
      { inputs: { environment: 'a', flags: '--exclude b', 'job-name': 'countersign-a' } },
      { inputs: { environment: 'b', flags: '--exclude a', 'job-name': 'countersign-b' } },
    ]);
  });

  it('adds a job to an existing Project, and changes nothing else', async () => {
    await start('pre-commit', CONFIG);
    const before = read('countersign.yaml');
    await start('github', CONFIG);
    expect(read('countersign.yaml')).toBe(before);
  });

  it.each([
    ['gitlab', '.gitlab/countersign.yml', 'default: npm install --global countersign@0.1.0'],
    ['pre-commit', '.pre-commit-config.yaml', "additional_dependencies: ['countersign@0.1.0']"],
  ] as const)('warns of an earlier job for %s that installs from the registry', (ci, file, text) => {
    mkdirSync(join(folder, '.gitlab'));
    writeFileSync(join(folder, file), text);
    expect(jobFrom(ci).said).toContain(
      `warning: ${join(folder, file)} installs "countersign" from the npm registry`,
    );
  });

  it('supports three kinds of jobs', async () => {
    expect(await countersign(['init', folder, '--ci', 'jenkins'])).toEqual({
      ...{ exit: 2, out: '' },
      err: 'countersign: --ci "jenkins" is not known\nhint: use one of: gitlab, github, pre-commit\n',
    });
    expect(existsSync(join(folder, 'countersign.yaml'))).toBe(false);
  });
});

describe('a job below the top of the repository', () => {
  it('gets a warning, because no service reads it there', () => {
    mkdirSync(join(folder, '.git'));
    const warnings = (directory: string): readonly string[] =>
      writeJob(directory, 'gitlab', [{ excluded: [] }], { env: {} }).filter((line) =>
        line.startsWith('warning'),
      );
    expect(warnings(join(folder, 'shop'))).toEqual([
      expect.stringContaining('.gitlab-ci.yml is read only at the top of the repository'),
    ]);
    expect(warnings(folder)).toEqual([]);
  });
});
