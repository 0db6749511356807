// SPDX-License-Identifier: Apache-2.0
// The section "Evidence" on the page of a decision: its images, the attestations and id tokens that were verified, and related records.
import type { DecisionPredicate, RecordedStatement, RecordedToken } from '../../engine/record/predicate.ts';
import { relationsOf } from '../../engine/record/relations.ts';
import {
  capitalised,
  facts,
  html,
  type Part,
  plural,
  section,
  shortDigest,
  timePart,
} from '../../reports/html/parts/index.ts';
import { imageText } from '../changes/index.ts';
import { objectLabel } from '../diff/index.ts';
import { ADDRESSES } from '../site/index.ts';
import type { RecordView } from './view.ts';

type Fact = readonly [string, Part];

const MOST_IMAGES = 50;
const MOST_STATEMENTS = 20;

/** `evidence` has id tokens and attestations ("statements"). `inventory` is about the cluster's other objects, which rules can read. */
export function evidenceSection(view: RecordView): Part {
  const { evidence, omittedEvidence = [], change, requester, existing = [], inventory } = view.decision;
  const tokens = (evidence ?? []).filter((one): one is RecordedToken => 'token' in one);
  const statements = (evidence ?? []).filter((one): one is RecordedStatement => !('token' in one));
  const rows: readonly Fact[] = [
    ...(change?.id === undefined
      ? []
      : [
          [
            'Revision',
            html`<code>${change.id}</code>, ${change.trust === 'verified' ? 'proved by the id token' : 'as the job stated it'}`,
          ] as const,
        ]),
    ...(requester === undefined
      ? []
      : [['Requester', html`<code>${requester.id}</code> (${requester.trust})`] as const]),
    ...tokens.map(
      ({ token }): Fact => [
        'Id token',
        html`<code>${token.subject}</code><br>from ${token.issuer}, issued ${timePart(token.issuedAt)}`,
      ],
    ),
    ...imageFacts(view.decision, statements),
    ...omittedEvidence.map(
      ({ predicateType, count }): Fact => [
        'Not listed',
        html`${plural(count, 'more statement')} of the type <code>${predicateType}</code>`,
      ],
    ),
    ...existing.map(
      ({ relation, object, digest }): Fact => [
        'Had the findings before',
        html`${objectLabel(object)} (${relation.replace('-', ' ')}), <code>sha256:${shortDigest(digest.sha256)}</code>`,
      ],
    ),
    ...(inventory === undefined
      ? []
      : [
          [
            'Inventory',
            `${plural(inventory.objects, 'object')}, ${plural(inventory.ageSeconds, 'second')} old`,
          ] as const,
        ]),
    ...relationFacts(view),
  ];
  const verified = [
    ...(statements.length === 0 ? [] : [plural(statements.length, 'attestation')]),
    ...(tokens.length === 0 ? [] : [plural(tokens.length, 'id token')]),
  ];
  const sentence =
    verified.length > 0
      ? `The record lists ${verified.join(' and ')} as verified.`
      : evidence === undefined
        ? 'No attestation or id token was looked for.'
        : 'No attestation or id token was found.';
  return section(
    'Evidence',
    sentence,
    rows.length === 0 ? html`<p>The decision rests on the objects alone.</p>` : facts(rows),
  );
}

function imageFacts(
  { images, omittedImages }: DecisionPredicate,
  statements: readonly RecordedStatement[],
): readonly Fact[] {
  const rows = images.slice(0, MOST_IMAGES).map(({ ref, digest }): Fact => {
    const own = statements.filter(({ subject }) => subject.sha256 === digest?.['sha256']);
    const more =
      own.length > MOST_STATEMENTS
        ? html`<br>and ${plural(own.length - MOST_STATEMENTS, 'more attestation')}`
        : undefined;
    return [
      'Image',
      html`<code>${imageText(ref)}</code>${own.slice(0, MOST_STATEMENTS).map(statementPart)}${more}`,
    ];
  });
  const more = images.length - rows.length + (omittedImages?.count ?? 0);
  return more === 0 ? rows : [...rows, ['Not listed', plural(more, 'more image')]];
}

function statementPart({ predicateType, signer, digest, at }: RecordedStatement): Part {
  const name = signer.name ?? signer.identity ?? signer.keyId ?? 'an unnamed signer';
  return html`<br>${predicateType}, signed by ${name}${signer.issuer === undefined ? '' : ` of ${signer.issuer}`}${at === undefined ? undefined : html`, ${timePart(at)}`} (sha256:${shortDigest(digest.sha256)})`;
}

const RELATIONS: Readonly<Record<string, string>> = { approval: 'Approved by', previous: 'Earlier record' };

/** One row for each relation of the record. The approving and the previous record become links if the visitor may see them. */
function relationFacts({ site, visitor, decision }: RecordView): readonly Fact[] {
  return relationsOf(decision).map(([name, text]) => {
    const digest =
      name === 'approval'
        ? decision.approval?.sha256
        : name === 'previous'
          ? decision.previous?.digest.sha256
          : undefined;
    const [other] =
      digest === undefined
        ? []
        : site.records.list({ scope: visitor.scope, kind: 'decision', digest }, { limit: 1 }).records;
    const short = text.replace(/(sha256:\w{12})\w+/, '$1');
    return [
      RELATIONS[name] ?? capitalised(name),
      other?.id === undefined ? text : html`<a href="${ADDRESSES.decision(other.id)}">${short}</a>`,
    ];
  });
}
