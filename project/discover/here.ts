// SPDX-License-Identifier: Apache-2.0
// Tells whether a Git address in a source of Flux or Argo CD means the checked repository, by the remotes of the checkout.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isSameRepository } from '../../engine/render/gitops/address.ts';
import type { GitOpsOptions } from '../../engine/render/index.ts';
import { gitOutput } from '../git.ts';
import type { ManifestReadOptions } from './settings.ts';

/**
 * Returns the test for the checkout in `root`. It answers undefined without remotes, and for a folder that `--root` names, which may hold
 * the files of any repository.
 */
export function isHereIn(
  root: string,
  { environ, settings }: Pick<ManifestReadOptions, 'environ' | 'settings'>,
): NonNullable<GitOpsOptions['isHere']> {
  const isKnown = settings.root === undefined && existsSync(join(root, '.git'));
  if (environ === undefined || !isKnown) return () => undefined;
  let remotes: readonly string[] | undefined;
  return (url) => {
    remotes ??= remotesIn(root, environ);
    return isSameRepository(url, remotes);
  };
}

/** The addresses of all remotes, both as they are written and after Git's `insteadOf`. */
const remotesIn = (root: string, environ: NonNullable<ManifestReadOptions['environ']>): readonly string[] =>
  [
    ['remote', '--verbose'],
    ['config', '--get-regexp', String.raw`^remote\..*\.url$`],
  ]
    .flatMap((args) => (gitOutput(root, args, environ) ?? '').split('\n'))
    .flatMap((line) => line.split(/\s/)[1] ?? []);
