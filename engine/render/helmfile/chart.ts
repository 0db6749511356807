// SPDX-License-Identifier: Apache-2.0
// Finds the chart of a release: a folder of the repository, or the fetched copy of a chart in a Helm repository, a registry or Git.
import { dirname, join } from 'node:path';
import type { AddedChart } from '../source.ts';
import { type Address, addressIn, type ChartPlace, fetchedAt, refuseUnknown } from './address.ts';
import { filesOf, type HelmfileContext, isAddress, kindAt, pathOf, readPassage } from './context.ts';
import { type Entry, field, flagAt, listAt, readEntry, refusal, textAt, withText } from './entry.ts';
import { GapError } from './gaps.ts';
import { placesIn } from './lines.ts';
import type { Release } from './releases.ts';

/**
 * @throws {EngineError} RENDER_SOURCE | INPUT_UNREADABLE, and the errors of `find`
 * @throws {GapError} if the address is not known
 */
export function chartOf(release: Release, file: string, context: HelmfileContext): ChartPlace {
  const { entry, state } = release;
  const chart = field(entry, 'chart') ?? field(entry, 'directory');
  if (!chart?.text) throw refusal('the release has no "chart"', entry.at());
  refuseUnknown(chart.text, chart, context);
  const path = pathOf(chart, state.folder);
  if (!isAddress(chart.text) && kindAt(path, chart, context) !== undefined)
    return { path, root: context.root };
  return fetchedAt(remoteOf(chart, release, file, context), chart, context);
}

/** The charts of a release's `dependencies`. Each remote is asked for before one fails. Rejects as {@link chartOf} throws */
export const addedTo = (
  release: Release,
  file: string,
  context: HelmfileContext,
): Promise<readonly AddedChart[]> =>
  Promise.all(
    listAt(release.entry, 'dependencies').map(async (entry) => {
      const alias = textAt(entry, 'alias');
      return { ...chartOf({ ...release, entry }, file, context), ...(alias && { alias }) };
    }),
  );

function remoteOf(chart: Entry, { entry, state }: Release, file: string, context: HelmfileContext): Address {
  const { text = '' } = chart;
  const version = textAt(entry, 'version') ?? '';
  if (text.startsWith('oci://')) return inRegistry(text, version);
  if (isAddress(text)) return addressIn(chart);
  const [alias = '', ...rest] = text.split('/');
  const name = rest.join('/');
  const repository = [...state.repositories, ...listAt(state.spec, 'repositories')].findLast(
    (one) => textAt(one, 'name') === alias,
  );
  const url = textAt(repository, 'url');
  if (url === undefined || name === '') {
    if (rest.length !== 1 || alias.startsWith('.') || alias === '')
      throw refusal(`there is no chart ${JSON.stringify(text)}`, chart.at(), 'correct the path');
    throw new GapError({
      reason: `${JSON.stringify(text)} is neither a folder nor in a listed repository`,
      remedy: 'list its repository under "repositories"',
      location: chart.at(),
    });
  }
  if (url.startsWith('git+')) {
    const { remote, below = '' } = addressIn(withText(chart, url));
    return { remote, below: join(below, name) };
  }
  const locked =
    lockedVersion({ file, name, url }, field(state.spec, 'lockFilePath') ?? chart, context) ?? '';
  // An exact version stays, since helmfile refuses a lock that contradicts it.
  const wanted = /^v?\d+\.\d+\.\d+\S*$/.test(version) ? version : locked || version;
  if (flagAt(repository, 'oci') || url.startsWith('oci://'))
    return inRegistry(`oci://${url.replace(/^oci:\/\//, '').replace(/\/+$/, '')}/${name}`, wanted);
  return { remote: { kind: 'chart', repository: url, name, version: wanted } };
}

/** The version in the file that `helmfile deps` writes. `entry` is `lockFilePath`, if that names the file. */
function lockedVersion(
  { file, name, url }: { readonly file: string; readonly name: string; readonly url: string },
  entry: Entry,
  context: HelmfileContext,
): string | undefined {
  const usual = withText(
    entry,
    file.slice(file.lastIndexOf('/') + 1).replace(/\.ya?ml(?:\.gotmpl)?$|\.gotmpl$/, '.lock'),
  );
  const [path] = filesOf(entry.text?.endsWith('.lock') ? entry : usual, dirname(file), context);
  if (!path?.endsWith('.lock')) return undefined;
  const passage = readPassage(path, entry, context);
  const pins = listAt(readEntry(passage.text, placesIn(passage), context.yaml), 'dependencies');
  return textAt(
    pins.find((one) => textAt(one, 'name') === name && textAt(one, 'repository')?.endsWith(url)),
    'version',
  );
}

function inRegistry(address: string, version: string): Address {
  const [, repository = '', name = '', tag, digest] =
    /^(.*)\/([^/:@]*)(?::([^/@]*))?(?:@([^/]*))?$/.exec(address) ?? [];
  const pinned = digest ?? version.split('@')[1];
  return pinned === undefined
    ? { remote: { kind: 'chart', repository, name, version: tag ?? version } }
    : { remote: { kind: 'artifact', url: `${repository}/${name}`, digest: pinned } };
}
