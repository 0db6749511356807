// SPDX-License-Identifier: Apache-2.0
// What is read of a folder, a link, a pipe or a device: all that kubectl would read, or an error.

import { spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { Io } from '../../cli/io.ts';
import { EngineError } from '../../engine/error.ts';
import { readManifests, readStream } from '../../project/files/manifests.ts';
import { readSource } from '../../project/files/read.ts';
import { writeWhole } from '../../project/files/whole.ts';
import { expectThrown } from '../expect.ts';
import { countersign, type Outcome } from './world.ts';

const root = mkdtempSync(join(tmpdir(), 'countersign-files-'));
afterAll(() => rmSync(root, { recursive: true }));
let next = 0;
let folder = root;
beforeEach(() => {
  folder = join(root, String(next++));
  mkdirSync(folder);
});

const put = (path: string, text: string): void => {
  mkdirSync(join(folder, path, '..'), { recursive: true });
  writeFileSync(join(folder, path), text);
};
const io: Io = {
  out: () => undefined,
  err: () => undefined,
  stdin: () => readStream(Readable.from(['x'])),
  env: {},
  outIsTerminal: false,
  errIsTerminal: false,
  userId: undefined,
  homeDirectory: '',
  now: () => new Date(0),
  onStop: () => undefined,
};
const read = async (path = folder): Promise<readonly string[]> =>
  (await readManifests([path], io.stdin)).map(
    ({ name, bytes }) => `${relative(folder, name)}: ${Buffer.from(bytes)}`,
  );
async function refusal(run: () => Promise<unknown>): Promise<string> {
  const error = await run().catch((thrown: unknown) => thrown);
  if (!(error instanceof EngineError)) throw new Error('expected an EngineError', { cause: error });
  return `${error.code}: ${error.message.replace(folder, 'DIR')}`;
}

describe('a folder', () => {
  it('is read in order with the links inside it, and each file once', async () => {
    put('b.yaml', 'b');
    put('a/c.yml', 'c');
    put('a/notes.txt', 'no');
    put('shared/base', 'base');
    symlinkSync('shared/base', join(folder, 'd.yaml'));
    symlinkSync('b.yaml', join(folder, 'e.yaml'));
    symlinkSync('a', join(folder, 'f'));
    symlinkSync('nothing', join(folder, 'g.txt'));
    expect(await read()).toEqual(['a/c.yml: c', 'b.yaml: b', 'd.yaml: base']);
  });

  it('is read once if it is a mounted ConfigMap', async () => {
    put('..2026/a.yaml', 'a');
    symlinkSync('..2026', join(folder, '..data'));
    symlinkSync('..data/a.yaml', join(folder, 'a.yaml'));
    expect(await read()).toEqual(['..2026/a.yaml: a']);
  });

  it.each<[string, () => string, string]>([
    ['a file outside', () => join(root, 'outside.yaml'), 'x.yaml'],
    ['a folder outside', () => join(root, 'elsewhere'), 'x'],
    ['a file beside, whose path begins with its own', () => `${folder}-beside.yaml`, 'x.yaml'],
  ])('with a link to %s is an error, and never read in part', async (_, target, name) => {
    put('a.yaml', 'a');
    put('../outside.yaml', 'b');
    put('../elsewhere/b.yaml', 'b');
    writeFileSync(`${folder}-beside.yaml`, 'b');
    symlinkSync(target(), join(folder, name));
    expect(await refusal(() => read())).toBe(
      `INPUT_UNREADABLE: cannot read "DIR/${name}": the link points outside the folder`,
    );
  });

  it('with a broken link, or a link to itself, is an error', async () => {
    symlinkSync('nothing', join(folder, 'x.yaml'));
    expect(await refusal(() => read())).toBe(
      'INPUT_UNREADABLE: cannot read "DIR/x.yaml": no such file or folder',
    );
    rmSync(join(folder, 'x.yaml'));
    symlinkSync('x.yaml', join(folder, 'x.yaml'));
    expect(await refusal(() => read())).toBe(
      'INPUT_UNREADABLE: cannot read "DIR/x.yaml": too many symbolic links',
    );
  });

  it('with a pipe in it is an error at once', async () => {
    spawnSync('mkfifo', [join(folder, 'x.yaml')]);
    expect(await refusal(() => read())).toBe(
      'INPUT_UNREADABLE: cannot read "DIR/x.yaml": it is not a regular file',
    );
  });
});

describe('a path', () => {
  it.each([
    ['that leads to itself', 'loop.yaml', 'too many symbolic links'],
    ['whose name is too long', `${'n'.repeat(300)}.yaml`, 'the name is too long'],
  ])('%s cannot be read, which is not reported as a bug', async (_, name, why) => {
    symlinkSync('loop.yaml', join(folder, 'loop.yaml'));
    const path = join(folder, name);
    for (const command of ['check', 'render'])
      expect(await countersign([command, path])).toMatchObject({
        exit: 3,
        out: '',
        err: expect.stringContaining(
          `cannot read ${JSON.stringify(path)}: ${why} [INPUT_UNREADABLE]\nhint: `,
        ),
      });
  });
});

describe('a pipe', () => {
  it('with a name is an error at once', async () => {
    const pipe = join(folder, 'pipe');
    spawnSync('mkfifo', [pipe]);
    expect(await refusal(() => readManifests([pipe], io.stdin))).toBe(
      'INPUT_UNREADABLE: cannot read "DIR/pipe": it is a named pipe',
    );
  });

  it('is read if a shell opened it', () => {
    const said = spawnSync(
      'bash',
      ['-c', `"$0" cli/launcher.cjs render <(printf 'a: 1\\n')`, process.execPath],
      { encoding: 'utf8', env: { ...process.env, NODE_OPTIONS: '' } },
    );
    expect([said.status, said.stdout, said.stderr]).toEqual([0, 'a: 1\n', '']);
  });
});

describe('a file that changes while it is read', () => {
  it('is an error, and never a mix of old and new content', async () => {
    const path = join(folder, 'a.yaml');
    writeFileSync(path, '# x\n'.repeat(2_000_000));
    const writer = spawn('bash', ['-c', 'while :; do echo y >> "$0"; done', path]);
    const ended = new Promise((resolve) => writer.once('exit', resolve));
    const attempts = async (): Promise<void> => {
      // One reading may fall between two writes.
      for (const end = Date.now() + 30_000; Date.now() < end; ) await readManifests([path], io.stdin);
    };
    expect(await refusal(attempts)).toBe(
      'INPUT_UNREADABLE: cannot read "DIR/a.yaml": it changed while it was read',
    );
    writer.kill('SIGKILL');
    await ended;
    expect(await readManifests([path], io.stdin)).toHaveLength(1);
  }, 60_000);
});

describe('a folder with more than 32 MiB', () => {
  const large = (letter: string): string => letter.repeat(20 * 1024 * 1024);

  it('is read each time its bytes are needed', async () => {
    put('a.yaml', large('a'));
    put('b.yaml', large('b'));
    put('c.yaml', 'c');
    const sources = await readManifests([folder], io.stdin);
    rmSync(join(folder, 'a.yaml'));
    const texts = [...sources, ...sources].map(({ bytes }) => Buffer.from(bytes).toString());
    expect(texts).toEqual([large('a'), large('b'), 'c', large('a'), large('b'), 'c']);
  });

  it('causes an error if a file changed in the meantime', async () => {
    put('a.yaml', large('a'));
    put('b.yaml', large('b'));
    put('c.yaml', 'c');
    const [, b, c] = await readManifests([folder], io.stdin);
    expect(b?.bytes.length).toBe(large('b').length);
    expect(c?.bytes.length).toBe(1);
    put('b.yaml', large('B'));
    expectThrown(
      () => b?.bytes,
      EngineError,
      'INPUT_UNREADABLE',
      `cannot read ${JSON.stringify(join(folder, 'b.yaml'))}: it changed while it was read`,
    );
  });

  it('is read completely, whatever its size', () => {
    const path = join(folder, 'a.yaml');
    for (const size of [0, 1, 4095, 4096, 4097, 300_000]) {
      writeFileSync(path, 'x'.repeat(size));
      expect(Buffer.from(readSource(path).bytes).toString()).toBe('x'.repeat(size));
    }
  });
});

describe('endless input', () => {
  it('from a device is refused', async () => {
    expect(await refusal(() => read('/dev/zero'))).toBe(
      'INPUT_UNREADABLE: cannot read "/dev/zero": it is a device or a socket',
    );
    symlinkSync('/dev/zero', join(folder, 'x.yaml'));
    expect(await refusal(() => read(join(folder, 'x.yaml')))).toBe(
      'INPUT_UNREADABLE: cannot read "DIR/x.yaml": it is a device or a socket',
    );
  });

  it('from standard input is read only up to the size limit of a file', async () => {
    let given = 0;
    function* endless(): Generator<Buffer> {
      for (;;) {
        given++;
        yield Buffer.alloc(1024 * 1024);
      }
    }
    expect(await refusal(() => readStream(Readable.from(endless())))).toBe(
      'INPUT_TOO_LARGE: "-" is larger than 32 MiB',
    );
    expect(given).toBeLessThan(64);
  });
});

describe('a file that is written atomically', () => {
  const at = (name: string): string => join(folder, name);

  it('exists afterwards without any temporary file', () => {
    writeWhole(at('a'), 'text');
    writeWhole(at('b'), Buffer.from([0, 255]));
    expect(readdirSync(folder)).toEqual(['a', 'b']);
    expect([readFileSync(at('a'), 'utf8'), [...readFileSync(at('b'))]]).toEqual(['text', [0, 255]]);
  });

  it('keeps its mode and the link that leads to it', () => {
    put('a', 'old');
    chmodSync(at('a'), 0o600);
    symlinkSync('a', at('link'));
    writeWhole(at('link'), 'new');
    expect([readFileSync(at('a'), 'utf8'), statSync(at('a')).mode & 0o777]).toEqual(['new', 0o600]);
    expect(lstatSync(at('link')).isSymbolicLink()).toBe(true);
  });

  it('gets its mode even if the umask would not allow it', () => {
    put('a', 'old');
    chmodSync(at('a'), 0o666);
    writeWhole(at('a'), 'new');
    expect([readFileSync(at('a'), 'utf8'), statSync(at('a')).mode & 0o777]).toEqual(['new', 0o666]);
  });

  it('is created at the target of a dangling link, and the link stays', () => {
    mkdirSync(at('real/deep'), { recursive: true });
    symlinkSync('real/deep', at('folder'));
    symlinkSync('../made', at('real/deep/second'));
    symlinkSync('folder/second', at('first'));
    writeWhole(at('first'), 'new');
    expect(readFileSync(at('real/made'), 'utf8')).toBe('new');
    expect(['first', 'folder/second'].map((name) => lstatSync(at(name)).isSymbolicLink())).toEqual([
      true,
      true,
    ]);
    expect(readdirSync(folder)).toEqual(['first', 'folder', 'real']);
  });

  it.each([
    ['to a folder that is missing', 'none/b', 'ENOENT'],
    ['to itself', 'link', 'ELOOP'],
  ])('is not created through a link %s', (_, target, code) => {
    symlinkSync(target, at('link'));
    expect(() => writeWhole(at('link'), 'new')).toThrow(expect.objectContaining({ code }));
    expect(readdirSync(folder)).toEqual(['link']);
  });

  it('never replaces a device', () => {
    expect(() => writeWhole('/dev/full', 'x')).toThrow(expect.objectContaining({ code: 'ENOSPC' }));
    writeWhole('/dev/null', 'x');
    expect(statSync('/dev/null').isCharacterDevice()).toBe(true);
  });

  it.each([
    ['below a path that is not a folder', 'a/b', 'ENOTDIR'],
    ['in a folder that is missing', 'none/b', 'ENOENT'],
    ['whose name is too long for another beside it', 'n'.repeat(250), 'ENAMETOOLONG'],
    ['that is a folder', '.', 'EISDIR'],
  ])('%s is not written', (_, name, code) => {
    put('a', 'old');
    expect(() => writeWhole(at(name), 'new')).toThrow(expect.objectContaining({ code }));
    expect(readdirSync(folder)).toEqual(['a']);
    expect(readFileSync(at('a'), 'utf8')).toBe('old');
  });
});

describe("Countersign's own files in a folder", () => {
  const NAMESPACE = 'apiVersion: v1\nkind: Namespace\nmetadata: {name: default}\n';
  const check = (path: string, ...argv: string[]): Promise<Outcome> =>
    countersign([
      ...['check', join(folder, path), '--project', join(folder, 'countersign.yaml'), '--env', 'production'],
      ...argv,
    ]);
  beforeEach(() => countersign(['init', folder]));

  it('are not evaluated, nor are records that were made there', async () => {
    put('shop.yaml', NAMESPACE);
    const record = ['--record', join(folder, 'record.json'), '--key', join(folder, '.countersign/key.pem')];
    for (const argv of [record, record, []])
      expect(await check('.', ...argv)).toMatchObject({
        exit: 0,
        out: expect.stringContaining('allowed: 0 failures, 0 warnings in 1 object,'),
      });
  });

  it('do not count as checked objects', async () => {
    const { exit, err } = await check('.');
    expect(exit).toBe(3);
    expect(err).toContain("Countersign's own files in a folder are skipped");
  });

  it.each([
    ['.countersign/trusted_root.json', '{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}}'],
    [
      '.countersign/trust.json',
      '{"apiVersion": "countersign.dev/v1", "kind": "T", "metadata": {"name": "a"}}',
    ],
    ['.countersign/more.yaml', `mediaType: application/vnd.dev.sigstore.x\n---\n${NAMESPACE}`],
    ['.countersign/other.json', '{"mediaType": "text/plain"}'],
    // kubectl needs no apiVersion where nothing is validated.
    ['a.json', '{"mediaType": "application/vnd.dev.sigstore.x", "kind": "Pod", "metadata": {"name": "a"}}'],
    ['a.json', '{"mediaType": "application/vnd.dev.sigstore.x", "kind": "List", "items": []}'],
    ['plan.json', '{"mediaType": "application/vnd.dev.sigstore.x", "resource_changes": []}'],
    ['plan.yaml', 'apiVersion: countersign.dev/v1\nkind: Project\nresource_changes: []\n'],
    ['plan.yaml', 'apiVersion: countersign.dev/v1\nkind: Plan\n'],
    ['none.yaml', 'apiVersion: example.org/v1\nkind: Trust\nkeys: []\n'],
  ])('are recognised by their content: %s is evaluated', async (path, text) => {
    put('shop.yaml', NAMESPACE);
    put(path, text);
    // Rules of this style evaluate any file, also without a Kubernetes object.
    put('rules.rego', 'package main\n\ndeny contains "never" if input.never');
    const rules = join(folder, 'rules.rego');
    const { out } = await countersign(['check', folder, '--policy', rules, '--format', 'json']);
    expect(out).toMatch(/"objects": [23],/);
  });

  it('are evaluated if they are named directly', async () => {
    expect((await check('.countersign/trusted_root.json')).exit).toBe(1);
  });
});

describe('files in a folder that are not manifests', () => {
  it('are counted as skipped, except those below .git', async () => {
    for (const name of ['.git/config', 'Dockerfile', 'a.yaml', 'b/main.tf']) put(name, 'a: 1');
    symlinkSync('b/main.tf', join(folder, 'c.tf'));
    const told: string[] = [];
    await readManifests([folder], io.stdin, (path) => told.push(relative(folder, path)));
    expect(told).toEqual(['Dockerfile', 'b/main.tf', 'c.tf']);
  });
});
