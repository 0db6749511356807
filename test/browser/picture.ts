// SPDX-License-Identifier: Apache-2.0
// npm run generate -- picture: takes the pictures that README.md shows. Run it after a change of the web UI.
import { spawnSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { chromiumPath } from './chromium.ts';
import { pictureFolder } from './pages.ts';
import { serving, start } from './site/command.ts';

const ROOT = resolve(import.meta.dirname, '..', '..');
const DENIED = 1;

/** Checks the example shop as a reader of the README would, and returns the file of the page. */
function writeReport(): string {
  const file = join(pictureFolder(), 'picture.html');
  const argv = [join(ROOT, 'cli/launcher.cjs'), 'check', '--format', `html=${file}`];
  const { status, stderr } = spawnSync(process.execPath, argv, {
    cwd: join(ROOT, 'examples/shop'),
    encoding: 'utf8',
  });
  if (status !== DENIED) throw new Error(`check ended with exit code ${status}\n${stderr}`);
  return file;
}

const open = (browser: Browser, height: number): Promise<Page> =>
  browser.newPage({ viewport: { width: 1100, height }, colorScheme: 'light', timezoneId: 'UTC' });

async function take(page: Page, name: string): Promise<void> {
  const picture = `docs/pictures/${name}.png`;
  await page.screenshot({ path: join(ROOT, picture) });
  process.stdout.write(`${picture} is written\n`);
}

/** The overview and the waiting change of `countersign demo`, as its approver sees them. */
async function takeDemo(page: Page): Promise<void> {
  const demo = await serving(start(ROOT, ['demo']));
  try {
    await page.goto(`${demo.url}/ui/login`);
    await page.getByRole('link', { name: 'Log in as bob' }).click();
    await page.getByRole('link', { name: 'Approvals (1)' }).waitFor();
    await page.locator('.notice').waitFor({ state: 'detached' });
    await take(page, 'overview');
    await page.getByRole('link', { name: 'Approvals (1)' }).click();
    await page.getByRole('table', { name: 'Waits for you' }).getByRole('link').first().click();
    await page.waitForURL(/changes/);
    await page.setViewportSize({ width: 1100, height: 935 });
    await take(page, 'approval');
  } finally {
    await demo.stop();
  }
}

const executablePath = chromiumPath();
if (executablePath === undefined) throw new Error('Chromium is not installed');
// Text without coloured edges looks right at any scale, and makes smaller files.
const browser = await chromium.launch({ executablePath, args: ['--disable-lcd-text'] });
try {
  const report = await open(browser, 780);
  await report.goto(`file://${writeReport()}`);
  await take(report, 'report');
  await takeDemo(await open(browser, 915));
} finally {
  await browser.close();
}
