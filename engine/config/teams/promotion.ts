// SPDX-License-Identifier: Apache-2.0
// Combines `promotion` of several layers, and gives the earlier environments their full names.
import { durationMs } from '../delivery.ts';
import type { MetricRule } from '../process.ts';
import type { Environment } from '../sections.ts';
import {
  addedUp,
  fieldsOf,
  itemsOf,
  type Merge,
  refuse,
  type Setting,
  settingsOf,
  strictest,
} from './layer.ts';

export function mergePromotion(merge: Merge): Pick<Environment, 'promotion'> {
  const all = settingsOf(merge, 'promotion');
  if (all[0] === undefined) return {};
  merge.note('/promotion', all[0]);
  const full = (name: string): string => merge.fullName(name, merge.main.name);
  const from = addedUp(
    merge,
    '/promotion/from',
    itemsOf(merge, '/promotion/from', ({ promotion }) => promotion?.from?.map(full)),
  );
  const soak = strictest(merge, 'soak', fieldsOf(all, 'soak'), durationMs);
  if (soak !== undefined) merge.note('/promotion/soak', soak);
  // A metric measures the environments of its own layer. Its Prometheus may know nothing of those that another layer adds.
  const listed = itemsOf(merge, '/promotion/metrics', ({ promotion }) =>
    promotion?.metrics?.map((metric) => ({
      ...metric,
      from: (metric.from ?? promotion.from ?? from).map(full),
    })),
  );
  const metrics = [...Map.groupBy(listed, ({ value }) => value.name).values()].flatMap((same, index) =>
    mergeMetric(merge, same, `/promotion/metrics/${index}`, from),
  );
  return { promotion: { from, ...(soak && { soak: soak.value }), ...(metrics.length > 0 && { metrics }) } };
}

function mergeMetric(
  merge: Merge,
  same: readonly Setting<MetricRule>[],
  pointer: string,
  earlier: readonly string[],
): MetricRule[] {
  const [first, ...later] = same;
  if (first === undefined) return [];
  merge.note(pointer, first);
  const { name, prometheus, query } = first.value;
  for (const one of later)
    if (one.layer === first.layer || one.value.prometheus !== prometheus || one.value.query !== query)
      refuse(
        merge,
        [one, first],
        (line) => `metric ${name} is already declared at ${line}: give it another name`,
      );
  const below = strictest(merge, `below of metric ${name}`, fieldsOf(same, 'below'), (value) => -value);
  const above = strictest(merge, `above of metric ${name}`, fieldsOf(same, 'above'), (value) => value);
  if (below !== undefined) merge.note(`${pointer}/below`, below);
  if (above !== undefined) merge.note(`${pointer}/above`, above);
  const from = [...new Set(same.flatMap(({ value }) => value.from ?? []))];
  const isOfAll = from.length === earlier.length && from.every((one) => earlier.includes(one));
  const limits = { ...(below && { below: below.value }), ...(above && { above: above.value }) };
  return [{ name, prometheus, query, ...limits, ...(!isOfAll && { from }) }];
}
