// SPDX-License-Identifier: Apache-2.0
// Reads the URLs of remote bases and files as Kustomize does (api/internal/git/repospec.go).
import type { RemoteFile, RemoteRepository } from '../remote.ts';

/** A folder of a Git repository. */
export interface RemoteBase {
  readonly remote: RemoteRepository;
  readonly path: string;
}

const WEB = /^https?:\/\//i;
const START = /^(?:git::)?((?:ssh|https?|file):\/\/)?([a-z][a-z0-9-]*@)?/i;
const GITHUB = /^github\.com[/:]/i;

export const fileAt = (text: string): RemoteFile | undefined =>
  WEB.test(text) ? { kind: 'file', url: text } : undefined;

/** The repository and folder that a text names; undefined if Kustomize takes it for a path. */
export function baseAt(text: string): RemoteBase | undefined {
  const [address = '', ...query] = text.split('?');
  const [start = '', stated = '', user = ''] = START.exec(address) ?? [];
  const scheme = stated.toLowerCase();
  const rest = address.slice(start.length);
  const isGitHub = GITHUB.test(rest);
  if (scheme === '' && user === '' && !isGitHub) return undefined;
  const host = scheme === 'file://' ? '' : (scheme === '' ? /^[^/:]*[/:]/ : /^[^/]*\//).exec(rest)?.[0];
  const split = host === undefined ? undefined : splitPath(rest.slice(host.length), host === '');
  if (split === undefined) return undefined;
  const ofGitHub = scheme === 'ssh://' || user !== '' ? `${user}github.com:` : 'https://github.com/';
  const options = new URLSearchParams(query.join('?'));
  const ref = options.get('ref') || options.get('version');
  const remote: RemoteRepository = {
    kind: 'git',
    url: (isGitHub ? ofGitHub : scheme + user + host) + split.repository,
    ...(ref ? { ref } : {}),
    ...(/^(?:0|f|false)$/i.test(options.get('submodules') ?? '') ? {} : { submodules: true }),
  };
  return { remote, path: split.path };
}

/** The ends of a repository's path, in Kustomize's order. Without one, it has two segments. */
const ENDS = [/^(.*?_git\/[^/]*)(.*)$/, /^(.*?)\/\/(.*)$/, /^(.*?\.git)(.*)$/];

function splitPath(
  text: string,
  isLocal: boolean,
): { readonly repository: string; readonly path: string } | undefined {
  const patterns = [...ENDS, isLocal ? /^(.*)()$/ : /^([^/]*\/[^/]*)(.*)$/];
  const [, repository = '', path = ''] =
    patterns.map((one) => one.exec(text)).find((found) => found !== null) ?? [];
  return repository === '' ? undefined : { repository, path: path.replace(/^\/+/, '') };
}

const OF_FILES = /\.(?:ya?ml|json)$|\/releases\/(?:latest\/)?download\/|\/raw(?:\/|$)|^(?:raw|gist)\./i;
const OF_GIT = /\/\/|\.git(?:\/|$)|\/_git\/|^(?:git(?:hub|lab|ea)?|bitbucket|codeberg)\./i;

/**
 * Whether an entry that may be either names a file and not a repository. Kustomize tries both, but a lock file must not depend on which
 * one a server answers, so the form of the URL decides.
 */
export function isFileAddress(text: string): boolean {
  if (!WEB.test(text)) return false;
  const [address = '', query = ''] = text.replace(WEB, '').split('?');
  if (OF_FILES.test(address) || baseAt(text) === undefined) return true;
  return !OF_GIT.test(address) && !/(?:^|&)(?:ref|version)=/.test(query);
}
