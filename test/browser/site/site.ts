// SPDX-License-Identifier: Apache-2.0
// The web UI of a server with data. The checks run in this order, because the later ones add changes.
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { APPLICATIONS } from '../../../cli/demo/example/cast.ts';
import { type Release, WAITING } from '../../../cli/demo/example/index.ts';
import type { Tally } from '../../cluster/checks/tally.ts';
import { approveByKeyboard, askForWaiver, grantWaiver, reject } from './answers.ts';
import { type Company, openCompany } from './company.ts';
import { WALL } from './faults.ts';
import { approver, complianceManager, engineer, operator } from './journeys.ts';
import { asReader, type Reader } from './reader.ts';
import { everyPage, liveUpdate, replay, search, secret, wallScreen, ZONE } from './reading.ts';

const NO_SCRIPT = { javaScriptEnabled: false } as const;
const SECOND: Release = { application: APPLICATIONS.checkout, version: '2.5.0', replicas: 7 };

export async function checkSite(browser: Browser, { check }: Tally, folder: string): Promise<void> {
  const company = await openCompany(folder);
  const as =
    (act: (reader: Reader, company: Company) => Promise<void>, options: BrowserContextOptions = {}) =>
    () =>
      asReader(browser, options, (reader) => act(reader, company));
  async function unblock(release: Release, options: BrowserContextOptions): Promise<undefined> {
    let address = '';
    await asReader(browser, options, async (alice) => {
      address = await operator(alice, company, release);
    });
    return asReader(browser, options, (bob) => approver(bob, company, release, address));
  }
  try {
    await check(
      'the platform engineer sees what is denied across 200 projects, and the health of the webhook',
      as(engineer),
    );
    await check('the platform engineer does the same without JavaScript', as(engineer, NO_SCRIPT));
    await check('the search finds a change, whose page says who asks and why', as(search));
    await check('the overview fills a wall screen', as(wallScreen, { viewport: WALL }));
    await check(
      'the compliance manager goes from a control to a record, sees the exceptions, and gets a pack that verifies',
      as(complianceManager),
    );
    await check('the compliance manager does the same without JavaScript', as(complianceManager, NO_SCRIPT));
    await check(
      'the operator finds the blocked deployment and its approver, whose approval verifies offline',
      () => unblock(WAITING, {}),
    );
    await check('operator and approver do the same without JavaScript', async () => {
      await company.request(SECOND);
      return unblock(SECOND, NO_SCRIPT);
    });
    await check('an approver needs only the keyboard', as(approveByKeyboard));
    await check('a rejection blocks the change, and hostile text stays text', as(reject));
    await check(
      'a waiver is requested from a denial, and counts once a second person has approved it',
      async () => {
        await as(askForWaiver)();
        return as(grantWaiver)();
      },
    );
    await check(
      "a new check appears by itself, with its time in the reader's zone",
      as(liveUpdate, { timezoneId: ZONE }),
    );
    await check('the value of a Secret is not on the page of its denial', as(secret));
    await check('a replay says what a stricter policy would have denied', as(replay));
    await check(
      'every kind of page is accessible in light and dark, and fits from a phone to a wall screen',
      as(everyPage),
    );
  } finally {
    await company.close();
  }
}
