// SPDX-License-Identifier: Apache-2.0
// Finds the files behind a `repoURL` of Argo CD: those of the checked repository, or the fetched copy of a chart, image or other repository.
import { existsSync, statSync } from 'node:fs';
import { posix, relative, resolve } from 'node:path';
import { orUndefined } from '../../../../base/error.ts';
import { EngineError } from '../../../error.ts';
import { openRootedReader } from '../../folder.ts';
import { type Fetched, findNothing, type Remote } from '../../remote.ts';
import type { Foreign } from '../../render.ts';
import { isBelow, realPath, shownPath } from '../../root.ts';
import type { GitOpsContext } from '../context.ts';
import type { SpecNode } from '../spec.ts';

/** A context whose readers stay inside the repository of one source. */
export interface Repository extends GitOpsContext {
  /** Set for a fetched copy. */
  readonly foreign?: Foreign;
  /** The path of the archive, if the whole repository is one packed chart. */
  readonly archive?: string;
  /** Set if the work tree is read instead of a tag or commit that is not fetched. */
  readonly unfetched?: EngineError;
  /** The name of a path in reports. */
  shown(path: string): string;
}

export const checkedRepository = (context: GitOpsContext): Repository => ({
  ...context,
  shown: (path) => path,
});

/** Marks the rendering of a path as foreign, if its repository was fetched. */
export const foreignAt = (path: string, { foreign, shown }: Repository): { readonly foreign?: Foreign } =>
  foreign === undefined ? {} : { foreign: { ...foreign, name: shown(path) } };

/** The text of a field. Argo CD makes no difference between an empty field and a missing one. */
export const stated = (field: SpecNode): string | undefined => field.text() || undefined;

const OCI = /^oci:\/\//;
const SCHEME = /^[a-z][a-z0-9+.-]*:\/\//i;
const RANGE = /[*^~<>=|, ]|^v?\d+(?:\.\d+)?\.[xX]/;
/** A commit, a version or a full name of a tag. Only Git could tell any other tag from a branch. */
const FIXED = /^(?:[0-9a-f]{7,64}|refs\/tags\/.+|v?\d+\.\d+\.\d+(?:[-+].+)?)$/;

export const isFile = (path: string): boolean => orUndefined(() => statSync(path))?.isFile() === true;

export const isUrl = (text: string): boolean => SCHEME.test(text);

/**
 * The Helm repository or registry with the `chart` of a source. An address without a scheme is a registry. One with `oci://` may already
 * end with the name of the chart.
 * @throws {EngineError} RENDER_REMOTE | RENDER_FETCH | RENDER_DIGEST
 */
export function chartRepository(source: SpecNode, context: GitOpsContext): Repository {
  const chart = source.at('chart');
  if (context.find === undefined) return chart.refuseRemote(`chart ${JSON.stringify(chart.text())}`);
  const [url, name] = [source.at('repoURL').requiredText().replace(/\/+$/, ''), chart.requiredText()];
  const isWhole = OCI.test(url) && url.endsWith(`/${name}`);
  const repository = isWhole ? url.slice(0, -name.length - 1) : isUrl(url) ? url : `oci://${url}`;
  const version = revisionOf(source.at('targetRevision')) ?? '';
  return fetchedRepository({ kind: 'chart', repository, name, version }, chart, context);
}

/**
 * The Git repository or OCI image that `source.repoURL` names. A branch of the checked repository means the work tree, since that is what
 * will be merged. A tag or commit means the fetched files, since those are deployed; the work tree stands in until they are fetched.
 * @param seemsHere tells whether the work tree has the files that the source names. It decides if `context.isHere` cannot
 * @throws {EngineError} RENDER_REMOTE | RENDER_FETCH | RENDER_DIGEST
 */
export function repositoryOf(
  source: SpecNode,
  revisionField: SpecNode,
  seemsHere: () => boolean,
  context: GitOpsContext,
): Repository {
  const field = source.at('repoURL');
  const url = stated(field);
  if (url === undefined || context.find === undefined || context.isRootGiven)
    return checkedRepository(context);
  const revision = revisionOf(revisionField);
  const isHere = OCI.test(url) ? undefined : context.isHere?.(url);
  const fetched = (): Repository => fetchedRepository(remoteOf(url, revision, source), field, context);
  // For a source in fetched content, the readers of the work tree refuse every path.
  if (context.search?.isFetched) return isHere === true ? checkedRepository(context) : fetched();
  if (isHere === false || (isHere === undefined && !seemsHere())) return fetched();
  const isFixed = revision !== undefined && (FIXED.test(revision) || RANGE.test(revision));
  // The top of an image always seems to be here, so the work tree only stands in for an image, too.
  if (!OCI.test(url) && !(isHere === true && isFixed)) return checkedRepository(context);
  try {
    return fetched();
  } catch (unfetched) {
    if (!(unfetched instanceof EngineError) || unfetched.code !== 'RENDER_REMOTE') throw unfetched;
    if (!seemsHere()) throw unfetched;
    return { ...checkedRepository(context), unfetched };
  }
}

function revisionOf(field: SpecNode): string | undefined {
  const revision = stated(field);
  return revision === 'HEAD' ? undefined : revision;
}

function remoteOf(url: string, revision: string | undefined, source: SpecNode): Remote {
  const isRange = revision !== undefined && RANGE.test(revision);
  if (isRange && stated(source.at('tagPrefix')) !== undefined)
    return source.at('tagPrefix').refuse('is not supported with a range of versions', 'name the tag itself');
  const chosen = isRange ? { semver: revision } : undefined;
  if (!OCI.test(url))
    return { kind: 'git', url, submodules: true, ...(chosen ?? (revision && { ref: revision })) };
  const exact = revision?.startsWith('sha256:') ? { digest: revision } : revision && { tag: revision };
  return { kind: 'artifact', url: url.replace(/\/+$/, ''), ...(chosen ?? exact) };
}

export function fetchedRepository(remote: Remote, field: SpecNode, context: GitOpsContext): Repository {
  const at = field.location();
  const fetched = (context.find ?? findNothing)(remote, at);
  const reader = openRootedReader(fetched.root);
  const shown = (path: string): string =>
    [fetched.name, relative(fetched.path, path)].filter((part) => part !== '').join('/');
  const below: Repository['below'] = (spec, path) => {
    const real = resolve(fetched.path, path.replace(/^\/+/, ''));
    return isBelow(real, fetched.path) ? real : spec.refuse(`is outside ${JSON.stringify(fetched.name)}`);
  };
  return {
    ...context,
    root: fetched.root,
    foreign: { name: fetched.name, at },
    ...(isFile(fetched.path) && { archive: fetched.path }),
    shown,
    below,
    present: (spec, path) =>
      existsSync(below(spec, path)) ? below(spec, path) : refuseMissing(spec, posix.join(path), fetched.name),
    read: (path) => withoutCachePath(() => reader.file(path), fetched, field),
    files: (path, entered) => withoutCachePath(() => reader.paths(path, entered), fetched, field),
  };
}

export const refuseMissing = (spec: SpecNode, path: string, repository: string): never =>
  spec.refuse(
    `names ${JSON.stringify(path)}, which does not exist in ${JSON.stringify(repository)}`,
    'correct the path, or "targetRevision"',
  );

/** Runs a reader. Its errors get the name of the remote instead of the folder in the cache, and point to the user's file. */
function withoutCachePath<T>(read: () => T, { path, name }: Fetched, field: SpecNode): T {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof EngineError)) throw cause;
    const message = [shownPath(path), shownPath(realPath(path))].reduce(
      (text, folder) => text.replaceAll(folder, () => name),
      cause.message,
    );
    throw new EngineError(cause.code, message, { location: field.location(), cause });
  }
}
