// SPDX-License-Identifier: Apache-2.0
// The programs of the deliverers. Flux's controllers are built from Go modules. The others come from conda-forge, which takes seconds.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { field } from '../api.ts';
import { buildPrograms } from '../go.ts';

const BUILD = join(import.meta.dirname, '..', '.build', 'deliverers');

const PACKAGES = ['argocd-cli=3.4.3', 'flux=2.8.8', 'kubernetes-helm=3.19.0', 'valkey-server=9.1.0'];

/** The Go modules that the suite reads CustomResourceDefinitions from. */
const MODULES = {
  kustomizeController: 'github.com/fluxcd/kustomize-controller@v1.9.6',
  helmController: 'github.com/fluxcd/helm-controller@v1.6.2',
  sourceController: 'github.com/fluxcd/source-controller@v1.9.6',
  argoCd: 'github.com/argoproj/argo-cd/v3@v3.4.3',
  argoRollouts: 'github.com/argoproj/argo-rollouts@v1.8.3',
} as const;

/** Builds one of Flux's controllers if it is not up to date, and returns its path. */
export async function fluxController(name: 'kustomize-controller' | 'helm-controller'): Promise<string> {
  const program = { name, package: `github.com/fluxcd/${name}`, directory: join(import.meta.dirname, 'go') };
  return (await buildPrograms([program], BUILD)).get(name) ?? '';
}

/** Installs the packages from conda-forge if they are missing, and returns the path of one program. `helm` is Helm 3. */
export function installed(name: 'argocd' | 'flux' | 'helm' | 'valkey-server'): string {
  const prefix = join(BUILD, 'conda');
  const stamp = join(BUILD, 'conda.stamp');
  const wanted = PACKAGES.join(' ');
  if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== wanted) {
    if (spawnSync('micromamba', ['--version']).status !== 0)
      throw new Error(`micromamba is missing: install it, so that the suite can install ${wanted}`);
    rmSync(prefix, { recursive: true, force: true });
    execFileSync('micromamba', ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', ...PACKAGES]);
    writeFileSync(stamp, wanted);
  }
  return join(prefix, 'bin', name);
}

/** Downloads a Go module if it is missing, and returns the path of a file or folder in it. */
export function moduleFile(module: keyof typeof MODULES, path: string): string {
  const { stdout, stderr } = spawnSync('go', ['mod', 'download', '-json', MODULES[module]], {
    encoding: 'utf8',
  });
  const answer: unknown = stdout ? JSON.parse(stdout) : undefined;
  const directory = field(answer, 'Dir');
  if (typeof directory !== 'string')
    throw new Error(`go could not download ${MODULES[module]}: ${field(answer, 'Error') ?? stderr}`);
  return join(directory, path);
}
