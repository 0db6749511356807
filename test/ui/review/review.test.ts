// SPDX-License-Identifier: Apache-2.0
// The one page of a change: its addresses, what an approver reads first, and changes that `deploy` has requested.
import { hash } from 'node:crypto';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { ChangeSummary } from '../../../engine/delivery/request/view.ts';
import { writeListing } from '../../../engine/record/listing.ts';
import { decisionsSection } from '../../../ui/decisions/index.ts';
import { reviewSection } from '../../../ui/review/index.ts';
import { ADDRESSES, type ApprovalState } from '../../../ui/site/index.ts';
import { titleOf } from '../decisions/world.ts';
import { type Checked, check, closeWorlds, openWorld, PENDING, WEB } from '../deployments/world.ts';
import { bodyOf, visit, visitorWith, wordsOf } from '../site.ts';

afterEach(closeWorlds);

const pageOf = ({ environment, set }: Checked): string => ADDRESSES.change(environment, set);
const BOB = visitorWith({ how: 'login', name: 'bob', person: 'bob' });
const NOT_FOUND = { code: 'UI_NOT_FOUND' };

describe('the address of a change', () => {
  it('needs 12 digits, and finds only what the visitor may see', async () => {
    const one = check('2', 1, PENDING);
    const { get } = await openWorld({ records: [one] });
    for (const address of [
      `/ui/changes/${one.set.slice(0, 12)}`,
      ADDRESSES.change('production', one.set.slice(0, 20)),
    ]) {
      expect(wordsOf(await get(address))).toContain('web 2 waits for approval in production');
      await expect(get(address, visitorWith({ scope: ['dev'] }))).rejects.toMatchObject(NOT_FOUND);
    }
    await expect(get(`/ui/changes/${one.set.slice(0, 11)}`)).rejects.toMatchObject(NOT_FOUND);
  });

  it('is refused if it names two changes', async () => {
    const [one, other] = [check('2', 1, PENDING), check('2', 1, { environment: 'dev' })];
    const { get } = await openWorld({ records: [one, other] });
    const page = await get(`/ui/changes/${one.set.slice(0, 12)}`, BOB);
    expect(page).toMatchObject({ status: 409, title: 'This id names several changes' });
    expect([pageOf(one), pageOf(other), '<form'].map((text) => bodyOf(page).includes(text))).toEqual([
      true,
      true,
      false,
    ]);
  });

  it('replaces the three earlier addresses, and keeps an earlier check readable', async () => {
    const [earlier, latest, other] = [
      check('2', 1, { failed: ['pod.privileged'] }),
      check('2', 0.5, PENDING),
      check('3', 2),
    ];
    const { site, get } = await openWorld({ records: [other, earlier, latest] });
    const section = { routes: [reviewSection(site), decisionsSection(site)].flatMap(({ routes }) => routes) };
    const old = [
      `/ui/deployments/production/changes/${latest.set}`,
      `/ui/approvals/production/changes/${latest.set}?list=same`,
      ADDRESSES.decision(latest.id),
      ADDRESSES.decision(earlier.id),
    ];
    expect(await Promise.all(old.map((address) => visit(section, address)))).toEqual(
      ['', '?list=same', '', `?check=${earlier.id}`].map((query) => ({
        kind: 'redirect',
        to: pageOf(latest) + query,
      })),
    );
    const page = await get(ADDRESSES.decision(earlier.id), BOB);
    expect([titleOf(page), bodyOf(page).includes('<form')]).toEqual([
      'Denied: fix 1 failure, then get it approved',
      false,
    ]);
    await expect(get(`${pageOf(latest)}?check=${other.id}`)).rejects.toMatchObject(NOT_FOUND);
  });
});

describe('the top of the page', () => {
  const COMMIT = 'c'.repeat(40);
  const linksIn = (body: string) =>
    [...body.matchAll(/<a href="([^"]+)" rel="noreferrer">(.*?)<\/a> <small>(.*?)</g)].map((found) =>
      found.slice(1),
    );

  it.each([
    [
      'https://gitlab.example.com',
      'project_path:shop/web:ref_type:branch:ref:main',
      'https://gitlab.example.com/shop/web/-/commit',
    ],
    [
      'https://token.actions.githubusercontent.com',
      'repo:shop/web:ref:refs/heads/main',
      'https://github.com/shop/web/commit',
    ],
  ])('says why, and prefers the links of a token of %s to stated ones', async (issuer, subject, commits) => {
    const time = '2026-12-16T14:30:00.000Z';
    const token = {
      issuer,
      subject,
      commit: COMMIT,
      audience: ['countersign'],
      kid: 'one',
      issuedAt: time,
      expiresAt: time,
    };
    const links = {
      commit: 'https://other.example/1',
      mergeRequest: 'https://forge.example/merge/42',
      pipeline: 'https://gitlab.example.com@other.example/7',
    };
    const change = { reason: 'Fixes <b>payments</b>', ticket: 'PAY-7', links };
    const one = check('2', 1, {
      ...PENDING,
      with: { change, evidence: [{ token, digest: { sha256: '9'.repeat(64) } }] },
    });
    const page = await (await openWorld({ records: [one] })).get(pageOf(one));
    expect(wordsOf(page)).toMatch(
      /“ Fixes &lt;b&gt;payments&lt;\/b&gt; ” Ticket PAY-7 .* alice Requested.* without a digest .* 1 new .* Your answer .* The proof holds/,
    );
    expect(linksIn(bodyOf(page))).toEqual([
      [`${commits}/${COMMIT}`, 'Commit ccccccc', 'proved'],
      [links.mergeRequest, 'Merge request 42', 'stated, on forge.example'],
    ]);
  });
});

describe('a change that deploy has requested', () => {
  const requestOf = ({ set, time }: Checked, state: ChangeSummary['state']): ChangeSummary => ({
    ...{ set, time, state, environment: 'production', application: 'web', requester: 'alice' },
    ...{ note: `it is ${state}`, approvals: [], isForCaller: false },
  });

  it.each([true, false])(
    'shows the objects of its request without stored inputs, if they match the record: %s',
    async (isSame) => {
      const json = '{"kind":"Deployment","spec":{"replicas":7}}';
      const objects = [{ id: WEB, apiVersion: 'apps/v1', digest: { sha256: hash('sha256', json) } }];
      const listing = writeListing({ objects });
      const one = check('2', 1, {
        ...PENDING,
        with: { set: { objects, digest: { sha256: hash('sha256', listing) } } },
      });
      const content = { listing, objects: `${isSame ? json : json.replace('7', '8')}\n` };
      const words = wordsOf(
        await (await openWorld({ records: [one], requests: [requestOf(one, 'waiting')], content })).get(
          pageOf(one),
        ),
      );
      expect([/replicas: \d/.test(words), words.includes('Only the digest is known')]).toEqual([
        isSame,
        !isSame,
      ]);
      expect(words).toContain(`countersign approve ${one.set.slice(0, 12)} countersign reject`);
    },
  );

  it('is superseded by a newer request alone, and then offers no approval', async () => {
    const [older, newer, checked] = [
      check('1', 1, PENDING),
      check('2', 0.5, PENDING),
      check('3', 0.2, PENDING),
    ];
    const { get } = await openWorld({
      records: [older, newer, checked],
      requests: [requestOf(older, 'superseded'), requestOf(newer, 'waiting')],
    });
    const pages = [await get(pageOf(older), BOB), await get(pageOf(newer), BOB)];
    expect(pages.map((page) => /countersign approve \w{12}/.test(bodyOf(page)))).toEqual([false, true]);
    expect(pages.map(wordsOf)[0]).toContain(
      'web 1 was superseded in production A newer request has superseded it, so it is never released. It was replaced by web 2.',
    );
    expect(JSON.parse(bodyOf(await get(`/v1/decisions/${older.id}`)))).toMatchObject({
      status: 'deny',
      next: 'stop',
      reasons: [{ code: 'record.superseded' }],
    });
  });

  it('never asks for a new check', async () => {
    const one = check('2', 1, PENDING);
    const approved: ApprovalState = { state: 'approved', roles: [], rejections: [] };
    const { get } = await openWorld({
      records: [one],
      requests: [requestOf(one, 'waiting')],
      approvals: new Map([[one.set, approved]]),
    });
    for (const address of [pageOf(one), '/ui/deployments', '/v1/deployments', `/v1/decisions/${one.id}`]) {
      expect(bodyOf(await get(address))).toContain('the server releases it by itself');
      expect(bodyOf(await get(address))).not.toMatch(/check.again|new check/i);
    }
  });
});

describe('the search', () => {
  it('finds applications, images, people and ids by a part, but only in the environments of the visitor', async () => {
    const one = check('2', 1, { ...PENDING, application: 'checkout' });
    const { get } = await openWorld({ records: [one] });
    const change = 'checkout 2 in production waiting';
    for (const [text, found] of [
      ['ECKO', `Applications 1 found. Name Latest changes checkout ${change}`],
      ['example/we', `registry.example/web:2 ${change}`],
      ['lic', `alice Approves as security in production ${change}`],
      ['caro', 'carol Approves as security in production'],
      [one.set.slice(3, 12), `${one.set.slice(0, 12)} Change ${change}`],
      [one.id.slice(0, 13), `${one.id} Record of the check in production`],
    ]) {
      expect(wordsOf(await get(ADDRESSES.search(text)))).toContain(found);
      expect(titleOf(await get(ADDRESSES.search(text), visitorWith({ scope: ['dev'] })))).toBe(
        `Nothing found for “${text}”`,
      );
    }
    expect(titleOf(await get(ADDRESSES.search('<i>%')))).toBe('Nothing found for “&lt;i&gt;%”');
  });
});
