// SPDX-License-Identifier: Apache-2.0
// Describes what a checked file refers to outside its repository. Rendering never downloads: it asks a `FindRemote` for a local copy.
import { EngineError, type Location } from '../error.ts';

/** A chart in a Helm repository (`https://…`), or below a path of a registry (`oci://…`). */
export interface RemoteChart {
  readonly kind: 'chart';
  readonly repository: string;
  readonly name: string;
  /** A version, or a range as Helm reads it. Empty: the newest. */
  readonly version: string;
}

/** An artifact in a registry, as Flux's OCIRepository names it. `digest` counts first, then `semver`, then `tag`. None: `latest`. */
export interface RemoteArtifact {
  readonly kind: 'artifact';
  /** `oci://host/path`, without a tag. */
  readonly url: string;
  readonly digest?: string;
  readonly semver?: string;
  /** A regular expression for the tags that `semver` chooses from. */
  readonly semverFilter?: string;
  readonly tag?: string;
  /** Selects the layer. Absent: the first. */
  readonly mediaType?: string;
}

/** The files of a Git repository. `ref` counts before `semver`. Neither: the default branch. */
export interface RemoteRepository {
  readonly kind: 'git';
  readonly url: string;
  /** A commit, tag, branch or full name such as `refs/tags/v1`. */
  readonly ref?: string;
  readonly semver?: string;
  readonly submodules?: true;
}

/** One file at an `https://` or `http://` address. */
export interface RemoteFile {
  readonly kind: 'file';
  readonly url: string;
}

export type Remote = RemoteChart | RemoteArtifact | RemoteRepository | RemoteFile;

/** The local copy of a remote. Its content was compared with the lock file. */
export interface Fetched {
  /** An absolute path: the archive of a chart, the folder of a repository or artifact, or the file. A chart as an artifact is an archive. */
  readonly path: string;
  /** The folder that a rendering of it may read. */
  readonly root: string;
  /** Its name in reports, with the resolved version, such as `oci://ghcr.io/stefanprodan/charts/podinfo:6.9.0`. It has no password. */
  readonly name: string;
  readonly digest: string;
}

/**
 * Finds the local copy of a remote. It notes each one that is missing, so that a later download gets them all.
 * @param at the place that refers to it
 * @throws {EngineError} RENDER_REMOTE if it is not fetched | RENDER_FETCH if its download failed | RENDER_DIGEST
 */
export type FindRemote = (remote: Remote, at?: Location) => Fetched;

/** A credential in a query, such as the token of a raw file or the signature of a bucket's address. */
const SECRET_PARAMETER = /([?&](?:[\w-]*(?:token|password|signature|credential)|sig|api[_-]?key)=)[^&#]*/gi;

/** The address of a remote as a file asks for it, without credentials, for messages. */
export function addressOf(remote: Remote): string {
  const asked = (version: string | undefined): string => (version ? ` ${version}` : '');
  const bare = (url: string): string =>
    url.replace(/^([a-z][a-z0-9+.-]*:\/\/)[^/]*@/i, '$1').replace(SECRET_PARAMETER, '$1***');
  if (remote.kind === 'file') return bare(remote.url);
  if (remote.kind === 'git') return bare(remote.url) + asked(remote.ref ?? remote.semver);
  if (remote.kind === 'artifact')
    return bare(remote.url) + asked(remote.digest ?? remote.semver ?? remote.tag);
  return `${bare(remote.repository).replace(/\/+$/, '')}/${remote.name}${asked(remote.version)}`;
}

export const notFetched = (remote: Remote, at?: Location): EngineError =>
  new EngineError('RENDER_REMOTE', `${JSON.stringify(addressOf(remote))} is remote, and not fetched`, {
    ...(at === undefined ? {} : { location: at }),
    hint: 'add --fetch, or run countersign fetch',
  });

/** Whether a download has failed, or has given other content than its pin. */
export const isOfDownload = ({ code }: EngineError): boolean =>
  code === 'RENDER_FETCH' || code === 'RENDER_DIGEST';

/** For callers that have no cache. */
export const findNothing: FindRemote = (remote, at) => {
  throw notFetched(remote, at);
};
