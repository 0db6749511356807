// SPDX-License-Identifier: Apache-2.0
// Flags that choose an environment or a cluster of the Project.
import { namesOf } from '../../engine/config/environments.ts';
import { type Environment, environmentNamed, type Project, projectIn } from '../../engine/config/project.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';

/** The flag that names the cluster a record must be for. */
export const OF_CLUSTER_FLAG = {
  cluster: {
    value: 'NAME',
    help: 'cluster that the record must be for, if the record is limited to one (default: the cluster of --env in the Project)',
  },
} as const;

/** The cluster from `--cluster`, else the one that the Project states for the environment in `--env`. */
export const wantedCluster = (args: Args, project: Project | undefined): string | undefined =>
  args.text('cluster') ?? project?.environments.find(({ name }) => name === args.text('env'))?.cluster;

/** The flag that names the cluster a server is in. */
export const CLUSTER_FLAG = {
  cluster: {
    value: 'NAME',
    help: 'name of the cluster that sends the requests, if environments of the Project belong to clusters',
  },
} as const;

/**
 * Keeps only the environments of `--cluster`. The Project stays whole for `--print-manifest`, and for `--env` without `--cluster`.
 * @throws {EngineError} ENVIRONMENT_UNKNOWN
 * @throws {UsageError}
 */
export function clusterProject(args: Args, found: LoadedProject | undefined): LoadedProject | undefined {
  const cluster = args.text('cluster');
  if (found === undefined && cluster !== undefined)
    throw new UsageError('--cluster needs a Project, and none was found', 'name one with --project FILE');
  const isOfAll = args.has('print-manifest') || (cluster === undefined && args.has('env'));
  if (found === undefined || isOfAll) return found;
  return { ...found, project: projectIn(cluster, found.project) };
}

/** The environment from `--env`, or the only one of the Project. @throws {UsageError} if there are several and none is named */
export function environmentOf(args: Args, project: Project | undefined): Environment | undefined {
  const name = args.text('env');
  if (project === undefined) {
    if (name === undefined) return undefined;
    throw new UsageError(
      '--env needs a Project, and none was found',
      'create a Project with countersign init, or name one with --project FILE',
    );
  }
  if (name !== undefined) return environmentNamed(project, name);
  const [only, second] = project.environments;
  if (second === undefined) return only;
  const known = namesOf(project.environments);
  throw new UsageError(
    'the Project declares environments, so one must be chosen',
    `add --env NAME with one of: ${known}`,
  );
}

/**
 * Requires `--cluster` to equal the environment's cluster. Only the user knows which cluster the kubeconfig reaches, and in another cluster
 * a namespace of the same name may belong to another environment.
 */
export function refuseOtherCluster(cluster: string | undefined, environment: Environment | undefined): void {
  if (cluster === environment?.cluster) return;
  throw environment?.cluster === undefined
    ? new UsageError(
        '--cluster has no effect: the environment belongs to no particular cluster',
        'leave it out',
      )
    : new UsageError(
        `environment ${JSON.stringify(environment.name)} belongs to cluster ${JSON.stringify(environment.cluster)}`,
        `if the kubeconfig reaches that cluster, pass --cluster ${environment.cluster}`,
      );
}
