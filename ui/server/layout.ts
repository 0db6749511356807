// SPDX-License-Identifier: Apache-2.0
// The layout of every page of the web UI: puts the navigation, the search, the account and a notice about the ledger around the content.

import { waitAtMost } from '../../base/async.ts';
import { html, type Link, type Part, postForm } from '../../reports/html/parts/index.ts';
import { sitePage } from '../../reports/html/site/layout.ts';
import { ACCESS_PATHS, hasLogin } from '../access/index.ts';
import { EVENTS_PATH } from '../live/index.ts';
import { waitsFor, waiversWaitingFor } from '../people/index.ts';
import { ADDRESSES, type PageName, type Reply, type Site, type Visitor, withQuery } from '../site/index.ts';
import type { Assets } from './assets.ts';

export type PageReply = Extract<Reply, { kind: 'page' }>;

const PAGES: readonly (readonly [PageName, string])[] = [
  ['overview', 'Overview'],
  ['deployments', 'Deployments'],
  ['decisions', 'Decisions'],
  ['approvals', 'Approvals'],
  ['compliance', 'Compliance'],
  ['policies', 'Policies'],
];

/** A page does not wait longer than this for the number in its navigation. */
const COUNT_MS = 250;

export interface PageRequest {
  readonly visitor: Visitor | undefined;
  readonly path: string | undefined;
}

/** The whole page. Without a visitor it has no navigation, and says nothing about the ledger. */
export async function renderPage(
  site: Site,
  assets: Assets,
  { visitor, path }: PageRequest,
  page: PageReply,
): Promise<string> {
  const notice = visitor && noticeOf(site, visitor);
  return sitePage({
    title: page.title,
    navigation: visitor === undefined ? [] : navigationOf(page.current, await waitingFor(site, visitor)),
    account:
      visitor &&
      accountOf(visitor, hasLogin(site.found()) ? withQuery(ACCESS_PATHS.login, { next: path }) : undefined),
    search: visitor && { address: ADDRESSES.search(), text: page.search },
    notice,
    main: page.main,
    now: site.host.now(),
    addresses: {
      home: ADDRESSES.overview(),
      style: assets.style.address,
      script: assets.script.address,
      icon: assets.icon.address,
      ...(page.isLive && visitor !== undefined ? { events: EVENTS_PATH } : {}),
    },
  });
}

const navigationOf = (current: PageName | undefined, waiting: number | undefined): readonly Link[] =>
  PAGES.map(([name, text]) => ({
    text: name === 'approvals' && waiting !== 0 ? `${text} (${waiting ?? '?'})` : text,
    href: ADDRESSES[name](),
    isCurrent: name === current,
  }));

/** The number of changes and waivers that wait for this visitor. Undefined if it is unknown, which the navigation shows as `?`. */
async function waitingFor(site: Site, visitor: Visitor): Promise<number | undefined> {
  const { changes, records } = site;
  if (visitor.approves.length === 0) return 0;
  if (!isComplete(records.progress())) return undefined;
  try {
    const both = Promise.all([changes.waiting(visitor.scope), waiversWaitingFor(site, visitor)]);
    const [waiting, waivers] = (await waitAtMost(both, COUNT_MS)) ?? [];
    if (waiting === undefined || waivers === undefined) return undefined;
    return waiting.filter((change) => waitsFor(change, visitor)).length + waivers;
  } catch {
    // The page of approvals shows the reason.
    return undefined;
  }
}

const accountOf = ({ how, name, formToken }: Visitor, login: string | undefined): Part => [
  html`<span>${name}${how === 'local' ? ' (view only)' : undefined}</span>`,
  how === 'local' && login !== undefined ? html`<a href="${login}">Log in</a>` : undefined,
  how === 'job' ? undefined : postForm(ACCESS_PATHS.logout, formToken, html`<button>Log out</button>`),
];

type Progress = ReturnType<Site['records']['progress']>;

const isComplete = ({ done, total, trouble }: Progress): boolean => trouble === undefined && done >= total;

/** The notice about an incomplete index. The cause of a failure concerns all environments, so only visitors who see all of them get it. */
function noticeOf({ records }: Site, { scope }: Visitor): string | undefined {
  const progress = records.progress();
  if (isComplete(progress)) return undefined;
  const { done, total, trouble } = progress;
  if (trouble !== undefined)
    return `The ledger cannot be read${scope === 'all' ? `: ${trouble}` : ''}. This page may be incomplete or out of date.`;
  const share = Math.floor((100 * done) / total);
  return `The server is still reading the ledger (${share} % done). Lists and counts are incomplete until then.`;
}
