// SPDX-License-Identifier: Apache-2.0
// Downloads an artefact, such as a policy bundle, from an OCI registry. Every manifest and layer is compared with its digest.

import { MIB } from '../../base/units.ts';
import {
  type Descriptor,
  DOCKER_MANIFEST_TYPE,
  digestOf,
  expectStatus,
  MANIFEST_TYPE,
  type OciManifest,
  readOciManifest,
  unusableContent,
} from './manifest.ts';
import type { OciReference } from './reference.ts';
import { openSession, type RegistryAccess, type RegistryResponse, type RegistrySession } from './session.ts';

/** One layer of an artefact, whose bytes match its digest. */
export interface Layer {
  readonly mediaType: string;
  readonly digest: string;
  /** The file name from the annotation `org.opencontainers.image.title`. */
  readonly title?: string;
  readonly bytes: Uint8Array;
}

/** An artefact that was pulled. */
export interface Artefact {
  /** The digest of the manifest, computed from the bytes that were read. */
  readonly digest: string;
  readonly layers: readonly Layer[];
}

export const BUNDLE_LAYER = 'application/vnd.oci.image.layer.v1.tar+gzip';

/** The limits for one artefact. */
export const PULL_LIMITS = {
  manifestBytes: 4 * MIB,
  layerBytes: 16 * MIB,
  bundleBytes: 64 * MIB,
  layers: 1_024,
  timeoutMs: 10_000,
  bundleTimeoutMs: 60_000,
} as const;

/**
 * Pulls an artefact: its manifest, then its layers. Each is compared with its digest, and other bytes are an error.
 * @param wanted receives the media types of all layers, and returns the test that selects the layers to fetch
 * @throws {AttestError} REGISTRY_…
 */
export async function pullArtefact(
  reference: OciReference,
  access: RegistryAccess,
  wanted: (mediaTypes: readonly string[]) => (mediaType: string) => boolean,
): Promise<Artefact> {
  const session = openSession(reference, 'pull', access);
  const { digest, layers } = await pullManifest(session, reference);
  const isWanted = wanted(layers.map(({ mediaType }) => mediaType));
  const chosen = layers.filter(({ mediaType }) => isWanted(mediaType));
  const total = chosen.reduce((sum, { size }) => sum + size, 0);
  if (total > PULL_LIMITS.bundleBytes + PULL_LIMITS.layerBytes)
    throw unusableContent(reference.name, `its layers have ${total} bytes, which is too much`);
  const pulled: Layer[] = [];
  for (const layer of chosen) pulled.push(await pullLayer(session, layer, reference));
  return { digest, layers: pulled };
}

const malformed = (reference: OciReference): never => {
  throw unusableContent(reference.name, 'its manifest is not an OCI image manifest with layers');
};

async function pullManifest(session: RegistrySession, reference: OciReference): Promise<OciManifest> {
  const response = await session.request({
    method: 'GET',
    url: session.url(`manifests/${reference.digest ?? reference.tag ?? 'latest'}`),
    headers: { accept: `${MANIFEST_TYPE}, ${DOCKER_MANIFEST_TYPE}` },
    maxBytes: PULL_LIMITS.manifestBytes,
    timeoutMs: PULL_LIMITS.timeoutMs,
  });
  return manifestIn(response, reference);
}

/** Reads the manifest in a response, and compares it with the digest of the reference. @throws {AttestError} REGISTRY_… */
export function manifestIn(response: RegistryResponse, reference: OciReference): OciManifest {
  expectStatus(response, 200, `read ${reference.name}`);
  const digest = digestOf(response.body);
  const stated = response.headers['docker-content-digest'];
  if (reference.digest !== undefined && reference.digest !== digest)
    throw unusableContent(
      reference.name,
      `its manifest has the digest ${digest} instead of ${reference.digest}`,
    );
  if (stated !== undefined && stated !== digest)
    throw unusableContent(reference.name, 'the digest that the registry states is not that of its manifest');
  const manifest = readOciManifest(response.body, PULL_LIMITS.layers) ?? malformed(reference);
  return manifest.layers.length === 0 ? malformed(reference) : manifest;
}

async function pullLayer(
  session: RegistrySession,
  layer: Descriptor,
  reference: OciReference,
): Promise<Layer> {
  const isBundle = layer.mediaType === BUNDLE_LAYER;
  const maxBytes = isBundle ? PULL_LIMITS.bundleBytes : PULL_LIMITS.layerBytes;
  if (layer.size > maxBytes)
    throw unusableContent(
      reference.name,
      `a layer has ${layer.size} bytes, but at most ${maxBytes} are allowed`,
    );
  const response = await session.request({
    method: 'GET',
    url: session.url(`blobs/${layer.digest}`),
    maxBytes: layer.size,
    timeoutMs: isBundle ? PULL_LIMITS.bundleTimeoutMs : PULL_LIMITS.timeoutMs,
  });
  expectStatus(response, 200, `read a layer of ${reference.name}`);
  if (response.body.length !== layer.size || digestOf(response.body) !== layer.digest)
    throw unusableContent(reference.name, `the content of layer ${layer.digest} has another digest or size`);
  const { mediaType, digest, annotations } = layer;
  const title = annotations['org.opencontainers.image.title'];
  return { mediaType, digest, bytes: response.body, ...(title === undefined ? {} : { title }) };
}
