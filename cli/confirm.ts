// SPDX-License-Identifier: Apache-2.0
// Asks a question that needs a yes, at a terminal or on standard input. Silence is never a yes.
import type { Args } from './args.ts';
import { UsageError } from './exit.ts';
import type { Io } from './io.ts';

/**
 * Returns after a yes, or at once with `--yes`.
 * @param undone what stays undone otherwise, such as `nothing was signed`
 * @throws {UsageError} after any other answer, and after none
 */
export async function requireYes(
  question: string,
  undone: string,
  { args, io }: { readonly args: Args; readonly io: Io },
): Promise<void> {
  if (args.has('yes')) return;
  io.err(`${question} [y/N] `);
  const line =
    io.stdinLine === undefined
      ? Buffer.from(await io.stdin())
          .toString()
          .split('\n')[0]
      : await io.stdinLine();
  // A terminal has echoed the end of the line.
  if (io.inIsTerminal !== true || line === undefined) io.err('\n');
  const answer = line?.trim() ?? '';
  if (/^y(?:es)?$/i.test(answer)) return;
  throw new UsageError(
    `${undone}: ${answer === '' ? 'there was no answer' : 'the answer was not yes'}`,
    'run the command again and answer y, or add --yes',
  );
}
