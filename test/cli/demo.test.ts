// SPDX-License-Identifier: Apache-2.0
// The commands that `countersign demo` prints, pasted into a second shell while it runs.
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { start } from '../browser/site/command.ts';

it('prints commands that work in another terminal, and that release the waiting change', async () => {
  const home = mkdtempSync(join(tmpdir(), 'countersign demo '));
  const demo = start(home, ['demo', '--no-open'], { TMPDIR: home, HOME: home });
  const paste = async (lines: readonly string[]): Promise<string> => {
    const script = ['countersign() { "$NODE" "$LAUNCHER" "$@"; }', ...lines].join('\n');
    const env = {
      PATH: process.env['PATH'],
      HOME: home,
      NODE: process.execPath,
      LAUNCHER: resolve('cli/launcher.cjs'),
    };
    return (await promisify(execFile)('sh', ['-ec', script], { cwd: home, env })).stdout;
  };
  try {
    const lines = (await demo.printed(/another terminal:\n(.*)\nCtrl-C/s)).match(/^ {4}.*/gm) ?? [];
    expect(await paste(lines)).toMatch(/need attention.*images\.registry: .*2 of bob.*2 of 2.*bob approves/s);
    const verify = await demo.printed(/(countersign verify record \S+checkout.*)\n/);
    expect(await paste([...lines.slice(0, 1), verify])).toContain('2 of 2');
  } finally {
    await demo.stop();
    rmSync(home, { recursive: true, force: true });
  }
}, 240_000);
