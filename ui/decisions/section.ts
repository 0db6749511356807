// SPDX-License-Identifier: Apache-2.0
// The routes and the CSS of the decision pages, and of `/v1/decisions/{id}`.

import type { Section, Site } from '../site/index.ts';
import { decisionApi } from './api.ts';
import { download } from './downloads.ts';
import { listPage } from './list.ts';
import { findingsApi } from './messages.ts';
import { recordedDecisionPage } from './page.ts';
import { type ExplainThread, openExplainThread } from './view.ts';

const STYLE = `
.decision-lines pre span { padding-left: 2.75rem; text-indent: -2rem; }
.problem > .diff { grid-column: 1 / -1; margin-block: .375rem; } .steps .buttons { margin-top: .75rem; }
.decision-list { padding-block: 1.5rem 2rem; border-top: 1px solid var(--hair); } .decision-list .mark, .decision-place { white-space: nowrap; }
@media (min-width: 72rem) { .decision-asker { display: block; min-width: 10rem; } }
.diff pre { word-break: break-all; }
.decision-more { order: 1; flex-basis: 100%; } .decision-more summary { font-size: .875rem; color: var(--pen); }`;

/** @param explaining finds the messages of findings; by default a thread does */
export function decisionsSection(site: Site, explaining: ExplainThread = openExplainThread()): Section {
  return {
    style: STYLE,
    routes: [
      { method: 'GET', path: '/ui/decisions', handle: (visit) => listPage(site, visit) },
      {
        method: 'GET',
        path: '/ui/decisions/:id',
        handle: (visit) => recordedDecisionPage(site, visit, explaining),
      },
      { method: 'GET', path: '/ui/decisions/:id/:file', handle: (visit) => download(site, visit) },
      { method: 'GET', path: '/v1/decisions/:id', handle: (visit) => decisionApi(site, visit) },
      {
        method: 'GET',
        path: '/v1/decisions/:id/findings',
        handle: (visit) => findingsApi(site, visit, explaining),
      },
    ],
    close: () => explaining.close(),
  };
}
