// SPDX-License-Identifier: Apache-2.0
// The entry point of the CLI, and the only file that touches the process. The exit code starts at 70, so that an unforeseen end never
// counts as a pass. Only a finished command sets another exit code.

import { homedir } from 'node:os';
import { codeOf, orUndefined, whyOf } from '../base/error.ts';
import { visible } from '../base/escape/log.ts';
import { EngineError } from '../engine/index.ts';
import { readStream } from '../project/files/manifests.ts';
import { ClosedPipeError, reportError } from './exit.ts';
import type { Io } from './io.ts';
import { isPipe, isTerminal, writeAll } from './output/descriptor.ts';
import { run } from './run.ts';

process.exitCode = 70;

const STDIN = 0;
const STDOUT = 1;
const STDERR = 2;

const unwritten = (cause: unknown): EngineError =>
  new EngineError('INPUT_UNREADABLE', `cannot write the report to standard output: ${whyOf(cause)}`, {
    cause,
    hint: 'check where standard output goes: the result was not delivered',
  });

function outOrThrow(text: string): void {
  try {
    writeAll(STDOUT, text);
  } catch (cause) {
    throw codeOf(cause) === 'EPIPE' ? new ClosedPipeError(cause) : unwritten(cause);
  }
}

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

const io: Io = {
  out: (text) => {
    try {
      outOrThrow(text);
    } catch (error) {
      // A result that could not be written never counts as a pass.
      process.exit(reportError(error, io));
    }
  },
  outOrThrow,
  err: (text) => {
    try {
      writeAll(STDERR, text);
    } catch {
      // Nobody reads stderr. The result is still on stdout and in the exit code.
    }
  },
  stdin: () => readStream(process.stdin),
  stdinLine: async () => {
    const lines = (await import('node:readline')).createInterface({ input: process.stdin, terminal: false });
    const { value } = await lines[Symbol.asyncIterator]().next();
    lines.close();
    return value;
  },
  askPassword: async (question) => {
    if (!process.stdin.isTTY || !isTerminal(STDERR)) return undefined;
    const { askHidden } = await import('./sign/prompt.ts');
    return askHidden(process.stdin, io.err, question);
  },
  env: process.env,
  inIsTerminal: isTerminal(STDIN),
  inIsPipe: isPipe(STDIN),
  outIsTerminal: isTerminal(STDOUT),
  errIsTerminal: isTerminal(STDERR),
  columns: () => process.stdout.columns,
  userId: process.getuid?.(),
  memory: process.constrainedMemory(),
  movesSockets: process.platform !== 'win32' && (major > 26 || (major === 26 && minor >= 10)),
  homeDirectory: homedir(),
  // The single executable is its own script.
  self: [
    ...new Set([
      process.execPath,
      ...(process.getBuiltinModule('node:sea').isSea() ? [] : process.argv.slice(1, 2)),
    ]),
  ],
  signal: (pid, signal) => orUndefined(() => process.kill(pid, signal)) === true,
  now: () => new Date(),
  onStop: (callback) => {
    // The handlers stay. A terminal or supervisor signals the whole group and the launcher passes the signal on, so each signal
    // arrives twice, and the second one must not end the process while it drains.
    // SIGHUP means that the terminal closes: requests in progress are still answered.
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, callback);
  },
};

// An uncaught error is a bug in countersign. Node alone would exit with 1, which means "denied".
process.on('uncaughtException', (error) => {
  io.err(
    `countersign: internal error, please report it\n${visible(error instanceof Error ? (error.stack ?? error.message) : String(error))}\n`,
  );
  process.exit(70);
});
// Exits at once, because everything is written. A process that winds down has no signal handlers any more.
void run(process.argv.slice(2), io).then((code) => process.exit(code));
