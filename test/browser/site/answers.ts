// SPDX-License-Identifier: Apache-2.0
// The answers of an approver: with the keyboard alone, a rejection, and a waiver. The last two carry text that tries to become HTML.
import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { APPLICATIONS } from '../../../cli/demo/example/cast.ts';
import type { Release } from '../../../cli/demo/example/index.ts';
import { expectParts, expectSame } from '../../cluster/checks/tally.ts';
import type { Company } from './company.ts';
import { nameOf } from './journeys.ts';
import type { Reader } from './reader.ts';

/** A formula for a spreadsheet, markup for a page, and a word that is wider than a phone. */
const HOSTILE = `=1+1"><img src=x onerror="document.title='run'"><script>document.title='run'</script>${'W'.repeat(80)}`;
const MOST_TABS = 80;

/** Presses Tab until the focus is on this text, and then Enter. The focus must be visible on its whole way. */
async function enter({ page }: Reader, text: string): Promise<void> {
  for (let count = 0; count < MOST_TABS; count++) {
    await page.keyboard.press('Tab');
    const [focused, outline]: readonly string[] = await page.evaluate(
      `[document.activeElement.innerText, document.activeElement === document.body ? 'outside' : getComputedStyle(document.activeElement).outlineStyle]`,
    );
    if (outline === 'none') throw new Error(`the focus on "${focused}" is not visible`);
    if (outline !== 'outside' && focused?.startsWith(text)) return page.keyboard.press('Enter');
  }
  throw new Error(`the keyboard does not reach "${text}" on ${page.url()}`);
}

export async function approveByKeyboard(bob: Reader, company: Company): Promise<void> {
  const release = { application: APPLICATIONS.search, version: '1.9.0' };
  const { page } = bob;
  const go = async (text: string): Promise<void> =>
    void (await Promise.all([page.waitForEvent('load'), enter(bob, text)]));
  await company.request(release);
  await page.goto(`${company.server.url}/ui`);
  await bob.keep('login');
  await go('Log in');
  await page.locator('input:focus').waitFor();
  await page.keyboard.type('bob\n');
  await page.waitForURL(`${company.server.url}/ui`);
  await go('Approvals');
  await bob.reloadUntil(nameOf(release));
  await enter(bob, 'Skip to the content');
  await page.locator('main:focus').waitFor();
  await go(nameOf(release));
  await go('Approve');
  await enter(bob, 'Show the');
  await bob.sees(['Nothing is signed yet', 'SHA-256']);
  await bob.keep('signed-bytes');
  await enter(bob, 'Log in and sign');
  await bob.sees(['Your approval is signed']);
  await company.check(0, release);
}

export async function reject(bob: Reader, company: Company): Promise<void> {
  const application = { ...APPLICATIONS.web, team: HOSTILE };
  const release: Release = {
    application,
    version: '4.0.0',
    revision: HOSTILE,
    variables: { GREETING: HOSTILE },
  };
  await company.request(release);
  await bob.logIn(`${company.server.url}/ui/approvals`, 'bob');
  await bob.reloadUntil('web =1+1');
  await bob.keep('hostile-approvals');
  await bob.follow('web =1+1');
  await bob.sees(['<script>document.title='], bob.main.locator('ins'));
  await bob.page.getByLabel('Comment').fill(HOSTILE);
  await bob.sign('Reject');
  await bob.sees(['Your rejection is signed', HOSTILE]);
  expectParts('check', await company.check(1, release), ['approval.rejected']);
  await bob.goTo('Deployments');
  await bob.reloadUntil('web =1+1');
  await bob.follow('web =1+1');
  await bob.sees([/rejected/i, HOSTILE]);
  await bob.keep('hostile-rejected');
  const answer = await bob.page.request.get(`${company.server.url}/v1/approvals?state=rejected&format=csv`, {
    headers: await cookiesOf(bob),
  });
  const cells: readonly string[] = parse(await answer.text(), { bom: true }).flat();
  expectSame(
    'the reason in CSV',
    cells.filter((cell) => cell.endsWith(HOSTILE) && !cell.startsWith('web')),
    [`'${HOSTILE}`],
  );
}

/** Playwright sends secure cookies over plain HTTP only from pages. */
async function cookiesOf({ page }: Reader): Promise<Record<string, string>> {
  const cookies = await page.context().cookies();
  return { cookie: cookies.map(({ name, value }) => `${name}=${value}`).join('; ') };
}

const UNLIMITED: Release = { application: APPLICATIONS.invoices, version: '5.2.0', flaws: ['no-limits'] };

/** Alice follows the link of a denial, and asks for a waiver there. */
export async function askForWaiver(alice: Reader, company: Company): Promise<void> {
  await company.request(UNLIMITED);
  const denial = await company.check(1, UNLIMITED);
  const address = /http:\S+\/ui\/decisions\/[\w-]+/.exec(denial)?.[0];
  if (address === undefined) throw new Error(`the denial names no page:\n${denial}`);
  await alice.logIn(address, 'alice');
  await alice.follow('Ask for a waiver');
  await alice.page.getByLabel('Reason').fill(HOSTILE);
  await alice.page.getByLabel('Ticket').fill('PAY-7');
  await alice.keep('waiver-form');
  await alice.sign('Ask for the waiver');
}

/** Bob approves the waiver and the change, and the check then passes. */
export async function grantWaiver(bob: Reader, company: Company): Promise<void> {
  await bob.logIn(`${company.server.url}/ui/approvals`, 'bob');
  await bob.reloadUntil('pod.resource-limits');
  await bob.follow(/pod\.resource-limits/);
  await bob.sees(['alice', 'PAY-7', HOSTILE]);
  await bob.keep('hostile-waiver');
  await bob.sign('Approve');
  expectParts('check', await company.check(1, UNLIMITED), ['1 of 2 approvals', 'denied: 1 failure,']);
  await bob.goTo('Approvals');
  const waiting = bob.main
    .getByRole('table', { name: 'Waits for you' })
    .getByRole('link', { name: nameOf(UNLIMITED) });
  await bob.reloadUntil('1 request waits for you');
  await bob.press(waiting);
  await bob.sign('Approve');
  await company.check(0, UNLIMITED);
  const { predicate } = JSON.parse(
    Buffer.from(
      JSON.parse(readFileSync(`${company.folder}/record.json`, 'utf8')).dsseEnvelope.payload,
      'base64',
    ).toString(),
  );
  expectSame('the basis of the allow', predicate.basis, 'waiver');
}
