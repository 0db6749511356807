// SPDX-License-Identifier: Apache-2.0
// For the report of `check`: counts the charts, overlays and files that a searched folder's objects come from, and the files that were left
// out.

import { oneLine } from '../../base/escape/log.ts';
import { plural } from '../../base/text.ts';
import type { Document } from '../../engine/manifest/index.ts';
import type { LeftOut } from '../../project/discover/search.ts';
import type { ReadSources } from '../../project/discover/sources.ts';
import type { Args } from '../args.ts';
import type { Io } from '../io.ts';

const REASONS: Readonly<Record<LeftOut['reason'], string>> = {
  name: 'neither YAML nor JSON',
  excluded: 'excluded',
  ignored: 'ignored by Git',
  hidden: 'hidden folder',
  dependencies: 'installed packages',
  library: 'library chart, which is only rendered as a part of other charts',
  'no objects': 'no Kubernetes objects',
  tool: 'configuration of a tool, not an object of the cluster',
  template: 'template of a chart',
  unused: 'no overlay uses it',
};

/**
 * Returns one line about a searched folder; undefined for named files. With `--explain-files` it prints each path that is left out.
 */
export function describeSearch(
  { inputs, all }: { readonly inputs: ReadSources; readonly all: readonly Document[] },
  args: Args,
  io: Io,
): string | undefined {
  const { searched } = inputs;
  if (searched === undefined) return undefined;
  const evaluated = new Set(all.map(({ file }) => file));
  const values = new Set(inputs.sources.flatMap(({ rendering }) => rendering?.values ?? []));
  const others = searched.others
    .filter(({ name }) => !evaluated.has(name) && !values.has(name))
    .map(({ name }): LeftOut => ({ path: name, reason: 'no objects' }));
  const leftOut = [...searched.leftOut, ...others];
  if (args.has('explain-files'))
    for (const { path, reason } of leftOut.sort((a, b) => (a.path < b.path ? -1 : 1)))
      io.err(`left out: ${oneLine(path)} (${REASONS[reason]})\n`);
  const isPlain = leftOut.length === 0 && inputs.sources.every(({ origins }) => origins === undefined);
  if (isPlain) return undefined;
  const files = inputs.sources.filter(
    ({ name, origins }) => origins === undefined && evaluated.has(name),
  ).length;
  return originText(all.length, { ...searched.origin, files }, leftOut.length, args.has('explain-files'));
}

type Counts = NonNullable<ReadSources['searched']>['origin'];

function originText(objects: number, counts: Counts, leftOut: number, isExplained: boolean): string {
  const parts = [
    ...(counts.charts > 0 ? [plural(counts.charts, 'chart')] : []),
    ...(counts.overlays > 0 ? [plural(counts.overlays, 'overlay')] : []),
    ...(counts.sources > 0 ? [plural(counts.sources, 'GitOps source')] : []),
    ...(counts.files > 0 ? [plural(counts.files, 'file')] : []),
  ];
  const last = parts.pop() ?? 'no files';
  const from = parts.length === 0 ? last : `${parts.join(', ')} and ${last}`;
  const hint = isExplained ? '' : ' (--explain-files lists them)';
  const rest = leftOut === 0 ? '' : `; ${plural(leftOut, 'other file')} left out${hint}`;
  return `${plural(objects, 'object')} from ${from}${rest}`;
}
