// SPDX-License-Identifier: Apache-2.0
// `check --fix` on real files. How a text changes is tested in test/engine/fix.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { digestOf, type FakeRegistry, startRegistry } from '../attest/oci/registry.ts';
import { countersign, type Outcome } from './world.ts';

const ROOT = process.cwd();
const EXAMPLES = resolve('examples');
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'countersign-fix-')));
let registry: FakeRegistry;

const WEB = `# the shop
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2 # two zones
`;
const FIXED = `${WEB}  revisionHistoryLimit: 3\n`;
const RULES = join(EXAMPLES, 'fixes');

/** A rule whose fix is written in Rego, for every Pod. */
const ruleOf = (fix: string): string =>
  `package main\nimport rego.v1\ndeny contains {"msg": "no", "path": "/spec", "fix": ${fix}} if {\n\tinput.kind == "Pod"\n\tnot input.spec.done\n}\n`;

beforeAll(async () => {
  registry = await startRegistry();
  process.chdir(folder);
});
afterAll(async () => {
  process.chdir(ROOT);
  rmSync(folder, { recursive: true });
  await registry.close();
});
beforeEach(() => {
  rmSync('deploy', { recursive: true, force: true });
  mkdirSync('deploy');
  writeFileSync('deploy/web.yaml', WEB);
});

const check = (...argv: readonly string[]): Promise<Outcome> => countersign(['check', ...argv]);
const text = (file: string): string => readFileSync(file, 'utf8');

describe('check --fix', () => {
  it('writes the fixes, checks again, and reports the new result', async () => {
    expect(await check('deploy', '--policy', RULES, '--fix')).toEqual({
      exit: 0,
      out: 'allowed: 0 failures, 0 warnings in 1 object, 1 rule\n',
      err: 'fixed 1 finding in deploy/web.yaml: custom.few-revisions\n',
    });
    expect(text('deploy/web.yaml')).toBe(FIXED);
  });

  it('keeps the mode of a file, and follows a link to it', async () => {
    writeFileSync('web-1.yaml', WEB, { mode: 0o640 });
    symlinkSync('../web-1.yaml', 'deploy/link.yaml');
    rmSync('deploy/web.yaml');
    await check('deploy/link.yaml', '--policy', RULES, '--fix');
    expect([text('web-1.yaml'), statSync('web-1.yaml').mode & 0o777]).toEqual([FIXED, 0o640]);
  });

  it('names the findings that a person must fix', async () => {
    writeFileSync('rule.rego', `${ruleOf('[{"op": "add", "path": "/spec/x", "value": 1}]')}`);
    writeFileSync('deploy/web.yaml', 'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {}\n');
    const { exit, err } = await check('deploy', '--schema', 'off', '--policy', 'rule.rego', '--fix');
    expect([exit, err]).toEqual([
      1,
      'fixed 1 finding in deploy/web.yaml: main.deny\n1 finding needs a person: main.deny (1)\n',
    ]);
  });

  it('leaves a read-only file as it is, and says so', async () => {
    chmodSync('deploy/web.yaml', 0o444);
    const { exit, err } = await check('deploy', '--policy', RULES, '--fix');
    expect([exit, err, text('deploy/web.yaml')]).toEqual([
      1,
      'not fixed: deploy/web.yaml:5:1: the file is read-only: make it writable, or apply the patch of --fix=diff [custom.few-revisions]\n1 finding needs a person: custom.few-revisions (1)\n',
      WEB,
    ]);
  });

  it.each([
    ['"x"', 'fix must be a list of JSON Patch operations'],
    ['[{"op": "replace", "path": "/spec/x", "value": 1}]', '/spec/x does not exist'],
  ])('reports the invalid fix %s and keeps the verdict', async (fix, reason) => {
    writeFileSync('rule.rego', ruleOf(fix));
    const pod = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {}\n';
    writeFileSync('deploy/web.yaml', pod);
    const { exit, err } = await check('deploy', '--policy', 'rule.rego', '--fix');
    expect([exit, err, text('deploy/web.yaml')]).toEqual([
      1,
      `not fixed: deploy/web.yaml:4:1: ${reason} [main.deny]\n1 finding needs a person: main.deny (1)\n`,
      pod,
    ]);
  });

  it('says where to change standard input', async () => {
    const { err } = await countersign(['check', '-', '--policy', RULES, '--fix'], { input: WEB });
    expect(err).toContain('not fixed: -:5:1: standard input cannot be changed: name the file instead');
  });

  it('pins images to the digests that the registry has', async () => {
    const manifest = Buffer.from('{"schemaVersion":2,"manifests":[]}');
    registry.manifests.set('shop/web:1', manifest);
    const rego = ruleOf('[{"op": "pin", "path": "/spec/containers/0/image"}]');
    writeFileSync(
      'rule.rego',
      rego.replace('not input.spec.done', 'not contains(input.spec.containers[0].image, "@")'),
    );
    const pod = (image: string): string =>
      `apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - name: a\n    image: ${image} # stable\n`;
    const image = `${registry.host}/shop/web`;
    writeFileSync('deploy/web.yaml', pod(`${image}:1`));
    writeFileSync('deploy/worker.yaml', pod(`${image}:2`).replace('name: a', 'name: b'));
    const { err } = await check('deploy', '--policy', 'rule.rego', '--plain-http', '--fix');
    expect(text('deploy/web.yaml')).toBe(pod(`${image}:1@${digestOf(manifest)}`));
    expect(err).toBe(
      [
        'fixed 1 finding in deploy/web.yaml: main.deny',
        `not fixed: deploy/worker.yaml:4:1: no digest of "${image}:2": cannot read ${image}:2: the registry answered HTTP 404 (check the name and the tag) [main.deny]`,
        '1 finding needs a person: main.deny (1)',
        '',
      ].join('\n'),
    );
  });

  it.each([
    [
      ['--record', 'r.json', '--key', 'k'],
      '--fix beside --record: a record must be about files that somebody has read',
    ],
    [
      ['--server', 'https://policy.shop.example'],
      '--fix beside --server: the server keeps a record of each request',
    ],
  ])('is refused with %j', async (argv, message) => {
    const { exit, err } = await check('deploy', '--fix', ...argv);
    expect([exit, err.split('\n')[0]]).toEqual([2, `countersign: ${message}`]);
  });
});

describe('check --fix=diff', () => {
  it.each([
    ['git', ['apply', 'fix.patch']],
    ['patch', ['-p1', '-i', 'fix.patch']],
  ] as const)('prints a patch that %s accepts, and writes nothing', async (program, argv) => {
    // Windows line ends, a name with spaces, and no line feed at the end.
    const other = WEB.replace('web', 'b').trimEnd().replaceAll('\n', '\r\n');
    writeFileSync('deploy/my shop.yaml', other);
    const { exit, out, err } = await check('deploy', '--policy', RULES, '--fix=diff');
    expect([exit, err]).toEqual([
      1,
      'can fix 1 finding in deploy/my shop.yaml: custom.few-revisions\ncan fix 1 finding in deploy/web.yaml: custom.few-revisions\n',
    ]);
    expect([text('deploy/web.yaml'), text('deploy/my shop.yaml')]).toEqual([WEB, other]);
    writeFileSync('fix.patch', out);
    execFileSync(program, argv, { stdio: 'pipe' });
    expect([text('deploy/web.yaml'), text('deploy/my shop.yaml')]).toEqual([
      FIXED,
      `${other}\r\n  revisionHistoryLimit: 3`,
    ]);
  });

  it('needs standard output for the patch', async () => {
    const { exit, err } = await check('deploy', '--fix=diff', '--format', 'json');
    expect([exit, err.split('\n')[0]]).toEqual([
      2,
      'countersign: --fix=diff prints a patch to standard output, so a report cannot go there too',
    ]);
  });
});
