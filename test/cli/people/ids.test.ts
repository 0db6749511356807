// SPDX-License-Identifier: Apache-2.0
// Approving, rejecting, waiving and revoking by id, against a real server and with real SSH keys.
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { withServer } from '../../../cli/people/context.ts';
import { verifiedChange } from '../../../cli/people/ids/change.ts';
import { changeById } from '../../../cli/people/ids/find.ts';
import { readStatements } from '../../../cli/server/changes.ts';
import type { Server } from '../../../cli/server/server.ts';
import type { Outcome } from '../world.ts';
import { type Office, openOffice } from './office.ts';
import { ISSUER, startProvider } from './provider.ts';

jest.setTimeout(120_000);

const start = process.cwd();
let office: Office;
beforeAll(async () => {
  office = await openOffice();
  process.chdir(office.path());
});
afterAll(async () => {
  process.chdir(start);
  await office.close();
});

const run = (name: string, line: string, input = 'y\n'): Promise<Outcome> =>
  office.as(name, line.split(' '), { input });
const ask = async (...parts: Parameters<Office['ask']>): Promise<string> =>
  (await office.ask(...parts)).slice(0, 12);
/** Without the times, and without the ids of statements, which depend on the time. */
const steady = (text: string): string =>
  text
    .replace(/\d{4}-\S+Z/g, 'TIME')
    .replace(/^(approval|waiver|rejection|revocation) [0-9a-f]{12}/gm, '$1 ID');
const tail = ({ out }: Outcome, count: number): readonly string[] =>
  steady(out).trimEnd().split('\n').slice(-count);
const refusal = ({ exit, err }: Outcome): string => `${exit} ${/^countersign: (.*)/m.exec(err)?.[1]}`;
const idOf = (kind: string, { out }: Outcome): string =>
  new RegExp(`^${kind} (\\w{12}):`, 'm').exec(out)?.[1] ?? '';
const stored = async (): Promise<number> =>
  (await withServer(office.contextOf('production'), (server) => readStatements(server, 'production'))).length;
const waiting = async (name: string): Promise<readonly string[]> =>
  JSON.parse((await run(name, 'approve --format json')).out).items.map(
    ({ kind, id }: Record<string, string>) => `${kind} ${id}`,
  );

describe('approve with an id', () => {
  it('lists a change for its approvers, and the second approval releases it', async () => {
    const digest = await office.ask('web', { a: '1', b: '1' });
    const id = digest.slice(0, 12);
    expect(steady((await run('bob', 'approve')).out)).toBe(
      `change in production: web, 0 of 2 approvals\n    by alice at TIME: "the winter sale"\n    countersign approve ${id}\n`,
    );
    expect((await run('alice', 'approve')).out).toBe('nothing waits for alice\n');
    const first = await run('bob', `approve ${id}`);
    expect([first.exit, first.err, ...tail(first, 3)]).toEqual([
      0,
      `approve change ${id} of alice for production as bob? [y/N] \n`,
      `approval ID: bob approves change ${id}`,
      `change ${id} waits for carol`,
      `next: they run countersign approve ${id}`,
    ]);
    expect(tail(await run('bob', `approve ${id}`), 3)[0]).toBe('bob has approved it already');
    expect(tail(await run('carol', `approve sha256:${digest} --yes`, ''), 1)).toEqual([
      `change ${id} is released: a waiting countersign deploy applies it now`,
    ]);
    expect([await office.admit('a', '1'), await office.admit('b', '1'), await stored()]).toEqual([
      true,
      true,
      2,
    ]);
  });

  it('shows the requester, the escaped reason and the difference from what runs', async () => {
    const running = await ask('web', { a: '1', b: '1' });
    const id = await ask('web', { a: '2' }, { reason: 'sale\u202e' });
    expect(steady((await run('bob', `approve ${id}`, 'n\n')).out).split('\n')).toEqual([
      `change ${id}: web in production`,
      '  requester     alice',
      '  reason        "sale\\u202e"',
      '  ticket        "SHOP-7"',
      '  checked       TIME',
      '  state         it waits for 2 approvals',
      '',
      'no findings',
      '',
      `difference from change ${running}, which runs:`,
      'delete ConfigMap shop/b',
      'change ConfigMap shop/a',
      '    data:',
      '  -   text: "1"',
      '  +   text: "2"',
      'objects: 1 to change, 1 to delete',
      '',
    ]);
  });

  it('signs nothing after silence, for the requester, under other settings, or for a superseded change', async () => {
    const [old, id] = [await ask('cart', { cart: '0' }), await ask('cart', { cart: '1' })];
    const before = await stored();
    const outcomes = [
      await run('bob', `approve ${id}`, ''),
      await run('bob', `approve ${id}`, 'no\ny\n'),
      await run('alice', `approve ${id} --yes`),
      await office.as('bob', ['approve', id, ...office.edited('"count":2', '"count":1')]),
      await run('bob', `approve ${old}`),
      await run('bob', `approve ${id} --namespace shop`),
    ];
    expect(outcomes.map(refusal)).toEqual([
      '2 nothing was signed: there was no answer',
      '2 nothing was signed: the answer was not yes',
      '2 alice requested this change, and nobody approves their own change',
      '2 your countersign.yaml has other settings for "production" than the server, so your approval would not count',
      `1 nothing was signed: change ${old} is superseded`,
      '2 --namespace has no effect on an id',
    ]);
    expect(await stored()).toBe(before);
  });

  it('takes the first line of a pipe that stays open, and no answer from one that ends', async () => {
    const id = await ask('pipe', { pipe: '1' });
    const [silent, before] = [office.launch(['approve', id]), await stored()];
    silent.stdin.end();
    expect([(await once(silent, 'exit'))[0], await stored()]).toEqual([2, before]);
    const open = office.launch(['approve', id]);
    open.stdin.write('y\n');
    expect([(await once(open, 'exit'))[0], await stored()]).toEqual([0, before + 1]);
  });

  it('refuses a short, an unknown and an ambiguous id', async () => {
    // These revisions give two digests that share their first 12 digits.
    const one = await office.ask('twin', { twin: '1' }, { revision: '791a140196e4' });
    const other = await office.ask('twin', { twin: '1' }, { revision: 'd79fc21268f0' });
    const outcomes = [
      await run('bob', 'approve a686844804a'),
      await run('bob', 'approve 000000000000'),
      await run('bob', 'approve a686844804a3'),
    ];
    expect(outcomes.map(refusal)).toEqual([
      '2 "a686844804a" is neither a path nor an id: an id has at least 12 digits',
      '2 the server has nothing with the id 000000000000',
      `2 id a686844804a3 is ambiguous: it fits ${other} in production and ${one} in production`,
    ]);
    expect((await run('bob', `approve ${other.slice(0, 20)}`)).exit).toBe(0);
  });

  it('refuses other objects behind the id', async () => {
    const [set, other] = [await office.ask('one', { one: 'good' }), await office.ask('two', { two: 'evil' })];
    const context = office.contextOf('production');
    const named = await changeById(set, context, 'waiting');
    const through = (call: (server: Server) => Server['call']) =>
      withServer(context, (server) => verifiedChange({ ...server, call: call(server) }, named));
    await expect(
      through((server) => (request) => server.call({ ...request, path: request.path.replace(set, other) })),
    ).rejects.toMatchObject({
      code: 'SERVER_ANSWER',
      message: `the server shows other objects behind the id ${set.slice(0, 12)}: their digest is sha256:${other}`,
    });
    await expect(
      through(
        (server) => async (request) =>
          Buffer.from(
            Buffer.from(await server.call(request))
              .toString()
              .replace('good', 'evil'),
          ),
      ),
    ).rejects.toMatchObject({
      code: 'SERVER_ANSWER',
      message: expect.stringContaining('is not the one that was signed'),
    });
  });

  it('refuses an id that is also a path, and never signs a path with a default key', async () => {
    const id = await ask('path', { path: '1' });
    const before = await stored();
    mkdirSync(id);
    writeFileSync(
      `${id}/a.json`,
      '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"shop"}}',
    );
    const outcomes = [
      await run('carol', `approve ${id} --env production --key carol/.ssh/id_ed25519`),
      await run('bob', `approve sha256:${id}`, 'n\n'),
      await run('bob', `approve ./${id} --env production`),
      await run('bob', `approve ./${id} --env production --yes`),
    ];
    rmSync(id, { recursive: true });
    expect(outcomes.map(({ exit, err }) => `${exit} ${err.split('\n')[0]}`)).toEqual([
      `2 countersign: ${id} may be an id, but a file or folder here has that name too`,
      `2 approve change ${id} of alice for production as bob? [y/N] `,
      '0 note: nothing is signed without --key or --login',
      '2 countersign: --yes has no effect on files, which are signed only with --key or --login',
    ]);
    expect(await stored()).toBe(before);
  });

  it('names a mistyped id, also with --yes', async () => {
    const { exit, err } = await run('bob', 'approve 48d429d82e3x --yes');
    expect(exit).toBe(2);
    expect(err).toContain('"48d429d82e3x" is neither a path nor an id');
  });

  it('finds the environment and the role of each person, also with --key', async () => {
    const id = await ask('ledger', { ledger: '1' }, { environment: 'bank' });
    expect(tail(await run('bob', `approve ${id}`), 2)[0]).toBe(`change ${id} waits for dave as "owner"`);
    expect(tail(await run('bob', `approve ${id} --key dave/.ssh/id_ed25519`), 2)).toEqual([
      `approval ID: dave approves change ${id}`,
      `change ${id} is released: a waiting countersign deploy applies it now`,
    ]);
  });
});

describe('the other commands', () => {
  it('approvers names deploy and the commands with ids', async () => {
    const { out } = await run('bob', 'approvers --env production');
    expect(out.split('\n').slice(1, 10)).toEqual([
      'ask for a change, or go back to the previous one: alice',
      '    countersign deploy PATH… --env production',
      '    countersign deploy --rollback --env production',
      'list what waits for you, with the ids:',
      '    countersign approve',
      '',
      'approve a change as "approver": 2 of alice (key), bob (key), carol (key)',
      '    countersign approve ID --env production',
      '    countersign reject ID --reason TEXT --env production',
    ]);
  });

  it('waive takes the rule and the object from a denied change, and a second person approves the waiver', async () => {
    const id = await ask('mail', { m: 'forbidden', n: 'forbidden' });
    const several = await run('alice', `waive ${id} --reason needed`);
    expect([refusal(several), ...tail(several, 2)]).toEqual([
      `2 change ${id} has 2 findings, and a waiver covers one`,
      `countersign waive ${id} main.deny_word --object /ConfigMap/shop/m --reason TEXT`,
      `countersign waive ${id} main.deny_word --object /ConfigMap/shop/n --reason TEXT`,
    ]);
    const waiver = idOf(
      'waiver',
      await run('alice', `waive ${await ask('mail', { m: 'forbidden' })} --reason needed`),
    );
    expect(await waiting('bob')).toContain(`waiver ${waiver}`);
    expect(refusal(await run('alice', `approve ${waiver}`))).toBe('2 alice has already signed it');
    expect((await run('bob', `approve ${waiver}`)).exit).toBe(0);
    const again = await ask('mail', { m: 'forbidden' });
    const list = await waiting('carol');
    expect([list.includes(`change ${again}`), list.includes(`waiver ${waiver}`)]).toEqual([true, false]);
    await run('carol', `revoke ${waiver} --reason over`);
    expect((await run('bob', 'waivers --env production')).out).toBe('0 waivers\n');
  });

  it('reject and revoke end a rejection, an approval and a change', async () => {
    const id = await ask('search', { search: '1' });
    const approval = idOf('approval', await run('carol', `approve ${id}`));
    const rejection = idOf('rejection', await run('bob', `reject ${id} --reason risky`));
    expect(refusal(await run('bob', `approve ${id}`))).toBe(`1 nothing was signed: change ${id} is rejected`);
    expect(refusal(await run('carol', `revoke ${rejection} --reason fine`))).toBe(
      '2 carol may not revoke the rejection of bob',
    );
    expect(tail(await run('bob', `revoke ${rejection} --reason fine`), 2)[0]).toBe(
      `change ${id} waits for bob`,
    );
    expect(tail(await run('carol', `revoke ${approval} --reason unsure`), 2)[0]).toBe(
      `change ${id} waits for bob and carol`,
    );
    for (const name of ['bob', 'carol']) await run(name, `approve ${id}`);
    expect((await run('carol', `revoke ${id} --reason never`)).exit).toBe(0);
    expect(refusal(await run('bob', `approve ${id}`))).toBe(`1 nothing was signed: change ${id} is revoked`);
  });

  it('break-glass takes effect at once, waits for a review, and can be revoked', async () => {
    const line = 'break-glass --incident I-1 --for 1h --env production';
    expect([refusal(await run('dave', line)), await office.admit('urgent', '1')]).toEqual([
      '2 dave may not use break-glass for "production"',
      false,
    ]);
    const id = idOf('break-glass', await run('bob', line));
    expect(await office.admit('urgent', '1')).toBe(true);
    expect(
      [await waiting('carol'), await waiting('bob')].map((list) => list.includes(`break-glass ${id}`)),
    ).toEqual([true, false]);
    await run('carol', `approve ${id}`);
    await run('bob', `revoke ${id} --reason over`);
    expect([
      (await waiting('alice')).includes(`break-glass ${id}`),
      await office.admit('later', '1'),
    ]).toEqual([false, false]);
  });

  it('break-glass keeps its file if the server cannot be reached, and publish sends it later', async () => {
    const away = office.edited(office.url, 'https://127.0.0.1:1');
    const { exit, err } = await office.as('bob', [
      ...'break-glass --incident I-2 --for 1h --user bob --env production'.split(' '),
      ...away,
    ]);
    const file = readdirSync('.').find((name) => name.startsWith('break-glass-')) ?? '';
    expect([exit, existsSync(file), err.trimEnd().split('\n').at(-1)]).toEqual([
      0,
      true,
      `hint: it takes effect when the server has it: countersign publish ${file}`,
    ]);
    const before = await stored();
    expect([(await run('bob', `publish ${file}`)).exit, await stored()]).toEqual([0, before + 1]);
  });

  it('lock, unlock, rollback and reinstate send to the server', async () => {
    const digest = `sha256:${'a'.repeat(64)}`;
    await run('bob', `lock --release r1 --image a.example/b@${digest} --env bank`);
    const opening = idOf('release-lock', await run('bob', 'unlock a.example/b --release r1 --env bank'));
    expect(await waiting('carol')).toContain(`release-lock ${opening}`);
    await run('carol', `approve ${opening}`);
    expect(tail(await run('carol', 'verify lock --env bank'), 2)).toEqual([
      `open image a.example/b ${digest}`,
      '1 lock in force',
    ]);
    expect(idOf('rollback', await run('bob', `rollback ${digest} --env production`))).toHaveLength(12);
    const first = await run(
      'bob',
      `reinstate ${digest} --env production --cluster-uid 11111111-2222-3333-4444-555555555555`,
    );
    expect((await run('carol', `reinstate ${idOf('reinstatement', first)}`)).out).toContain(
      'signed by bob, carol; the quorum is complete',
    );
  });
});

it('a person without an SSH key approves with the login, and the requester is refused before the login for the signature', async () => {
  const provider = await startProvider(() => new Date());
  const own = await openOffice({
    issuers: [{ name: 'work', issuer: ISSUER, audience: 'countersign', kind: 'generic' }],
    login: { issuer: 'work', discovery: provider.url, uses: ['approval'], environments: ['*'] },
  });
  const logIn = async (name: string, id: string): Promise<string> => {
    provider.subject = name;
    provider.faults.claims = { email: `${name}@shop.example`, email_verified: true };
    provider.faults.scope = 'openid email';
    const before = provider.forms.length;
    const err = (text: string): void => {
      const url = /log in at (http:\S+)/.exec(text)?.[1];
      if (url !== undefined) void fetch(url);
    };
    mkdirSync(own.path(`browser-${name}`));
    const outcome = await own.as(`browser-${name}`, ['approve', id], { err });
    return `${outcome.exit}, ${provider.forms.length - before} logins: ${tail(outcome, 2)[0]}`;
  };
  try {
    const id = (await own.ask('ledger', { ledger: '1' }, { environment: 'bank' })).slice(0, 12);
    expect([await logIn('alice', id), await logIn('dave', id)]).toEqual([
      '2, 1 logins:   +   text: "1"',
      `0, 2 logins: change ${id} waits for 1 approval from bob or carol as "approver"`,
    ]);
  } finally {
    await Promise.all([own.close(), provider.close()]);
  }
});
