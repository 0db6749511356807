// SPDX-License-Identifier: Apache-2.0
// The confirmation page before a statement is signed in the browser. It shows the exact bytes that the login will sign, and where the
// signed file will be stored.
import { statementId } from '../../../engine/approvals/index.ts';
import {
  headline,
  hiddenField,
  html,
  linesPart,
  mark,
  postForm,
  section,
} from '../../../reports/html/parts/index.ts';
import type { Reply, Site, Visitor } from '../../site/index.ts';
import { type StatementDestination, writableOf } from '../sign/destinations.ts';
import { PREVIEW_MINUTES } from '../sign/fields.ts';
import type { SigningPlan } from '../sign/plans.ts';
import { APPROVALS_LINK } from './parts.ts';
import { bytesPart, destinationsPart, meaningPart } from './signed.ts';

export interface Preview {
  readonly plan: SigningPlan;
  readonly bytes: Uint8Array;
  readonly time: Date;
  readonly destinations: readonly StatementDestination[];
}

export function previewPage(
  site: Site,
  visitor: Visitor,
  { plan, bytes, time, destinations }: Preview,
): Reply {
  const canStore = writableOf(destinations).length > 0;
  const fields = Object.entries({ ...plan.fields, time: time.toISOString(), digest: statementId(bytes) });
  const form = postForm(plan.address, visitor.formToken, [
    fields.map(([name, value]) => (value === undefined ? undefined : hiddenField(name, value))),
    html`<p class="buttons"><button class="primary">Log in and sign</button><a href="${plan.address}">Cancel</a></p>`,
  ]);
  const title = `Sign your ${plan.title}`;
  const main = [
    headline({
      above: APPROVALS_LINK,
      title,
      lead: canStore
        ? 'Nothing is signed yet. Your login at the provider signs the statement below, and nothing else.'
        : html`${mark('warn', 'This server cannot store the signed file.')} You can still sign, but you must then download the file and deliver it yourself.`,
    }),
    section('The statement', 'The same content as in the bytes below, in words.', meaningPart(plan.draft)),
    section(
      'The bytes',
      'The provider puts their digest into your ID token as the nonce. The token is your signature.',
      bytesPart(bytes, true),
    ),
    section(
      canStore ? 'Where the file goes' : 'No destination is writable',
      'You can also download the signed file.',
      destinationsPart(site, destinations, false),
    ),
    section(
      'Your signature',
      `This page is valid for ${PREVIEW_MINUTES} minutes.`,
      html`<div class="stack approvals-line">${linesPart([{ kind: 'yours', name: visitor.name, note: `Signs the ${plan.draft.kind} for ${plan.draft.predicate.environment}` }])}${form}</div>`,
    ),
  ];
  return { kind: 'page', title, current: 'approvals', main };
}
