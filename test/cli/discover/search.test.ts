// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { countersign, type Outcome } from '../world.ts';

const before = process.cwd();
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'countersign-search-'));
  process.chdir(folder);
});
afterEach(() => {
  process.chdir(before);
  rmSync(folder, { recursive: true });
});

const put = (path: string, text: string): void => {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
};
const namespace = (name: string): string => `apiVersion: v1\nkind: Namespace\nmetadata: {name: ${name}}\n`;
/** Fails for each document, with its name, so that a test sees what was evaluated. */
const RULE = 'package main\n\ndeny contains object.get(input, ["metadata", "name"], "no object")\n';
const env = { PATH: process.env['PATH'] };
const check = (...argv: string[]): Promise<Outcome> => countersign(['check', ...argv], { env });
const evaluated = async (...argv: string[]): Promise<readonly string[]> => {
  const { out } = await check('--policy', 'rule.rego', '--format', 'json', ...argv);
  const { findings }: { findings: { message: string }[] } = JSON.parse(out);
  return findings.map(({ message }) => message).sort();
};

describe('check without a path', () => {
  beforeEach(() => {
    put('rule.rego', RULE);
    put('a.yaml', namespace('a'));
  });

  it('leaves out files that Git ignores, hidden folders and installed packages', async () => {
    spawnSync('git', ['init', '-q'], { env });
    put('.gitignore', 'build/\n');
    for (const path of ['build/b.yaml', '.cache/c.yaml', 'node_modules/x/d.yaml']) put(path, namespace('b'));
    expect(await evaluated()).toEqual(['a']);
    const { err } = await check('--explain-files');
    expect(err.split('\n').filter((line) => line.startsWith('left out'))).toEqual([
      'left out: .cache (hidden folder)',
      'left out: .git (hidden folder)',
      'left out: .gitignore (neither YAML nor JSON)',
      'left out: build (ignored by Git)',
      'left out: node_modules (installed packages)',
      'left out: rule.rego (neither YAML nor JSON)',
    ]);
  });

  it('leaves out files that a flag or the Project excludes, and reads a named folder completely', async () => {
    put('old/b.yaml', namespace('b'));
    put('.hidden/c.yaml', namespace('c'));
    expect(await evaluated()).toEqual(['a', 'b']);
    expect(await evaluated('--exclude', 'old')).toEqual(['a']);
    expect(await evaluated('.')).toEqual(['a', 'b', 'c']);
    put('countersign.yaml', 'apiVersion: countersign.dev/v1alpha1\nkind: Project\nexclude: [old/**]\n');
    expect(await evaluated()).toEqual(['a']);
  });

  it('evaluates files without objects only against rules for any file', async () => {
    put('compose.yaml', 'services: {}\n');
    expect(await evaluated()).toEqual(['a', 'no object']);
    const { exit, out } = await check();
    expect({ exit, out: out.replace(/\d+ rules/, 'N rules') }).toEqual({
      exit: 0,
      out: '1 object from 1 file; 2 other files left out (--explain-files lists them)\nallowed: 0 failures, 0 warnings in 1 object, N rules (baseline@2)\n',
    });
  });

  it('ends with an error if a file with an object cannot be read, and evaluates the others', async () => {
    put('b.yaml', 'apiVersion: v1\nkind: [\n');
    const { exit, out } = await check();
    expect(exit).toBe(3);
    expect(out).toContain('b.yaml:2:7: error: ');
    expect(out).toContain('no decision: 1 of 2 parts checked, 0 failures, 0 warnings, 1 error in 1 object');
  });

  it('is an error in a folder without objects', async () => {
    rmSync('a.yaml');
    expect(await check()).toMatchObject({ exit: 3, out: '' });
  });
});

const chart = (folder: string, name: string): void => {
  put(`${folder}/Chart.yaml`, 'apiVersion: v2\nname: web\nversion: 1.0.0\n');
  put(`${folder}/values.yaml`, 'name: standard\n');
  put(`${folder}/templates/a.yaml`, namespace(name));
};

describe('a manifest that somebody could apply', () => {
  beforeEach(() => put('rule.rego', RULE));

  it('is evaluated beside a kustomization, and in a component that no overlay uses', async () => {
    put('k/kustomization.yaml', 'resources: [a.yaml]\ncommonAnnotations: {about: c.yaml}\n');
    for (const name of ['a', 'b', 'c']) put(`k/${name}.yaml`, namespace(name));
    put('part/kustomization.yaml', 'kind: Component\nresources: [d.yaml]\npatches: [{path: patch.yaml}]\n');
    for (const name of ['d', 'patch']) put(`part/${name}.yaml`, namespace(name));
    expect(await evaluated()).toEqual(['a', 'b', 'c', 'd']);
  });

  it('is evaluated in a folder that a component lists: by itself, or as Flux adds it', async () => {
    put('k/kustomization.yaml', 'resources: [a.yaml]\n');
    put('k/a.yaml', namespace('a'));
    put('part/kustomization.yaml', 'kind: Component\nresources: [b.yaml, more]\n');
    put('part/b.yaml', namespace(`"b\${END}"`));
    put('part/more/kustomization.yaml', 'resources: [../base]\n');
    put('part/base/kustomization.yaml', 'resources: [c.yaml]\n');
    put('part/base/c.yaml', namespace('c'));
    expect(await evaluated()).toEqual(['a', `b\${END}`, 'c']);
    const spec =
      'path: k, components: [../part], sourceRef: {kind: GitRepository, name: flux-system}, postBuild: {substitute: {END: x}}';
    put(
      'sync.yaml',
      `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: sync}\nspec: {${spec}}\n`,
    );
    expect(await evaluated()).toEqual(['a', 'bx', 'c', 'sync']);
  });

  it('is evaluated in the folder of a chart, except where it is a template', async () => {
    chart('c', '{{ .Values.name }}');
    put('c/ci/a.yaml', namespace('ci'));
    put('c/files/b.yaml', namespace('{{ .Values.name }}'));
    put('c/files/d.yaml', `# {{ braces }} in a comment\n${namespace('braces')}`);
    put('c/values-live.yaml', 'name: live\n');
    expect(await evaluated()).toEqual([
      'braces',
      'ci',
      'live',
      "standard (only with the chart's default values)",
    ]);
  });

  it('is evaluated in a hidden folder that an Application names', async () => {
    put('.deploy/a.yaml', namespace('hidden'));
    const source = 'source: {repoURL: https://git.example/a.git, path: .deploy}';
    put(
      'app.yaml',
      `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: app}\nspec: {project: a, ${source}, destination: {namespace: a}}\n`,
    );
    expect(await evaluated()).toEqual(['app', 'hidden']);
  });

  it('is evaluated once if an overlay names its folder with a slash at the end', async () => {
    put('base/kustomization.yaml', 'resources: [./a.yaml]\n');
    put('base/a.yaml', namespace('a').replace('Namespace', 'ConfigMap'));
    put('live/kustomization.yaml', 'namePrefix: live-\nresources: [../base/]\n');
    expect(await evaluated()).toEqual(['live-a']);
  });

  it('causes an error for its folder if overlays include each other', async () => {
    put('a/kustomization.yaml', 'resources: [../b]\n');
    put('b/kustomization.yaml', 'resources: [../a]\n');
    put('c.yaml', namespace('c'));
    expect((await check()).exit).toBe(3);
  });
});
