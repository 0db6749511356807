// SPDX-License-Identifier: Apache-2.0
// Runs Helm, or the command after `--`, and ends it when `deploy` is interrupted.
import { spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { orUndefined } from '../../base/error.ts';
import type { Io } from '../io.ts';

interface ProgramOptions {
  readonly env: Io['env'];
  readonly stopped: AbortSignal;
  readonly input?: Uint8Array;
  /** Receive the output as it arrives. */
  readonly out?: (text: string) => void;
  readonly err?: (text: string) => void;
}

export interface ProgramResult {
  readonly isSuccess: boolean;
  /** Such as `exit code 1` or `SIGKILL`. */
  readonly end: string;
  readonly out: string;
  readonly err: string;
}

const running = new Set<Promise<unknown>>();

/** Resolves when every program has ended. Helm needs a moment after a signal, to note in the release that it was interrupted. */
export const programsEnded = (): Promise<unknown> => Promise.all(running);

/** Whether a shell would find the program. */
export function isInstalled(program: string, env: Io['env']): boolean {
  const folders = /[/\\]/.test(program) ? [''] : (env['PATH'] ?? env['Path'] ?? '').split(delimiter);
  return folders
    .flatMap((folder) => ['', '.exe'].map((suffix) => join(folder, `${program}${suffix}`)))
    .some((path) => orUndefined(() => accessSync(path, constants.X_OK) ?? true) === true);
}

/** Runs a program without a shell. Rejects only if `deploy` was interrupted. */
export async function runProgram(
  [program = '', ...args]: readonly string[],
  options: ProgramOptions,
): Promise<ProgramResult> {
  const { env, stopped, input } = options;
  stopped.throwIfAborted();
  const child = spawn(program, args, { env });
  const output = { out: '', err: '' };
  for (const [name, stream] of [
    ['out', child.stdout],
    ['err', child.stderr],
  ] as const)
    stream.setEncoding('utf8').on('data', (text: string) => {
      output[name] += text;
      options[name]?.(text);
    });
  // A program need not read its input.
  child.stdin.on('error', () => undefined).end(input);
  const stop = (): void => {
    child.kill('SIGTERM');
    // Programs that it has started may keep the pipes open.
    child.on('exit', () => [child.stdout, child.stderr].map((stream) => stream.destroy()));
  };
  stopped.addEventListener('abort', stop);
  const ending = new Promise<string>((resolve) => {
    child.on('error', (error) => resolve(error.message));
    child.on('close', (code, signal) => resolve(signal ?? `exit code ${code}`));
  });
  running.add(ending);
  const end = await ending;
  running.delete(ending);
  stopped.removeEventListener('abort', stop);
  stopped.throwIfAborted();
  return { isSuccess: end === 'exit code 0', end, ...output };
}
