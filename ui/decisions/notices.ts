// SPDX-License-Identifier: Apache-2.0
// The sections about what an approval of a set does not guarantee, such as an object that no webhook can protect.
import { isSetNotice, SET_NOTICES } from '../../engine/evaluate/decide/notices.ts';
import type { DecisionPredicate, RecordedFinding } from '../../engine/record/predicate.ts';
import { capitalised, type Html, html, plural, section } from '../../reports/html/parts/index.ts';
import { objectLabel } from '../diff/index.ts';

const NOTICE_NOUNS: Readonly<Record<string, string>> = {
  'set.unprotected': 'unprotected object',
  'set.unpinned': 'unpinned value',
  'set.test-hook': 'left-out test hook',
};

/** One section for each thing that an approval does not guarantee, with every object and path that the record lists. */
export const noticeSections = (decision: DecisionPredicate): readonly Html[] =>
  [...SET_NOTICES].flatMap(([rule, meaning]) => {
    const isOwn = (one: Pick<RecordedFinding, 'rule' | 'result'>): boolean =>
      isSetNotice(one) && one.rule === rule;
    const items = decision.findings
      .filter(isOwn)
      .map(({ object, path }) => html`<li>${objectLabel(object)}${path && html` <code>${path}</code>`}</li>`);
    const omitted = decision.omittedFindings?.find(isOwn)?.count ?? 0;
    const noun = NOTICE_NOUNS[rule] ?? rule;
    if (items.length + omitted === 0) return [];
    return section(plural(items.length + omitted, noun), `${capitalised(meaning)}.`, [
      html`<ul class="deploy-list">${items}</ul>`,
      omitted === 0
        ? undefined
        : html`<p class="note">The record only counts ${plural(omitted, `more ${noun}`)}.</p>`,
    ]);
  });
