// SPDX-License-Identifier: Apache-2.0
// The one page of a change, on which people read, approve and follow it.
// - address.ts finds the change that an id names, and redirects the addresses of earlier releases. page.ts assembles the page.
// - head.ts says who asks and why, with the links of links.ts. The forms come from ui/approvals.
// - process.ts shows the soaks, metrics and freezes, and risks.ts the other findings.
// - cluster.ts shows what happens to the change in the cluster. details.ts has the parts that are folded away.
import { type ExplainThread, openExplainThread } from '../decisions/index.ts';
import type { Route, Section, Site } from '../site/index.ts';
import { atChange, redirectToChange } from './address.ts';
import { changePage } from './page.ts';

const STYLE = `
.review-why { padding-left: 1rem; border-left: 3px solid var(--pen); overflow-wrap: anywhere; }
.review-why > p:first-child { font-size: 1.1875rem; } .review-links { display: flex; flex-wrap: wrap; gap: .25rem 1.5rem; margin-top: .375rem; }
.review-process td:first-child { overflow-wrap: anywhere; }
.review-calm { border-top: 1px solid var(--hair); border-bottom: 0; }
.review-more { padding-block: 1rem 2rem; border-top: 1px solid var(--hair); } .review-more > details:first-child > summary { padding-top: .5625rem; }
.review-more section:first-of-type { padding-top: .75rem; border-top: 0; } #answer > details + .folds { margin-top: 0; }
#answer > details + .folds > details:first-child { border-top: 1px solid var(--hair); } #answer > details + .folds > details:first-child > summary { padding-top: .5625rem; }`;

const get = (path: string, handle: Route['handle']): Route => ({ method: 'GET', path, handle });

/** @param explaining finds the messages of findings; by default a thread does */
export function reviewSection(site: Site, explaining: ExplainThread = openExplainThread()): Section {
  const page: Route['handle'] = (visit) =>
    atChange(site, visit, (subject) => changePage(site, visit, subject, explaining));
  return {
    style: STYLE,
    routes: [
      get('/ui/changes/:id', page),
      get('/ui/changes/:environment/:id', page),
      get('/ui/deployments/:environment/changes/:id', redirectToChange),
      get('/ui/approvals/:environment/changes/:id', redirectToChange),
    ],
    close: () => explaining.close(),
  };
}
