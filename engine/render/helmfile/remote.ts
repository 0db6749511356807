// SPDX-License-Identifier: Apache-2.0
// Reads the remote bases and values of a helmfile. Fetched content must not reach the repository, so it has no templates and names no files.
import { openRootedReader } from '../folder.ts';
import { decodeValuesFile } from '../text.ts';
import { addressIn, fetchedAt } from './address.ts';
import type { HelmfileContext } from './context.ts';
import { type Entry, field, listAt, merge, readEntry, refusal, scalarsOf } from './entry.ts';
import { GapError, PIPE } from './gaps.ts';
import { documentsIn } from './lines.ts';

const notRead = (item: Entry, why: string): GapError =>
  new GapError({ reason: `a remote file that it includes ${why}`, remedy: PIPE, location: item.at() });

/**
 * Reads the YAML at the address in `item`. All its entries get the place of `item`.
 * @throws {EngineError} RENDER_SOURCE, and the errors of `find`
 * @throws {GapError} for a template
 */
export function readRemote(item: Entry, context: HelmfileContext): Entry {
  const { path, root, foreign } = fetchedAt(addressIn(item), item, context);
  const [name, reader] = [foreign?.name ?? '', openRootedReader(root)];
  if (reader.kindOf(path) !== 'file')
    throw refusal(`there is no file ${JSON.stringify(name)}`, item.at(), 'correct the address');
  const text = decodeValuesFile(name, reader.file(path));
  if (text.includes('{{')) throw notRead(item, 'has templates');
  const entry = documentsIn({ file: name, line: 1, text })
    .map((part) => readEntry(part.text, item.at, context.yaml))
    .reduce((all, one) => merge(all, one, 'join'));
  // Escapes can hide braces from the search above.
  if (scalarsOf(entry).some(({ scalar }) => scalar.text?.includes('{{')))
    throw notRead(item, 'has templates');
  return entry;
}

const SETTINGS = /^(?:repositories|helmDefaults|commonLabels|kubeVersion|apiVersions|environments|values)$/;

/** Reads a remote base. @throws as {@link readRemote}, also for a base with releases, templates for them, or files */
export function readRemoteBase(item: Entry, context: HelmfileContext): Entry {
  const base = readRemote(item, context);
  const other = [...(base.fields?.keys() ?? [])].find((key) => !SETTINGS.test(key));
  if (other !== undefined) throw notRead(item, `has ${JSON.stringify(other)}`);
  const holders = [base, ...(field(base, 'environments')?.fields?.values() ?? [])];
  const items = holders.flatMap((one) => [...listAt(one, 'values'), ...listAt(one, 'secrets')]);
  if (items.some(({ fields }) => fields === undefined)) throw notRead(item, 'names further files');
  return base;
}
