// SPDX-License-Identifier: Apache-2.0
// The sections about findings and rules on the page of a decision. It joins the recorded findings with their messages and lines from the
// stored inputs, so that the components of `check --format html` can render them.

import { isApprovalRule, isWaivable } from '../../engine/approvals/index.ts';
import { splitObjectId } from '../../engine/delivery/ids.ts';
import { type Finding, type FindingObject, objectId } from '../../engine/evaluate/decide/finding.ts';
import { isSetNotice } from '../../engine/evaluate/decide/notices.ts';
import type { DecisionPredicate, RecordedFinding } from '../../engine/record/predicate.ts';
import type { ExplainedObject, FindingExplanation } from '../../reports/explain/findings.ts';
import { diffLinesPart, html, type Part, plural, section } from '../../reports/html/parts/index.ts';
import { type ArrangedFindings, arranged, type WebUiHooks } from '../../reports/html/report/arranged.ts';
import type { Group } from '../../reports/html/report/groups.ts';
import { objectsList } from '../../reports/html/report/objects.ts';
import { rulesPart } from '../../reports/html/report/rules.ts';
import { objectName } from '../../reports/html/report/words.ts';
import { linesAround } from '../../reports/html/yaml/index.ts';
import { waiverRequests } from '../people/index.ts';
import { ADDRESSES } from '../site/index.ts';
import { noticeSections } from './notices.ts';
import { exceptionPart } from './people.ts';
import { ruleFix, ruleTitle } from './rules.ts';
import type { RecordView } from './view.ts';

/** The findings of a page. Those about approvals are left out, because the signature lines show them. */
export interface Findings {
  /** Errors, failures and warnings. */
  readonly found: ArrangedFindings;
  /** Findings that were waived, exempted or only recorded. */
  readonly passed: ArrangedFindings;
  /** Findings that the record or the page only counts. */
  readonly unlisted: NonNullable<DecisionPredicate['omittedFindings']>;
}

/** An object by its id. A record has only the group, so the version is left empty. */
function objectOf(id: string): FindingObject {
  const { group, ...rest } = splitObjectId(id);
  return { apiVersion: group === '' ? '' : `${group}/`, ...rest };
}

/** A page with more findings takes too long to make. Each rule gets its share. */
const MOST_FINDINGS = 200;

/**
 * Adds to each finding its message, from the same index of `explanation.findings`. Each pair of rule and result shows its `share` of
 * findings, and the rest are counted. `arranged` groups by object: `{}` says there are no source files, and `'f'` and `'w'` begin HTML ids.
 */
export function findingsOf(
  view: RecordView,
  isWanted: (one: RecordedFinding) => boolean = () => true,
): Findings {
  const { decision, explanation } = view;
  const wanted = [...decision.findings.entries()].filter(
    ([, one]) =>
      isWanted(one) && !isSetNotice(one) && (!isApprovalRule(one.rule) || one.waiver !== undefined),
  );
  const groups = Map.groupBy(wanted, ([, { rule, result }]) => `${result} ${rule}`);
  const share = wanted.length <= MOST_FINDINGS ? wanted.length : Math.ceil(MOST_FINDINGS / groups.size);
  const explanations = new Map<Finding, FindingExplanation>();
  const unlisted = new Map(
    decision.omittedFindings
      ?.filter((one) => !isSetNotice(one))
      .map((one) => [`${one.result} ${one.rule}`, one]),
  );
  for (const [key, group] of groups)
    for (const [position, [index, recorded]] of group.entries()) {
      const explained = explanation.findings[index] ?? {};
      if (position < share) explanations.set(findingOf(recorded, explained, view), explained);
      else
        unlisted.set(key, {
          rule: recorded.rule,
          result: recorded.result,
          count: (unlisted.get(key)?.count ?? 0) + 1,
        });
    }
  const served = servedOf(view, explanations);
  const isPassed = ({ result, waiver }: Finding): boolean => result === 'skip' || waiver !== undefined;
  const all = [...explanations.keys()];
  return {
    unlisted: [...unlisted.values()],
    found: {
      ...arranged(
        {},
        all.filter((one) => !isPassed(one)),
        'f',
      ),
      served,
    },
    passed: { ...arranged({}, all.filter(isPassed), 'w'), served },
  };
}

/** A recorded finding in the form of a check's report. Without a message, the rule's title stands in. `isOwn`: the rule is the engine's. */
function findingOf(
  { object, ...recorded }: RecordedFinding,
  explained: FindingExplanation,
  view: RecordView,
): Finding {
  const { rule } = recorded;
  const stored = view.explanation.objects.get(object);
  const remedy = explained.remedy ?? ruleFix(rule);
  const title = ruleTitle(view.site, rule)?.replaceAll('`', '');
  const isOwn = ruleFix(rule) !== undefined;
  // The line number refers to the stored object. It only groups findings and is never shown.
  const location = stored && {
    file: view.decision.phase === 'check' ? stored.file : '-',
    line: (explained.line ?? 0) + 1,
    column: 1,
  };
  return {
    ...recorded,
    object: objectOf(object),
    message:
      explained.message?.replace(/(@sha256:\w{12})\w{52}/g, '$1…') ??
      (isOwn && title ? title : `Not met: ${title ?? rule}`),
    ...(remedy !== undefined && { remedy }),
    ...(location && { location }),
  };
}

/** Makes the report's components show lines of the stored objects instead of files, and adds the web UI's links below each finding. */
function servedOf(view: RecordView, explanations: ReadonlyMap<Finding, FindingExplanation>): WebUiHooks {
  const { decision, explanation } = view;
  const storedOf = ({ object }: Finding) => explanation.objects.get(objectId(object));
  return {
    placeOf(finding) {
      const file = decision.phase === 'check' ? storedOf(finding)?.file : undefined;
      const name = objectName(finding.object) || 'the change as a whole';
      return file === undefined || file === '-' ? name : `${name} in ${file}`;
    },
    figureOf(group) {
      const stored = storedOf(group[0]);
      const marked = group.flatMap((one) => explanations.get(one)?.line ?? []);
      const lines = linesAround(stored?.lines ?? [], marked).map(
        ({ text, isMarked }) => html`<span${isMarked ? html` class="here"` : undefined}>${text}</span>`,
      );
      const origin = decision.phase === 'check' && stored ? originOf(stored) : '';
      const paths = [
        ...new Set(group.map(({ path }) => (path ? `At ${path}` : 'About the whole object'))),
      ].join('. ');
      return lines.length === 0
        ? html`<figure><figcaption>${origin}${paths}</figcaption></figure>`
        : html`<figure class="decision-lines"><figcaption>${origin}Lines of the stored input:</figcaption><pre>${lines}</pre></figure>`;
    },
    moreOf: (group) => moreOf(group, group.map((one) => explanations.get(one)?.edit).find(Boolean), view),
  };
}

/** A chart or an overlay is stored under the name of its folder, and its line numbers refer to the rendered text. */
function originOf({ file, start }: ExplainedObject): string {
  if (file === '-') return `The object begins at standard input:${start}. `;
  return /\.(?:ya?ml|json)$/i.test(file)
    ? `The object begins at ${file}:${start}. `
    : `The object comes from ${file}. `;
}

/** The extras below a finding: the `edit` that fixes it, why it did not deny, and links to its rule and to the waiver form. */
function moreOf([first]: Group, edit: FindingExplanation['edit'], view: RecordView): Part {
  const { rule, result, object, waiver, inherited, wouldDeny, exemption } = first;
  const { id, scope } = view.decision;
  const notes = [
    waiver === undefined ? undefined : exceptionPart(waiver, view),
    inherited ? html`<p>The object had this finding before the change, so it only warns.</p>` : undefined,
    wouldDeny && !inherited && !exemption
      ? html`<p>This would deny if the rule were enforced.</p>`
      : undefined,
  ];
  const subject = { rule, object: objectId(object), decision: id };
  const waive =
    result === 'fail' && isWaivable(rule) && scope.environment !== undefined && view.mayWaive
      ? html` · ${waiverLink(view, scope.environment, subject)}`
      : undefined;
  const fix =
    edit && result !== 'skip'
      ? diffLinesPart(html`The edit of <code>countersign check --fix</code>`, edit)
      : undefined;
  return [fix, notes, html`<p><a href="${ADDRESSES.rule(rule)}">About this rule</a>${waive}</p>`];
}

/** The link to the waiver that somebody has already asked for, or else to the form. */
function waiverLink(
  { site, gathered }: RecordView,
  environment: string,
  finding: Parameters<typeof ADDRESSES.newWaiver>[1],
): Part {
  const project = site.found()?.project;
  const open = (gathered && project && waiverRequests(gathered, project, site.host.now()))?.find(
    ({ rule, object, state }) =>
      rule === finding.rule && object === finding.object && (state === 'waiting' || state === 'approved'),
  );
  return open
    ? html`<a href="${ADDRESSES.waiver(environment, open.id)}">A waiver ${open.state === 'waiting' ? 'waits' : 'is approved'}</a>`
    : html`<a href="${ADDRESSES.newWaiver(environment, finding)}">Ask for a waiver</a>`;
}

const countOf = ({ objects }: ArrangedFindings): number =>
  objects.flat().reduce((sum, { group }) => sum + group.length, 0);

/** The sections with the findings that block or warn, with those that were let through, and with the notices. */
export function findingsSections(
  { decision, explanation }: RecordView,
  { found, passed, unlisted }: Findings,
): Part {
  const omitted = unlisted.map(
    ({ rule, result, count }) =>
      html`<li>${plural(count, 'more finding')} of <a href="${ADDRESSES.rule(rule)}">${rule}</a> (${result})</li>`,
  );
  const lack =
    explanation.lack === undefined
      ? undefined
      : html`<p class="quiet">Messages are missing: ${explanation.lack}. A record holds only the rule and the location of each finding.</p>`;
  const more =
    omitted.length === 0
      ? undefined
      : html`<div class="note"><p>These findings are only counted here. The output of the check has them all.</p><ul>${omitted}</ul></div>`;
  const [all, through] = [countOf(found), countOf(passed)];
  return [
    all === 0 && more === undefined
      ? undefined
      : section(
          more === undefined
            ? `${plural(all, 'finding')} in ${plural(found.objects.length, 'object')}`
            : `The first ${plural(all, 'finding')}`,
          'Each location, and how to fix it.',
          html`<div class="stack">${lack}${more}${objectsList(found)}</div>`,
        ),
    through === 0
      ? undefined
      : section(
          `${plural(through, 'finding')} let through`,
          'Signed for by people, exempted by the Project, or only recorded.',
          html`<div class="stack">${all === 0 ? lack : undefined}${objectsList(passed, 10)}</div>`,
        ),
    noticeSections(decision),
  ];
}

/** The section that lists the rules, also those that found nothing. */
export function rulesSection({ site, decision, explanation }: RecordView, { found }: Findings): Part {
  const codes = [...Object.keys(decision.passed), ...decision.findings.map(({ rule }) => rule)];
  const shipped = codes.flatMap((code) => {
    const title = ruleFix(code) === undefined ? ruleTitle(site, code) : undefined;
    return title === undefined ? [] : [[code, { title }] as const];
  });
  // A rule whose finding was let through has found something, although other objects passed it.
  const hit = new Set([...decision.findings, ...(decision.omittedFindings ?? [])].map(({ rule }) => rule));
  const passed = Object.fromEntries(Object.entries(decision.passed).filter(([code]) => !hit.has(code)));
  return rulesPart({ titles: new Map([...shipped, ...explanation.titles]), decision: { passed } }, found);
}
