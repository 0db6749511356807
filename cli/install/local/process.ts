// SPDX-License-Identifier: Apache-2.0
// For `install --local`: starts and stops the server as a process that outlives the command.
import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, rmSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { orUndefined } from '../../../base/error.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { MINUTE_MS } from '../../../base/units.ts';
import { REPORT_FILE } from '../../../project/installed.ts';
import { write } from '../../../project/ledger/state.ts';
import { UsageError } from '../../exit.ts';
import type { Io } from '../../io.ts';
import type { Run } from '../place.ts';
import { waitFor } from '../wait.ts';
import { isFree, type LocalAddress } from './address.ts';

/** How the server was started. It must start again if anything but the pid and the time differs. */
export interface Launch extends LocalAddress {
  readonly port: number;
  readonly argv: readonly string[];
  /** The version of the program, and the settings of the Project that a server reads only at its start. */
  readonly fixed: string;
  /** The result of `variablesDigest`. */
  readonly variables?: string | undefined;
  readonly pid: number;
  readonly startedMs: number;
}

const LAUNCH_FILE = 'launch.json';
export const logFileOf = (folder: string): string => join(folder, 'server.log');
export const textOf = (file: string): string | undefined => orUndefined(() => readFileSync(file, 'utf8'));

/** The state folder of a cluster's server. It is outside the repository, because it holds private keys. */
export function localFolder({ env, homeDirectory }: Io, uid: string): string {
  const base = [env['XDG_STATE_HOME'] ?? '', join(homeDirectory, '.local', 'state')].find(isAbsolute);
  return resolve(base === undefined ? '.countersign' : join(base, 'countersign'), encodeURIComponent(uid));
}

/** A digest of the variables for notifications and Prometheus, which a server reads only at its start. Undefined if there are none. */
export function variablesDigest({ env }: Pick<Io, 'env'>): string | undefined {
  const own = Object.entries(env).filter(([name]) => /^COUNTERSIGN_(?:NOTIFY|PROMETHEUS)_/.test(name));
  return own.length === 0 ? undefined : hash('sha256', JSON.stringify(own.sort()));
}

export const readLaunch = (folder: string): Launch | undefined =>
  orUndefined(() => parseJson(textOf(join(folder, LAUNCH_FILE)) ?? ''));

/** After a reboot another program may have the pid. So the server must also hold its port, or be too young for that. */
export async function isRunning({ pid, listen, port, startedMs }: Launch, io: Io): Promise<boolean> {
  if (!isAlive(pid, io)) return false;
  return io.now().getTime() - startedMs < MINUTE_MS || !(await isFree(listen, port));
}

/** Starts `serve` in a session of its own. The returned function tells whether it has ended. */
export async function startServer(
  folder: string,
  wanted: Omit<Launch, 'pid' | 'startedMs'>,
  io: Io,
): Promise<() => boolean> {
  const [program, ...first] = io.self ?? [];
  if (program === undefined)
    throw new UsageError('--local cannot start a process here', 'run it with the program countersign');
  rmSync(join(folder, REPORT_FILE), { force: true });
  const log = openSync(logFileOf(folder), 'a', 0o600);
  try {
    const options = { cwd: folder, env: io.env, detached: true, windowsHide: true };
    const child = spawn(program, [...first, ...wanted.argv], { ...options, stdio: ['ignore', log, log] });
    await once(child, 'spawn');
    child.unref();
    write(
      join(folder, LAUNCH_FILE),
      JSON.stringify({ ...wanted, pid: child.pid, startedMs: io.now().getTime() }),
      0o600,
    );
    return () => child.exitCode !== null || child.signalCode !== null;
  } finally {
    closeSync(log);
  }
}

/** Stops the server if it runs, waits until it has ended, and forgets its launch. */
export async function stopServer(folder: string, run: Pick<Run, 'args' | 'io'>): Promise<void> {
  const launch = readLaunch(folder);
  if (launch !== undefined && (await isRunning(launch, run.io))) {
    run.io.signal?.(launch.pid, 'SIGTERM');
    await waitFor(run, async () =>
      isAlive(launch.pid, run.io) ? { waiting: 'the server is stopping' } : { done: true },
    );
  }
  rmSync(join(folder, LAUNCH_FILE), { force: true });
}

/** In a container without an init process, a process that has ended stays as a zombie. */
const isAlive = (pid: number, io: Io): boolean =>
  io.signal?.(pid, 0) === true && !/\) Z /.test(textOf(`/proc/${pid}/stat`) ?? '');
