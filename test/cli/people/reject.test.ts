// SPDX-License-Identifier: Apache-2.0
import { readdirSync, rmSync } from 'node:fs';
import { afterAll, expect, it, jest } from '@jest/globals';
import { APPROVALS, checked, shopOf } from './shop.ts';

jest.setTimeout(120_000);

const shop = shopOf(APPROVALS);
afterAll(() => rmSync(shop.folder, { recursive: true }));
const ENV = ['--env', 'production'];
const reject = (...more: string[]) => ['reject', shop.path('deploy'), ...ENV, ...more];

it.each([
  ['bob', [], '--reason is missing'],
  ['bob', ['--reason', ' '], 'a rejection requires a reason'],
  ['alice', ['--reason', 'no'], 'alice may not reject as "security" for "production"'],
])('%s signs nothing with %j', async (who, more, message) => {
  expect(await shop.as(who, reject(...more))).toMatchObject({
    exit: 2,
    err: expect.stringContaining(message),
  });
  expect(readdirSync(shop.path('signed'))).toEqual([]);
});

it('a rejection denies an approved set until its signer revokes it', async () => {
  await shop.as('carol', ['approve', shop.path('deploy'), ...ENV], '10:00:00');
  expect((await checked(shop, 'alice', [], '10:30:00')).exit).toBe(0);
  const allowed = shop.put('allowed.json', shop.read('r.json'));
  const verify = (...more: string[]) =>
    shop.run([
      'verify',
      'record',
      allowed,
      '--trust',
      shop.path('state/trust.json'),
      '--approvals',
      shop.path('signed'),
      ...ENV,
      ...more,
    ]);

  const file = shop.path('signed/no.json');
  const rejection = await shop.as(
    'bob',
    ['reject', shop.path('deploy'), ...ENV, '--reason', 'opens port 22', '--out', file],
    '11:00:00',
  );
  expect(rejection).toMatchObject({
    exit: 0,
    out: expect.stringMatching(/bob rejects sha256:\w{64} for "production"\n$/),
  });
  expect(await checked(shop, 'alice')).toMatchObject({
    exit: 1,
    decision: {
      findings: [
        { rule: 'approval.rejected', message: expect.stringMatching(/^bob rejected .*"opens port 22"$/) },
      ],
    },
  });
  expect(await verify()).toMatchObject({
    exit: 1,
    out: expect.stringContaining('bob rejected the set as "security"'),
  });
  expect((await verify('--at', '2026-11-24T10:45:00Z')).exit).toBe(0);

  expect((await shop.run(['explain', shop.path('r.json')])).out).toMatch(
    /bob rejected it as "security".*"opens port 22".*countersign revoke \S*no\.json/s,
  );

  const revoke = ['revoke', file, '--reason', 'talked it over', ...ENV];
  expect(await shop.as('carol', revoke)).toMatchObject({
    exit: 2,
    err: expect.stringContaining('carol may not revoke the rejection of bob'),
  });
  expect((await shop.as('bob', revoke)).exit).toBe(0);
  expect((await checked(shop, 'alice')).exit).toBe(0);
});
