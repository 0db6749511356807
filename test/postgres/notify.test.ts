// SPDX-License-Identifier: Apache-2.0
// The notifications of real servers without a web UI, over one ledger in PostgreSQL.
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { openDatabase } from '../../attest/ledger/postgres/database.ts';
import { openPostgresOutbox } from '../../attest/ledger/postgres/outbox.ts';
import { textAt } from '../../base/json/fields.ts';
import { checkReceivers } from '../../webhook/doctor/receivers.ts';
import { podOf, remove, type Shop, shopOf } from '../cli/remote/shop.ts';
import { countersign } from '../cli/world.ts';
import { SECRET, startReceiver, verified } from '../ui/notify/receiver.ts';
import { HAS_POSTGRES, type Server, startServer } from './server.ts';

jest.setTimeout(120_000);

const suite = HAS_POSTGRES ? describe : describe.skip;
const now = (): Date => new Date();
const stops: (() => Promise<unknown>)[] = [];
let database: Server;
let shop: Shop;
let receiver: Awaited<ReturnType<typeof startReceiver>>;

beforeAll(async () => {
  if (!HAS_POSTGRES) return;
  [database, receiver] = [await startServer(), await startReceiver()];
  shop = await shopOf(
    ', notify: [{to: webhook, url: COUNTERSIGN_NOTIFY_OPS, secret: COUNTERSIGN_NOTIFY_KEY, when: [denied]}]',
  );
  await countersign(['init', shop.path('keys')]);
});
afterAll(async () => {
  if (!HAS_POSTGRES) return;
  await Promise.all([...stops.map((stop) => stop()), receiver.close()]);
  await database.stop();
  remove(shop);
});

async function startReplica(name: string, ledger: string) {
  const [listening, stopping] = [Promise.withResolvers<string>(), Promise.withResolvers<void>()];
  const place = ['--state', shop.path(name), '--project', shop.path('server/countersign.yaml')];
  const key = shop.path('keys/.countersign/key.pem');
  const ended = countersign(
    ['serve', '--listen', '127.0.0.1:0', '--threads', '1', ...place, '--ledger', ledger, '--key', key],
    {
      env: { COUNTERSIGN_NOTIFY_OPS: `${receiver.url}/hidden-path`, COUNTERSIGN_NOTIFY_KEY: SECRET },
      now,
      out: (line) => listening.resolve(/https:\/\/\S+/.exec(line)?.[0] ?? ''),
      onStop: (listener) => void stopping.promise.then(listener),
    },
  );
  const stop = () => {
    stopping.resolve();
    return ended;
  };
  stops.push(stop);
  const url = await Promise.race([
    listening.promise,
    ended.then(({ err }) => Promise.reject(new Error(err))),
  ]);
  const ca = shop.path(`${name}/ca.pem`);
  return {
    stop,
    metrics: () =>
      new Promise<string>((resolve, reject) => {
        get(`${url}/metrics`, { ca: readFileSync(ca), agent: false }, (answer) => resolve(text(answer))).on(
          'error',
          reject,
        );
      }),
    async deny(pod: string): Promise<void> {
      const job = [
        'check',
        shop.put(`job/${pod}.yaml`, podOf(pod, true)),
        '--env',
        'production',
        '--id-token',
        'ID_TOKEN',
      ];
      const server = ['--server', url, '--server-ca', ca, '--unverified'];
      expect((await countersign([...job, ...server], { env: await shop.token(), now })).exit).toBe(1);
    },
  };
}

async function until(isDone: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isDone())) await sleep(100);
}

/** The names of the denied pods in the messages since the last call. */
const taken = () =>
  receiver.received.splice(0).map((one) => textAt(verified(one), 'data', 'title')?.split(' ')[1]);

suite('notifications with a ledger in PostgreSQL', () => {
  it('come from one replica, and wait for a dead receiver through a restart of all', async () => {
    const ledger = await database.database();
    const first = await startReplica('first', ledger);
    mkdirSync(shop.path('second'), { mode: 0o700 });
    copyFileSync(shop.path('first/ledger.key'), shop.path('second/ledger.key'));
    const second = await startReplica('second', ledger);
    await first.deny('one');
    await second.deny('two');
    await until(() => receiver.received.length >= 2);
    const { err: firstLog } = await first.stop();
    await second.deny('three');
    await until(() => receiver.received.length >= 3);
    expect(taken()).toEqual(['one', 'two', 'three']);

    receiver.answerWith(() => [503]);
    const idle = await startReplica('first', ledger);
    await idle.deny('four');
    await until(async () => checkReceivers({ text: await idle.metrics() }).length > 0);
    const metrics = await idle.metrics();
    expect(metrics.match(/^countersign_notify_.*/gm)).toEqual([
      'countersign_notify_up{receiver="COUNTERSIGN_NOTIFY_OPS",to="webhook"} 0',
      'countersign_notify_queued_messages{receiver="COUNTERSIGN_NOTIFY_OPS",to="webhook"} 1',
      'countersign_notify_dropped_messages{receiver="COUNTERSIGN_NOTIFY_OPS",to="webhook"} 0',
    ]);
    const logs = [firstLog, (await idle.stop()).err, (await second.stop()).err];
    expect(logs.map((log) => log.includes('it answered HTTP 503'))).toEqual([false, false, true]);
    expect([metrics, ...logs].join()).not.toMatch(/hidden-path|whsec_/);
    const ids = new Set(receiver.received.splice(0).map(({ headers }) => headers['webhook-id']));

    receiver.answerWith(() => [200]);
    await startReplica('first', ledger);
    await until(() => receiver.received.length > 0);
    expect([receiver.received[0]?.headers['webhook-id']]).toEqual([...ids]);
    expect(taken()).toEqual(['four']);
  });

  it('lets another replica take over from one that has fallen silent, which can then write no more', async () => {
    const url = await database.database();
    const [a, b, direct] = [
      openPostgresOutbox(url, 'a'),
      openPostgresOutbox(url, 'b'),
      await openDatabase(url, 1),
    ];
    stops.push(a.close, b.close, direct.close);
    expect([await a.claim(['x']), await b.claim(['x', 'y']), await a.write('x', '1')]).toEqual([
      ['x'],
      ['y'],
      true,
    ]);
    await direct.query({ text: "UPDATE countersign.outbox SET until = now() WHERE holder = 'a'" });
    expect([await b.claim(['x']), await a.write('x', '2'), await b.read(['x', 'y'])]).toEqual([
      ['x'],
      false,
      new Map([['x', '1']]),
    ]);
  });
});
