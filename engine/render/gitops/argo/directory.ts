// SPDX-License-Identifier: Apache-2.0
// Selects the plain manifests of an Argo CD Application's `directory` source, exactly as Argo CD does.

import { join } from 'node:path';
import { parseJsonBytes } from '../../../../base/json/parse.ts';
import { EngineError } from '../../../error.ts';
import { fieldOf, type JsonValue, type Source } from '../../../manifest/index.ts';
import { type Glob, matches, parseGlob } from '../../../policy/bundle/manifest/glob.ts';
import type { YamlReader } from '../../../toolchain/yaml.ts';
import { utf8OrUndefined } from '../../text.ts';
import type { Plan } from '../context.ts';
import type { SpecNode } from '../spec.ts';
import { isOverride } from './override.ts';
import type { Repository } from './repository.ts';

const MANIFEST = /\.(?:yaml|yml|json|jsonnet)$/;
const JSONNET = /\.jsonnet$/;
/** Argo CD skips a file that contains this text. */
const SKIP = '+argocd:skip-file-rendering';

/**
 * Reads the manifests that Argo CD would apply from the folder `path`: the files that `include` and `exclude` select, except files without
 * objects. `directory` is that field of the Application. `recurse` includes subfolders, but not links to folders (`unlinked`).
 * @throws {EngineError} RENDER_SOURCE for Jsonnet | INPUT_*
 * @see https://argo-cd.readthedocs.io/en/stable/user-guide/directory/
 */
export function directoryPlan(directory: SpecNode, path: string, context: Repository): Plan {
  directory.allowOnly(['recurse', 'include', 'exclude', 'disableExtensionFilter', 'jsonnet']);
  const isWanted = filterOf(directory);
  const warnings: string[] = [];
  const sources = context
    .files(path, directory.at('recurse').flag() ? 'unlinked' : 'none')
    .filter(isWanted)
    .flatMap((name): readonly Source[] => {
      const file = { name: context.shown(join(path, name)), bytes: context.read(join(path, name)) };
      const reason = reasonToSkip(file, context.yaml);
      if (reason === undefined) return JSONNET.test(name) ? refuseJsonnet(directory, file.name) : [file];
      // An `.argocd-source*.yaml` holds settings and never has objects, so it needs no warning.
      if (!isOverride(name)) warnings.push(`${file.name} ${reason}: Argo CD skips it`);
      return [];
    });
  if (sources.length > 0 || isKeptEmpty(path, context)) return { kind: 'files', sources, warnings };
  throw new EngineError('INPUT_EMPTY', `no manifest for Argo CD in ${JSON.stringify(context.shown(path))}`, {
    location: directory.location(),
    hint: 'if the manifests are in subfolders, set "directory.recurse" to true',
  });
}

/** Whether a folder has only files such as `.gitkeep`. One without any file may be a submodule that is not checked out. */
function isKeptEmpty(path: string, context: Repository): boolean {
  const names = context.files(path, 'unlinked');
  return names.length > 0 && names.every((name) => /(?:^|\/)\.(?:git)?keep$/.test(name));
}

/** Returns a test of whether a file may be a manifest, by its extension, `include` and `exclude`. Paths are relative to the folder. */
function filterOf(directory: SpecNode): (name: string) => boolean {
  const isEvery = directory.at('disableExtensionFilter').flag();
  const [include, exclude] = [globOf(directory.at('include')), globOf(directory.at('exclude'))];
  return (name) =>
    (isEvery || MANIFEST.test(name)) &&
    (exclude === undefined || !matches(exclude, name)) &&
    (include === undefined || matches(include, name));
}

function globOf(pattern: SpecNode): Glob | undefined {
  const text = pattern.text() ?? '';
  if (text === '') return undefined;
  try {
    return parseGlob(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return pattern.refuse(
      `is not a valid pattern: ${error.message}`,
      'write it like "*.yaml" or "{a.yaml,b/*}"',
    );
  }
}

const refuseJsonnet = (directory: SpecNode, name: string): never =>
  directory.refuse(
    `contains ${JSON.stringify(name)}, and Countersign does not evaluate Jsonnet`,
    'exclude the file with "directory.exclude", or evaluate it in the pipeline and check the result: jsonnet FILE | countersign check -',
  );

/** Argo CD only reports a broken file if it contains these three texts. Otherwise it does not treat the file as a manifest. */
const OF_MANIFESTS = ['apiVersion:', 'kind:', 'metadata:'] as const;

/** Why Argo CD skips a file; undefined if Argo CD applies the file or fails on it. */
function reasonToSkip(file: Source, yaml: YamlReader): string | undefined {
  const text = Buffer.from(file.bytes).toString('utf8');
  if (text.includes(SKIP)) return `has the comment ${JSON.stringify(SKIP)}`;
  if (JSONNET.test(file.name) || OF_MANIFESTS.every((key) => text.includes(key))) return undefined;
  return mayHoldObject(file, text, yaml) ? undefined : 'contains no Kubernetes object';
}

/**
 * Whether a file may contain an object. A text that is not valid YAML may contain one if it has the word `kind`, or a backslash, which
 * could begin an escape in that word. Argo CD also reads UTF-16, so a file that is not UTF-8 counts too, and is refused when it is read.
 */
function mayHoldObject({ name, bytes }: Source, text: string, yaml: YamlReader): boolean {
  if (utf8OrUndefined(bytes) === undefined || text.includes('\0')) return true;
  try {
    return yaml.read(bytes, name).some(({ json }) => {
      const value: JsonValue = parseJsonBytes(json);
      return Array.isArray(value) ? value.some(hasKind) : hasKind(value);
    });
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    return /kind|\\/.test(text);
  }
}

const hasKind = (value: JsonValue): boolean => typeof fieldOf(value, 'kind') === 'string';
