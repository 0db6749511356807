// SPDX-License-Identifier: Apache-2.0
// Approvals that a forge knows of: read, signed by the key that the Project names for it, and counted where a rule accepts them.
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import {
  answer,
  HEAD,
  type LocalForge,
  MERGED,
  MR,
  OTHER,
  putDeployment,
  putMergeRequest,
  putPull,
  putRun,
  startForge,
  TOKEN,
} from '../../attest/forge/forge.ts';
import { countersign, type Outcome } from '../world.ts';
import { checked, objectOf, predicateOf, type Shop, shopOf } from './shop.ts';

jest.setTimeout(120_000);

let forge: LocalForge;
const shops: Shop[] = [];
beforeAll(async () => {
  forge = await startForge();
});
beforeEach(() => {
  forge.at.clear();
  forge.faults.clear();
  forge.came.length = 0;
});
afterAll(async () => {
  await forge.close();
  for (const { folder } of shops) rmSync(folder, { recursive: true });
});

const ACCEPTS = '{forge: work, project: shop/web, via: [merge-request, deployment], longestHours: 4}';
const rule = (imported: string | undefined, count = 1): string =>
  `approvals: [{role: security, count: ${count}, from: [security, payments]${imported === undefined ? '' : `, imported: ${imported}`}}]`;

/** A shop whose people have numbers on the forge (alice 1, bob 2, carol 3), and whose ci may import. */
function shop(approvals: string, kind: 'gitlab' | 'github' = 'gitlab'): Shop {
  const api = kind === 'gitlab' ? `${forge.url}/api/v4` : forge.url;
  const here = shopOf(
    approvals,
    `forges: [{name: work, kind: ${kind}, api: '${api}', issuer: 'https://forge.example'}]\n`,
  );
  shops.push(here);
  const numbers = { '[alice]': 1, '[bob]': 2, '[carol, token]': 3 };
  let project = here.read('countersign.yaml').replace('"uses":["record"]', '"uses":["record","import"]');
  for (const [keys, number] of Object.entries(numbers))
    project = project.replace(
      `keys: ${keys}}`,
      `keys: ${keys}, identities: [{issuer: 'https://forge.example', subject: '${number}'}]}`,
    );
  here.put('countersign.yaml', project);
  return here;
}

const importing = (
  here: Shop,
  more: readonly string[] = ['--merge-request', '42'],
  { key = 'ci', commit = HEAD, time = '12:00:00' } = {},
): Promise<Outcome> =>
  countersign(
    [
      'approvals',
      'import',
      here.path('deploy'),
      ...['--env', 'production', '--commit', commit, '--token', 'FORGE_TOKEN'],
      ...['--key', here.path(`${key}.pem`), '--project', here.path('countersign.yaml'), ...more],
    ],
    { now: () => new Date(`2026-11-24T${time}Z`), env: { FORGE_TOKEN: TOKEN } },
  );

const statements = (here: Shop): Record<string, unknown>[] =>
  readdirSync(here.path('signed'))
    .map((name) => JSON.parse(readFileSync(join(here.path('signed'), name), 'utf8')))
    .map(({ payload }) => JSON.parse(Buffer.from(payload, 'base64').toString()));

const missing = (outcome: Awaited<ReturnType<typeof checked>>): unknown =>
  Object(outcome.decision)['findings'].map(({ message }: { message: string }) =>
    message.replace(/[0-9a-f]{64}/, 'SET'),
  );

describe('approvals import', () => {
  it('signs who approved the change and when, which satisfies a rule that accepts imports', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00'], [9, '10:06:00'], [1, '10:07:00'], [3]]);
    const outcome = await importing(here);
    expect({ ...outcome, out: outcome.out.replace(/^\S*approval-[0-9a-f]{12}/, 'FILE') }).toEqual({
      exit: 0,
      out: 'FILE.json: bob approved merge-request 42 (user-2), until 2026-11-24T16:00:00.000Z\n',
      err: [
        'note: user-3: GitLab does not state the time',
        'note: user-9: user 9 of https://forge.example is not one of the people in the Project',
        'note: user-1: wrote or started this change',
        `note: the approvals cover merge-request 42 at ${HEAD}, not exactly these objects\n`,
      ].join('\n'),
    });
    expect(statements(here)).toEqual([
      expect.objectContaining({
        predicate: {
          environment: 'production',
          role: 'security',
          projectDigest: { sha256: expect.any(String) },
          settingsDigest: { sha256: expect.any(String) },
          policiesDigest: { sha256: expect.any(String) },
          time: '2026-11-24T12:00:00.000Z',
          expires: '2026-11-24T16:00:00.000Z',
          imported: {
            issuer: 'https://forge.example',
            project: 'shop/web',
            via: 'merge-request',
            number: '42',
            target: 'main',
            commit: HEAD,
            approver: { subject: '2', name: 'user-2' },
            authors: [{ subject: '1', name: 'user-1' }],
            approvedAt: '2026-11-24T10:05:00.000Z',
          },
        },
      }),
    ]);
    expect(await checked(here, 'carol')).toMatchObject({
      exit: 0,
      err: expect.stringContaining(
        `note: the approval of bob was imported: it covers merge-request 42 at ${HEAD}, not exactly these objects\n`,
      ),
    });
    expect(predicateOf(here)).toMatchObject({
      approvalRule: { got: [{ person: 'bob', role: 'security', how: 'forge' }], excluded: [] },
    });
    // After its hours it is to be imported again.
    expect((await checked(here, 'carol', [], '16:00:00')).exit).toBe(1);
    expect(new Set(forge.came.map(({ authorization }) => authorization))).toEqual(
      new Set([`Bearer ${TOKEN}`]),
    );
  });

  it('does not count if the rule does not accept imports', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    await importing(here);
    const strict = here.read('countersign.yaml').replace(`, imported: ${ACCEPTS}`, '');
    const bound = statements(here);
    here.put('countersign.yaml', strict);
    expect(bound).toHaveLength(1);
    // It was for another Project as well: that alone is no reason to tell.
    expect(missing(await checked(here, 'carol'))).toEqual([
      'role "security" has 0 of 1 approvals of sha256:SET (bob approved for another version of the Project)',
    ]);
    expect(await importing(here)).toEqual({
      exit: 2,
      out: '',
      err: `countersign: no rule of environment "production" accepts an approval of a merge-request\nhint: set "imported" for the rule in the Project; without it, only signatures of people count\n`,
    });
  });

  it('counts a person once, prefers their own signature, and never counts an author', async () => {
    const here = shop(rule(ACCEPTS, 2));
    putMergeRequest(forge, [[2, '10:05:00']]);
    await importing(here);
    const approve = ['approve', here.path('deploy'), '--env', 'production'];
    expect((await here.as('bob', approve)).exit).toBe(0);
    expect((await here.as('alice', approve)).exit).toBe(0);
    expect(missing(await checked(here, 'carol'))).toEqual([
      'role "security" has 1 of 2 approvals of sha256:SET (alice wrote the change, bob is counted only once)',
    ]);
    const { got } = Object(predicateOf(here)['approvalRule']);
    const signed = statements(here).find(({ predicate }) => Object(predicate)['imported'] !== undefined);
    expect(got).toHaveLength(1);
    expect(signed).toBeDefined();
  });

  it('refuses another commit, and revokes the earlier import', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    expect(await importing(here, undefined, { commit: OTHER })).toEqual({
      exit: 1,
      out: '',
      err: `countersign: merge-request 42 is at commit ${HEAD}, not at ${OTHER}\n`,
    });
    expect((await importing(here)).exit).toBe(0);
    expect((await checked(here, 'carol')).exit).toBe(0);
    putMergeRequest(forge, [[2, '10:05:00']], { sha: OTHER });
    const pushed = await importing(here, undefined, { time: '12:01:00' });
    expect([pushed.exit, pushed.out.replace(/^\S*revocation-[0-9a-f]{12}/, 'FILE')]).toEqual([
      1,
      'FILE.json: the approval of bob is revoked\n',
    ]);
    expect(missing(await checked(here, 'carol', [], '12:02:00'))).toEqual([
      'role "security" has 0 of 1 approvals of sha256:SET (bob revoked the approval)',
    ]);
  });

  it('refuses another branch, and revokes the import if the target of the change is moved', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    expect((await importing(here)).exit).toBe(0);
    putMergeRequest(forge, [[2, '10:05:00']], { target_branch: 'scratch' });
    const turned = await importing(here, undefined, { time: '12:01:00' });
    expect({ ...turned, out: turned.out.replace(/^\S*revocation-[0-9a-f]{12}/, 'FILE') }).toEqual({
      exit: 1,
      out: 'FILE.json: the approval of bob is revoked\n',
      err: [
        'note: its target is branch "scratch", not "main"',
        'countersign: merge-request 42 has no approval that could count\n',
      ].join('\n'),
    });
    const other = shop(rule(ACCEPTS.replace('via:', 'target: scratch, via:')));
    expect((await importing(other)).exit).toBe(0);
    expect((await checked(other, 'carol')).exit).toBe(0);
  });

  it('revokes a withdrawn approval once, and counts it when it is given again', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    await importing(here);
    putMergeRequest(forge, []);
    const gone = await importing(here, undefined, { time: '12:01:00' });
    expect([gone.exit, gone.err]).toEqual([
      1,
      'countersign: merge-request 42 has no approval that could count\n',
    ]);
    expect((await importing(here, undefined, { time: '12:02:00' })).out).toBe('');
    expect((await checked(here, 'carol', [], '12:03:00')).exit).toBe(1);
    putMergeRequest(forge, [[2, '12:04:00']]);
    expect((await importing(here, undefined, { time: '12:05:00' })).exit).toBe(0);
    expect((await checked(here, 'carol', [], '12:06:00')).exit).toBe(0);
  });

  it('respects a revocation made here until the approval is given again', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    await importing(here);
    const [name = ''] = readdirSync(here.path('signed'));
    const revoked = ['revoke', here.path(`signed/${name}`), '--reason', 'no', '--env', 'production'];
    expect((await here.as('bob', revoked, '12:01:00')).exit).toBe(0);
    expect(await importing(here, undefined, { time: '12:02:00' })).toEqual({
      exit: 1,
      out: '',
      err: [
        'note: user-2: the approval was revoked here, and not given again since',
        'countersign: every approval of merge-request 42 was revoked here\n',
      ].join('\n'),
    });
    expect(readdirSync(here.path('signed'))).toHaveLength(2);
    expect((await checked(here, 'carol', [], '12:03:00')).exit).toBe(1);
    putMergeRequest(forge, [[2, '12:04:00']]);
    expect((await importing(here, undefined, { time: '12:05:00' })).exit).toBe(0);
    expect((await checked(here, 'carol', [], '12:06:00')).exit).toBe(0);
  });

  it('accepts the commit that the change was merged as', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']], { state: 'merged', merge_commit_sha: MERGED });
    expect((await importing(here, undefined, { commit: MERGED })).exit).toBe(0);
    expect((await checked(here, 'carol')).exit).toBe(0);
  });

  it('writes to another folder, where the approvals count too', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    const { out } = await importing(here, ['--merge-request', '42', '--into', here.path('state-of-it')]);
    expect(out).toBe('');
    const outcome = await importing(here, ['--merge-request', '42', '--into', here.path('policy')]);
    expect([outcome.exit, readdirSync(here.path('signed'))]).toEqual([0, []]);
    expect((await checked(here, 'carol', ['--approvals', here.path('policy')])).exit).toBe(0);
  });

  it('counts only for this set', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    await importing(here);
    here.put('deploy/other.yaml', objectOf('other'));
    expect((await checked(here, 'carol')).exit).toBe(1);
  });
});

describe('importing from other sources', () => {
  it('accepts a GitLab deployment only to the environment of the rule', async () => {
    const here = shop(rule(ACCEPTS));
    putDeployment(forge, [[2, 'approved']]);
    expect((await importing(here, ['--deployment', '99'])).exit).toBe(0);
    expect((await checked(here, 'carol')).exit).toBe(0);
    putDeployment(forge, [[2, 'approved']], 'staging');
    expect((await importing(here, ['--deployment', '99'])).err).toBe(
      'countersign: deployment 99 deploys to environment "staging", not to "production"\n',
    );
    putDeployment(forge, [
      [2, 'approved'],
      [3, 'rejected'],
    ]);
    const rejected = await importing(here, ['--deployment', '99'], { time: '12:01:00' });
    expect([rejected.exit, rejected.out.includes('the approval of bob is revoked')]).toEqual([1, true]);
  });

  it('accepts a GitHub pull request and a GitHub run', async () => {
    const here = shop(rule('{forge: work, project: shop/web, via: [pull-request, run]}'), 'github');
    putPull(forge, [[2, 'APPROVED']]);
    expect((await importing(here, ['--pull-request', '7'])).exit).toBe(0);
    expect((await checked(here, 'carol')).exit).toBe(0);
    const other = shop(rule('{forge: work, project: shop/web, via: [run]}'), 'github');
    putRun(forge, [[3, 'approved']]);
    expect((await importing(other, ['--run', '123'])).exit).toBe(0);
    expect((await checked(other, 'carol')).exit).toBe(1);
    expect((await checked(other, 'bob')).exit).toBe(0);
  });
});

describe('the import', () => {
  it('signs nothing with a key that is not trusted for import', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    const outcome = await importing(here, undefined, { key: 'carol' });
    expect([outcome.exit, outcome.err.split('\n')[0]]).toEqual([
      5,
      'countersign: this approval would not count: key "carol" is not trusted for import [KEY_MISMATCH]',
    ]);
    expect(readdirSync(here.path('signed'))).toEqual([]);
  });

  it('never revokes a statement that a person signed', async () => {
    const here = shop(rule(ACCEPTS));
    await here.as('bob', [
      'approve',
      here.path('deploy'),
      '--env',
      'production',
      '--out',
      here.path('signed/b.json'),
    ]);
    const argv = ['revoke', here.path('signed/b.json'), '--reason', 'no', '--env', 'production'];
    expect(await here.as('ci', argv)).toMatchObject({
      exit: 2,
      err: expect.stringContaining('key "ci" may revoke only imported approvals'),
    });
    expect(readdirSync(here.path('signed'))).toEqual(['b.json']);
  });

  it('ignores an approver who is not in the Project', async () => {
    const here = shop(rule(ACCEPTS));
    here.put('countersign.yaml', here.read('countersign.yaml').replace('keys: [bob]', 'keys: [bob, ci]'));
    const outcome = await importing(here);
    expect([
      outcome.exit,
      outcome.err.includes('key "ci" imports approvals, so it must not belong to a person'),
    ]).toEqual([3, true]);
  });

  it('revokes nothing if the request to the forge fails', async () => {
    const here = shop(rule(ACCEPTS));
    putMergeRequest(forge, [[2, '10:05:00']]);
    await importing(here);
    forge.faults.set(MR, [(response) => answer(response, 404)]);
    const outcome = await importing(here);
    expect([outcome.exit, outcome.out, outcome.err.includes('[FORGE_REFUSED]')]).toEqual([5, '', true]);
    expect((await checked(here, 'carol')).exit).toBe(0);
  });
});

describe('an invalid command line', () => {
  it.each<[string, readonly string[], string]>([
    ['names nothing', [], 'no change is named to import approvals from'],
    ['names no number', ['--merge-request', '!42'], '--merge-request "!42" is not a number'],
    [
      'asks for too long',
      ['--merge-request', '42', '--expires', '5h'],
      '--expires is more than 4 hours away',
    ],
    [
      'asks for another role',
      ['--merge-request', '42', '--role', 'release'],
      'no rule of environment "production" accepts an approval of a merge-request in role "release"',
    ],
    [
      'asks GitLab for a run',
      ['--run', '1'],
      'no rule of environment "production" accepts an approval of a run',
    ],
  ])('is refused if it %s', async (_, more, message) => {
    const here = shop(rule(ACCEPTS));
    const outcome = await importing(here, more);
    expect([outcome.exit, outcome.err.split('\n')[0]]).toEqual([2, `countersign: ${message}`]);
    expect(forge.came).toEqual([]);
  });

  it('is refused with an invalid token', async () => {
    const here = shop(rule(ACCEPTS));
    here.put('token', `${TOKEN}\nHost: elsewhere.invalid\n`);
    const argv = ['approvals', 'import', here.path('deploy'), '--env', 'production', '--commit', HEAD];
    const more = ['--merge-request', '42', '--token', here.path('token')];
    const outcome = await here.as('ci', [...argv, ...more]);
    expect([outcome.exit, outcome.err.includes('[TOKEN_UNREADABLE]'), outcome.err.includes(TOKEN)]).toEqual([
      5,
      true,
      false,
    ]);
    expect(forge.came).toEqual([]);
  });
});

describe('a Project', () => {
  it.each([
    ['a forge that is not declared', 'forge: work,', 'forge: other,', 'forge "other" is not declared'],
    [
      'a way that the forge does not know',
      'via: [merge-request',
      'via: [run, merge-request',
      'gitlab does not support "run"',
    ],
  ])('cannot name %s', async (_, from, to, message) => {
    const here = shop(rule(ACCEPTS));
    here.put('countersign.yaml', here.read('countersign.yaml').replace(from, to));
    const outcome = await importing(here);
    expect([outcome.exit, outcome.err.includes(message)]).toEqual([3, true]);
  });
});
