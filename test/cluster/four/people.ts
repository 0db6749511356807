// SPDX-License-Identifier: Apache-2.0
// A person at a terminal of their own, with an empty home folder and a real ssh-agent. Their private key is only in that agent.
import { execFileSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeKey } from '../../attest/ssh/openssh.ts';
import { expectParts } from '../checks/tally.ts';
import { type Running, start, waitFor } from '../process.ts';
import type { Terminal } from '../script.ts';

/** A command that runs. */
export interface Started extends Running {
  /** Types a line on its standard input. */
  type(line: string): void;
  /** Waits for its end. Rejects unless it has this exit code and has printed these parts. Returns its output. */
  end(code?: number, parts?: readonly string[]): Promise<string>;
}

export interface Person {
  /** The person's clone of the repository. */
  readonly cwd: string;
  /** Variables that a part adds to the terminal. */
  readonly env: Record<string, string>;
  start(command: string): Started;
  run(command: string, code?: number, parts?: readonly string[]): Promise<string>;
  /** Puts a new key into the agent, and returns its public line. */
  newKey(): Promise<string>;
  /** Stops the agent, and the commands that still run. */
  leave(): Promise<void>;
}

/** Variables by which a command would find files outside the home folder. Empty ones count as unset. */
const NO_FOLDERS = { XDG_CACHE_HOME: '', XDG_CONFIG_HOME: '', XDG_DATA_HOME: '' };

/** @param folders `logs` gets the output of each command, and `sockets` must have a short path */
export async function openPerson(
  name: string,
  { cwd, env: given }: Terminal,
  folders: { readonly logs: string; readonly sockets: string },
): Promise<Person> {
  const socket = join(folders.sockets, name);
  const env = { ...given, ...NO_FOLDERS, USER: name, SSH_AUTH_SOCK: socket };
  const started: Started[] = [];
  function begin(command: string): Started {
    const base = join(folders.logs, `${name}-${String(started.length).padStart(2, '0')}`);
    const input = `${base}.input`;
    execFileSync('mkfifo', [input]);
    const script = `exec 0<>'${input}'\n${command}`;
    const running = start({ name, program: 'bash', args: ['-c', script], log: `${base}.log`, cwd, env });
    const one: Started = {
      ...running,
      type: (line) => writeFileSync(input, `${line}\n`),
      async end(code = 0, parts = []) {
        const got = await waitFor('its end', running.ended, { patienceMs: 240_000 }).catch(() => 'none');
        const output = running.output();
        if (got !== code) throw new Error(`exit code ${got}, wanted ${code}\n${name}$ ${command}\n${output}`);
        expectParts(`${name}$ ${command}`, output, parts);
        return output;
      },
    };
    started.push(one);
    return one;
  }
  const run: Person['run'] = (command, code, parts) => begin(command).end(code, parts);
  const running = begin('ssh-agent -D -a "$SSH_AUTH_SOCK"');
  await waitFor('the socket', () => existsSync(socket) || undefined, { patienceMs: 30_000, running });
  return {
    ...{ cwd, env, run, start: begin },
    async newKey() {
      const file = `${socket}.key`;
      const line = makeKey(file);
      await run(`ssh-add '${file}'`);
      for (const one of [file, `${file}.pub`]) rmSync(one);
      return line;
    },
    leave: async () => {
      await Promise.all(started.filter((one) => one.ended() === undefined).map((one) => one.stop('SIGKILL')));
    },
  };
}
