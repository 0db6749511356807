// SPDX-License-Identifier: Apache-2.0
// The cache of renderings from outside. Each run is a process of its own, because a process also remembers renderings.
import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { chartOf, makePlace } from '../engine/render/place.ts';

const repository = makePlace({
  ...chartOf(
    'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: bad, namespace: x}\ndata: {a: {{ randAlpha 9 }}x}\n',
  ),
  'plain/Chart.yaml': 'apiVersion: v2\nname: plain\nversion: 1.0.0\n',
  'plain/templates/a.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: bad, namespace: x}\n',
  'rules/policy.rego': 'package main\nimport rego.v1\ndeny contains "no" if input.metadata.name == "bad"\n',
  'project.yaml':
    'apiVersion: countersign.dev/v1alpha1\nkind: Project\nenvironments: [{name: test, tier: testing}]\npolicies: [{path: rules}]\n',
});
const home = makePlace();
afterAll(() => {
  repository.remove();
  home.remove();
});

const run = (cache: string, ...args: string[]) =>
  spawnSync(process.execPath, [resolve('cli/launcher.cjs'), ...args], {
    cwd: repository.folder,
    env: { COUNTERSIGN_CACHE: cache, HOME: home.folder },
    encoding: 'utf8',
  });
const RULES = ['--project', 'project.yaml', '--env', 'test'];

describe('a cached rendering', () => {
  it('can affect a check that signs nothing, but never a record, `render` or --no-cache', () => {
    const cache = home.path('forged');
    const check = (...more: string[]) => run(cache, 'check', 'plain', ...RULES, ...more).status;
    expect(check()).toBe(1);
    // Only who runs as this user can write there.
    for (const name of readdirSync(join(cache, 'renderings'))) {
      const file = join(cache, 'renderings', name);
      const text = readFileSync(file, 'latin1');
      const head = text.indexOf('\n') + 1;
      const body = text.slice(head + 64).replace('name: bad', 'name: web');
      writeFileSync(
        file,
        text.slice(0, head) + hash('sha256', Buffer.from(name + body, 'latin1')) + body,
        'latin1',
      );
    }
    run(cache, 'init', home.path('project'));
    const state = home.path('project/.countersign');
    const signed = ['--record', home.path('record.json'), '--key', join(state, 'key.pem'), '--state', state];
    expect([check(), check('--no-cache'), check(...signed)]).toEqual([0, 1, 1]);
    expect(run(cache, 'render', 'plain').stdout).toContain('name: bad');
  }, 300_000);

  it('gives the same report, also of objects that differ each time', () => {
    const check = () => run(home.path('same'), 'check', '.', ...RULES).stdout;
    const first = check();
    expect(first).toContain('render.unstable');
    expect(check()).toBe(first);
  }, 300_000);

  it('is never kept inside the working folder', () => {
    expect(run(repository.path('cache'), 'check', 'plain', ...RULES).status).toBe(1);
    expect(existsSync(repository.path('cache/renderings'))).toBe(false);
  }, 300_000);
});
