// SPDX-License-Identifier: Apache-2.0
// Reading the site: every kind of page, live updates, the reader's zone, and Secrets.
import { join } from 'node:path';
import { APPLICATIONS } from '../../../cli/demo/example/cast.ts';
import { expectSame } from '../../cluster/checks/tally.ts';
import { pictureFolder } from '../pages.ts';
import type { Company } from './company.ts';
import { crawl } from './crawl.ts';
import { WALL } from './faults.ts';
import type { Reader } from './reader.ts';

/** A crawl that misses one of these has examined too little. */
const KINDS = [
  ...['', '/figures', '/organisation', '/exceptions', '/decisions', '/decisions/*'],
  ...['/deployments', '/deployments/*', '/changes/*'],
  ...['/approvals', '/approvals/*/waivers/*', '/approvals/*/statements/*'],
  ...[
    '/compliance',
    '/compliance/frameworks/*',
    '/compliance/frameworks/*/controls/*',
    '/compliance/evidence',
  ],
  ...['/policies', '/policies/rules/*', '/policies/replay'],
].map((path) => `/ui${path}`);

export async function everyPage(frank: Reader, { server }: Company): Promise<void> {
  await frank.logIn(`${server.url}/ui`, 'frank');
  const { kinds, faults } = await crawl(frank, `${server.url}/ui`);
  if (faults.length > 0) throw new Error(faults.join('\n'));
  expectSame(
    'kinds of pages that no link leads to',
    KINDS.filter((kind) => !kinds.includes(kind)),
    [],
  );
}

/** The search field of any page leads to the waiting change, which says why it was requested. */
export async function search(bob: Reader, { server }: Company): Promise<void> {
  await bob.logIn(`${server.url}/ui/policies`, 'bob');
  await bob.page.getByRole('searchbox').fill('eckou');
  await bob.page.keyboard.press('Enter');
  await bob.sees(['payments/checkout', 'registry.shop.example/payments/checkout:2.4.0']);
  await bob.keep('search');
  await bob.press(
    bob.main.getByRole('listitem').filter({ hasText: '2.4.0 in production' }).getByRole('link'),
  );
  await bob.sees([
    'Card payments time out',
    'PAY-482',
    /Commit \w{7} proved/,
    /Pipeline \d+ proved/,
    'Merge request 57 stated',
  ]);
}

/** Only a form leads to a replay. */
export async function replay(frank: Reader, { server }: Company): Promise<void> {
  await frank.logIn(`${server.url}/ui/policies/replay`, 'frank');
  await frank.page.getByRole('combobox', { name: 'Environment' }).selectOption('staging');
  await frank.page
    .getByLabel('New parameters')
    .fill('images.registry: {registries: [registry.other.example]}');
  await frank.press(frank.main.getByRole('button', { name: /^Replay/ }));
  await frank.sees([/would have denied \d+ more/], frank.main.locator('h1'));
  await frank.keep('replay');
}

export async function wallScreen({ page, logIn, main }: Reader, { server }: Company): Promise<void> {
  await logIn(`${server.url}/ui`, 'frank');
  await page.screenshot({ path: join(pictureFolder(), `site-overview-${WALL.width}.png`), caret: 'initial' });
  const heading = await main.locator('h1').boundingBox();
  const size: number = await page.evaluate('parseFloat(getComputedStyle(document.body).fontSize)');
  expectSame('the text grows with the screen', size >= 20, true);
  expectSame(
    'the content uses at least half of the screen',
    (heading?.x ?? WALL.width) <= WALL.width / 4,
    true,
  );
}

export const ZONE = 'Asia/Kolkata';
const ZONE_MS = 5.5 * 3_600_000;

/** A new check appears without a reload, and its time is in the reader's zone. */
export async function liveUpdate(dave: Reader, { server, pipeline }: Company): Promise<void> {
  const { page, main } = dave;
  await dave.logIn(`${server.url}/ui/deployments/staging`, 'dave');
  await page.getByRole('status').filter({ hasText: 'This page updates itself' }).waitFor();
  await page.evaluate('window.isSameDocument = true');
  const expectLocal = async (row: string): Promise<void> => {
    const time = main.getByRole('row').filter({ hasText: row }).locator('time').first();
    const there = new Date(Date.parse((await time.getAttribute('datetime')) ?? '') + ZONE_MS).toISOString();
    expectSame(
      `the time of ${row}`,
      (await time.innerText()).split(', ')[1],
      `${there.slice(11, 16)} GMT+5:30`,
    );
  };
  await expectLocal('recommendations 0.9.0');
  await pipeline.check({ application: APPLICATIONS.web, version: '3.3.0' }, 'staging');
  await expectLocal('web 3.3.0');
  expectSame('the page was not loaded again', await page.evaluate('window.isSameDocument'), true);
}

/** The page of a denied Secret shows its key, and `keep` looks for its value. */
export async function secret(erin: Reader, { server }: Company): Promise<void> {
  await erin.logIn(`${server.url}/ui/decisions?rule=secrets.plaintext`, 'erin');
  await erin.press(erin.main.getByRole('table').locator('a[href^="/ui/decisions/"]'));
  await erin.sees(['secrets.plaintext', 'password']);
  await erin.keep('secret');
}
