// SPDX-License-Identifier: Apache-2.0
// Reads which charts a chart depends on. A lock file that is in step with the list decides their versions.
import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { Location } from '../../error.ts';
import { fieldOf, isObject, type JsonValue, locate, tryReadDocuments } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import type { RenderFile } from '../program.ts';

export interface Dependency {
  readonly name: string;
  /** The name under which the chart has it, and its values. */
  readonly alias: string;
  /** The locked version, or else the version or range of the list. */
  readonly version: string;
  readonly repository: string;
  /** Its position in the list. */
  readonly index: number;
  readonly at: Location;
}

/** The file that lists the dependencies, with its content. */
export interface DependencyList {
  readonly file: RenderFile;
  readonly value: JsonValue;
  readonly dependencies: readonly Dependency[];
}

/** The lists and their lock files. The list of an old chart overrides Chart.yaml. */
const LISTS = [
  ['requirements.yaml', 'requirements.lock'],
  ['Chart.yaml', 'Chart.lock'],
] as const;

/** The dependencies of the chart at `path`, whose files are `parts`. Helm itself reports a list that cannot be read. */
export function listOf(
  parts: readonly RenderFile[],
  path: string,
  yaml: YamlReader,
): DependencyList | undefined {
  for (const [name, lockName] of LISTS) {
    const file = parts.find((part) => part.path === name);
    if (file === undefined) continue;
    const source = { name: join(path, name), bytes: file.bytes };
    const document = tryReadDocuments(source, yaml)?.[0];
    const listed = entriesOf(document?.value);
    if (document === undefined || listed.length === 0) continue;
    const locked = entriesOf(contentOf(parts, lockName, yaml));
    const digest = textOf(contentOf(parts, lockName, yaml), 'digest');
    const dependencies = (digestsOf(listed, locked).includes(digest) ? locked : listed).map(
      (entry, index) => ({
        name: textOf(entry, 'name'),
        alias: textOf(listed[index], 'alias') || textOf(entry, 'name'),
        version: textOf(entry, 'version'),
        repository: textOf(entry, 'repository'),
        index,
        at: locate(source, document, `/dependencies/${index}`),
      }),
    );
    return { file, value: document.value, dependencies };
  }
  return undefined;
}

/** The content of one YAML file of a chart; undefined if it is missing or cannot be read. */
export function contentOf(
  parts: readonly RenderFile[],
  name: string,
  yaml: YamlReader,
): JsonValue | undefined {
  const file = parts.find(({ path }) => path === name);
  return file && tryReadDocuments({ name, bytes: file.bytes }, yaml)?.[0]?.value;
}

export function entriesOf(value: JsonValue | undefined): readonly JsonValue[] {
  const entries = fieldOf(value, 'dependencies');
  return Array.isArray(entries) ? entries : [];
}

/** A field as text. Helm takes a number for a version. */
export function textOf(value: JsonValue | undefined, key: string): string {
  const field = fieldOf(value, key);
  return typeof field === 'string' || typeof field === 'number' ? String(field) : '';
}

/** A repository by the name that it has on somebody's machine. */
const ALIAS = /^(?:@|alias:)/;

/** The digests that Helm 3 and Helm 2 write into a lock file for this list. Helm replaces an alias with its address first. */
function digestsOf(listed: readonly JsonValue[], locked: readonly JsonValue[]): readonly string[] {
  // The digest of Helm 2 does not cover the locked entries.
  const isAlike = listed.every((entry, index) => textOf(entry, 'name') === textOf(locked[index], 'name'));
  if (!isAlike || listed.length !== locked.length) return [];
  const wanted = listed.map((entry, index) => {
    const isAlias = ALIAS.test(textOf(entry, 'repository'));
    return inHelmsForm(entry, isAlias ? locked[index] : entry);
  });
  return [[wanted, locked.map((entry) => inHelmsForm(entry, entry))], { dependencies: wanted }].map(
    (value) => {
      const json = JSON.stringify(value).replaceAll(
        /[<>&]/g,
        (one) => `\\u00${one.charCodeAt(0).toString(16)}`,
      );
      return `sha256:${hash('sha256', json)}`;
    },
  );
}

/** An entry as Go encodes it: with the fields in a fixed order, sorted keys, and without empty fields. */
function inHelmsForm(entry: JsonValue, addressed: JsonValue | undefined): object {
  const list = (key: string): unknown => {
    const items = fieldOf(entry, key);
    return Array.isArray(items) && items.length > 0 ? items.map(sorted) : undefined;
  };
  return {
    name: textOf(entry, 'name'),
    version: textOf(entry, 'version') || undefined,
    repository: textOf(addressed, 'repository'),
    condition: textOf(entry, 'condition') || undefined,
    tags: list('tags'),
    enabled: fieldOf(entry, 'enabled') || undefined,
    'import-values': list('import-values'),
    alias: textOf(entry, 'alias') || undefined,
  };
}

const sorted = (item: JsonValue): JsonValue =>
  isObject(item) ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1))) : item;
