// SPDX-License-Identifier: Apache-2.0
// `countersign adopt`: writes the objects that run in an environment to files, so that they can become its first approved set.
// webhook/delivery/adoption reads the cluster, text.ts writes the YAML, and steps.ts prints the next commands.

import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { oneLine } from '../../base/escape/log.ts';
import { plural } from '../../base/text.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import { hasDynamicNamespaces } from '../../engine/config/namespaces.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { EngineError } from '../../engine/index.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { writeOutputFile, writing } from '../../project/files/whole.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, type LoadedProject } from '../../project/project.ts';
import type { AdoptedObjects } from '../../webhook/index.ts';
import type { Args, Command } from '../args.ts';
import { namespacesOf } from '../audit/namespaces.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { kubeconfigOptions } from '../flags/kubeconfig.ts';
import { environmentOf, refuseOtherCluster } from '../flags/project.ts';
import type { Io } from '../io.ts';
import { withProgress } from '../output/progress.ts';
import { refuseServerFlags, withAskedServer } from '../server/asked.ts';
import { hasServer } from '../server/find.ts';
import { SERVER_FLAGS } from '../server/flags.ts';
import { adoptionSteps } from './steps.ts';
import { adoptedText } from './text.ts';

export const adopt: Command = {
  name: 'adopt',
  summary: 'Proposes what runs in an environment today as the first set to approve.',
  positionals: '',
  details: [
    'Reads the cluster with your kubeconfig and changes nothing in it. Writes one file for each namespace, and prints the next commands.',
    'Objects of controllers and operators, release Secrets of Helm and values that the server assigns are left out. Secrets get only their keys.',
    'If the Project has a server, it is asked for the objects of applications, which are left out too.',
    'Exit code: 0 the files were written; 3 there is nothing to adopt; 5 the cluster or the server cannot be read.',
  ].join('\n'),
  flags: {
    env: { value: 'NAME', help: 'environment of the Project whose objects are adopted' },
    project: { value: 'FILE', help: 'the Project (default countersign.yaml in this folder)' },
    out: { value: 'DIR', help: 'new or empty folder for the files (default adopted)' },
    namespaces: { value: 'NAME', multiple: true, help: 'adopt only this namespace of the environment' },
    without: {
      value: 'RESOURCE',
      multiple: true,
      help: 'resource to leave out, such as secrets, if you lack the right to list it',
    },
    ...SERVER_FLAGS,
    kubeconfig: { value: 'FILE', help: 'kubeconfig of the cluster (default: the one that kubectl uses)' },
    context: { value: 'NAME', help: 'context of the kubeconfig (default the current one)' },
    cluster: {
      value: 'NAME',
      help: 'name of this cluster in the Project; required if the environment belongs to a cluster',
    },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  if (args.positionals.length > 0)
    throw new UsageError('adopt takes no path', 'countersign adopt --env NAME [--out DIR]');
  const reader = openYamlReader(findInstallation().toolchain);
  const projectFile = args.text('project');
  const found = findProject(projectFile, reader);
  const environment = environmentOf(args, found?.project);
  if (found === undefined || environment === undefined)
    throw new UsageError(
      'adopt needs an environment',
      'declare it in a Project (countersign init makes one) and name it with --env',
    );
  refuseOtherCluster(args.text('cluster'), environment);
  const folder = (args.text('out') ?? 'adopted').replace(/(?<=.)\/+$/, '');
  refuseFilled(folder);
  const { project } = found;
  const owners = await ownersIn(found, environment, args, io);
  const files = await withProgress(io, 'listing', () =>
    adoptedFiles({ project, environment, owners }, args, io),
  );
  if (files.size === 0)
    throw new EngineError('INPUT_EMPTY', 'the cluster has no objects to adopt', {
      hint: 'check the namespaces of the environment, and the context of the kubeconfig',
    });
  writing(folder, () => mkdirSync(folder, { recursive: true }));
  for (const [name, { manifests, leftOut }] of files) {
    writeOutputFile(join(folder, name), adoptedText(manifests, reader));
    const reasons = [...Map.groupBy(leftOut, (why) => why)].map(([why, all]) => `${why}: ${all.length}`);
    const rest = reasons.length === 0 ? '' : `; left out (${reasons.join(', ')})`;
    io.out(`${oneLine(join(folder, name))}: ${plural(manifests.length, 'object')}${oneLine(rest)}\n`);
  }
  io.out(`\n${adoptionSteps({ project, projectFile, environment, folder })}`);
  return 0;
}

/** The application of each object that one has. Only a server knows them. */
async function ownersIn(
  found: LoadedProject,
  environment: Environment,
  args: Args,
  io: Io,
): Promise<ReadonlyMap<string, string>> {
  if (isProtected(environment) && hasServer(found.project, environment)) {
    const { readOwners } = await import('../server/changes.ts');
    return withAskedServer(found, args, io, (server) => readOwners(server, environment.name));
  }
  refuseServerFlags(args, ['kubeconfig', 'context']);
  return new Map();
}

/**
 * Refuses a folder that has files, because they may have been reviewed and edited since an earlier run.
 * @throws {UsageError}
 */
function refuseFilled(folder: string): void {
  if (!existsSync(folder) || (statSync(folder).isDirectory() && readdirSync(folder).length === 0)) return;
  throw new UsageError(
    `${JSON.stringify(folder)} exists and is not an empty folder`,
    'remove it, or name another folder with --out DIR',
  );
}

/** Reads the cluster: one file for each namespace of the environment, and `cluster.yaml` for cluster-scoped objects. */
async function adoptedFiles(
  where: {
    readonly project: Project;
    readonly environment: Environment;
    readonly owners: ReadonlyMap<string, string>;
  },
  args: Args,
  io: Io,
): Promise<ReadonlyMap<string, AdoptedObjects>> {
  const { project, environment, owners } = where;
  const { openCluster } = await import('../../kube/index.ts');
  const { openAdoption, openAuditListing } = await import('../../webhook/index.ts');
  const cluster = await openCluster(kubeconfigOptions(args, io));
  const adoption = await openAdoption(cluster, {
    without: args.list('without'),
    customKinds: project.customKinds ?? [],
    owners,
  });
  for (const version of adoption.unanswered)
    io.err(`warning: ${oneLine(version)} does not answer, so its objects are not adopted\n`);
  // An environment that states no namespaces adopts none, as the webhook assigns it none. `namespacesOf` would return all.
  const hasNamespaces = environment.namespaces !== undefined || hasDynamicNamespaces(environment);
  const all = hasNamespaces
    ? await namespacesOf(where, cluster, await openAuditListing(cluster, { without: [], hasAllRoles: false }))
    : [];
  const files = new Map<string, AdoptedObjects>();
  for (const namespace of selectNamespaces(all, args.list('namespaces'), environment)) {
    const adopted = await adoption.inNamespace(namespace);
    if (adopted === undefined)
      io.err(`note: namespace ${oneLine(JSON.stringify(namespace))} does not exist in this cluster\n`);
    else files.set(`namespace-${namespace}.yaml`, adopted);
  }
  if (environment.clusterScoped === true && !args.has('namespaces'))
    files.set('cluster.yaml', await adoption.inCluster());
  return new Map([...files].filter(([, { manifests }]) => manifests.length > 0));
}

/** @throws {UsageError} */
function selectNamespaces(
  all: readonly string[],
  named: readonly string[],
  { name }: Environment,
): readonly string[] {
  const stranger = named.find((namespace) => !all.includes(namespace));
  if (stranger === undefined) return named.length === 0 ? all : [...new Set(named)];
  throw new UsageError(
    `namespace ${JSON.stringify(stranger)} does not belong to environment ${JSON.stringify(name)}`,
    all.length === 0 ? 'the environment has no namespaces in this cluster' : `it has: ${all.join(', ')}`,
  );
}
