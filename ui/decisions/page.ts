// SPDX-License-Identifier: Apache-2.0
// `/ui/decisions/ID`: the page of an admission, a scan, or a check that belongs to no change. Other checks redirect to their change.
import { facts, headline, html, type Part, section } from '../../reports/html/parts/index.ts';
import {
  admissionDiffOf,
  admissionDiffPart,
  diffOfDecision,
  diffPart,
  diffSummary,
  diffViewIn,
} from '../diff/index.ts';
import { ADDRESSES, type Reply, type Site, sees, type Visit, withQuery } from '../site/index.ts';
import { evidenceSection } from './evidence.ts';
import { findingsOf, findingsSections, rulesSection } from './findings.ts';
import { decisionSubjectOf, headPart, verdictTextOf } from './head.ts';
import { findDecision, isFreshId } from './lookup.ts';
import { nextStepsSection } from './next_steps.ts';
import { proofSection } from './proof.ts';
import { changeOf, type DecisionView, decisionViewOf, type ExplainThread, recordViewOf } from './view.ts';

export async function recordedDecisionPage(
  site: Site,
  visit: Visit,
  explaining: ExplainThread,
): Promise<Reply> {
  const own = await findDecision(site, visit);
  if (own === undefined) return missingPage(site, visit);
  const change = await changeOf(site, own);
  if (change !== undefined) {
    const check = change.entry === own.indexed.entry ? undefined : own.decision.id;
    return {
      kind: 'redirect',
      to: withQuery(ADDRESSES.change(change.environment, change.set), {
        ...Object.fromEntries(visit.query),
        check,
      }),
    };
  }
  const view = await decisionViewOf(await recordViewOf(site, visit.visitor, own.decision, explaining), own);
  const [words, findings] = [verdictTextOf(view), findingsOf(view)];
  const main = [
    headPart(view, words),
    nextStepsSection(view, findings),
    findingsSections(view, findings),
    await diffSection(view, visit),
    own.proof.fault === undefined ? rulesSection(view, findings) : undefined,
    evidenceSection(view),
    await proofSection(view),
  ];
  return {
    kind: 'page',
    title: `${words.title.split(':')[0]}: ${decisionSubjectOf(view)}`,
    current: 'decisions',
    main,
    ...(view.isExplaining && { refreshSeconds: 2 }),
  };
}

async function diffSection({ site, decision }: DecisionView, { query }: Visit): Promise<Part> {
  if (decision.phase === 'audit') return undefined;
  if (decision.phase === 'admission')
    return section(
      'The request',
      'Its object, in the form that the digest covers.',
      admissionDiffPart(admissionDiffOf(site.place.state, decision)),
    );
  const diff = await diffOfDecision(site, decision, diffViewIn(query));
  return section('Differences', `${diffSummary(diff)}.`, diffPart(diff, ADDRESSES.decision(decision.id)));
}

const WHY_MISSING = facts([
  ['A dry run', html`<code>kubectl --dry-run=server</code> gets a verdict and an id, but leaves no record.`],
  [
    'A check without a record',
    html`Only <code>check --server</code> and <code>check --record</code> write one.`,
  ],
  [
    'Another ledger',
    html`A job with its own state folder keeps the record there. Run <code>countersign explain ID</code> in that folder.`,
  ],
  [
    'A spooled record',
    html`While the ledger is unavailable, records wait in a spool. They appear when it is back, or after <code>countersign records drain</code>.`,
  ],
  ['An old record', 'The retention of the ledger may have removed it.'],
  ['No access', 'Decisions of environments that you may not see look the same as missing ones.'],
]);

async function missingPage(site: Site, { visitor, params }: Visit): Promise<Reply> {
  const id = (params['id'] ?? '').toLowerCase();
  const bundle = (await site.server?.sets())?.find(
    (one) => one.id === id && one.refusal === undefined && sees(visitor.scope, one.environment),
  );
  if (bundle !== undefined)
    return { kind: 'redirect', to: ADDRESSES.change(bundle.environment, bundle.digest) };
  const isNew = isFreshId(id, site.host.now());
  const title = isNew ? 'This decision is not in the ledger yet' : 'This decision was not found';
  const lead = isNew
    ? 'Its id is only seconds old, and the record may still be in the journal. This page loads itself again.'
    : 'No record that you may see has this id.';
  const above = html`<a href="${ADDRESSES.decisions()}">All decisions</a>`;
  const main = [
    headline({ above, title, lead }),
    section('Possible reasons', 'An id without a record allows nothing.', WHY_MISSING),
  ];
  return {
    kind: 'page',
    title,
    current: 'decisions',
    main,
    status: 404,
    ...(isNew && { refreshSeconds: 3 }),
  };
}
