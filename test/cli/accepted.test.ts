// SPDX-License-Identifier: Apache-2.0
// `init --accept-existing` and the checks after it, in a folder with a new or an existing Project.
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from '@jest/globals';
import { countersign } from './world.ts';

const start = process.cwd();
const top = realpathSync(mkdtempSync(join(tmpdir(), 'countersign-accepted-')));
let next = 0;
beforeEach(() => {
  const folder = join(top, String(next++));
  mkdirSync(folder);
  process.chdir(folder);
});
afterAll(() => {
  process.chdir(start);
  rmSync(top, { recursive: true, force: true });
});

const FILE = 'countersign.accepted.yaml';
const POLICY = `package main

deny contains {"msg": sprintf("%s is privileged", [c.name]), "path": sprintf("/spec/containers/%d/privileged", [i])} if { some i, c in input.spec.containers; c.privileged }
`;
const pod = (...names: readonly string[]): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'shop' },
    spec: { containers: names.map((name) => ({ name, privileged: true })) },
  });
const RULES = 'rules: {schema.unknown-field: audit}';
const project = (...environments: readonly string[]): string =>
  `apiVersion: countersign.dev/v1alpha1\nkind: Project\nenvironments:\n${environments.map((more) => `  - {tier: testing, ${RULES}, ${more}}\n`).join('')}policies: [{path: policy.rego}]\n`;

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(name, text);
}

const NEW = { 'policy.rego': POLICY, 'countersign.yaml': project(`name: a, accepted: ${FILE}`) };
const accept = (...more: readonly string[]) =>
  countersign(['init', '--accept-existing', 'pod.json', ...more]);
const check = (...more: readonly string[]) => countersign(['check', 'pod.json', '--env', 'a', ...more]);
const accepted = (): string => readFileSync(FILE, 'utf8').replace(/^#.*\n/gm, '');

describe('init --accept-existing', () => {
  it('records the existing findings, so that check blocks only new ones', async () => {
    write({ ...NEW, 'pod.json': pod('web') });
    expect(await accept()).toEqual({
      exit: 0,
      err: '',
      out: `${FILE}: 1 accepted finding for "a" (1 new, 0 removed)\n\nnext: review and commit ${FILE}; this check blocks only what is new:\n    countersign check pod.json --env a\n`,
    });
    expect(accepted()).toBe(`apiVersion: countersign.dev/v1alpha1
kind: AcceptedFindings
environments:
  a:
    - rule: main.deny
      object: /Pod/shop/web
      source: pod.json
      path: /spec/containers/0/privileged
      message: web is privileged
      value: sha256:b5bea41b6c623f7c09f1bf24dcae58ebab3c0cdd90ad966bc43a45b44867e12b
      accepted: 2026-11-24
`);
    expect(await check()).toMatchObject({ exit: 0, err: `note: ${FILE}: 1 accepted finding only warns\n` });
    write({ 'pod.json': pod('web', 'side') });
    expect(await check()).toMatchObject({
      exit: 1,
      out: expect.stringContaining('fail: side is privileged'),
    });
  });

  it('removes fixed findings, and adds new findings only with --accept-new', async () => {
    write({ ...NEW, 'pod.json': pod('web') });
    await accept();
    write({ 'pod.json': pod('side') });
    expect((await check()).err).toContain('not needed any more: 1 accepted finding');
    const shrunk = await accept();
    expect(shrunk.out).toContain(
      '0 accepted findings for "a" (0 new, 1 removed)\n    still blocking: main.deny (1)',
    );
    expect(accepted()).toContain('  a: []\n');
    expect((await accept('--accept-new')).out).toContain('1 accepted finding for "a" (1 new, 0 removed)\n');
    expect(await check()).toMatchObject({ exit: 0 });
  });

  it('creates a Project that permits accepted findings, also together with --against', async () => {
    write({ 'pod.json': pod('web') });
    const { exit, out } = await accept('--namespace', 'shop');
    expect([exit, out]).toEqual([
      0,
      expect.stringContaining('check pod.json --env production --namespace shop\n'),
    ]);
    const again = ['check', 'pod.json', '--env', 'production', '--namespace', 'shop'];
    expect(await countersign(again)).toMatchObject({ exit: 0 });
    expect(await countersign([...again, '--against', '.'])).toMatchObject({ exit: 0 });
  }, 60_000);

  it('keeps the entries of each environment in one file', async () => {
    write({ ...NEW, 'pod.json': pod('web') });
    const allowed = (name: string) => `name: ${name}, accepted: ${FILE}`;
    write({ 'countersign.yaml': project(allowed('b'), allowed('a'), 'name: strict') });
    expect((await accept('--env', 'a')).out).toContain('--env a\n');
    expect((await accept()).out).toContain('--env all\n');
    expect(accepted().match(/^ {2}\w+:/gm)).toEqual(['  a:', '  b:']);
    expect(await countersign(['check', 'pod.json', '--env', 'b'])).toMatchObject({ exit: 0 });
    expect(await countersign(['check', 'pod.json', '--env', 'strict'])).toMatchObject({ exit: 1, err: '' });
    expect(await accept('--env', 'strict')).toMatchObject({
      exit: 2,
      err: expect.stringContaining('environment "strict" does not allow accepted findings\nhint: '),
    });
  });

  it('changes nothing if the objects cannot be evaluated', async () => {
    write({ ...NEW, 'pod.json': pod('web') });
    await accept();
    const before = accepted();
    write({ 'policy.rego': `${POLICY}\ndeny contains 1 if input.kind == "Pod"\n` });
    expect(await accept()).toMatchObject({ exit: 4, out: '' });
    expect(accepted()).toBe(before);
  });
});

describe('a check with accepted findings', () => {
  it('is an error if the file is missing or malformed', async () => {
    write({ ...NEW, 'pod.json': pod('web') });
    expect(await check()).toMatchObject({
      exit: 3,
      out: '',
      err: expect.stringMatching(
        /cannot read "countersign.accepted.yaml".*\nhint: countersign init --accept-existing/,
      ),
    });
    write({
      [FILE]: 'apiVersion: countersign.dev/v1alpha1\nkind: AcceptedFindings\nenvironments: {c: []}\n',
    });
    expect(await check()).toMatchObject({ exit: 3, out: '', err: expect.stringContaining(`${FILE}:3:16: `) });
  });

  it('blocks on all findings if the decision is recorded or approved', async () => {
    write({ 'pod.json': pod('web') });
    await accept();
    const asked = ['pod.json', '--env', 'production'];
    const note = `note: accepted findings block here: ${FILE} counts only in a check without --record\n`;
    const key = ['--record', 'record.json', '--key', '.countersign/key.pem'];
    const recorded = await countersign(['check', ...asked, ...key]);
    expect([recorded.exit, recorded.err]).toEqual([1, expect.stringContaining(note)]);
    const shown = await countersign(['approve', ...asked]);
    expect([shown.out, shown.err]).toEqual([
      expect.stringContaining(': deny\n'),
      expect.stringContaining(note),
    ]);
  }, 60_000);
});

describe('a repository with folders for several environments', () => {
  it('has its findings accepted for each environment, and the printed command then passes', async () => {
    for (const name of ['production', 'staging']) {
      mkdirSync(join('overlays', name), { recursive: true });
      const text = pod('web').replace('shop', name);
      write({
        [`overlays/${name}/pod.json`]: text,
        [`overlays/${name}/kustomization.yaml`]: 'resources: [pod.json]\n',
      });
    }
    const { exit, out } = await countersign(['init', '--accept-existing']);
    const commands = out.split('\n').filter((line) => line.startsWith('    countersign check'));
    expect([exit, commands]).toEqual([0, ['    countersign check']]);
    const checked = await countersign(['check']);
    expect([checked.exit, checked.out.trimEnd().split('\n').at(-1)]).toEqual([
      0,
      'allowed: production, staging',
    ]);
  }, 60_000);
});
