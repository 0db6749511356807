// SPDX-License-Identifier: Apache-2.0
// Follows links until it has seen each kind of page, and examines one page of each kind.
import type { Page } from 'playwright-core';
import { faultsOf } from './faults.ts';
import type { Reader } from './reader.ts';

/** Segments after which a path names one thing of many. */
const NAMED = /\/(decisions|waivers|rules|controls|frameworks|downloads|replay)\/[^/]+/g;
const NOT_A_PAGE = /^\/ui\/(?:login|logout|once)|\.(?:csv|json|tar|txt|gz)$/;

/** Pages of one kind differ only in the thing that they show. */
function kindOf(url: URL): string {
  return url.pathname
    .replace(/\/changes\/.*/, '/changes/*')
    .replace(NAMED, '/$1/*')
    .replace(/\/statements\/.*/, '/statements/*')
    .replace(/\/(?:development|staging|production)(?=\/|$)/, '/*');
}

/** The addresses of other pages of the site. */
async function linksOf(page: Page): Promise<readonly URL[]> {
  const { origin } = new URL(page.url());
  const hrefs: readonly string[] = await page.evaluate(
    `[...document.querySelectorAll('a[href]:not([download])')].map(({ href }) => href)`,
  );
  return hrefs
    .map((href) => new URL(href.replace(/#.*/, '')))
    .filter((url) => url.origin === origin && url.pathname.startsWith('/ui'))
    .filter((url) => !NOT_A_PAGE.test(url.pathname) && !url.searchParams.has('format'));
}

/** The result of a crawl. */
export interface Crawled {
  readonly kinds: readonly string[];
  readonly faults: readonly string[];
}

export async function crawl(reader: Reader, start: string): Promise<Crawled> {
  const pages = new Map([[kindOf(new URL(start)), start]]);
  const faults: string[] = [];
  for (const url of pages.values()) {
    await reader.page.goto(url);
    await reader.settle();
    const status = await reader.page.evaluate(`performance.getEntriesByType('navigation')[0].responseStatus`);
    for (const link of await linksOf(reader.page))
      if (!pages.has(kindOf(link))) pages.set(kindOf(link), link.href);
    const found = [...(status === 200 ? [] : [`status ${status}`]), ...(await faultsOf(reader.page))];
    faults.push(...found.map((fault) => `${url}: ${fault}`));
  }
  return { kinds: [...pages.keys()], faults };
}
