// SPDX-License-Identifier: Apache-2.0
// Flux's real kustomize-controller and helm-controller, each with its own service account.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Access, elements, field, must } from '../api.ts';
import type { ClusterPrograms } from '../build.ts';
import { freePort, type Running, start, waitFor } from '../process.ts';
import { startSources } from './flux-sources.ts';
import { controllerAccount, installDefinitions } from './install.ts';
import { fluxController, moduleFile } from './programs.ts';
import type { Repository } from './repository.ts';

/** The namespace of Flux's controllers. */
export const FLUX = 'flux-system';

/** The API paths of Flux's objects in its namespace. */
export const FLUX_PATHS = {
  gitRepositories: `/apis/source.toolkit.fluxcd.io/v1/namespaces/${FLUX}/gitrepositories`,
  kustomizations: `/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/${FLUX}/kustomizations`,
  helmReleases: `/apis/helm.toolkit.fluxcd.io/v2/namespaces/${FLUX}/helmreleases`,
} as const;

/** A running Flux. */
export interface Flux {
  readonly controllers: readonly Running[];
  readonly stop: () => Promise<void>;
}

/** Installs Flux's CustomResourceDefinitions. */
export function installFluxDefinitions(admin: Access): Promise<void> {
  const modules = ['sourceController', 'kustomizeController', 'helmController'] as const;
  return installDefinitions(
    admin,
    modules.map((module) => moduleFile(module, 'config/crd/bases')),
  );
}

/** Installs and starts Flux, with a GitRepository `shop` that follows `repository`. */
export async function startFlux(
  programs: ClusterPrograms,
  admin: Access,
  { repository, directory }: { readonly repository: Repository; readonly directory: string },
): Promise<Flux> {
  mkdirSync(directory, { recursive: true });
  await installFluxDefinitions(admin);
  const controllers = [
    await startController('kustomize-controller', admin, directory),
    await startController('helm-controller', admin, directory),
  ];
  const access = await controllerAccount(admin, FLUX, 'source-controller');
  await must(admin, 'POST', FLUX_PATHS.gitRepositories, {
    apiVersion: 'source.toolkit.fluxcd.io/v1',
    kind: 'GitRepository',
    metadata: { name: 'shop' },
    // Nothing connects to this URL.
    spec: { url: 'https://git.example.com/shop/deploy.git', ref: { branch: 'main' }, interval: '1m' },
  });
  const stopSources = await startSources({ access, repository, helm: programs.helm, directory });
  const stop = async (): Promise<void> => {
    await Promise.all([stopSources(), ...controllers.map((running) => running.stop('SIGKILL'))]);
  };
  return { controllers, stop };
}

async function startController(
  name: 'kustomize-controller' | 'helm-controller',
  admin: Access,
  directory: string,
): Promise<Running> {
  const program = await fluxController(name);
  const { kubeconfig } = await controllerAccount(admin, FLUX, name);
  return start({
    name,
    program,
    args: ['--metrics-addr=0', `--health-addr=127.0.0.1:${await freePort()}`, '--log-encoding=console'],
    log: join(directory, `${name}.log`),
    env: { KUBECONFIG: kubeconfig, RUNTIME_NAMESPACE: FLUX, TMPDIR: directory },
  });
}

/** The condition Ready of a Kustomization or HelmRelease. */
export interface Readiness {
  readonly isReady: boolean;
  readonly message: string;
}

/** Asks Flux to reconcile the object at `path` with the last pushed commit, as `flux reconcile --with-source` does, and returns the result. */
export async function reconcile(admin: Access, path: string): Promise<Readiness> {
  await request(admin, `${FLUX_PATHS.gitRepositories}/shop`);
  return request(admin, path);
}

async function request(admin: Access, path: string): Promise<Readiness> {
  const requestedAt = new Date().toISOString();
  await must(admin, 'PATCH', path, {
    metadata: { annotations: { 'reconcile.fluxcd.io/requestedAt': requestedAt } },
  });
  const ask = async (): Promise<Readiness | undefined> => {
    const object = await must(admin, 'GET', path);
    const ready = elements(object, 'status', 'conditions').find((one) => field(one, 'type') === 'Ready');
    const status = field(ready, 'status');
    const isHandled = field(object, 'status', 'lastHandledReconcileAt') === requestedAt;
    if (!isHandled || (status !== 'True' && status !== 'False')) return undefined;
    return { isReady: status === 'True', message: String(field(ready, 'message')) };
  };
  return waitFor(`Flux has reconciled ${path}`, ask, { patienceMs: 180_000 });
}
