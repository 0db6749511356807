// SPDX-License-Identifier: Apache-2.0
// The section of a decision's page that lists, in order, the steps from a blocked change to an allowed one.

import {
  areEnough,
  isApprovalRule,
  isWaivable,
  namesAmong,
  requiredRules,
} from '../../engine/approvals/index.ts';
import { isProcessRule } from '../../engine/process/rules.ts';
import {
  capitalised,
  commandPart,
  type Html,
  html,
  listed,
  type Part,
  section,
} from '../../reports/html/parts/index.ts';
import { fixSteps } from '../../reports/html/report/steps.ts';
import { anyOf } from '../people/index.ts';
import type { Findings } from './findings.ts';
import { ruleFix } from './rules.ts';
import type { DecisionView } from './view.ts';

const MOST_NAMES = 6;

const step = (title: Part, text: Part, more?: Part): Html =>
  html`\n<li><h3>${title}</h3><p>${text}</p>${more}</li>`;

/** The numbered steps, and the people who can grant an exception. Undefined if the decision allows, or if a later check did. */
export function nextStepsSection(view: DecisionView, findings: Findings): Part {
  const steps = stepsOf(view, findings);
  if (steps.length === 0) return undefined;
  const sentence = steps.length === 1 ? 'One step is left.' : `${steps.length} steps, in this order.`;
  return section('Next steps', sentence, html`<ol class="steps">${steps}</ol>${exceptionsPart(view)}`);
}

/** Chooses the steps by `code`, the reason why the decision does not allow now. `later` is a newer check of the same set. */
function stepsOf(view: DecisionView, { found, unlisted }: Findings): readonly Html[] {
  const { decision, status, later } = view;
  const code = status.reason?.code;
  const isOver = code === 'record.expired' || code === 'record.superseded';
  if (code === undefined || isOver || decision.phase === 'audit') return [];
  const again = view.change?.isRequested
    ? step('Request it anew', html`Run <code>countersign deploy</code> with the corrected objects.`)
    : step(
        'Check again',
        html`Run the job with <code>countersign check</code> again. Its new record decides.`,
      );
  if (code === 'record.unverified')
    return [
      step(
        'Find out who wrote this record',
        html`If the key is one of yours, list it under <code>trust.keys</code> of the Project with the use <code>record</code>. This command checks the whole ledger:`,
        commandPart('countersign records verify'),
      ),
    ];
  if (code === 'statement.unverified') return [step('Have the statement restored', ruleFix(code)), again];
  if (code === 'approval.rejected')
    return [step('Change the objects', 'Or ask the person who rejected them to take it back.'), again];
  if (code === 'record.refused' && view.change?.remedy !== undefined)
    return [step('Publish a change bundle that the webhook accepts', capitalised(view.change.remedy))];
  if (code === 'check.needed') return [again];
  // The page of the change says who must approve.
  if (code === 'approval.missing' || code === 'release.pending' || isProcessRule(code)) return [];
  if (code !== 'findings') return later === undefined ? [again] : [];
  if (later?.decision.verdict === 'allow' || status.by.indexed.entry !== view.indexed.entry) return [];
  const steps = fixSteps(
    found,
    unlisted.filter(({ rule, result }) => (result === 'fail' || result === 'error') && !isApprovalRule(rule)),
  );
  const approvalFailures = [
    ...new Set(
      decision.findings
        .filter(({ rule }) => rule === 'approval.requester' || rule === 'approval.rejected')
        .map(({ rule }) => rule),
    ),
  ];
  return [
    ...steps,
    ...approvalFailures.map((rule) =>
      step(
        rule === 'approval.requester' ? 'Prove who requests the change' : 'Settle the rejection',
        ruleFix(rule),
      ),
    ),
    decision.phase === 'check'
      ? again
      : step('Send the request again', 'The webhook decides each request anew.'),
    ...(status.approvals.state === 'waiting' ? [approveStep(view)] : []),
  ];
}

/** The step that names who must approve. A role requires `count` approvals and has `given`; the people in `able` can still approve. */
function approveStep({ status }: DecisionView): Html {
  const open = requiredRules(status.approvals.roles).filter(({ given, count }) => given.length < count);
  const asks = open.map(({ role, given, count, able }) => {
    const needed = count - given.length;
    if (!areEnough(able, needed)) return html`the role ${role}, in which too few people can approve`;
    return needed === 1
      ? html`${anyOf(able, MOST_NAMES)} as ${role}`
      : html`${needed} of ${listed(able.slice(0, MOST_NAMES))}${able.length > MOST_NAMES ? ' or others' : ''} as ${role}`;
  });
  return step(
    html`Get the approval of ${listed(asks)}`,
    'An approval covers exactly the checked objects, and lifts no failure. So ask after the fixes.',
  );
}

/** The people who can let a failure through. */
function exceptionsPart(view: DecisionView): Part {
  const { site, decision, status } = view;
  const project = site.found()?.project;
  if (status.reason?.code !== 'findings' || decision.verdict !== 'deny' || project === undefined)
    return undefined;
  const namesOf = (from: readonly string[] = []): readonly string[] => namesAmong(project, from);
  const isWaivableNow =
    view.mayWaive && decision.findings.some(({ rule, result }) => result === 'fail' && isWaivable(rule));
  const waivers = isWaivableNow ? namesOf(project.waivers?.from) : [];
  const glass = namesOf(
    project.environments.find(({ name }) => name === decision.scope.environment)?.breakGlass?.from,
  );
  if (waivers.length + glass.length === 0) return undefined;
  return html`<p class="note">${waivers.length === 0 ? undefined : html`If a failure has to stay for now, ask for a waiver beside the finding. It needs the approval of ${anyOf(waivers, MOST_NAMES)}. `}${
    glass.length === 0
      ? undefined
      : html`In an emergency, ${anyOf(glass, MOST_NAMES)} can use <code>countersign break-glass --user NAME</code>.`
  }</p>`;
}
