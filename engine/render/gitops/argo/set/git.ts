// SPDX-License-Identifier: Apache-2.0
// The `git` generator of an ApplicationSet: one set of parameters for each matching folder, or for each object in the matching files.
import { existsSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { orUndefined } from '../../../../../base/error.ts';
import { isObject, type JsonObject } from '../../../../manifest/index.ts';
import type { GitOpsContext } from '../../context.ts';
import type { SpecNode } from '../../spec.ts';
import { type Repository, repositoryOf, stated } from '../repository.ts';
import { hasNewGlobbing } from '../settings.ts';
import { type Expansion, readYaml, refuseTooMany } from './expansion.ts';
import { flattened, normalized } from './parameters.ts';
import { type PathPattern, patternOf } from './pattern.ts';

/** @see https://argo-cd.readthedocs.io/en/stable/operator-manual/applicationset/Generators-Git/ */
export function gitParameters(git: SpecNode, expansion: Expansion): readonly JsonObject[] {
  git.allowOnly(
    ['repoURL', 'revision', 'directories', 'files', 'pathParamPrefix', 'values', 'template'],
    ['requeueAfterSeconds'],
  );
  const { context } = expansion;
  const isFolders = git.at('directories').list().length > 0;
  const field = git.at(isFolders ? 'directories' : 'files');
  const syntax = isFolders ? 'folders' : hasNewGlobbing(context.objects) ? 'doublestar' : 'git';
  const rules = field.list().map((rule) => ({
    pattern: patternOf(rule.at('path'), syntax),
    isExcluded: rule.at('exclude').flag(),
  }));
  const wanted = rules.filter(({ isExcluded }) => !isExcluded).map(({ pattern }) => pattern);
  const seemsHere = (): boolean => wanted.some(({ folder }) => existsSync(join(context.root, folder)));
  const repository = repositoryOf(git, git.at('revision'), seemsHere, context);
  if (repository.unfetched !== undefined) expansion.note(repository.unfetched);
  const top = repository.below(field, '.');
  const found = [...new Set(wanted.flatMap((pattern) => matching(pattern, isFolders, top)))]
    .filter((path) => !rules.some(({ pattern, isExcluded }) => isExcluded && pattern.matches(path)))
    .sort();
  refuseTooMany(found.length, git);
  // Without a match, the files may well be those of another repository. That must not pass in silence.
  if (found.length === 0 && repository.foreign === undefined && !isSurelyHere(git, context))
    return field.refuse(
      'matches nothing in the work tree, which may be another repository',
      'give the work tree a Git remote with the address in "repoURL"',
    );
  return found.flatMap((path) =>
    isFolders
      ? [pathParameters(path, {}, git, expansion)]
      : objectsIn(path, field, repository).map((object) => ({
          ...(expansion.isGo ? object : flattened(object)),
          ...pathParameters(posix.dirname(path), fileNames(path), git, expansion),
        })),
  );
}

const isSurelyHere = (git: SpecNode, { isHere }: GitOpsContext): boolean =>
  isHere?.(git.at('repoURL').text() ?? '') === true;

/** The folders or files that match a pattern. Links to folders are not entered, and hidden folders are never a match. */
function matching(pattern: PathPattern, isFolders: boolean, root: string): readonly string[] {
  const walk = (folder: string, depth: number): readonly string[] =>
    (orUndefined(() => readdirSync(join(root, folder), { withFileTypes: true })) ?? []).flatMap((item) => {
      const path = posix.join(folder, item.name);
      if (item.name === '.git' || (isFolders && item.name.startsWith('.'))) return [];
      const own = item.isDirectory() === isFolders && pattern.matches(path) ? [path] : [];
      const isOnTheWay = `${path}/`.startsWith(pattern.folder) || pattern.folder.startsWith(`${path}/`);
      return item.isDirectory() && isOnTheWay && depth < pattern.depth
        ? [...own, ...walk(path, depth + 1)]
        : own;
    });
  return walk('', 1);
}

/** A file holds one object or a list of them. An empty file still generates an Application. */
function objectsIn(path: string, field: SpecNode, repository: Repository): readonly JsonObject[] {
  const file = repository.below(field, path);
  const name = `the file ${JSON.stringify(repository.shown(file))}`;
  const content = readYaml(repository.read(file), name, field, repository) ?? {};
  return (Array.isArray(content) ? content : [content]).map((one) =>
    isObject(one)
      ? one
      : field.refuse(`gives ${name}, which must hold a map or a list of maps`, 'exclude it'),
  );
}

const fileNames = (path: string): JsonObject => ({
  filename: posix.basename(path),
  filenameNormalized: normalized(posix.basename(path)),
});

function pathParameters(folder: string, more: JsonObject, git: SpecNode, { isGo }: Expansion): JsonObject {
  const prefix = stated(git.at('pathParamPrefix'));
  const basename = posix.basename(folder);
  const names = { basename, basenameNormalized: normalized(basename), ...more };
  const segments = folder.split('/');
  if (isGo) {
    const nested = { path: { path: folder, segments, ...names } };
    return prefix === undefined ? nested : { [prefix]: nested };
  }
  const key = prefix === undefined ? 'path' : `${prefix}.path`;
  return {
    [key]: folder,
    ...flattened({ [key]: names }),
    ...Object.fromEntries(segments.map((segment, index) => [`${key}[${index}]`, segment])),
  };
}
