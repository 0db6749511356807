// SPDX-License-Identifier: Apache-2.0
// Traces findings in a build that has charts or remotes. If no line of the user decides a value, the entry that brings the object does.
import { join, relative, resolve } from 'node:path';
import type { Location } from '../../error.ts';
import { isRemoteName } from '../../location.ts';
import type { Trace, TracedLocation } from '../../manifest/index.ts';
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
  const decided = (location: TracedLocation, at: Location | undefined): TracedLocation =>
    at === undefined || (location.decidedBy && !isRemoteName(location.decidedBy.file))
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
    const { decidedBy, slot, ...found } = await ofFiles({
      ...traced,
      location: { ...traced.location, source: join(path, relative(sandbox.top, file)) },
    });
    // Patches are named relative to the folder, and the settings of a controller by their own file.
    const named = <Place extends { readonly file: string }>(place: Place): Place => {
      const patch = resolve(sandbox.top, relative(path, place.file));
      return sandbox.files.has(patch) ? { ...place, file: sandbox.nameOf(patch) } : place;
    };
    return decided(
      {
        ...found,
        source,
        ...(decidedBy && { decidedBy: named(decidedBy) }),
        ...(slot && { slot: named(slot) }),
      },
      sandbox.referenceTo(file),
    );
  };
}
