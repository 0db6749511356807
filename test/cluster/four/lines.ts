// SPDX-License-Identifier: Apache-2.0
// Reads the four commands from the README, and their variants from the manual.
import { readManual } from '../../docs/manual.ts';
import { snippetOf } from '../script.ts';

const [protect = '', install = '', deploy = '', approve = '', ...more] = snippetOf('../README.md', 'four')
  .trimEnd()
  .split('\n');
if (more.length > 0) throw new Error('the block "four" of README.md has more than four commands');

/** The lines of the README, with their comments. Only the id of the change is replaced. */
export const README = {
  protect,
  install,
  deploy,
  approve: (id: string): string => approve.replace(/\b[0-9a-f]{12}\b/, id),
} as const;

/** Adds flags to a line, in place of its comment. */
export const withFlags = (line: string, flags: string): string => `${line.replace(/\s+#.*/, '')} ${flags}`;

/** The first block of shell commands in a section of the manual. */
export function commandsOf(section: string): string {
  const text = /^```sh\n([\s\S]*?)\n```$/m.exec(readManual(section))?.[1];
  if (text === undefined) throw new Error(`docs/${section} has no commands`);
  return text;
}
