// SPDX-License-Identifier: Apache-2.0
// A new folder for each test of `protect`, with key files, a mock forge, and a caller named alice who has an SSH key.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach } from '@jest/globals';
import { parse } from 'yaml';
import type { Settings } from '../../../cli/protect/roles.ts';
import { fixedLine } from '../../attest/ssh/openssh.ts';
import { countersign, type Outcome } from '../world.ts';
import { type MockAccount, openMockForge } from './forge.ts';

export const HEAD = 'apiVersion: countersign.dev/v1alpha1\nkind: Project\n';

const ACCOUNTS: Readonly<Record<string, MockAccount>> = {
  bob: { id: 41, keys: [`${fixedLine('bob')} Bob (laptop)`] },
  carol: { id: 42, keys: [fixedLine('carol')] },
  dave: { id: 43, keys: [fixedLine('dave')] },
  keyless: { id: 44, keys: [] },
  gone: { id: 45, keys: [fixedLine('gone')], isNoPerson: true },
};

export async function openScene() {
  const [origin, root] = [process.cwd(), mkdtempSync(join(tmpdir(), 'countersign-protect-'))];
  const forge = await openMockForge({});
  const home = join(root, 'home');
  mkdirSync(join(home, '.ssh'), { recursive: true });
  writeFileSync(join(home, '.ssh/id'), '');
  const owning = (line: string): void => writeFileSync(join(home, '.ssh/id.pub'), line);
  beforeEach(() => {
    process.chdir(mkdtempSync(join(root, 'case-')));
    for (const name of ['bob', 'carol', 'dave'])
      writeFileSync(`${name}.pub`, `${fixedLine(name)} a comment\n`);
    owning(fixedLine('alice'));
    for (const [name, account] of Object.entries(ACCOUNTS)) forge.accounts.set(name, account);
    forge.requests.length = 0;
    forge.refusals.length = 0;
  });
  afterAll(async () => {
    process.chdir(origin);
    await forge.close();
    rmSync(root, { recursive: true });
  });
  const run = (
    line: string,
    env: Readonly<Record<string, string>> = {},
    time = '2026-11-24T12:00:00Z',
  ): Promise<Outcome> =>
    countersign(line.split(' '), {
      homeDirectory: home,
      env: { ...forge.env, USER: 'alice', HOME: home, PATH: process.env['PATH'], ...env },
      now: () => new Date(time),
      wait: async () => undefined,
    });
  const text = (): string => readFileSync('countersign.yaml', 'utf8');
  return { forge, home, owning, run, text, stated: (): Settings => parse(text()) };
}

/** The exit code and the first line of an error. */
export const refusal = ({ exit, err }: Outcome): readonly [number, string | undefined] => [
  exit,
  /^countersign: (.*)/m.exec(err)?.[1],
];
