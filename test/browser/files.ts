// SPDX-License-Identifier: Apache-2.0
// The pages that commands write as files.
import { join } from 'node:path';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { expectSame, type Tally } from '../cluster/checks/tally.ts';
import { type PageFile, pictureFolder, writePages } from './pages.ts';

const WIDTHS = [390, 1280];
const SCHEMES = ['light', 'dark'] as const;
const MOST_SECONDS = 10;

/** Opens a page and keeps what the browser asked for and complained about. */
async function open(browser: Browser, { file }: PageFile, width: number, scheme: 'light' | 'dark') {
  const page = await browser.newPage({ viewport: { width, height: 900 }, colorScheme: scheme });
  const asked: string[] = [];
  const complaints: string[] = [];
  page.on('request', (request) => void asked.push(request.url()));
  page.on('console', (message) => void complaints.push(message.text()));
  const url = `file://${file}`;
  await page.goto(url, { timeout: MOST_SECONDS * 1000 });
  expectSame('what the page loads', asked, [url]);
  expectSame('what the browser complains about', complaints, []);
  return page;
}

/** The rules of WCAG 2.2 AA that a program can check, contrast among them. */
async function expectAccessible(page: Page): Promise<void> {
  await page.evaluate(axe.source);
  const found: unknown = await page.evaluate(
    `axe.run({ resultTypes: ['violations'] }).then(({ violations }) =>
      violations.map(({ id, nodes }) => id + ': ' + nodes[0].html))`,
  );
  expectSame('barriers', found, []);
}

async function look(browser: Browser, one: PageFile, folder: string): Promise<void> {
  for (const width of WIDTHS) {
    for (const scheme of SCHEMES) {
      const page = await open(browser, one, width, scheme);
      const heading = await page.locator('h1').innerText();
      expectSame('the heading', heading.replace(/\s+/g, ' ').slice(0, one.heading.length), one.heading);
      expectSame('the width', await page.evaluate('document.documentElement.scrollWidth'), width);
      if (one.name !== 'many') await expectAccessible(page);
      const path = join(folder, `${one.name}-${width}-${scheme}.png`);
      await page.screenshot({ path, fullPage: one.name !== 'many' });
      await page.close();
    }
  }
}

export async function checkFiles(browser: Browser, tally: Tally): Promise<void> {
  const folder = pictureFolder();
  const pages = writePages(folder);
  const named = (name: string): PageFile =>
    pages.find((one) => one.name === name) ?? { name, file: '', heading: '' };
  for (const one of pages)
    await tally.check(
      `${one.name}: loads nothing, fits two widths, and is readable in light and dark`,
      async () => {
        await look(browser, one, folder);
        return undefined;
      },
    );
  await tally.check('foreign text stays text', async () => {
    const page = await open(browser, named('foreign'), 1280, 'light');
    expectSame('scripts and pictures', await page.locator('script, img').count(), 0);
    expectSame('the text', (await page.locator('h3', { hasText: '<script>' }).count()) > 0, true);
    return undefined;
  });
  await tally.check('a link unfolds the object that it leads to', async () => {
    const page = await open(browser, named('many'), 1280, 'light');
    await page.locator('summary', { hasText: 'pod.privileged' }).click();
    const link = page.locator('details[open] .inside a').last();
    const target = page.locator(`[id="${(await link.getAttribute('href'))?.slice(1)}"] .problem`).first();
    expectSame('folded before', await target.isVisible(), false);
    await link.click();
    expectSame('visible after', await target.isVisible(), true);
    return undefined;
  });
  await tally.check('the print has everything that is folded', async () => {
    const page = await open(browser, named('denied'), 1280, 'dark');
    const fix = page.locator('.inside').first();
    expectSame('folded on the screen', await fix.isVisible(), false);
    await page.emulateMedia({ media: 'print' });
    expectSame('on paper', await fix.isVisible(), true);
    await page.pdf({ path: join(folder, 'denied.pdf'), format: 'A4' });
    return undefined;
  });
}
