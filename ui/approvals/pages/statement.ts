// SPDX-License-Identifier: Apache-2.0
// The page of one signed statement, such as an approval or a waiver, and the download of its file. A signer arrives here after signing in
// the browser, and learns whether the statement counts and what happens next.

import {
  type AnySignedStatement,
  type GatheredStatements,
  revocationsOf,
} from '../../../engine/approvals/index.ts';
import { readUnverifiedStatement } from '../../../engine/approvals/unverified.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import { signedName } from '../../../project/people/draft.ts';
import {
  areaField,
  capitalised,
  headline,
  html,
  linesPart,
  listed,
  mark,
  type Part,
  postForm,
  section,
  timePart,
} from '../../../reports/html/parts/index.ts';
import { forgeText } from '../../people/index.ts';
import { ADDRESSES, notFound, type Reply, type Site, type Visit } from '../../site/index.ts';
import { answersIn, withChangeDetails } from '../entries.ts';
import { writableOf } from '../sign/destinations.ts';
import type { Receipt, Receipts } from '../sign/flow.ts';
import { isRevocable } from '../sign/plans.ts';
import { loginRefusal } from '../sign/refusals.ts';
import { environmentIn, requestsIn, statementAt } from '../subjects.ts';
import { APPROVALS_LINK, commandsPart, incompleteNotices, refusalPart } from './parts.ts';
import { bytesPart, destinationsPart, meaningPart } from './signed.ts';

interface StatementView {
  readonly signed: AnySignedStatement;
  readonly gathered: GatheredStatements;
  readonly file: Uint8Array;
  /** The server's in-memory copy of a file that was just signed, and where it was stored. Only the signer sees it. */
  readonly receipt: Receipt | undefined;
  /** Whether the file is among the statements that the server has loaded. */
  readonly isRead: boolean;
}

/** Finds the statement of the URL: first among the files that this visitor has just signed, then among the loaded statements. */
async function statementViewAt(site: Site, visit: Visit, receipts: Receipts): Promise<StatementView> {
  const environment = environmentIn(visit, 'the statement');
  const { id, person } = visit.params;
  const isNamed = (one: AnySignedStatement): boolean =>
    one.id === id && one.person === person && one.statement.predicate.environment === environment;
  const receipt = receipts.get(visit.visitor.person ?? '')?.findLast(({ signed }) => isNamed(signed));
  if (receipt !== undefined) {
    const gathered = await site.people.gathered(environment);
    return {
      signed: receipt.signed,
      gathered,
      file: Buffer.from(receipt.text),
      receipt,
      isRead: gathered.signed.some(isNamed),
    };
  }
  const { signed, gathered } = await statementAt(site, visit);
  const file = (await site.people.files()).find(({ name }) => name === signed.file)?.bytes;
  if (file === undefined) throw notFound('the statement');
  return { signed, gathered, file, receipt, isRead: true };
}

export async function statementFile(site: Site, visit: Visit, receipts: Receipts): Promise<Reply> {
  const { signed, file } = await statementViewAt(site, visit, receipts);
  return {
    kind: 'file',
    name: signedName(signed.kind, Buffer.from(file).toString()),
    type: 'application/json',
    bytes: file,
  };
}

export async function statementPage(site: Site, visit: Visit, receipts: Receipts): Promise<Reply> {
  const shown = await statementViewAt(site, visit, receipts);
  const { signed, gathered, file, receipt, isRead } = shown;
  const { kind, id, person, how, statement } = signed;
  const { environment } = statement.predicate;
  const address = ADDRESSES.statement(environment, id, person);
  const noun = kind === 'waiver' ? 'request for a waiver' : kind;
  const title =
    person === visit.visitor.person && how !== 'forge'
      ? `Your ${noun} is signed`
      : `${capitalised(noun)} by ${person}`;
  const imported = signed.kind === 'approval' ? signed.statement.predicate.imported : undefined;
  const time = timePart(
    'time' in statement.predicate ? statement.predicate.time : statement.predicate.notBefore,
  );
  const note = imported
    ? html`Approved in ${forgeText(imported)} of ${imported.project}, for commit <code>${imported.commit}</code>. A job imported it: it covers that commit, not these objects`
    : html`Signed by ${how}, ${time}`;
  const download = html`<p class="buttons"><a class="button${isRead ? '' : ' primary'}" href="${address}/file" download>Download the signed file</a></p>`;
  const isLost = receipt !== undefined && writableOf(receipt.destinations).length === 0 && !isRead;
  const main = [
    headline({
      above: APPROVALS_LINK,
      title,
      lead: isRead
        ? await effectOf(site, shown)
        : html`${mark('warn', 'It does not count yet.')} ${isLost ? 'This server could not store it. Download it now, because a restart loses it.' : 'The server has not read the file.'}`,
      below: html`<div class="approvals-line">${linesPart([{ kind: imported ? 'done' : 'pen', name: person, note }])}</div>`,
    }),
    incompleteNotices(gathered.standing.unverified),
    receipt?.isKeyNew
      ? html`<p>${mark('warn', 'The provider has a new key.')} This server has added it to the jwks file of its Project. Ask an administrator to commit that file: until then, pipelines and other replicas do not count this signature.</p>`
      : undefined,
    section(
      'The signed file',
      html`With this file, <code>verify record --approvals</code> checks the signature offline.`,
      html`<div class="stack">${download}${receipt && (isLost || writableOf(receipt.destinations).length > 0) ? destinationsPart(site, receipt.destinations, true) : undefined}</div>`,
    ),
    section(
      'The statement',
      'The same content as in the bytes below, in words.',
      meaningPart({ kind, ...statement }),
    ),
    section(
      'The signed bytes',
      'The digest of these bytes is the id of the statement.',
      bytesPart(readUnverifiedStatement(file)?.payload ?? new Uint8Array(), how === 'login'),
    ),
    isRead && isRevocable(signed, gathered, visit.visitor) ? revokeSection(site, visit, signed) : undefined,
  ];
  return { kind: 'page', title, current: 'approvals', main };
}

/** Says whether the statement counts, and what happens next. The cases: revoked, about a waiver, a revocation, about a set. */
async function effectOf(site: Site, { signed, gathered }: StatementView): Promise<Part> {
  const { environment } = signed.statement.predicate;
  const digest = signed.statement.subject[0]?.digest.sha256 ?? '';
  const { requests } = await requestsIn(site, environment);
  const request = requests.find(({ id }) => id === digest || id === signed.id);
  if (revocationsOf(gathered.signed)(signed)) return html`${mark('deny', 'Revoked.')} It no longer counts.`;
  if (request !== undefined) {
    const link = html`<a href="${ADDRESSES.waiver(environment, request.id)}">The waiver of ${request.rule}</a>`;
    if (request.state === 'waiting')
      return html`${link} waits for ${request.able.length === 0 ? 'a second person' : listed(request.able, 'or')}. Send them its address.`;
    return html`${link} is ${request.state}.${request.state === 'approved' ? ' Request the change again to use it.' : undefined}`;
  }
  if (signed.kind === 'revocation') {
    const target = gathered.signed.find(({ id }) => id === digest);
    if (target === undefined) return 'The statement that it revokes is not known here.';
    const link = html`<a href="${ADDRESSES.statement(environment, digest, target.person)}">The ${target.kind} of ${target.person}</a>`;
    return html`${link} ${revocationsOf(gathered.signed)(target) ? 'no longer counts.' : 'still counts, because this signer may not revoke it.'}`;
  }
  if (signed.kind === 'set-revocation')
    return html`${mark('deny', 'Revoked.')} The records and approvals of <a href="${ADDRESSES.change(environment, digest)}">the change</a> no longer count. Objects that already run stay.`;
  // Waivers were handled above, so their list is empty. No entry means another kind of statement, such as a break-glass.
  const own = answersIn(gathered, [], site.host.now()).find(
    (one) => one.statement === signed.id && one.person === signed.person,
  );
  if (own === undefined) return `Its signature is valid in ${environment}.`;
  const [entry, change] = [await withChangeDetails(site, own), await site.changes.find(environment, digest)];
  const name = change === undefined ? 'Its set' : html`<a href="${entry.href}">${change.name}</a>`;
  if (!entry.counts)
    return html`It does not count now, because ${entry.why}.${change && html` See ${name}.`}`;
  if (signed.kind === 'rejection')
    return html`${mark('deny', 'Rejected.')} ${name} is denied in ${environment} until ${signed.person} revokes this. ${atAdmission(site, environment)}`;
  if (change === undefined) return html`No check of its set is in this ledger.`;
  return html`${mark('allow', 'Approved.')} See ${name}. ${change.note}${change.remedy && ` ${capitalised(change.remedy)}.`}`;
}

/** The effect of a rejection in the cluster. */
const atAdmission = (site: Site, environment: string): string =>
  site.found()?.project.environments.some((one) => one.name === environment && isProtected(one))
    ? 'The webhook refuses it too, unless it has already started.'
    : 'The webhook still admits it, because this environment requires no record.';

function revokeSection(
  site: Site,
  { visitor }: Visit,
  { kind, id, person, statement }: AnySignedStatement,
): Part {
  const { environment } = statement.predicate;
  const refusal = loginRefusal(site, visitor, environment, 'approval');
  const form = postForm(ADDRESSES.statement(environment, id, person), visitor.formToken, [
    areaField({ name: 'comment', label: 'Reason', isRequired: true }, 2),
    html`<p class="buttons"><button>Revoke the ${kind}</button></p>`,
  ]);
  return section(
    'Take it back',
    kind === 'approval'
      ? 'A revocation also ends a released change that needs this approval.'
      : 'The approvals of the change then count again.',
    html`<div class="stack">${refusal ? refusalPart(refusal) : form}${commandsPart(environment, [['revoke', 'FILE', '--reason', 'REASON']], refusal !== undefined)}</div>`,
  );
}
