// SPDX-License-Identifier: Apache-2.0
// Renders the top of the HTML report of a check: the verdict and its meaning, the failures by severity, and the facts behind the decision.
// Those facts are drawn like the signature lines of a paper form.

import { SEVERITIES } from '../../../engine/evaluate/decide/finding.ts';
import type { Finding } from '../../../engine/index.ts';
import { type Html, html, type Part } from '../html.ts';
import { mark, severityMark } from '../marks.ts';
import type { CheckReport, ReportedDecision } from './check_report.ts';
import { dateOf, isBlocking, partsText, pathsOf, plural, summaryOf } from './words.ts';

const WORDS = { allow: 'Allowed', deny: 'Denied', error: 'Error' } as const;

/** `isOnly` is false if the page shows the checks of several environments. */
export function verdictPart(answer: CheckReport, isOnly: boolean): Html {
  const { decision } = answer;
  const where = decision.environment === undefined || isOnly ? '' : ` for ${decision.environment}`;
  const line = html`${mark(decision.verdict, `${WORDS[decision.verdict]}${where}`)}: ${summaryOf(decision)}`;
  return html`
<div class="verdict">
<div>${isOnly ? html`<h1>${line}</h1>` : html`<h2 class="h1">${line}</h2>`}<p class="lead">${meaning(answer)}</p></div>
${severities(decision.findings.filter(isBlocking), decision.verdict)}
${behind(answer)}
</div>`;
}

/** Says whether the change may be deployed, and why. */
function meaning({ decision, paths, skipped }: CheckReport): Part {
  const { verdict, basis, environment } = decision;
  const what = pathsOf(paths).map((path, index) => html`${index === 0 ? '' : ', '}<code>${path}</code>`);
  const subject = what.length === 0 ? 'the change' : what;
  const target = environment === undefined ? '' : ` to ${environment}`;
  const left = skipped === undefined ? '' : ` Not evaluated: ${skipped}.`;
  if (verdict === 'error')
    return html`The check of ${subject} did not finish, so nothing may be deployed${target}. An error is never an allow.`;
  if (verdict === 'deny')
    return html`Nothing in ${subject} may be deployed${target} until the failures are fixed.${left}`;
  const isExempt = decision.findings.some(({ exemption }) => exemption !== undefined);
  const signed = {
    waiver: ' The rules alone would deny it. People signed for the exceptions below.',
    'break-glass': ' The rules alone would deny it. It was let through by break-glass.',
    rules: isExempt ? ' The rules alone would deny it. The Project exempts the findings below.' : '',
  }[basis ?? 'rules'];
  if (partsText(decision) !== undefined)
    return html`What was checked in ${subject} may be deployed${target}. The warnings below name the parts that were not checked.${signed}${left}`;
  return html`Everything in ${subject} may be deployed${target}.${signed}${left}`;
}

/** A bar for each severity, as long as its share of the findings. */
function severities(findings: readonly Finding[], verdict: ReportedDecision['verdict']): Part {
  if (findings.length === 0 || verdict === 'error') return undefined;
  const counts = SEVERITIES.map((severity) => findings.filter((one) => one.severity === severity).length);
  const most = Math.max(...counts);
  const rows = SEVERITIES.map((severity, index) => {
    const count = counts[index] ?? 0;
    const width = Math.round((100 * count) / most);
    return html`<tr><th scope="row">${severityMark(severity)}</th><td class="num">${count.toLocaleString('en-US')}</td><td class="bar"><svg aria-hidden="true"><rect width="${width}%" height="100%"/></svg></td></tr>`;
  });
  return html`<table class="severities"><caption>Failures by severity</caption><tbody>${rows}</tbody></table>`;
}

/** Signature lines for the policies, time, environment and record. A dashed line (`open`) marks something that is missing. */
function behind({ decision, record, version }: CheckReport): Html {
  const { id, policies = [], evaluated, time, environment } = decision;
  const names = policies.map(({ name, revision }) => `${name} ${revision}`).join(', ');
  const date = html`<time datetime="${time}">${dateOf(time)}</time>`;
  return html`
<ul class="lines">${[
    names === '' ? undefined : line(names, `evaluated by ${plural(evaluated.rules, 'rule')}`),
    line(date, `checked by Countersign ${version}`),
    environment === undefined ? undefined : line(environment, 'the environment of this answer'),
    environment !== undefined || id === undefined
      ? undefined
      : line('No environment', 'the answer is for none in particular', 'open'),
    record === undefined ? undefined : line(record, 'the signed record', 'pen'),
    record !== undefined || id === undefined
      ? undefined
      : line('Not recorded', 'nobody else can verify this answer', 'open'),
  ]}</ul>`;
}

const line = (what: Part, note: string, kind = 'done'): Html =>
  html`<li class="${kind}"><b>${what}</b><small>${note}</small></li>`;
