// SPDX-License-Identifier: Apache-2.0
// What a server does with changes over time: adopted ones beside those of applications, and old ones.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { messageOf } from '../../../base/error.ts';
import { readChange } from '../../../cli/server/changes.ts';
import type { ChangeSummary } from '../../../engine/delivery/request/view.ts';
import { configMap, type Desk, openDesk } from './desk.ts';

jest.setTimeout(120_000);
let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

const ask = (application: string, object: object) => desk.ask(desk.as('alice'), application, [object]);

async function applied(application: string, object: ReturnType<typeof configMap>): Promise<ChangeSummary> {
  const change = await ask(application, object);
  for (const name of ['bob', 'carol'] as const) await desk.decide(name, change);
  expect(await desk.admits(object)).toBe(true);
  return change;
}

const stateOf = ({ set }: ChangeSummary): Promise<string> =>
  readChange(desk.as('alice'), set).then(
    ({ state }) => state,
    (error: unknown) => (messageOf(error).includes('there is no change') ? 'gone' : messageOf(error)),
  );

it('deletes old requests, but none that is in force, is the latest or the previous one, or may still be approved', async () => {
  const [first, previous, current] = [
    await applied('old', configMap('old', '1')),
    await applied('old', configMap('old', '2')),
    await applied('old', configMap('old', '3')),
  ];
  const [superseded, latest] = [
    await ask('old', configMap('old', '4')),
    await ask('old', configMap('old', '5')),
  ];
  desk.passDays(29);
  const [young, waiting] = [await ask('new', configMap('new', '1')), await ask('new', configMap('new', '2'))];
  desk.passDays(2);
  await desk.restart();
  const count = (): number => readdirSync(join(desk.state, 'requests')).length;
  // Five checks stay, with two files each. The earlier checks of released changes go too.
  for (let tries = 0; count() > 10 && tries < 200; tries++) await sleep(100);
  const states = await Promise.all(
    [first, previous, current, superseded, latest, young, waiting].map(stateOf),
  );
  expect([count(), ...states]).toEqual([
    10,
    ...['gone', 'replaced', 'released', 'gone', 'expired', 'superseded', 'waiting'],
  ]);
  expect(await desk.admits(configMap('old', '3'))).toBe(true);
});

it('an adopted change takes no object from an application, also if that came while the change waited', async () => {
  const taken = 'the application "web" has "/ConfigMap/shop/web"';
  const change = await ask('adopted', configMap('web', 'as it ran'));
  await applied('web', configMap('web'));
  await desk.decide('bob', change);
  expect(await desk.decide('carol', change)).toMatchObject({
    state: 'denied',
    note: expect.stringContaining(taken),
  });
  await expect(ask('adopted', configMap('web', 'as it ran'))).rejects.toThrow(
    JSON.stringify(taken).slice(1, -1),
  );
  expect(await desk.admits(configMap('web'))).toBe(true);
  expect((await ask('adopted', configMap('other'))).state).toBe('waiting');
});
