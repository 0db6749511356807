// SPDX-License-Identifier: Apache-2.0
// Reads and writes `countersign.lock`. It pins each registry reference to the digest of a policy bundle, and remembers the newest release
// of each name, so that a registry cannot roll a policy back. It also pins the remote charts, bases and files of a repository.

import { EngineError } from '../../error.ts';
import {
  type ExactJson,
  type ExactObject,
  isExactNumber,
  isExactObject,
  parseExact,
} from '../bundle/json.ts';
import type { Release } from './release.ts';
import { isOlder, newestOf, type SeenReleases } from './seen.ts';

/** The policy bundle that a reference points to. */
export interface Pin {
  /** The digest of the manifest, `sha256:…`. */
  readonly digest: string;
  /** The name of the release, if the policy bundle was signed. A release with another name must not replace it. */
  readonly release?: string;
}

/** The content that a remote chart, artifact, Git repository or file resolved to. It has either `digest` or `files`. */
export interface RemotePin {
  /** The version of a chart, the tag of an artifact, or the full name of a Git ref. */
  readonly version?: string;
  /** The commit, or the digest of the manifest in a registry. */
  readonly revision?: string;
  /** The digest of an archive or a file. */
  readonly digest?: string;
  /** The digest of a folder's files. */
  readonly files?: string;
}

/** The file `countersign.lock`. */
export interface LockFile {
  /** Policy bundles by reference, `oci://registry/repository:tag`. */
  readonly bundles: ReadonlyMap<string, Pin>;
  readonly releases: SeenReleases;
  /** Deliberate rollbacks: for each release name, the digest of the older policy bundle that a person chose. It may be loaded again. */
  readonly returned?: ReadonlyMap<string, string>;
  /** Remotes by what a file asks for, such as `chart https://charts.example/web ^1.2`. */
  readonly remotes?: ReadonlyMap<string, RemotePin>;
}

export const EMPTY_LOCK: LockFile = { bundles: new Map(), releases: new Map() };

const API_VERSION = 'countersign.dev/v1alpha1';
const DIGEST = /^sha256:[0-9a-f]{64}$/;
const KEYS: readonly string[] = ['apiVersion', 'kind', 'bundles', 'releases', 'returned', 'remotes'];
const REMOTE_FIELDS: ReadonlyMap<string, RegExp> = new Map([
  ['version', /^[^\s\p{C}]{1,256}$/u],
  ['revision', /^(?:[0-9a-f]{40}|(?:sha256:)?[0-9a-f]{64})$/],
  ['digest', DIGEST],
  ['files', DIGEST],
]);

/**
 * Reads a lock file. A malformed file is an error and never counts as empty, because the releases seen so far would
 * be forgotten.
 * @throws {EngineError} LOCK_SHAPE
 */
export function readLock(text: string, file: string): LockFile {
  const fail = (why: string): never => {
    throw new EngineError('LOCK_SHAPE', `${JSON.stringify(file)} is not a valid lock file: ${why}`, {
      hint: 'restore it from version control; countersign fetch and countersign policy pull --update maintain it',
    });
  };
  if (/^(?:<{7}|>{7}) /m.test(text)) fail('it has the markers of a merge conflict');
  const lock = objectOf(text, fail);
  const odd = [...lock.keys()].find((key) => !KEYS.includes(key));
  if (odd !== undefined) fail(`it has the unknown key ${JSON.stringify(odd)}`);
  if (lock.get('apiVersion') !== API_VERSION || lock.get('kind') !== 'Lock')
    fail(`it must have apiVersion ${API_VERSION} and kind Lock`);
  return {
    bundles: mapOf(lock.get('bundles'), pinOf, fail),
    releases: mapOf(lock.get('releases'), seenOf, fail),
    ...(lock.has('returned') ? { returned: digestsOf(lock.get('returned'), fail) } : {}),
    ...(lock.has('remotes') ? { remotes: mapOf(lock.get('remotes'), remotePinOf, fail) } : {}),
  };
}

type Fail = (why: string) => never;

function objectOf(text: string, fail: Fail): ExactObject {
  try {
    const value = parseExact(text);
    return isExactObject(value) ? value : fail('it is not an object');
  } catch (error) {
    return error instanceof SyntaxError ? fail(error.message) : fail('it is malformed');
  }
}

function mapOf<T>(
  value: ExactJson | undefined,
  read: (item: ExactObject) => T | undefined,
  fail: Fail,
): ReadonlyMap<string, T> {
  if (!isExactObject(value)) return fail('it lacks "bundles" or "releases", or a section is not an object');
  return new Map(
    [...value].map(([key, item]) => {
      const found = isExactObject(item) ? read(item) : undefined;
      return [key, found ?? fail(`the entry ${JSON.stringify(key)} is malformed`)] as const;
    }),
  );
}

function digestsOf(value: ExactJson | undefined, fail: Fail): ReadonlyMap<string, string> {
  if (!isExactObject(value)) return fail('"returned" is not an object');
  return new Map(
    [...value].map(([name, digest]) =>
      typeof digest === 'string' && DIGEST.test(digest)
        ? [name, digest]
        : fail(`the entry ${JSON.stringify(name)} is malformed`),
    ),
  );
}

function pinOf(item: ExactObject): Pin | undefined {
  const [digest, release] = [item.get('digest'), item.get('release')];
  if (typeof digest !== 'string' || !DIGEST.test(digest)) return undefined;
  if (item.size > 2 || (item.size === 2 && typeof release !== 'string')) return undefined;
  return typeof release === 'string' ? { digest, release } : { digest };
}

function remotePinOf(item: ExactObject): RemotePin | undefined {
  const fields = [...item].flatMap(([name, value]) =>
    typeof value === 'string' && REMOTE_FIELDS.get(name)?.test(value) ? [[name, value] as const] : [],
  );
  const isWhole = fields.length === item.size && item.has('digest') !== item.has('files');
  return isWhole ? Object.fromEntries(fields) : undefined;
}

function seenOf(item: ExactObject): { version: number; digest: string } | undefined {
  const [version, digest] = [item.get('version'), item.get('digest')];
  const text = isExactNumber(version) ? version.number : '';
  if (!/^[1-9]\d{0,15}$/.test(text) || !Number.isSafeInteger(Number(text)) || item.size !== 2)
    return undefined;
  return typeof digest === 'string' && DIGEST.test(digest) ? { version: Number(text), digest } : undefined;
}

const sorted = <T>(map: ReadonlyMap<string, T>): Record<string, T> =>
  Object.fromEntries([...map].sort(([a], [b]) => (a < b ? -1 : 1)));

/** Writes a lock file with sorted keys, so that changes stay small. */
export function lockText({ bundles, releases, returned = new Map(), remotes = new Map() }: LockFile): string {
  const lock = {
    apiVersion: API_VERSION,
    kind: 'Lock',
    bundles: sorted(bundles),
    releases: sorted(releases),
    ...(returned.size === 0 ? {} : { returned: sorted(returned) }),
    ...(remotes.size === 0 ? {} : { remotes: sorted(remotes) }),
  };
  return `${JSON.stringify(lock, null, 2)}\n`;
}

/**
 * Returns `returned` after a person has chosen `release`. If a newer release of that name was seen before, the choice is a rollback and is
 * listed. Otherwise an earlier rollback of that name is removed.
 * @param used versions that were used in addition to those in the lock file
 */
export function withReturned(
  { releases, returned = new Map() }: Pick<LockFile, 'releases' | 'returned'>,
  release: Release,
  used: SeenReleases,
): ReadonlyMap<string, string> {
  const others = [...returned].filter(([name]) => name !== release.name);
  const isBack = isOlder(release, newestOf(releases, used));
  return new Map(isBack ? [...others, [release.name, release.digest]] : others);
}
