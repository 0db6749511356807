// SPDX-License-Identifier: Apache-2.0
// Decides whether a GitOps source that cannot be rendered is an error or a part that is not checked, and words both.
import { existsSync } from 'node:fs';
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import { EngineError, type Location } from '../../engine/index.ts';
import { isRemoteName, positionToEdit } from '../../engine/location.ts';
import { type Document, locate, type Source } from '../../engine/manifest/index.ts';
import { type Plan, uncheckedBy } from '../../engine/render/index.ts';
import { isOfDownload } from '../../engine/render/remote.ts';

/** A GitOps source with the stream that holds it. */
export interface Declared {
  readonly document: Document;
  readonly stream: Source;
  /** Set if the stream was fetched: the place in the user's files that refers to it. */
  readonly fetchedAt?: Location;
  /** Set if the stream was built from the repository together with fetched files, which a GitRepository includes in it. */
  readonly isMixed?: boolean;
}

const DEPTH_MAX = 16;

/** The reason not to plan a source at all. `depth` counts the sources that led to it. */
export function refusalAt({ isMixed }: Declared, depth: number): EngineError | undefined {
  // The included files could have copied something of the repository into an address, which fetching would send away.
  if (isMixed)
    return new EngineError('RENDER_REMOTE', 'it is built from this repository together with fetched files', {
      hint: 'give it a Kustomization whose GitRepository has no "include"',
    });
  if (depth <= DEPTH_MAX) return undefined;
  return new EngineError('RENDER_LIMIT', `sources are nested deeper than ${DEPTH_MAX} levels`, {
    hint: 'look for a source that applies a changed copy of itself',
  });
}

/**
 * Whether a source that cannot be planned is an error.
 * @param isHere whether the checked repository has the folder that the source names
 */
export function isPlanningError(refusal: EngineError, isHere: boolean, mayLack: boolean): boolean {
  if (refusal.code === 'RENDER_REMOTE') return false;
  if (refusal.code === 'INPUT_UNREADABLE') return isHere;
  return isOfDownload(refusal) || !mayLack;
}

/** Whether a plan that cannot be rendered is an error. */
export function isRenderingError(refusal: EngineError, plan: Plan, mayLack: boolean): boolean {
  if (isOfDownload(refusal) || plan.kind === 'files') return true;
  if (plan.source.foreign === undefined)
    // A folder of the repository is still evaluated without the source's patches. A chart without its values would give other objects.
    return !mayLack || (plan.kind === 'chart' && !mayNeedUnknown(refusal, plan));
  if (refusal.code === 'RENDER_REMOTE' || refusal.code === 'RENDER_SOURCE') return false;
  // The failure may be due to what only the cluster knows: a value, or an API that the Project does not list.
  const isGuessed = plan.unknown !== undefined || refusal.hint?.includes('"apiVersions"') === true;
  return !(mayLack && isGuessed);
}

/** Whether a template of a chart's fetched dependency has failed, perhaps for a value that only the cluster has. */
const mayNeedUnknown = ({ code, location }: EngineError, { unknown }: Plan): boolean =>
  unknown !== undefined &&
  code === 'RENDER_FAILED' &&
  location !== undefined &&
  /\/charts\/[^/]+\/templates\//.test(location.file) &&
  !existsSync(location.file);

/** The place in a file of the user that declares a source. */
export async function placeOf({ document, stream, fetchedAt }: Declared): Promise<Location> {
  if (fetchedAt !== undefined) return fetchedAt;
  const location = locate(stream, document, '');
  const traced = (await stream.trace?.({ document, pointer: '', location })) ?? location;
  const { source: file, sourceLine: line = 1, sourceColumn: column = 1 } = traced;
  if (file === undefined) return traced;
  return isRemoteName(file) ? positionToEdit(traced) : { file, line, column };
}

/** A place in a rendering is in no file, and a fetched file is not the user's. The source's own place then stands for it. */
export function placed(
  location: Location | undefined,
  { stream, fetchedAt }: Declared,
  own: Location,
): Location {
  const isRendered = stream.origins !== undefined && location?.file === stream.name;
  return location === undefined || isRendered || fetchedAt !== undefined ? own : location;
}

/** Gives a part that was not checked the name and the place of its source. */
export const uncheckedOf = (
  one: UncheckedPart | EngineError,
  part: string,
  declared: Declared,
  own: Location,
): UncheckedPart => ({
  ...(one instanceof EngineError ? uncheckedBy(one, part) : one),
  part,
  location: placed(one.location, declared, own),
});

export const errorOf = (error: EngineError, part: string, declared: Declared, own: Location): EngineError =>
  inPart(error, part, placed(error.location, declared, own), `${part}: ${error.message}`);

/** The same error, with the name of its part and a place. */
export const inPart = (
  error: EngineError,
  part: string,
  location: Location,
  message = error.message,
): EngineError =>
  new EngineError(error.code, message, {
    part,
    location,
    problems: error.problems,
    cause: error,
    ...(error.hint === undefined ? {} : { hint: error.hint }),
  });
