// SPDX-License-Identifier: Apache-2.0
// The top of the page of a change: its stage, why it was requested, its links, and who has signed.
import {
  capitalised,
  headline,
  html,
  linesPart,
  type Part,
  type SignatureLine,
  shortDigest,
  timePart,
} from '../../reports/html/parts/index.ts';
import { type ChangeSubject, wordsPart } from '../approvals/index.ts';
import { requesterText, stageText } from '../changes/index.ts';
import { ablePart, changeLink } from '../deployments/index.ts';
import { approvalLines, offerText } from '../people/index.ts';
import { ADDRESSES, type Change, type Site, type Visitor, withQuery } from '../site/index.ts';
import { linksPart } from './links.ts';

export async function headPart(site: Site, visitor: Visitor, subject: ChangeSubject): Promise<Part> {
  const { change, decision, approvals } = subject;
  const { environment, set, project, successor, remedy, stage } = change;
  const next = successor === undefined ? undefined : await site.changes.find(environment, successor);
  const { reason } = decision.change ?? {};
  const links = linksPart(site, subject);
  const isRunning = ['applying', 'admitted', 'applied'].includes(stage);
  const offer = stage === 'waiting' && offerText(change, visitor);
  return headline({
    above: [
      html`<a href="${ADDRESSES.deployments(environment)}">Deployments in ${environment}</a>`,
      project &&
        html` · <a href="${withQuery(ADDRESSES.deployments(), { project })}">${project} in all environments</a>`,
      html` · <code>${shortDigest(set)}</code>`,
    ],
    title: titleOf(change),
    lead: [
      change.note,
      (isRunning ? [] : approvals.rejections).map(
        ({ person, reason }) => html` ${person}: “${wordsPart(reason)}”`,
      ),
      offer ? html` <a href="#answer">${offer}</a>` : ablePart(change, visitor),
      next === undefined
        ? remedy && ` ${capitalised(remedy)}.`
        : html` It was replaced by ${changeLink(next)}.`,
    ],
    below: [
      (reason || links) &&
        html`<div class="review-why">${reason && html`<p>“${wordsPart(reason)}”</p>`}${links}</div>`,
      linesPart(linesOf(subject, visitor)),
    ],
  });
}

const TITLES: Readonly<Partial<Record<Change['stage'], string>>> = {
  waiting: 'waits for approval',
  approved: 'is approved',
  expired: 'has expired',
  applying: 'is being applied',
  admitted: 'is admitted, not confirmed,',
  applied: 'is applied',
  released: 'is released',
  unverified: 'has no trusted release',
  refused: 'is refused by the webhook',
};

const titleOf = ({ name, stage, environment, approvals }: Change): string =>
  stage === 'waiting' && approvals.state !== 'waiting'
    ? `${name} is held back in ${environment}`
    : `${name} ${TITLES[stage] ?? `was ${stageText(stage)}`} in ${environment}`;

const when = (time: string | undefined): Part => time && html`, ${timePart(time)}`;

/** One line each, as on a paper form, for the requester, the approvers, the record and the webhook. An `open` line is still unsigned. */
function linesOf(subject: ChangeSubject, visitor: Visitor): readonly (SignatureLine | undefined)[] {
  const { change, decision } = subject;
  const { requester, since, stage, way } = change;
  // A released change shows the approvals that its record counted, unless somebody has rejected it since.
  const approvals =
    stage === 'released' && subject.approvals.state === 'rejected' ? subject.approvals : change.approvals;
  const [released, applied] = (['released', 'applied'] as const).map((name) =>
    way.find(({ step }) => step === name),
  );
  const isClaimed = decision.requester?.trust === 'asserted';
  const isOpen = stage === 'waiting';
  // Only a waiting change shows unsigned approval lines. Others keep the signed (`pen`) and imported (`done`) ones; `{}` is no visitor.
  const signed = approvalLines(approvals, isOpen ? visitor : {}).filter(
    ({ kind }) => isOpen || kind === 'pen' || kind === 'done',
  );
  return [
    requester === undefined
      ? { kind: 'open', name: 'Not named', note: html`Requested${when(since)}` }
      : {
          name: requesterText(requester),
          note: html`Requested${isClaimed ? ' (name not proved)' : ''}${when(since)}`,
        },
    ...signed,
    released && { name: 'Signed record', note: html`${capitalised(released.text)}${when(released.time)}` },
    applied === undefined
      ? released && {
          kind: 'open',
          name: 'Not seen in the cluster',
          note: 'The webhook records its admission',
        }
      : { name: 'The webhook', note: html`${capitalised(applied.text)}${when(applied.time)}` },
  ];
}
