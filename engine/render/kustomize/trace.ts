// SPDX-License-Identifier: Apache-2.0
// Traces findings in a build that has charts or remotes. If no line of the user decides a value, the entry that brings the object does.
import { join, relative, resolve } from 'node:path';
import type { Location } from '../../error.ts';
import type { Trace } from '../../manifest/index.ts';
import type { KustomizeSource } from '../source.ts';
import { traceFolder } from '../trace/index.ts';
import { plainLocation } from '../trace/values.ts';
import type { Collection } from './collect.ts';
import type { InflatedChart } from './inflate.ts';
import { placeOf } from './kustomization.ts';

export function traceBuild(
  folder: KustomizeSource,
  into: Collection,
  charts: readonly InflatedChart[],
): Trace {
  const { sandbox, yaml } = into;
  const { path, changedBy } = folder;
  const ofFiles = traceFolder({ path, files: sandbox.files, yaml, ...(changedBy && { changedBy }) });
  let paths: ReadonlyMap<string, string> | undefined;
  const decided = (location: Location, at: Location | undefined): Location =>
    at === undefined || (location.decidedBy && !isRemote(location.decidedBy.file))
      ? location
      : { ...location, decidedBy: { ...location.decidedBy, ...plainLocation(at) } };
  return async (traced) => {
    const { source = '' } = traced.location;
    const makers = charts.filter(({ templates }) => templates.has(source));
    for (const chart of makers) {
      const found = await chart.trace(traced);
      // Only the chart that made the object finds it in its output.
      if (found.sourceLine !== undefined || makers.length === 1)
        return decided(found, chart.isForeign ? placeOf(chart.entry) : undefined);
    }
    paths ??= new Map([...sandbox.files.keys()].toReversed().map((one) => [sandbox.nameOf(one), one]));
    const file = paths.get(source);
    if (file === undefined || makers.length > 0) return traced.location;
    const { decidedBy, ...found } = await ofFiles({
      ...traced,
      location: { ...traced.location, source: join(path, relative(sandbox.top, file)) },
    });
    // Patches are named relative to the folder, and the settings of a controller by their own file.
    const patch = decidedBy && resolve(sandbox.top, relative(path, decidedBy.file));
    const named =
      decidedBy && patch && sandbox.files.has(patch)
        ? { ...decidedBy, file: sandbox.nameOf(patch) }
        : decidedBy;
    return decided({ ...found, source, ...(named && { decidedBy: named }) }, sandbox.referenceTo(file));
  };
}

/** The name of a remote is a URL, or an address for SSH. */
const isRemote = (name: string): boolean => /^[a-z][a-z0-9+.-]*:\/\/|^[^/]+:/i.test(name);
