// SPDX-License-Identifier: Apache-2.0
// Chooses among the versions or tags of a remote.
import { versionsIn } from '../../../engine/render/ranges.ts';
import { failed } from './access.ts';

/**
 * The newest of the versions in a range. A version that is written exactly as the range comes first. An empty range means any release.
 * @throws {EngineError} RENDER_FETCH if the range is malformed, or no version is in it
 */
export function chooseVersion(versions: readonly string[], range: string): string {
  if (range !== '' && versions.includes(range)) return range;
  const matching = versionsIn(range, versions);
  if (matching === undefined)
    throw failed(`${JSON.stringify(range)} must be a version or a range of versions`);
  const [newest] = matching;
  if (newest === undefined) throw failed(`none of its ${versions.length} versions matches`);
  return newest;
}

/** Whether a tag is a version with three numbers. Flux and Helm ignore other tags, such as `2024` or `v1`, when they resolve a range. */
export const isVersionTag = (tag: string): boolean =>
  tag.length <= 128 && /^v?\d+\.\d+\.\d+(?:$|[-+])/.test(tag);
