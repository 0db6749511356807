// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { DELIVERY_TYPES } from '../../../engine/record/delivery.ts';
import { digestOfStatement } from '../../../engine/record/revocation.ts';
import { indexedRecordOf, openRecordIndex, visibleEnvironments } from '../../../ui/records/index.ts';
import type {
  CountFilter,
  CountKey,
  IndexedRecord,
  RecordFilter,
  RecordIndex,
} from '../../../ui/site/index.ts';
import { NO_OWNER } from '../../../ui/site/index.ts';
import { hex, largeStatementWith } from '../../engine/record/fixture.ts';
import { type Decided, decided, NOW, testSources } from '../site.ts';

const DAY = 86_400_000;
const pick = <T>(values: readonly T[], index: number): T | undefined => values[index % values.length];

/** Mixed decisions. The lengths of the lists have no common divisor, so their values combine in many ways. */
const MIXED = Array.from({ length: 210 }, (_, index): Decided => {
  const choices: readonly (readonly Decided[])[] = [
    [{ environment: 'dev' }, { environment: 'production' }, {}],
    [
      { repository: 'shop/web' },
      { repository: 'bank/eu/api' },
      { application: 'tool', requester: 'alice' },
      { requester: 'bob' },
    ],
    [
      {},
      { failed: ['a', 'b'] },
      { failed: ['approval.missing'] },
      { warned: ['a'], waived: ['b'] },
      { failed: ['a'], warned: ['b'] },
    ],
    [
      {},
      {},
      {},
      { with: { phase: 'admission' } },
      { with: { phase: 'audit' } },
      { with: { verdict: 'error' } },
      { object: '/Pod/bank/api' },
    ],
  ];
  return Object.assign(
    { daysAgo: (index * 11) % 31, revision: String(index % 11) },
    ...choices.map((list) => pick(list, index)),
  );
});

const PROJECT = `
environments:
  - {name: production, tier: production}
  - {name: staging, tier: staging}
  - {name: dev, tier: development}
people:
  - {name: alice, groups: [shop, other], identities: [{issuer: 'https://id.example.com', subject: alice}]}
`;

let sources: Awaited<ReturnType<typeof testSources>>;
let records: RecordIndex;
let all: readonly IndexedRecord[];

beforeAll(async () => {
  sources = await testSources({ project: PROJECT, records: MIXED });
  records = await openRecordIndex(sources);
  await records.catchUp();
  all = records.list({ scope: 'all' }, { limit: 500 }).records;
});
afterAll(async () => {
  await records.close();
  await sources.close();
});

/** The meaning of a filter, without an index. */
function matches(
  record: IndexedRecord,
  { scope, rule, from, to, verdict, isLatestCheck, ...equal }: RecordFilter,
): boolean {
  const time = Date.parse(record.time ?? '');
  const latest = all.find(
    (one) => one.phase === 'check' && one.set === record.set && one.environment === record.environment,
  );
  return (
    (scope === 'all' || scope.includes(record.environment ?? '')) &&
    (rule === undefined || [...record.failed, ...record.warned, ...record.waived].includes(rule)) &&
    time >= (from ?? 0) &&
    time <= (to ?? Infinity) &&
    (verdict === undefined || verdict === (record.isPending ? 'pending' : record.verdict)) &&
    (isLatestCheck === undefined || latest === record) &&
    Object.entries(equal).every(([name, value]) => (Reflect.get(record, name) ?? NO_OWNER) === value)
  );
}

describe('lists', () => {
  it('give the same records as a scan, for each pair of filters in each scope', () => {
    const filters: readonly Omit<RecordFilter, 'scope'>[] = [
      {},
      { kind: 'decision' },
      { kind: 'applied' },
      { id: all[6]?.id },
      { set: all[6]?.set },
      { object: '/Pod/bank/api' },
      { phase: 'check' },
      { verdict: 'allow' },
      { verdict: 'deny' },
      { verdict: 'pending' },
      { project: 'tool' },
      { group: 'shop' },
      { team: 'bank' },
      { project: NO_OWNER },
      { group: NO_OWNER },
      { rule: 'b' },
      { isLatestCheck: true },
      { from: NOW.getTime() - 9 * DAY, to: NOW.getTime() - DAY - 1 },
    ];
    for (const scope of ['all', [], ['dev', 'production']] as const)
      for (const [index, one] of filters.entries())
        for (const other of filters.slice(index)) {
          const filter = { scope, ...one, ...other };
          const wanted = all.filter((record) => matches(record, filter)).map(({ entry }) => entry);
          const got = (page: { before?: number; after?: number }) =>
            records.list(filter, { limit: 4, ...page }).records.map(({ entry }) => entry);
          expect([filter, got({ before: 200 }), got({ after: 9 })]).toEqual([
            filter,
            wanted.filter((entry) => entry < 200).slice(0, 4),
            wanted
              .filter((entry) => entry > 9)
              .reverse()
              .slice(0, 4),
          ]);
        }
  });

  it('name the next page, except on the last one', () => {
    expect(records.list({ scope: 'all' }, { limit: 209 }).next).toBe(1);
    expect(records.list({ scope: 'all' }, { limit: 210 }).next).toBeUndefined();
  });

  it('find the last allowing check of each application', () => {
    const allowed = all.filter((one) => matches(one, { scope: ['dev'], phase: 'check', verdict: 'allow' }));
    expect(records.lastAllowed('dev')).toEqual(
      [...Map.groupBy(allowed, ({ project }) => project).values()].map(([last]) => last),
    );
    expect(records.lastAllowed('staging')).toEqual([]);
  });
});

describe('counts', () => {
  const midnight = Date.parse('2026-12-17');
  it.each<[CountFilter, CountKey]>([
    [{ scope: 'all' }, 'environment'],
    [{ scope: ['dev'], from: midnight - 23 * DAY, to: midnight - 1 }, 'project'],
    [{ scope: ['dev', 'production'] }, 'environment'],
    [{ scope: 'all', from: midnight - 2 * DAY }, 'group'],
    [{ scope: 'all', group: 'shop', phase: 'check' }, 'team'],
  ])('agree with the lists for %j by %s', (filter, key) => {
    const groups = Map.groupBy(
      all.filter((one) => matches(one, filter)),
      (one) => Reflect.get(one, key),
    );
    const wanted = [...groups].map(([name, own]) => ({
      keys: { [key]: name },
      decisions: own.length,
      denied: own.filter(({ verdict, isPending }) => verdict === 'deny' && !isPending).length,
      pending: own.filter(({ isPending }) => isPending).length,
      errors: own.filter(({ verdict }) => verdict === 'error').length,
      warned: own.filter(({ warned }) => warned.length > 0).length,
      waived: own.filter(({ waived }) => waived.length > 0).length,
    }));
    expect(new Set(records.count(filter, [key]))).toEqual(new Set(wanted));
  });

  it('attribute a denial only to the rules that failed', () => {
    const denied = all.filter(({ verdict, failed }) => verdict === 'deny' && failed.includes('b'));
    expect(records.count({ scope: 'all', rule: 'b' }, [])).toEqual([
      { keys: {}, decisions: 126, denied: denied.length, pending: 0, errors: 6, warned: 42, waived: 42 },
    ]);
  });

  it('name days and weeks by their dates, and can leave out audits', () => {
    const filter = { scope: 'all', from: midnight - 4 * DAY } as const;
    expect(records.count(filter, ['week']).map(({ keys }) => keys.week)).toEqual([
      '2026-12-07',
      '2026-12-14',
    ]);
    expect(records.count({ ...filter, to: midnight - 3 * DAY }, ['day']).map(({ keys }) => keys.day)).toEqual(
      ['2026-12-13', '2026-12-14'],
    );
    expect(records.count({ scope: 'all', withoutAudits: true }, [])[0]?.decisions).toBe(180);
    expect(records.count({ scope: [] }, [])).toEqual([]);
  });
});

describe('the columns of a record', () => {
  it('come from its statement', () => {
    const statement = decided({
      environment: 'dev',
      repository: 'bank/eu/api',
      application: 'api',
      requester: 'alice',
      failed: ['b', 'a'],
      waived: ['c'],
    });
    expect(indexedRecordOf(sources, statement)).toEqual({
      entry: -1,
      digest: digestOfStatement(statement),
      predicateType: 'https://countersign.dev/attestation/deployment-decision/v1',
      kind: 'decision',
      id: expect.any(String),
      time: NOW.toISOString(),
      phase: 'check',
      verdict: 'deny',
      basis: 'waiver',
      environment: 'dev',
      application: 'api',
      project: 'bank/eu/api',
      group: 'bank/eu',
      team: 'shop',
      requester: 'alice',
      set: expect.stringMatching(/^[0-9a-f]{64}$/),
      object: 'apps/Deployment/shop/web',
      objects: 1,
      failed: ['a', 'b'],
      warned: [],
      waived: ['c'],
      isPending: false,
    });
  });

  it('are read from large sets, GitHub jobs, statements about delivery and anything else', () => {
    const evidence = [{ token: { subject: 'repo:acme@12/web@34:ref:refs/heads/main' } }];
    const applied = {
      subject: [{ name: 'set.txt', digest: { sha256: hex('1') } }],
      predicateType: DELIVERY_TYPES.applied,
      predicate: { environment: 'dev' },
    };
    expect(
      indexedRecordOf(sources, largeStatementWith({ evidence, scope: { namespaces: ['big'] } })),
    ).toMatchObject({ kind: 'decision', objects: 1, team: 'big', project: 'acme/web', group: 'acme' });
    expect(indexedRecordOf(sources, Buffer.from(JSON.stringify(applied)))).toMatchObject({
      kind: 'applied',
      environment: 'dev',
      set: hex('1'),
    });
    expect(indexedRecordOf(sources, Buffer.from('no JSON'))).toMatchObject({
      kind: 'other',
      predicateType: '',
    });
  });

  it('are pending only if nothing but approvals is missing', () => {
    const isPending = (...failed: string[]) => indexedRecordOf(sources, decided({ failed })).isPending;
    expect([
      isPending('approval.missing'),
      isPending('approval.missing', 'a'),
      isPending('approval.requester'),
    ]).toEqual([true, false, false]);
  });
});

describe('environments', () => {
  it('are ordered from the first to production, within the scope', () => {
    expect(visibleEnvironments({ ...sources, records }, 'all')).toEqual(['dev', 'staging', 'production']);
    expect(visibleEnvironments({ ...sources, records }, ['production', 'gone'])).toEqual(['production']);
  });

  it('come from the records without a Project', () => {
    expect(visibleEnvironments({ found: () => undefined, records }, 'all')).toEqual(['dev', 'production']);
  });
});
