// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { serverHealthOf } from '../../../ui/health/index.ts';
import type { GaugeName, Series } from '../../../webhook/observability/gauges.ts';
import { openRecent } from '../../../webhook/observability/recent.ts';
import type { Vitals } from '../../../webhook/observability/vitals.ts';
import { NOW, SIGNER, testSources } from '../site.ts';

const SECONDS = NOW.getTime() / 1000;
type Gauges = Partial<Record<GaugeName, readonly Series[]>>;
const GAUGES: Gauges = {
  can_record: [[1]],
  certificate_expiry_timestamp_seconds: [['server', SECONDS + 40 * 86_400]],
  policy_loaded_timestamp_seconds: [[SECONDS - 300]],
  registration_ok: [[1]],
  coverage_gap_open: [[0]],
  record_source_up: [['a', 1]],
  record_source_age_seconds: [['a', 5]],
};
const vitalsOf = (changes: Partial<Vitals> = {}, gauges: Gauges = {}): Vitals => ({
  ...{ notReady: [], troubles: [], growth: undefined, refreshFailure: undefined },
  admissions: { count: 20, errors: 0, withinMs: 5 },
  gauges: new Map(Object.entries({ ...GAUGES, ...gauges })),
  ...changes,
});
const READINGS = { vitals: vitalsOf(), now: NOW, found: undefined, recordKey: SIGNER.publicKeyDer };
const troubled = (changes: Partial<Parameters<typeof serverHealthOf>[0]>): readonly string[] =>
  serverHealthOf({ ...READINGS, ...changes }).flatMap(({ part, state }) =>
    state === 'good' ? [] : `${part}: ${state}`,
  );

describe('the health of a server', () => {
  it('describes each part that the server uses', () => {
    expect(serverHealthOf(READINGS).map(({ state, part, text }) => `${state} ${part}: ${text}`)).toEqual([
      'good Webhook: The server is ready.',
      'good Admissions: 20 admissions in the last 15 minutes, 99% of them within 5 ms.',
      'good Ledger: Records can be stored.',
      'good Certificate of the webhook: Expires in 40 days.',
      'good Signing key: No Project limits the key that signs the records.',
      'good Policies: The policies were loaded 5 min ago.',
      'good Record source (a): The source was read under a minute ago.',
      'good Registration: The webhook configuration in the cluster is current.',
      'good Coverage: This replica has seen no gap in the last hour.',
    ]);
  });

  it.each<[string, Partial<Vitals>, Gauges]>([
    ['Webhook: failing', { notReady: ['no policies'] }, {}],
    ['Webhook: warning', {}, { replicas: [['failing', 1]] }],
    ['Admissions: unknown', { admissions: { count: 0, errors: 0, withinMs: undefined } }, {}],
    ['Admissions: failing', { admissions: { count: 2, errors: 2, withinMs: 5 } }, {}],
    ['Admissions: warning', { admissions: { count: 2, errors: 0, withinMs: 2500 } }, {}],
    ['Ledger: failing', {}, { can_record: [[0]] }],
    ['Ledger: unknown', {}, { can_record: [] }],
    ['Ledger: warning', {}, { ledger_lag_records: [['spool', 1]] }],
    [
      'Disk: warning',
      { growth: { records: 1, bytes: 1, freeBytes: 2 ** 30, fullAt: NOW.getTime() + 1 } },
      {},
    ],
    [
      'Checkpoints: warning',
      {},
      { ledger_lag_records: [['publishing', 1]], ledger_lag_seconds: [['publishing', 901]] },
    ],
    ['Certificate of the CA: warning', {}, { certificate_expiry_timestamp_seconds: [['ca', SECONDS + 1]] }],
    ['Policies: warning', { refreshFailure: 'a syntax error' }, {}],
    ['Protection: failing', {}, { project_load_failed: [[1]] }],
    ['Protection: failing', {}, { record_source_blocking: [['a', 1]] }],
    ['Policies: failing', {}, { policy_loaded_timestamp_seconds: [] }],
    ['Record source (a): warning', {}, { record_source_up: [['a', 0]] }],
    ['Record source (a): failing', {}, { record_source_age_seconds: [['a', 301]] }],
    ['Registration: failing', {}, { registration_ok: [[0]] }],
    ['Coverage: failing', {}, { coverage_gap_open: [[1]] }],
    ['Coverage: warning', {}, { coverage_gap_timestamp_seconds: [['off', SECONDS - 60]] }],
    ['Cluster: warning', {}, { watch_age_seconds: [['pods', 181]] }],
  ])('reports %s for %j %j', (wanted, vitals, gauges) => {
    expect(troubled({ vitals: vitalsOf(vitals, gauges) })).toEqual([wanted]);
  });

  it('warns before the Project ends the signing key, and if the Project trusts another key', async () => {
    const key = {
      name: 'server',
      uses: ['record'],
      environments: ['*'],
      publicKey: SIGNER.publicKeyPem,
      notAfter: '2027-01-01T00:00:00Z',
    };
    const sources = await testSources({ project: `trust: ${JSON.stringify({ keys: [key] })}` });
    const found = sources.found();
    await sources.close();
    expect(troubled({ found })).toEqual(['Signing key: warning']);
    expect(troubled({ found, now: new Date('2026-11-01') })).toEqual([]);
    expect(troubled({ found, now: new Date('2027-01-02') })).toEqual(['Signing key: failing']);
    expect(troubled({ found, now: new Date('2026-11-01'), recordKey: new Uint8Array(1) })).toEqual([
      'Signing key: warning',
    ]);
  });

  it('counts the admissions of the last 15 minutes', () => {
    const recent = openRecent();
    for (let one = 0; one < 99; one++) recent.add(0, 2, false);
    recent.add(60_000, 40_000, true);
    expect([14, 15, 16].map((minutes) => recent.read(minutes * 60_000))).toEqual([
      { count: 100, errors: 1, withinMs: 2 },
      { count: 1, errors: 1, withinMs: 30_000 },
      { count: 0, errors: 0, withinMs: undefined },
    ]);
  });
});
