// SPDX-License-Identifier: Apache-2.0
// The risks of a change: its findings, what an approval does not guarantee, and images without a digest. Without any, one line says so.
import { isProcessRule } from '../../engine/process/rules.ts';
import { html, mark, type Part, plural, section } from '../../reports/html/parts/index.ts';
import { type findingsOf, findingsSections, type RecordView } from '../decisions/index.ts';

const MOST_IMAGES = 100;

export function risksSections(view: RecordView, findings: ReturnType<typeof findingsOf>): Part {
  const { images, omittedImages, evaluated, verdict } = view.decision;
  const loose = images.filter(({ ref }) => !ref.includes('@'));
  const items = loose.slice(0, MOST_IMAGES).map(({ ref }) => html`<li><code>${ref}</code></li>`);
  const risks = [
    findingsSections(view, findings),
    loose.length === 0
      ? undefined
      : section(
          `${plural(loose.length, 'image')} without a digest`,
          'The content of such an image can change after you sign.',
          html`<ul class="deploy-list">${items}</ul>`,
        ),
  ];
  if (html`${risks}`.text !== '' || verdict === 'error') return risks;
  const pinned = images.length === 0 || omittedImages ? '' : ' Each image is pinned by its digest.';
  return html`<p class="notice review-calm">${mark('allow', view.decision.findings.some(({ rule }) => isProcessRule(rule)) ? 'No other findings:' : 'No findings:')} ${plural(evaluated.rules, 'rule')} checked ${plural(evaluated.objects, 'object')}.${pinned}</p>`;
}
