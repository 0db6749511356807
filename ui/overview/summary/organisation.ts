// SPDX-License-Identifier: Apache-2.0
// Counts the decisions of a period by owner (project, team or group) and by rule, for the tables of the overview.

import { bytewise } from '../../../base/text.ts';
import { APPROVAL_RULE } from '../../../engine/approvals/approval.ts';
import type { Dimension, Overview, OwnerRow, RuleRow } from '../../../reports/summary/summary.ts';
import { field } from '../../records/index.ts';
import type { DecisionCount, RecordIndex, Scope } from '../../site/index.ts';
import { type Days, filterOf } from './options.ts';

/** One row for each owner with a decision, a waiting change or an exception. The most denials come first. */
export function ownerRowsOf(
  records: RecordIndex,
  overview: Overview,
  { scope, days, by }: { scope: Scope; days: Days; by: Dimension },
): readonly OwnerRow[] {
  const { unit, periods } = overview.trend;
  const filter = filterOf(scope, days);
  const charted = filterOf(scope, { from: periods[0]?.from ?? days.from, to: days.to });
  const byOwner = (counts: readonly DecisionCount[]) => Map.groupBy(counts, ({ keys }) => keys[by]);
  const totals = byOwner(records.count(filter, [by]));
  const rules = byOwner(records.count({ ...filter, onlyDenials: true }, [by, 'rule']));
  const trends = byOwner(records.count({ ...charted, onlyDenials: true }, [by, unit]));
  const waiting = Map.groupBy(
    overview.environments.flatMap(({ changes }) => changes?.waiting ?? []),
    (change) => change[by],
  );
  const exceptions = Map.groupBy(
    overview.exceptions.flatMap(({ owners }): readonly (string | undefined)[] =>
      owners[by].length === 0 ? [undefined] : owners[by],
    ),
    (name) => name,
  );
  return [...new Set([...totals.keys(), ...waiting.keys(), ...exceptions.keys()])]
    .map((name): OwnerRow => {
      const { decisions = 0, denied = 0 } = totals.get(name)?.[0] ?? {};
      const [rule] = (rules.get(name) ?? [])
        .filter(isAboutObjects)
        .map((one) => ({ id: one.keys.rule ?? '', denied: one.denied }))
        .sort(byDenials);
      return {
        ...field('name', name),
        decisions,
        denied,
        trend: periods.map(
          ({ from }) => trends.get(name)?.find(({ keys }) => keys[unit] === from)?.denied ?? 0,
        ),
        waiting: waiting.get(name)?.length ?? 0,
        exceptions: exceptions.get(name)?.length ?? 0,
        ...field('rule', rule),
      };
    })
    .sort((a, b) => b.denied - a.denied || byName(a, b));
}

/** Orders owners by name. The row without a name comes last. */
export const byName = ({ name: a }: Pick<OwnerRow, 'name'>, { name: b }: Pick<OwnerRow, 'name'>): number =>
  a === undefined || b === undefined ? Number(a === undefined) - Number(b === undefined) : bytewise(a, b);

/** Leaves out the rule for missing approvals. A change that other rules deny usually fails it too, so it would top every list. */
const isAboutObjects = ({ keys }: DecisionCount): boolean => keys.rule !== APPROVAL_RULE;

type RuleDenials = Pick<RuleRow, 'id' | 'denied'>;

const byDenials = (a: RuleDenials, b: RuleDenials): number => b.denied - a.denied || bytewise(a.id, b.id);

/** The rules that denied or were waived. */
export function ruleRowsOf(records: RecordIndex, scope: Scope, days: Days): readonly RuleRow[] {
  const filter = filterOf(scope, days);
  const inProjects = records
    .count({ ...filter, onlyDenials: true }, ['rule', 'project'])
    .filter(({ keys }) => keys.project !== undefined);
  const projects = Map.groupBy(inProjects, ({ keys }) => keys.rule);
  return records
    .count(filter, ['rule'])
    .filter((one) => isAboutObjects(one) && one.denied + one.waived > 0)
    .map(({ keys: { rule: id = '' }, denied, waived }) => ({
      id,
      denied,
      waived,
      projects: projects.get(id)?.length ?? 0,
    }))
    .sort(byDenials);
}
