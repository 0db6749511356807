// SPDX-License-Identifier: Apache-2.0
// HTML fragments about a statement, before and after it is signed in the browser: its fields, its bytes, and where its file is stored.
import { nonceOf } from '../../../attest/login/index.ts';
import { at, textAt, textsAt } from '../../../base/json/fields.ts';
import { statementId } from '../../../engine/approvals/index.ts';
import type { Draft } from '../../../project/people/draft.ts';
import {
  capitalised,
  fold,
  type Html,
  html,
  mark,
  type Part,
  timePart,
} from '../../../reports/html/parts/index.ts';
import type { Site } from '../../site/index.ts';
import { type StatementDestination, writableOf } from '../sign/destinations.ts';
import { factsPart, notePart, wordsPart } from './parts.ts';

const SUBJECTS: Readonly<Record<string, string>> = { 'set.txt': 'Set of objects', 'waiver.txt': 'Scope' };

export function meaningPart({
  kind,
  subject: [about],
  predicate,
}: Pick<Draft, 'kind' | 'subject' | 'predicate'>): Html {
  const shown = (part: (text: string) => Part, ...path: readonly string[]): Part => {
    const text = textAt(predicate, ...path);
    return text === undefined ? undefined : part(text);
  };
  const digest = (hex: string): Html => html`<code>sha256:${hex}</code>`;
  return factsPart([
    ['Kind', kind],
    ['Environment', predicate.environment],
    ['Role', shown(String, 'role')],
    ['Rule', shown(String, 'rule')],
    ['Object', shown((id) => html`<code>${id}</code>`, 'object')],
    [
      SUBJECTS[about?.name ?? ''] ?? capitalised(about?.name ?? 'subject'),
      about && digest(about.digest.sha256),
    ],
    ['Application', shown(String, 'outline', 'application')],
    ['Revision', shown(String, 'outline', 'revision')],
    [
      'Deletes',
      at(predicate, 'outline') === undefined ? undefined : String(at(predicate, 'outline', 'deletes')),
    ],
    ['Project', shown(digest, 'projectDigest', 'sha256')],
    ['Settings', shown(digest, 'settingsDigest', 'sha256')],
    ['Policies', shown(digest, 'policiesDigest', 'sha256')],
    ['Comment', shown(wordsPart, 'comment')],
    ['Reason', shown(wordsPart, 'reason')],
    ['Incident', shown(String, 'incident')],
    ['Users', kind === 'break-glass' ? textsAt(predicate, 'users').join(', ') || 'everybody' : undefined],
    ['Ticket', shown(String, 'ticket')],
    ['From', shown(timePart, 'time') ?? shown(timePart, 'notBefore')],
    [
      'Until',
      kind === 'rejection'
        ? 'its signer revokes it'
        : (shown(timePart, 'expires') ?? shown(timePart, 'until')),
    ],
  ]);
}

/** The bytes of a statement with their digest, folded away. `isLogin` adds the nonce, which is the digest as the provider receives it. */
export const bytesPart = (bytes: Uint8Array, isLogin: boolean): Html =>
  fold(
    html`<span><b>Show the ${bytes.length} bytes and their digest</b></span>`,
    html`<div class="stack"><pre class="command approvals-bytes"><code id="statement">${Buffer.from(bytes).toString('utf8')}</code></pre>${factsPart(
      [
        ['SHA-256', html`<code>${statementId(bytes)}</code>`],
        [
          'Nonce',
          isLogin
            ? html`<code>${nonceOf(bytes)}</code> <small>the same digest in base64url</small>`
            : undefined,
        ],
      ],
    )}</div>`,
  );

/** Lists the destinations of a file, and which checks will count it. `isStored` is false for the preview. */
export function destinationsPart(
  site: Site,
  destinations: readonly StatementDestination[],
  isStored: boolean,
): Html {
  const good = writableOf(destinations);
  const items = destinations.map(({ name, fault }) =>
    fault === undefined
      ? html`<li>${mark('allow', isStored ? 'Stored in' : 'Will be stored in')} ${name}</li>`
      : html`<li>${mark('error', isStored ? 'Not stored in' : 'Cannot be stored in')} ${name}: ${fault}</li>`,
  );
  const list =
    items.length === 0
      ? html`<p>The Project names neither <code>statements</code> nor <code>recordSources</code>.</p>`
      : html`<ul class="approvals-list">${items}</ul>`;
  if (good.length === 0) return html`<div class="stack">${list}${notePart(deliverPart(site))}</div>`;
  const local = good.some(({ kind }) => kind === 'folder')
    ? html`A <code>check</code> that reads the same folder counts it too. In another checkout, commit the file there.`
    : html`A local <code>check</code> reads no record source: commit the file to the Project’s folder, or pass its folder with <code>--approvals</code>.`;
  const replicas =
    site.place.url !== undefined && good.every(({ isOnDisk }) => isOnDisk)
      ? notePart(
          html`<p>${mark('warn', 'Only on this disk')} Other replicas count the file only if they mount the same folder. With <code>recordSources: [{ledger: own}]</code> in the Project, the database reaches them all.</p>`,
        )
      : undefined;
  return html`<div class="stack">${list}<p><code>check --server</code> and the webhook count the file within seconds. ${local}</p>${replicas}</div>`;
}

function deliverPart(site: Site): Html {
  const { recordSources = [], statements } = site.found()?.project ?? {};
  const ways = [
    ...(recordSources.length === 0 ? [] : [html`run <code>countersign publish FILE</code>`]),
    statements === undefined
      ? html`pass its folder to <code>check --approvals</code>`
      : html`commit it to the folder <code>${statements.directory}</code> beside the Project`,
  ];
  return html`<p><b>The file counts only after you deliver it.</b> Download it, and ${ways.map((way, index) => (index === 0 ? way : [' or ', way]))}. An administrator can spare you this with <code>recordSources: [{ledger: own}]</code> in the Project.</p>`;
}
