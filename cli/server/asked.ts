// SPDX-License-Identifier: Apache-2.0
// Decides whether a command that reads a ledger asks the Project's server instead. The client is loaded only if it does.
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { hasServer } from './find.ts';
import { SERVER_FLAGS } from './flags.ts';
import type { Server, ServerCalls } from './server.ts';

/** The Project, if it has a server for `--env` and no flag names a ledger or another server. */
export function askedProject(args: Args, found: LoadedProject | undefined): LoadedProject | undefined {
  const isNamed = ['server', 'state', 'ledger'].some((flag) => args.has(flag));
  return !isNamed && found !== undefined && hasServer(found.project, namedEnvironment(found, args))
    ? found
    : undefined;
}

const namedEnvironment = ({ project }: LoadedProject, args: Args) =>
  project.environments.find(({ name }) => name === args.text('env'));

/** Opens the server for `--env`. The default is the only server, or the current context's server. Rejects as `openServer` does */
export async function openAskedServer(
  found: LoadedProject,
  args: Args,
  io: Io,
): Promise<Server & ServerCalls> {
  const { openServer } = await import('./open.ts');
  return openServer({ found, environment: namedEnvironment(found, args), args, io });
}

/** Opens that server for one piece of work. */
export async function withAskedServer<T>(
  found: LoadedProject,
  args: Args,
  io: Io,
  work: (server: Server & ServerCalls) => Promise<T>,
): Promise<T> {
  const server = await openAskedServer(found, args, io);
  return work(server).finally(server.close);
}

/** Refuses the flags for the Project's server in a run that does not ask it. @param used those that have another effect @throws {UsageError} */
export function refuseServerFlags(args: Args, used: readonly string[] = []): void {
  const idle = Object.keys(SERVER_FLAGS).find((flag) => args.has(flag) && !used.includes(flag));
  if (idle !== undefined)
    throw new UsageError(
      `--${idle} has no effect: the Project's server is not asked`,
      'leave it out, or use a Project with server and no --server, --state or --ledger',
    );
}
