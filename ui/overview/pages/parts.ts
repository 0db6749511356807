// SPDX-License-Identifier: Apache-2.0
// HTML fragments that the overview pages share: applications, figures, projects and exceptions.
import {
  type Html,
  html,
  type Link,
  mark,
  olderPart,
  type Part,
  type Table,
  tablePart,
  tabsPart,
} from '../../../reports/html/parts/index.ts';
import type { Overview } from '../../../reports/summary/summary.ts';
import { ADDRESSES, numberIn } from '../../site/index.ts';
import type { LinkOptions } from '../tables/cells.ts';

const PAGE = 50;

/** The tabs that link the views of the overview. */
export function viewsPart(
  current: 'overview' | 'figures' | 'organisation' | 'exceptions',
  { environment }: LinkOptions,
): Html {
  const views = [
    ['overview', 'Applications'],
    ['figures', 'Figures'],
    ['organisation', 'Projects'],
    ['exceptions', 'Exceptions'],
  ] as const;
  return tabsPart(
    'Views of the overview',
    views.map(
      ([name, text]): Link => ({ text, href: ADDRESSES[name]({ environment }), isCurrent: name === current }),
    ),
  );
}

/** Says that a page shows one environment only, with a link back to all. */
export const narrowedPart = ({ environment }: LinkOptions, whole: string): Part =>
  environment === undefined
    ? undefined
    : html`Only ${environment}. <a href="${whole}">Show all environments</a>`;

export const incompletePart = ({ incomplete }: Pick<Overview, 'incomplete'>): Part =>
  incomplete.map((text) => html` ${mark('error', html`<span>${text}</span>`)}`);

export const sheetPart = (table: Table, csv: string): Html =>
  html`<div class="ov-sheet">${tablePart(table, csv)}</div>`;

export const morePart = (href: string, text: string): Html =>
  html`<a class="ov-more" href="${href}">${text}</a>`;

/** One page of a list, and the link to the next. @throws {UiError} UI_REQUEST */
export function paged<Row>(
  rows: readonly Row[],
  query: URLSearchParams,
  address: (page: number) => string,
): { readonly rows: readonly Row[]; readonly next: Part } {
  // A live list can shrink, so a page beyond the end shows the last one.
  const page = Math.min(
    numberIn(query, 'page', { least: 1 }) ?? 1,
    Math.max(1, Math.ceil(rows.length / PAGE)),
  );
  const left = rows.length - page * PAGE;
  return {
    rows: rows.slice((page - 1) * PAGE, page * PAGE),
    next: olderPart(
      left > 0 ? address(page + 1) : undefined,
      left > PAGE ? `The next ${PAGE} of ${left} more` : `The last ${left}`,
    ),
  };
}
