// SPDX-License-Identifier: Apache-2.0
// Lists the tags of an OCI repository and reads its blobs. A server polls a repository this way for change bundles and signed statements.

import { at } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { AttestError } from '../error.ts';
import { DOCKER_MANIFEST_TYPE, digestOf, expectStatus, MANIFEST_TYPE, type OciManifest } from './manifest.ts';
import { manifestIn, PULL_LIMITS } from './pull.ts';
import type { OciReference } from './reference.ts';
import { type OciRepository, openRepository, type ReadOptions, type ResponsePage } from './repository.ts';
import type { RegistryAccess } from './session.ts';

/** A repository that is read again and again. All methods reject with {AttestError} REGISTRY_… */
export interface OciCollection {
  /** All tags. Undefined if the registry does not know the repository. */
  tags(): Promise<readonly string[] | undefined>;
  /** The manifest that a reference to this repository names. */
  manifest(reference: OciReference): Promise<OciManifest>;
  /** The bytes of a blob, after they were compared with the digest. */
  blob(digest: string, maxBytes: number): Promise<Uint8Array>;
}

/** Amazon ECR refuses larger pages. */
const PAGE = 1000;
const MAX_PAGES = 1000;
const LISTING = { maxBytes: 16 * 1024 * 1024, timeoutMs: PULL_LIMITS.timeoutMs } as const;

/** Opens a collection without sending anything yet. `access` is called again after a failure, because credentials may be replaced. */
export function openCollection(reference: OciReference, access: () => RegistryAccess): OciCollection {
  const name = `oci://${reference.registry}/${reference.repository}`;
  const list = renewing(() => openRepository(reference, withoutOpenMirrors(access())));
  const read = renewing(() => openRepository(reference, access()));
  return {
    async tags() {
      let page: ResponsePage | undefined = await list(`tags/list?n=${PAGE}`, LISTING);
      if (page.response.status === 404) return undefined;
      const pages: (readonly string[])[] = [];
      for (; page !== undefined; page = await page.next?.()) {
        expectStatus(page.response, 200, `list ${name}`);
        if (pages.push(tagsIn(page.response.body, name)) > MAX_PAGES)
          throw new AttestError('REGISTRY_CONTENT', `${name} has more than ${MAX_PAGES} pages of tags`);
      }
      return pages.flat();
    },
    async manifest(wanted) {
      // A mirror may have an old manifest for a tag, as it may have an old list.
      const get = wanted.digest === undefined ? list : read;
      const { response } = await get(`manifests/${wanted.digest ?? wanted.tag}`, {
        accept: `${MANIFEST_TYPE}, ${DOCKER_MANIFEST_TYPE}`,
        maxBytes: PULL_LIMITS.manifestBytes,
        timeoutMs: PULL_LIMITS.bundleTimeoutMs,
      });
      return manifestIn(response, wanted);
    },
    async blob(digest, maxBytes) {
      const isWanted = ({ body }: ResponsePage['response']): boolean => digestOf(body) === digest;
      const wanted = { maxBytes, timeoutMs: PULL_LIMITS.bundleTimeoutMs, isWanted };
      const { response } = await read(`blobs/${digest}`, wanted);
      if (response.status === 404) throw new AttestError('REGISTRY_CONTENT', `${name} has no blob ${digest}`);
      expectStatus(response, 200, `read a blob of ${name}`);
      if (isWanted(response)) return response.body;
      throw new AttestError('REGISTRY_CONTENT', `the content of blob ${digest} has another digest`);
    },
  };
}

/** A mirror may cache an old list of tags. So mirrors are used for the list only if the registry itself is off limits (`isClosed`). */
const withoutOpenMirrors = (access: RegistryAccess): RegistryAccess => ({
  ...access,
  mirrors: new Map([...(access.mirrors ?? [])].filter(([, { isClosed }]) => isClosed)),
});

/** Makes a function that reads from a repository and reuses its login. After a 401 or 403, it opens the repository anew and reads again. */
function renewing(open: () => OciRepository): (path: string, wanted: ReadOptions) => Promise<ResponsePage> {
  let working: OciRepository | undefined;
  const isRefused = ({ response: { status } }: ResponsePage): boolean => status === 401 || status === 403;
  async function attempt(
    repository: OciRepository,
    path: string,
    wanted: ReadOptions,
  ): Promise<ResponsePage> {
    try {
      const read = await repository.get(path, wanted);
      working = isRefused(read) ? undefined : repository;
      return read;
    } catch (error) {
      working = undefined;
      throw error;
    }
  }
  return async (path, wanted) => {
    const read = working && (await attempt(working, path, wanted));
    return read === undefined || isRefused(read) ? attempt(open(), path, wanted) : read;
  };
}

/** @see https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md#listing-tags */
function tagsIn(body: Uint8Array, name: string): readonly string[] {
  const tags = at(parseStrict(body)?.value, 'tags');
  // A repository whose tags were all deleted lists null.
  if (tags === null) return [];
  if (Array.isArray(tags)) return tags.filter((tag) => typeof tag === 'string');
  throw new AttestError('REGISTRY_CONTENT', `the answer of ${name} must be a list of tags`);
}
