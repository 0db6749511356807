// SPDX-License-Identifier: Apache-2.0
// How the readers of a ledger show applied sets, delivery events and coverage gaps.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { openLedger } from '../../../attest/index.ts';
import { textAt } from '../../../base/json/fields.ts';
import { readTar } from '../../../engine/archive/index.ts';
import {
  appliedStatement,
  comparisonStatement,
  driftStatement,
  eventStatements,
} from '../../../engine/delivery/timeline/statements.ts';
import { type Gap, gapStatement } from '../../../engine/record/gap.ts';
import { openRows } from '../../../project/ledger/location.ts';
import { effectiveSets } from '../../../project/ledger/timeline.ts';
import { PACK_LIMITS } from '../../../reports/packs/proofs.ts';
import { appendTo, newSigner, temporaryFolders, trustedKey, trustOf } from '../../attest/fixture.ts';
import { predicateWith, statementWith } from '../../engine/record/fixture.ts';
import { countersign } from '../world.ts';

const folders = temporaryFolders();
afterAll(() => folders.removeAll());
const state = folders.make();
const trust = join(state, 'trust.json');

const [signer, stranger] = [newSigner(), newSigner()];
const ID = '019ab500-0000-7000-8000-000000000001';
const SET = textAt(predicateWith(), 'set', 'digest', 'sha256') ?? '';
const at = (clock: string): string => `2026-11-02T${clock}:00.000Z`;
const place = { environment: 'production', cluster: { name: 'eu-1' } };
const applied = (clock: string, missing: readonly string[]): string =>
  appliedStatement(SET, {
    ...{ ...place, time: at(clock), record: { sha256: 'a'.repeat(64) }, missing, extra: [], unseen: [] },
    ...(missing.length > 0 ? { status: 'partial' } : { status: 'complete', completeAt: at(clock) }),
    counts: { objects: 2, missing: missing.length, extra: 0, unseen: 0 },
  });
const gap = (clock: string, more: Partial<Gap>): string =>
  gapStatement({
    time: at(clock),
    cause: 'off',
    from: at('12:00'),
    environments: ['production'],
    configuration: 'countersign',
    ...more,
  });

beforeAll(async () => {
  const ledger = openLedger({ directory: state, now: () => new Date('2026-10-01T00:00:00Z'), create: true });
  const started = {
    kind: 'started',
    time: at('10:01'),
    set: SET,
    record: 'a',
    approvedAt: at('10:00'),
    how: 'applied',
  } as const;
  for (const statement of [
    statementWith({
      id: ID,
      time: at('10:00'),
      scope: { environment: 'production', operations: ['CREATE'] },
    }),
    ...eventStatements([started], { ...place, time: at('10:01') }),
    applied('10:11', ['apps/Deployment/shop/web']),
    applied('10:20', []),
    gap('12:01', {}),
    gap('12:30', { to: at('12:30') }),
    gap('12:31', { cause: 'altered', from: at('11:59'), to: at('12:31') }),
    gap('15:01', { cause: 'missing', from: at('15:00') }),
  ])
    await appendTo(ledger, signer, Buffer.from(statement));
  await appendTo(
    ledger,
    stranger,
    Buffer.from(gap('15:02', { cause: 'missing', from: at('15:00'), to: at('15:02') })),
  );
  writeFileSync(trust, JSON.stringify(trustOf([trustedKey(signer)], [ledger])));
  await ledger.close();
});

const run = (...words: readonly string[]) => countersign([...words, '--state', state]);
const COMPLETE = `complete, in cluster "eu-1", at ${at('10:20')}, entry 3 of the ledger`;
const GAP_TEXTS = [
  `the webhook was switched off between ${at('11:59')} and ${at('12:31')}`,
  `the webhook configuration was missing since ${at('15:00')}`,
  `the webhook configuration was missing between ${at('15:00')} and ${at('15:02')} (this statement could not be verified)`,
];
const GAPS = GAP_TEXTS.map(
  (text, index) =>
    `${text}; afterwards: unknown, because ${index === 1 ? 'the gap has not ended' : 'no comparison followed'}`,
);

describe('the records of a set', () => {
  it('are listed with what each statement reports', async () => {
    const { out } = await run(
      'records',
      'list',
      '--env',
      'production',
      '--artefact',
      `sha256:${SET}`,
      '--limit',
      '3',
    );
    expect(out.split('\n')).toEqual([
      `3  ${at('10:20')}  applied         production  -  complete, in cluster "eu-1"`,
      `2  ${at('10:11')}  applied         production  -  partial (1 missing), in cluster "eu-1"`,
      `1  ${at('10:01')}  delivery-event  production  -  started (applied), in cluster "eu-1"`,
      '',
    ]);
    const gaps = await run('records', 'list', '--type', 'coverage-gap', '--env', 'production');
    expect(gaps.out.match(/^\d+/gm)).toEqual(['8', '7', '6', '5', '4']);
  });

  it('show the last applied status beside the decision', async () => {
    expect((await run('records', 'show', ID)).out.match(/^applied .*/gm)).toEqual([
      `applied        ${COMPLETE}`,
    ]);
  });
});

describe('verify delivery', () => {
  const verify = async (command: string, index: number, ...more: readonly string[]) => {
    const file = join(state, `${index}.json`);
    await run('records', 'prove', String(index), '--output', file);
    const { exit, out } = await countersign(['verify', command, file, '--trust', trust, ...more]);
    return { exit, out };
  };

  it('verifies a statement that a webhook signed', async () => {
    const { exit, out } = await verify('delivery', 2, '--env', 'production');
    expect([exit, ...out.split('\n').slice(2, 5)]).toEqual([
      0,
      'ok  environment: the statement is about "production"',
      `ok  set: sha256:${SET}`,
      `ok  applied: partial (1 missing), in cluster "eu-1"; stated at ${at('10:11')}`,
    ]);
  });

  it('refuses another environment, an unknown key and a decision, and verify record refuses a delivery statement', async () => {
    const answers = [
      await verify('delivery', 4, '--env', 'staging'),
      await verify('delivery', 8),
      await verify('delivery', 0),
      await verify('record', 3),
    ];
    expect(answers.map(({ exit }) => exit)).toEqual([1, 1, 1, 1]);
  });
});

describe('a report', () => {
  const sample = (out: string, ...more: readonly string[]) =>
    run(
      'report',
      'sample',
      '--env',
      'production',
      '--from',
      '2026-11-01',
      '--seed',
      'a',
      '--out',
      out,
      ...more,
    );

  it('shows each coverage gap once, and an untrusted statement does not end a gap', async () => {
    const out = join(folders.make(), 'sample');
    const { exit, err } = await sample(out, '--to', '2026-11-03');
    expect({ exit, err }).toEqual({
      exit: 0,
      err: GAPS.map((text) => `warning: coverage gap: ${text}\n`).join(''),
    });
    expect(readFileSync(join(out, 'index.md'), 'utf8')).toContain(
      `\`${GAPS[0]}\`; see delivery/6.json, delivery/5.json, delivery/4.json`,
    );
    expect(readFileSync(join(out, 'changes', ID, 'page.md'), 'utf8')).toContain(`- applied: \`${COMPLETE}\``);
    const verified = await countersign(['verify', 'report', out, '--trust', trust, '--unsigned']);
    expect(verified.out.match(/^no {2}\S+/gm)).toEqual(['no  delivery/8.json']);
  });

  it('about controls names the gaps of each environment, and an evidence pack includes their statements', async () => {
    const asked = ['--framework', 'soc2', '--from', '2026-11-01'];
    const { out } = await run('report', 'controls', ...asked);
    expect(out.match(/(?<=^ {2}coverage gap: ).*/gm)).toEqual(GAPS);
    const pack = join(folders.make(), 'pack.tar');
    await run('report', 'evidence', ...asked, '--out', pack);
    const files = new Map(
      readTar(readFileSync(pack), pack, PACK_LIMITS).map(({ path, bytes }) => [
        path,
        Buffer.from(bytes).toString(),
      ]),
    );
    expect(JSON.parse(files.get('index.json') ?? '')).toMatchObject({
      applied: [{ decision: ID, status: COMPLETE, file: 'delivery/3.json' }],
      coverageGaps: GAP_TEXTS.map((text) => ({ environments: ['production'], gap: text })),
    });
    expect(files.get('index.html')?.match(/Coverage gap: |applied: complete/g)).toHaveLength(4);
    expect([...files.keys()].filter((path) => path.startsWith('delivery/'))).toHaveLength(6);
  });

  it('leaves out the gaps of other periods', async () => {
    const { err } = await sample(join(folders.make(), 'sample'), '--to', '2026-11-02T11:00:00Z');
    expect(err).toBe('');
  });
});

describe('a report with comparisons and drift', () => {
  it('has the result of each gap and the drift of its period, which untrusted statements do not change', async () => {
    const own = folders.make();
    const ledger = openLedger({ directory: own, now: () => new Date('2026-10-01T00:00:00Z'), create: true });
    const drift = { id: '/ConfigMap/shop/a', kind: 'missing', since: at('12:10'), paths: [] } as const;
    const compared = (clock: string, count: number) =>
      comparisonStatement({
        ...place,
        time: at(clock),
        result: count > 0 ? 'differs' : 'same',
        drift: [],
        unreadable: [],
        counts: { objects: 2, drift: count, unreadable: 0, secrets: 0 },
      });
    const ended = (clock: string) => driftStatement({ ...place, time: at(clock), began: [], ended: [drift] });
    for (const [key, statement] of [
      [
        signer,
        statementWith({
          id: ID,
          time: at('10:00'),
          scope: { environment: 'production', operations: ['CREATE'] },
        }),
      ],
      [signer, compared('11:00', 0)],
      [signer, gap('12:30', { to: at('12:30') })],
      [stranger, compared('12:31', 0)],
      [signer, driftStatement({ ...place, time: at('12:32'), began: [drift], ended: [] })],
      [signer, compared('12:32', 1)],
      [stranger, ended('12:40')],
      [signer, ended('13:00')],
    ] as const)
      await appendTo(ledger, key, Buffer.from(statement));
    writeFileSync(join(own, 'trust.json'), JSON.stringify(trustOf([trustedKey(signer)], [ledger])));
    await ledger.close();
    const out = join(folders.make(), 'sample');
    await countersign([
      'report',
      'sample',
      '--env',
      'production',
      '--from',
      '2026-11-01',
      '--to',
      '2026-11-03',
      '--seed',
      'a',
      '--out',
      out,
      '--state',
      own,
    ]);
    expect(readFileSync(join(out, 'index.md'), 'utf8').match(/^- `production`: .*/gm)).toEqual([
      `- \`production\`: \`the webhook was switched off between ${at('12:00')} and ${at('12:30')}; afterwards: 1 object differed at ${at('12:32')}\`; see delivery/2.json, delivery/5.json`,
      `- \`production\`: \`/ConfigMap/shop/a is missing; since ${at('12:10')}; until ${at('13:00')}\`; see delivery/4.json, delivery/7.json`,
    ]);
  });
});

describe('retention', () => {
  it('removes the decision, and keeps the statements about delivery readable in the archive', async () => {
    const project = join(folders.make(), 'countersign.yaml');
    const ledger = {
      directory: state,
      archive: { folder: 'archive' },
      retention: [{ environment: '*', keep: '1d' }],
    };
    writeFileSync(
      project,
      JSON.stringify({ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project', ledger }),
    );
    const records = (...words: readonly string[]) =>
      countersign(['records', ...words, '--project', project], {
        now: () => new Date('2026-11-24T12:00:00Z'),
      });
    await records('archive', '--all');
    const earlier = await countersign(
      ['status', '--at', at('10:30'), '--project', project, '--format', 'json'],
      { now: () => new Date('2026-11-24T12:00:00Z') },
    );
    expect(JSON.parse(earlier.out)).toMatchObject({
      environments: [{ clusters: [{ sets: [{ set: SET, status: 'complete' }] }] }],
    });
    expect((await records('retain', '--today', '2026-11-24')).out).toBe(
      'removed 1 of entries 0 to 7: * 1d\n',
    );
    expect((await records('list')).out.match(/^\d+/gm)?.join('')).toBe('87654321');
    const rows = await openRows({ state });
    const sets = await effectiveSets(rows, {
      environment: 'production',
      keys: [signer.publicKeyDer],
      state,
    }).finally(() => rows.close());
    expect(sets).toMatchObject([{ sets: [{ set: SET, since: at('10:01') }] }]);
  });
});
