// SPDX-License-Identifier: Apache-2.0
// A whole cluster, a Git checkout with a chart, and three people at their own terminals. Each has a home folder, and an SSH key that is only in
// a real ssh-agent. The checkout has their public keys as NAME.pub. The part itself runs `protect` and `install`.
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { call, field } from '../api.ts';
import type { PartSetting } from '../part.ts';
import { type Running, start, waitFor } from '../process.ts';
import { openTerminal, runCommand, type Terminal } from '../script.ts';
import { startWholeCluster, type WholeCluster } from '../whole.ts';
import { createNamespace } from '../workloads.ts';

const PEOPLE = ['alice', 'bob', 'carol'] as const;
type Person = (typeof PEOPLE)[number];

export interface Scene {
  readonly cluster: WholeCluster;
  /** The checkout. Its folder `chart` is a copy of examples/deliver/chart. */
  readonly work: string;
  check(text: string, attempt: () => Promise<unknown>): Promise<void>;
  terminal(person: Person): Terminal;
  /** Runs a command line, as alice by default, and returns its output. Rejects if it has another exit code. */
  run(command: string, code?: number, person?: Person): Promise<string>;
  /** Starts a command line of alice in a process group of its own. */
  start(command: string): Running;
  /** Waits for the end of a command, and returns its output. Rejects if it has another exit code. */
  end(running: Running, code?: number): Promise<string>;
  /** Bob and carol run the command that `deploy` has printed for them. Returns the id. */
  approve(deploy: Running | string): Promise<string>;
  /** Starts `countersign deploy`, has it approved, and returns its output. */
  deploy(flags: string, code?: number): Promise<string>;
  write(path: string, text: string): void;
  /** A field of an object in the namespace shop, such as `stored('configmaps/web', 'data')`. */
  stored(path: string, ...fields: readonly string[]): Promise<unknown>;
}

const APPROVE = /^approvers run: (countersign approve (\w{12}).*)$/m;
const PATIENCE_MS = 90_000;

/** Waits until a command has printed a text, and returns the match. */
export const printed = (running: Running, text: RegExp): Promise<RegExpExecArray> =>
  waitFor(String(text), () => text.exec(running.output()) ?? undefined, {
    patienceMs: PATIENCE_MS,
    running,
  }).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${running.output()}`);
  });

/** Plays in a new scene, and stops everything afterwards, including the server of `install --local`. */
export async function inScene(setting: PartSetting, play: (scene: Scene) => Promise<void>): Promise<void> {
  const { programs, directory, tally } = setting;
  const work = join(directory, 'work');
  cpSync(join(import.meta.dirname, '../../../examples/deliver/chart'), join(work, 'chart'), {
    recursive: true,
  });
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'), {
    people: PEOPLE,
    nodeGraceSeconds: 60,
  });
  // The path of a socket must be short.
  const sockets = mkdtempSync(join(tmpdir(), 'agents-'));
  const started: Running[] = [];
  const terminal = (person: Person): Terminal => {
    const home = join(directory, person);
    const folders = {
      HOME: home,
      TMPDIR: home,
      XDG_STATE_HOME: join(home, 'state'),
      XDG_CONFIG_HOME: join(home, 'config'),
    };
    const own = {
      KUBECONFIG: cluster.person(person).kubeconfig,
      SSH_AUTH_SOCK: join(sockets, person),
      USER: person,
    };
    return { cwd: work, env: { ...shared.env, ...folders, ...own } };
  };
  const shared = openTerminal(setting, { cwd: work, env: {} });
  const launch = (name: string, command: string, person: Person): Running => {
    const log = join(directory, `${name}-${started.length}.log`);
    const running = start({ name, program: 'bash', args: ['-c', command], log, ...terminal(person) });
    started.push(running);
    return running;
  };
  const scene: Scene = {
    ...{ cluster, work, terminal },
    check: (text, attempt) => tally.check(text, async () => void (await attempt())),
    async run(command, code = 0, person = 'alice') {
      const result = await runCommand(command, terminal(person));
      if (result.code === code) return result.output;
      throw new Error(
        `exit code ${result.code} instead of ${code}\n$ ${command}\n${result.output.slice(-4000)}`,
      );
    },
    start: (command) => launch('command', command, 'alice'),
    async end(running, code = 0) {
      const end = await waitFor('its end', running.ended, { patienceMs: PATIENCE_MS }).catch(() => 'none');
      if (end === code) return running.output();
      throw new Error(`exit code ${end} instead of ${code}\n${running.output().slice(-4000)}`);
    },
    async approve(deploy) {
      const [, command = 'false', id = ''] =
        (typeof deploy === 'string' ? APPROVE.exec(deploy) : await printed(deploy, APPROVE)) ?? [];
      await Promise.all(
        (['bob', 'carol'] as const).map((person) => scene.run(`echo y | ${command}`, 0, person)),
      );
      return id;
    },
    async deploy(flags, code) {
      const running = scene.start(`countersign deploy ${flags}`);
      await scene.approve(running);
      return scene.end(running, code);
    },
    write(path, text) {
      mkdirSync(dirname(join(work, path)), { recursive: true });
      writeFileSync(join(work, path), text);
    },
    async stored(path, ...fields) {
      const base = path.startsWith('deployments/') ? '/apis/apps/v1' : '/api/v1';
      const { status, body } = await call(cluster.access, 'GET', `${base}/namespaces/shop/${path}`);
      return status === 200 ? field(body, ...fields) : undefined;
    },
  };
  try {
    await createNamespace(cluster.access, 'shop');
    for (const person of PEOPLE) {
      const key = join(directory, person, 'key');
      mkdirSync(dirname(key));
      execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', person, '-f', key]);
      const running = launch('ssh-agent', 'ssh-agent -D -a "$SSH_AUTH_SOCK"', person);
      await waitFor('its socket', () => existsSync(join(sockets, person)) || undefined, {
        patienceMs: 10_000,
        running,
      });
      await scene.run(`ssh-add -q ${key}`, 0, person);
      renameSync(`${key}.pub`, join(work, `${person}.pub`));
      rmSync(key);
    }
    await scene.run(
      'git init -q && git remote add origin git@git.shop.example:shop/web.git && git add . && git -c user.name=alice -c user.email=alice@shop.example commit -qm start',
    );
    await play(scene);
  } finally {
    const project = join(work, 'countersign.yaml');
    if (existsSync(project) && /^server:/m.test(readFileSync(project, 'utf8')))
      await runCommand('countersign install --remove', terminal('alice'));
    await Promise.all(started.map((running) => running.stop('SIGKILL')));
    await cluster.stop();
    rmSync(sockets, { recursive: true, force: true });
  }
}
