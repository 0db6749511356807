// SPDX-License-Identifier: Apache-2.0
// The report for people. A few findings are printed one after the other, each with its object and remedy. More findings are grouped
// by rule, and by default the report fits a screen.
// `textReport` chooses between by_object.ts and by_rule.ts, and adds the table of rules (table.ts) and the verdict (summary.ts).
// notices.ts lists the notices about a set.

import { plural } from '../../../base/text.ts';
import { isSetNotice } from '../../../engine/evaluate/decide/notices.ts';
import type { Decision, Finding } from '../../../engine/index.ts';
import { countedText, exemptionsIn } from '../../../reports/html/report/exemptions.ts';
import type { ReportContext } from '../context.ts';
import { byRank, groupByRule, type RuleGroup } from '../groups.ts';
import { byPlace } from '../place_order.ts';
import { findingLines } from './by_object.ts';
import { allBlocks, blocksWithin, type ReportLines } from './by_rule.ts';
import { DEFAULT_LAYOUT, nextLine, type TextLayout } from './layout.ts';
import { noticeLines } from './notices.ts';
import { type Paint, paintFor } from './paint.ts';
import { verdictLines } from './summary.ts';
import { tableOf } from './table.ts';
import { wrap } from './wrap.ts';

/** Up to this many findings are printed one by one, without grouping. */
const FEW = 5;

export function textReport(decision: Decision, context: ReportContext): string {
  const { findings } = decision;
  if (findings.length <= FEW || context.layout?.group === 'object')
    return reportOf(findings, decision, context);
  const { notices = [], others = [] } = Object.groupBy(findings, (one) =>
    isSetNotice(one) ? 'notices' : 'others',
  );
  return text(noticeLines(notices)) + reportOf(others, decision, context);
}

function reportOf(findings: readonly Finding[], decision: Decision, context: ReportContext): string {
  const paint = paintFor(context.colour);
  const layout = context.layout ?? DEFAULT_LAYOUT;
  const last = verdictLines(decision, context, paint);
  const next =
    decision.verdict === 'deny' && context.explanation !== undefined ? [nextLine(context.explanation)] : [];
  if (layout.group === 'object')
    return text([...findingsOneByOne([...findings].sort(byPlace), paint), last, ...next]);
  const shown = findings.filter(
    ({ result }) => result !== 'skip' || layout.isWhole || findings.length <= FEW,
  );
  if (shown.length > FEW) return text(grouped(findings, { shown, layout, paint, last }));
  const sorted = [...shown].sort((a, b) => byRank(a, b) || byPlace(a, b));
  return text([
    ...findingsOneByOne(sorted, paint),
    ...exemptLines(findings, shown),
    ...notShown(findings.length - shown.length),
    last,
    ...next,
  ]);
}

const text = (lines: readonly string[]): string => [...lines, ''].join('\n');

const findingsOneByOne = (findings: readonly Finding[], paint: Paint): readonly string[] =>
  findings.flatMap((finding) => findingLines(finding, paint));

/** The exemptions of the findings that are left out. A short report must still say why it allows. */
function exemptLines(findings: readonly Finding[], shown: readonly Finding[]): readonly string[] {
  const listed = new Set(shown);
  return exemptionsIn(findings.filter((one) => !listed.has(one))).flatMap((one) => wrap(countedText(one), 0));
}

const notShown = (count: number): readonly string[] =>
  count === 0 ? [] : [`not shown: ${plural(count, 'finding')} (--all prints everything)`];

/** How many lines a grouped report always has: two empty lines around the table, the line `not shown`, and the verdict. */
const FIXED_LINES = 4;

/** A block for each rule, then the table of rules, the verdict (`last`) and hints. The blocks get the lines that the rest leaves. */
function grouped(
  findings: readonly Finding[],
  {
    shown,
    layout,
    paint,
    last,
  }: {
    readonly shown: readonly Finding[];
    readonly layout: TextLayout;
    readonly paint: Paint;
    readonly last: string;
  },
): readonly string[] {
  const groups = groupByRule(shown);
  const table = tableOf(groups, layout, paint);
  const next = layout.next(groups);
  const exempt = exemptLines(findings, shown);
  const room = layout.lines - table.length - exempt.length - next.length - FIXED_LINES;
  const blocks = layout.isWhole ? allBlocks(groups, paint) : blockingFirst(groups, room, paint);
  return [
    ...blocks.lines,
    ...(blocks.lines.length > 0 ? [''] : []),
    ...table,
    '',
    ...exempt,
    ...notShown(findings.length - blocks.findings),
    last,
    ...next,
  ];
}

/** Warnings get the room that blocking findings leave. */
function blockingFirst(groups: readonly RuleGroup[], room: number, paint: Paint): ReportLines {
  const isBlocking = ({ result }: RuleGroup): boolean => result === 'error' || result === 'fail';
  const first = blocksWithin(groups.filter(isBlocking), room, paint);
  const others = groups.filter((group) => !isBlocking(group));
  const second = blocksWithin(others, room - first.lines.length, paint);
  return { lines: [...first.lines, ...second.lines], findings: first.findings + second.findings };
}
