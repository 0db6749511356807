// SPDX-License-Identifier: Apache-2.0
// `/ui/search`: finds applications, images, people and ids by a part of their name. find.ts searches, and this file shows the result.
import {
  headline,
  html,
  type Part,
  plural,
  section,
  tableOf,
  tablePart,
} from '../../reports/html/parts/index.ts';
import { stageMark } from '../changes/index.ts';
import { changeLink, whyIncomplete } from '../deployments/index.ts';
import {
  ADDRESSES,
  type Change,
  type Reply,
  type Section,
  type Site,
  textIn,
  type Visit,
} from '../site/index.ts';
import { find, type Match, RECENT } from './find.ts';

const [MOST_ROWS, MOST_CHANGES, SHORTEST] = [50, 4, 2];

export const searchSection = (site: Site): Section => ({
  style: '.search-sheet .sheet { table-layout: fixed; } .search-sheet li + li { margin-top: .25rem; }',
  routes: [{ method: 'GET', path: ADDRESSES.search(), handle: (visit) => searchPage(site, visit) }],
});

const changePart = (change: Change): Part =>
  html`<li>${changeLink(change)} in ${change.environment} ${stageMark(change.stage)}</li>`;

function matchesSection([kind, matches]: readonly [Match['kind'], readonly Match[]]): Part {
  const table = tableOf<Match>(
    kind,
    [
      {
        name: 'Name',
        cell: ({ name, href, note }) => ({
          text: name,
          shown: [href ? html`<a href="${href}">${name}</a>` : name, note && html`<small>${note}</small>`],
        }),
      },
      {
        name: 'Latest changes',
        cell: ({ changes }) => ({
          text: '',
          shown:
            changes.length === 0
              ? undefined
              : html`<ul>${changes.slice(0, MOST_CHANGES).map(changePart)}</ul>`,
        }),
      },
    ],
    matches.slice(0, MOST_ROWS),
  );
  const more =
    matches.length > MOST_ROWS
      ? `The first ${MOST_ROWS} are shown. Type more of the name.`
      : `${matches.length} found.`;
  return section(kind, more, html`<div class="search-sheet">${tablePart(table)}</div>`);
}

async function searchPage(site: Site, { visitor, query }: Visit): Promise<Reply> {
  const text = (textIn(query, 'q') ?? '').trim();
  const matches = text.length < SHORTEST ? undefined : await find(site, visitor, text);
  const found = matches?.length === 0 ? 'Nothing found' : plural(matches?.length ?? 0, 'result');
  const gap = whyIncomplete(site);
  const main = [
    headline({
      title: matches === undefined ? 'Search' : `${found} for “${text}”`,
      lead: `Type at least ${SHORTEST} characters of an application, an image, a person or an id. Images and approvers are searched in the running, the waiting and the latest ${RECENT} changes.${gap === undefined ? '' : ` Results may be missing, because ${gap}.`}`,
    }),
    [...Map.groupBy(matches ?? [], ({ kind }) => kind)].map(matchesSection),
  ];
  return { kind: 'page', title: 'Search', main, search: text };
}
