// SPDX-License-Identifier: Apache-2.0
// `countersign demo` as a stranger uses it: in a folder that has a Project of their own, which must stay unread.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { expectParts, expectSame, type Tally } from '../../cluster/checks/tally.ts';
import { countersign, serving, start } from './command.ts';
import { asReader } from './reader.ts';

export async function checkDemo(browser: Browser, { check }: Tally, folder: string): Promise<void> {
  const [own, temporary] = [join(folder, 'own'), join(folder, 'temporary')];
  for (const path of [own, temporary]) mkdirSync(path);
  writeFileSync(join(own, 'countersign.yaml'), 'reading this file would end the demo: [');
  const demo = await serving(start(own, ['demo'], { TMPDIR: temporary, HOME: own }));
  const example = await demo.printed(/^ {4}cd (\S+)\n/m);
  const tryOut = (command: string): Promise<string> =>
    countersign(example, 0, ...command.split(' ').slice(1));
  try {
    await check('demo: the commands that it prints work', async () => {
      const commands = await demo.printed(/((?:^ {4}countersign .*\n)+)\nTo approve as bob/m);
      const outputs: string[] = [];
      for (const command of commands.trim().split(/\n */)) outputs.push(await tryOut(command));
      expectParts('their output', outputs.join(''), [
        'checkout 2.4.0',
        'recommendations 0.9.0 is blocked in staging',
        'invoices 5.1.0 is released and not applied in production',
        'unchanged since they were signed',
        '2 of 2',
      ]);
      return undefined;
    });
    await check('demo: a stranger logs in as bob and approves, and the change is admitted', () =>
      asReader(browser, {}, async (reader) => {
        const { page, main } = reader;
        await page.goto(demo.oneTimeAddress);
        await reader.press(page.getByRole('link', { name: 'Log in' }));
        await reader.keep('demo-login');
        await reader.follow('Log in as bob');
        await reader.goTo('Approvals');
        await reader.follow('checkout 2.4.0');
        await reader.press(main.getByRole('button', { name: 'Approve', exact: true }));
        await main.getByRole('button', { name: 'Log in and sign' }).click();
        await main.getByRole('link', { name: 'Continue as bob' }).click();
        await reader.sees(['Your approval is signed']);
        const verify = await demo.printed(/(countersign verify record \S+checkout.*)\n/);
        expectParts('verify record', await tryOut(verify), ['bob (by login']);
        await page.goto(`${demo.url}/ui/deployments/production`);
        // The demo has no cluster to read objects back from.
        await reader.sees([/checkout 2\.4\.0.*admitted, not confirmed/s], main.getByRole('row'));
      }),
    );
  } finally {
    await check("demo: Ctrl-C removes its folder, and the user's folder is untouched", async () => {
      expectSame('the exit code', await demo.stop(), 0);
      expectSame('the files', [readdirSync(temporary), readdirSync(own)], [[], ['countersign.yaml']]);
      return undefined;
    });
  }
}
