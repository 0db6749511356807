// SPDX-License-Identifier: Apache-2.0
// A server with pages under load, and a visitor of it.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { start, waitFor } from '../../cluster/process.ts';
import { type Client, openClient } from '../../ui/client.ts';
import type { Plan, Report } from '../load.ts';

const LAUNCHER = join(import.meta.dirname, '../../../cli/launcher.cjs');
export const PATIENCE_MS = 600_000;

export interface Served {
  readonly url: string;
  readonly client: Client;
  /** Sends admissions from another process, at a steady rate. */
  admit(requests: number, perSecond: number): Promise<Report>;
  /** The resident memory of the server's processes. Linux only. */
  memoryMib(): number;
  stop(): Promise<unknown>;
}

/** @param folder has the Project, the state folder and `bodies.jsonl` */
export async function startSite(folder: string, name: string): Promise<Served> {
  const args = [LAUNCHER, 'serve', '--listen', '127.0.0.1:0', '--ui-listen', '0', '--env', 'load'];
  const running = start({
    name,
    program: process.execPath,
    args,
    cwd: folder,
    log: join(folder, `${name}.log`),
  });
  const lines = /^listening on \S+:(\d+)\npages on (\S+)\/ui\nopen once: (\S+)$/m;
  const [, port, url = '', once = ''] = await waitFor(
    'the pages answer',
    () => lines.exec(running.output()) ?? undefined,
    { patienceMs: PATIENCE_MS, running },
  );
  const client = openClient(url);
  await client.send(once);
  const target = {
    port: Number(port),
    path: '/v1/admit',
    ca: join(folder, 'state/ca.crt'),
    bodies: join(folder, 'bodies.jsonl'),
  };
  return {
    url,
    client,
    async admit(requests, perSecond) {
      const plan: Plan = { ...target, requests, perSecond, connections: 8 };
      const load = promisify(execFile)(process.execPath, [join(import.meta.dirname, '../load.ts')], {
        maxBuffer: 2 ** 28,
      });
      load.child.stdin?.end(JSON.stringify(plan));
      return JSON.parse((await load).stdout);
    },
    memoryMib: () => residentKib(running.pid) / 1024,
    stop: () => running.stop('SIGTERM'),
  };
}

function residentKib(pid: number): number {
  const own = Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return children.reduce((sum, child) => sum + residentKib(Number(child)), own);
}

/** Opens the stream of a live page and loads the page at each event, as its script does. Resolves with the number of events. */
export async function follow({ url, client }: Served, page: string, forMs: number): Promise<number> {
  const cookie = [...client.cookies].map((pair) => pair.join('=')).join('; ');
  const leaving = new AbortController();
  const response = await fetch(`${url}/ui/events`, { headers: { cookie }, signal: leaving.signal });
  if (response.status !== 200) throw new Error(`the stream was refused: ${await response.text()}`);
  setTimeout(() => leaving.abort(), forMs);
  let events = 0;
  try {
    for await (const chunk of response.body ?? []) {
      if (!Buffer.from(chunk).includes('event: changed')) continue;
      events += 1;
      await client.send(page);
    }
  } catch (error) {
    if (!leaving.signal.aborted) throw error;
  }
  return events;
}
