// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { field, run } from '../cluster/api.ts';
import type { Plan, Report } from './load.ts';
import { cpuOfTree, peakOfTree } from './measure.ts';
import type { Peers } from './peers.ts';
import { admissionReviews, uidOf } from './reviews.ts';
import { type Server, startCountersign, startOpa } from './servers.ts';
import { middleOf, quantile, ratiosOf, spreadText, tableText } from './statistics.ts';

const DISTINCT_REVIEWS = 200;
/** Requests before the clock starts. V8 goes on optimising during the first half minute of load. */
const WARM_UP = 40_000;
/** Requests a round: short, so that neighbours meet the same machine, whose speed may change by half within seconds. */
const ROUND = 2_000;
/** For all that is sent at once, on the slowest machine that is worth measuring. */
const LONGEST_MS = 10 * 60_000;

const SERIES = 2;
/** The steady load for the target on latency: 20 seconds at 500 requests a second. */
const STEADY = { perSecond: 500, requests: 10_000, connections: 64 } as const;
/** Countersign moves records from its journal to the ledger within a second. That work belongs to the round before. */
const AFTERWORK_MS = 1_300;

/** One round of load. */
interface Round {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Of the server, milliseconds a request. */
  readonly cpuMs: number;
  /** Of the load generator, milliseconds a request: it runs on the same cores. */
  readonly clientMs: number;
}

/** The settings of the benchmark. */
interface WebhookBench {
  readonly peers: Peers;
  /** In each series, `runs` times `requests` are sent to each server for each number of connections. */
  readonly runs: number;
  readonly requests: number;
  readonly connections: readonly number[];
  readonly directory: string;
  readonly print: (line: string) => void;
}

/** Puts both servers under the same load in turn, and returns the tables. Throws if they answer differently. */
export async function benchWebhook(o: WebhookBench): Promise<string[]> {
  const directory = join(o.directory, 'webhook');
  mkdirSync(directory);
  const bodies = join(directory, 'reviews.jsonl');
  const reviews = admissionReviews(DISTINCT_REVIEWS);
  writeFileSync(bodies, `${reviews.join('\n')}\n`);
  o.print(`webhook: rounds of ${ROUND} requests, ${meanKb(reviews)} kB each`);
  const servers = [await startOpa(o.peers.opa, directory), await startCountersign(directory)] as const;
  try {
    o.print(await compare(servers, { bodies, connections: Math.max(...o.connections) }));
    const tables: string[] = [];
    for (let series = 1; series <= SERIES; series += 1) {
      for (const connections of o.connections) {
        const rounds = await inTurn(servers, { bodies, connections, requests: ROUND }, o);
        tables.push(tableOf(servers, rounds, `series ${series}, ${connections} at once`));
      }
      tables.push(await steadyTable(servers, bodies, series));
    }
    return tables;
  } finally {
    for (const server of servers) await server.running.stop('SIGTERM');
  }
}

async function inTurn(servers: Servers, each: Load, o: WebhookBench): Promise<Map<Server, Round[]>> {
  const rounds = new Map<Server, Round[]>(servers.map((server) => [server, []]));
  for (let turn = 1; turn <= Math.ceil((o.runs * o.requests) / ROUND); turn += 1) {
    const rates: string[] = [];
    for (const server of turn % 2 === 0 ? servers : servers.toReversed()) {
      const round = await load(server, each);
      rounds.get(server)?.push(round);
      rates.push(`${server.name} ${round.perSecond.toFixed(0)}/s`);
    }
    o.print(`  ${each.connections} at once, round ${turn}: ${rates.join(', ')}`);
  }
  return rounds;
}

async function steadyTable(servers: Servers, bodies: string, series: number): Promise<string> {
  const rows = [[`series ${series}, ${STEADY.perSecond} a second`, 'p50 ms', 'p99 ms', 'CPU ms a request']];
  for (const server of servers) {
    const { p50Ms, p99Ms, cpuMs } = await load(server, { bodies, ...STEADY });
    rows.push([server.name, p50Ms.toFixed(1), p99Ms.toFixed(1), cpuMs.toFixed(2)]);
  }
  return tableText([...rows, ['target', '', '< 50', '']]);
}

const meanKb = (texts: readonly string[]): string =>
  (texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0) / texts.length / 1000).toFixed(1);

/** What is sent, on how many connections. */
type Load = Pick<Plan, 'bodies' | 'connections' | 'requests' | 'perSecond'>;

async function send(server: Server, o: Load): Promise<Report> {
  const { port, path, ca } = server;
  const plan: Plan = { port, path, ca, ...o };
  const program = join(import.meta.dirname, 'load.ts');
  const answer = await run(process.execPath, [program], JSON.stringify(plan), LONGEST_MS);
  if (answer.code !== 0)
    throw new Error(`${server.name} under load: ${answer.stderr}${server.running.output().slice(-2000)}`);
  return JSON.parse(answer.stdout);
}

async function load(server: Server, o: Load): Promise<Round> {
  const before = cpuOf(server);
  const report = await send(server, o);
  if (server.name === 'countersign') await sleep(AFTERWORK_MS);
  const sorted = [...report.latenciesMs].sort((a, b) => a - b);
  return {
    perSecond: o.requests / report.seconds,
    p50Ms: quantile(sorted, 0.5),
    p99Ms: quantile(sorted, 0.99),
    cpuMs: ((cpuOf(server) - before) / o.requests) * 1000,
    clientMs: (report.cpuS / o.requests) * 1000,
  };
}

const cpuOf = (server: Server): number => cpuOfTree(server.running.pid) ?? Number.NaN;

/** OPA and Countersign. */
type Servers = readonly [Server, Server];

/** Warms both servers up and compares their answers: the uid comes back, and both allow or both deny. */
async function compare(servers: Servers, o: Pick<Load, 'bodies' | 'connections'>): Promise<string> {
  const theirs = await send(servers[0], { ...o, requests: WARM_UP });
  const ours = await send(servers[1], { ...o, requests: WARM_UP });
  await sleep(AFTERWORK_MS);
  let denied = 0;
  for (const index of ours.answers.keys()) {
    const [our, their] = [answerOf(ours, index), answerOf(theirs, index)];
    if (our.uid !== uidOf(index) || their.uid !== our.uid || their.allowed !== our.allowed)
      throw new Error(`the answers differ: OPA ${JSON.stringify(their)}, Countersign ${JSON.stringify(our)}`);
    if (our.allowed === false) denied += 1;
  }
  return `  both give the same answers: ${denied} of ${ours.answers.length} denied`;
}

function answerOf(report: Report, index: number): { uid: unknown; allowed: unknown; message: unknown } {
  const response = field(JSON.parse(report.answers[index] ?? 'null'), 'response');
  return {
    uid: field(response, 'uid'),
    allowed: field(response, 'allowed'),
    message: field(response, 'status', 'message'),
  };
}

function tableOf(servers: Servers, rounds: ReadonlyMap<Server, readonly Round[]>, title: string): string {
  const values = (server: Server, key: keyof Round): number[] =>
    (rounds.get(server) ?? []).map((round) => round[key]);
  const rows = servers.map((server) => [
    server.name,
    spreadText(middleOf(values(server, 'perSecond')), 0),
    spreadText(middleOf(values(server, 'p50Ms')), 1),
    spreadText(middleOf(values(server, 'p99Ms')), 1),
    middleOf(values(server, 'cpuMs')).median.toFixed(2),
    middleOf(values(server, 'clientMs')).median.toFixed(2),
    peakOfTree(server.running.pid)?.toFixed(0) ?? 'unknown',
  ]);
  const [theirs, ours] = servers;
  const ratio = (key: keyof Round): string =>
    spreadText(middleOf(ratiosOf(values(ours, key), values(theirs, key))), 2);
  return tableText([
    [title, 'requests/s', 'p50 ms', 'p99 ms', 'CPU ms a request', 'client CPU ms', 'memory MiB'],
    ...rows,
    ['ratio', ratio('perSecond'), ratio('p50Ms'), ratio('p99Ms'), ratio('cpuMs'), '', ''],
    ['target', '≥ 2', '', '', '≤ 0.5', '', ''],
  ]);
}
