// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from '@jest/globals';
import { type Command, letterOf } from '../../../cli/args.ts';
import { COMMANDS } from '../../../cli/commands.ts';
import { countersign, type Outcome } from '../world.ts';

const commands: readonly Command[] = await Promise.all(Object.values(COMMANDS).map(({ load }) => load()));
const folder = mkdtempSync(join(tmpdir(), 'countersign-help-'));
const start = process.cwd();
afterEach(() => process.chdir(start));
afterAll(() => rmSync(folder, { recursive: true }));

const firstLine = ({ exit, out, err }: Outcome) => ({
  exit,
  out: out.split('\n')[0],
  err: err.split('\n')[0],
});
const OF_CHECK = 'Evaluates manifests against policies and decides: allow, deny or error.';
const NOTE =
  'note: only the help was printed; the exit code is 2 because --help could be the name of a file here';

describe('--help', () => {
  it.each([
    [['check', '--help']],
    [['check', '-h']],
    [['--help', 'check']],
    [['help', 'check']],
    [['help', 'check', 'all']],
    [['check', '--help', 'all']],
    [['check', '--help=all']],
  ])('alone explains the command: %j', async (argv) => {
    expect(firstLine(await countersign(argv))).toEqual({ exit: 0, out: OF_CHECK, err: '' });
  });

  it.each([
    [['check', '--help', 'deploy']],
    [['check', 'deploy', '-h']],
    [['check', '--env', 'production', '--help']],
    [['check', '--help', '--help']],
  ])('beside other arguments also explains the command, but never exits with success: %j', async (argv) => {
    expect(firstLine(await countersign(argv))).toEqual({ exit: 2, out: OF_CHECK, err: NOTE });
  });

  it('fails if a file has this name, because the shell may have expanded * to it', async () => {
    process.chdir(folder);
    writeFileSync('--help', '');
    expect(firstLine(await countersign(['check', '--help']))).toEqual({ exit: 2, out: OF_CHECK, err: NOTE });
  });

  it('after -- is a file name', async () => {
    const { exit, err } = await countersign(['check', '--', '--help']);
    expect({ exit, err: err.split('\n')[0] }).toEqual({
      exit: 3,
      err: 'countersign: cannot read "--help": no such file or folder [INPUT_UNREADABLE]',
    });
  });

  it('shows only the first flags of check, and every flag with "all"', async () => {
    const flagsIn = ({ out }: Outcome) => out.split('\n').filter((line) => /^ {2}-/.test(line)).length;
    const check = commands.find(({ name }) => name === 'check');
    const first = flagsIn(await countersign(['check', '--help']));
    const all = flagsIn(await countersign(['check', '--help', 'all']));
    expect([first, all]).toEqual([
      (check?.first?.length ?? 0) + 1,
      Object.keys(check?.flags ?? {}).length + 1,
    ]);
  });

  it.each([40, 72, 100])('fits a terminal of %d characters', async (columns) => {
    const io = { outIsTerminal: true, columns: () => columns };
    const texts = await Promise.all([
      countersign(['--help'], io),
      countersign(['help', 'all'], io),
      ...Object.keys(COMMANDS).map((name) => countersign(['help', ...name.split(' '), 'all'], io)),
    ]);
    const tooLong = texts
      .flatMap(({ out }) => out.split('\n'))
      // A name or a word that is too long alone is not broken.
      .filter((line) => line.length > columns && / \S+ \S/.test(line.trim()));
    expect(tooLong.filter((line) => !/^ {2}-/.test(line))).toEqual([]);
  });

  it('lists every command by name', async () => {
    const { out } = await countersign(['--help', 'all']);
    expect(Object.keys(COMMANDS).filter((name) => !out.includes(`\n  ${name} `))).toEqual([]);
  });
});

describe('flags', () => {
  it("that a command's help shows first all exist", () => {
    const missing = commands.flatMap(({ name, first = [], flags }) =>
      first.filter((flag) => !Object.hasOwn(flags, flag)).map((flag) => `${name} --${flag}`),
    );
    expect(missing).toEqual([]);
  });

  it('have unique short letters, and none uses the letter of --help', () => {
    for (const command of commands) {
      const letters = Object.keys(command.flags).flatMap((name) => letterOf(command, name) ?? []);
      expect({ verb: command.name, letters: [...letters].sort() }).toEqual({
        verb: command.name,
        letters: [...new Set(letters)].filter((letter) => letter !== 'h').sort(),
      });
    }
  });

  const OBJECT = 'examples/shop-fixed/deploy/network.yaml';
  const report = (argv: readonly string[]) => countersign(['check', ...argv]);

  it('of check have the same short letters as in kubectl and conftest', async () => {
    const expected = await report([OBJECT, '--format', 'json']);
    const { verdict } = JSON.parse(expected.out);
    expect({ exit: expected.exit, verdict }).toEqual({ exit: 0, verdict: 'allow' });
    for (const argv of [
      ['-f', OBJECT, '-o', 'json'],
      ['-f', OBJECT, '-ojson'],
      ['--filename', OBJECT, '--output=json'],
    ]) {
      const { exit, out } = await report(argv);
      expect({ exit, verdict: JSON.parse(out).verdict }).toEqual({ exit: 0, verdict: 'allow' });
    }
  });

  it('count as one flag when given under two names', async () => {
    expect(await report([OBJECT, '-o', 'json', '--format', 'sarif'])).toMatchObject({
      exit: 2,
      err: expect.stringContaining('more than one format for standard output'),
    });
  });
});

describe('a misspelt command line', () => {
  it.each([
    ['chekc .', 'unknown command "chekc"', 'did you mean countersign check?'],
    ['fmt', 'unknown command "fmt"', 'did you mean countersign policy fmt?'],
    ['policy tset', 'unknown command "policy tset"', 'did you mean countersign policy test?'],
    ['examples', 'unknown command "examples"', 'it is a path: countersign check examples checks it'],
    [
      '--env x',
      'the command must come first, before "--env"',
      'countersign COMMAND [flags]; countersign --help all lists the commands',
    ],
    ['xyzzy', 'unknown command "xyzzy"', 'countersign --help all lists the commands'],
    ['check . --polcy x', 'unknown flag "--polcy"', 'did you mean --policy? see countersign check --help'],
    ['check . -policy x', 'unknown flag "-policy"', 'did you mean --policy?'],
    ['check . --policy', '--policy needs a value', 'see countersign check --help'],
    ['check . -y', 'unknown flag "-y"', 'see countersign check --help'],
  ])('gets a suggestion: %s', async (line, message, hint) => {
    expect(await countersign(line.split(' '))).toEqual({
      exit: 2,
      out: '',
      err: `countersign: ${message}\nhint: ${hint}\n`,
    });
  });
});
