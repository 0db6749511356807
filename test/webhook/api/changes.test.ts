// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import {
  listChanges,
  readApplication,
  readChange,
  readContent,
  requestRollback,
} from '../../../cli/server/changes.ts';
import { verifiedContent } from '../../../cli/server/content.ts';
import type { ChangeSummary } from '../../../engine/delivery/request/view.ts';
import { configMap, type Desk, openDesk, secret } from './desk.ts';

jest.setTimeout(90_000);
let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

const stateOf = async ({ set }: ChangeSummary): Promise<string> =>
  (await readChange(desk.as('alice'), set.slice(0, 12))).state;
const verified = (content: Parameters<typeof verifiedContent>[0]) =>
  verifiedContent(content, { trust: desk.as('bob').trust, environment: 'production', now: new Date() });

async function released(application: string, objects: readonly object[]): Promise<ChangeSummary> {
  const change = await desk.ask(desk.as('alice'), application, objects);
  await desk.decide('bob', change);
  await desk.decide('carol', change);
  return readChange(desk.as('alice'), change.set);
}

it('the last approval releases a change, and a caller who waits learns it', async () => {
  const map = configMap('first');
  const purpose = {
    reason: 'a faster cart',
    ticket: 'SHOP-1',
    links: { pipeline: 'https://gitlab.example/1' },
  };
  const change = await desk.ask(desk.as('alice'), 'first', [map], purpose);
  expect(change).toMatchObject({
    ...{
      state: 'waiting',
      note: 'it waits for 2 approvals',
      requester: 'alice',
      reason: purpose.reason,
      isKnown: false,
    },
    approvals: [{ role: 'approver', count: 2, approvedBy: [], missing: ['bob', 'carol'] }],
  });
  expect(await desk.admits(map)).toBe(false);
  const waitsFor = async (name: 'alice' | 'bob') =>
    (await listChanges(desk.as(name))).map((one) => one.isForCaller);
  expect([await waitsFor('alice'), await waitsFor('bob')]).toEqual([[false], [true]]);
  await desk.decide('bob', change);
  const { version } = await readChange(desk.as('alice'), change.set);
  const waiting = readChange(desk.as('alice'), change.set, { after: version });
  expect(await desk.decide('carol', change)).toMatchObject({ state: 'released' });
  expect((await waiting).version).not.toBe(version);
  const after = await readChange(desk.as('alice'), change.set);
  expect(after).toMatchObject({ state: 'released', isKnown: true, decision: { verdict: 'allow' } });
  expect(after.statements).toHaveLength(2);
  expect(verified(await readContent(desk.as('bob'), change)).predicate.change).toMatchObject(purpose);
  expect(await desk.admits(map)).toBe(true);
});

it('the same objects from another person or commit are the same change, and its requester cannot approve', async () => {
  const change = await desk.ask(desk.as('alice'), 'again', [configMap('again')]);
  const again = await desk.ask(desk.as('bob', { claims: { sha: 'b'.repeat(40) } }), 'again', [
    configMap('again'),
  ]);
  expect([again.set, again.requester]).toEqual([change.set, 'alice']);
  await expect(desk.decide('alice', change)).rejects.toThrow('alice requested the change');
  const other = await desk.ask(desk.as('bob'), 'again', [configMap('again')], { revision: 'v2' });
  await expect(desk.decide('alice', other)).rejects.toThrow('alice wrote the change');
});

it('an author whom only a repeated request names cannot approve', async () => {
  await desk.ask(desk.as('alice'), 'written', [configMap('written')]);
  const change = await desk.ask(desk.as('alice'), 'written', [configMap('written')], { authors: ['bob'] });
  await expect(desk.decide('bob', change)).rejects.toThrow('bob wrote the change');
});

it('a superseded change takes no approval, and asking again does not bring it back', async () => {
  const old = await desk.ask(desk.as('alice'), 'twice', [configMap('twice', '1')]);
  await desk.decide('bob', old);
  const next = await desk.ask(desk.as('alice'), 'twice', [configMap('twice', '2')]);
  await expect(desk.decide('carol', old)).rejects.toThrow(
    `the newer change ${next.set.slice(0, 12)} has superseded it`,
  );
  expect((await desk.ask(desk.as('alice'), 'twice', [configMap('twice', '1')])).state).toBe('superseded');
  expect([await stateOf(next), await desk.admits(configMap('twice', '1'))]).toEqual(['waiting', false]);
});

it('approvals release neither a denied nor a rejected change', async () => {
  expect((await released('denied', [configMap('denied', 'forbidden')])).state).toBe('denied');
  const change = await desk.ask(desk.as('alice'), 'rejected', [configMap('rejected')]);
  await desk.decide('alice', change, { reason: 'wrong build' });
  await desk.decide('bob', change);
  expect(await desk.decide('carol', change)).toMatchObject({
    state: 'rejected',
    note: expect.stringContaining('"wrong build"'),
  });
  expect(await desk.admits(configMap('rejected'))).toBe(false);
});

it('no value of a Secret is stored, and a rule that reads one needs the request again', async () => {
  expect((await released('vault', [secret('vault', 'correct horse')])).state).toBe('released');
  const folder = join(desk.state, 'requests');
  const stored = readdirSync(folder).flatMap((name) => {
    const text = readFileSync(join(folder, name), 'utf8');
    return [
      text,
      ...[...text.matchAll(/[\w+/]{40,}/g)].map(([word]) => Buffer.from(word, 'base64').toString()),
    ];
  });
  expect([/xxxxxxxxxxxxx/, /correct horse/].map((value) => stored.some((text) => value.test(text)))).toEqual([
    true,
    false,
  ]);
  expect(await released('weak', [secret('weak', '1234')])).toMatchObject({
    state: 'expired',
    note: expect.stringContaining('values of its Secrets'),
  });
  expect(await desk.ask(desk.as('alice'), 'weak', [secret('weak', '1234')])).toMatchObject({
    state: 'released',
    decision: { findings: [expect.objectContaining({ message: 'weak password' })] },
  });
});

it('a newer change deletes what it lacks, and a rollback needs no approval and never goes forward', async () => {
  const [v1, v2] = [[configMap('app', '1'), configMap('extra')], [configMap('app', '2')]];
  const old = await released('app', v1);
  for (const one of v1) expect(await desk.admits(one)).toBe(true);
  const next = await released('app', v2);
  expect(await desk.admits(configMap('app', '2'))).toBe(true);
  const { current, previous } = await readApplication(desk.as('bob'), 'production', 'app');
  expect([current, previous].map((one) => one && [verified(one).set, verified(one).deletes])).toEqual([
    [next.set, ['/ConfigMap/shop/extra']],
    [old.set, []],
  ]);
  expect([
    (await desk.ask(desk.as('alice'), 'app', v2)).set,
    (await desk.ask(desk.as('alice'), 'app', v1)).state,
  ]).toEqual([next.set, 'replaced']);
  expect(await desk.admits(configMap('app', '1'))).toBe(false);
  const rollback = (set: string) =>
    requestRollback(desk.as('alice'), 'production', { application: 'app', set });
  await rollback(old.set);
  expect(await desk.admits(configMap('app', '1'))).toBe(true);
  expect(verified(await rollback(old.set)).set).toBe(old.set);
  await expect(rollback(next.set)).rejects.toThrow('is not the previous change');
});

it('strangers read nothing, only deployers ask, and a short id is refused', async () => {
  await expect(desk.send(0, { path: '/v1/changes', resultName: 'list' })).rejects.toThrow(
    '401 CALLER_REFUSED',
  );
  const stranger = desk.as('alice', { claims: { project_path: 'other/app', user_id: '99' } });
  expect(await listChanges(stranger)).toEqual([]);
  const elsewhere = desk.as('alice', { claims: { project_path: 'other/app' } });
  const body = Buffer.from(JSON.stringify(desk.bodyOf('app', [configMap('app')])));
  for (const route of ['changes', 'check', 'rollbacks'])
    await expect(
      elsewhere.call({ path: `/v1/${route}?environment=production&set=2`, body, resultName: 'answer' }),
    ).rejects.toThrow(/not among the deployers|has a role/);
  await expect(readChange(desk.as('alice'), 'abcdef')).rejects.toThrow('at least 12 digits');
});

it('a waiting change outlasts a restart, unless somebody has edited its requester or its objects', async () => {
  const [kept, forged, swapped] = await Promise.all(
    ['kept', 'forged', 'swapped'].map((name) => desk.ask(desk.as('alice'), name, [configMap(name, name)])),
  );
  if (!kept || !forged || !swapped) throw new Error('three changes were requested');
  const folder = join(desk.state, 'requests');
  for (const name of readdirSync(folder)) {
    const text = readFileSync(join(folder, name), 'utf8');
    if (name.startsWith('request-') && text.includes(forged.set))
      writeFileSync(join(folder, name), text.replaceAll('alice', 'carol'));
    if (name.startsWith('content-') && text.includes(swapped.set))
      writeFileSync(join(folder, name), text.replaceAll('swapped', 'another'));
  }
  await desk.restart();
  await desk.decide('bob', kept);
  expect(await desk.decide('carol', kept)).toMatchObject({ state: 'released' });
  await expect(stateOf(forged)).rejects.toThrow('there is no change');
  await expect(readContent(desk.as('bob'), swapped)).rejects.toThrow('were changed or removed');
});

it('a client refuses other objects behind an id, also with a listing that fits them', async () => {
  const [one, other] = await Promise.all(
    ['one', 'other'].map(async (name) =>
      readContent(desk.as('bob'), await desk.ask(desk.as('alice'), name, [configMap(name)])),
    ),
  );
  if (!one || !other) throw new Error('two changes were requested');
  expect(() => verified({ ...one, objects: other.objects })).toThrow('is not the one that was signed');
  expect(() => verified({ ...other, record: one.record })).toThrow('its record covers other objects');
});
