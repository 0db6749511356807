// SPDX-License-Identifier: Apache-2.0
// Approvals of sets of version 2 on the command line, without a server.
import { readdirSync, rmSync } from 'node:fs';
import { afterAll, beforeEach, expect, it, jest } from '@jest/globals';
import { APPROVALS, checked, objectOf, predicateOf, type Shop, shopOf } from './shop.ts';

jest.setTimeout(120_000);

const open = shopOf(`${APPROVALS}, require: [policy, record]`);
const strict = shopOf(`${APPROVALS}, require: [policy, record], implicitDeletes: deny`);
const WEB = ['--application', 'web'];
const OLD = 'shop.example/Machine/shop/old';

beforeEach(() => {
  for (const shop of [open, strict]) {
    shop.put('old.yaml', objectOf('old'));
    for (const name of readdirSync(shop.path('signed'))) rmSync(shop.path(`signed/${name}`));
  }
});
afterAll(() => {
  for (const { folder } of [open, strict]) rmSync(folder, { recursive: true });
});

const approve = (shop: Shop, ...flags: readonly string[]) =>
  shop.as('bob', ['approve', shop.path('deploy'), '--env', 'production', ...flags]);

it('an approval covers application, revision and deletes, and a check says which of them differs', async () => {
  const deleting = ['--delete', open.path('old.yaml')];
  const { out } = await approve(open, ...WEB, '--revision', 'v1', ...deleting);
  expect(out).toContain(`\napplication web\nrevision v1\ndelete ${OLD}\n`);
  for (const [flags, difference] of [
    [['--application', 'adopted', ...deleting], 'application \\"web\\" instead of \\"adopted\\"'],
    [[...WEB, '--revision', 'v2', ...deleting], 'revision \\"v1\\" instead of \\"v2\\"'],
    [WEB, '1 delete instead of 0'],
  ] as const)
    expect(await checked(open, 'alice', flags)).toMatchObject({
      exit: 1,
      out: expect.stringContaining(`bob approved these objects with ${difference}`),
    });
  // Without --revision, the check takes the one that bob has signed.
  expect(await checked(open, 'alice', [...WEB, ...deleting])).toMatchObject({ exit: 0 });
  expect(predicateOf(open)).toMatchObject({
    set: { heading: { application: 'web', revision: 'v1' }, deletes: [OLD] },
    change: { id: 'v1' },
  });
  const record = open.path('r.json');
  expect(await open.run(['replay', record, '--state', open.path('state')])).toMatchObject({ exit: 0 });
  const verified = await open.run([
    'verify',
    'record',
    record,
    '--manifests',
    open.path('deploy'),
    '--trust',
    open.path('state/trust.json'),
  ]);
  expect(verified.out).toContain('ok  manifests');
});

it('approve --listing signs exactly the set of a check, and refuses other objects', async () => {
  const flags = [...WEB, '--revision', 'v1', '--delete', strict.path('old.yaml')];
  expect(await checked(strict, 'alice', flags)).toMatchObject({ exit: 1 });
  const set = ['--listing', strict.path('r.json.set.txt')];
  expect(await approve(strict, strict.put('more.yaml', objectOf('more')), ...set)).toMatchObject({
    exit: 2,
    err: expect.stringContaining('the objects are not those of --listing'),
  });
  expect(await approve(strict, ...set)).toMatchObject({ exit: 0 });
  expect(await checked(strict, 'alice', flags)).toMatchObject({ exit: 0 });
});

it('a rejection of the bare objects denies them under every application', async () => {
  await approve(strict, ...WEB);
  await strict.as('carol', ['reject', strict.path('deploy'), '--env', 'production', '--reason', 'no']);
  expect(await checked(strict, 'alice', WEB)).toMatchObject({
    exit: 1,
    out: expect.stringContaining('carol rejected'),
  });
});

it('a rejection of one revision denies the same objects under the next, and in version 1', async () => {
  await approve(open, ...WEB, '--revision', 'v2');
  await approve(open);
  const reject = ['reject', open.path('deploy'), '--env', 'production', '--reason', 'no'];
  await open.as('carol', [...reject, ...WEB, '--revision', 'v1']);
  for (const flags of [[...WEB, '--revision', 'v2'], []])
    expect(await checked(open, 'alice', flags)).toMatchObject({
      exit: 1,
      out: expect.stringContaining('carol rejected'),
    });
});

it('approve says what a set of version 1 lets go', async () => {
  const previous = open.put('before.txt', `${'1'.repeat(64)}  ${OLD}\n`);
  expect((await approve(open, '--previous', previous)).err).toContain(`warning: this set lets go of ${OLD}`);
  expect(await approve(open, '--previous', previous, ...WEB)).toMatchObject({
    out: expect.stringContaining(`\nstays ${OLD}\n`),
    err: expect.not.stringContaining('lets go'),
  });
});
