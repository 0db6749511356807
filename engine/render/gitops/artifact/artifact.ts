// SPDX-License-Identifier: Apache-2.0
// Decides which files of a repository Flux packs into the artifact of a source. The controller builds from that artifact, so the rendering
// must not see excluded files either.
import { statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { fieldOf } from '../../../manifest/index.ts';
import type { FileSelection } from '../../folder.ts';
import { decodeValuesFile } from '../../text.ts';
import type { GitOpsContext } from '../context.ts';
import { itemsOf, referencedObject } from '../objects.ts';
import type { SpecNode } from '../spec.ts';
import { defaultsFor } from './defaults.ts';
import { type IgnoreRule, isLeftOut, parseIgnoreRules, RULES_FILE } from './rules.ts';

/** Tells whether a source of Flux contains a file. The path is relative to the root of the repository. */
export type Artifact = FileSelection;

const API = 'source.toolkit.fluxcd.io/';

const ALWAYS = parseIgnoreRules('.git/\n.gitignore\n.gitmodules\n.gitattributes');

/**
 * Returns a test of whether Flux packs a file. A source is a GitRepository, OCIRepository or Bucket. A file must be in its
 * `sparseCheckout`, and not be excluded by `.sourceignore`, its `ignore`, or Flux's defaults. Fields of the source only count if the user
 * passed its manifest.
 * @param reference names the source
 * @throws {EngineError} RENDER_SOURCE for a source that includes files of other repositories
 * @see https://fluxcd.io/flux/components/source/gitrepositories/#excluding-files
 */
export function artifactOf(
  reference: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): Artifact {
  const source = reference.isPresent ? referencedObject(reference, API, namespace, context) : undefined;
  const spec = fieldOf(source?.value, 'spec');
  if (context.find === undefined && itemsOf(spec, 'include').length > 0)
    return reference.refuse(
      'refers to a source whose "include" adds files of other repositories, which are not fetched',
      'copy those files into the repository, and remove "include"',
    );
  const stated = parseIgnoreRules(String(fieldOf(spec, 'ignore') ?? ''));
  // Flux only compares the beginning of a path, so "web" also selects "website".
  const only = itemsOf(spec, 'sparseCheckout').map((folder) => String(folder).replace(/^\.?\//, ''));
  // Flux copies the selected layer of such an OCIRepository without changes, so no ignore rules apply.
  if (fieldOf(fieldOf(spec, 'layerSelector'), 'operation') === 'copy') return () => true;
  const isBucket = reference.at('kind').text() === 'Bucket';
  const ofFolder = rulesIn(context, isBucket);
  // Flux leaves out pictures, archives and CI files by default, unless the repository or the source has a rule of its own.
  const isLeftOutByDefault = isBucket
    ? (): boolean => false
    : defaultsFor({ stated: source && stated, ofFolder }, context);
  return (path) => {
    const steps = path.split('/');
    const isChecked = only.length === 0 || only.some((start) => path.startsWith(start));
    const own = [...steps.slice(0, -1).reduce(foldersTo, ['']).flatMap(ofFolder), ...stated];
    return isChecked && !isLeftOut([...ALWAYS, ...own], steps) && !isLeftOutByDefault(path);
  };
}

/** Adds the next folder on the way to a path; the root is the first one. */
const foldersTo = (folders: readonly string[], step: string): readonly string[] => [
  ...folders,
  join(folders.at(-1) ?? '', step),
];

/** Returns the rules in the `.sourceignore` file of a folder; each file is read once. For a bucket, only the file at the top counts. */
function rulesIn(context: GitOpsContext, isBucket: boolean): (folder: string) => readonly IgnoreRule[] {
  const known = new Map<string, readonly IgnoreRule[]>();
  return (folder) => {
    if (isBucket && folder !== '') return [];
    const found = known.get(folder) ?? read(folder, context);
    known.set(folder, found);
    return found;
  };
}

function read(folder: string, context: GitOpsContext): readonly IgnoreRule[] {
  const path = join(context.root, folder, RULES_FILE);
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return [];
  return parseIgnoreRules(decodeValuesFile(path, context.read(path)), folder === '' ? [] : folder.split('/'));
}

/** The path relative to the root of the repository, as an {@link Artifact} expects it. */
export const inRepository = (path: string, root: string): string => relative(resolve(root), resolve(path));
