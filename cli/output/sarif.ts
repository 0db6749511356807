// SPDX-License-Identifier: Apache-2.0
// The report `--format sarif`, for code scanning services such as GitHub's.

import { jsonText } from '../../base/escape/json.ts';
import { sarifText, sarifUri } from '../../base/escape/sarif.ts';
import { type Decision, type Finding, objectId } from '../../engine/index.ts';
import { type FilePosition, templatePositionOf } from '../../engine/location.ts';
import { findInstallation } from '../../project/installation.ts';
import { readRulePage } from '../../project/policies/pages.ts';
import { exemptionText } from '../../reports/html/report/exemptions.ts';
import { rankOf } from '../../reports/html/report/groups.ts';
import { isBlocking, partsText, plural } from '../../reports/html/report/words.ts';
import { settingOf } from '../../reports/location.ts';
import type { ReportContext } from './context.ts';
import { fingerprintOf } from './fingerprint.ts';
import { placeInRepository } from './repository.ts';
import { skippedText } from './skipped.ts';

const LEVELS = { fail: 'error', error: 'error', warn: 'warning', skip: 'note' } as const;
const SCORES = { low: '3.0', medium: '5.5', high: '8.0', critical: '9.5' } as const;

/** GitHub rejects a file with more results, or with more tags of one rule. */
const GITHUB_MOST = { results: 25_000, tags: 20 } as const;

/**
 * SARIF 2.1.0 as code scanning services read it.
 * @param isForGithub keeps to GitHub's limits, and leaves out suppressed findings, which GitHub would show as open alerts
 * @see https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html
 */
export function sarifReport(decision: Decision, context: ReportContext, isForGithub = false): string {
  const { findings, notes } = isForGithub
    ? forGithub(decision.findings)
    : { findings: decision.findings, notes: [] };
  const codes = [...new Set(findings.map((finding) => finding.rule))].sort();
  const notifications = [partsText(decision) ?? [], skippedText(context.skipped) ?? [], notes]
    .flat()
    .map((text) => ({ level: 'note', message: { text } }));
  const run = {
    tool: {
      driver: {
        name: 'countersign',
        version: context.version,
        rules: codes.map((code) => ruleOf(code, findings, context)),
      },
    },
    automationDetails: { id: `countersign/${decision.environment ?? 'baseline'}/` },
    invocations: [
      {
        executionSuccessful: decision.verdict !== 'error',
        ...(notifications.length === 0 ? {} : { toolExecutionNotifications: notifications }),
      },
    ],
    columnKind: 'utf16CodeUnits',
    results: findings.map((finding) => resultOf(finding, codes.indexOf(finding.rule), context)),
  };
  const log = { $schema: 'https://json.schemastore.org/sarif-2.1.0.json', version: '2.1.0', runs: [run] };
  return `${jsonText(log, 2)}\n`;
}

function forGithub(all: readonly Finding[]): {
  readonly findings: readonly Finding[];
  readonly notes: readonly string[];
} {
  const open = all.filter(({ result }) => result !== 'skip');
  const findings = open
    .toSorted((a, b) => Number(isBlocking(b)) - Number(isBlocking(a)) || rankOf(a) - rankOf(b))
    .slice(0, GITHUB_MOST.results)
    .map((finding) => ({ ...finding, controls: finding.controls.slice(0, GITHUB_MOST.tags) }));
  const left = [
    [all.length - open.length, 'waived, exempt or skipped'],
    [open.length - findings.length, 'more than GitHub accepts'],
  ] as const;
  const notes = left.flatMap(([count, why]) =>
    count === 0 ? [] : [`this report leaves out ${plural(count, 'finding')}: ${why}`],
  );
  return { findings, notes };
}

function ruleOf(code: string, findings: readonly Finding[], context: ReportContext): object {
  const first = findings.find((finding) => finding.rule === code);
  const known = context.titles.get(code);
  return {
    id: code,
    shortDescription: { text: sarifText(known?.title ?? code) },
    ...helpFor(code, known?.remedy),
    properties: {
      tags: [...(first?.controls ?? [])],
      'security-severity': SCORES[first?.severity ?? 'medium'],
    },
  };
}

/** The page of a shipped rule, which viewers show beside its findings. A rule of the user has only its remedy. */
function helpFor(code: string, remedy: string | undefined): object {
  const page = remedy === undefined ? undefined : readRulePage(findInstallation().policies, code);
  if (remedy === undefined) return {};
  if (page === undefined) return { help: { text: sarifText(remedy) } };
  // Links between the pages would lead nowhere in a viewer.
  const markdown = page.markdown.replace(/\[([^\]]+)\]\((?!https?:)[^)]+\)/g, '$1');
  return { help: { text: sarifText(remedy), markdown } };
}

function resultOf(finding: Finding, ruleIndex: number, { project }: ReportContext): object {
  const id = objectId(finding.object);
  return {
    ruleId: finding.rule,
    ruleIndex,
    level: LEVELS[finding.result],
    message: {
      text: sarifText([finding.message, finding.remedy ?? []].flat().join('\n')),
    },
    locations: [
      {
        ...physical(finding, project),
        logicalLocations: [{ fullyQualifiedName: `${id}${finding.path ?? ''}`, kind: 'object' }],
      },
    ],
    ...related(finding),
    partialFingerprints: { 'countersign/v1': fingerprintOf(finding) },
    ...suppressed(finding),
  };
}

/** Waivers and exemptions are suppressions that were decided outside of the tool (SARIF 3.35). */
function suppressed({ waiver, exemption }: Finding): object {
  const justification =
    waiver === undefined ? exemption && exemptionText(exemption) : `signed statement sha256:${waiver}`;
  return justification === undefined ? {} : { suppressions: [{ kind: 'external', justification }] };
}

/** The place that a person edits. The place in the rendered stream is a property, since viewers would look for it in the file. */
function physical(finding: Finding, project: string | undefined): object {
  const { source, file, line, column } = finding.location ?? {};
  return {
    // GitHub rejects the whole file if one result has no physical location.
    physicalLocation: regionOf(placeInRepository(finding, project)),
    ...(source === undefined ? {} : { properties: { rendered: { path: file, line, column } } }),
  };
}

const regionOf = ({ file, line, column }: FilePosition): object => ({
  artifactLocation: { uri: sarifUri(file) },
  region: { startLine: line, startColumn: column },
});

/** The template or resource file, if another file decides the finding. */
function related({ location }: Finding): object {
  const source = location?.decidedBy === undefined ? undefined : templatePositionOf(location);
  const text = location && settingOf(location);
  if (source === undefined || text === undefined) return {};
  return { relatedLocations: [{ physicalLocation: regionOf(source), message: { text: sarifText(text) } }] };
}
