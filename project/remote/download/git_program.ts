// SPDX-License-Identifier: Apache-2.0
// Runs the user's `git` on a bare repository in a temporary folder, without prompts, and within limits of time and size.
import { spawn } from 'node:child_process';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { platform } from 'node:os';
import { join } from 'node:path';
import { orUndefined } from '../../../base/error.ts';
import { MIB } from '../../../base/units.ts';
import { failed } from './access.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** The limits for one repository with its submodules. `bytes` applies to the download, and to the files of a commit. */
export const GIT_LIMITS = { bytes: 512 * MIB, files: 200_000, timeoutMs: 300_000 } as const;

/** A temporary repository. `signal` ends all commands in it. */
export interface Workspace {
  readonly folder: string;
  readonly env: Variables;
  readonly signal: AbortSignal;
  readonly maxBytes: number;
}

/** Settings (`key=value`) and variables for one command. */
export interface GitSettings {
  readonly config?: readonly string[];
  readonly env?: Variables;
  readonly input?: string;
  /** The time in which the server must send its first packet. Git has no such limit of its own. */
  readonly answerMs?: number | undefined;
}

/** The result of a command. `error` is the reason that Git gave, if it failed. */
export interface GitResult {
  readonly output: Buffer;
  readonly error?: string;
}

const CONFIG = [
  'core.hooksPath=/dev/null',
  'core.fsmonitor=false',
  'core.askPass=',
  'credential.interactive=false',
  // A header that is not bound to an address would carry a job's token to every host.
  'http.extraHeader=',
  'transfer.bundleURI=false',
  'fetch.unpackLimit=1',
  'maintenance.auto=false',
  'gc.auto=0',
];
/** Variables that name another repository (as in a hook of Git), ask the user, switch TLS checks off or choose a proxy. */
const DROPPED =
  /^(?:GIT_(?:DIR|COMMON_DIR|WORK_TREE|INDEX_FILE|\w*OBJECT_DIRECTOR\w+|NAMESPACE|SHALLOW_FILE|ASKPASS|SSL_NO_VERIFY|TRACE\w*|CURL_VERBOSE)|SSH_ASKPASS|(?:HTTPS?|ALL|NO)_PROXY)$/i;
const QUIET = {
  GIT_TERMINAL_PROMPT: '0',
  GCM_INTERACTIVE: 'never',
  SSH_ASKPASS_REQUIRE: 'never',
  LC_ALL: 'C',
};
/**
 * Git runs in a session of its own, where ssh has no terminal to ask on. Ending Git alone would leave its helpers downloading, so a
 * watcher ends the whole session when descriptor 3 closes. That also happens when this process dies.
 */
const WATCHED = '(read _ <&3; kill -s KILL 0) >/dev/null 2>&1 & exec git "$@" 3<&-';
const NOT_FOUND = 127;

/** Runs one command. Rejects with {EngineError} RENDER_FETCH if Git is missing, or a limit is exceeded. */
export function runGit(
  { folder, env, signal, maxBytes }: Workspace,
  args: readonly string[],
  settings: GitSettings = {},
): Promise<GitResult> {
  const late = failed(`Git took more than ${GIT_LIMITS.timeoutMs / 1000} seconds`, 'check the network');
  const large = failed(`the repository has more than ${maxBytes} bytes`, 'copy the files that you use');
  const missing = failed('git is not installed', 'install git, and put it on the PATH');
  if (signal.aborted) return Promise.reject(late);
  const all = [...[...CONFIG, ...(settings.config ?? [])].flatMap((each) => ['-c', each]), ...args];
  const kept = Object.fromEntries(Object.entries(env).filter(([name]) => !DROPPED.test(name)));
  const { answerMs } = settings;
  const packets = join(folder, 'packets.log');
  rmSync(packets, { force: true });
  const traced = answerMs === undefined ? {} : { GIT_TRACE_PACKET: packets };
  const options = { cwd: folder, env: { ...kept, ...QUIET, GIT_DIR: folder, ...traced, ...settings.env } };
  const child =
    platform() === 'win32'
      ? spawn('git', all, options)
      : spawn('/bin/sh', ['-c', WATCHED, 'sh', ...all], {
          ...options,
          detached: true,
          stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
        });
  const { promise, resolve, reject } = Promise.withResolvers<GitResult>();
  const chunks: Buffer[] = [];
  let [size, errors] = [0, ''];
  const onAbort = (): void => reject(late);
  const checkSize = (): void => void (downloadedBytes(folder) > maxBytes && reject(large));
  const timer = setInterval(checkSize, 250);
  const checkAnswer = (): void => {
    if (!orUndefined(() => statSync(packets).size))
      reject(failed(`Git got no answer within ${answerMs} ms`, 'check the network'));
  };
  const opening = answerMs === undefined ? undefined : setTimeout(checkAnswer, answerMs);
  signal.addEventListener('abort', onAbort);
  child.stdout.on('data', (chunk: Buffer) => {
    size += chunk.length;
    if (size > maxBytes) reject(large);
    else chunks.push(chunk);
  });
  child.stderr.on('data', (chunk: Buffer) => {
    errors = (errors + chunk.toString()).slice(-4096);
  });
  child.stdin.on('error', () => undefined).end(settings.input);
  child.on('error', () => reject(missing));
  child.on('exit', () => child.stdio[3]?.destroy());
  child.on('close', (code) => {
    checkSize();
    if (code === NOT_FOUND) reject(missing);
    resolve({ output: Buffer.concat(chunks), ...(code === 0 ? {} : { error: reasonIn(errors) }) });
  });
  return promise.finally(() => {
    clearInterval(timer);
    clearTimeout(opening);
    signal.removeEventListener('abort', onAbort);
    child.stdio[3]?.destroy();
    child.kill();
  });
}

function downloadedBytes(folder: string): number {
  const packs = join(folder, 'objects', 'pack');
  const sizeOf = (name: string): number => orUndefined(() => statSync(join(packs, name)).size) ?? 0;
  return (orUndefined(() => readdirSync(packs)) ?? []).reduce((sum, name) => sum + sizeOf(name), 0);
}

/** The first lines of Git's complaint, without the user and password of an address. */
const reasonIn = (errors: string): string =>
  errors
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '' && !/^(?:hint|warning):/i.test(line))
    .slice(0, 2)
    .join('; ')
    .replace(/:\/\/[^/\s]*@/g, '://')
    .replaceAll('fatal: ', '')
    .slice(0, 300);

/** The output of a command that must succeed. Rejects with {EngineError} RENDER_FETCH */
export function outputOf({ output, error }: GitResult): Buffer {
  if (error === undefined) return output;
  throw failed(
    `Git says ${JSON.stringify(error)}`,
    'check that git ls-remote works for this address without asking for a password',
  );
}
