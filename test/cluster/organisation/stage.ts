// SPDX-License-Identifier: Apache-2.0
// The clusters `test` and `live`, a Prometheus, a receiver of notifications, and the people of the template. All work in one folder, each
// with their own home and SSH key. The part runs `init` and `install` as the guide writes them.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Document, parseDocument } from 'yaml';
import { parseJson } from '../../../base/json/parse.ts';
import { makeKey } from '../../attest/ssh/openssh.ts';
import { call, field, must } from '../api.ts';
import { expectParts } from '../checks/tally.ts';
import type { PartSetting } from '../part.ts';
import { type Running, start } from '../process.ts';
import { until } from '../registration/scene.ts';
import { openTerminal, runCommand, type Script, scriptOf, type Terminal } from '../script.ts';
import { startWholeCluster, type WholeCluster } from '../whole.ts';
import { type Clock, startClock } from './clock.ts';
import { errorSeries } from './metrics.ts';
import { startPrometheus } from './prometheus.ts';
import { type Receiver, startReceiver } from './receiver.ts';

export const GUIDE = 'guides/process.md';

/** The people of the template, in its order. Alice also installs the servers. */
const PEOPLE = ['alice', 'bob', 'carol', 'dave', 'erin'] as const;
type Person = (typeof PEOPLE)[number];

export interface Stage {
  readonly test: Cluster;
  readonly live: Cluster;
  readonly clock: Clock;
  readonly receiver: Receiver;
  readonly prometheus: { readonly url: string; readonly running: Running };
  readonly guide: Script;
  /** The deployment project. */
  readonly work: string;
  /** The public SSH key of each of `PEOPLE`. */
  readonly keys: readonly string[];
  /** Moves the clock, and waits until the servers have read their record sources at the new time. They decide nothing before. */
  moveTo(timeMs: number, limitMs?: number): Promise<void>;
  check(text: string, attempt: () => Promise<unknown>): Promise<void>;
  /** A check that the later ones build on. The part ends if it fails. */
  step(text: string, attempt: () => Promise<unknown>): Promise<void>;
  terminal(person: Person, variables?: Readonly<Record<string, string>>): Terminal;
  /** Runs a command line, which must end with this exit code and print these parts. Returns its output. */
  run(person: Person, command: string, code?: number, parts?: readonly string[]): Promise<string>;
  /** Starts a command line of alice, which the end of the part stops. */
  start(command: string): Running;
  edit(change: (project: Document) => void): void;
  /** Takes both servers away. Their state folders stay. */
  removeServers(): Promise<void>;
}

interface Cluster extends WholeCluster {
  /** The state folder of its server. */
  readonly state: string;
}

export async function onStage(setting: PartSetting, play: (stage: Stage) => Promise<void>): Promise<void> {
  const { programs, directory, tally } = setting;
  const [work, clock] = [join(directory, 'deployment'), startClock(directory)];
  const homeOf = (person: Person): string => join(directory, person);
  const stops: (() => unknown)[] = [];
  async function startCluster(name: string, nodeGraceSeconds: number): Promise<Cluster> {
    const cluster = await startWholeCluster(programs, join(directory, name), {
      people: ['alice'],
      nodeGraceSeconds,
    });
    stops.push(cluster.stop);
    const uid = field(await must(cluster.access, 'GET', '/api/v1/namespaces/kube-system'), 'metadata', 'uid');
    return { ...cluster, state: join(homeOf('alice'), 'state', 'countersign', String(uid)) };
  }
  try {
    const prometheus = await startPrometheus(directory, errorSeries(clock));
    const receiver = await startReceiver();
    stops.push(receiver.close, () => prometheus.running.stop('SIGKILL'));
    // A node that a slow machine lets fall silent would interrupt the soaks in `test`.
    const [test, live] = await Promise.all([startCluster('test', 600), startCluster('live', 10)]);
    const KUBECONFIG = join(directory, 'kubeconfig');
    writeFileSync(KUBECONFIG, JSON.stringify(kubeconfigOf({ test, live })), { mode: 0o600 });
    for (const folder of [work, ...PEOPLE.map((person) => join(homeOf(person), '.ssh'))])
      mkdirSync(folder, { recursive: true });
    const shared = openTerminal(setting, { cwd: work, env: { KUBECONFIG, ...clock.env, ...receiver.env } });
    const terminal: Stage['terminal'] = (person, variables) => {
      const HOME = homeOf(person);
      const own = { HOME, XDG_STATE_HOME: join(HOME, 'state'), USER: person, SSH_AUTH_SOCK: '' };
      return { cwd: work, env: { ...shared.env, ...own, ...variables } };
    };
    let isInstalled = true;
    const check: Stage['check'] = (text, attempt) => tally.check(text, async () => void (await attempt()));
    const stage: Stage = {
      ...{ test, live, clock, receiver, prometheus, work, terminal, check, guide: scriptOf(GUIDE) },
      keys: PEOPLE.map((person) => makeKey(join(homeOf(person), '.ssh', 'id_ed25519'))),
      async moveTo(timeMs, limitMs) {
        clock.moveTo(timeMs, limitMs);
        for (const cluster of [test, live]) await until('no source blocks', () => hasReadSources(cluster));
      },
      async step(text, attempt) {
        const failed = tally.failed();
        await check(text, attempt);
        if (tally.failed() > failed) throw new Error('the other checks build on the last one');
      },
      async run(person, command, code = 0, parts = []) {
        const { code: got, output } = await runCommand(command, terminal(person));
        if (got !== code)
          throw new Error(`exit code ${got}, wanted ${code}\n${person}$ ${command}\n${output}`);
        expectParts(`${person}$ ${command}`, output, parts);
        return output;
      },
      start(command) {
        const log = join(directory, `command-${stops.length}.log`);
        const running = start({
          name: command,
          program: 'bash',
          args: ['-c', command],
          log,
          ...terminal('alice'),
        });
        stops.push(() => running.stop('SIGKILL'));
        return running;
      },
      edit(change) {
        const file = join(work, 'countersign.yaml');
        const project = parseDocument(readFileSync(file, 'utf8'));
        change(project);
        writeFileSync(file, project.toString({ lineWidth: 0 }));
      },
      async removeServers() {
        if (!isInstalled) return;
        isInstalled = false;
        const remove = (name: string) =>
          runCommand(`countersign install --local --remove --context ${name}`, terminal('alice'));
        await Promise.all([remove('test'), remove('live')]);
      },
    };
    await play(stage).finally(stage.removeServers);
  } finally {
    await Promise.all(stops.map((stop) => stop()));
  }
}

/** Each server has one source, its own ledger. */
async function hasReadSources({ access, state }: Cluster): Promise<boolean> {
  const read = (file: string): string => readFileSync(join(state, file), 'utf8');
  const url = `https://127.0.0.1:${field(parseJson(read('launch.json')), 'port')}`;
  const { message } = await call({ ...access, url, ca: read('ca.crt'), token: '' }, 'GET', '/metrics');
  return /^countersign_record_source_blocking\{.*\} 0$/m.test(message);
}

/** A context for each cluster, and no current one. */
function kubeconfigOf(clusters: Readonly<Record<string, WholeCluster>>): object {
  const all = Object.entries(clusters).map(([name, cluster]) => ({ name, ...cluster.person('alice') }));
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: all.map(({ name, url, ca }) => ({
      name,
      cluster: { server: url, 'certificate-authority-data': Buffer.from(ca).toString('base64') },
    })),
    users: all.map(({ name, token }) => ({ name, user: { token } })),
    contexts: all.map(({ name }) => ({ name, context: { cluster: name, user: name } })),
  };
}
