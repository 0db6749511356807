// SPDX-License-Identifier: Apache-2.0
import { readdirSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { APPROVALS, checked, shopOf } from './shop.ts';

const UID = '11111111-2222-3333-4444-555555555555';
const ENV = ['--env', 'production'];
const shop = shopOf(
  `${APPROVALS}, require: [policy, record], reinstate: {from: [security]}, breakGlass: {from: [alice]}`,
  'recordSources: [{folder: changes}]',
);
const bundle = shop.path('change');
/** Makes an output independent of the folder and the keys. */
const plain = (text: string): string =>
  text.replaceAll(`${shop.folder}/`, '').replaceAll(/[0-9a-f]{64}/g, 'SET');
const signed = async (who: string, argv: readonly string[], out: string, time?: string) => {
  const { exit, ...texts } = await shop.as(
    who,
    [...argv, ...ENV, '--out', shop.path(`signed/${out}.json`)],
    time,
  );
  return { exit, out: plain(texts.out), err: plain(texts.err) };
};
const SET = '    sha256:SET  1 objects, checked at 2026-11-24T12:00:00.000Z, approved by bob\n';

beforeAll(async () => {
  await checked(shop, 'alice');
  const logs = `logs: [${JSON.stringify(JSON.parse(shop.read('state/trusted_root.json')))}]`;
  shop.put('countersign.yaml', shop.read('countersign.yaml').replace('trust: {', `trust: {${logs}, `));
  await shop.as('bob', ['approve', shop.path('deploy'), ...ENV]);
  expect((await checked(shop, 'alice', ['--bundle', bundle])).exit).toBe(0);
});
afterAll(() => rmSync(shop.folder, { recursive: true }));

describe('the commands that sign statements about approved sets', () => {
  it("let a pipeline's key sign a rollback, which lasts as long as a set has to start", async () => {
    expect(await signed('ci', ['rollback', bundle], 'back')).toEqual({
      exit: 0,
      out: `signed/back.json: key "ci" allows "production" to return to this set, until 2026-11-24T20:00:00.000Z\n${SET}`,
      err: 'hint: the webhook must read it: countersign publish signed/back.json\n',
    });
  });

  it('tell the first signer of reinstate who must still sign, and let the second sign the same statement', async () => {
    const head = `reinstate in "production", in the cluster with the uid ${UID}, until 2026-11-25T12:00:00.000Z:\n`;
    const first = await signed('carol', ['reinstate', bundle, '--cluster-uid', UID], 'first');
    expect(first.out).toBe(`${head}${SET}signed/first.json: signed by carol; 1 more of security must sign\n`);
    const again = ['reinstate', shop.path('signed/first.json')];
    const refusals = [await signed('token', again, 'no'), await signed('alice', again, 'no')];
    expect(refusals.map(({ exit, err }) => `${exit} ${err.split('\n')[0]}`)).toEqual([
      '2 countersign: carol has already signed it',
      '2 countersign: alice may not reinstate sets in "production"',
    ]);
    const second = await signed('bob', again, 'second', '12:30:00');
    expect(second.out).toBe(
      `${head}    sha256:SET\nsigned/second.json: signed by bob, carol; the quorum is complete\n`,
    );
  });

  it.each([
    [['rollback', 'sha256:abc', ...ENV], '"sha256:abc" must have 64 lower-case hex digits'],
    [
      ['rollback', bundle, '--env', 'staging'],
      'environment "staging" requires no record, so a rollback has no effect there',
    ],
    [['revoke', bundle, '--env', 'staging'], '"change" is for environment "production"'],
    [
      ['reinstate', bundle, '--cluster-uid', 'eu', ...ENV],
      '"eu" must be the uid of the namespace kube-system',
    ],
    [['reinstate', bundle, '--for', '8d', ...ENV], '--for is longer than 7 days'],
    [
      ['reinstate', '--cluster-uid', UID, '--state', shop.path('state'), ...ENV],
      'the ledger knows no set of "production" that is in force in another cluster',
    ],
  ])('refuse wrong arguments and write nothing (%#)', async (argv, message) => {
    const before = readdirSync(shop.path('signed'));
    const { exit, err } = await shop.as('bob', argv);
    expect([exit, plain(err).split('\n')[0], readdirSync(shop.path('signed'))]).toEqual([
      2,
      `countersign: ${message}`,
      before,
    ]);
  });

  it('withdraw the approvals of a change bundle with revoke', async () => {
    const { out } = await signed('alice', ['revoke', bundle, '--reason', 'leak'], 'revoked', '13:00:00');
    expect(out).toBe(
      `signed/revoked.json: alice revokes this set in "production", with its records and approvals\n${SET}`,
    );
    expect((await checked(shop, 'alice', [], '14:00:00')).exit).toBe(1);
  });
});

describe('approvers', () => {
  it("lists each person's signing rights, and names the people without a valid key", async () => {
    const project = shop.read('countersign.yaml');
    shop.put(
      'countersign.yaml',
      project.replace('"name":"bob",', '"name":"bob","revokedAt":"2026-11-01T00:00:00Z",'),
    );
    const { exit, out } = await shop.run(['approvers', ...ENV]);
    shop.put('countersign.yaml', project);
    expect([exit, out]).toEqual([
      0,
      `a change in "production" needs approvals from people who neither requested nor wrote it
the webhook requires the record of an allowed check:
    countersign check PATH… --env production --key KEY --record record.json --bundle change
    countersign publish change

approve a change as "security": 1 of carol (key)
    no valid key or login for this: bob
    countersign approve PATH… --role security --env production --key FILE
    countersign reject PATH… --role security --reason TEXT --env production --key FILE
approve a waiver that somebody else requested: 1 of carol (key)
    no valid key or login for this: bob
    countersign waive RULE --object ID --reason TEXT --ticket ID --expires 7d --env production --key FILE
    countersign approve WAIVER --env production --key FILE
break the glass: 1 of alice (key)
    countersign break-glass --incident ID --user NAME --for 2h --env production --key FILE
roll back to an earlier change, or revoke a change: 1 of alice (key), carol (key)
    no valid key or login for this: bob
    countersign rollback BUNDLE --env production --key FILE
    countersign revoke BUNDLE --reason TEXT --env production --key FILE
reinstate changes in a rebuilt cluster: 2 of carol (key)
    no valid key or login for this: bob
    countersign reinstate BUNDLE… --env production --key FILE
`,
    ]);
  });
});
