// SPDX-License-Identifier: Apache-2.0
// A server in an empty folder: no Project, no login and no records.
import type { Browser } from 'playwright-core';
import { expectSame, type Tally } from '../../cluster/checks/tally.ts';
import { startServe } from './command.ts';
import { asReader } from './reader.ts';

/** Each page, and a word of the next step that it must name. */
const NEXT_STEPS = {
  Overview: 'countersign check',
  Deployments: 'countersign ',
  Decisions: 'countersign ',
  Approvals: /countersign |Project/,
  Compliance: 'countersign ',
  Policies: 'A Project with environments',
} as const;

export async function checkFresh(browser: Browser, { check }: Tally, folder: string): Promise<void> {
  const server = await startServe(folder);
  try {
    await check('in a fresh folder, each page says what to do next', () =>
      asReader(browser, {}, async (reader) => {
        await reader.page.goto(server.oneTimeAddress);
        for (const [name, next] of Object.entries(NEXT_STEPS)) {
          await reader.goTo(name);
          await reader.sees([next]);
          await reader.keep(`empty-${name.toLowerCase()}`);
        }
      }),
    );
    await check('the one-time address lets no second browser in', () =>
      asReader(browser, {}, async ({ page }) => {
        expectSame('the status', (await page.goto(server.oneTimeAddress))?.status(), 401);
        expectSame('the navigation', await page.getByRole('navigation', { name: 'Pages' }).count(), 0);
      }),
    );
  } finally {
    await server.stop();
  }
}
