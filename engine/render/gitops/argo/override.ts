// SPDX-License-Identifier: Apache-2.0
// Applies the `.argocd-source.yaml` files of a repository. Argo CD merges them into an Application's settings, so they change the rendered
// objects too.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isObject, type JsonValue, readDocumentsIfAny } from '../../../manifest/index.ts';
import { SpecNode } from '../spec.ts';
import { filesOfArchive } from './files.ts';
import { HELM_FIELDS } from './helm.ts';
import { KUSTOMIZE_FIELDS } from './kustomize.ts';
import { isFile, type Repository } from './repository.ts';

export interface ApplicationName {
  readonly name: string;
  /** The namespace of the Application object, not of the objects that it deploys. */
  readonly namespace: string | undefined;
}

const EVERY = '.argocd-source.yaml';
const fileOf = (name: string): string => `.argocd-source-${name}.yaml`;

/** The namespaces in which Argo CD is installed by default. */
const OWN_NAMESPACES: readonly (string | undefined)[] = [undefined, 'argocd', 'openshift-gitops'];

/** Whether an Application is in the namespace of Argo CD. In other namespaces, Argo CD puts the namespace before the name. */
export const isBesideArgo = ({ namespace }: ApplicationName): boolean => OWN_NAMESPACES.includes(namespace);

/** The fields of a source that an override file cannot change. */
const FIXED = ['repoURL', 'targetRevision', 'path', 'chart'];

export const isOverride = (name: string): boolean => /^\.argocd-source(?:-[^/]*)?\.yaml$/.test(name);

/**
 * Returns `source`, the Application's `spec.source`, with the override files of its folder merged in: `.argocd-source.yaml` first, then
 * `.argocd-source-<application>.yaml`. A `SpecNode` is a value that knows its line, for errors.
 * @throws {EngineError} RENDER_SOURCE | INPUT_*
 * @see https://argo-cd.readthedocs.io/en/stable/user-guide/parameters/#store-overrides-in-git
 */
export function overridden(
  source: SpecNode,
  folder: string,
  application: ApplicationName,
  context: Repository,
): SpecNode {
  if (isFile(folder)) return refuseInArchive(source, folder, application, context);
  const names = [EVERY, ...ownFile(source, folder, application)].filter((name) => isFile(join(folder, name)));
  return names.reduce((merged, name) => {
    const over = read(join(folder, name), context);
    return over === undefined ? merged : merge(merged, over, { fixed: FIXED });
  }, source);
}

/** Refuses a packed chart with override files at its top. */
function refuseInArchive(
  source: SpecNode,
  path: string,
  { name, namespace }: ApplicationName,
  context: Repository,
): SpecNode {
  const names = [EVERY, fileOf(name), fileOf(`${namespace}_${name}`)];
  const found = filesOfArchive(path, context).find((file) => names.includes(file.name))?.name;
  if (found === undefined) return source;
  return source.refuse(
    `is changed by ${JSON.stringify(found)} in the packed chart`,
    'unpack the chart, and pass its folder with --chart',
  );
}

/** The override file of one Application. For an Application outside the namespace of Argo CD, the file name also has its namespace. */
function ownFile(source: SpecNode, folder: string, application: ApplicationName): readonly string[] {
  const { name, namespace } = application;
  if (isBesideArgo(application)) return [fileOf(name)];
  const names = [fileOf(name), fileOf(`${namespace}_${name}`)].filter((file) =>
    existsSync(join(folder, file)),
  );
  if (names.length < 2) return names;
  return source.refuse(
    `is changed by ${names.map((file) => JSON.stringify(file)).join(' or by ')}, depending on where Argo CD is installed`,
    'delete the file that Argo CD does not read',
  );
}

function read(path: string, context: Repository): SpecNode | undefined {
  const file = { name: context.shown(path), bytes: context.read(path) };
  const [document, second] = readDocumentsIfAny(file, context.yaml);
  if (document === undefined) return undefined;
  const spec = new SpecNode(document, file, document.value, '');
  if (second !== undefined)
    return spec.refuse(
      'is followed by a second document',
      'Argo CD reads only the first one: delete the others',
    );
  spec.object();
  return spec;
}

/** This field holds free-form Helm values, so other merge rules apply below it: null deletes a field, and a list replaces a list. */
const FREE = 'valuesObject';

/** The field names by their lower-case form. Argo CD accepts both forms, and its Image Updater writes `forcestring`. */
const IN_LOWER_CASE: ReadonlyMap<string, string> = new Map(
  [...HELM_FIELDS, ...KUSTOMIZE_FIELDS, 'forceString', 'disableExtensionFilter']
    .filter((name) => name !== FREE)
    .map((name) => [name.toLowerCase(), name]),
);

/** Fields that contain labels or annotations, whose names must not change. */
const MAPS = ['commonLabels', 'commonAnnotations'];

interface MergeRule {
  /** Set below FREE. */
  readonly isFree?: boolean;
  /** Set for a field in MAPS. */
  readonly isMap?: boolean;
  /** Fields that the override cannot change. */
  readonly fixed?: readonly string[];
}

/**
 * Merges an override as Argo CD does, which decodes the merged JSON into the existing fields. So null deletes nothing. An item of a list is
 * merged into the old item at the same index, and keeps the fields that the new item lacks.
 */
function merge(
  base: SpecNode,
  over: SpecNode,
  { isFree = false, isMap = false, fixed = [] }: MergeRule = {},
): SpecNode {
  if (Array.isArray(over.value) && !isFree) return mergeItems(base, over);
  if (!isObject(over.value)) return over;
  const fields = new Map(
    base.isPresent && isObject(base.value) ? base.keys().map((key) => [key, base.at(key)]) : [],
  );
  for (const key of over.keys().filter((one) => !fixed.includes(one))) {
    const name = isFree || isMap ? key : fieldOf(key, over);
    const value = over.at(key);
    const below = { isFree: isFree || name === FREE, isMap: MAPS.includes(name) };
    if (value.isPresent) fields.set(name, merge(base.at(name), value, below));
    else if (isFree) fields.delete(name);
  }
  return (base.isPresent ? base : over).withFields(joined(fields), fields);
}

/** Restores the capitals of a field name that an override writes in lower case. An override with both spellings is refused. */
function fieldOf(key: string, over: SpecNode): string {
  const name = IN_LOWER_CASE.get(key) ?? key;
  if (name === key || !over.at(name).isPresent) return name;
  return over.at(key).refuse(`is the same field as ${JSON.stringify(name)}`, 'remove one of them');
}

function mergeItems(base: SpecNode, over: SpecNode): SpecNode {
  const before = Array.isArray(base.value) ? base.list() : [];
  const items = over.list().map((item, index) => merge(before[index] ?? base.at(String(index)), item));
  return over.withFields(
    items.map((item) => item.value ?? null),
    new Map(items.map((item, index) => [String(index), item])),
  );
}

const joined = (fields: ReadonlyMap<string, SpecNode>): JsonValue =>
  Object.fromEntries([...fields].map(([key, spec]) => [key, spec.value ?? null]));
