// SPDX-License-Identifier: Apache-2.0
// Downloads charts and Flux's artifacts from OCI registries.
// @see https://fluxcd.io/flux/components/source/ocirepositories/
import type { OciCollection } from '../../../attest/oci/collection.ts';
import { openCollection, parseOciReference } from '../../../attest/oci/index.ts';
import type { OciManifest } from '../../../attest/oci/manifest.ts';
import { orUndefined } from '../../../base/error.ts';
import { isLoopback } from '../../../base/proxy.ts';
import { ARCHIVE_LIMITS, readArchive } from '../../../engine/archive/index.ts';
import type { RemotePin } from '../../../engine/policy/release/index.ts';
import { compileRe2 } from '../../../engine/re2.ts';
import type { RemoteArtifact } from '../../../engine/render/remote.ts';
import { exactVersion } from '../pins.ts';
import { type Access, type Download, failed, MovedError } from './access.ts';
import { registryLogins } from './helm.ts';
import { chooseVersion, isVersionTag } from './versions.ts';
import { MAX_BYTES } from './web.ts';

const CHART_LAYER = 'application/vnd.cncf.helm.chart.content.v1.tar+gzip';
/** The type that Helm wrote before 3.7. */
const OLD_CHART_LAYER = 'application/tar+gzip';

/** A repository of a registry. */
interface Place {
  readonly url: string;
  readonly collection: OciCollection;
}

function openPlace(url: string, { rules, host }: Access): Place {
  // The message for a malformed reference quotes it.
  if (/^[^/]*\/\/[^/]*@/.test(url))
    throw failed('its address must not have a password', 'log in with helm registry login or docker login');
  const reference = parseOciReference(url);
  const plainHttp = rules.plainHttp && isLoopback(new URL(`http://${reference.registry}`));
  const access = { ...rules, plainHttp, credentials: registryLogins(host) };
  return { url, collection: openCollection(reference, () => access) };
}

/** A tag cannot have a `+`, so Helm writes `_` instead. */
const manifestOf = ({ url, collection }: Place, name: string): Promise<OciManifest> =>
  collection.manifest(
    parseOciReference(name.startsWith('sha256:') ? `${url}@${name}` : `${url}:${name.replaceAll('+', '_')}`),
  );

/** The pinned manifest. If the registry no longer has it, the tag tells whether the content was replaced. */
async function pinnedManifest(place: Place, revision: string, tag: string | undefined): Promise<OciManifest> {
  try {
    return await manifestOf(place, revision);
  } catch (error) {
    const now = tag === undefined ? undefined : await manifestOf(place, tag).catch(() => undefined);
    if (now === undefined) throw error;
    if (now.digest === revision) return now;
    throw new MovedError(now.digest, revision);
  }
}

async function chooseTag({ collection }: Place, range: string, filter?: string): Promise<string> {
  const tags = await collection.tags();
  if (tags === undefined) throw failed('the registry has no such repository');
  const pattern = orUndefined(() => compileRe2(filter ?? ''));
  if (pattern === undefined) throw failed('its semverFilter must be a regular expression');
  const versions = tags
    .filter((tag) => pattern.matcher(tag).find())
    .map((tag) => (isVersionTag(tag.replace('_', '+')) ? tag.replace('_', '+') : tag));
  return chooseVersion(
    versions.filter((version) => version === range || isVersionTag(version)),
    range,
  );
}

/** Resolves a request unless it is pinned, and reads the manifest. `choose` gives the tag. */
async function resolve(
  place: Place,
  { digest, choose }: { digest: string | undefined; choose: () => Promise<string> | string },
  pin: RemotePin | undefined,
): Promise<Omit<Download, 'content'> & { readonly layers: OciManifest['layers'] }> {
  const version = digest ? undefined : (pin?.version ?? (await choose()));
  const manifest =
    !digest && pin?.revision !== undefined
      ? await pinnedManifest(place, pin.revision, version)
      : await manifestOf(place, digest || (version ?? ''));
  return {
    ...(version === undefined ? {} : { version }),
    revision: manifest.digest,
    layers: manifest.layers,
  };
}

/** Downloads the chart at `oci://host/path/name`. `range` may end with the digest of a manifest. */
export async function downloadOciChart(
  url: string,
  range: string,
  pin: RemotePin | undefined,
  access: Access,
): Promise<Download<Uint8Array>> {
  const place = openPlace(url, access);
  const digest = /(?:^|@)(sha256:.*)$/.exec(range)?.[1];
  const choose = (): Promise<string> | string => exactVersion(range) ?? chooseTag(place, range);
  const { layers, ...resolved } = await resolve(place, { digest, choose }, pin);
  const layer = layers.find(({ mediaType }) => mediaType === CHART_LAYER || mediaType === OLD_CHART_LAYER);
  if (layer === undefined) throw failed('the artifact must be a Helm chart');
  return { ...resolved, content: await place.collection.blob(layer.digest, MAX_BYTES) };
}

/** Downloads one layer of an artifact. A chart stays an archive, and any other layer is unpacked. */
export async function downloadArtifact(
  { url, digest, semver, semverFilter, tag, mediaType }: RemoteArtifact,
  pin: RemotePin | undefined,
  access: Access,
): Promise<Download> {
  const place = openPlace(url.replace(/\/+$/, ''), access);
  const choose = (): Promise<string> | string =>
    semver ? chooseTag(place, semver, semverFilter) : tag || 'latest';
  const { layers, ...resolved } = await resolve(place, { digest, choose }, pin);
  const layer =
    layers.find((each) => each.mediaType === (mediaType || CHART_LAYER)) ??
    (mediaType ? undefined : layers[0]);
  if (layer === undefined) throw failed(`the artifact has no layer of the type ${JSON.stringify(mediaType)}`);
  const bytes = await place.collection.blob(layer.digest, MAX_BYTES);
  if (layer.mediaType === CHART_LAYER) return { ...resolved, content: bytes };
  return { ...resolved, content: readArchive(bytes, url, { ...ARCHIVE_LIMITS, maxEntries: 100_000 }) };
}
