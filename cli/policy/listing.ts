// SPDX-License-Identifier: Apache-2.0
// `policy pull` for a policy bundle on this machine: verifies its signed release, and with `--update` writes the version into the lock file
// (countersign.lock), so that older releases are refused from then on. Nothing is fetched.

import type { Trust } from '../../attest/index.ts';
import { oneLine } from '../../base/escape/log.ts';
import {
  type LockFile,
  type Release,
  withReleases,
  withReturned,
} from '../../engine/policy/release/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { loadLock, memoryFile, saveLock } from '../../project/bundles/lock.ts';
import { openReferences } from '../../project/bundles/open.ts';
import type { BundleSettings } from '../../project/bundles/settings.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';

/** Whether a reference names an archive on this machine. */
export const isArchiveFile = (target: string): boolean =>
  !target.startsWith('oci://') && /\.(?:tar\.gz|tgz)$/i.test(target);

/**
 * The lock file with this release added. A step back to an older release (`--allow-bundle`) is noted under `returned`. `used` has the
 * versions that this machine remembers besides those in the lock file.
 */
export function lockWith(
  lock: LockFile,
  release: Release,
  { state }: Pick<BundleSettings, 'state'>,
): LockFile {
  const used = state === undefined ? new Map() : loadLock(memoryFile(state)).releases;
  const returned = withReturned(lock, release, used);
  return {
    bundles: lock.bundles,
    releases: withReleases(lock.releases, [release]),
    ...(returned.size === 0 ? {} : { returned }),
    ...(lock.remotes === undefined ? {} : { remotes: lock.remotes }),
  };
}

interface ArchiveOptions {
  readonly args: Args;
  readonly io: Io;
  readonly settings: BundleSettings;
  readonly trust: Trust | undefined;
  readonly reader: YamlReader;
}

/**
 * Verifies the release of an archive and lists it in the lock file.
 * @throws {UsageError} if no key is trusted to sign policies: then there is no release to list
 * @throws {EngineError} BUNDLE_… | LOCK_SHAPE
 */
export async function listArchive(
  file: string,
  { args, io, settings, trust, reader }: ArchiveOptions,
): Promise<void> {
  const idle = ['output', 'plain-http', 'allow-private'].find((flag) => args.has(flag));
  if (idle !== undefined)
    throw new UsageError(
      `--${idle} has no effect: ${JSON.stringify(file)} is already on this machine`,
      'leave it out',
    );
  if (trust === undefined)
    throw new UsageError(
      `${JSON.stringify(file)} cannot be verified: no key is trusted to sign policies`,
      'name a key with --trust, or in the Project',
    );
  const [opened] = await openReferences([file], settings, () => reader);
  const release = opened?.release;
  if (release === undefined)
    throw new UsageError(`${JSON.stringify(file)} has no release`, 'create one with countersign policy sign');
  const isUpdate = args.has('update');
  if (isUpdate) saveLock(settings.lock, lockWith(loadLock(settings.lock), release, settings));
  const where = isUpdate ? `, listed in ${settings.lock}` : '';
  io.out(`${oneLine(`${file}: ${release.name} version ${release.version}${where}`)}\n`);
}
