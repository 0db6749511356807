// SPDX-License-Identifier: Apache-2.0
// Writes the Markdown page about one change in an audit sample: requester, approvals, rules, objects and proof. It also says how each fact
// is known.

import { oneLine } from '../../base/escape/log.ts';
import { markdownCode as code, markdownTable } from '../../base/escape/markdown.ts';
import { EngineError } from '../../engine/index.ts';
import { objectsOf } from '../../engine/record/listing.ts';
import {
  type DecisionPredicate,
  decisionTypeOf,
  type RecordedFinding,
} from '../../engine/record/predicate.ts';
import type { Check } from '../../engine/record/prove.ts';
import { exemptionText } from '../html/report/exemptions.ts';
import { type DecisionRecord, indexOf } from '../ledger/recorded.ts';
import { orReason } from './proofs.ts';

/** When the webhook first admitted an object of a record. */
interface FirstAdmission {
  readonly time: string;
  readonly id: string;
}

/** Finds the first admission of each object after a decision, in its environment. */
export interface Admissions {
  readonly found: ReadonlyMap<string, FirstAdmission>;
  /** Call it with every decision, in ledger order. It notes the later allowed admissions in `found`. @throws {EngineError} RECORD_LIST */
  add(other: DecisionPredicate): void;
}

/** Starts the search for the objects of one record. If the record's list of objects is missing, nothing is searched for. */
export function admissionsAfter({ decision, lists }: DecisionRecord): Admissions {
  const listed = orReason(() => objectsOf(decision.set, lists));
  const awaited = new Set(listed instanceof EngineError ? [] : listed.objects.map(({ id }) => id));
  const found = new Map<string, FirstAdmission>();
  function add(other: DecisionPredicate): void {
    const isLater = other.time >= decision.time && other.scope.environment === decision.scope.environment;
    if (awaited.size === 0 || other.phase !== 'admission' || other.verdict !== 'allow' || !isLater) return;
    for (const { id } of objectsOf(other.set, lists).objects)
      if (awaited.delete(id)) found.set(id, { time: other.time, id: other.id });
  }
  return { found, add };
}

/** The facts on the page that come from outside the record. */
export interface RecordPageContext {
  readonly admitted: ReadonlyMap<string, FirstAdmission>;
  /** For each cluster, the webhook's latest statement on whether the objects were applied. */
  readonly applied?: readonly string[];
  /** The file of the public key that verifies the record. */
  readonly key: string;
  /** Further flags of the command that verifies the record, each with a space before it. */
  readonly flags: string;
}

/** The page of one change. `checks` are the results of verifying its record. The page lies two folders below the trust files. */
export function sampledChangePage(
  record: DecisionRecord,
  checks: readonly Check[],
  { admitted, applied = [], key, flags }: RecordPageContext,
): string {
  const { decision } = record;
  const { environment = '' } = decision.scope;
  return `${[
    `# Change ${decision.id}`,
    '',
    `- environment: ${code(environment)}`,
    `- decided: ${decision.time}, ${decision.verdict} by ${decision.basis}, entry ${indexOf(record)} of the ledger`,
    `- requested by: ${requesterOf(decision)}`,
    ...approvalLines(decision),
    ...applied.map((text) => `- applied: ${code(text)}`),
    ...(decision.approval === undefined
      ? []
      : [`- approved by the record sha256:${decision.approval.sha256}`]),
    ...(decision.change?.id === undefined
      ? []
      : [
          `- ticket: ${code(decision.change.id)} of ${code(decision.change.system ?? '')} (${decision.change.trust})`,
        ]),
    '',
    '## Rules',
    '',
    ...ruleLines(decision),
    '',
    '## Objects',
    '',
    ...objectLines(record, admitted),
    '',
    '## Proof',
    '',
    ...checks.map(({ name, holds, detail }) => `- ${holds ? 'ok' : '**no**'} ${name}: ${code(detail)}`),
    '',
    '```sh',
    `countersign verify record record.json --trust ../../trust.json --env ${shell(environment)}${flags}`,
    `cosign verify-blob-attestation --key ../../${key} --bundle record.json --trusted-root ../../trusted_root.json \\`,
    `  --type ${decisionTypeOf(decision)} set.txt`,
    '```',
  ].join('\n')}\n`;
}

function objectLines(
  { decision, lists }: DecisionRecord,
  admitted: ReadonlyMap<string, FirstAdmission>,
): readonly string[] {
  const listed = orReason(() => objectsOf(decision.set, lists));
  if (listed instanceof EngineError) return [`**The objects are not known**: ${code(listed.message)}`];
  return markdownTable(
    ['object', 'SHA-256', 'first admitted'],
    listed.objects.map(({ id, digest }) => {
      const one = admitted.get(id);
      const when = one === undefined ? 'no record of it' : `${one.time}, record ${one.id}`;
      return [code(id), digest.sha256, when];
    }),
  );
}

/** Quotes an argument for a shell. A line feed would end the code block, so it is escaped. */
const shell = (text: string): string => `'${oneLine(text).replaceAll("'", "'\\''")}'`;

const requesterOf = ({ requester }: DecisionPredicate): string =>
  requester === undefined
    ? 'the record does not say'
    : `${code(requester.id)} (${requester.how}, ${requester.trust})`;

function approvalLines({ approvalRule }: DecisionPredicate): readonly string[] {
  if (approvalRule === undefined) return ['- approvals: the record names no rule that required any'];
  const { required, got, excluded } = approvalRule;
  return [
    `- approvals required: ${required.map(({ role, count }) => `${count} of ${code(role)}`).join(', ') || 'none'}`,
    ...got.map(
      ({ person, role, how }) =>
        `- approved by: ${code(person)} as ${code(role)}${how === 'forge' ? ' (imported: it covers the change there, not exactly these objects)' : ''}`,
    ),
    ...excluded.map(({ person, why }) => `- not counted: ${code(person)}, ${code(why)}`),
  ];
}

/** The result of a finding, and why it did not deny. */
const resultOf = ({ result, waiver, exemption, inherited, wouldDeny }: RecordedFinding): string =>
  [
    result,
    ...(waiver === undefined ? [] : [`waiver ${waiver}`]),
    ...(exemption === undefined ? [] : [exemptionText(exemption)]),
    ...(inherited === undefined ? [] : ['existed before']),
    ...(wouldDeny === undefined ? [] : ['not enforced yet']),
  ].join(', ');

function ruleLines({ passed, findings, policies }: DecisionPredicate): readonly string[] {
  // Rules about approvals and locks are never counted as passed, but they may have findings.
  const found = findings.map(({ rule }) => [rule, 0] as const);
  const rules = Object.entries({ ...Object.fromEntries(found), ...passed }).sort(([a], [b]) =>
    a < b ? -1 : 1,
  );
  return [
    ...policies.map(({ name, digest }) => `- policy ${code(name)} sha256:${digest.sha256}`),
    '',
    ...markdownTable(
      ['rule', 'objects that passed:', 'findings'],
      rules.map(([rule, count]) => {
        const own = findings.filter((finding) => finding.rule === rule);
        const said = own.map(resultOf);
        return [code(rule), `${count}`, said.length === 0 ? 'none' : code(said.join('; '))];
      }),
    ),
  ];
}
