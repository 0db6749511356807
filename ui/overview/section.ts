// SPDX-License-Identifier: Apache-2.0
// The routes of the web UI's overview: its four pages, and the summary, figures and history under `/v1/reports`. It also polls the health, so that open pages reload.
import { ADDRESSES, type Section, type Site, type Visit } from '../site/index.ts';
import { figuresReply, historyReply, summaryReply } from './api.ts';
import { exceptionsPage } from './pages/exceptions.ts';
import { figuresPage } from './pages/figures.ts';
import { organisationPage } from './pages/organisation.ts';
import { overviewPage } from './pages/overview.ts';
import { OVERVIEW_STYLE } from './pages/style.ts';
import { FIGURES_PATH, SUMMARY_PATH } from './request.ts';
import { watchHealth } from './summary/health.ts';
import { type Overviews, openOverviews } from './summary/summaries.ts';

const HEALTH_MS = 5_000;

export function overviewSection(site: Site, healthMs = HEALTH_MS): Section {
  const stopWatching = watchHealth(site, healthMs);
  const summaries = openOverviews(site);
  const handlers = [
    [ADDRESSES.overview(), overviewPage],
    [ADDRESSES.organisation(), organisationPage],
    [ADDRESSES.exceptions(), exceptionsPage],
    [ADDRESSES.figures(), (own: Site, _: Overviews, visit: Visit) => figuresPage(own, visit)],
    [FIGURES_PATH, (own: Site, _: Overviews, visit: Visit) => figuresReply(own, visit)],
    [SUMMARY_PATH, summaryReply],
    ['/v1/reports/history', (own: Site, _: Overviews, visit: Visit) => historyReply(own, visit)],
  ] as const;
  return {
    routes: handlers.map(([path, handler]) => ({
      method: 'GET',
      path,
      handle: (visit) => handler(site, summaries, visit),
    })),
    style: OVERVIEW_STYLE,
    close: async () => stopWatching(),
  };
}
