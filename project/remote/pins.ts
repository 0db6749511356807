// SPDX-License-Identifier: Apache-2.0
// Names remotes in the lock file and in reports, and knows which of them may resolve to other content tomorrow.
import type { RemotePin } from '../../engine/policy/release/index.ts';
import { addressOf, type Remote } from '../../engine/render/remote.ts';

const EXACT = /^=?\s*(v?\d+\.\d+\.\d+(?:-[0-9A-Za-z.-]+)?(?:[+_][0-9A-Za-z.-]+)?)$/;
/** A tag or an address with a whole version or a commit in it. Others, such as `latest` and `v1`, are meant to move. */
const VERSIONED = /\d+\.\d+\.\d+|[0-9a-f]{40}/;

/** The version that a text names, if it is a whole version and no range. */
export const exactVersion = (text: string): string | undefined => EXACT.exec(text.trim())?.[1];

const bare = (url: string): string => addressOf({ kind: 'file', url });
const stated = (word: string, value: string | undefined): string => (value ? ` ${word} ${value}` : '');

/** The key of a remote in the lock file: all that was asked for, without a password. */
export function keyOf(remote: Remote): string {
  if (remote.kind === 'chart' || remote.kind === 'file') return `${remote.kind} ${addressOf(remote)}`;
  const start = `${remote.kind} ${bare(remote.url)}`;
  if (remote.kind === 'git')
    return `${start}${stated('ref', remote.ref) || stated('semver', remote.semver)}${remote.submodules ? ' with submodules' : ''}`;
  const range = remote.semver ? stated('semver', remote.semver) + stated('filter', remote.semverFilter) : '';
  return `${start}${stated('digest', remote.digest) || range || stated('tag', remote.tag)}${stated('layer', remote.mediaType)}`;
}

/** The name of a remote in reports, with the version that it resolved to. */
export function nameOf(remote: Remote, { version, revision = '' }: RemotePin): string {
  if (remote.kind === 'file') return bare(remote.url);
  if (remote.kind === 'git')
    return `${bare(remote.url)}@${version?.startsWith('refs/tags/') ? version.slice('refs/tags/'.length) : revision.slice(0, 12)}`;
  const address = remote.kind === 'chart' ? addressOf({ ...remote, version: '' }) : bare(remote.url);
  return version === undefined ? `${address}@${revision}` : `${address}:${version}`;
}

/** Whether a remote asks for a range of versions, for no version, or for a name that is meant to move, such as a branch. */
export function isMoving(remote: Remote, pin: RemotePin): boolean {
  if (remote.kind === 'file') return !VERSIONED.test(remote.url.replace(/^[^/]*\/\/[^/]*/, ''));
  if (remote.kind === 'chart')
    return exactVersion(remote.version) === undefined && !remote.version.includes('sha256:');
  if (remote.kind === 'artifact' ? remote.digest : remote.ref)
    return remote.kind === 'git' && pin.version !== undefined && !pin.version.startsWith('refs/tags/');
  if (remote.semver) return exactVersion(remote.semver) === undefined;
  return remote.kind === 'git' || !VERSIONED.test(remote.tag ?? '');
}

const LISTED = 3;

/** One warning for all remotes that may move. */
export function movingWarnings(used: readonly (readonly [Remote, RemotePin])[]): readonly string[] {
  const names = used
    .filter(([remote, pin]) => isMoving(remote, pin))
    .map(([remote, { version, revision }]) => {
      const pinned = remote.kind === 'git' ? revision?.slice(0, 12) : version;
      return `${JSON.stringify(addressOf(remote))}${pinned === undefined ? '' : ` (checked as ${pinned})`}`;
    })
    .sort();
  if (names.length === 0) return [];
  const more = names.length > LISTED ? ` and ${names.length - LISTED} more` : '';
  const [verb, them] = names.length === 1 ? ['names', 'it'] : ['name', 'them'];
  return [
    `${names.slice(0, LISTED).join(', ')}${more} ${verb} no exact version: state one, because the cluster may resolve ${them} differently`,
  ];
}
