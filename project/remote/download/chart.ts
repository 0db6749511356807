// SPDX-License-Identifier: Apache-2.0
// Downloads a chart from a Helm repository, or hands it to the registry client.
// @see https://helm.sh/docs/topics/chart_repository/
import { digestOf } from '../../../attest/oci/manifest.ts';
import { MIB } from '../../../base/units.ts';
import type { RemotePin } from '../../../engine/policy/release/index.ts';
import type { RemoteChart } from '../../../engine/render/remote.ts';
import { keyOf } from '../pins.ts';
import { type Access, type Download, failed } from './access.ts';
import { findInIndex, type IndexEntry } from './chart_index.ts';
import { repositoryAddress, repositoryOptions } from './helm.ts';
import { downloadOciChart } from './registry.ts';
import { readAddress, type WebOptions, webAddress } from './web.ts';

const INDEX_BYTES = 256 * MIB;

export async function downloadChart(
  remote: RemoteChart,
  pin: RemotePin | undefined,
  access: Access,
): Promise<Download> {
  const { repository, name, version: range } = remote;
  const address = repositoryAddress(repository, access.host).replace(/\/+$/, '');
  if (address.startsWith('oci://')) return downloadOciChart(`${address}/${name}`, range, pin, access);
  const url = webAddress(address);
  url.pathname = url.pathname.replace(/\/*$/, '/');
  const options = repositoryOptions(url, access);
  const entry = findInIndex(await indexOf(url, options, access), name, pin?.version ?? range);
  const { version } = entry;
  if (entry.url.startsWith('oci://')) {
    // The digest in such an index is that of the archive, or that of the manifest.
    const [, place = '', tag = version] = /^(.*\/[^/:@]+)(?:[:@](.*))?$/.exec(entry.url) ?? [];
    const pulled = await downloadOciChart(place, tag, pin, access);
    if (pin === undefined) verify(remote, entry, [digestOf(pulled.content), pulled.revision]);
    return { ...pulled, version };
  }
  const archive = webAddress(entry.url, url.href);
  if (archive.origin === url.origin) archive.search ||= url.search;
  const content = await readAddress(archive, options);
  if (pin === undefined) verify(remote, entry, [digestOf(content)]);
  if (content[0] !== 0x1f || content[1] !== 0x8b) throw failed('the download must be a packed chart');
  return { version, content };
}

function indexOf(repository: URL, options: WebOptions, { indexes }: Access): Promise<string> {
  const url = new URL(`index.yaml${repository.search}`, repository);
  const index =
    indexes.get(url.href) ??
    readAddress(url, { ...options, maxBytes: INDEX_BYTES, isText: true }).then((bytes) => bytes.toString());
  indexes.set(url.href, index);
  return index;
}

/** Compares a download with the index. A pinned chart is compared with its pin instead, which is the way around a stale index. */
function verify(
  remote: RemoteChart,
  { version, digest: stated }: IndexEntry,
  found: readonly (string | undefined)[],
): void {
  if (stated === undefined || found.includes(`sha256:${stated}`)) return;
  const pin = `${JSON.stringify(keyOf(remote))}: ${JSON.stringify({ version, digest: found[0] })}`;
  throw failed(
    `its archive has the digest ${found[0]}, but the index states ${JSON.stringify(stated)}`,
    `if the owner of the repository confirms this archive, add it to "remotes" in countersign.lock: ${pin}`,
  );
}
