// SPDX-License-Identifier: Apache-2.0
// The result of reading the paths of a check, and the merging of the results of several paths.
import type { UncheckedPart } from '../../engine/evaluate/decide/parts.ts';
import type { EngineError, Finding, Source } from '../../engine/index.ts';
import type { Document } from '../../engine/manifest/index.ts';
import { UsageError } from '../usage.ts';
import type { LeftOut } from './search.ts';

/** The files and renderings to evaluate. `unstable` has findings about objects that differ with each rendering. */
export interface ReadSources {
  readonly sources: readonly Source[];
  readonly warnings: readonly string[];
  readonly unstable: readonly Finding[];
  /** The parts whose objects are missing in `sources`, other than those with an error. */
  readonly unchecked?: readonly UncheckedPart[];
  /** Set if folders were searched. */
  readonly searched?: FolderSearchResult;
  /** The objects that are to be deleted. With them, there may be no sources. */
  readonly deleted?: readonly Document[];
}

/** How many charts, overlays, GitOps sources and plain files the objects come from. */
interface Origin {
  readonly charts: number;
  readonly overlays: number;
  readonly sources: number;
  readonly files: number;
}

export interface FolderSearchResult {
  readonly origin: Origin;
  readonly leftOut: readonly LeftOut[];
  /** YAML and JSON without objects. Only rules for such files evaluate them. */
  readonly others: readonly Source[];
  /** Why parts of the folder could not be rendered or read. */
  readonly unread: readonly EngineError[];
}

/**
 * Joins what was read at several paths. Findings refer to sources by name, so two renderings of one path must not share a name.
 * @throws {UsageError}
 */
export function together(read: readonly ReadSources[]): ReadSources {
  const sources = read.flatMap((one) => one.sources);
  const names = new Set<string>();
  for (const { name } of sources) {
    if (names.has(name))
      throw new UsageError(`${JSON.stringify(name)} is rendered twice`, 'check its sources in separate runs');
    names.add(name);
  }
  return {
    sources,
    warnings: read.flatMap((one) => one.warnings),
    unstable: read.flatMap((one) => one.unstable),
    unchecked: read.flatMap((one) => one.unchecked ?? []),
    ...searchedTogether(read.flatMap((one) => one.searched ?? [])),
  };
}

function searchedTogether(all: readonly FolderSearchResult[]): Pick<ReadSources, 'searched'> {
  if (all.length === 0) return {};
  const sum = (part: keyof Origin): number => all.reduce((total, { origin }) => total + origin[part], 0);
  return {
    searched: {
      origin: {
        charts: sum('charts'),
        overlays: sum('overlays'),
        sources: sum('sources'),
        files: sum('files'),
      },
      leftOut: all.flatMap(({ leftOut }) => leftOut),
      others: all.flatMap(({ others }) => others),
      unread: all.flatMap(({ unread }) => unread),
    },
  };
}
