// SPDX-License-Identifier: Apache-2.0
// Collects the files that a Kustomize folder refers to, also remote ones, and notes its charts.
import { hash } from 'node:crypto';
import { posix, resolve } from 'node:path';
import { EngineError } from '../../error.ts';
import { isObject, type JsonValue, tryReadDocuments } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { openRootedReader } from '../folder.ts';
import { SpecNode } from '../gitops/spec.ts';
import { KUSTOMIZATIONS } from '../recognise.ts';
import type { FindRemote, RemoteFile } from '../remote.ts';
import { isBelow } from '../root.ts';
import { baseAt, fileAt, isFileAddress, type RemoteBase } from './address.ts';
import { isChartEntry } from './chart_entries.ts';
import { type Entry, entriesOf, fieldIn, type KustomizationFile, placeOf } from './kustomization.ts';
import type { Sandbox } from './sandbox.ts';

/** What a build consists of. */
export interface Collection {
  readonly sandbox: Sandbox;
  readonly yaml: YamlReader;
  readonly find: FindRemote;
  /** The kustomizations, each before those that it uses. */
  readonly kustomizations: KustomizationFile[];
  /** The entries of `helmCharts`, each with the namespace of the nearest kustomization that has one. */
  readonly charts: Map<Entry, string>;
  /** The entries that cannot be had, with the reason. */
  readonly failed: Map<Entry, EngineError>;
  /** The folders whose kustomization was looked for. One with a chart that inherits its namespace has that namespace. */
  readonly folders: Map<string, string | undefined>;
  /** For each file that a kustomization names, whether only generators name it. They copy its text, so it needs no check as YAML. */
  readonly isCopied: Map<string, boolean>;
  /** The original of each text that was rewritten. */
  readonly originals: Map<string, string>;
}

export const emptyCollection = (given: Pick<Collection, 'sandbox' | 'yaml' | 'find'>): Collection => ({
  ...given,
  kustomizations: [],
  charts: new Map(),
  failed: new Map(),
  folders: new Map(),
  isCopied: new Map(),
  originals: new Map(),
});

/** The namespace for charts that have none, and whether one has taken it. */
interface Inherited {
  readonly namespace: string;
  /** Set if a controller replaces the namespace of the kustomization with this one. */
  readonly isForced?: true;
  isUsed?: true;
}

/**
 * Collects the kustomization of a folder, and each file whose path is a string in it, recursively. Kustomize itself requests any other file
 * that it needs. An entry whose remote cannot be had is noted in `failed`, so that all remotes are asked for.
 * @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE
 */
export function collect(folder: string, into: Collection, inherited: Inherited): void {
  if (into.folders.has(folder)) return;
  into.folders.set(folder, undefined);
  const { sandbox } = into;
  for (const name of KUSTOMIZATIONS) {
    const path = posix.join(folder, name);
    if (sandbox.kindOf(path) !== 'file') {
      sandbox.absent.add(path);
      continue;
    }
    const source = { name: sandbox.nameOf(path), bytes: sandbox.take(path) };
    // Kustomize itself reports a kustomization that is not valid YAML.
    const document = tryReadDocuments(source, into.yaml)?.[0];
    if (document === undefined || !isObject(document.value)) continue;
    const fields = new SpecNode(document, source, document.value, '');
    const file: KustomizationFile = { path, folder, mount: sandbox.mountOf(path), fields, entries: [] };
    file.entries.push(...entriesOf(file).flatMap((entry) => chartsOf(entry, into) ?? entry));
    into.kustomizations.push(file);
    const own = fieldIn(fields, 'namespace').value;
    const hasOwn = typeof own === 'string' && own !== '' && !inherited.isForced;
    const passed: Inherited = { namespace: hasOwn ? own : inherited.namespace };
    for (const entry of file.entries) collectEntry(entry, into, passed);
    if (hasOwn || !passed.isUsed) continue;
    into.folders.set(folder, inherited.namespace);
    inherited.isUsed = true;
  }
}

/** One entry for each chart, if an entry of `generators` configures only HelmChartInflationGenerators, in a file or inline. */
function chartsOf(entry: Entry, { sandbox, yaml }: Collection): readonly Entry[] | undefined {
  const { field, value, node, of } = entry;
  if (field !== 'generators' || typeof value !== 'string') return undefined;
  const path = resolve(of.folder, value);
  const isFile =
    !value.includes('\n') && isBelow(path, of.folder) && quietly(() => sandbox.kindOf(path)) === 'file';
  const source = { name: sandbox.nameOf(path), bytes: isFile ? sandbox.take(path) : Buffer.from(value) };
  const documents = tryReadDocuments(source, yaml);
  if (
    !documents?.every(({ id }) => id?.apiVersion === 'builtin' && id.kind === 'HelmChartInflationGenerator')
  )
    return undefined;
  return documents.map((one) => ({
    ...entry,
    node: isFile ? new SpecNode(one, source, one.value, '') : node.standingFor(one.value),
    isGenerator: true,
  }));
}

/** The fields whose items may be folders or remote bases. */
const OF_FOLDERS = /^(?:resources|bases|components|generators|transformers|validators)$/;
/** The strings at which Kustomize loads a file, also from a URL, as the field and the keys below it. */
const OF_FILES =
  /^(?:resources|bases|generators|transformers|validators|crds|configurations|patchesstrategicmerge|(?:openapi|patches|patchesjson6902|replacements)\/path|(?:configmap|secret)generator\/(?:files|envs|env))$/;

function collectEntry(entry: Entry, into: Collection, inherited: Inherited): void {
  // Only `helmCharts` inherit the namespace of a kustomization.
  if (entry.isGenerator) into.charts.set(entry, '');
  else if (isChartEntry(entry)) {
    into.charts.set(entry, inherited.namespace);
    if (!fieldIn(entry.node, 'namespace').value) inherited.isUsed = true;
  }
  try {
    entry.value = mapTexts(entry.value, entry.field, (text, field) => {
      const copy = follow({ entry, field, text }, into, inherited);
      if (copy !== text) into.originals.set(copy, text);
      return copy;
    });
  } catch (error) {
    if (!(error instanceof EngineError) || !error.code.startsWith('RENDER_')) throw error;
    into.failed.set(entry, error);
  }
}

/** Changes the strings of a value. A value without a change stays the same object. */
function mapTexts(
  value: JsonValue,
  field: string,
  change: (text: string, field: string) => string,
): JsonValue {
  if (typeof value === 'string') return change(value, field);
  if (typeof value !== 'object' || value === null) return value;
  const before: readonly (readonly [string, JsonValue])[] = Object.entries(value);
  const after = before.map(
    ([key, item]) =>
      [key, mapTexts(item, isObject(value) ? `${field}/${key.toLowerCase()}` : field, change)] as const,
  );
  if (after.every(([, item], at) => item === before[at]?.[1])) return value;
  return isObject(value) ? Object.fromEntries(after) : after.map(([, item]) => item);
}

interface Reference {
  readonly entry: Entry;
  readonly field: string;
  readonly text: string;
}

const NAME_MAX_CHARACTERS = 1_024;

/** Collects what a string names, and returns the string that Kustomize gets in its place. */
function follow(reference: Reference, into: Collection, inherited: Inherited): string {
  const { entry, field, text } = reference;
  if (text === '' || text.includes('\n') || text.length > NAME_MAX_CHARACTERS) return text;
  const key = field.endsWith('generator/files') ? (/^[^=:]*=/.exec(text)?.[0] ?? '') : '';
  const name = text.slice(key.length);
  const { folder, mount } = entry.of;
  const isFolderField = OF_FOLDERS.test(field);
  const file = OF_FILES.test(field) && (!isFolderField || isFileAddress(name)) ? fileAt(name) : undefined;
  if (file !== undefined) return key + placeFile(file, reference, into);
  const path = resolve(folder, name);
  const kind = into.sandbox.mountOf(path) === mount ? quietly(() => into.sandbox.kindOf(path)) : undefined;
  if (kind === 'file') {
    into.sandbox.take(path);
    noteCopied(path, entry, into);
  }
  if (kind === 'file' || !isFolderField) return text;
  const base = baseAt(name);
  if (base === undefined && kind === undefined) return text;
  const target = enter(base === undefined ? path : mountBase(base, entry, into), into, inherited);
  return target === path ? text : into.sandbox.wayTo(target, folder);
}

function noteCopied(path: string, { field }: Entry, { isCopied }: Collection): void {
  isCopied.set(path, /^(?:configmap|secret)generator$/.test(field) && (isCopied.get(path) ?? true));
}

/** Collects a base, and returns its folder. A base whose charts get another namespace each time that it is used needs a copy for each. */
function enter(folder: string, into: Collection, inherited: Inherited): string {
  const { namespace } = inherited;
  const known = into.folders.get(folder);
  if (known !== undefined) inherited.isUsed = true;
  const target = known === undefined || known === namespace ? folder : into.sandbox.copyOf(folder, namespace);
  collect(target, into, inherited);
  return target;
}

function mountBase({ remote, path }: RemoteBase, entry: Entry, { sandbox, find }: Collection): string {
  const at = placeOf(entry);
  const fetched = find(remote, at);
  const mount = sandbox.mount(fetched, entry.of.mount, at);
  const folder = resolve(mount.at, path);
  if (isBelow(folder, mount.at) && sandbox.kindOf(folder) === 'folder') return folder;
  throw new EngineError(
    'RENDER_FAILED',
    `${JSON.stringify(fetched.name)} has no folder ${JSON.stringify(path)}`,
    {
      location: at,
      hint: 'correct the path, or the version behind "?ref="',
    },
  );
}

/** Puts a remote file into the folder of the kustomization, where Kustomize may read it. A generator takes its last name as the key. */
function placeFile(remote: RemoteFile, { entry }: Reference, into: Collection): string {
  const { folder } = entry.of;
  const fetched = into.find(remote, placeOf(entry));
  const own = into.sandbox.freeName(folder, `.remote-${hash('sha256', remote.url).slice(0, 16)}`);
  const name = posix.join(own, posix.basename(remote.url).replace(/^\.*$/, 'file'));
  const path = posix.join(folder, name);
  into.sandbox.place(path, openRootedReader(fetched.root).file(fetched.path), {
    name: fetched.name,
    at: placeOf(entry),
  });
  noteCopied(path, entry, into);
  return name;
}

/** Ignores unreadable paths, since a string may only look like a path. Kustomize requests the files that it really needs again. */
function quietly<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch (error) {
    if (error instanceof EngineError && error.code === 'INPUT_UNREADABLE') return undefined;
    throw error;
  }
}

/**
 * Adds a file or folder that Kustomize requested. If it requests a known folder again, all files of that folder are added. A path that is
 * missing or has nothing more to give is marked `absent`, so that Kustomize stops asking for it.
 */
export function supply(wanted: string, into: Collection): void {
  const { sandbox } = into;
  const kind = sandbox.kindOf(wanted);
  const isKnown = into.folders.has(wanted);
  if (kind === 'file') sandbox.take(wanted);
  else if (kind === undefined || (isKnown && sandbox.takeAll(wanted) === 0)) sandbox.absent.add(wanted);
  else if (!isKnown) collect(wanted, into, { namespace: '' });
}
