// SPDX-License-Identifier: Apache-2.0
// Compares the repository in test/render/flux with what the real `flux build` and `helm template` make of it. Flux prints YAML in a form
// of its own and adds tracking labels, so objects are compared, not bytes.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';

const FOLDER = join(import.meta.dirname, 'flux');
const SOURCE = 'kustomization.flux.yaml';

function objectsOf(program: string, args: readonly string[]): readonly unknown[] {
  const printed = execFileSync(program, args, { cwd: FOLDER, encoding: 'utf8' });
  const untracked = printed.replaceAll(/^ {2}labels:\n(?: {4}kustomize\.toolkit\.fluxcd\.io\/.*\n)+/gm, '');
  return parseAllDocuments(untracked).flatMap((document): unknown => document.toJS() ?? []);
}

/** @throws {AssertionError} if Countersign renders other objects */
export function compareWithFlux(launcher: string, flux: string, helm: string): void {
  const built = objectsOf(flux, [
    'build',
    'kustomization',
    'web',
    '--dry-run',
    '--path=apps/web',
    `--kustomization-file=${SOURCE}`,
  ]);
  const released = objectsOf(helm, [
    'template',
    'web',
    'charts/web',
    '--namespace=shop',
    '--values=shared.yaml',
    '--set=replicas=3',
  ]);
  const ours = (...args: readonly string[]) =>
    objectsOf(process.execPath, [launcher, 'render', '--root=.', ...args]);
  assert.deepEqual(new Set(ours('--from', SOURCE)), new Set(built));
  // A search also prints the Kustomization itself, first.
  assert.deepEqual(new Set(ours('.').slice(1)), new Set([...built, ...released]));
}
