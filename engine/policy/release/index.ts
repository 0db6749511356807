// SPDX-License-Identifier: Apache-2.0
// Signed releases of policy bundles. release.ts covers the signed statement: name, version, expiry and roots. seen.ts prevents a rollback
// to older releases. lock.ts reads and writes the file that remembers releases and the digests of references.
// `admitRelease` refuses an expired or older release, and `admitName` a reference that now points to a release with another name.
// `withReturned` notes a deliberate rollback. `SeenReleases` holds the newest version of each name; `newestOf` merges two of them.
export {
  EMPTY_LOCK,
  type LockFile,
  lockText,
  type Pin,
  type RemotePin,
  readLock,
  withReturned,
} from './lock.ts';
export { type Release, releaseStatement, verifyRelease } from './release.ts';
export {
  admitName,
  admitRelease,
  isOlder,
  newestOf,
  type SeenReleases,
  wasSeen,
  withReleases,
} from './seen.ts';
