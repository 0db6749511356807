// SPDX-License-Identifier: Apache-2.0
import { ADDRESSES, type Section, type Site } from '../site/index.ts';
import { summaryReply } from './api.ts';
import { exceptionsPage } from './pages/exceptions.ts';
import { organisationPage } from './pages/organisation.ts';
import { overviewPage } from './pages/overview.ts';
import { STYLE } from './pages/style.ts';
import { SUMMARY_PATH } from './request.ts';
import { watchHealth } from './summary/health.ts';
import { openSummaries } from './summary/summaries.ts';

const HEALTH_MS = 5_000;

export function overviewSection(site: Site, healthMs = HEALTH_MS): Section {
  const stopWatching = watchHealth(site, healthMs);
  const summaries = openSummaries(site);
  const answers = [
    [ADDRESSES.overview(), overviewPage],
    [ADDRESSES.organisation(), organisationPage],
    [ADDRESSES.exceptions(), exceptionsPage],
    [SUMMARY_PATH, summaryReply],
  ] as const;
  return {
    routes: answers.map(([path, answer]) => ({
      method: 'GET',
      path,
      handle: (visit) => answer(site, summaries, visit),
    })),
    style: STYLE,
    close: async () => stopWatching(),
  };
}
