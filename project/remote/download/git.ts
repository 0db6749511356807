// SPDX-License-Identifier: Apache-2.0
// Downloads the files of one commit. They are read from Git's objects and never checked out, so that no hook, filter or attribute of the
// repository has any effect.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import type { NetworkRules } from '../../../attest/oci/address.ts';
import type { RemotePin } from '../../../engine/policy/release/index.ts';
import type { RemoteRepository } from '../../../engine/render/remote.ts';
import type { TreeFile } from '../tree.ts';
import { type Access, type Download, failed, MovedError } from './access.ts';
import { type Origin, openOrigin } from './git_address.ts';
import { GIT_LIMITS, outputOf, runGit, type Workspace } from './git_program.ts';
import { chooseVersion, isVersionTag } from './versions.ts';

const COMMIT = /^[0-9a-f]{40}$/;
const REF = /^[^\s\p{C}~^:?*[\\+-][^\s\p{C}~^:?*[\\]{0,200}$/u;
const FETCH = ['fetch', '--quiet', '--no-tags', '--no-recurse-submodules'];
const MAX_SUBMODULES = 64;

/** One download. `left` is what the repository and its submodules may still use. */
interface Job extends Omit<Workspace, 'maxBytes'> {
  readonly rules: NetworkRules;
  readonly left: { bytes: number; files: number; submodules: number };
}

export async function downloadRepository(
  remote: RemoteRepository,
  pin: RemotePin | undefined,
  { rules, host }: Access,
  limits: { readonly bytes: number; readonly files: number; readonly timeoutMs: number } = GIT_LIMITS,
): Promise<Download> {
  if (remote.ref && !REF.test(remote.ref)) throw failed('its ref must be a commit, a tag or a branch');
  const folder = mkdtempSync(join(tmpdir(), 'countersign-git-'));
  const left = { bytes: limits.bytes, files: limits.files, submodules: MAX_SUBMODULES };
  try {
    const signal = AbortSignal.timeout(limits.timeoutMs);
    return await download(remote, pin, { folder, env: host.env, signal, rules, left });
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

async function download(
  remote: RemoteRepository,
  pin: RemotePin | undefined,
  job: Job,
): Promise<Download<readonly TreeFile[]>> {
  const workspace = { ...job, folder: join(job.folder, `${job.left.submodules}`), maxBytes: job.left.bytes };
  mkdirSync(workspace.folder);
  outputOf(await runGit(workspace, ['init', '--quiet', '--bare', '--template=']));
  const origin = openOrigin(remote.url, workspace, job.rules);
  const stated = COMMIT.test(remote.ref?.toLowerCase() ?? '') ? remote.ref?.toLowerCase() : undefined;
  const { version, revision: wanted } =
    stated === undefined && pin?.revision === undefined
      ? await resolve(remote, origin)
      : { version: pin?.version, revision: stated ?? pin?.revision ?? '' };
  const revision = await fetchCommit(wanted, origin, workspace);
  if (revision === undefined) {
    const now = pin === undefined || stated !== undefined ? undefined : await resolve(remote, origin);
    if (now !== undefined && !wanted.startsWith(now.revision)) throw new MovedError(now.revision, wanted);
    throw failed(`the repository has no commit, tag or branch ${JSON.stringify(wanted)}`);
  }
  const entries = await entriesOf(revision, workspace);
  const content = await filesOf(entries, workspace, job);
  for (const { path, id } of remote.submodules ? entries.filter(({ mode }) => mode === SUBMODULE) : []) {
    if (--job.left.submodules < 0) throw failed(`it has more than ${MAX_SUBMODULES} submodules`);
    const url = await submoduleAddress(path, { revision, parent: remote.url }, workspace);
    if (url === undefined) continue;
    const inner = await download({ kind: 'git', url, ref: id, submodules: true }, undefined, job);
    for (const file of inner.content) content.push({ ...file, path: `${path}/${file.path}` });
  }
  return { ...(version === undefined ? {} : { version }), revision, content };
}

/** Finds the commit of a tag, a branch or a range. A short commit stays as it is. */
async function resolve(
  { ref, semver }: RemoteRepository,
  origin: Origin,
): Promise<{ readonly version?: string; readonly revision: string }> {
  const isRange = !ref && Boolean(semver);
  const name = ref || 'HEAD';
  // A large repository has a ref for each merge request, which the server then leaves out.
  const kinds = isRange
    ? ['--tags']
    : /^(?:HEAD$|refs\/(?!heads\/|tags\/))/.test(name)
      ? []
      : ['--tags', '--heads'];
  const listed = outputOf(await origin.run(['ls-remote', ...kinds], isRange ? [] : [name, `${name}^{}`]));
  // The commit of an annotated tag follows the tag itself, and replaces it here.
  const commits = new Map(
    [...listed.toString().matchAll(/^([0-9a-f]{40})\t(\S+?)(?:\^\{\})?$/gm)].map(([, id = '', full = '']) => [
      full,
      id,
    ]),
  );
  const tags = [...commits.keys()].map((full) => full.replace('refs/tags/', '')).filter(isVersionTag);
  const names = isRange
    ? [`refs/tags/${chooseVersion(tags, semver ?? '')}`]
    : ['', 'refs/', 'refs/tags/', 'refs/heads/'].map((prefix) => prefix + name);
  const version = names.find((full) => commits.has(full));
  if (version !== undefined) return { version, revision: commits.get(version) ?? '' };
  if (/^[0-9a-f]{7,39}$/.test(name)) return { revision: name };
  throw failed(`the repository has no tag or branch ${JSON.stringify(name)}`);
}

/** Downloads a commit, and returns its whole id. Undefined if the repository does not have it. */
async function fetchCommit(id: string, origin: Origin, workspace: Workspace): Promise<string | undefined> {
  const shallow = COMMIT.test(id) ? await origin.run([...FETCH, '--depth=1'], [id]) : undefined;
  // A short id, and a server that sends only the tips of refs, require the history.
  if (shallow === undefined || /unadvertised|not our ref/.test(shallow.error ?? ''))
    outputOf(await origin.run(FETCH, ['+refs/heads/*:refs/all/heads/*', '+refs/tags/*:refs/all/tags/*']));
  else outputOf(shallow);
  const { output, error } = await runGit(workspace, ['rev-parse', '--verify', '--quiet', `${id}^{commit}`]);
  return error === undefined ? output.toString().trim() : undefined;
}

const [LINK, SUBMODULE] = ['120000', '160000'];

interface Entry {
  readonly mode: string;
  readonly id: string;
  readonly size: number;
  readonly path: string;
}

async function entriesOf(commit: string, workspace: Workspace): Promise<readonly Entry[]> {
  const listing = outputOf(await runGit(workspace, ['ls-tree', '-r', '-z', '--long', commit])).toString();
  return [...listing.matchAll(/(\d+) \w+ (\w+) +(\S+)\t([^\0]*)\0/gy)].map(
    ([, mode = '', id = '', size, path = '']) => ({ mode, id, size: Number(size) || 0, path }),
  );
}

async function filesOf(entries: readonly Entry[], workspace: Workspace, { left }: Job): Promise<TreeFile[]> {
  const blobs = entries.filter(({ mode }) => mode !== SUBMODULE);
  left.files -= blobs.length;
  left.bytes -= blobs.reduce((sum, { size }) => sum + size, 0);
  if (left.files < 0 || left.bytes < 0)
    throw failed('the repository has too many or too large files', 'copy the files that you use');
  const input = blobs.map(({ id }) => `${id}\n`).join('');
  const output = outputOf(await runGit(workspace, ['cat-file', '--batch'], { input }));
  let at = 0;
  return blobs.map(({ mode, id, size, path }) => {
    const header = `${id} blob ${size}\n`;
    const start = at + header.length;
    if (output.toString('latin1', at, start) !== header) throw failed('the repository is damaged');
    at = start + size + 1;
    return { path, bytes: output.subarray(start, start + size), isLink: mode === LINK };
  });
}

/** The address that `.gitmodules` states for a folder. Undefined if it states none: Git then leaves the folder empty. */
async function submoduleAddress(
  path: string,
  { revision, parent }: { readonly revision: string; readonly parent: string },
  workspace: Workspace,
): Promise<string | undefined> {
  const list = ['config', '--no-includes', '--blob', `${revision}:.gitmodules`, '--list', '-z'];
  const { output } = await runGit(workspace, list);
  const settings = [...output.toString().matchAll(/submodule\.([^\n\0]*)\.(path|url)\n([^\0]*)\0/g)];
  const name = settings.findLast(([, , key, value]) => key === 'path' && value === path)?.[1];
  const url = settings.findLast(([, each, key]) => each === name && key === 'url')?.[3];
  if (url === undefined || !/^\.\.?\//.test(url)) return url;
  const [, start = '', folder = ''] = /^([a-z]+:\/\/[^/]*|[^:]*:)(.*)$/i.exec(parent) ?? [];
  return start + posix.join(folder, url);
}
