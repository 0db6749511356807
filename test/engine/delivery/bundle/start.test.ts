// SPDX-License-Identifier: Apache-2.0
// A record that holds in itself may still be unable to start, or be revoked. Only a revocation ends a set that is in force.
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  environmentDigest,
  predicateTypeOfKind,
  type StatementKind,
  scopeDigest,
} from '../../../../engine/approvals/index.ts';
import type { ApprovedSet, ChangeFiles } from '../../../../engine/delivery/bundle/index.ts';
import { recordDenied } from '../../../../engine/delivery/findings.ts';
import type { JsonValue } from '../../../../engine/manifest/index.ts';
import {
  type BundleOptions,
  KEYS,
  keyOf,
  later,
  type Made,
  NOW,
  openApprover,
  POLICY,
  PRODUCTION,
  type SignedFile,
  signedBy,
} from './approved.ts';
import { OBJECTS, WEB } from './objects.ts';

const shop = openApprover();
let good: Made;
beforeAll(async () => {
  good = await shop.bundle(OBJECTS);
});
afterAll(() => shop.close());

type VerifyOverrides = Parameters<typeof shop.verify>[1];
const iso = (hours: number): string => later(hours).toISOString();

/** The messages of a set by their kind. Empty if it counts. */
function faultsIn(set: ApprovedSet | undefined): object {
  if (set === undefined) throw new Error('the bundle is for no environment');
  return { refusal: set.refusal?.message, start: set.startRefusal?.message, revoked: set.revoked?.message };
}
const faultsOf = async (files: ChangeFiles, question: VerifyOverrides = {}) =>
  faultsIn(await shop.verify(files, question));
const faultsWith = async (options: BundleOptions, question: VerifyOverrides = {}) =>
  faultsOf((await shop.bundle(OBJECTS, options)).files, question);
const inForce = (...policies: (typeof POLICY)[]): VerifyOverrides => ({
  policies: new Map([['production', policies]]),
});
const withKey = (key: string, more: Record<string, JsonValue> | undefined): VerifyOverrides => ({
  project: {
    trust: {
      ...shop.project.trust,
      keys: KEYS.flatMap((name) => (name !== key ? [keyOf(name)] : more ? [keyOf(name, more)] : [])),
    },
  },
  now: later(2),
});
const revocation = (
  kind: StatementKind,
  target: SignedFile | undefined,
  key = 'bob',
  hours = 1,
): Promise<SignedFile> =>
  signedBy(
    key,
    'revocation',
    { name: kind, digest: target?.id ?? '' },
    {
      environment: 'production',
      statementType: predicateTypeOfKind(kind),
      reason: 'a mistake',
      time: iso(hours),
    },
  );
const knowing = (...statements: SignedFile[]): VerifyOverrides => ({ statements, now: later(2) });
const ONE_OF_TWO = 'its approvals do not hold: 1 of 2 as "security" by bob (by key)';

describe('the check of Project and policies', () => {
  const OLD = 'a'.repeat(64);
  const changed = { digest: 'b'.repeat(64) };

  it('refuses the start of a record under another Project digest, and prints a grace entry to paste', async () => {
    const set = await shop.verify(good.files, { project: changed });
    expect([set?.refusal, set?.revoked, set?.startRefusal]).toEqual([
      undefined,
      undefined,
      {
        message: `it was decided under another Project (sha256:${OLD})`,
        remedy: `approve and check the change again, or add to environment "production": grace: [{digest: "sha256:${OLD}", until: "2026-11-25"}]`,
      },
    ]);
  });

  it('accepts an earlier Project until the last day of its grace period has ended', async () => {
    const project = {
      ...changed,
      environments: [{ ...PRODUCTION, grace: [{ digest: `sha256:${OLD}`, until: '2026-11-24' }] }],
    };
    expect(await faultsOf(good.files, { project, now: later(11.9) })).toEqual({});
    expect(await faultsOf(good.files, { project, now: later(12) })).toEqual({
      start: `it was decided under another Project (sha256:${OLD})`,
    });
  });

  it('refuses the start of a record without a Project', async () => {
    expect(await faultsWith({ edit: ({ projectDigest: _, ...one }) => one })).toEqual({
      start: 'it was decided without a Project',
    });
  });

  it.each([
    ['an empty policy', []],
    ['nothing but definitions of custom kinds', ['crds']],
  ])('refuses the start of a record under %s', async (_, names) => {
    const edit: BundleOptions['edit'] = (one) => ({
      ...one,
      policies: names.map((name) => ({ ...one.policies[0], name })),
    });
    expect(await faultsWith({ edit }, inForce())).toEqual({ start: 'it was decided without any policy' });
  });

  it('refuses the start of a record under fewer policies, until the printed grace entry is added', async () => {
    const more = inForce(POLICY, { ...POLICY, name: 'own', digest: '9'.repeat(64) });
    const { message, remedy = '' } = (await shop.verify(good.files, more))?.startRefusal ?? {};
    expect(message).toBe('it was decided without the current version of policy "own"');
    const grace = [...remedy.matchAll(/digest: "(.+?)", until: "(.+?)"/g)].map(
      ([, digest = '', until = '']) => ({ digest, until }),
    );
    const graced = (entries: typeof grace) =>
      faultsOf(good.files, {
        ...more,
        project: { ...changed, environments: [{ ...PRODUCTION, grace: entries }] },
      });
    expect(await graced(grace)).toEqual({});
    expect(await graced(grace.slice(0, 1))).toEqual({ start: message });
  });

  it('accepts further policies, and the same content from another folder or compiler', async () => {
    const content = '5'.repeat(64);
    const { files } = await shop.bundle(OBJECTS, {
      edit: (one) => ({
        ...one,
        policies: one.policies.flatMap((policy) => [
          { ...policy, name: 'more' },
          { ...policy, content: { sha256: content } },
        ]),
      }),
    });
    const here = { ...POLICY, digest: '6'.repeat(64) };
    expect(await faultsOf(files, inForce({ ...here, content }))).toEqual({});
    expect(await faultsOf(files, inForce({ ...here, content: '7'.repeat(64) }))).toEqual({
      start: 'it was decided without the current version of policy "baseline"',
    });
  });

  it('refuses the start while the policies in force are unknown', async () => {
    expect(await faultsOf(good.files, { policies: new Map() })).toEqual({
      start: 'the policies in force are not loaded, so they cannot be compared with its own',
    });
  });
});

describe('a record cannot start with', () => {
  it('too few approvals', async () => {
    expect(await faultsWith({ approvers: ['bob'] })).toEqual({ start: ONE_OF_TWO });
  });

  it('no count of approvals at all', async () => {
    expect(await faultsWith({ edit: ({ approvalRule: _, ...one }) => one })).toEqual({
      start: 'its approvals do not hold: the record was made under other rules for approvals',
    });
  });

  it('two approvals by one person with two keys', async () => {
    expect(await faultsWith({ approvers: ['carol', 'carol-token'] })).toEqual({
      start: 'its approvals do not hold: 1 of 2 as "security" by carol (by key); carol is counted only once',
    });
  });

  it('approvals of an older set', async () => {
    expect(await faultsWith({ approvedDigest: (await shop.bundle([WEB])).setDigest })).toEqual({
      start:
        'its approvals do not hold: 0 of 2 as "security"; bob approved other objects; carol approved other objects',
    });
  });

  it('an approver who is the requester', async () => {
    const requester = { id: 'carol', how: 'oidc', trust: 'verified' };
    expect(await faultsWith({ edit: (one) => ({ ...one, requester }) })).toEqual({
      start: `${ONE_OF_TWO}; carol requested the change`,
    });
  });

  it('a requester who is only claimed', async () => {
    const requester = { id: 'alice', how: 'flag', trust: 'asserted' };
    expect(await faultsWith({ edit: (one) => ({ ...one, requester }) })).toEqual({
      start: 'it does not prove who requested the change',
    });
  });

  it('an approver without the role', async () => {
    const people = (shop.project.people ?? []).map((one) =>
      one.name === 'carol' ? { ...one, groups: [] } : one,
    );
    expect(await faultsOf(good.files, { project: { people } })).toEqual({
      start: `${ONE_OF_TWO}; carol does not have the role`,
    });
  });

  it('an approval by a key that is not trusted', async () => {
    expect(await faultsWith({ approvers: ['bob', 'mallory'] })).toEqual({
      start: expect.stringMatching(/; there is no valid approval of mallory .*no trusted key has the id/),
    });
  });

  it('approvals that are neither in its change bundle nor known', async () => {
    const bare = new Map([...good.files].filter(([path]) => !path.startsWith('statements/')));
    expect(await faultsOf(bare)).toEqual({
      start: expect.stringMatching(/^its approvals do not hold: 0 of 2 /),
    });
    expect(await faultsOf(bare, { statements: good.approvals })).toEqual({});
  });

  it('no startBy', async () => {
    expect(await faultsWith({ edit: ({ startBy: _, ...one }) => one })).toEqual({
      start: 'it does not say by when it must be applied',
    });
  });

  it("a file in the Project's folder that may be a revocation", async () => {
    const damaged = { name: 'signed/x.json', bytes: Buffer.from('{') };
    expect(await faultsOf(good.files, { statements: [{ ...damaged, isOwn: false }] })).toEqual({});
    expect(await faultsOf(good.files, { statements: [{ ...damaged, isOwn: true }] })).toEqual({
      start:
        'it may have been revoked: "signed/x.json" does not count: it is not a statement of a known kind and version',
    });
  });
});

describe('the check of times', () => {
  it('limits startBy to the end of the approvals, whatever the record says', async () => {
    const { files } = await shop.bundle(OBJECTS, { approval: { expires: iso(1) } });
    expect((await shop.verify(files))?.startBy).toBe(iso(1));
  });

  it('keeps a set valid after startBy and after its approvals have expired', async () => {
    expect(await faultsOf(good.files, { now: later(24 * 400) })).toEqual({});
  });

  it.each([
    ['notAfter', `key "ci" is not valid after ${iso(1)}`],
    ['revokedAt', `key "ci" was revoked at ${iso(1)}`],
  ])('only refuses the start if the record key ended after it signed (%s)', async (end, start) => {
    expect(await faultsOf(good.files, withKey('ci', { [end]: iso(1) }))).toEqual({ start });
    expect(await faultsOf(good.files, withKey('ci', { [end]: iso(3) }))).toEqual({});
  });

  it('refuses the record if its key ended before it signed, or is no longer in the trust file', async () => {
    expect(await faultsOf(good.files, withKey('ci', { notAfter: iso(-1) }))).toEqual({
      refusal: `key "ci" is not valid after ${iso(-1)}`,
    });
    expect(await faultsOf(good.files, withKey('ci', undefined))).toEqual({
      refusal: expect.stringMatching(/^no trusted key has the id/),
    });
  });

  it("only refuses the start if an approver's key has ended", async () => {
    expect(await faultsOf(good.files, withKey('carol', { revokedAt: iso(1) }))).toEqual({
      start: expect.stringContaining(`key "carol" was revoked at ${iso(1)}`),
    });
  });
});

describe('a rejected set', () => {
  const predicate = { environment: 'production', role: 'security', reason: 'too risky', time: iso(1) };
  const rejection = () => signedBy('bob', 'rejection', { digest: good.setDigest }, predicate);

  it('may not start, and is not revoked where it already runs', async () => {
    const set = await shop.verify(good.files, knowing(await rejection()));
    expect(faultsIn(set)).toEqual({ start: `bob rejected it as "security" at ${iso(1)}: "too risky"` });
    expect(set?.startRefusal && recordDenied(set, set.startRefusal).rule).toBe('approval.rejected');
  });

  it('may start after the signer has revoked the rejection', async () => {
    const no = await rejection();
    const about = {
      environment: 'production',
      statementType: predicateTypeOfKind('rejection'),
      reason: 'fine',
      time: iso(1),
    };
    const lifted = await signedBy('bob', 'revocation', { digest: no.id }, about);
    expect(await faultsOf(good.files, knowing(no, lifted))).toEqual({});
  });
});

describe('revocations of a record', () => {
  const OF_CAROL = { revoked: 'the approval of carol that it rests on was revoked' };

  it('include a revocation of its set, which does not affect a later record', async () => {
    const predicate = { environment: 'production', reason: 'broken', time: iso(1) };
    const known = knowing(await signedBy('bob', 'set-revocation', { digest: good.setDigest }, predicate));
    expect(await faultsOf(good.files, known)).toEqual({ revoked: `bob revoked it at ${iso(1)}: "broken"` });
    expect(await faultsWith({ time: later(2) }, known)).toEqual({});
  });

  it.each([
    [
      'ci',
      { revoked: expect.stringMatching(/^record \S+ revoked it, because its check failed afterwards$/) },
    ],
    ['mallory', {}],
  ])('include a later record.revoked only if a trusted key signed it: %s', async (signer, faults) => {
    const previous = { digest: { sha256: good.recordDigest }, relation: 'revokes' };
    const { record } = await shop.bundle(OBJECTS, {
      signer,
      edit: (one) => ({ ...one, verdict: 'error', previous }),
    });
    const statements = [{ name: 'revoking', bytes: Buffer.from(JSON.stringify(record)), isOwn: false }];
    expect(await faultsOf(good.files, { statements })).toEqual(faults);
  });

  it('include the revocation of an approval that the record needs', async () => {
    expect(await faultsOf(good.files, knowing(await revocation('approval', good.approvals[1])))).toEqual(
      OF_CAROL,
    );
  });

  it('include the revocation of an approval by a key that is newer than the record', async () => {
    const question = {
      ...withKey('dave', { notBefore: iso(0.5) }),
      ...knowing(await revocation('approval', good.approvals[1], 'dave')),
    };
    expect(await faultsOf(good.files, question)).toEqual(OF_CAROL);
  });

  it('include the revocation of an approval that somebody removed from the change bundle', async () => {
    const bare = new Map([...good.files].filter(([path]) => !path.startsWith('statements/')));
    expect(await faultsOf(bare, knowing(await revocation('approval', good.approvals[1])))).toEqual({
      revoked: 'a statement that it rests on was revoked',
    });
  });

  it('do not count if an untrusted key signed them, or before they were made', async () => {
    expect(
      await faultsOf(good.files, knowing(await revocation('approval', good.approvals[1], 'mallory'))),
    ).toEqual({});
    expect(
      await faultsOf(good.files, {
        ...knowing(await revocation('approval', good.approvals[1])),
        knownUntil: NOW,
      }),
    ).toEqual({});
  });

  it('do not include the revocation of an approval if enough others remain', async () => {
    const { files, approvals } = await shop.bundle(OBJECTS, { approvers: ['bob', 'carol', 'dave'] });
    const set = await shop.verify(files, knowing(await revocation('approval', approvals[1])));
    expect([faultsIn(set), set?.approvers]).toEqual([{}, ['bob', 'dave']]);
  });
});

const finding = (result: string, { id }: SignedFile) => ({
  rule: 'pod.privileged',
  result,
  severity: 'high',
  object: '/Pod/shop/web',
  controls: [],
  waiver: id,
});

describe('a record that depends on a waiver', () => {
  async function waived(approver: string) {
    const scope = { environment: 'production', rule: 'pod.privileged', object: '/Pod/shop/web' };
    const times = { notBefore: iso(0), expires: iso(4) };
    const waiver = await signedBy(
      'alice',
      'waiver',
      { name: 'scope', digest: scopeDigest(scope) },
      { ...scope, ...times, reason: 'a driver', ticket: 'T-1' },
    );
    const predicate = {
      environment: 'production',
      role: 'waiver',
      projectDigest: { sha256: shop.project.digest },
      time: iso(0),
      expires: iso(4),
    };
    const approval = await signedBy(approver, 'approval', { name: 'waiver', digest: waiver.id }, predicate);
    const edit: BundleOptions['edit'] = (one) => ({
      ...one,
      basis: 'waiver',
      findings: [finding('skip', waiver)],
    });
    return { waiver, approval, ...(await shop.bundle(OBJECTS, { statements: [waiver, approval], edit })) };
  }

  it('must start before the waiver ends, and stays valid afterwards', async () => {
    const set = await shop.verify((await waived('bob')).files, { now: later(100) });
    expect([faultsIn(set), set?.startBy]).toEqual([{}, iso(4)]);
  });

  it('is not affected by a later approval of the waiver', async () => {
    const { files, waiver } = await waived('bob');
    const predicate = {
      environment: 'production',
      role: 'waiver',
      projectDigest: { sha256: shop.project.digest },
      time: iso(1),
      expires: iso(9),
    };
    expect(
      await faultsOf(
        files,
        knowing(await signedBy('carol', 'approval', { name: 'waiver', digest: waiver.id }, predicate)),
      ),
    ).toEqual({});
  });

  it('that only counts its waived findings is revoked with any waiver of its change bundle', async () => {
    const { waiver, approval } = await waived('bob');
    const omittedFindings = [{ rule: 'pod.privileged', result: 'skip', count: 400 }];
    const { files } = await shop.bundle(OBJECTS, {
      statements: [waiver, approval],
      edit: (one) => ({ ...one, basis: 'waiver', omittedFindings }),
    });
    expect(await faultsOf(files)).toEqual({});
    expect(await faultsOf(files, knowing(await revocation('waiver', waiver)))).toEqual({
      revoked: 'the waiver of alice that it rests on was revoked',
    });
  });

  it('cannot start if only the requester approved the waiver', async () => {
    expect(await faultsOf((await waived('alice')).files)).toEqual({
      start: expect.stringMatching(/^its waivers do not hold: .*nobody except alice/),
    });
  });

  it('is revoked with the waiver, and with its approval', async () => {
    const { files, waiver, approval } = await waived('bob');
    expect(await faultsOf(files, knowing(await revocation('waiver', waiver)))).toEqual({
      revoked: 'the waiver of alice that it rests on was revoked',
    });
    expect(await faultsOf(files, knowing(await revocation('approval', approval)))).toEqual({
      revoked: 'the approval of bob that it rests on was revoked',
    });
  });
});

describe('a record that depends on a break-glass', () => {
  async function broken(key: string, more: { readonly users?: readonly string[] } = {}) {
    const predicate = { environment: 'production', incident: 'INC-1', time: iso(0), until: iso(3), ...more };
    const glass = await signedBy(
      key,
      'break-glass',
      { name: 'environment', digest: environmentDigest('production') },
      predicate,
    );
    const edit: BundleOptions['edit'] = (one) => ({
      ...one,
      basis: 'break-glass',
      findings: [finding('warn', glass)],
    });
    return { glass, ...(await shop.bundle(OBJECTS, { approvers: [], statements: [glass], edit })) };
  }

  it('needs no approvals, and may start only while the break-glass lasts', async () => {
    const { files } = await broken('alice');
    const set = await shop.verify(files);
    expect([faultsIn(set), set?.startBy]).toEqual([{}, iso(3)]);
    expect(await faultsOf(files, { now: later(3) })).toEqual({
      start: `it rests on break-glass "INC-1", which ended at ${iso(3)}`,
    });
  });

  it('cannot start if the break-glass names its users, because anybody could then apply it', async () => {
    expect(await faultsOf((await broken('alice', { users: ['alice'] })).files)).toEqual({
      start: 'it rests on break-glass "INC-1", only for "alice"',
    });
    expect(await faultsOf((await broken('alice', { users: ['ann'] })).files)).toEqual({
      start: 'its approvals do not hold: 0 of 2 as "security"',
    });
  });

  it('cannot start if its signer is not allowed to use break-glass', async () => {
    expect(await faultsOf((await broken('dave')).files)).toEqual({
      start: 'its approvals do not hold: 0 of 2 as "security"',
    });
  });

  it('is revoked with the break-glass', async () => {
    const { files, glass } = await broken('alice');
    expect(await faultsOf(files, knowing(await revocation('break-glass', glass)))).toEqual({
      revoked: 'the break-glass of alice that it rests on was revoked',
    });
  });
});

describe('the version of a set', () => {
  const STRICT = { project: { environments: [{ ...PRODUCTION, implicitDeletes: 'deny' as const }] } };
  const NAMED = { version: 2, application: 'web', revision: 'v1' } as const;

  it('must be 2 for a start under implicitDeletes: deny', async () => {
    expect(await faultsOf(good.files, STRICT)).toEqual({
      start: 'its set has version 1, and environment "production" has implicitDeletes: deny',
    });
    expect(await faultsWith(NAMED, STRICT)).toEqual({});
  });

  it('keeps the signer of the record from choosing another application than the approvers', async () => {
    const renamed: BundleOptions['edit'] = (one) => ({
      ...one,
      scope: { ...one.scope, application: 'adopted' },
    });
    expect(await faultsWith({ ...NAMED, edit: renamed })).toEqual({
      refusal: 'the application or the revision of the record is not that of its set',
    });
    const bare: BundleOptions['edit'] = (one) =>
      renamed({ ...one, set: { digest: one.set.digest, counts: { objects: OBJECTS.length, deletes: 0 } } });
    expect(await faultsWith({ ...NAMED, isLarge: true, edit: bare })).toEqual({
      refusal: 'its application or revision is not that of its listing',
    });
  });

  it('does not get around a rejection of the bare objects', async () => {
    const reason = { environment: 'production', role: 'security', reason: 'no', time: iso(0) };
    const statements = [await signedBy('dave', 'rejection', { digest: good.setDigest }, reason)];
    expect(await faultsWith(NAMED, { statements })).toEqual({
      start: expect.stringContaining('dave rejected'),
    });
  });
});
