// SPDX-License-Identifier: Apache-2.0
// For `countersign explain ID`: a Markdown page about a recorded decision. It lists the findings, and the people who can let a denied
// change through.

import { oneLine } from '../../base/escape/log.ts';
import { isApprovalRule } from '../../engine/approvals/index.ts';
import { recordedAct } from '../../engine/delivery/on_call/index.ts';
import type { DecisionPredicate, RecordedFinding, RecordedProof } from '../../engine/record/predicate.ts';
import { processLines } from '../../engine/record/process_lines.ts';
import type { FindingExplanation } from '../../reports/explain/findings.ts';
import { exemptionText } from '../../reports/html/report/exemptions.ts';
import { capitalised } from '../../reports/html/report/words.ts';
import { approvalPart, type DeniedChange, emergencyPart, waiverPart } from './ways.ts';

/** The content of the page. `denied` is absent if there is nothing to let through. */
export interface DecisionPage {
  readonly decision: DecisionPredicate;
  /** What a server has found in the stored inputs, in the order of the record's findings. */
  readonly messages?: readonly Pick<FindingExplanation, 'message' | 'remedy'>[];
  readonly denied: DeniedChange | undefined;
  /** The paragraphs about rejections, which are signed vetoes of people against this change. */
  readonly rejections: readonly string[];
  readonly titleOf: (rule: string) => string | undefined;
}

const VERDICTS = { allow: 'Allowed', deny: 'Denied', error: 'Not decided' } as const;
const RESULTS = {
  fail: 'What was denied',
  error: 'Errors: these objects were not evaluated',
  warn: 'Warnings',
  waived: 'What was waived',
  exempt: 'What is exempt',
  skip: 'What was only recorded',
};
type FindingSection = keyof typeof RESULTS;
const PARTS: readonly FindingSection[] = ['fail', 'error', 'warn', 'waived', 'exempt', 'skip'];
const MOST_OBJECTS = 5;

type ShownFinding = RecordedFinding & Pick<FindingExplanation, 'message' | 'remedy'>;

export function decisionPage({ decision, messages = [], denied, rejections, titleOf }: DecisionPage): string {
  const { id, verdict, time, scope, requester, phase, basis } = decision;
  const act = recordedAct(decision.findings);
  const facts = [
    ['Record', id],
    ['Time', time],
    ['Made by', phase === 'admission' ? 'the webhook' : phase],
    ['Requester', requester === undefined ? 'not known' : requester.id],
    ...(act === undefined ? [] : [['Act on call', act]]),
    ...(basis === 'policy' ? [] : [['Let through by', basis]]),
    ...processLines(decision).map(([name, text]) => [capitalised(name), oneLine(text)]),
  ];
  const findings = decision.findings.map((one, index) => ({ ...one, ...messages[index] }));
  const parts = PARTS.flatMap((part) => findingsPart(part, { ...decision, findings }, titleOf));
  return [
    `# ${VERDICTS[verdict]}${scope.environment === undefined ? '' : `: ${scope.environment}`}`,
    facts.map(([name, value]) => `- ${name}: ${value}`).join('\n'),
    ...parts,
    ...proofPart(decision),
    ...(verdict === 'deny' ? fixPart(decision) : []),
    // Nobody can sign for a request that belongs to no environment.
    ...(verdict === 'deny' && scope.environment !== undefined ? waysOf(denied, rejections) : []),
  ].join('\n\n');
}

function partOf({ result, waiver, exemption }: RecordedFinding): FindingSection {
  if (result !== 'skip') return result;
  return waiver !== undefined ? 'waived' : exemption === undefined ? 'skip' : 'exempt';
}

/**
 * One section of the page: its findings by rule, each with its first objects. `omittedFindings` are only counted in the record, not listed.
 */
function findingsPart(
  part: FindingSection,
  {
    findings,
    omittedFindings = [],
  }: Pick<DecisionPredicate, 'omittedFindings'> & { readonly findings: readonly ShownFinding[] },
  titleOf: DecisionPage['titleOf'],
): readonly string[] {
  const byRule = Map.groupBy(
    findings.filter((one) => partOf(one) === part),
    ({ rule }) => rule,
  );
  const omitted = omittedFindings.filter((one) => one.result === part);
  if (byRule.size + omitted.length === 0) return [];
  const rules = [...byRule].flatMap(([rule, found]) => [
    [`\`${rule}\``, `(${found[0]?.severity})`, titleOf(rule) ?? ''].join(' ').trim(),
    objectsOf(found).join('\n'),
    ...found.slice(0, 1).flatMap(({ remedy }) => (remedy === undefined ? [] : `Fix: ${oneLine(remedy)}`)),
  ]);
  return [
    `## ${RESULTS[part]}`,
    ...rules,
    ...omitted.map(({ rule, count }) => `\`${rule}\`: ${count} more findings`),
  ];
}

/** An object id is `group/Kind/namespace/name`, so one that begins with `///` names no Kubernetes object. */
function objectsOf(findings: readonly ShownFinding[]): readonly string[] {
  const places = findings.map(
    ({ object, path, message, ...finding }) =>
      `- ${object.startsWith('///') ? 'the change as a whole' : object}${path === undefined ? '' : `, at ${path}`}${exceptionNote(finding)}${message === undefined ? '' : `: ${oneLine(message)}`}`,
  );
  const rest = places.length - MOST_OBJECTS;
  return [...places.slice(0, MOST_OBJECTS), ...(rest > 0 ? [`- and ${rest} more`] : [])];
}

/** Why a finding that could deny did not. */
function exceptionNote({
  exemption,
  inherited,
  wouldDeny,
}: Pick<RecordedFinding, 'exemption' | 'inherited' | 'wouldDeny'>): string {
  if (exemption !== undefined) return ` (${oneLine(exemptionText(exemption))})`;
  if (inherited === true) return ' (existing)';
  return wouldDeny === true ? ' (would be denied if the rule were enforced)' : '';
}

const RELATIONS = {
  'previous-version': 'the version before this update',
  owner: 'the owner',
  predecessor: 'an earlier object of the same workload',
} as const satisfies Record<RecordedProof['relation'], string>;

/**
 * The webhook only warns of an "existing" finding, which the cluster had before the request. This section names the objects that prove it.
 */
function proofPart({ existing = [] }: DecisionPredicate): readonly string[] {
  if (existing.length === 0) return [];
  const lines = existing.map(({ relation, object, uid, resourceVersion, digest }) =>
    [
      `- ${RELATIONS[relation]}: ${object}`,
      ...(uid === undefined ? [] : [`uid ${uid}`]),
      ...(resourceVersion === undefined ? [] : [`resourceVersion ${resourceVersion}`]),
      `sha256:${digest.sha256}`,
    ].join(', '),
  );
  return [
    '## Why findings count as existing',
    'The API server had these objects, and they had the same findings:',
    lines.map(oneLine).join('\n'),
  ];
}

function fixPart({ findings }: DecisionPredicate): readonly string[] {
  const failed = findings.filter(({ result }) => result === 'fail').map(({ rule }) => rule);
  const rules = [...new Set(failed)].filter((rule) => !isApprovalRule(rule));
  const pages = rules.map((rule) => `\`countersign explain ${rule}\``).join(', ');
  return [
    '## What to do',
    ...(rules.length === 0 ? [] : [`Fix what was found. These commands say how: ${pages}.`]),
  ];
}

const PLACEHOLDERS =
  'Replace REASON and TICKET. A file such as `alice.pem` stands for the private key of that person.';

/** The paragraphs on how to let the change through: lifting rejections, waivers, approvals, and break-glass (an emergency override). */
function waysOf(denied: DeniedChange | undefined, rejections: readonly string[]): readonly string[] {
  if (denied === undefined)
    return [
      'The Project of this environment says who may let the change through. Name it with `--project FILE`.',
    ];
  // Break-glass does not lift a rejection.
  const emergency = rejections.length === 0 ? emergencyPart(denied) : [];
  const parts = [...rejections, ...waiverPart(denied), ...approvalPart(denied), ...emergency];
  return parts.some((part) => part.startsWith('```'))
    ? [...parts, denied.isServed ? 'Replace the words in capitals.' : PLACEHOLDERS]
    : parts;
}
