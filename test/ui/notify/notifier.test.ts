// SPDX-License-Identifier: Apache-2.0
import { afterEach, describe, expect, it } from '@jest/globals';
import { SMTPServer } from 'smtp-server';
import { at } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { DAY_MS, HOUR_MS } from '../../../base/units.ts';
import { driftStatement } from '../../../engine/delivery/timeline/statements.ts';
import { openNotifier } from '../../../ui/notify/index.ts';
import { storedStatuses } from '../../../ui/notify/status.ts';
import { openOverviews } from '../../../ui/overview/index.ts';
import type { ApprovalState, Site } from '../../../ui/site/index.ts';
import { readSummary } from '../../../ui/status.ts';
import type { ReceiverStatus } from '../../../webhook/observability/receivers.ts';
import { newSigner } from '../../attest/fixture.ts';
import {
  admission,
  ago,
  applied,
  bundleOf,
  check,
  closeWorlds,
  type Given,
  openWorld,
  PENDING,
  PROJECT,
  started,
  WEB,
} from '../deployments/world.ts';
import { NOW } from '../site.ts';
import { SECRET, startReceiver } from './receiver.ts';

const STAGES =
  'denied, waiting, rejected, approved, unverified, released, applying, applied, superseded, rolled-back';
const DENIED = { failed: ['images.digest'] };
const hook = (name: string, when: string): string =>
  `{to: webhook, url: COUNTERSIGN_NOTIFY_${name}, secret: COUNTERSIGN_NOTIFY_KEY, when: [${when}]}`;

const opened: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).reverse()) await close();
  await closeWorlds();
});

/** A server whose environment `production` has these entries of `notify`. Receivers get the records of the last half day. */
async function serverWith(notify: string, given: Given = {}, mail = '') {
  const receiver = await startReceiver();
  opened.push(receiver.close);
  const project = (given.project ?? PROJECT).replace('namespaces: [shop],', `$& notify: [${notify}],`);
  const world = await openWorld({ ...given, project });
  const env = {
    COUNTERSIGN_NOTIFY_OPS: `${receiver.url}/ops-token`,
    COUNTERSIGN_NOTIFY_DEAD: `${receiver.url}/dead-token`,
    COUNTERSIGN_NOTIFY_KEY: SECRET,
    COUNTERSIGN_NOTIFY_MAIL: mail,
  };
  const seen: { nowMs: number; statuses: readonly ReceiverStatus[]; log: unknown[] } = {
    nowMs: NOW.getTime(),
    statuses: [],
    log: [],
  };
  const host = { ...world.site.host, env, now: () => new Date(seen.nowMs) };
  const site: Site = { ...world.site, host, log: (event) => seen.log.push(event) };
  async function start() {
    const notifier = openNotifier(site, {
      origin: 'https://pages.example',
      sinceMs: NOW.getTime() - DAY_MS / 2,
      report: (statuses) => Object.assign(seen, { statuses }),
    });
    opened.push(notifier.close);
    await notifier.runOnce();
    return notifier;
  }
  const notifier = await start();
  /** Moves the clock, and returns the titles that arrive. */
  async function later(ms: number, ...records: readonly (ReturnType<typeof check> | Uint8Array)[]) {
    seen.nowMs += ms;
    await world.add(...records);
    await notifier.runOnce();
    return receiver.take();
  }
  return { world, receiver, seen, notifier, start, later };
}

describe('the stages of changes', () => {
  it('all arrive in their order after a restart, once, and without the history before the receiver', async () => {
    const [old, next] = [check('1', 3), check('2', 0.3)];
    const { world, receiver, notifier, start } = await serverWith(hook('OPS', STAGES), {
      records: [old, started(old, 2), applied(old, 2)],
    });
    await notifier.close();
    await world.add(check('2', 0.4, PENDING), check('2', 0.35, PENDING), next, started(next, 0.2, old));
    await world.add(applied(next, 0.2), applied(next, 0.19), applied(old, 0.18), check('2', 0.17));
    await world.add(
      started(old, 0.1, next, 'rolled-back'),
      applied(old, 0.1),
      check('3', 0, { environment: 'dev' }),
    );
    await world.addBy(newSigner(), check('4', 0), started(next, 0, old));
    await (await start()).close();
    await start();
    expect(receiver.take().map((title) => title?.replace('production: web ', ''))).toEqual([
      ...['2 is waiting', '2 is released', '1 was superseded', '2 is being applied', '2 was applied'],
      ...['2 was rolled back', '1 is being applied', '1 was applied'],
      '4 has a record that no trusted key has signed',
    ]);
  });

  it('say who asked, what is missing until when, and who can give it', async () => {
    const project = PROJECT.replace('namespaces: [dev]', '$&, require: [policy, record]').replace(
      'approvals: [',
      `promotion: {from: [dev], soak: 2h}, freezes: [{reason: year end, start: "2026-12-17T00:00", duration: 2d}],
      $&{role: release, count: 1, from: [carol], lifts: [freezes]}, `,
    );
    const { world, receiver, notifier } = await serverWith(hook('OPS', 'waiting'), { project });
    const finding = { result: 'fail', severity: 'high', object: WEB, controls: [] } as const;
    const notBefore = '2026-12-17T16:00:00.000Z';
    const findings = [
      { ...finding, rule: 'approval.missing' },
      { ...finding, rule: 'process.freeze' },
      { ...finding, rule: 'process.soak', notBefore },
    ];
    const waiting = check('2', 0, { ...PENDING, with: { findings } });
    await world.add(waiting);
    await notifier.runOnce();
    expect(receiver.received.map(({ body }) => parseJson(body))).toEqual([
      {
        type: 'change.waiting',
        timestamp: NOW.toISOString(),
        data: {
          id: receiver.received[0]?.headers['webhook-id'],
          ...{ environment: 'production', application: 'web', set: waiting.set, requester: 'alice' },
          title: 'production: web 2 is waiting',
          missing: [
            { kind: 'approval', text: '2 approvals as security', who: ['bob', 'carol'] },
            { kind: 'soak', text: 'a soak of 2h in dev', who: [], notBefore },
            {
              kind: 'freeze',
              text: 'the end of the freeze "year end"',
              who: ['carol'],
              notBefore: '2026-12-19T00:00:00.000Z',
            },
          ],
          ...{ rules: [], details: [] },
          url: `https://pages.example/ui/changes/production/${waiting.set.slice(0, 12)}`,
        },
      },
    ]);
  });

  it('include those without a record: a rejection, and the release in a change bundle', async () => {
    const [waiting, approvals] = [check('2', 1, PENDING), new Map<string, ApprovalState>()];
    const bundles: ReturnType<typeof bundleOf>[] = [];
    const { world, later } = await serverWith(hook('OPS', STAGES), {
      records: [waiting],
      approvals,
      bundles,
    });
    bundles.push(bundleOf(check('7', 0, { application: 'cart' })));
    world.site.updates.announce('statements');
    expect(await later(0)).toEqual(['production: cart 7 is released']);
    approvals.set(waiting.set, {
      state: 'rejected',
      roles: [],
      rejections: [{ person: 'bob', time: ago(0), reason: 'no' }],
    });
    world.site.updates.announce('statements');
    expect([await later(0), await later(HOUR_MS)]).toEqual([['production: web 2 was rejected'], []]);
  });

  it('follow admissions where no record is required', async () => {
    const { later } = await serverWith(hook('OPS', STAGES), {
      project: PROJECT.replace(/ require: .*\]\}\]/, ''),
    });
    const admitted = (version: string, daysAgo: number) =>
      admission(version, daysAgo, { environment: 'production' });
    const titles = await later(
      HOUR_MS,
      check('1', 0.4),
      admitted('1', 0.3),
      check('2', 0.2),
      admitted('2', 0.1),
    );
    expect(titles.map((title) => title?.replace('production: web ', ''))).toEqual([
      '1 is released',
      '2 is released',
      '1 was applied',
      '1 was superseded',
      '2 was applied',
    ]);
  });

  it('send equal denials once an hour, of checks and of admissions', async () => {
    const { later } = await serverWith(hook('OPS', 'denied'));
    const both = (minutes: number) => [
      check('2', -minutes / 1440, DENIED),
      admission('2', -minutes / 1440, { ...DENIED, environment: 'production' }),
    ];
    const titles = ['production: web 2 was denied', 'production: the webhook denied Deployment shop/web'];
    expect(await later(0, ...both(0), ...both(0))).toEqual(titles);
    expect(await later(HOUR_MS - 60_000, ...both(59), check('3', 0, DENIED))).toEqual([
      'production: web 3 was denied',
    ]);
    expect(await later(120_000, ...both(61))).toEqual(titles);
  });

  it('count the denials of pods with generated names as equal', async () => {
    const { later } = await serverWith(hook('OPS', 'denied'));
    const pods = ['web-x7k2p', 'web-9qzbm', 'web-admin'].map((name) =>
      admission('2', 0, { ...DENIED, environment: 'production', object: `/Pod/shop/${name}` }),
    );
    expect(await later(0, ...pods)).toEqual(
      ['web-x7k2p', 'web-admin'].map((name) => `production: the webhook denied Pod shop/${name}`),
    );
  });
});

describe('drift and attention', () => {
  it('name a drifted object, but not its fields', async () => {
    const { world, receiver, notifier } = await serverWith(hook('OPS', 'drift'));
    const drift = { id: WEB, kind: 'changed', since: ago(0), paths: ['/data/password'] } as const;
    const scope = { environment: 'production', cluster: {}, time: ago(0) };
    await world.add(Buffer.from(driftStatement({ ...scope, began: [drift], ended: [] })));
    await notifier.runOnce();
    expect(receiver.received.map(({ body }) => at(parseJson(body), 'data'))).toEqual([
      {
        ...{
          id: expect.stringMatching(/^msg_/),
          environment: 'production',
          details: ['Deployment shop/web (changed)'],
        },
        title: 'production: 1 object drifted from what is approved',
        url: 'https://pages.example/ui/deployments/production/drift',
      },
    ]);
  });

  it('send a new entry of the overview once, while its duration grows, and none of another environment', async () => {
    const { later } = await serverWith(hook('OPS', 'attention'));
    expect(await later(0, check('2', 0, PENDING), check('3', 0, { ...DENIED, environment: 'dev' }))).toEqual([
      expect.stringMatching(/^web 2 has waited under a minute in production for /),
    ]);
    expect(await later(3 * HOUR_MS)).toEqual([]);
  });

  it('leave out the note of a blocked change, which can quote a refusal', async () => {
    const { later } = await serverWith(hook('OPS', 'attention'));
    expect(await later(0, check('2', 0, DENIED))).toEqual(['web 2 is blocked in production.']);
  });
});

describe('a failing receiver', () => {
  const [ONE, TWO] = ['production: web 1 was denied', 'production: web 2 was denied'];
  const denials = () => [check('1', 0, DENIED), check('2', 0, DENIED)];
  const status = { name: 'COUNTERSIGN_NOTIFY_OPS', to: 'webhook', dropped: 0 };

  it('is tried again with the same id, not before Retry-After, also after a restart', async () => {
    const { world, receiver, seen, notifier, start } = await serverWith(hook('OPS', 'denied'));
    receiver.answerWith(() => [429, { 'retry-after': '120' }]);
    await world.add(...denials());
    await notifier.runOnce();
    await notifier.close();
    seen.nowMs += 119_000;
    const again = await start();
    expect(seen.statuses).toEqual([{ ...status, failure: 'it answered HTTP 429', queued: 2 }]);
    receiver.answerWith(() => [200]);
    seen.nowMs += 1_000;
    await again.runOnce();
    const [first, second] = receiver.received.map(({ headers }) => headers);
    expect(second?.['webhook-id']).toBe(first?.['webhook-id']);
    expect(Number(second?.['webhook-timestamp']) - Number(first?.['webhook-timestamp'])).toBe(120);
    expect([receiver.take(), seen.statuses]).toEqual([[ONE, ONE, TWO], [{ ...status, queued: 0 }]]);
  });

  it('is tried for a day, a redirect is not followed, and nothing shows its address', async () => {
    const { world, receiver, seen, later } = await serverWith(hook('OPS', 'denied'));
    receiver.answerWith(() => [307, { location: '/other' }]);
    expect([await later(0, ...denials()), await later(999), await later(DAY_MS - 999)]).toEqual([
      [ONE],
      [],
      [ONE],
    ]);
    const { server: _, ...local } = world.site;
    const { health } = await readSummary(local, undefined);
    expect(health.checks.filter(({ part }) => part.startsWith('Notifications'))).toEqual([
      {
        ...{ part: 'Notifications (COUNTERSIGN_NOTIFY_OPS)', state: 'warning', next: expect.any(String) },
        text: 'Messages do not arrive: it answered HTTP 307. 2 messages wait.',
      },
    ]);
    expect([await later(HOUR_MS), await later(HOUR_MS)]).toEqual([[ONE], []]);
    expect(seen.statuses).toEqual([{ ...status, failure: 'it answered HTTP 307', queued: 0, dropped: 2 }]);
    expect(seen.log).toEqual(
      ['it answered HTTP 307', 'messages were given up after a day: 2'].map((message) => ({
        level: 'warn',
        event: 'notify',
        receiver: status.name,
        message,
      })),
    );
  });

  it('is named to the visitors of its environments, and to no others', async () => {
    const { world } = await serverWith(hook('OPS', 'denied'));
    const storedReceivers = async () => [{ ...status, failure: 'it answered HTTP 500', queued: 1 }];
    const overviews = openOverviews({ ...world.site, storedReceivers });
    const shownIn = async (name: string) =>
      (await overviews.overview({ scope: [name], isAdministrator: false, now: NOW })).attention
        .map(({ text }) => text)
        .filter((text) => text.startsWith('Notifications'));
    expect([await shownIn('production'), await shownIn('dev')]).toEqual([
      ['Notifications (COUNTERSIGN_NOTIFY_OPS): This part needs a look.'],
      [],
    ]);
  });

  it('gets nothing more after 410', async () => {
    const { receiver, later } = await serverWith(hook('OPS', 'denied'));
    receiver.answerWith(() => [410]);
    expect([await later(0, ...denials()), await later(HOUR_MS)]).toEqual([[ONE], []]);
  });

  it('gets the other messages if it refuses one', async () => {
    const { receiver, later } = await serverWith(hook('OPS', 'denied'));
    receiver.answerWith(({ body }) => [body.includes(ONE) ? 400 : 200]);
    expect([await later(0, ...denials()), await later(1_000)]).toEqual([[ONE], [TWO, ONE]]);
  });

  it('gets a mail again only for the recipient whom it has deferred', async () => {
    const mails: string[] = [];
    const full = new Set(['b@shop.example']);
    const server = new SMTPServer({
      ...{ authOptional: true, disableReverseLookup: true, disabledCommands: ['STARTTLS'] },
      onRcptTo: ({ address }, _, done) =>
        done(full.has(address) ? Object.assign(new Error('later'), { responseCode: 451 }) : null),
      onData: (stream, { envelope }, done) => {
        mails.push(envelope.rcptTo.map(({ address }) => address).join());
        stream.on('end', done).resume();
      },
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    opened.push(() => new Promise<void>((resolve) => server.close(resolve)));
    const mail = `smtp://127.0.0.1:${at(server.server.address(), 'port')}?from=cs@shop.example&to=a@shop.example,b@shop.example`;
    const { seen, later } = await serverWith(
      '{to: email, url: COUNTERSIGN_NOTIFY_MAIL, when: [denied]}',
      {},
      mail,
    );
    await later(0, check('1', 0, DENIED));
    await later(HOUR_MS);
    expect([mails, seen.statuses[0]?.queued]).toEqual([['a@shop.example'], 1]);
    full.clear();
    await later(HOUR_MS);
    expect([mails, seen.statuses[0]?.queued]).toEqual([['a@shop.example', 'b@shop.example'], 0]);
  });

  it('does not delay the others, and a missing variable is reported', async () => {
    const notify = ['DEAD', 'UNSET', 'OPS'].map((name) => hook(name, 'denied')).join(', ');
    const { world, receiver, seen, notifier } = await serverWith(notify);
    const arrived = Promise.withResolvers<void>();
    receiver.answerWith(({ path, body }) => {
      if (path === '/dead-token') return 'silence';
      if (body.includes(TWO)) arrived.resolve();
      return [200];
    });
    await world.add(...denials());
    void notifier.runOnce();
    await arrived.promise;
    expect(receiver.received.map(({ path }) => path).sort()).toEqual([
      '/dead-token',
      '/ops-token',
      '/ops-token',
    ]);
    expect(seen.statuses[1]?.failure).toBe('the variable COUNTERSIGN_NOTIFY_UNSET is not set');
    expect((await storedStatuses(world.site))[1]).toEqual({ ...seen.statuses[1], queued: 2 });
    await receiver.close();
  });
});
