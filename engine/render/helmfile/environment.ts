// SPDX-License-Identifier: Apache-2.0
// Reads the values that the templates of a helmfile see: those of its environment, of its top-level `values`, and of its parent.
import { resolve } from 'node:path';
import { EngineError } from '../../error.ts';
import {
  filesOf,
  type HelmfileContext,
  isAddress,
  isOptional,
  missingFile,
  pathOf,
  readPassage,
} from './context.ts';
import { type Entry, listAt, mapScalars, merge, readEntry, textAt, without, withText } from './entry.ts';
import { type Gap, SECRET_MARKER, secretsGap } from './gaps.ts';
import { placesIn } from './lines.ts';
import { readRemote } from './remote.ts';
import { readRendered, type Scope } from './templates.ts';

/** Values, with the reasons why any of them may be wrong or missing. */
export interface StateValues {
  readonly values: Entry;
  readonly gaps: readonly Gap[];
}

/** Lays the `values` of an entry, which are maps and files, on `base`. A file that is a template sees the values before it. */
export async function withValuesOf(
  holder: Entry | undefined,
  base: Entry,
  { scope, folder }: { readonly scope: Scope; readonly folder: string },
  context: HelmfileContext,
): Promise<StateValues> {
  let values = base;
  const gaps: Gap[] = [];
  for (const item of listAt(holder, 'values')) {
    if (item.fields !== undefined) values = merge(values, item, 'replace');
    if (item.text === undefined) continue;
    if (isAddress(item.text)) {
      const remote = readRemote(item, context);
      if (remote.fields !== undefined) values = merge(values, remote, 'replace');
      continue;
    }
    const files = filesOf(item, folder, context);
    if (
      files.length === 0 &&
      !isOptional(textAt(holder, 'missingFileHandler'), pathOf(item, folder), context)
    )
      gaps.push(missingFile(item, context));
    for (const file of files) {
      if (file.endsWith('.hcl')) {
        gaps.push({ reason: 'values in HCL are not read', location: item.at() });
        continue;
      }
      const seen = { ...scope, values: merge(scope.values, values, 'replace') };
      const read = await readRendered(readPassage(file, item, context), seen, context);
      if (read.entry.fields !== undefined) values = merge(values, read.entry, 'replace');
      gaps.push(...read.gaps);
    }
  }
  return { values, gaps };
}

/** Adds the `secrets` of an environment. SOPS leaves the keys of a file readable, so each of them gets a marker. */
export function withSecretsOf(
  environment: Entry | undefined,
  base: Entry,
  folder: string,
  context: HelmfileContext,
): StateValues {
  let values = base;
  const gaps: Gap[] = [];
  for (const item of listAt(environment, 'secrets')) {
    context.markers.set(SECRET_MARKER, secretsGap(item.at()));
    const found = filesOf(item, folder, context)
      .map((file) => keysOf(file, item, context))
      .map((keys) => keys && mapScalars(keys, (scalar) => withText(scalar, SECRET_MARKER)));
    if (found.length === 0 || found.includes(undefined)) gaps.push(secretsGap(item.at()));
    for (const keys of found) values = keys === undefined ? values : merge(values, keys, 'replace');
  }
  return { values, gaps };
}

/** The content of a file of `secrets`, as it is written. Undefined for a file that is encrypted as a whole. */
export function keysOf(file: string, item: Entry, context: HelmfileContext): Entry | undefined {
  context.used.add(resolve(file));
  try {
    const passage = readPassage(file, item, context);
    const entry = readEntry(passage.text, placesIn(passage), context.yaml);
    return entry.fields && without(entry, ['sops']);
  } catch (error) {
    if (error instanceof EngineError && /^(?:RENDER|INPUT)_/.test(error.code)) return undefined;
    throw error;
  }
}
