// SPDX-License-Identifier: Apache-2.0
// Compares the addresses of Git repositories, however they are spelled.

/** `scheme://[user@]host[:port]/path`, or Git's short form for SSH, `[user@]host:path`. A single letter is a drive of Windows. */
const FORMS = [
  /^[a-z][a-z0-9+.-]*:\/\/(?:[^/]*@)?([^/:]+)(?::\d*)?[/:](.+)$/,
  /^(?:[^/@]*@)?([^/:]{2,}):(?!\/\/)(.+)$/,
];

/** Steps that Azure DevOps and Bitbucket add for only one of HTTPS and SSH. */
const OF_PROTOCOL = /^(?:v3|scm)\/|(?<=\/)_git\//g;

/** The host and the steps of the path. Undefined for a path of this machine. */
function stepsOf(address: string): readonly string[] | undefined {
  const text = address.trim().toLowerCase();
  const [, host, path] = FORMS.map((form) => form.exec(text)).find((found) => found !== null) ?? [];
  if (host === undefined || path === undefined) return undefined;
  const steps = path.replace(OF_PROTOCOL, '').split('/').filter(Boolean).join('/');
  return [host.replace(/^(?:www|ssh|altssh)\./, ''), ...steps.replace(/\.git$/, '').split('/')];
}

/**
 * Whether an address is one of the `known` addresses of a repository. Undefined if there are none, and if only the last step is the same:
 * forks and mirrors keep the name, but so do unrelated repositories.
 */
export function isSameRepository(address: string, known: readonly string[]): boolean | undefined {
  const wanted = stepsOf(address);
  const all = known.map(stepsOf).filter((steps) => steps !== undefined);
  if (wanted === undefined || all.length === 0) return undefined;
  if (all.some((steps) => steps.join('/') === wanted.join('/'))) return true;
  return all.some((steps) => steps.at(-1) === wanted.at(-1)) ? undefined : false;
}
