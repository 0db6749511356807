// SPDX-License-Identifier: Apache-2.0
// The status of a decision, as the page and a polling pipeline get it.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { openLedger, signStatement } from '../../../attest/index.ts';
import {
  type Predicates,
  predicateTypeOfKind,
  type StatementKind,
  statementBytes,
  statementId,
} from '../../../engine/approvals/index.ts';
import { readDecision } from '../../../engine/record/predicate.ts';
import { digestOfStatement } from '../../../engine/record/revocation.ts';
import { uuidv7 } from '../../../project/uuid.ts';
import { decisionsSection } from '../../../ui/decisions/index.ts';
import type { ServerLink } from '../../../ui/site/index.ts';
import { newSigner } from '../../attest/fixture.ts';
import { JWKS, loginFile, PROJECT } from '../approvals/world.ts';
import { bodyOf, type Decided, decided, NOW, record, visit, visitorWith, wordsOf } from '../site.ts';
import { openWorld, titleOf, type World } from './world.ts';

let world: World;
let folder = '';
beforeAll(async () => {
  world = await openWorld({ project: PROJECT });
  folder = join(world.state, '..');
  writeFileSync(join(folder, 'jwks.json'), JWKS);
});
afterAll(() => world.close());

const time = NOW.toISOString();
const environment = 'production';
const change = (revision: string, more: Decided = {}): Decided => ({
  environment,
  application: 'shop',
  requester: 'alice',
  revision,
  ...more,
});
const waiting = (revision: string) =>
  world.add(change(revision, { failed: ['approval.missing'], daysAgo: 0.25 }));
const page = async (id: string) => titleOf(await world.get(`/ui/decisions/${id}`));

/** Status, next step and the codes of the reasons. */
async function brief(id: string): Promise<string> {
  const { status, next, reasons } = await world.poll(id);
  return [status, next, ...reasons.map(({ code }: { code: string }) => code)].join(' ');
}

async function sign<K extends StatementKind>(
  person: string,
  kind: K,
  digest: string,
  predicate: Predicates[K],
): Promise<string> {
  const statement = statementBytes(
    kind,
    [{ name: kind === 'revocation' ? 'statement' : 'set.txt', digest: { sha256: digest } }],
    predicate,
  );
  writeFileSync(
    join(folder, 'signed', `${person}-${statementId(statement)}.json`),
    await loginFile(statement, person),
  );
  await world.site.people.refresh();
  return statementId(statement);
}

const approve = (person: string, set: string): Promise<string> =>
  sign(person, 'approval', set, {
    environment,
    role: 'security',
    time,
    expires: '2026-12-20T00:00:00.000Z',
    projectDigest: { sha256: world.site.found()?.project.digest ?? '' },
  });

const stranger = newSigner();

/** Records a decision with a key that nobody trusts. */
async function forge(one: Decided): Promise<string> {
  const statement = decided(one);
  const ledger = openLedger({ directory: world.state, now: () => NOW, create: false });
  await ledger.append(await signStatement(statement, stranger), stranger);
  await ledger.close();
  await world.site.records.catchUp();
  return readDecision(statement).id;
}

describe('a decision that lacks only approvals', () => {
  it('is pending until a later record allows the same set, and then names that record', async () => {
    const { id, set, statement } = await waiting('polled');
    await approve('bob', set.digest.sha256);
    expect(await world.poll(id)).toEqual({
      id,
      status: 'pending',
      next: 'wait',
      pollSeconds: 10,
      reasons: [{ code: 'approval.missing', message: 'it needs 1 approval as security' }],
      record: {
        id,
        entry: 0,
        digest: `sha256:${digestOfStatement(statement)}`,
        time: '2026-12-17T08:30:00.000Z',
        phase: 'check',
        verdict: 'deny',
        set: `sha256:${set.digest.sha256}`,
        environment,
        application: 'shop',
      },
      approvals: [{ role: 'security', count: 2, given: ['bob'], able: ['carol'] }],
      page: `/ui/decisions/${id}`,
    });
    const words = wordsOf(await world.get(`/ui/decisions/${id}`, visitorWith({ person: 'carol' })));
    expect(words).toContain('It needs 1 approval as security. You can approve it.');
    expect(words).toContain('Your signature You can approve as security');

    await approve('carol', set.digest.sha256);
    await world.add(change('another set'));
    await world.add(change('polled', { environment: 'staging' }));
    await forge(change('polled'));
    expect([await brief(id), await page(id)]).toEqual([
      'pending check-again check.needed',
      'Approved: check again to release it',
    ]);

    const allow = await world.add(change('polled'));
    expect([await brief(id), await page(id)]).toEqual([
      'allow apply',
      'Approved, and allowed by a later check',
    ]);
    expect((await world.poll(id)).allowedBy).toEqual({
      id: allow.id,
      entry: 4,
      digest: `sha256:${digestOfStatement(allow.statement)}`,
      time,
    });
  });

  it('is denied by a rejection', async () => {
    const { id, set } = await waiting('rejected');
    await sign('bob', 'rejection', set.digest.sha256, {
      environment,
      role: 'security',
      reason: '<b>no</b>',
      time,
    });
    expect([await brief(id), await page(id)]).toEqual(['deny stop approval.rejected', 'Rejected']);
    expect(bodyOf(await world.get(`/ui/decisions/${id}`))).not.toContain('<b>no</b>');
  });

  it('is denied by a later check that a rule denies', async () => {
    const { id } = await waiting('stricter');
    const later = await world.add(change('stricter', { failed: ['images.digest'] }));
    expect([await brief(id), (await world.poll(id)).laterCheck.id]).toEqual([
      'deny stop images.digest',
      later.id,
    ]);
  });
});

describe('an allow', () => {
  it('ends when its startBy time has passed', async () => {
    const late = await world.add(
      change('late', { daysAgo: 0.25, with: { startBy: '2026-12-17T09:00:00.000Z' } }),
    );
    const timely = await world.add(change('timely', { with: { startBy: '2026-12-18T00:00:00.000Z' } }));
    expect([await brief(late.id), await brief(timely.id)]).toEqual([
      'deny check-again record.expired',
      'allow apply',
    ]);
  });

  it('ends when a later record revokes it', async () => {
    const { id, statement } = await world.add(change('undelivered'));
    const previous = { relation: 'revokes', digest: { sha256: digestOfStatement(statement) } } as const;
    await world.add(change('undelivered', { with: { verdict: 'error', previous } }));
    expect([await brief(id), await page(id)]).toEqual([
      'deny stop record.revoked',
      'Revoked: this decision allows nothing',
    ]);
  });

  it('stays revoked when many later records refer to it', async () => {
    const { id, statement } = await world.add(change('buried'));
    const digest = { sha256: digestOfStatement(statement) };
    await world.add(
      change('buried', { with: { verdict: 'error', previous: { relation: 'revokes', digest } } }),
    );
    const previous = { relation: 'supersedes', digest } as const;
    for (let count = 0; count < 21; count++)
      await world.add(change('later', { with: { phase: 'admission', previous } }));
    expect(await brief(id)).toBe('deny stop record.revoked');
  });

  it('ends when a person revokes its set', async () => {
    const { id, set } = await world.add(change('revoked', { daysAgo: 0.25 }));
    const stage = async () => (await world.site.changes.find(environment, set.digest.sha256))?.stage;
    expect(await stage()).toBe('released');
    await sign('bob', 'set-revocation', set.digest.sha256, { environment, reason: 'wrong image', time });
    expect([await brief(id), await stage()]).toEqual(['deny stop record.revoked', 'revoked']);
  });

  it('ends when an approval that it counted is revoked', async () => {
    const { set } = await waiting('withdrawn');
    const sha256 = await approve('bob', set.digest.sha256);
    const approvalRule = {
      required: [{ role: 'security', count: 1 }],
      got: [{ digest: { sha256 }, person: 'bob', role: 'security' }],
      excluded: [],
    };
    const { id } = await world.add(change('withdrawn', { with: { approvalRule } }));
    expect(await brief(id)).toBe('allow apply');
    await sign('bob', 'revocation', sha256, {
      environment,
      statementType: predicateTypeOfKind('approval'),
      reason: 'mistake',
      time,
    });
    expect(await brief(id)).toBe('deny check-again statement.revoked');
  });

  it('does not count while a statement cannot be verified, because it may be a revocation', async () => {
    const { id } = await world.add(change('unsure'));
    const file = join(folder, 'signed', 'broken.json');
    writeFileSync(file, '{');
    await world.site.people.refresh();
    expect(await brief(id)).toBe('deny stop statement.unverified');
    rmSync(file);
    await world.site.people.refresh();
    expect(await brief(id)).toBe('allow apply');
  });

  it('from an audit permits nothing, and neither does an error', async () => {
    const scan = await world.add(change('scan', { with: { phase: 'audit' } }));
    const error = await world.add(change('error', { with: { verdict: 'error' } }));
    expect([await brief(scan.id), await brief(error.id)]).toEqual([
      'deny stop record.audit',
      'deny stop findings',
    ]);
  });

  it('is not given while the index may miss a revocation', async () => {
    const { id } = await world.add(change('unread'));
    const records = { ...world.site.records, progress: () => ({ done: 1, total: 900 }) };
    const section = decisionsSection({ ...world.site, records });
    for (const address of [`/v1/decisions/${id}`, '/v1/decisions/unknown', '/ui/decisions?format=csv'])
      await expect(visit(section, address)).rejects.toMatchObject({ code: 'UI_UNAVAILABLE' });
  });

  it('is not given if a later record is damaged, because that may be its revocation', async () => {
    const { id } = await world.add(change('damaged later'));
    const section = decisionsSection({
      ...world.site,
      records: { ...world.site.records, hasHoleAfter: () => true },
    });
    await expect(visit(section, `/v1/decisions/${id}`)).rejects.toMatchObject({ code: 'UI_UNAVAILABLE' });
  });

  it('is not given while the index has stopped following the ledger', async () => {
    const { id } = await world.add(change('stopped'));
    const last = { ...world.site.records.progress(), trouble: 'the disk is full' };
    const section = decisionsSection({
      ...world.site,
      records: { ...world.site.records, progress: () => last },
    });
    expect(JSON.parse(bodyOf(await visit(section, `/v1/decisions/${id}`))).status).toBe('allow');
    await world.add(change('not indexed'));
    await expect(visit(section, `/v1/decisions/${id}`)).rejects.toMatchObject({ code: 'UI_UNAVAILABLE' });
  });
});

describe('a record that no trusted key has signed', () => {
  it('is never returned, shown or listed as allowed', async () => {
    const id = await forge(change('forged', { requester: 'mallory' }));
    expect(await world.poll(id)).toEqual({
      id,
      status: 'deny',
      next: 'stop',
      reasons: [{ code: 'record.unverified', message: expect.stringContaining('[KEY_UNKNOWN]') }],
      page: `/ui/decisions/${id}`,
    });
    expect(await page(id)).toBe('Not verified: this record proves nothing');
    const list = await world.get('/ui/decisions?requester=mallory');
    expect([wordsOf(list).includes('not verified'), bodyOf(list).includes('mark allow')]).toEqual([
      true,
      false,
    ]);
    expect(bodyOf(await world.get('/ui/decisions?verdict=allow&requester=alice&limit=1'))).toContain(
      'mark allow',
    );
  });

  it('does not take the place of the record whose id it repeats', async () => {
    const { id } = await world.add(change('twin', { failed: ['pod.privileged'] }));
    await forge(change('twin', { with: { id } }));
    expect(await brief(id)).toBe('deny stop pod.privileged');
  });

  it('counts if the server itself signs with that key', async () => {
    const id = await forge(change('own', { with: { phase: 'admission' } }));
    const none = async () => [];
    const server: Pick<ServerLink, 'recordKeys' | 'sets'> = {
      recordKeys: async () => [stranger.publicKeyDer],
      sets: none,
    };
    const section = decisionsSection({ ...world.site, server: Object(server) });
    expect(JSON.parse(bodyOf(await visit(section, `/v1/decisions/${id}`))).status).toBe('allow');
  });
});

describe('access', () => {
  it('treats a decision outside the scope like a missing one', async () => {
    const { id } = await world.add(change('hidden'));
    const outsider = visitorWith({ scope: ['staging'] });
    const hidden = await world.get(`/ui/decisions/${id}`, outsider);
    expect(hidden).toMatchObject({ status: 404 });
    expect(bodyOf(hidden)).toBe(bodyOf(await world.get('/ui/decisions/unknown', outsider)));
    expect(wordsOf(hidden)).toMatch(/A dry run .* A spooled record/);
    for (const address of [
      `/v1/decisions/${id}`,
      `/ui/decisions/${id}/record.json`,
      `/ui/decisions/${id}/trust.json`,
    ])
      await expect(world.get(address, outsider)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
    expect(bodyOf(await world.get('/ui/decisions?format=csv', outsider))).not.toContain(environment);
    expect(titleOf(await world.get('/ui/decisions?environment=production', outsider))).toBe(
      'No decision matches',
    );
  });

  it('lets a job read only the decisions of its own token', async () => {
    const { id } = await world.add(change('job', { repository: 'shop/web' }));
    const job = (repository: string) =>
      visitorWith({
        how: 'job',
        scope: [],
        job: {
          issuer: 'https://gitlab.example.com',
          subject: `project_path:${repository}:ref_type:branch:ref:main`,
        },
      });
    expect((await world.poll(id, job('shop/web'))).status).toBe('allow');
    await expect(world.poll(id, job('shop/other'))).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
  });

  it('waits for the record of an id that was just issued', async () => {
    const id = uuidv7(NOW);
    let looks = 0;
    const catchUp = async (): Promise<void> => {
      if (++looks === 2) await record(world.state, [change('young', { with: { id } })]);
      await world.site.records.catchUp();
    };
    const section = decisionsSection({ ...world.site, records: { ...world.site.records, catchUp } });
    expect(JSON.parse(bodyOf(await visit(section, `/v1/decisions/${id}`))).status).toBe('allow');
  });
});

describe('a decision without stored inputs', () => {
  it('names the rule of each finding, and counts those that the page and the record leave out', async () => {
    const findings = Array.from(
      { length: 230 },
      (_, index) =>
        ({
          rule: 'images.digest',
          result: 'fail',
          severity: 'high',
          object: `/Pod/shop/${index}`,
          controls: [],
        }) as const,
    );
    const omittedFindings = [{ rule: 'images.digest', result: 'fail', count: 70 }] as const;
    const { id } = await world.add(change('many', { with: { verdict: 'deny', findings, omittedFindings } }));
    const words = wordsOf(await world.get(`/ui/decisions/${id}`));
    for (const text of [
      'fix 300 failures',
      'and 100 unlisted findings clears 300, then none are left',
      'Messages are missing: its inputs were not stored',
      '100 more findings of images.digest',
      'Not met: Images are named by digest',
    ])
      expect(words).toContain(text);
    const { reasons, omittedReasons } = await world.poll(id);
    expect([reasons.length, omittedReasons]).toEqual([100, 200]);
  });
});

describe('the list of decisions', () => {
  it('keeps its filter from page to page, and keeps hostile text as text', async () => {
    const requester = '=<script>1</script>';
    for (const revision of ['a', 'b'])
      await world.add(change(revision, { requester, failed: ['images.digest'] }));
    const address = `/ui/decisions?verdict=deny&requester=${encodeURIComponent(requester)}&limit=1`;
    const first = bodyOf(await world.get(address));
    expect(first).not.toContain('<script>');
    const older = /rel="next" href="([^"]+)"/.exec(first)?.[1]?.replaceAll('&amp;', '&') ?? '';
    expect(older.replace(/\d+$/, '')).toBe(`${address}&before=`);
    expect(titleOf(await world.get(older))).toBe('1 older decision for this filter');
    expect(bodyOf(await world.get(`${address}&format=csv`))).toContain(`'${requester}`);
  });

  it.each(['verdict=maybe', 'set=abc', 'from=yesterday', 'limit=101'])('refuses %s', (query) =>
    expect(world.get(`/ui/decisions?${query}`)).rejects.toMatchObject({ code: 'UI_REQUEST' }),
  );

  it('says what to do while nothing is recorded', async () => {
    const empty = await openWorld();
    expect(wordsOf(await empty.get('/ui/decisions'))).toMatch(
      /^No decision is recorded yet .* countersign check deploy/,
    );
    await empty.close();
  });
});
