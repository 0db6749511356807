// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { closeSync, globSync, mkdirSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { field } from '../cluster/api.ts';
import { type Running, start } from '../cluster/process.ts';
import { LAUNCHER } from '../cluster/serve.ts';
import { type Relay, startRelay } from './relay.ts';
import { supervise, type Victim } from './victims.ts';

/** One replica of the webhook, with a disk and a way to the database of its own. */
export interface Replica extends Victim {
  readonly database: Relay;
  /** The path at which this process sees a file of the replica's state folder. */
  readonly stateFile: (name: string) => string;
  /** Fills the disk of the state folder, and returns the function that frees it. */
  readonly fillDisk: () => () => void;
}

/** What a replica is started with. */
export interface ReplicaSettings {
  readonly name: string;
  readonly port: number;
  readonly directory: string;
  /** The address of the ledger in PostgreSQL. */
  readonly ledger: string;
  readonly flags: readonly string[];
  readonly ended: (running: Running) => void;
}

const DISK_MIB = 256;

// The state folder is a small file system that only the replica sees. Each start finds it empty, as a new pod finds its emptyDir.
const ON_OWN_DISK = [
  '--user',
  '--map-root-user',
  '--mount',
  'sh',
  '-c',
  `mount -t tmpfs -o size=${DISK_MIB}m,mode=700 none state && exec "$@"`,
  'sh',
];

/** Why replicas cannot get a disk of their own on this machine; undefined if they can. */
export function diskTrouble(directory: string): string | undefined {
  mkdirSync(join(directory, 'state'), { recursive: true });
  const { status, stderr, error } = spawnSync('unshare', [...ON_OWN_DISK, 'true'], {
    cwd: directory,
    encoding: 'utf8',
  });
  return status === 0 ? undefined : (error?.message ?? stderr.trim());
}

/** Starts a replica and returns without waiting for it. */
export async function startReplica({
  name,
  port,
  directory,
  ledger,
  flags,
  ended,
}: ReplicaSettings): Promise<Replica> {
  const home = join(directory, name);
  mkdirSync(join(home, 'state'), { recursive: true });
  const database = await startRelay(() => Number(new URL(ledger).port));
  const relayed = Object.assign(new URL(ledger), { port: String(database.port) }).href;
  const serve = ['serve', '--listen', `127.0.0.1:${port}`, '--state', 'state', '--ledger', relayed, ...flags];
  const args = [...ON_OWN_DISK, process.execPath, LAUNCHER, ...serve];
  const log = join(directory, `${name}.log`);
  const victim = supervise(
    start({ name, program: 'unshare', args, log, cwd: home, env: { POD_NAME: name } }),
    ended,
  );
  const stateFile = (file: string): string => `/proc/${victim.pid()}/cwd/state/${file}`;
  return { ...victim, database, stateFile, fillDisk: () => fill(stateFile('ballast')) };
}

/** The ids of the decisions for which a replica logged that it could not read the owner from the API server. */
export function decisionsWithoutOwner(directory: string): ReadonlySet<unknown> {
  const events = globSync(join(directory, 'replica-*.log'))
    .flatMap((log) => readFileSync(log, 'utf8').split('\n'))
    .filter((line) => line.startsWith('{') && line.endsWith('}'))
    .map((line): unknown => JSON.parse(line));
  const requests = new Set(
    events.filter((one) => field(one, 'about') === 'owner').map((one) => field(one, 'uid')),
  );
  return new Set(
    events.filter((one) => requests.has(field(one, 'uid'))).map((one) => field(one, 'decision')),
  );
}

function fill(file: string): () => void {
  const descriptor = openSync(file, 'w');
  const mebibyte = Buffer.alloc(2 ** 20);
  try {
    for (let written = 0; written <= DISK_MIB; written++) writeSync(descriptor, mebibyte);
    throw new Error(`the disk of ${file} did not fill up`);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOSPC')) throw error;
  } finally {
    closeSync(descriptor);
  }
  return () => rmSync(file, { force: true });
}
