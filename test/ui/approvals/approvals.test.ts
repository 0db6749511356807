// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { openFileRows } from '../../../attest/index.ts';
import { nonceOf } from '../../../attest/login/index.ts';
import { environmentDigest, statementBytes } from '../../../engine/approvals/index.ts';
import { writeListing } from '../../../engine/record/listing.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { findProject } from '../../../project/project.ts';
import { html, linesPart } from '../../../reports/html/parts/index.ts';
import { approvalLines, exceptionsOf, waiversWaitingFor } from '../../../ui/people/index.ts';
import { newSigner } from '../../attest/fixture.ts';
import { APPROVALS, checked, shopOf } from '../../cli/people/shop.ts';
import { bodyOf, testSources, visitorWith, wordsOf } from '../site.ts';
import {
  approvalsOver,
  as,
  fieldsOf,
  identityOf,
  JWKS,
  LOGIN,
  loginFile,
  OBJECT,
  openWorld,
  PROJECT,
  plain,
  type World,
} from './world.ts';

const opened: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const one of opened.splice(0).reverse()) await one.close();
});
async function open(given?: Parameters<typeof openWorld>[0]): Promise<World> {
  const world = await openWorld(given);
  opened.push(world);
  return world;
}

const YES = { answer: 'approve', role: 'security' };
const NO = { answer: 'reject', role: 'security', comment: 'too risky' };
const ASK = { reason: 'reads counters', ticket: 'SEC-7', days: '14' };
const DENIED = { decision: { failed: ['pod.privileged', 'approval.missing'] } };
const refusal = (code: string, words: string) => ({ code, message: expect.stringContaining(words) });
const stateOf = async ({ site, decision }: World) => (await site.people.approvalsOf(decision)).state;
const listOf = async (world: World, query = '', visitor = as('bob')) =>
  JSON.parse(bodyOf(await world.get(`/v1/approvals${query}`, visitor)));
const waiverOf = (statement: string): string => statement.replace(/statements\/(\w+)\/\w+$/, 'waivers/$1');

describe('the page of a change', () => {
  it('lists what an approval does not guarantee', async () => {
    const notice = { result: 'warn', severity: 'low', object: OBJECT, controls: [] } as const;
    const findings = [
      { ...notice, rule: 'approval.missing', result: 'fail' },
      { ...notice, rule: 'set.unpinned', path: '/spec/caBundle' },
      { ...notice, rule: 'set.unprotected' },
    ] as const;
    const world = await open({ decision: { with: { findings } } });
    expect(wordsOf(await world.get(world.change, as('bob')))).toMatch(
      /1 unprotected object Admission cannot protect these objects, so only drift detection covers them\..*web.*1 unpinned value .*web.* \/spec\/caBundle/,
    );
  });
});

describe('the other forms on the page of a change', () => {
  const GLASS = { answer: 'break-glass', incident: 'INC-9', hours: '2', users: 'bob, alice' };
  const REVOKE = { answer: 'revoke', reason: 'wrong build' };
  const usesOnly = (use: string) => open({ project: PROJECT.replace('[approval, waiver]', `[${use}]`) });

  it('revoke the change, so that its approvals no longer count', async () => {
    const world = await open();
    for (const person of ['bob', 'carol']) await world.sign(world.change, person, YES);
    world.pass(1);
    expect(wordsOf(await world.get(await world.sign(world.change, 'bob', REVOKE), as('bob')))).toContain(
      'no longer count',
    );
    expect([await stateOf(world), world.files()]).toEqual([
      'waiting',
      ['approval', 'approval', 'set-revocation'],
    ]);
  });

  it('break the glass for the named users, within the limits of the Project', async () => {
    const world = await usesOnly('break-glass');
    await expect(world.post(world.change, as('carol'), GLASS)).rejects.toMatchObject(
      refusal('UI_FORBIDDEN', 'does not let you use break-glass'),
    );
    await expect(world.post(world.change, as('bob'), { ...GLASS, hours: '5' })).rejects.toMatchObject(
      refusal('UI_REQUEST', '1 to 4 whole hours'),
    );
    await world.sign(world.change, 'bob', GLASS);
    expect((await exceptionsOf(world.site, 'all')).open).toMatchObject([
      {
        kind: 'break-glass',
        ticket: 'INC-9',
        until: '2026-12-17T16:30:00.000Z',
        covers: expect.stringMatching(/alice.*bob/),
      },
    ]);
  });

  it.each([GLASS, REVOKE])('need a login with the use for $answer', async (form) => {
    const world = await usesOnly('waiver');
    expect(bodyOf(await world.get(world.change, as('bob')))).not.toContain(`value="${form.answer}"`);
    await expect(world.post(world.change, as('bob'), form)).rejects.toMatchObject(
      refusal('UI_FORBIDDEN', 'login.uses'),
    );
  });
});

describe('the list of approvals', () => {
  it('shows a change to the people who can approve it, and to others as waiting for them', async () => {
    const world = await open();
    const words = async (visitor = visitorWith()) => wordsOf(await world.get('/ui/approvals', visitor));
    expect(await words(as('bob'))).toMatch(
      /^1 request waits for you, bob The oldest has waited 24 h.* 2 approvals as security from you or carol/,
    );
    expect(await words(as('alice'))).toMatch(
      /^Nothing waits for you, alice 1 request waits for other people/,
    );
    expect(await words()).toMatch(/^1 request waits for approval .* only views/);
    expect(await words(visitorWith({ scope: ['staging'] }))).toMatch(
      /^Nothing waits for approval .* A change appears here when/,
    );
  });

  it('never says that nothing waits while the statements cannot be read', async () => {
    const world = await open();
    rmSync(world.folder, { recursive: true });
    await world.site.people.refresh();
    expect(wordsOf(await world.get('/ui/approvals', as('alice')))).toMatch(
      /^It is not known what waits .* could not be read/,
    );
    await expect(listOf(world)).rejects.toMatchObject(refusal('UI_UNAVAILABLE', 'would be incomplete'));
    await expect(world.post(world.change, as('bob'), YES)).rejects.toMatchObject(
      refusal('UI_UNAVAILABLE', 'cannot be counted'),
    );
    expect((await exceptionsOf(world.site, 'all')).troubles).toEqual([
      expect.stringContaining('could not be read'),
    ]);
  });

  it("names the signer of an invalid statement only in that statement's environment", async () => {
    const world = await open();
    const { statement } = await world.begin(world.change, 'bob', NO);
    writeFileSync(join(world.folder, 'no.json'), await loginFile(statement, 'zoe'));
    await world.site.people.refresh();
    const wordsIn = async (name: string) =>
      wordsOf(await world.get('/ui/approvals', { ...as('dave'), scope: [name] }));
    expect(await wordsIn('production')).toContain('zoe');
    expect(await wordsIn('staging')).toMatch(/not known what waits.*no\.json.* of another environment/);
    expect(await wordsIn('staging')).not.toContain('zoe');
  });

  it('says what to do without a Project and without a ledger', async () => {
    const sources = await testSources();
    const world = await approvalsOver(sources);
    opened.push(sources, world);
    expect(wordsOf(await world.get('/ui/approvals'))).toContain('No environment requires approvals');
  });
});

describe('an approval', () => {
  it('signs exactly the bytes that the page shows', async () => {
    const world = await open();
    const preview = await world.post(world.change, as('bob'), { ...YES, comment: ' one\r\n"two" \u202e#3 ' });
    const shown = plain(/<code id="statement">(.*?)<\/code>/.exec(bodyOf(preview))?.[1] ?? '');
    world.pass(9);
    const reply = await world.post(world.change, as('bob'), fieldsOf(preview));
    expect(reply).toMatchObject({ kind: 'sign', statement: Buffer.from(shown) });
    expect(wordsOf(preview)).toContain(
      `SHA-256 ${hash('sha256', shown)} Nonce ${nonceOf(Buffer.from(shown))}`,
    );
    expect(JSON.parse(shown).predicate).toEqual({
      ...{ environment: 'production', role: 'security', comment: 'one\n"two" #3' },
      ...{ time: '2026-12-17T14:30:00.000Z', expires: '2026-12-24T14:30:00.000Z' },
      projectDigest: { sha256: world.current.found.project.digest },
    });
    expect(world.files()).toEqual([]);
  });

  it.each([true, false])('asks for a commit only if the key of the provider is new: %s', async (isKeyNew) => {
    const world = await open();
    const receipt = await world.finish(await world.begin(world.change, 'bob', YES), 'bob', isKeyNew);
    const words = wordsOf(await world.get(receipt, as('bob')));
    expect(words.includes('Ask an administrator to commit that file')).toBe(isKeyNew);
  });

  it('counts at once, can be downloaded, and stops counting when it expires or is revoked', async () => {
    const world = await open();
    const heard: string[] = [];
    const receipt = await world.sign(world.change, 'bob', YES);
    expect(await stateOf(world)).toBe('waiting');
    world.pass(60);
    const second = await world.sign(world.change, 'carol', YES);
    expect([await stateOf(world), world.files()]).toEqual(['approved', ['approval', 'approval']]);
    expect(wordsOf(await world.get(second, as('carol')))).toMatch(
      /Your approval is signed .* needs a new check.* Stored in the Project’s folder/,
    );
    expect(await world.get(`${receipt}/file`, as('dave'))).toMatchObject({
      kind: 'file',
      name: expect.stringMatching(/^approval-\w{12}\.json$/),
    });
    await expect(world.post(receipt, as('carol'), { comment: 'no' })).rejects.toMatchObject(
      refusal('UI_CONFLICT', 'only your own'),
    );
    await world.sign(second, 'carol', { comment: 'wrong build' });
    expect(await stateOf(world)).toBe('waiting');
    world.site.updates.listen((subject) => heard.push(subject));
    world.pass(7 * 24 * 60 - 60);
    await world.site.people.refresh();
    await world.site.people.refresh();
    expect([heard, (await world.site.people.approvalsOf(world.decision)).roles]).toEqual([
      ['statements'],
      [
        {
          role: 'security',
          count: 2,
          given: [],
          able: ['bob', 'carol'],
          excluded: [{ person: 'alice', why: 'requested the change' }],
        },
      ],
    ]);
  });

  it.each([
    ['the requester', as('alice'), PROJECT, 'alice requested the change'],
    ['a person without the role', as('dave'), PROJECT, 'do not have the role'],
    ['the one-time address', visitorWith(), PROJECT, 'one-time address only views'],
    ['a login for other uses', as('bob'), PROJECT.replace('[approval, waiver]', '[waiver]'), 'login.uses'],
    [
      'a login for other environments',
      as('bob'),
      PROJECT.replace('environments: [production]', 'environments: [staging]'),
      'login.environments',
    ],
  ])('is not offered to %s, who is told why', async (_, visitor, project, why) => {
    const world = await open({ project });
    const page = await world.get(world.change, visitor);
    expect(wordsOf(page)).toContain(why);
    expect(wordsOf(page)).toContain('countersign approve PATH --role security --env production');
    expect(bodyOf(page)).not.toContain('value="approve"');
    await expect(world.post(world.change, visitor, YES)).rejects.toMatchObject(refusal('UI_FORBIDDEN', why));
  });

  it('is refused for a check with another Project, but a rejection is not', async () => {
    const world = await open({ decision: { with: { projectDigest: { sha256: 'f'.repeat(64) } } } });
    await expect(world.post(world.change, as('bob'), YES)).rejects.toMatchObject(
      refusal('UI_CONFLICT', 'checked with another Project'),
    );
    await world.sign(world.change, 'bob', NO);
    expect(world.files()).toEqual(['rejection']);
  });

  it('is refused for a record that no trusted key has signed, but a rejection is not', async () => {
    const world = await open({ trusted: newSigner() });
    const page = await world.get(world.change, as('bob'));
    expect(wordsOf(page)).toMatch(/Not verified: .*KEY_UNKNOWN.* only what the record claims/);
    expect(bodyOf(page)).not.toContain('value="approve"');
    await expect(world.post(world.change, as('bob'), YES)).rejects.toMatchObject(
      refusal('UI_CONFLICT', 'does not verify'),
    );
    await world.sign(world.change, 'bob', NO);
    expect(world.files()).toEqual(['rejection']);
  });

  it('is refused if its form was changed or has expired', async () => {
    const world = await open();
    const fields = fieldsOf(await world.post(world.change, as('bob'), YES));
    const send = (changes: Record<string, string>) =>
      world.post(world.change, as('bob'), { ...fields, ...changes });
    await expect(send({ comment: 'other' })).rejects.toMatchObject(
      refusal('UI_CONFLICT', 'no longer the one'),
    );
    await expect(send({ role: 'waiver' })).rejects.toMatchObject(
      refusal('UI_FORBIDDEN', 'do not have the role'),
    );
    await expect(send({ comment: 'x'.repeat(4097) })).rejects.toMatchObject(
      refusal('UI_REQUEST', 'at most 4096'),
    );
    for (const time of ['2027-01-01T00:00:00.000Z', 'soon'])
      await expect(send({ time })).rejects.toMatchObject(refusal('UI_CONFLICT', 'has expired'));
    world.pass(11);
    await expect(send({})).rejects.toMatchObject(refusal('UI_CONFLICT', 'has expired'));
  });

  it('is not stored unless the finished file counts', async () => {
    const world = await open();
    const reply = await world.begin(world.change, 'bob', YES);
    const other = await world.begin(world.change, 'bob', { ...YES, comment: 'other' });
    const end = async (bytes: Uint8Array, person: string) =>
      reply.signed(await loginFile(bytes, person), as('bob'));
    await expect(end(other.statement, 'bob')).rejects.toMatchObject(
      refusal('UI_FORBIDDEN', 'not the statement that you were shown'),
    );
    await expect(end(reply.statement, 'carol')).rejects.toMatchObject(
      refusal('UI_FORBIDDEN', 'another person'),
    );
    await expect(end(reply.statement, 'mallory')).rejects.toMatchObject(
      refusal('UI_FORBIDDEN', 'belongs to no person'),
    );
    const { found } = world.current;
    world.current.found = { ...found, project: { ...found.project, digest: 'e'.repeat(64) } };
    await expect(end(reply.statement, 'bob')).rejects.toMatchObject(
      refusal('UI_CONFLICT', 'another Project'),
    );
    expect(world.files()).toEqual([]);
  });

  it('is stored once if it is sent twice at the same moment', async () => {
    const world = await open();
    const replies = [
      await world.begin(world.change, 'bob', YES),
      await world.begin(world.change, 'bob', YES),
    ];
    const ends = await Promise.allSettled(replies.map((reply) => world.finish(reply, 'bob')));
    expect([ends.map(({ status }) => status).sort(), world.files()]).toEqual([
      ['fulfilled', 'rejected'],
      ['approval'],
    ]);
  });

  it('is shown as weaker if it was imported', () => {
    const given = [{ person: 'bob', how: 'forge', source: 'GitLab merge request 42' }] as const;
    const state = {
      state: 'approved',
      roles: [{ role: 'peer', count: 1, given, able: [], excluded: [] }],
      rejections: [],
    } as const;
    expect(html`${linesPart(approvalLines(state, as('bob')))}`.text).toBe(
      '<ul class="lines"><li class="done"><b>bob</b><small>Approved as peer in GitLab merge request 42. Imported: it covers that request, not these objects</small></li></ul>',
    );
  });
});

describe('the signed file', () => {
  it('goes to the record sources if the Project is a published one', async () => {
    const world = await open({ project: `${PROJECT}recordSources: [{ledger: own}, {folder: missing}]` });
    world.current.found = { ...world.current.found, home: world.current.found.directory };
    expect(wordsOf(await world.post(world.change, as('bob'), NO))).toMatch(
      /Cannot be stored in the Project’s folder .* published Project Will be stored in the record source .*own ledger.* Cannot be stored in the record source .*missing/,
    );
    await world.sign(world.change, 'bob', NO);
    expect([world.files(), await stateOf(world)]).toEqual([[], 'rejected']);
    expect(readdirSync(join(world.site.place.state, 'changes'))).toEqual([
      expect.stringMatching(/^statement-\w{64}\.json$/),
    ]);
  });

  it('is only offered for download if no location is writable, and the signer is told beforehand', async () => {
    const world = await open({ project: PROJECT.replace('statements: {directory: signed}\n', '') });
    expect(wordsOf(await world.post(world.change, as('bob'), NO))).toContain(
      'This server cannot store the signed file',
    );
    const receipt = await world.sign(world.change, 'bob', NO);
    expect(wordsOf(await world.get(receipt, as('bob')))).toContain('It does not count yet');
    expect([await stateOf(world), (await world.get(`${receipt}/file`, as('bob'))).kind]).toEqual([
      'waiting',
      'file',
    ]);
    await expect(world.get(`${receipt}/file`, as('carol'))).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
  });
});

it('a rejection needs a reason, stays text everywhere, and ends when its signer revokes it', async () => {
  const world = await open();
  await expect(world.post(world.change, as('bob'), { ...NO, comment: ' ' })).rejects.toMatchObject(
    refusal('UI_REQUEST', 'requires a reason'),
  );
  const hostile = { ...NO, comment: '=cmd() "><script>alert(1)</script>' };
  const preview = await world.post(world.change, as('bob'), hostile);
  const receipt = await world.sign(world.change, 'bob', hostile);
  const pages = await Promise.all(
    [world.change, receipt, '/ui/approvals'].map((address) => world.get(address, as('bob'))),
  );
  expect(
    [preview, ...pages].map(bodyOf).map((body) => [body.includes('&lt;script'), body.includes('<script')]),
  ).toEqual(Array(4).fill([true, false]));
  expect(bodyOf(await world.get('/v1/approvals?format=csv', as('bob')))).toContain(`,"'=cmd() ""><script>`);
  expect(await stateOf(world)).toBe('rejected');
  await expect(world.post(world.change, as('bob'), NO)).rejects.toMatchObject(
    refusal('UI_CONFLICT', 'already rejected'),
  );
  await world.sign(receipt, 'bob', { comment: 'talked it over' });
  expect(await stateOf(world)).toBe('waiting');
});

it.each([
  ['[policy]', 'The webhook still admits it'],
  ['[policy, record]', 'The webhook refuses it too'],
])('the page of a rejection says what the webhook does with require: %s', async (required, words) => {
  const project = PROJECT.replace('namespaces: [shop],', `namespaces: [shop], require: ${required},`);
  const world = await open({ project: `${project}recordSources: [{ledger: own}]\n` });
  expect(wordsOf(await world.get(await world.sign(world.change, 'bob', NO), as('bob')))).toContain(words);
});

describe('a waiver', () => {
  it('counts after a second person has approved it, and a later one renews it', async () => {
    const world = await open(DENIED);
    expect(bodyOf(await world.get(world.change, as('bob')))).toContain('Ask for a waiver');
    const page = waiverOf(await world.sign(world.waive('pod.privileged'), 'alice', ASK));
    await expect(world.post(world.waive('pod.privileged'), as('alice'), ASK)).rejects.toMatchObject(
      refusal('UI_CONFLICT', 'already asked'),
    );
    await expect(world.post(page, as('alice'), YES)).rejects.toMatchObject(
      refusal('UI_FORBIDDEN', 'another person must approve'),
    );
    await expect(world.post(page, as('dave'), YES)).rejects.toMatchObject(
      refusal('UI_FORBIDDEN', 'does not let you'),
    );
    expect(wordsOf(await world.get('/ui/approvals', as('bob')))).toMatch(
      /^1 request waits for you, bob .* Waiver of pod.privileged/,
    );
    const counts = ['alice', 'bob'].map((person) =>
      waiversWaitingFor(world.site, { person, approves: ['production'] }),
    );
    expect(await Promise.all(counts)).toEqual([0, 1]);
    expect((await exceptionsOf(world.site, 'all')).open).toEqual([]);
    await world.sign(page, 'bob', YES);
    expect(wordsOf(await world.get(page, as('dave')))).toContain('Approved. It counts until 31 Dec 2026');
    world.pass(13 * 24 * 60);
    const later = waiverOf(await world.sign(world.waive('pod.privileged'), 'dave', ASK));
    await world.sign(later, 'carol', YES);
    expect(await exceptionsOf(world.site, ['production'])).toEqual({
      open: [
        {
          ...{
            kind: 'waiver',
            id: later.slice(-64),
            href: later,
            environments: ['production'],
            rules: ['pod.privileged'],
            covers: OBJECT,
          },
          ...{ reason: 'reads counters', ticket: 'SEC-7', renewals: 1, signers: ['dave', 'carol'] },
          ...{ since: '2026-12-17T14:30:00.000Z', until: '2027-01-13T14:30:00.000Z' },
        },
      ],
      troubles: [],
    });
    expect((await exceptionsOf(world.site, ['staging'])).open).toEqual([]);
  });

  it('keeps to the limits of the Project, and can be refused', async () => {
    const world = await open(DENIED);
    const ask = (rule: string, changes = {}) =>
      world.post(world.waive(rule), as('alice'), { ...ASK, ...changes });
    for (const days of ['31', '0', '1.5', ''])
      await expect(ask('pod.privileged', { days })).rejects.toMatchObject(
        refusal('UI_REQUEST', '1 to 30 whole days'),
      );
    await expect(ask('pod.privileged', { ticket: '' })).rejects.toMatchObject(
      refusal('UI_REQUEST', 'requires a ticket'),
    );
    await expect(ask('pod.privileged', { covers: '/Pod/other/*' })).rejects.toMatchObject({
      code: 'UI_REQUEST',
    });
    await expect(ask('approval.missing')).rejects.toMatchObject(
      refusal('UI_CONFLICT', 'can never be waived'),
    );
    await expect(ask('images.digest')).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
    const page = waiverOf(
      await world.sign(world.waive('pod.privileged'), 'alice', {
        ...ASK,
        days: '30',
        covers: 'apps/Deployment/shop/*',
      }),
    );
    expect(wordsOf(await world.get(page, as('bob')))).toMatch(
      /One rule, many objects .* apps\/Deployment\/shop\/\* .* Too long for critical findings/,
    );
    await world.sign(page, 'bob', { answer: 'revoke', comment: 'too broad' });
    await expect(world.post(page, as('carol'), YES)).rejects.toMatchObject(
      refusal('UI_CONFLICT', 'is revoked'),
    );
  });
});

it("exemptions of the Project are listed as exceptions until their last day, within the visitor's scope", async () => {
  const exemptions = `exemptions:
  - {reason: vendor, until: '2026-12-17', kinds: [DaemonSet], rules: [pod.root], environments: [production]}
  - {reason: over, until: '2026-12-16', kinds: [Job]}`;
  const { site } = await open({ project: PROJECT + exemptions });
  expect((await exceptionsOf(site, 'all')).open).toEqual([
    {
      kind: 'exemption',
      environments: ['production'],
      rules: ['pod.root'],
      covers: 'kinds DaemonSet',
      reason: 'vendor',
      until: '2026-12-18T00:00:00.000Z',
      renewals: 0,
      signers: [],
    },
  ]);
  expect((await exceptionsOf(site, ['staging'])).open).toEqual([]);
});

it('a break-glass is an exception until it ends, and its login counts only while the Project has the key', async () => {
  const world = await open({ project: PROJECT.replace('[approval, waiver]', '[break-glass]') });
  const [time, until] = ['2026-12-17T14:30:00.000Z', '2026-12-17T15:30:00.000Z'];
  const subject = [{ name: 'environment', digest: { sha256: environmentDigest('production') } }];
  const bytes = statementBytes('break-glass', subject, {
    environment: 'production',
    incident: 'INC-9',
    time,
    until,
  });
  writeFileSync(join(world.folder, 'glass.json'), await loginFile(bytes, 'bob'));
  const openNow = async (keys = JWKS) => {
    writeFileSync(join(world.current.found.directory, 'jwks.json'), keys);
    await world.site.people.refresh();
    return (await exceptionsOf(world.site, 'all')).open;
  };
  expect(await openNow()).toEqual([
    {
      ...{
        kind: 'break-glass',
        id: hash('sha256', bytes),
        environments: ['production'],
        rules: [],
        covers: 'every object',
      },
      ...{ reason: 'incident INC-9', ticket: 'INC-9', since: time, until, renewals: 0, signers: ['bob'] },
    },
  ]);
  expect(await openNow(JWKS.replace('"one"', '"other"'))).toEqual([]);
  world.pass(60);
  expect(await openNow()).toEqual([]);
});

it('a visitor outside the scope finds nothing', async () => {
  const world = await open(DENIED);
  const statement = await world.sign(world.waive('pod.privileged'), 'alice', ASK);
  const outsider = { ...as('alice'), scope: ['staging'] };
  const addresses = [world.change, world.waive('pod.privileged'), statement, waiverOf(statement)];
  for (const address of [...addresses, ...addresses.map((one) => one.replace('/production/', '/staging/'))]) {
    await expect(world.get(address, outsider)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
    await expect(world.post(address, outsider, YES)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
  }
  await expect(world.get(`${statement}/file`, outsider)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
  for (const query of ['', '?environment=staging'])
    expect(await listOf(world, query, outsider)).toEqual({ approvals: [] });
  await expect(listOf(world, '?environment=production', outsider)).rejects.toMatchObject({
    code: 'UI_NOT_FOUND',
  });
  await expect(listOf(world, '?environment=prod', visitorWith())).rejects.toMatchObject({
    code: 'UI_NOT_FOUND',
  });
});

it('/v1/approvals lists missing and given signatures in pages', async () => {
  const world = await open();
  const receipt = await world.sign(world.change, 'bob', { ...YES, comment: 'fine' });
  const about = {
    id: expect.any(String),
    kind: 'change',
    environment: 'production',
    subject: world.set,
    name: expect.stringMatching(/^shop /),
    role: 'security',
    requester: 'alice',
    href: world.change,
  };
  const first = await listOf(world, '?limit=1');
  expect(first.approvals).toEqual([
    {
      ...about,
      state: 'approved',
      time: '2026-12-17T14:30:00.000Z',
      person: 'bob',
      how: 'login',
      comment: 'fine',
      counts: true,
      expires: '2026-12-24T14:30:00.000Z',
      statement: receipt.split('/').at(-2),
    },
  ]);
  const waiting = {
    approvals: [
      { ...about, state: 'waiting', time: '2026-12-16T14:30:00.000Z', missing: 1, able: ['carol'] },
    ],
  };
  expect([
    await listOf(world, `?limit=1&before=${first.next}`),
    await listOf(world, '?person=carol'),
    await listOf(world, '?state=waiting'),
  ]).toEqual([waiting, waiting, waiting]);
  expect(await world.get('/v1/approvals?limit=1&format=csv', as('bob'))).toMatchObject({
    kind: 'csv',
    next: `/v1/approvals?limit=1&format=csv&before=${first.next}`,
  });
  for (const query of ['?before=x', '?limit=501', '?state=fine'])
    await expect(listOf(world, query)).rejects.toMatchObject({ code: 'UI_REQUEST' });
});

it('an approval from the web UI makes check allow, and verify record accepts it offline', async () => {
  const shop = shopOf(APPROVALS, LOGIN);
  opened.push({ close: async () => rmSync(shop.folder, { recursive: true }) });
  shop.put('jwks.json', JWKS);
  const withLogins = shop
    .read('countersign.yaml')
    .replace('keys: [bob]', identityOf('bob'))
    .replace('keys: [carol, token]', identityOf('carol'));
  shop.put('countersign.yaml', withLogins);
  shop.put(
    'deploy/secret.yaml',
    'apiVersion: v1\nkind: Secret\nmetadata: {name: db, namespace: shop}\nstringData: {password: hunter2-hunter2}\n',
  );
  expect((await checked(shop, 'alice', ['--author', 'carol'], '10:00:00')).exit).toBe(1);

  const base = await testSources();
  const [found, rows] = [
    findProject(shop.path('countersign.yaml'), openYamlReader(base.installation.toolchain)),
    openFileRows(shop.path('state')),
  ];
  const clock = { now: new Date('2026-11-24T11:00:00Z') };
  const world = await approvalsOver({
    ...base,
    found: () => found,
    place: { state: shop.path('state') },
    rows: async () => rows,
    host: { ...base.host, now: () => clock.now },
  });
  opened.push(base, rows, world);
  const [{ href, able }] = JSON.parse(bodyOf(await world.get('/v1/approvals'))).approvals;
  expect(able).toEqual(['bob']);
  await expect(world.post(href, as('carol'), YES)).rejects.toMatchObject(
    refusal('UI_FORBIDDEN', 'carol wrote the change'),
  );
  expect(wordsOf(await world.get(href, as('bob')))).toMatch(/Secret shop\/db .*password/);
  expect(bodyOf(await world.get(href, as('bob')))).not.toMatch(/hunter2|aHVudGVyMi/);
  await world.sign(href, 'bob', YES);

  expect((await checked(shop, 'alice', [], '12:00:00')).exit).toBe(0);
  const verify = (...more: string[]) =>
    shop.run(
      [
        'verify',
        'record',
        shop.path('r.json'),
        '--trust',
        shop.path('state/trust.json'),
        '--env',
        'production',
        '--approvals',
        shop.path('signed'),
        '--manifests',
        shop.path('deploy'),
        ...more,
      ],
      '15:00:00',
    );
  expect(await verify()).toMatchObject({
    exit: 0,
    out: expect.stringContaining('1 of 1 as "security" by bob (by login)'),
  });

  // A login that is younger than the record must not spoil it.
  clock.now = new Date('2026-11-24T14:00:00Z');
  await world.sign(href, 'carol', NO);
  expect([(await verify('--at', '2026-11-24T13:00:00Z')).exit, (await verify()).exit]).toEqual([0, 1]);
}, 120_000);

describe('a set of version 2', () => {
  it('shows its application, revision and deletes on the page and in the statement to sign', async () => {
    const listed = {
      objects: [{ id: OBJECT, apiVersion: 'apps/v1', digest: { sha256: '7'.repeat(64) } }],
      deletes: ['networking.k8s.io/NetworkPolicy/shop/closed'],
      heading: { application: 'shop', revision: 'v2' },
    };
    const set = { ...listed, digest: { sha256: hash('sha256', writeListing(listed)) } };
    const change = { system: 'revision', id: 'v2', trust: 'asserted' } as const;
    const world = await open({ decision: { with: { set, change } } });
    const page = wordsOf(await world.get(world.change, as('bob')));
    expect(page).toMatch(
      /A signature covers exactly these objects, the application shop, the revision v2 and 1 deletion\. .*NetworkPolicy .*closed/,
    );
    expect(page).toContain('approve PATH --listing set.txt');
    expect(wordsOf(await world.post(world.change, as('bob'), YES))).toContain(
      'Application shop Revision v2 Deletes 1',
    );
  });
});
