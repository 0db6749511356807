// SPDX-License-Identifier: Apache-2.0
// Runs our hook and the hook of `countersign init --ci pre-commit` with the real pre-commit, which it installs from PyPI into a virtual
// environment. Each must pass for a good manifest and fail for a bad one.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { preCommitJob } from '../../cli/init/ci/pre_commit.ts';

const ROOT = resolve(import.meta.dirname, '..', '..');
const PACKAGE = 'pre-commit==4.7.0';
/** The exit code of a suite that cannot run on this machine. */
const NOT_TRIED = 77;

const folder = mkdtempSync(join(tmpdir(), 'countersign-pre-commit-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const shop = join(folder, 'shop');
mkdirSync(shop);

/** Runs a program in the repository of the test, and returns its exit code and its output. */
function run(
  program: string,
  ...words: readonly string[]
): { readonly status: number; readonly output: string } {
  const env = { ...process.env, PRE_COMMIT_HOME: join(folder, 'cache'), PYTHONUTF8: '1' };
  const { status, stdout, stderr } = spawnSync(program, words, { cwd: shop, env, encoding: 'utf8' });
  return { status: status ?? NOT_TRIED, output: `${stdout}${stderr}` };
}

function must(program: string, ...words: readonly string[]): string {
  const { status, output } = run(program, ...words);
  if (status !== 0) throw new Error(`${program} ${words[0]} ended with ${status}:\n${output}`);
  return output;
}

if (run('python3', '-m', 'venv', join(folder, 'venv')).status !== 0) {
  process.stdout.write('skipped: python3 with venv is missing, which pre-commit is installed with\n');
  process.exit(NOT_TRIED);
}
must(join(folder, 'venv', 'bin', 'pip'), 'install', '--quiet', PACKAGE);
const preCommit = join(folder, 'venv', 'bin', 'pre-commit');

const MANIFESTS = {
  good: 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\n',
  bad: 'apiVersion: v1\nkind: Pod\nmetadata: {name: web, namespace: shop}\nspec: {hostNetwork: true, containers: [{name: web, image: a.example/web}]}\n',
};

let failed = 0;
let passed = 0;
function expectHook(name: string, ...words: readonly string[]): void {
  for (const [kind, text] of Object.entries(MANIFESTS)) {
    writeFileSync(join(shop, 'web.yaml'), text);
    must('git', 'add', '--all');
    const { status, output } = run(preCommit, ...words, '--all-files', '--verbose');
    const isRight =
      status === (kind === 'good' ? 0 : 1) && (kind === 'good' || output.includes('pod.host-namespaces'));
    if (isRight) passed += 1;
    else failed += 1;
    process.stdout.write(`${isRight ? 'ok' : 'FAILED'}: ${name}, ${kind} manifest\n${isRight ? '' : output}`);
  }
}

must('git', 'init', '--quiet');
expectHook('.pre-commit-hooks.yaml', 'try-repo', ROOT, 'countersign');

must('npm', 'pack', '--silent', '--pack-destination', folder, ROOT);
process.env['COUNTERSIGN_SOURCE'] = join(
  folder,
  readdirSync(folder).find((name) => name.endsWith('.tgz')) ?? '',
);
const request = { scopes: [{ excluded: [] }], template: () => '', existing: () => undefined };
const config = join(shop, '.pre-commit-config.yaml');
writeFileSync(config, preCommitJob({ ...request, source: undefined }).entry.text);
expectHook('init --ci pre-commit, with the variable', 'run');

const source = { repository: `file://${ROOT}`, commit: must('git', '-C', ROOT, 'rev-parse', 'HEAD').trim() };
writeFileSync(config, preCommitJob({ ...request, source }).entry.text);
expectHook('init --ci pre-commit, with a Git address', 'run');

process.stdout.write(`${passed} passed, ${failed} failed\n`);
process.exit(failed === 0 ? 0 : 1);
