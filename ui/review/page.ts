// SPDX-License-Identifier: Apache-2.0
// Assembles the page of a change in the order in which an approver needs it: who asks and why, the risks, the difference, and the forms.
// It shows the latest check of the change, or with `?check=ID` an earlier one.
import { isProcessRule } from '../../engine/process/rules.ts';
import { isLarge } from '../../engine/record/listing.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { capitalised, html, mark, type Part, plural, section } from '../../reports/html/parts/index.ts';
import {
  answerSection,
  answersIn,
  type ChangeSubject,
  incompleteNotices,
  newestFirst,
  withChangeDetails,
} from '../approvals/index.ts';
import {
  type DecisionView,
  decisionViewOf,
  type ExplainThread,
  findDecision,
  findingsOf,
  nextStepsSection,
  recordViewOf,
  type VerifiedDecision,
  verdictTextOf,
} from '../decisions/index.ts';
import { diffOfDecision, diffPart, diffSummary, diffViewIn } from '../diff/index.ts';
import {
  ADDRESSES,
  type Change,
  notFound,
  type Reply,
  type Site,
  type Stage,
  textIn,
  UiError,
  type Visit,
} from '../site/index.ts';
import { clusterSections } from './cluster.ts';
import { detailsPart } from './details.ts';
import { headPart } from './head.ts';
import { processSections } from './process.ts';
import { risksSections } from './risks.ts';

const MOST_ANSWERS = 100;

export async function changePage(
  site: Site,
  visit: Visit,
  subject: ChangeSubject,
  explaining: ExplainThread,
): Promise<Reply> {
  const { visitor, query } = visit;
  const { change, fault } = subject;
  const address = ADDRESSES.change(change.environment, change.set);
  const earlier = await earlierCheck(site, visit, change);
  const [proved, decision] = [earlier ?? subject.proved, earlier?.decision ?? subject.decision];
  const [record, diff, detail] = await Promise.all([
    recordViewOf(site, visitor, decision, explaining),
    diffOfDecision(site, decision, diffViewIn(query)),
    site.changes.detailOf(change),
  ]);
  if (detail === undefined) throw notFound('the change');
  // Without the status of the check, the rest of the page is still true.
  const known =
    proved &&
    (await decisionViewOf(record, proved).catch((error: unknown) =>
      error instanceof UiError ? error : Promise.reject(error),
    ));
  const check = known instanceof UiError ? undefined : known;
  const [view, findings] = [check ?? record, findingsOf(check ?? record)];
  // The sections about the process show these findings, with the rest of the soak as it is now.
  const shown = findingsOf(view, ({ rule, waiver }) => !isProcessRule(rule) || waiver !== undefined);
  const gathered = await site.people.gathered(change.environment);
  const own = newestFirst(
    answersIn(gathered, [], site.host.now()).filter((one) => one.subject === change.set),
  );
  const answers = await Promise.all(own.slice(0, MOST_ANSWERS).map((one) => withChangeDetails(site, one)));
  const isStuck = change.successor === undefined && ['denied', 'rejected'].includes(change.stage);
  const main = [
    await headPart(site, visitor, subject),
    fault && notice(mark('error', 'Not verified:'), `${fault}. This page shows only what the record claims.`),
    incompleteNotices([
      ...(known instanceof UiError ? [known.message] : []),
      ...gathered.standing.unverified,
    ]),
    earlier &&
      notice(
        mark('warn', 'An earlier check:'),
        html`the findings and the proof below are those of an earlier check. <a href="${address}">Show the latest check</a>`,
      ),
    check && statusNotice(check, change, earlier !== undefined),
    check && isStuck && earlier === undefined ? nextStepsSection(check, findings) : undefined,
    processSections(site, change, decision),
    risksSections(view, shown),
    section(capitalised(diffSummary(diff)), signedText(decision), diffPart(diff, address)),
    await clusterSections(site, change, detail),
    earlier === undefined ? answerSection(site, visitor, subject, answers) : undefined,
    await detailsPart(view, { change, check, findings, answers }),
  ];
  const title = `${change.name} in ${change.environment}`;
  return {
    kind: 'page',
    title,
    current: 'deployments',
    isLive: true,
    main,
    ...(view.isExplaining && { refreshSeconds: 2 }),
  };
}

/** The verified check of this change that `?check=ID` names, unless it is the latest. @throws {UiError} UI_NOT_FOUND */
async function earlierCheck(
  site: Site,
  visit: Visit,
  { environment, set, entry }: Change,
): Promise<VerifiedDecision | undefined> {
  const id = textIn(visit.query, 'check');
  if (id === undefined) return undefined;
  const own = await findDecision(site, { ...visit, params: { id } });
  const isOwn =
    own?.decision.phase === 'check' &&
    own.decision.scope.environment === environment &&
    own.decision.set.digest.sha256 === set;
  if (!isOwn || own.proof.fault !== undefined) throw notFound('the check');
  return own.indexed.entry === entry ? undefined : own;
}

const notice = (label: Part, text: Part): Part => html`<p class="notice" role="status">${label} ${text}</p>`;

const HOPEFUL: readonly Stage[] = ['waiting', 'approved', 'released', 'applying', 'admitted', 'applied'];

/** The verdict of the check, where the stage does not already say it: for an earlier check, or if the check no longer allows. */
function statusNotice(check: DecisionView, { stage }: Change, isEarlier: boolean): Part {
  const { status, reason } = check.status;
  const isLost =
    status === 'deny' &&
    check.proof.fault === undefined &&
    reason?.code !== 'record.expired' &&
    HOPEFUL.includes(stage);
  const { kind, title, lead } = verdictTextOf(check);
  return isEarlier || isLost ? notice(mark(kind, `${title}.`), lead) : undefined;
}

/** What a signature covers. Only a set of version 2 has its application, revision and deletes signed too. */
function signedText({ set }: DecisionPredicate): Part {
  if (set.heading === undefined) return 'A signature covers exactly these objects.';
  const { application = 'none', revision = 'none' } = set.heading;
  const deletes = isLarge(set) ? set.counts.deletes : (set.deletes?.length ?? 0);
  return html`A signature covers exactly these objects, the application ${application}, the revision <code>${revision}</code> and ${deletes === 0 ? 'no deletion' : plural(deletes, 'deletion')}.`;
}
