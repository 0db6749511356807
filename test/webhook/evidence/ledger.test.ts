// SPDX-License-Identifier: Apache-2.0
// Whose statements count as evidence, how they are found in a ledger, and for how long a server relies on its last answer.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { AttestError } from '../../../attest/error.ts';
import { openLedger } from '../../../attest/index.ts';
import { promotionNotes } from '../../../cli/install/promotions.ts';
import { readEvidence } from '../../../engine/process/evidence.ts';
import { promotedImages } from '../../../engine/process/soak.ts';
import type { EvidenceReader } from '../../../project/process/exchange.ts';
import { gatherPromotion } from '../../../project/process/gather.ts';
import { ledgerEvidence } from '../../../project/process/local.ts';
import { readWithdrawals } from '../../../project/process/revoked.ts';
import { ownReader } from '../../../webhook/delivery/evidence/own.ts';
import { openEvidenceView } from '../../../webhook/delivery/evidence/view.ts';
import { keyOf, later, NOW, PRODUCTION, pairOf, signedBy } from '../../engine/delivery/bundle/approved.ts';
import { projectOf } from '../../engine/evaluator.ts';
import { append, IMAGE, ran, recordOf, revocation, setOf } from './statements.ts';

const root = mkdtempSync(join(tmpdir(), 'countersign-evidence-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const rule = { from: ['staging'], soak: '2h' };
const STAGING = { ...PRODUCTION, name: 'staging' };
const LIVE = { ...PRODUCTION, promotion: rule };

/** A ledger with these statements, each after the name of its key. The keys `test` and `live` are those of the two servers. */
async function ledgerWith(...statements: readonly (readonly [key: string, statement: string])[]) {
  const state = mkdtempSync(join(root, 'state-'));
  const ledger = openLedger({ directory: state, now: () => new Date('2020-01-01T00:00:00Z'), create: true });
  const files = [];
  for (const [key, statement] of statements)
    files.push(await append(ledger, pairOf(key).privateKeyPem, statement));
  const server = (name: string, environment: string) =>
    keyOf(name, { uses: ['record'], environments: [environment] });
  const project = projectOf({
    environments: [STAGING, LIVE],
    people: [{ name: 'bob', groups: ['security'], keys: ['bob'] }],
    webhookKeys: ['test', 'live'],
    trust: {
      keys: [keyOf('ci'), keyOf('bob'), server('test', 'staging'), server('live', 'production')],
      logs: [JSON.parse(JSON.stringify(ledger.trustedRoot()))],
    },
  });
  await ledger.close();
  const found = { project, directory: state };
  const ask = (asked = found) =>
    ledgerEvidence({ found: asked, place: { state }, now: () => NOW })('staging', [IMAGE]);
  return { files, project, found, ask };
}

describe('readEvidence', () => {
  it("accepts the environment's server, but neither a pipeline nor the server of another environment", async () => {
    const { files, project } = await ledgerWith(
      ['test', ran('staging', 1, 0, 2)],
      ['ci', ran('staging', 2, 0, 2)],
      ['live', ran('staging', 3, 0, 2)],
      ['test', revocation('staging', 1)],
    );
    const read = readEvidence([...files, Buffer.from('{')], { project, at: NOW });
    expect([read.evidence.applied.map(({ set }) => set), [...read.files.values()], read.refused]).toEqual([
      [setOf(1)],
      files.slice(0, 1),
      [
        'a statement about "staging" is signed by key "ci", which is not the key of that environment\'s server',
        'a statement about "staging" cannot be verified: key "live" is not trusted for environment "staging"',
      ],
    ]);
  });
});

describe('the evidence in a ledger', () => {
  it('has the latest finished soak behind shorter runs, revoked ones and those of a pipeline', async () => {
    const short = [10, 11, 12, 13, 14].map(
      (n) => ['test', ran('staging', n, n, n + 0.5, 'unready')] as const,
    );
    const { ask } = await ledgerWith(
      ['test', ran('staging', 1, 0, 3, 'replaced')],
      ['test', ran('staging', 2, 4, 6, 'replaced')],
      ['test', ran('staging', 3, 7, 9, 'replaced')],
      ...short,
      ['ci', ran('staging', 4, 20, 24)],
      ['test', revocation('staging', 3)],
      ['ci', revocation('staging', 2)],
    );
    const { evidence } = await ask();
    const [image] = promotedImages([{ ref: 'web', digest: IMAGE }], evidence, {
      environment: 'production',
      rule,
      time: NOW,
    });
    expect([evidence.applied.map(({ set }) => set), evidence.revoked, image?.soaks]).toMatchObject([
      [14, 13, 12, 2].map(setOf),
      [{ environment: 'staging', digest: recordOf(3) }],
      [{ state: 'finished', set: setOf(2) }],
    ]);
  });

  it('is an error if the Project names no key of a server', async () => {
    const { ask, found } = await ledgerWith(['test', ran('staging', 1, 0, 2)]);
    await expect(
      ask({ ...found, project: { ...found.project, webhookKeys: ['live'] } }),
    ).rejects.toMatchObject({
      code: 'TRUST_SHAPE',
      message: 'the Project names no key of the server of "staging"',
    });
  });

  it('counts a revoked set and a revoked approval without their change bundles', async () => {
    const { found, project } = await ledgerWith();
    const about = { environment: 'staging', time: NOW.toISOString() };
    const approval = await signedBy(
      'bob',
      'approval',
      { digest: setOf(2) },
      {
        ...{
          ...about,
          role: 'security',
          projectDigest: { sha256: project.digest },
          expires: later(1).toISOString(),
        },
      },
    );
    const statementType = 'https://countersign.dev/attestation/approval/v1';
    const files = [
      approval,
      await signedBy(
        'bob',
        'revocation',
        { name: 'statement', digest: approval.id },
        { ...about, reason: 'wrong', statementType },
      ),
      await signedBy('bob', 'set-revocation', { digest: setOf(1) }, { ...about, reason: 'broken' }),
      await signedBy('stranger', 'set-revocation', { digest: setOf(3) }, { ...about, reason: 'forged' }),
    ];
    const withdrawn = readWithdrawals(found, files, NOW);
    expect([await withdrawn(STAGING), await withdrawn(LIVE)]).toEqual([[setOf(1), setOf(2)], []]);
  });
});

describe('gatherPromotion', () => {
  it('takes an image as new for a Deployment if only objects without lasting pods have had it', async () => {
    const asJob = ['live', ran('production', 2, 1, 1, undefined, { storedOnly: [IMAGE] })] as const;
    const knownBy = async (...statements: readonly (readonly [string, string])[]) => {
      const { found } = await ledgerWith(...statements);
      const { process } = await gatherPromotion(
        [
          { ref: 'job', digest: IMAGE },
          { ref: 'web', digest: IMAGE, isLasting: true },
        ],
        { environment: 'production', rule, time: NOW },
        { source: ledgerEvidence({ found, place: { state: found.directory }, now: () => NOW }), env: {} },
      );
      return process.images?.map(({ known }) => known?.set);
    };
    expect([await knownBy(asJob), await knownBy(['live', ran('production', 1, 0, 0)], asJob)]).toEqual([
      [setOf(2), undefined],
      [setOf(2), setOf(1)],
    ]);
  });

  it("takes the run of the same application, and another's only if it has not had the image", async () => {
    const { found } = await ledgerWith(
      ['test', ran('staging', 1, 0, 2, 'replaced', { application: 'web' })],
      ['test', ran('staging', 2, 0, 1, 'unready', { application: 'api' })],
      ['test', ran('staging', 3, 1, 3, undefined, { application: 'worker' })],
    );
    const source = ledgerEvidence({ found, place: { state: found.directory }, now: () => NOW });
    const soaksOf = async (application: string) => {
      const target = { environment: 'production', application, rule, time: NOW };
      const { process } = await gatherPromotion([{ ref: 'web', digest: IMAGE }], target, { source, env: {} });
      return process.images?.[0]?.soaks;
    };
    expect([await soaksOf('web'), await soaksOf('api'), await soaksOf('other')]).toMatchObject([
      [{ state: 'finished', workloads: ['apps/Deployment/shop/web'] }],
      [{ state: 'interrupted', workloads: ['apps/Deployment/shop/api'] }],
      [{ state: 'finished', workloads: ['apps/Deployment/shop/worker'] }],
    ]);
  });

  it('needs an answer from the earlier environment only for a new image', async () => {
    const { found } = await ledgerWith(['live', ran('production', 1, 0, 0)]);
    const down: EvidenceReader = () => Promise.reject(new AttestError('SERVER_UNAVAILABLE', 'no route'));
    const source = ledgerEvidence({
      ...{ found, place: { state: found.directory }, now: () => NOW },
      readerOf: (name) => (name === 'staging' ? down : undefined),
    });
    const gather = (digest: string) =>
      gatherPromotion(
        [{ ref: 'web', digest }],
        { environment: 'production', rule, time: NOW },
        { source, env: {} },
      );
    expect((await gather(IMAGE)).process.images).toMatchObject([{ known: { set: setOf(1) } }]);
    await expect(gather(`sha256:${'b'.repeat(64)}`)).rejects.toMatchObject({ code: 'SERVER_UNAVAILABLE' });
  });
});

describe("a server's own answer", () => {
  it('is empty for an environment that requires no record, and an error while the sets of another are unknown', async () => {
    const project = projectOf({ environments: [STAGING, { ...LIVE, require: ['policy'] }] });
    const read = ownReader({
      ...{ found: () => ({ project, directory: root }), situationOf: () => undefined, published: () => [] },
      ...{ advance: async () => undefined, search: () => Promise.reject(), now: () => NOW },
    });
    expect(await read([{ name: 'production', images: [IMAGE] }])).toEqual([
      { name: 'production', version: '', revoked: [], records: [] },
    ]);
    await expect(read([{ name: 'staging', images: [IMAGE] }])).rejects.toMatchObject({ code: 'NOT_READY' });
  });
});

describe('the last answer about an environment', () => {
  it('counts for five minutes after its server has failed, and not before the first answer', async () => {
    const clock = { ms: 0 };
    const changed: string[] = [];
    const view = openEvidenceView({
      ...{
        now: () => new Date(clock.ms),
        steadyMs: () => clock.ms,
        onChange: (name) => void changed.push(name),
      },
    });
    const up: EvidenceReader = async () => [
      { name: 'staging', version: '1', revoked: [recordOf(1)], records: [] },
    ];
    const down: EvidenceReader = () => Promise.reject(new AttestError('SERVER_UNAVAILABLE', 'no route'));
    const staleAfter = async (ms: number, read: EvidenceReader): Promise<string | undefined> => {
      clock.ms += ms;
      await view.poll(['staging'], read, projectOf({}));
      return view.stale('staging')?.message;
    };
    expect([
      await staleAfter(0, down),
      await staleAfter(1, up),
      await staleAfter(300_000, down),
      await staleAfter(1, down),
      await staleAfter(1, up),
    ]).toEqual([
      'the revocations of "staging" have not been read yet: no route',
      undefined,
      undefined,
      'the revocations of "staging" have not been read for more than 5 minutes: no route',
      undefined,
    ]);
    expect(changed).toEqual(['staging']);
  });
});

describe('install', () => {
  it('names the missing url of the earlier server, and the server that lacks the new key', () => {
    const server = ['test', 'live'].map((cluster) => ({ cluster, service: 'a/b', key: '', log: {} }));
    const environments = [
      { ...STAGING, cluster: 'test' },
      { ...LIVE, cluster: 'live' },
    ];
    const reachable = server.map((one) => ({ ...one, url: 'https://countersign.example' }));
    expect([
      promotionNotes(projectOf({ server, environments }), 'live', true),
      promotionNotes(projectOf({ server: reachable, environments }), 'live', false),
    ]).toEqual([
      [
        'promotion: other clusters cannot reach a server without a url; run countersign install --cluster test --url URL',
        'promotion: the other server must get this Project too; run countersign install --cluster test in its context',
      ],
      [],
    ]);
  });
});
