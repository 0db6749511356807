// SPDX-License-Identifier: Apache-2.0
// Finds a chart in the `index.yaml` of a Helm repository. Parsing a large index takes many seconds. So the versions are found by their
// indentation, and only the chosen one is parsed. An index in any other layout is parsed as a whole.
import { orUndefined } from '../../../base/error.ts';
import { at, isRecord, listAt, textAt, textsAt } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { npmYaml } from '../../../engine/manifest/npm_yaml.ts';
import { failed } from './access.ts';
import { chooseVersion } from './versions.ts';

/** One version of a chart. */
export interface IndexEntry {
  readonly version: string;
  readonly url: string;
  /** SHA-256 of the archive in hexadecimal, if the index states it. */
  readonly digest: string | undefined;
}

/** Parses YAML with every scalar as text, so that the version `1.10` stays as it is written. */
export const parseTexts = (text: string): unknown =>
  npmYaml().parse(text, { schema: 'failsafe', uniqueKeys: false, merge: true, logLevel: 'error' });

/** The newest version of a chart in a range. @throws {EngineError} RENDER_FETCH */
export function findInIndex(index: string, name: string, range: string): IndexEntry {
  const entry = byIndentation(index, name, range) ?? byParsing(index, name, range);
  const [url] = textsAt(entry, 'urls');
  const version = textAt(entry, 'version') ?? '';
  if (url === undefined || !/^[\w.+-]{1,256}$/.test(version))
    throw failed(`the index has no usable entry for the version ${JSON.stringify(version)}`);
  return {
    version,
    url,
    digest: textAt(entry, 'digest')
      ?.replace(/^sha256:/, '')
      .toLowerCase(),
  };
}

const noChart = (name: string): Error =>
  failed(`the repository has no chart ${JSON.stringify(name)}`, 'check the name of the chart');

/** Undefined if the index does not have the layout that Helm writes. */
function byIndentation(index: string, name: string, range: string): unknown {
  const head = /^entries:\r?\n(?=( +)[\w"'])/m.exec(index);
  if (head === null || !/^[\w.-]+$/.test(name)) return undefined;
  const [, indent] = head;
  const rest = index.slice(head.index);
  const key = new RegExp(`\\n${indent}(["']?)${name.replaceAll('.', '\\.')}\\1:\\r?\\n(?=( +)- )`).exec(rest);
  if (key === null && !rest.includes(name)) throw noChart(name);
  if (key === null) return undefined;
  const [start, , dash] = key;
  const below = rest.slice(key.index + start.length - 1);
  const end = below.search(new RegExp(`\\n(?!${dash}[- ]| *[#\\r\\n])`));
  const items = (end < 0 ? below : below.slice(0, end)).split(`\n${dash}- `).slice(1);
  const line = new RegExp(`(?:^|\\n${dash}  )version: +(["']?)([\\w.+-]+)\\1\\r?(?:\\n|$)`);
  const versions = items.flatMap((item) => line.exec(item)?.[2] ?? []);
  if (versions.length !== items.length) return undefined;
  const chosen = items[versions.indexOf(chooseVersion(versions, range))];
  return orUndefined(() => parseTexts(`${dash}  ${chosen}`));
}

function byParsing(index: string, name: string, range: string): unknown {
  const whole = orUndefined(() => parseJson(index)) ?? orUndefined(() => parseTexts(index));
  if (!isRecord(at(whole, 'entries')))
    throw failed(
      'its index.yaml must be the index of a Helm repository',
      'check the address of the repository',
    );
  const entries = listAt(whole, 'entries', name);
  if (entries.length === 0) throw noChart(name);
  const versions = entries.map((entry) => textAt(entry, 'version') ?? '');
  return entries[versions.indexOf(chooseVersion(versions, range))];
}
