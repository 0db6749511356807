// SPDX-License-Identifier: Apache-2.0
// Renders `index.html` of an evidence pack: the folder of signed records that an auditor receives. The page assumes no knowledge of
// Countersign, and explains how to verify the records.

import { type DecisionPredicate, decisionTypeOf } from '../../../engine/record/predicate.ts';
import { type Html, html } from '../html.ts';
import { mark } from '../marks.ts';
import { facts, pageOf, section } from '../page.ts';
import { exemptionsIn, exemptionText } from '../report/exemptions.ts';
import { dateOf, plural, VERDICTS } from '../report/words.ts';
import type { Assessment } from './assessment.ts';
import { controlSections, FOOT, opening, TERMS } from './report.ts';
import { CONTROLS_STYLE } from './style.ts';
import { columns, table } from './table.ts';

export interface PackedDecision {
  readonly decision: DecisionPredicate;
  readonly state: 'valid' | 'invalid' | 'revoked';
  /** For each cluster, the webhook's latest statement on whether the decision's objects were applied. */
  readonly applied?: readonly string[];
}

export interface PackContents {
  readonly assessment: Assessment;
  readonly decisions: readonly PackedDecision[];
  /** Whether the list of files has a signature. */
  readonly isSigned: boolean;
  /** The record for the example command, with the file of its public key. */
  readonly example: { readonly decision: DecisionPredicate; readonly key: string };
}

const MOST_DECISIONS = 200;
const PHASES = { check: 'pipeline', admission: 'cluster', audit: 'audit' } as const;

export function packPage(contents: PackContents): string {
  const { assessment, decisions } = contents;
  const title = `Evidence for ${assessment.framework.title}`;
  return pageOf({
    title,
    kind: 'Evidence pack',
    style: CONTROLS_STYLE,
    main: [
      opening(title, assessment, warnings(contents)),
      ABOUT,
      controlSections(assessment, (id) => html`<a href="${folderOf(id)}/record.json"><code>${id}</code></a>`),
      decisionsSection(decisions),
      verifySection(contents),
      FILES,
      TERMS,
    ],
    foot: FOOT,
  });
}

const folderOf = (id: string): string => `records/${encodeURIComponent(id)}`;

function warnings({ decisions, isSigned }: PackContents): readonly Html[] {
  const invalid = decisions.filter(({ state }) => state === 'invalid').length;
  return [
    ...(invalid === 0 ? [] : [mark('deny', `${plural(invalid, 'record')} could not be verified.`)]),
    ...(isSigned
      ? []
      : [mark('warn', 'Only the records are signed. Nobody signed this page or the list of files.')]),
  ].map((warning) => html`<p class="note">${warning}</p>`);
}

const ABOUT = section(
  'About this pack',
  'Where the evidence comes from.',
  html`<p>Countersign checks changes to Kubernetes clusters against rules before they are deployed. It signs a record of each decision and adds it to a ledger, in which later changes are evident. This pack holds the records of the period, and every figure below is counted from them. You can <a href="#verify">verify the records yourself</a>, without a network.</p>`,
);

/** Whether a record is invalid or revoked, or let something through by a waiver, a lift, break-glass, an exemption or an unenforced rule. */
const isException = ({ decision, state }: PackedDecision): boolean =>
  state !== 'valid' ||
  decision.basis !== 'policy' ||
  decision.process?.lifted !== undefined ||
  decision.findings.some(({ exemption, wouldDeny }) => exemption !== undefined || wouldDeny === true);

function decisionsSection(all: readonly PackedDecision[]): Html {
  const shown = all
    .toSorted(
      (a, b) =>
        Number(isException(b)) - Number(isException(a)) ||
        Date.parse(b.decision.time) - Date.parse(a.decision.time),
    )
    .slice(0, MOST_DECISIONS);
  const head = columns(['Time', 'Environment', 'Result', 'Requested by', 'Approved by', 'Files']);
  return section('Decisions', 'Exceptions come first, then the newest decisions.', [
    table('Decisions', head, shown.map(decisionRow)),
    shown.length < all.length
      ? html`<p>These are ${shown.length} of ${plural(all.length, 'decision')}. <a href="index.json">index.json</a> lists all of them.</p>`
      : undefined,
  ]);
}

function decisionRow(packed: PackedDecision): Html {
  const { id, time, scope, phase, requester, approvalRule, evaluated, findings } = packed.decision;
  const cells = [
    html`${scope.environment ?? 'none'} <small>${PHASES[phase]}</small>`,
    html`${resultOf(packed)}${exemptionsIn(findings).map((one) => html` <small>${exemptionText(one)}</small>`)}${packed.applied?.map((text) => html` <small>applied: ${text}</small>`)}`,
    requester === undefined
      ? 'not recorded'
      : html`${requester.id} <small>${requester.trust === 'verified' ? 'verified' : 'not verified'}</small>`,
    approvalRule?.got
      .map(({ person, role, how }) => `${person} (${role}${how === 'forge' ? ', imported' : ''})`)
      .join(', ') || 'nobody',
    html`<a href="${folderOf(id)}/record.json">record</a>, <a href="${folderOf(id)}/set.txt">${plural(evaluated.objects, 'object')}</a>`,
  ];
  return html`<th scope="row"><time datetime="${time}">${dateOf(time)}</time></th>${cells.map((cell) => html`<td>${cell}</td>`)}`;
}

/** The "Result" cell. `basis` says what allowed a change. `wouldDeny` marks a finding of a rule that is not enforced yet. */
function resultOf({ decision: { verdict, basis, enforced, findings }, state }: PackedDecision): Html {
  if (state !== 'valid')
    return state === 'invalid' ? mark('deny', 'invalid record') : mark('error', 'revoked');
  if (verdict === 'deny' && !enforced) return mark('warn', 'denial not enforced');
  if (verdict !== 'allow') return mark(verdict, VERDICTS[verdict]);
  if (basis !== 'policy') return mark(basis === 'waiver' ? 'waived' : 'warn', `allowed by ${basis}`);
  if (findings.some(({ exemption }) => exemption !== undefined)) return mark('warn', 'allowed by exemption');
  return findings.some(({ wouldDeny }) => wouldDeny)
    ? mark('warn', 'denial not enforced')
    : mark(verdict, VERDICTS[verdict]);
}

function verifySection({ isSigned, example: { decision, key } }: PackContents): Html {
  const folder = folderOf(decision.id);
  const steps = [
    [
      'Get the keys from a second source',
      'The keys in this pack only show whom its author trusts. Ask the owner of the keys for the trust file, save it beside this folder, and compare the keys.',
    ],
    ['Check that no file is damaged', 'Every line must end in OK.', 'sha256sum -c SHA256SUMS'],
    [
      'Verify a record without Countersign',
      'The open-source tool cosign checks the signature and the entry in the ledger. Repeat it for any record.',
      `cosign verify-blob-attestation --key ${key} --trusted-root trusted_root.json \\\n  --type ${decisionTypeOf(decision)} \\\n  --bundle ${folder}/record.json \\\n  ${folder}/set.txt`,
    ],
    [
      'Or verify everything at once',
      'Each fault is printed on a line that begins with "no". The exit code must be 0.',
      `countersign verify report . --trust ../trust.json${isSigned ? '' : ' --unsigned'}`,
    ],
    [
      'Check that nothing was left out',
      'A pack cannot prove that it is complete. Compare its decisions with another list of changes, such as the audit log of the cluster.',
    ],
  ];
  const items = steps.map(
    ([title, text, command]) =>
      html`<li><h3>${title}</h3><p>${text}</p>${command === undefined ? undefined : html`<pre class="command">${command}</pre>`}</li>`,
  );
  return section(
    'Verify this pack',
    'Run the commands in the folder of this page.',
    html`<ol class="steps" id="verify">${items}</ol>`,
  );
}

const FILES = section(
  'Files',
  'What else is in this folder.',
  facts([
    [
      'controls.csv',
      html`The statuses and figures of this page, <a href="controls.csv">for a spreadsheet</a>.`,
    ],
    ['index.json, report.md', 'For each control, its status, its rules and the decisions that used them.'],
    ['records/', 'For each decision, the signed record and the list of its objects.'],
    ['keys/, trust.json, trusted_root.json', 'The public keys of the signers and of the ledger.'],
    ['SHA256SUMS', 'The checksums of the files.'],
  ]),
);
