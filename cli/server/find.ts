// SPDX-License-Identifier: Apache-2.0
// Finds the server and the environment that a command means. It loads no client, so that a command without a server stays fast.
import { isProtected } from '../../engine/config/delivery.ts';
import { type Environment, environmentNamed, type Project } from '../../engine/config/project.ts';
import { type ServerSettings, serverFor, serversOf } from '../../engine/config/server.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';

/** Whether the Project names a server: that of this environment, or else any. */
export const hasServer = (
  project: Project | undefined,
  environment?: Pick<Environment, 'cluster'>,
): boolean =>
  project !== undefined &&
  (environment === undefined ? serversOf(project)[0] : serverFor(project, environment)) !== undefined;

/** The server of an environment. Without an environment, the first one. @throws {UsageError} */
export function settingsFor(project: Project, environment: Environment | undefined): ServerSettings {
  const settings = environment === undefined ? serversOf(project)[0] : serverFor(project, environment);
  if (settings !== undefined) return settings;
  const about = environment === undefined ? '' : ` for environment ${JSON.stringify(environment.name)}`;
  throw new UsageError(
    `the Project has no server${about}`,
    'run countersign install, which writes server into countersign.yaml',
  );
}

/** The environment of `--env`, or the only protected one. @throws {UsageError} @throws {EngineError} ENVIRONMENT_UNKNOWN */
export function protectedEnvironment({ project }: LoadedProject, args: Args): Environment {
  const name = args.text('env');
  if (name !== undefined) return environmentNamed(project, name);
  const all = project.environments.filter(isProtected);
  const [only, second] = all;
  if (only === undefined)
    throw new UsageError(
      'the Project has no protected environment',
      'run countersign protect NAMESPACE --approvers NAME,NAME',
    );
  if (second === undefined) return only;
  throw new UsageError(
    'the Project has several protected environments',
    `add --env NAME with one of: ${all.map((one) => one.name).join(', ')}`,
  );
}
