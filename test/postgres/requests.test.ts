// SPDX-License-Identifier: Apache-2.0
// Three replicas on one database take requests for changes.
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { openPublished } from '../../attest/ledger/postgres/published.ts';
import { readChange, readContent } from '../../cli/server/changes.ts';
import { configMap, type Desk, openDesk } from '../webhook/api/desk.ts';
import { HAS_POSTGRES, type Server, startServer } from './server.ts';

const REPLICAS = [0, 1, 2];

(HAS_POSTGRES ? describe : describe.skip)('replicas that share a database', () => {
  let server: Server;
  let desk: Desk;
  let url: string;
  beforeAll(async () => {
    server = await startServer();
    url = await server.database();
    desk = await openDesk(url);
  }, 180_000);
  afterAll(async () => {
    await desk.close();
    await server.stop();
  }, 60_000);
  const on = (replica: number) => desk.as('alice', { replica });

  it('show the same waiting change with its objects, and all admit it once it is known', async () => {
    const map = configMap('web');
    const change = await desk.ask(on(0), 'web', [map]);
    const contents = await Promise.all(REPLICAS.map((replica) => readContent(on(replica), change)));
    expect(contents).toEqual(REPLICAS.map(() => contents[0]));
    await desk.decide('bob', change, { replica: 1 });
    await desk.decide('carol', change, { replica: 2 });
    let view = await readChange(on(0), change.set);
    while (!view.isKnown) view = await readChange(on(0), change.set, { after: view.version });
    expect(await Promise.all(REPLICAS.map((replica) => desk.admits(map, replica)))).toEqual([
      true,
      true,
      true,
    ]);
    const decisions = await Promise.all(
      REPLICAS.map(async (replica) => (await readChange(on(replica), change.set)).decision.id),
    );
    expect(decisions).toEqual(REPLICAS.map(() => view.decision.id));
  }, 60_000);

  it('leave exactly one of three simultaneous requests waiting', async () => {
    const changes = await Promise.all(
      REPLICAS.map((replica) => desk.ask(on(replica), 'race', [configMap('race', `${replica}`)])),
    );
    const states = await Promise.all(changes.map(async ({ set }) => (await readChange(on(0), set)).state));
    expect(states.sort()).toEqual(['superseded', 'superseded', 'waiting']);
  }, 60_000);

  it('delete the rows of old requests', async () => {
    const files = openPublished(url);
    const count = async () =>
      (await files.names())?.filter((name) => /^(request|content)-/.test(name)).length;
    desk.passDays(31);
    await desk.restart();
    // The latest checks of "web" and "race" stay, with two rows each.
    for (let tries = 0; (await count()) !== 4 && tries < 200; tries++) await sleep(100);
    expect(await count().finally(files.close)).toBe(4);
  }, 60_000);
});
