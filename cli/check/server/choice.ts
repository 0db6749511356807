// SPDX-License-Identifier: Apache-2.0
// Chooses the server and the environment of `check --server`: the address of the flag, or else the Project's server.
import { isProtected } from '../../../engine/config/delivery.ts';
import type { LoadedProject } from '../../../project/project.ts';
import type { Args } from '../../args.ts';
import { UsageError } from '../../exit.ts';
import { environmentOf } from '../../flags/project.ts';
import { PROJECT_SERVER } from '../../inputs/proved.ts';
import type { Io } from '../../io.ts';
import { refuseServerFlags } from '../../server/asked.ts';
import { hasServer, protectedEnvironment } from '../../server/find.ts';
import { namedServer } from '../../server/named.ts';
import type { ServerCalls } from '../../server/server.ts';

/** Checks the flags now. `open` connects, after the manifests have been read. @throws {UsageError} */
export function chosenServer(
  args: Args,
  found: LoadedProject | undefined,
  io: Io,
): { readonly environment: string; readonly open: () => Promise<ServerCalls> } {
  const name = args.text('env');
  const isNamed = args.text('server') !== PROJECT_SERVER;
  // A token is valid only once, so the environment cannot be `all`.
  if (name === 'all' || (name === undefined && isNamed))
    throw new UsageError(
      name === undefined ? '--server needs an environment' : '--server decides for one environment',
      'add --env NAME with an environment from the Project of the server',
    );
  if (name !== undefined && isNamed) {
    if (args.has('key')) throw new UsageError('--server and --key exclude each other', 'give one of them');
    refuseServerFlags(args, ['id-token']);
    const server = namedServer(args, io);
    return { environment: name, open: async () => server };
  }
  const environment =
    found &&
    (found.project.environments.some(isProtected)
      ? protectedEnvironment(found, args)
      : environmentOf(args, found.project));
  if (found === undefined || environment === undefined || !hasServer(found.project, environment))
    throw new UsageError(
      '--server needs a value, because the Project has no server',
      'add its https URL, or run countersign install',
    );
  if (args.has('server-ca'))
    throw new UsageError('--server-ca has no effect: the Project has the CA of its server', 'leave it out');
  const open = async () =>
    (await import('../../server/open.ts')).openServer({ found, environment, args, io });
  return { environment: environment.name, open };
}
