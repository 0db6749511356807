// SPDX-License-Identifier: Apache-2.0
// Leaves out the objects of a chart's templates that the user excludes. The chart is still rendered whole, because its templates may
// include each other.
import { dirname } from 'node:path';
import type { Source } from '../../engine/index.ts';
import type { ReadSources } from './sources.ts';

type IsExcluded = (path: string) => boolean;

const OF_CHART = /(?:^|\/)(?:templates|crds)\//;

/** With `isSigned` nothing is left out, because Helm applies those objects too. A warning then says so. */
export function withoutExcludedTemplates(
  read: ReadSources,
  { isExcluded, isSigned }: { readonly isExcluded: IsExcluded; readonly isSigned: boolean },
): ReadSources {
  const excluded = new Map(read.sources.map((source) => [source, excludedIn(source, isExcluded)]));
  const files = [...new Set([...excluded.values()].flat())];
  if (files.length === 0) return read;
  if (isSigned) {
    const warnings = files.map((file) => `${file} is excluded, but counts, because Helm applies it`);
    return { ...read, warnings: [...read.warnings, ...warnings] };
  }
  return {
    ...read,
    sources: [...excluded].map(([source, own]) => (own.length === 0 ? source : blanked(source, own))),
    unstable: read.unstable.filter(({ location }) => !files.includes(location?.source ?? '')),
  };
}

/** The templates of a rendering that are excluded, by themselves or with a folder inside the chart. */
function excludedIn({ origins = [], rendering }: Source, isExcluded: IsExcluded): readonly string[] {
  const top = rendering?.path ?? '';
  // A chart that is excluded as a whole is only rendered because something else deploys it.
  if (top !== '.' && isExcluded(top)) return [];
  const isInside = (path: string): boolean =>
    path !== '.' && path !== dirname(path) && (top === '.' || path.length > top.length);
  const isLeftOut = (path: string): boolean =>
    isInside(path) && (isExcluded(path) || isLeftOut(dirname(path)));
  return [...new Set(origins.map(({ file }) => file))].filter(
    (file) => OF_CHART.test(file) && !file.includes('://') && isLeftOut(file),
  );
}

/** Empties the lines that these files produced, so that all others keep their numbers. */
function blanked(source: Source, files: readonly string[]): Source {
  const { origins = [] } = source;
  const lines = Buffer.from(source.bytes).toString('latin1').split('\n');
  origins.forEach(({ line, file }, index) => {
    const end = origins[index + 1]?.line ?? lines.length + 1;
    if (files.includes(file)) lines.fill('', line - 1, end - 1);
  });
  return { ...source, bytes: Buffer.from(lines.join('\n'), 'latin1') };
}
