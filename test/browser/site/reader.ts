// SPDX-License-Identifier: Apache-2.0
// A person at a browser. Each reader has cookies of their own, and notes what the browser complains about.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { pictureFolder } from '../pages.ts';
import { DESK, faultsOf, PHONE } from './faults.ts';

/** The longest wait for one condition. Only a failing test waits this long. */
const PATIENCE_MS = Number(process.env['BROWSER_PATIENCE_MS'] ?? 90_000);

/** Repeats a question until the answer is yes. */
async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const end = performance.now() + PATIENCE_MS;
  while (!(await holds())) {
    if (performance.now() > end) throw new Error(`waited in vain until ${what}`);
    await sleep(250);
  }
}

export interface Reader {
  readonly page: Page;
  readonly main: Locator;
  /** Opens an address, and logs in at the provider when the page asks for it. */
  logIn(url: string, name: string): Promise<void>;
  /** Waits until work in the background has ended, and the page shows its result. */
  settle(): Promise<void>;
  /** Clicks a link or button, and waits for the next page. */
  press(target: Locator): Promise<void>;
  /** Opens an entry of the navigation. */
  goTo(name: string): Promise<void>;
  /** Follows the first link of the content with this text. */
  follow(name: string | RegExp): Promise<void>;
  /** Waits until the content, or a part of it, shows each text. */
  sees(texts: readonly (string | RegExp)[], within?: Locator): Promise<void>;
  /** Loads the page again until it shows a text, as a reader without JavaScript would. */
  reloadUntil(text: string | RegExp): Promise<void>;
  /** Presses a button of a form, then signs the statement at the provider. */
  sign(button: string): Promise<void>;
  /** Clicks a link, and returns the path of the downloaded file. */
  download(link: Locator): Promise<string>;
  /** Keeps a picture of the page at two widths, and notes the faults of the page. */
  keep(name: string): Promise<void>;
}

const shown = (locator: Locator): Locator => locator.filter({ visible: true }).first();

function readerOf(
  page: Page,
  { javaScriptEnabled = true }: BrowserContextOptions,
  complaints: string[],
): Reader {
  const main = page.locator('main');
  const answers = { count: 0, reloads: false };
  page.on('response', (answer) => {
    if (!answer.request().isNavigationRequest()) return;
    answers.count++;
    answers.reloads = answer.headers()['refresh'] !== undefined || answer.status() === 303;
  });
  /** A page whose work still runs loads itself again, so only its last version can be read. */
  async function settle(): Promise<void> {
    await until(`${page.url()} is ready`, async () => !answers.reloads);
    await main.filter({ hasNotText: 'This page loads itself again' }).waitFor();
    await page.waitForLoadState();
  }
  async function press(target: Locator): Promise<void> {
    const before = answers.count;
    // A click waits for the navigation that it starts. It starts none if a live page replaces the link at that moment.
    await until(`${target} leads to a page`, async () => {
      if (answers.count === before) await shown(target).click();
      return answers.count > before;
    });
    await settle();
  }
  return {
    ...{ page, main, press, settle },
    async logIn(url, name) {
      await page.goto(url);
      await press(page.getByRole('link', { name: 'Log in' }));
      await page.getByLabel('Account').fill(name);
      await page.getByRole('button', { name: 'Log in' }).click();
      await page.getByRole('button', { name: 'Log out' }).waitFor();
      await page.waitForLoadState();
    },
    goTo: (name) => press(page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name })),
    follow: (name) => press(main.getByRole('link', { name })),
    async sees(texts, within = main) {
      for (const hasText of texts) await shown(within.filter({ hasText })).waitFor();
    },
    reloadUntil: (hasText) =>
      until(`${page.url()} shows ${hasText}`, async () => {
        if ((await main.filter({ hasText }).count()) > 0) return true;
        await page.reload();
        return false;
      }),
    async sign(name) {
      await press(main.getByRole('button', { name, exact: true }));
      await main.getByRole('button', { name: 'Log in and sign' }).click();
      await main.getByRole('heading', { name: /^Your .* is signed/ }).waitFor();
      await page.waitForLoadState();
    },
    async download(link) {
      const [file] = await Promise.all([page.waitForEvent('download'), shown(link).click()]);
      return file.path();
    },
    async keep(name) {
      if (!javaScriptEnabled) return;
      for (const size of [PHONE, DESK]) {
        await page.setViewportSize(size);
        await page.evaluate('scrollTo(0, 0)');
        await page.screenshot({
          path: join(pictureFolder(), `site-${name}-${size.width}.png`),
          fullPage: true,
          caret: 'initial',
        });
      }
      complaints.push(...(await faultsOf(page)).map((fault) => `${name}: ${fault}`));
    },
  };
}

/** The browser logs each answer with an error status, and the page that asks for a login has one. */
const isLoginNotice = (text: string): boolean => text.includes('status of 401');

/** Lets a reader do something. Fails if a page breaks its Content Security Policy, logs an error, or loads from another machine. */
export async function asReader(
  browser: Browser,
  options: BrowserContextOptions,
  act: (reader: Reader) => Promise<void>,
): Promise<undefined> {
  const context = await browser.newContext({
    viewport: DESK,
    colorScheme: 'light',
    timezoneId: 'UTC',
    ...options,
  });
  context.setDefaultTimeout(PATIENCE_MS);
  const complaints: string[] = [];
  context.on('weberror', (error) => void complaints.push(error.error().message));
  context.on('request', (request) => {
    if (new URL(request.url()).hostname !== '127.0.0.1') complaints.push(`loads ${request.url()}`);
  });
  context.on('console', (message) => {
    const { url } = message.location();
    if (!isLoginNotice(message.text()) && !url.endsWith('/favicon.ico'))
      complaints.push(`${url}: ${message.text()}`);
  });
  const page = await context.newPage();
  try {
    await act(readerOf(page, options, complaints)).catch(async (cause: unknown) => {
      const text = await page
        .locator('body')
        .innerText({ timeout: 5_000 })
        .catch(() => '');
      throw new Error(`${cause}\n${page.url()} shows: ${text.replace(/\s+/g, ' ').slice(0, 2_000)}`, {
        cause,
      });
    });
    if (complaints.length > 0) throw new Error(complaints.join('\n'));
  } finally {
    await context.close();
  }
  return undefined;
}
