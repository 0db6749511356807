// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { ApprovedSet } from '../../../engine/delivery/bundle/set.ts';
import { eventStatements } from '../../../engine/delivery/timeline/statements.ts';
import { writeListing } from '../../../engine/record/listing.ts';
import { openLruCache, requesterText } from '../../../ui/changes/index.ts';
import type { ApprovalState, Change } from '../../../ui/site/index.ts';
import { newSigner } from '../../attest/fixture.ts';
import { hex } from '../../engine/record/fixture.ts';
import {
  admission,
  ago,
  applied,
  bundleOf,
  check,
  closeWorlds,
  events,
  type Given,
  openWorld,
  PENDING,
  PROJECT,
  started,
  startOf,
  WEB,
} from './world.ts';

afterEach(closeWorlds);

const names = (changes: readonly (Change | undefined)[]) => changes.map((one) => one?.name);
const other = (name: string) => ({ application: name, object: `apps/Deployment/shop/${name}` });
const DEV = { environment: 'dev' };

const signed = (state: ApprovalState['state'], ...people: string[]): ApprovalState => ({
  state,
  roles: [
    {
      role: 'security',
      count: 2,
      given: people.map((person) => ({ person, how: 'key', time: ago(0.5) })),
      able: [],
      excluded: [],
    },
  ],
  rejections: state === 'rejected' ? [{ person: 'bob', time: ago(0.5), reason: 'too risky' }] : [],
});

describe('a change before its release', () => {
  it('waits only while approvals alone are missing, and for at most 14 days', async () => {
    const [stale, half, whole, refused] = [
      check('1', 15, { ...PENDING, ...other('stale') }),
      check('1', 3, { ...PENDING, ...other('half') }),
      check('1', 2, { ...PENDING, ...other('whole') }),
      check('1', 1, { ...PENDING, ...other('refused') }),
    ];
    const faulty = check('1', 0, { failed: ['approval.missing', 'pod.privileged'] });
    const approvals = new Map([
      [half.set, signed('waiting', 'bob')],
      [whole.set, signed('approved', 'bob', 'carol')],
      [refused.set, signed('rejected')],
    ]);
    const { stages, site } = await openWorld({ records: [stale, half, whole, refused, faulty], approvals });
    expect(await stages()).toEqual([
      'web 1: denied (checked)',
      'refused 1: rejected (checked, rejected)',
      'whole 1: approved (checked, approved 2 of 2)',
      'half 1: waiting (checked, approved 1 of 2)',
      'stale 1: expired (checked)',
    ]);
    expect(names(await site.changes.waiting('all'))).toEqual(['half 1']);
    expect(names(await site.changes.stalled('production'))).toEqual(['whole 1', 'refused 1', 'web 1']);
    expect(await site.changes.waiting(['dev'])).toEqual([]);
    expect(names([await site.changes.lastApproved('production')])).toEqual(['whole 1']);
  });

  it('is replaced by a newer check of its application, but not by another application or a repeated release', async () => {
    const { stages, add, site } = await openWorld({ records: [check('1', 0.9), check('2', 0.8, PENDING)] });
    await add(
      check('1', 0.7),
      check('9', 0.6, { ...PENDING, object: 'apps/Deployment/shop/elsewhere' }),
      check('1', 0.5, other('api')),
    );
    expect(names(await site.changes.waiting('all'))).toEqual(['web 2', 'web 9']);
    await add(check('3', 0.4, PENDING));
    expect(names(await site.changes.waiting('all'))).toEqual(['web 9', 'web 3']);
    expect(await stages()).toContain('web 2: superseded (checked, superseded)');
  });

  it('keeps its first time and the approvals of its record after its release', async () => {
    const got = ['bob', 'carol'].map((person) => ({
      person,
      role: 'security',
      digest: { sha256: hex('4') },
    }));
    const release = check('1', 0.5, {
      with: { approvalRule: { required: [{ role: 'security', count: 2 }], got, excluded: [] } },
    });
    const { site } = await openWorld({ records: [check('1', 2, PENDING), release] });
    expect(await site.changes.find('production', release.set)).toMatchObject({
      ...{
        stage: 'released',
        since: ago(2),
        decision: release.id,
        entry: 1,
        remedy: 'run countersign publish with its change bundle, then apply it',
      },
      way: [
        { step: 'checked', text: 'checked', time: ago(2), by: 'alice' },
        { step: 'approved', text: 'approved 2 of 2', by: 'bob, carol' },
        { step: 'released', text: 'released', time: ago(0.5) },
      ],
    });
    expect(await site.changes.waiting('all')).toEqual([]);
  });
});

describe('signing keys', () => {
  it("release a change only if they are trusted for its environment's records, and only the webhook's key starts it", async () => {
    const [pipeline, stranger] = [newSigner(), newSigner()];
    const key = {
      name: 'ci',
      uses: ['record'],
      environments: ['production'],
      publicKey: pipeline.publicKeyPem,
    };
    const { stages, addBy, site } = await openWorld({
      project: `${PROJECT}trust: {keys: [${JSON.stringify(key)}]}\n`,
    });
    const release = check('1', 0.5);
    await addBy(pipeline, release, started(release, 0.4), applied(release, 0.4), check('2', 0.3, DEV));
    await addBy(stranger, check('3', 0.2));
    expect(await stages()).toEqual([
      'web 3: unverified (checked)',
      'web 2: unverified (checked)',
      'web 1: released (checked, released)',
    ]);
    expect(
      names([await site.changes.lastApproved('production'), ...(await site.changes.running('production'))]),
    ).toEqual(['web 1']);
  });
});

describe('a change in a protected environment', () => {
  it('follows the timeline: started, partly applied, applied, superseded and rolled back', async () => {
    const [one, two] = [check('1', 5), check('2', 3)];
    const { stages, add, site } = await openWorld({ records: [one, started(one, 4.9)] });
    expect(await stages()).toEqual(['web 1: applying (checked, released, started)']);
    await add(applied(one, 4.8, [WEB]));
    expect(await stages()).toEqual(['web 1: applying (checked, released, partly applied)']);
    expect((await site.changes.detailOf(one))?.missing).toEqual([WEB]);
    await add(applied(one, 4.7), two, started(two, 2.9, one), applied(two, 2.9));
    expect(await stages()).toEqual([
      'web 2: applied (checked, released, applied)',
      'web 1: superseded (checked, released, applied, superseded)',
    ]);
    expect(names([await site.changes.before(two), await site.changes.before(one)])).toEqual([
      'web 1',
      undefined,
    ]);
    await add(started(one, 2, two, 'rolled-back'), applied(one, 2), check('1', 1, PENDING));
    expect(await stages()).toEqual([
      'web 1: applied (checked, released, applied again by a rollback)',
      'web 2: rolled-back (checked, released, applied, rolled back)',
    ]);
    expect(
      names([...(await site.changes.running('production')), ...(await site.changes.waiting('all'))]),
    ).toEqual(['web 1']);
    await add(events([{ kind: 'revoked', record: one.record, message: 'bob revoked it', time: ago(0.5) }]));
    expect((await site.changes.find('production', one.set))?.note).toBe(
      'Its release no longer counts: bob revoked it.',
    );
  });

  it('is compared with what runs after a rollback', async () => {
    const [one, two, three] = [check('1', 5), check('2', 3), check('3', 1, PENDING)];
    const { site } = await openWorld({
      records: [
        one,
        started(one, 4.9),
        two,
        started(two, 2.9, one),
        started(one, 2, two, 'rolled-back'),
        three,
      ],
    });
    expect(names([await site.changes.before(three)])).toEqual(['web 1']);
  });

  it('is known from a snapshot, which leaves out the sets that ended long ago', async () => {
    const [old, one] = [check('0', 200), check('1', 150)];
    const about = { environment: 'production', cluster: {}, time: ago(1) };
    const snapshot = eventStatements(startOf(one, 149), about, { id: 'a', covers: 4 }).map((text) =>
      Buffer.from(text),
    );
    const records = [
      old,
      started(old, 199),
      one,
      started(one, 149, old),
      ...snapshot,
      applied(one, 0.5),
      events([{ kind: 'enrolled', time: ago(0.1) }]),
    ];
    const { stages, site } = await openWorld({ records });
    expect([...((await site.changes.timelines('production'))[0]?.timeline.started.keys() ?? [])]).toEqual([
      one.set,
    ]);
    expect(await stages()).toEqual([
      'web 1: applied (checked, released, applied)',
      'web 0: superseded (checked, released, started, superseded)',
    ]);
  });

  it('names the clusters in which it is not in force, and forgets a cluster that was rebuilt', async () => {
    const [one, two] = [check('1', 5), check('2', 3)];
    const records = [
      one,
      events(startOf(one, 4.9), { name: 'eu', uid: 'lost' }),
      events(startOf(one, 4.8), { name: 'us', uid: 'b' }),
      two,
      events(startOf(two, 2.9), { name: 'eu', uid: 'a' }),
    ];
    const { site } = await openWorld({ records });
    expect((await site.changes.timelines('production')).map(({ cluster }) => cluster.uid)).toEqual([
      'a',
      'b',
    ]);
    expect((await site.changes.find('production', two.set))?.note).toBe(
      'The webhook has admitted its first objects. It is in force in eu, and not in us.',
    );
  });

  it('also comes from a record source, with the reason why its change bundle does not start', async () => {
    const [late, blocked, own, foreign, junk] = [
      check('1', 2, other('late')),
      check('1', 0.9, other('blocked')),
      check('1', 0.8, other('own')),
      check('1', 0.7),
      check('2', 0.6),
    ];
    const refusal = { message: 'it was made under another Project' };
    const bundles: ApprovedSet[] = [
      bundleOf(late),
      bundleOf(blocked, { startRefusal: refusal }),
      bundleOf(own),
      bundleOf(junk, { refusal }),
    ];
    const { stages, site } = await openWorld({ records: [own, check('1', 0.75, PENDING)], bundles });
    expect(names(await site.changes.waiting('all'))).toEqual(['web 1']);
    bundles.push(bundleOf(foreign));
    site.updates.announce('statements');
    expect(await stages()).toEqual([
      'web 1: released (checked, released)',
      'own 1: released (checked, released)',
      'blocked 1: refused (checked, released)',
      'late 1: expired (checked, released)',
    ]);
    expect(await site.changes.waiting('all')).toEqual([]);
    expect(await site.changes.statementOf(foreign)).toEqual(foreign.statement);
    expect([await site.changes.find('production', junk.set), await site.changes.objectsOf(junk)]).toEqual([
      undefined,
      undefined,
    ]);
    expect((await site.changes.refused('production')).map(({ record }) => record)).toEqual([junk.record]);
  });
});

describe('a change in an environment without a timeline', () => {
  it('is applied only after an allowed admission with its images', async () => {
    const { stages, add, site } = await openWorld({
      records: [
        admission('1', 9),
        check('1', 8, DEV),
        admission('0', 7.9),
        admission('1', 7.8, { failed: ['a'] }),
      ],
    });
    expect(await stages()).toEqual(['web 1: released (checked, released)']);
    await add(admission('1', 7), check('2', 6, DEV));
    expect(await stages()).toEqual([
      'web 2: released (checked, released)',
      'web 1: applied (checked, released, applied)',
    ]);
    expect(names(await site.changes.running('dev'))).toEqual(['web 1']);
    await add(admission('2', 5));
    expect(await stages()).toEqual([
      'web 2: applied (checked, released, applied)',
      'web 1: superseded (checked, released, applied, superseded)',
    ]);
    await add(admission('1', 4));
    expect(await stages()).toEqual([
      'web 2: rolled-back (checked, released, applied, rolled back)',
      'web 1: applied (checked, released, applied)',
    ]);
    await add(admission('1', 3, { with: { scope: { environment: 'dev', operations: ['DELETE'] } } }));
    expect(await site.changes.running('dev')).toEqual([]);
  });

  it('still runs while a newer release with a renamed workload is not applied', async () => {
    const withService = (workload: string) => {
      const digest = { sha256: '1'.repeat(64) };
      const ids = [`apps/Deployment/shop/${workload}`, 'core/Service/shop/web'];
      const objects = ids.map((id) => ({ id, apiVersion: 'v1', digest }));
      return {
        ...DEV,
        with: { set: { digest: { sha256: hash('sha256', writeListing({ objects })) }, objects } },
      };
    };
    const [first, renamed] = [check('1', 8, withService('web')), check('2', 6, withService('storefront'))];
    const { site } = await openWorld({ records: [first, admission('1', 7), renamed] });
    expect(names(await site.changes.running('dev'))).toEqual(['web 1']);
  });
});

describe('the list of changes', () => {
  it('names a set without an application after its first workload, and counts the others', async () => {
    const ids = ['apps/Deployment/shop/web', 'apps/StatefulSet/shop/db', 'core/Service/shop/web'];
    const objects = ids.map((id) => ({ id, apiVersion: 'v1', digest: { sha256: hex('1') } }));
    const set = { digest: { sha256: hash('sha256', writeListing({ objects })) }, objects };
    const { site } = await openWorld({
      records: [check('1', 1, { with: { set, scope: { environment: 'dev', operations: ['CREATE'] } } })],
    });
    expect(names((await site.changes.list({ scope: 'all', limit: 1 })).changes)).toEqual([
      'web 1 and 1 more',
    ]);
  });

  it('has each change once across its pages, from the ledger and from change bundles', async () => {
    const checks = Array.from({ length: 9 }, (_, index) =>
      check('1', 0.9 - index / 100, { ...other(`app${index}`), repository: `shop/${index % 2}` }),
    );
    const { site } = await openWorld({
      records: checks.filter((_, index) => index % 3 !== 0),
      bundles: checks.slice(0, 7).map((one) => bundleOf(one)),
    });
    const pages: unknown[] = [];
    for (let before: string | undefined, isFirst = true; isFirst || before !== undefined; isFirst = false) {
      const { changes, next } = await site.changes.list({ scope: ['production'], limit: 3, before });
      pages.push(changes.map(({ application }) => application).join());
      before = next;
    }
    expect(pages).toEqual(['app8,app7,app6', 'app5,app4,app3', 'app2,app1,app0']);
    expect(names((await site.changes.list({ scope: 'all', limit: 9, project: 'shop/1' })).changes)).toEqual([
      'app7 1',
      'app5 1',
      'app3 1',
      'app1 1',
    ]);
    for (const query of [{ scope: ['dev'] }, { scope: 'all', stage: 'applied' }] as const)
      expect(await site.changes.list({ limit: 9, ...query })).toEqual({ changes: [] });
  });
});

it('a cache forgets the values that were used least recently', () => {
  const cache = openLruCache<number>(5);
  cache.set('a', 1, 2);
  cache.set('b', 2, 2);
  cache.get('a');
  cache.set('c', 3, 2);
  expect(['a', 'b', 'c'].map((key) => cache.get(key))).toEqual([1, undefined, 3]);
});

it('the subject of a job is shortened, and other names stay', () => {
  const requesters = [
    'https://gitlab.example project_path:shop/web:ref_type:branch:ref:main',
    'https://actions.example repo:shop/web:ref:refs/tags/v1',
    'https://id.example 42',
    'alice',
  ];
  expect(requesters.map(requesterText)).toEqual([
    'a job for main',
    'a job for v1',
    'https://id.example 42',
    'alice',
  ]);
});

describe('a stalled change', () => {
  const DENIED = { failed: ['pod.privileged'] };
  const [one, two] = [check('1', 0.5), check('2', 0.4)];
  const [old, rejected] = [check('1', 30), check('0', 1, PENDING)];
  const UNDELIVERED = {
    with: { verdict: 'error', previous: { relation: 'revokes', digest: { sha256: hex('a') } } },
  } as const;

  it.each<[string, Given, readonly string[]]>([
    [
      'is the latest denial of an application',
      { records: [check('1', 2, DENIED), check('2', 1, DENIED)] },
      ['web 2: denied'],
    ],
    [
      'is a check that ended with an error',
      { records: [check('1', 1, { with: { verdict: 'error' } })] },
      ['web 1: denied'],
    ],
    [
      'is not a denial that a newer check has replaced',
      { records: [check('0', 1, DENIED), one, started(one, 0.4), applied(one, 0.4)] },
      [],
    ],
    [
      'is not a rejected change that a newer release has replaced',
      {
        records: [rejected, one, started(one, 0.4), applied(one, 0.4)],
        approvals: new Map([[rejected.set, signed('rejected')]]),
      },
      [],
    ],
    [
      'is not an undelivered release that a newer one has replaced',
      { records: [check('0', 1, UNDELIVERED), one, started(one, 0.4), applied(one, 0.4)] },
      [],
    ],
    ['is an undelivered release', { records: [check('0', 1, UNDELIVERED)] }, ['web 0: revoked']],
    ['is not a denial of more than 14 days ago', { records: [check('1', 15, DENIED)] }, []],
    [
      'is a release, also behind a newer denial',
      { records: [one, check('2', 0.1, DENIED)] },
      ['web 1: released', 'web 2: denied'],
    ],
    [
      'is a release that only a record source has',
      { records: [], bundles: [bundleOf(one)] },
      ['web 1: released'],
    ],
    ['is a release whose time to start has passed', { records: [check('1', 3)] }, ['web 1: expired']],
    [
      'is a partly applied set of any age',
      { records: [old, started(old, 30), applied(old, 30, [WEB])] },
      ['web 1: applying'],
    ],
    [
      'is not a release that a newer one has passed',
      { records: [one, two, started(two, 0.3), applied(two, 0.3)] },
      [],
    ],
    [
      'is a release that the webhook has not admitted',
      { records: [admission('0', 2), check('1', 1, DEV)] },
      ['web 1: released'],
    ],
    [
      'is not a release that the webhook has admitted',
      { records: [check('1', 1, DEV), admission('1', 0.5)] },
      [],
    ],
    [
      'is not a release without workloads, which no admission would show',
      { records: [admission('0', 2), check('1', 1, { ...DEV, object: '/ConfigMap/shop/web' })] },
      [],
    ],
  ])('%s', async (_title, given, expected) => {
    const { site } = await openWorld(given);
    const stalled = [...(await site.changes.stalled('production')), ...(await site.changes.stalled('dev'))];
    expect(stalled.map(({ name, stage }) => `${name}: ${stage}`)).toEqual(expected);
  });
});
