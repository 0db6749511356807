// SPDX-License-Identifier: Apache-2.0
// The report `--format markdown`, which a CI job posts as a comment on a merge request.

import { markdownCode, markdownTable, markdownText } from '../../base/escape/markdown.ts';
import type { Finding } from '../../engine/index.ts';
import { positionToEdit } from '../../engine/location.ts';
import { type CheckReport, isPageAddress } from '../../reports/html/report/check_report.ts';
import { countedText, exemptionsIn } from '../../reports/html/report/exemptions.ts';
import { byRule, type Group } from '../../reports/html/report/groups.ts';
import {
  isBlocking,
  objectName,
  objectsIn,
  partsText,
  plural,
  summaryOf,
  VERDICTS,
} from '../../reports/html/report/words.ts';

/** GitHub refuses comments of more than 65,536 characters. GitLab allows 1,000,000. A job may add some text of its own. */
const MOST_CHARACTERS = 60_000;
const MOST_RULES = 10;
const MOST_OF_NAME = 200;
const SIGNS = { allow: '✅', deny: '❌', error: '⚠️' } as const;

/** A comment for a merge request: the verdict, a table of rules, and all findings to unfold. A job finds its comment by the first line. */
export function markdownReport(reports: readonly CheckReport[]): string {
  let left = MOST_CHARACTERS;
  const parts = reports.map((report, index) => {
    const part = sectionOf(report, Math.floor(left / (reports.length - index)));
    left -= part.length;
    return part;
  });
  return ['<!-- countersign -->', ...parts].join('\n');
}

function sectionOf(report: CheckReport, room: number): string {
  const { decision } = report;
  const where = decision.environment === undefined ? '' : ` for ${markdownText(decision.environment)}`;
  const groups = byRule(decision.findings.filter(({ result }) => result !== 'skip'));
  const parts = partsText(decision);
  const sign = parts !== undefined && decision.verdict === 'allow' ? SIGNS.error : SIGNS[decision.verdict];
  const head = [
    `### ${sign} Countersign: ${VERDICTS[decision.verdict]}${where}${parts === undefined ? '' : `: ${parts}`}`,
    '',
    `${summaryOf(decision)}${report.skipped === undefined ? '' : `; ${markdownText(report.skipped)}`}`,
    '',
    ...tableOf(groups, report),
    ...uncheckedLines(decision),
    ...exemptLines(decision.findings),
  ].join('\n');
  const foot = `${footOf(decision)}${nextOf(report)}`;
  return `${head}\n${detailsOf(groups, room - head.length - foot.length)}${foot}`;
}

function tableOf(groups: readonly Group[], { titles }: CheckReport): readonly string[] {
  if (groups.length === 0) return [];
  const rows = groups.slice(0, MOST_RULES).map((group) => {
    const [worst] = group;
    const title = titles.get(worst.rule)?.title;
    return [
      group.some(isBlocking) ? worst.severity : 'warning',
      title === undefined ? markdownCode(worst.rule) : `${markdownText(title)} ${markdownCode(worst.rule)}`,
      String(objectsIn(group)),
      locationCode(worst),
    ];
  });
  const more = groups.length - rows.length;
  return [
    ...markdownTable(['Severity', 'Rule', 'Objects:', 'First place'], rows),
    ...(more > 0 ? ['', `and ${plural(more, 'more rule')}`] : []),
    '',
  ];
}

function uncheckedLines({ parts }: CheckReport['decision']): readonly string[] {
  const all = parts?.unchecked ?? [];
  const names = all.slice(0, MOST_RULES).map(({ part }) => markdownCode(part.slice(0, MOST_OF_NAME)));
  const more = all.length - names.length;
  return all.length === 0
    ? []
    : [`Not checked: ${names.join(', ')}${more > 0 ? `, and ${more} more` : ''}`, ''];
}

function exemptLines(findings: readonly Finding[]): readonly string[] {
  const all = exemptionsIn(findings);
  const lines = all.slice(0, MOST_RULES).map((one) => `- ${markdownText(countedText(one))}`);
  const more = all.length - lines.length;
  return all.length === 0
    ? []
    : [...lines, ...(more > 0 ? [`- and ${plural(more, 'more exemption')}`] : []), ''];
}

function locationCode({ location }: Finding): string {
  const place = location && positionToEdit(location);
  return place === undefined ? '' : markdownCode(`${place.file}:${place.line}`);
}

/** All findings by rule, as far as there is room. The text says how many are left out. */
function detailsOf(groups: readonly Group[], room: number): string {
  const count = groups.flat().length;
  if (count === 0) return '';
  const open = `<details><summary>${plural(count, 'finding')} with fixes</summary>\n`;
  const close = '\n</details>\n\n';
  const most = room - open.length - close.length - LAST_LINE;
  let text = '';
  let listed = 0;
  for (const { line, findings } of groups.flatMap(linesOf)) {
    if (text.length + line.length > most) break;
    text += line;
    listed += findings;
  }
  const more =
    listed === count
      ? ''
      : `\nand ${plural(count - listed, 'more finding')}, which have no room in a comment\n`;
  return `${open}${text}${more}${close}`;
}

/** The room that is reserved for the line that counts the omitted findings. */
const LAST_LINE = 200;

/** A heading with the fix of the rule, then one line for each finding. */
function linesOf(group: Group): readonly { readonly line: string; readonly findings: number }[] {
  const [{ rule, severity, remedy }] = group;
  const fix = remedy === undefined ? '' : `: ${markdownText(remedy)}`;
  const head = `\n**${severity}** ${markdownCode(rule)}${fix}\n\n`;
  return [{ line: head, findings: 0 }, ...group.map((finding) => ({ line: lineOf(finding), findings: 1 }))];
}

function lineOf(finding: Finding): string {
  const name = objectName(finding.object);
  const parts = [
    locationCode(finding),
    name === '' ? '' : `${markdownText(name)}:`,
    markdownText(finding.message),
  ];
  return `- ${parts.filter((part) => part !== '').join(' ')}\n`;
}

function nextOf({ explanation }: CheckReport): string {
  if (explanation === undefined) return '';
  return `\nNext: ${isPageAddress(explanation) ? `<${explanation}>` : markdownCode(explanation)}\n`;
}

function footOf({ id, setDigest, policies = [] }: CheckReport['decision']): string {
  if (id === undefined || setDigest === undefined) return '';
  const names = policies.map(({ name, revision }) => markdownText(`${name} ${revision}`)).join(', ');
  return `<sub>decision ${markdownCode(id)}, objects ${markdownCode(`sha256:${setDigest.slice(0, 12)}…`)}, policies ${names}</sub>\n`;
}
