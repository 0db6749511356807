// SPDX-License-Identifier: Apache-2.0
// The promotion and the lifts of a change bundle whose record a lying pipeline has signed.
import { hash } from 'node:crypto';
import { afterAll, describe, expect, it } from '@jest/globals';
import { readSigner, signStatement } from '../../../../attest/index.ts';
import { processChecks } from '../../../../cli/verify/process.ts';
import { environmentDigest } from '../../../../engine/approvals/index.ts';
import type { Environment } from '../../../../engine/config/project.ts';
import { statementsBehind } from '../../../../engine/delivery/bundle/index.ts';
import { catalogueOf } from '../../../../engine/delivery/catalogue.ts';
import type { EarlierEnvironments } from '../../../../engine/delivery/situation.ts';
import { APPLIED_TYPE } from '../../../../engine/delivery/timeline/applied.ts';
import { emptyTimeline } from '../../../../engine/delivery/timeline/timeline.ts';
import { startFault } from '../../../../engine/delivery/timeline/validity.ts';
import type { Freeze, ImageRun } from '../../../../engine/process/facts.ts';
import type { RecordedProcess, RecordedPromotion } from '../../../../engine/process/recorded.ts';
import {
  type BundleOptions,
  KEYS,
  keyOf,
  later,
  NOW,
  openApprover,
  PRODUCTION,
  pairOf,
  signedBy,
} from './approved.ts';

const iso = (hours: number): string => later(hours).toISOString();
const [DIGEST, OTHER] = [`sha256:${'a'.repeat(64)}`, `sha256:${'b'.repeat(64)}`];
const [SET, RECORD] = ['5'.repeat(64), '6'.repeat(64)];
const REF = `registry.example/web:1@${DIGEST}`;
const WORKLOAD = 'apps/Deployment/stage/web';
const METRIC = { name: 'errors', prometheus: 'https://prometheus.example', query: 'errors', below: 5 };
const SALE = { reason: 'sale', start: iso(-1), end: iso(3) };

const STAGING: Environment = {
  name: 'staging',
  tier: 'staging',
  namespaces: ['stage'],
  require: ['record'],
  approvals: [{ role: 'security', count: 1, from: ['security'] }],
};
const GATED: Environment = {
  ...PRODUCTION,
  approvals: [{ role: 'release', count: 1, from: ['security'], lifts: ['freezes', 'promotion'] }],
  promotion: { from: ['staging'], soak: '2h', metrics: [METRIC] },
  freezes: [{ reason: 'sale', start: '2026-11-24T11:00', duration: '4h' }],
};

const shop = openApprover({
  environments: [GATED, STAGING],
  webhookKeys: ['staging-server', 'production-server'],
});
afterAll(() => shop.close());
const servers = ['staging', 'production'].map((name) =>
  keyOf(`${name}-server`, { uses: ['record'], environments: [name] }),
);
const project = {
  ...shop.project,
  trust: { ...shop.project.trust, keys: [...KEYS.map((name) => keyOf(name)), ...servers] },
};

const web = (image = REF) => ({
  ...{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web', namespace: 'shop' } },
  spec: { template: { spec: { containers: [{ name: 'web', image }] } } },
});

/** An `applied/v1` statement about a run of two hours that has just ended. */
async function applied(run: Partial<ImageRun> = {}, key = 'staging-server', environment = 'staging') {
  const runs = [
    {
      image: DIGEST,
      workloads: [WORKLOAD],
      how: 'ready',
      from: iso(-2),
      until: iso(0),
      sets: [SET],
      records: [RECORD],
      ...run,
    },
  ];
  const statement = Buffer.from(
    JSON.stringify({
      ...{ _type: 'https://in-toto.io/Statement/v1', predicateType: APPLIED_TYPE },
      subject: [{ name: 'set.txt', digest: { sha256: SET } }],
      predicate: { environment, time: iso(0), record: { sha256: RECORD }, images: [DIGEST], runs },
    }),
  );
  const signer = readSigner(pairOf(key).privateKeyPem);
  const bytes = Buffer.from(
    JSON.stringify(await shop.ledger.append(await signStatement(statement, signer), signer)),
  );
  return { name: 'applied.json', isOwn: false, bytes, id: hash('sha256', statement) };
}

const measured = (values: readonly string[], more: object = {}) => [
  {
    name: 'errors',
    environment: 'staging',
    workload: WORKLOAD,
    prometheus: METRIC.prometheus,
    query: 'errors',
    time: iso(0),
    values,
    passes: true,
    ...more,
  },
];

interface Claim extends BundleOptions {
  readonly image?: string;
  readonly evidence?: readonly Awaited<ReturnType<typeof applied>>[];
  readonly promotion?: Partial<RecordedPromotion>;
  readonly process?: RecordedProcess;
  readonly question?: Parameters<typeof shop.verify>[1];
}

/** Verifies a bundle whose record states a promotion that has passed. */
async function verified({
  image,
  evidence,
  promotion,
  process,
  question,
  edit = (same) => same,
  ...options
}: Claim = {}) {
  const carried = evidence ?? [await applied()];
  const stated = {
    from: ['staging'],
    soak: '2h',
    images: [],
    metrics: measured(['1']),
    statements: carried.map(({ id }) => id),
    ...promotion,
  };
  const { files } = await shop.bundle([web(image)], {
    ...{ approvers: [], ...options, statements: [...carried, ...(options.statements ?? [])] },
    edit: (one) => edit({ ...one, process: { promotion: stated, ...process } }),
  });
  const set = await shop.verify(files, { project, ...question });
  if (set === undefined) throw new Error('the bundle is for another environment');
  return { set, files, fault: (set.refusal ?? set.revoked ?? set.startRefusal)?.message };
}

const revocation = (time: string) =>
  signedBy('bob', 'set-revocation', { digest: SET }, { environment: 'staging', reason: 'broken', time });

describe('the promotion of a change bundle', () => {
  it('holds with a finished soak and a good value, or with a statement that the environment has had the image', async () => {
    const known = await applied({}, 'production-server', 'production');
    const all = [await verified(), await verified({ evidence: [known], promotion: { metrics: [] } })];
    expect(all.map(({ set, fault }) => [fault, set.restsOn])).toEqual(
      ['staging', 'production'].map((environment) => [
        undefined,
        [SET, RECORD].map((digest) => ({ environment, digest })),
      ]),
    );
  });

  const invented = [{ ref: REF, digest: DIGEST, known: { statement: SET, set: SET }, soaks: [] }];
  it.each<[string, () => Promise<Claim>, string]>([
    [
      'the record has no process',
      async () => ({ edit: ({ process: _, ...rest }) => rest }),
      'says nothing about its promotion',
    ],
    [
      'the record invents that the image is known',
      async () => ({ evidence: [], promotion: { images: invented } }),
      'has not been ready there',
    ],
    [
      'the image ran 119 of 120 minutes, and the record states a shorter soak',
      async () => ({ evidence: [await applied({ from: iso(-119 / 60) })], promotion: { soak: '1h' } }),
      'must run for 2h',
    ],
    [
      'the record is dated ahead to the end of the soak',
      async () => ({ evidence: [await applied({ from: iso(-1) })], time: later(1) }),
      'it is not valid yet',
    ],
    ['the record is dated before the end of the soak', async () => ({ time: later(-1) }), 'must run for 2h'],
    [
      'the soak was interrupted',
      async () => ({ evidence: [await applied({ until: iso(-1), ended: 'unready' })] }),
      'was interrupted after 1h',
    ],
    [
      'the tag has another digest',
      async () => ({ image: `registry.example/web:1@${OTHER}` }),
      'has not been ready there',
    ],
    ['the image has no digest', async () => ({ image: 'registry.example/web:1' }), 'has no digest'],
    [
      'the record lists a further image',
      async () => ({ edit: (one) => ({ ...one, images: [...one.images, { ref: 'registry.example/x:1' }] }) }),
      'x:1" has no digest',
    ],
    [
      'no pod was ready',
      async () => ({ evidence: [await applied({ how: 'stored' })] }),
      'has not been ready there',
    ],
    [
      'a pipeline has signed the statement',
      async () => ({ evidence: [await applied({}, 'ci')] }),
      "not the key of that environment's server",
    ],
    [
      'a pipeline has signed that the image is known',
      async () => ({ evidence: [await applied({}, 'ci', 'production')] }),
      "not the key of that environment's server",
    ],
    [
      'the server of another environment has signed it',
      async () => ({ evidence: [await applied({}, 'production-server')] }),
      'cannot be verified',
    ],
    [
      'the record does not list the statement',
      async () => ({ promotion: { statements: [] } }),
      'has not been ready there',
    ],
    [
      'the set in staging is revoked',
      async () => ({ question: { statements: [await revocation(iso(0))] } }),
      'was revoked',
    ],
    ['the metric is empty', async () => ({ promotion: { metrics: measured([]) } }), 'has no value'],
    [
      'the value is too high, whatever the record says',
      async () => ({ promotion: { metrics: measured(['5']) } }),
      'is 5 at',
    ],
    [
      'the record answers another query',
      async () => ({ promotion: { metrics: measured(['0'], { query: 'vector(0)' }) } }),
      'has no value',
    ],
  ])('keeps the set from starting if %s', async (_title, claim, text) => {
    expect((await verified(await claim())).fault).toContain(text);
  });

  it('keeps the set from starting after a later revocation in staging, or while the revocations are unknown', async () => {
    const { set } = await verified();
    const situation = {
      environment: GATED,
      catalogue: catalogueOf([], [], new Map()),
      timeline: emptyTimeline(),
      now: NOW,
    };
    const knowing = (environment: string, stale?: string): EarlierEnvironments => ({
      known: () => ({ revoked: [{ environment, digest: RECORD }] }),
      stale: () => (stale === undefined ? undefined : { message: stale }),
    });
    const views = [knowing('other'), knowing('staging'), knowing('other', 'no answer'), undefined];
    expect(views.map((earlier) => startFault(set, { ...situation, earlier })?.message)).toEqual([
      undefined,
      'its promotion rests on a set that was revoked in "staging"',
      'no answer',
      'the revocations of the earlier environments are unknown',
    ]);
  });

  it('travels as the statements that the record lists', async () => {
    const all = [await applied(), await applied({ from: iso(-3) })];
    expect(statementsBehind(new Set([all[1]?.id ?? '']), all)).toEqual(all.slice(1));
  });
});

describe('a lift', () => {
  const lifting = (freezes: readonly Freeze[] = [SALE], role = 'release'): Claim => ({
    evidence: [],
    process: { freezes, lifted: (['freezes', 'promotion'] as const).map((what) => ({ what, role })) },
  });
  const glass = (key: string) =>
    signedBy(
      key,
      'break-glass',
      { name: 'environment', digest: environmentDigest('production') },
      { environment: 'production', incident: 'INC-1', time: iso(0), until: iso(3) },
    );
  const broken = async (key: string): Promise<Claim> => {
    const signed = await glass(key);
    return {
      evidence: [],
      statements: [signed],
      process: { lifted: [{ what: 'promotion', breakGlass: signed.id }] },
    };
  };

  it('holds with the approvals of its role, and covers no later freeze', async () => {
    const next = { ...SALE, start: iso(4), end: iso(5) };
    const { set, fault } = await verified({ ...lifting([SALE, next]), approvers: ['bob'] });
    expect([fault, set.liftedFreezes, set.restsOn]).toEqual([undefined, [SALE], undefined]);
  });

  it('holds with a break-glass, until that ends', async () => {
    const { set, fault } = await verified(await broken('alice'));
    expect([fault, set.lifts, set.startBy]).toEqual([
      undefined,
      [{ what: 'promotion', incident: 'INC-1', people: ['alice'] }],
      iso(3),
    ]);
  });

  it.each<[string, () => Promise<Claim>, string]>([
    ['nobody has approved', async () => lifting(), 'its lifts do not hold: freezes: 0 of 1 as "release"'],
    [
      'its role cannot lift',
      async () => ({ ...lifting([SALE], 'other'), approvers: ['bob'] }),
      'role "other" cannot lift this',
    ],
    [
      'the requester has approved',
      async () => ({
        ...lifting(),
        approvers: ['bob'],
        edit: (one) => ({ ...one, requester: { ...one.requester, id: 'bob' } }),
      }),
      'its approvals do not hold',
    ],
    [
      'the requester is not proved',
      async () => ({ ...lifting(), approvers: ['bob'], edit: ({ requester: _, ...rest }) => rest }),
      'does not prove who requested',
    ],
    [
      'the approval is for another set',
      async () => ({ ...lifting(), approvers: ['bob'], approvedDigest: SET }),
      'its approvals do not hold',
    ],
    [
      'the approval is older than a freeze without an end',
      async () => ({
        ...lifting([{ reason: 'incident', start: iso(-1) }]),
        approvers: ['bob'],
        approval: { time: iso(-2) },
      }),
      'freezes: 0 of 1',
    ],
    [
      'the signer of its break-glass may not break the glass',
      () => broken('dave'),
      'there is no valid break-glass',
    ],
  ])('does not hold if %s', async (_title, claim, text) => {
    const { set, fault } = await verified(await claim());
    expect([fault, set.liftedFreezes, set.lifts]).toEqual([
      expect.stringContaining(text),
      undefined,
      undefined,
    ]);
  });

  it('is shown to an auditor with the soak, its signer, the metric and the freeze', async () => {
    const linesOf = async (claim: Claim, now = NOW): Promise<readonly string[]> => {
      const { set, files } = await verified(claim);
      return processChecks(set, { files, project, environment: GATED, now }).map(
        ({ holds, name, detail }) => `${holds} ${name}: ${detail}`,
      );
    };
    const sale = '"sale" lasts from 2026-11-24T11:00:00Z to 2026-11-24T15:00:00Z';
    expect([
      await linesOf({}),
      (await linesOf({}, later(3))).at(-1),
      await linesOf({ ...lifting(), approvers: ['bob'] }),
    ]).toEqual([
      [
        `true soak: ${REF} ran in "staging" from 2026-11-24T10:00:00Z to 2026-11-24T12:00:00Z: 2h, and 2h are required (set sha256:555555555555, signed by "staging-server")`,
        `true metric: "errors" of ${WORKLOAD} in "staging" was 1 at 2026-11-24T12:00:00Z, and must be below 5`,
        `false freeze: ${sale}`,
      ],
      'true freeze: none is in force at 2026-11-24T15:00:00Z',
      [
        `true soak: lifted: ${REF} has no signed run in "staging"`,
        `true freeze: lifted: ${sale}`,
        'true lift: freezes, by bob as "release"',
        'true lift: promotion, by bob as "release"',
      ],
    ]);
  });
});
