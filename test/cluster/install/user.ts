// SPDX-License-Identifier: Apache-2.0
// A user with a Project that `protect` has written, for the checks of `install`.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { type Access, call } from '../api.ts';
import { expectParts } from '../checks/tally.ts';
import { runCommand, type Terminal } from '../script.ts';

export interface User {
  /** Runs a command that must end with this exit code and print these parts. Returns its output. */
  run(command: string, code?: number, parts?: readonly string[]): Promise<string>;
  readonly file: string;
  text(): string;
  project(): unknown;
}

export async function userWithProject(terminal: Terminal, namespace: string): Promise<User> {
  const file = join(terminal.cwd, 'countersign.yaml');
  const text = (): string => readFileSync(file, 'utf8');
  const run: User['run'] = async (command, code = 0, parts = []) => {
    const { code: got, output } = await runCommand(command, terminal);
    if (got !== code) throw new Error(`${command}: exit code ${got}, wanted ${code}\n${output}`);
    expectParts(command, output, parts);
    return output;
  };
  await run("for name in alice bob carol dave; do ssh-keygen -q -t ed25519 -N '' -f $name; done");
  await run(
    `countersign protect ${namespace} --approvers bob=bob.pub,carol=carol.pub --need 2 --deployers alice=alice.pub`,
  );
  return { run, file, text, project: () => parse(text()) };
}

/** The status and the message with which the cluster answers an object that nobody has approved. */
export const unapproved = (admin: Access, namespace: string) =>
  call(admin, 'POST', `/api/v1/namespaces/${namespace}/configmaps?dryRun=All`, {
    metadata: { name: 'unapproved' },
  });
