// SPDX-License-Identifier: Apache-2.0
// Answers requests for remotes from the lock file and the cache, notes what is missing, and pins what was downloaded.
import { lstatSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { Failure } from '../../base/error.ts';
import { EngineError, type Location } from '../../engine/error.ts';
import type { RemotePin } from '../../engine/policy/release/index.ts';
import {
  addressOf,
  type Fetched,
  type FindRemote,
  notFetched,
  type Remote,
} from '../../engine/render/remote.ts';
import { loadLock, saveLock } from '../bundles/lock.ts';
import type { RegistrySettings } from '../bundles/registry.ts';
import { cached, remoteCache } from './cache.ts';
import { isMoving, keyOf, movingWarnings, nameOf } from './pins.ts';

/**
 * The settings of the registry client, which `BundleSettings` has too, and the rules for the lock file. A private host must be in the
 * Project's `registries`, or in `privateHosts`: add the host of an address from the command line there. `plainHttp` applies only to
 * registries on this machine.
 */
export interface RemoteOptions extends RegistrySettings {
  /** The path of `countersign.lock`. */
  readonly lock: string;
  /** If true, only pinned remotes are used, and the lock file is never written. */
  readonly isSigned?: boolean;
  /** If true, ranges and moving refs are resolved again. */
  readonly update?: boolean;
}

/** The remotes of one run. */
export interface Remotes {
  /** Also throws LOCK_SHAPE, if the lock file is malformed. */
  readonly find: FindRemote;
  /** The remotes that were asked for, are not in the cache, and have not been tried yet. */
  missing(): readonly Remote[];
  /** Downloads all of `missing()`, in parallel. A failure is kept, and `find` throws it. */
  download(onProgress: (done: number, total: number, name: string) => void): Promise<void>;
  /** Warns of a network that does not answer, and of the ranges and moving refs among the remotes that were found. */
  warnings(): readonly string[];
  /**
   * Writes the new pins, unless nothing has changed. A changed pin counts as added. `prune` removes the pins that nobody asked for.
   * @throws {EngineError} LOCK_SHAPE
   */
  saveLock(how: { readonly prune: boolean }): { added: number; removed: number };
}

/** A remote that was asked for. It is missing while it has neither `fetched` nor `failure`. */
interface Request {
  readonly remote: Remote;
  /** The entry of the lock file, or the result of the download. */
  pin: RemotePin | undefined;
  /** Whether `pin` is to be replaced. */
  readonly isOutdated: boolean;
  fetched?: Fetched | undefined;
  failure?: Failure<'RENDER_REMOTE' | 'RENDER_FETCH' | 'RENDER_DIGEST'>;
}

/** Opens the remotes of a repository. Nothing is read until the first one is asked for. */
export function openRemotes(options: RemoteOptions): Remotes {
  const { lock, isSigned = false, update = false } = options;
  const cache = remoteCache(options.host);
  const requests = new Map<string, Request>();
  const ofNetwork: string[] = [];
  let pins: ReadonlyMap<string, RemotePin> | undefined;
  let downloader: import('./download/all.ts').Downloader | undefined;

  function copyOf(remote: Remote, pin: RemotePin): Fetched | undefined {
    const copy = cache === undefined ? undefined : cached(cache, remote, pin);
    return copy && { ...copy, name: nameOf(remote, pin) };
  }

  function firstRequest(remote: Remote): Request {
    pins ??= loadLock(lock).remotes ?? new Map();
    const pin = pins.get(keyOf(remote));
    if (pin === undefined)
      return { remote, pin, isOutdated: false, ...(isSigned ? { failure: notPinned(remote) } : {}) };
    const isOutdated = update && !isSigned && isMoving(remote, pin);
    return { remote, pin, isOutdated, fetched: isOutdated ? undefined : copyOf(remote, pin) };
  }

  const open = (): readonly Request[] =>
    [...requests.values()].filter(({ fetched, failure }) => fetched === undefined && failure === undefined);

  return {
    find(remote, at) {
      const request = requests.get(keyOf(remote)) ?? firstRequest(remote);
      requests.set(keyOf(remote), request);
      if (request.fetched !== undefined) return request.fetched;
      // The set of a signed check must not depend on the cache, so a pinned remote is never merely "not checked" there.
      const failure = request.failure ?? (isSigned ? notCached(remote) : undefined);
      throw failure === undefined ? notFetched(remote, at) : errorAt(failure, at);
    },
    missing: () => open().map(({ remote }) => remote),
    async download(onProgress) {
      const wanted = open();
      if (wanted.length === 0) return;
      const { openDownloader } = await import('./download/all.ts');
      const download = downloader ?? openDownloader(options, cache, (text) => ofNetwork.push(text));
      downloader = download;
      const settle = async (request: Request): Promise<void> => {
        const result = await download(request);
        if ('code' in result) request.failure = result;
        else {
          request.pin = result;
          request.fetched = copyOf(request.remote, result);
          if (request.fetched === undefined) request.failure = lost(request.remote);
        }
      };
      // Flux asks for a chart as an artifact, and other tools as a chart. Each has its own pin, but people see one remote.
      const byAddress = Map.groupBy(wanted, ({ remote }) => addressOf(remote));
      let done = 0;
      await Promise.all(
        [...byAddress].map(async ([address, same]) => {
          await Promise.all(same.map(settle));
          onProgress(++done, byAddress.size, address);
        }),
      );
    },
    warnings: () =>
      ofNetwork.concat(
        movingWarnings(
          [...requests.values()].flatMap(({ remote, pin, fetched }) =>
            pin && fetched ? [[remote, pin] as const] : [],
          ),
        ),
      ),
    saveLock: ({ prune }) => (isSigned ? { added: 0, removed: 0 } : savePins(lock, requests, prune)),
  };
}

function savePins(
  file: string,
  requests: ReadonlyMap<string, Request>,
  prune: boolean,
): { added: number; removed: number } {
  // The file is read again, because another process may have written it during the downloads.
  const lock = loadLock(file);
  const before = [...(lock.remotes ?? [])];
  const kept = before.filter(([key]) => !prune || requests.has(key));
  const added = [...requests].flatMap(([key, { pin, fetched }]) =>
    pin && fetched && !isDeepStrictEqual(pin, lock.remotes?.get(key)) ? [[key, pin] as const] : [],
  );
  const counts = { added: added.length, removed: before.length - kept.length };
  if (counts.added + counts.removed === 0) return counts;
  // A checked repository could otherwise choose the file that is written.
  if (lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink())
    throw new EngineError('LOCK_SHAPE', `${JSON.stringify(file)} is a link, and is not written`, {
      hint: 'replace the link with a file',
    });
  saveLock(file, { ...lock, remotes: new Map([...kept, ...added]) });
  return counts;
}

const errorAt = ({ code, message, hint }: NonNullable<Request['failure']>, at?: Location): EngineError =>
  new EngineError(code, message, {
    ...(at === undefined ? {} : { location: at }),
    ...(hint === undefined ? {} : { hint }),
  });

const notPinned = (remote: Remote): Failure<'RENDER_REMOTE'> => ({
  code: 'RENDER_REMOTE',
  message: `${JSON.stringify(addressOf(remote))} is remote, and countersign.lock does not pin it`,
  hint: 'a check that signs uses only pinned content: run countersign fetch, and commit countersign.lock',
});

const notCached = (remote: Remote): Failure<'RENDER_FETCH'> => ({
  code: 'RENDER_FETCH',
  message: `countersign.lock pins ${JSON.stringify(addressOf(remote))}, but the cache does not have it`,
  hint: 'a check that signs needs all pinned content: add --fetch, or run countersign fetch',
});

const lost = (remote: Remote): Failure<'RENDER_FETCH'> => ({
  code: 'RENDER_FETCH',
  message: `the cache does not keep ${JSON.stringify(addressOf(remote))} as it was downloaded`,
  hint: 'name another folder with COUNTERSIGN_CACHE',
});
