// SPDX-License-Identifier: Apache-2.0
// npm run suite -- install: installs the product in each way that docs/start/install.md shows, and tries it as a user would.
// With `all` it also builds the executables of the other platforms, which this machine cannot run.
import { spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import {
  copyFileSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { archiveOf, buildExecutable, installPacked } from '../../scripts/executable.ts';
import { builtInto, type PackagesByTool, packagesOfClone, packagesOfInstallation } from './sbom.ts';

const ROOT = resolve(import.meta.dirname, '..', '..');
const MOST_MB = 75;
const OTHERS = ['linux-arm64', 'darwin-x64', 'darwin-arm64', 'win32-x64'];
const here = `${process.platform}-${process.arch}`;

const FILES = {
  'pod.yaml':
    'apiVersion: v1\nkind: Pod\nmetadata: {name: a, namespace: shop}\nspec: {containers: [{name: a, image: nginx}]}\n',
  'map.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop}\n',
  'policy/main.rego': 'package main\n\ndeny contains "no pods" if input.kind == "Pod"\n',
  'countersign.yaml':
    'apiVersion: countersign.dev/v1alpha1\nkind: Project\nunmapped: deny\npolicies: [{path: policy}]\nenvironments: [{name: shop, tier: production, namespaces: [shop]}]\n',
  'chart/Chart.yaml': 'apiVersion: v2\nname: chart\nversion: 1.0.0\n',
  'chart/templates/map.yaml':
    'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: {{ .Release.Name }}, namespace: shop}\n',
};

function writeFiles(folder: string): void {
  for (const path of ['policy', 'chart/templates']) mkdirSync(join(folder, path), { recursive: true });
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(join(folder, 'key.pem'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
}

/** The megabytes that the files of a folder take on a disk, without packages that only hold Node.js. */
function megabytesIn(folder: string): number {
  const sizes = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => !/^node-[a-z]+-/.test(path))
    .map((path) => Math.ceil(lstatSync(join(folder, path)).size / 4096) * 4096);
  return Math.round(sizes.reduce((sum, size) => sum + size, 0) / 2 ** 20);
}

function say(what: string, isRight: boolean, detail = ''): void {
  console.log(`${isRight ? 'ok' : 'FAILED'}  ${what}${detail === '' ? '' : `: ${detail}`}`);
  if (!isRight) process.exitCode = 1;
}

/** Runs a command in a folder, without the environment of this project's own Node.js. */
function run(folder: string, command: readonly string[]): { status: number | null; text: string } {
  const [program = '', ...words] = command;
  // No command may find the cluster of the person who runs this.
  const env = { ...process.env, KUBECONFIG: join(folder, 'none'), KUBERNETES_SERVICE_HOST: '' };
  const { status, stdout, stderr } = spawnSync(program, words, { cwd: folder, env, encoding: 'utf8' });
  return { status, text: `${stdout}${stderr}`.trim() };
}

/** Uses the command as its users do: denials, an allow with a record, a chart, and policies in threads. */
function tryCommand(name: string, folder: string, command: readonly string[]): void {
  const runs: readonly (readonly [number, ...string[]])[] = [
    [0, '--version'],
    [1, 'check', 'pod.yaml', '--env', 'shop'],
    [0, 'check', 'chart', '--env', 'shop'],
    [0, 'check', 'map.yaml', '--env', 'shop', '--record', 'record.json', '--key', 'key.pem'],
    [0, 'verify', 'record', 'record.json', '--trust', '.countersign/trust.json', '--env', 'shop'],
    [0, 'policy', 'check', 'policy'],
    [0, 'install', '--print', '--image', 'registry.example/countersign:1'],
    [3, 'check', 'gone.yaml', '--env', 'shop'],
  ];
  for (const [exit, ...words] of runs) {
    const { status, text } = run(folder, [...command, ...words]);
    say(
      `${name}: countersign ${words.join(' ')}`,
      status === exit,
      status === exit ? '' : `exit ${status}\n${text}`,
    );
  }
}

function tryLibrary(folder: string): void {
  copyFileSync(join(ROOT, 'test/install/consumer.ts'), join(folder, 'consumer.ts'));
  const options = ['--strict', '--noEmit', '--module', 'nodenext', '--target', 'es2024', '--types', 'node'];
  const roots = ['--typeRoots', join(ROOT, 'node_modules/@types')];
  const types = run(folder, [
    process.execPath,
    join(ROOT, 'node_modules/typescript/bin/tsc'),
    ...options,
    ...roots,
    'consumer.ts',
  ]);
  say('library: a strict TypeScript program has no type errors', types.status === 0, types.text);
  const { status, text } = run(folder, [
    process.execPath,
    '--disable-warning=ExperimentalWarning',
    'consumer.ts',
  ]);
  say('library: check, verifyRecord, compare and openServer', status === 0, text);
}

/** Checks that audits and scanners see each package whose code is built into the product. */
function tryAudits(name: string, product: string, byTool: PackagesByTool): void {
  const builtIn = builtInto(product);
  for (const [tool, seen] of Object.entries(byTool)) {
    const missing = builtIn.filter((each) => !seen.includes(each));
    const isComplete = builtIn.length > 0 && missing.length === 0;
    say(`${name}: ${tool} sees the ${builtIn.length} built-in packages`, isComplete, missing.join(', '));
  }
}

/** Starts the launcher where the packaged Node.js is missing, with a Node.js that says it is old. */
function tryOldNode(): void {
  const folder = mkdtempSync(join(tmpdir(), 'countersign-old-'));
  const pretend = join(folder, 'old.cjs');
  writeFileSync(
    pretend,
    "Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '20.1.0' } });\n",
  );
  for (const name of ['launcher.cjs', 'version.cjs'])
    copyFileSync(join(ROOT, 'cli', name), join(folder, name));
  const { status, text } = run(folder, [process.execPath, '--require', pretend, 'launcher.cjs']);
  const isHelpful = status === 70 && /this Node\.js is 20\.1\.0\nhint: install Node\.js 24\.15/.test(text);
  say('an old Node.js is told what to install', isHelpful, isHelpful ? '' : text);
  rmSync(folder, { recursive: true });
}

function tryExecutables(work: string, packages: string): void {
  writeFileSync(join(work, 'countersign.zip'), archiveOf(packages));
  const size = Math.round(statSync(join(work, 'countersign.zip')).size / 2 ** 20);
  say(`executable: at most ${MOST_MB} MB besides Node.js`, size <= MOST_MB, `${size} MB`);
  const folder = join(work, 'alone');
  mkdirSync(folder);
  writeFiles(folder);
  tryCommand('executable', folder, [buildExecutable(here, work, work)]);
  for (const platform of process.argv.includes('all') ? OTHERS : [])
    say(
      `executable for ${platform}, built and not run`,
      statSync(buildExecutable(platform, work, work)).size > 0,
    );
}

const work = mkdtempSync(join(tmpdir(), 'countersign-install-'));
try {
  const packages = installPacked(work);
  const size = megabytesIn(packages);
  say(`npm: at most ${MOST_MB} MB besides Node.js`, size <= MOST_MB, `${size} MB`);
  const product = join(packages, 'countersign');
  tryAudits('clone', ROOT, await packagesOfClone(ROOT));
  tryAudits('npm', product, await packagesOfInstallation(work));
  const again = run(work, ['npm', 'ci', '--no-audit', '--no-fund', '--prefer-offline']);
  say(
    'npm ci installs it again from the lock file',
    again.status === 0,
    again.status === 0 ? '' : again.text,
  );
  tryAudits('npm ci', product, await packagesOfInstallation(work));
  writeFiles(work);
  tryCommand('npm', work, [join(packages, '.bin/countersign')]);
  tryLibrary(work);
  tryOldNode();
  tryExecutables(work, packages);
} finally {
  rmSync(work, { recursive: true });
}
