// SPDX-License-Identifier: Apache-2.0
// Downloads remotes of every kind into the cache, a few at a time, and compares each with its pin.
import { CodedError, codeOf, type Failure, messageOf, whyOf } from '../../../base/error.ts';
import { isLoopback, withProxies } from '../../../base/proxy.ts';
import type { RemotePin } from '../../../engine/policy/release/index.ts';
import { addressOf, type Remote } from '../../../engine/render/remote.ts';
import type { RegistrySettings } from '../../bundles/registry.ts';
import { store } from '../cache.ts';
import { isMoving } from '../pins.ts';
import { type Access, type Download, failed, MovedError, openAccess } from './access.ts';
import { downloadChart } from './chart.ts';
import { downloadRepository } from './git.ts';
import { downloadArtifact } from './registry.ts';
import { unlessSilent } from './silence.ts';
import { downloadFile } from './web.ts';

interface Wanted {
  readonly remote: Remote;
  readonly pin: RemotePin | undefined;
  /** If true, the remote is resolved again. */
  readonly isOutdated: boolean;
}

type DownloadFailure = Failure<'RENDER_FETCH' | 'RENDER_DIGEST'>;

/** Downloads one remote, and returns its pin or the reason for the failure. */
export type Downloader = (wanted: Wanted) => Promise<RemotePin | DownloadFailure>;

const PARALLEL = 8;

/** Makes a downloader. It reads the index of each chart repository once. */
export function openDownloader(
  settings: RegistrySettings,
  cache: string | undefined,
  warn: (text: string) => void,
): Downloader {
  const limited = atMost(PARALLEL);
  const guarded = unlessSilent(warn);
  let access: Access | undefined;

  async function pinned({ remote, pin, isOutdated }: Wanted): Promise<RemotePin> {
    if (cache === undefined) throw failed('there is no folder for the cache', CACHE_HINT);
    access ??= openAccess(settings);
    const { content, ...resolved } = await download(
      remote,
      pin && !isOutdated ? followed(remote, pin) : undefined,
      access,
    );
    const found = { ...resolved, ...store(cache, remote, content) };
    // A range may resolve to another version of a chart, but a version never gets other content.
    const isBound = !isOutdated || (remote.kind === 'chart' && found.version === pin?.version);
    if (pin === undefined || !isBound) return found;
    if (found.digest === pin.digest && found.files === pin.files) return pin;
    throw new MovedError(found.digest ?? found.files, pin.digest ?? pin.files);
  }

  return (wanted) =>
    limited(() =>
      guarded(addressOf(wanted.remote), () => withProxies(settings.host.env, () => pinned(wanted))),
    ).catch((error: unknown) => failureOf(wanted.remote, error));
}

/** The part of a pin that a download follows. An exact version is resolved again, because the cluster gets what it names now. */
function followed(remote: Remote, pin: RemotePin): RemotePin {
  const { version: _version, revision: _revision, ...content } = pin;
  return isMoving(remote, pin) ? pin : content;
}

function download(remote: Remote, pin: RemotePin | undefined, access: Access): Promise<Download> {
  if (remote.kind === 'chart') return downloadChart(remote, pin, access);
  if (remote.kind === 'artifact') return downloadArtifact(remote, pin, access);
  if (remote.kind === 'git') return downloadRepository(remote, pin, access);
  return downloadFile(remote, access);
}

const CACHE_HINT = 'set COUNTERSIGN_CACHE to the absolute path of a writable folder with free space';

function failureOf(remote: Remote, error: unknown): DownloadFailure {
  const name = JSON.stringify(addressOf(remote));
  if (error instanceof MovedError)
    return {
      code: 'RENDER_DIGEST',
      message: `${name} ${error.message}`,
      hint: 'find out why it changed; to accept the new content, remove its entry from countersign.lock and run countersign fetch',
    };
  const failure = (why: string, hint = 'check the address and the version'): DownloadFailure => ({
    code: 'RENDER_FETCH',
    message: `cannot fetch ${name}: ${why}`,
    hint,
  });
  const url = URL.parse(addressOf(remote));
  const isUpgraded = url?.protocol === 'http:' && !isLoopback(url);
  if (isUpgraded && codeOf(error) === 'REGISTRY_UNAVAILABLE')
    return failure(messageOf(error), 'the host must also serve https: http is used only for this machine');
  if (error instanceof CodedError) return failure(error.message, error.hint);
  // The message of any other error may quote a secret, or a path of the cache.
  return /^E[A-Z]+$/.test(codeOf(error))
    ? failure(`it cannot be stored: ${whyOf(error)}`, CACHE_HINT)
    : failure(`its address or its content is malformed (${codeOf(error)})`);
}

/** Returns a function that runs tasks, at most `count` at a time. */
function atMost(count: number): <T>(task: () => Promise<T>) => Promise<T> {
  const waiting: (() => void)[] = [];
  let free = count;
  return async (task) => {
    if (free > 0) free--;
    else await new Promise<void>((start) => waiting.push(start));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free++;
      else next();
    }
  };
}
