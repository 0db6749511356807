// SPDX-License-Identifier: Apache-2.0
// Prometheus' promtool checks the rendered alerts and the queries of the dashboard, and runs each alert on healthy and on sick series.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ChartObject, objectOf } from '../../deploy/objects.ts';
import { elements, field, run } from '../api.ts';
import { expectSame, type Tally } from '../checks/tally.ts';
import { promtool } from './programs.ts';

const MINUTES = 90;
const DAY = 86_400;
const flat = (value: number): string => `${value}+0x${MINUTES}`;
const growing = (step: number): string => `0+${step}x${MINUTES}`;

const REJECTIONS = 'apiserver_admission_webhook_rejection_count';
const rejections = (type: string): string =>
  `${REJECTIONS}{name="admit.countersign.dev", error_type="${type}"}`;

/** The name of a series of the first replica, or of another. */
const of = (name: string, labels = '', pod = 'a'): string =>
  `${name === 'up' ? '' : 'countersign_'}${name}{job="countersign", namespace="countersign", pod="${pod}", ${labels}}`;

/** The series of a healthy server, a sample each minute. The clock of promtool starts at 0. */
const HEALTHY: Readonly<Record<string, string>> = {
  [of('up')]: flat(1),
  [of('ready')]: flat(1),
  [of('can_record')]: flat(1),
  [of('trouble', 'part="ledger"')]: flat(0),
  [of('registration_ok')]: flat(1),
  [of('project_load_failed')]: flat(0),
  [of('inventory_usable')]: flat(1),
  [of('errors_total', 'code="CLAIMS_PENDING"')]: growing(5),
  [of('admission_duration_seconds_bucket', 'le="1"')]: growing(1000),
  [of('admission_duration_seconds_bucket', 'le="10"')]: growing(1005),
  [of('admission_duration_seconds_bucket', 'le="+Inf"')]: growing(1005),
  [of('policy_refreshes_total', 'result="loaded"')]: growing(1),
  [of('certificate_expiry_timestamp_seconds', 'certificate="ca"')]: flat(15 * DAY),
  [of('ledger_full_timestamp_seconds')]: flat(15 * DAY),
  [of('ledger_free_bytes')]: flat(2 ** 30),
  [of('ledger_lag_seconds', 'stage="index"')]: flat(3600),
  [of('watch_age_seconds', 'watch="pods"')]: flat(60),
  [of('coverage_gap_open')]: flat(0),
  [of('coverage_gap_timestamp_seconds', 'cause="off"')]: flat(60),
  [of('record_source_age_seconds', 'source="a"')]: flat(30),
  [of('incomplete_sets', 'environment="a"')]: flat(0),
  [of('drift_objects', 'environment="a",kind="changed"')]: flat(0),
  [of('unreadable_resources', 'environment="a"')]: flat(0),
  [of('notify_up', 'receiver="a"')]: flat(1),
  [of('audit_leader')]: flat(1),
  [of('audit_leader', '', 'b')]: flat(0),
  [of('audit_complete')]: flat(1),
  [of('audit_last_success_timestamp_seconds')]: growing(60),
  [rejections('no_error')]: growing(5),
};

/** The alerts that must fire, without their prefix, and the series that differ from the healthy ones. No other alert may fire. */
const CASES: readonly (readonly [firing: readonly string[], series: Readonly<Record<string, string>>])[] = [
  [[], {}],
  [[], { [of('ready')]: '1+0x87 0 0 1' }],
  [[], { [of('can_record', '', 'b')]: flat(0) }],
  [[], { [of('policy_refreshes_total', 'result="failed"')]: '0+0x85 1 1 1 1 1' }],
  [['Down'], { [of('ready')]: '1+0x60' }],
  [['Down', 'ReplicaNotReady'], { [of('ready')]: flat(0) }],
  [['ReplicaNotReady'], { [of('up', '', 'b')]: flat(0) }],
  [['Unreachable'], { [rejections('calling_webhook_error')]: growing(1) }],
  [['CannotRecord'], { [of('can_record')]: flat(0) }],
  [['NotRegistered'], { [of('registration_ok')]: flat(0) }],
  [['CoverageGap'], { [of('coverage_gap_open')]: flat(1) }],
  [['CoverageGap'], { [of('coverage_gap_timestamp_seconds', 'cause="off"')]: flat(3600) }],
  [['SourceStale'], { [of('record_source_age_seconds', 'source="a"')]: growing(60) }],
  [['Drift'], { [of('drift_objects', 'environment="a",kind="changed"')]: flat(1) }],
  [['DriftUnknown'], { [of('unreadable_resources', 'environment="a"')]: flat(1) }],
  [['ReceiverFailing'], { [of('notify_up', 'receiver="a"')]: flat(0) }],
  [['SetIncomplete'], { [of('incomplete_sets', 'environment="a"')]: flat(1) }],
  [['ProjectNotLoaded'], { [of('project_load_failed')]: flat(1) }],
  [['InventoryUnusable'], { [of('inventory_usable')]: flat(0) }],
  [['Trouble'], { [of('trouble', 'part="ledger"')]: flat(1) }],
  [['Errors'], { [of('errors_total', 'code="DEADLINE"')]: growing(1) }],
  [['Slow'], { [of('admission_duration_seconds_bucket', 'le="1"')]: growing(900) }],
  [
    ['PoliciesRefused'],
    {
      [of('policy_refreshes_total', 'result="loaded"')]: flat(1),
      [of('policy_refreshes_total', 'result="failed"')]: growing(1),
    },
  ],
  [
    ['CertificateExpires'],
    { [of('certificate_expiry_timestamp_seconds', 'certificate="ca"')]: flat(13 * DAY) },
  ],
  [['DiskFillsUp'], { [of('ledger_full_timestamp_seconds')]: flat(13 * DAY) }],
  [['DiskFillsUp'], { [of('ledger_free_bytes')]: flat(2 ** 27) }],
  [['LedgerLags'], { [of('ledger_lag_seconds', 'stage="spool"')]: growing(60) }],
  [['WatchStale'], { [of('watch_age_seconds', 'watch="pods"')]: growing(60) }],
  [['AuditStale'], { [of('audit_last_success_timestamp_seconds')]: flat(0) }],
  [['AuditStale'], { [of('audit_complete')]: flat(0) }],
  [['AuditStale'], { [of('audit_leader')]: flat(0) }],
];

const alertsOf = (objects: readonly ChartObject[]): readonly unknown[] =>
  elements(objectOf(objects, 'PrometheusRule'), 'spec', 'groups', 0, 'rules');

/** The queries of the dashboard's panels, with Grafana's variables filled in. */
function dashboardQueries(objects: readonly ChartObject[]): string[] {
  const text = objects.find(({ metadata }) => metadata.name === 'countersign-dashboard')?.data?.[
    'countersign.json'
  ];
  return elements(JSON.parse(text ?? ''), 'panels')
    .flatMap((panel) => elements(panel, 'targets'))
    .map((target) =>
      String(field(target, 'expr'))
        .replaceAll(/\$__\w+/g, '5m')
        .replaceAll('$job', 'countersign'),
    );
}

/** Every query of the alerts and the dashboard. */
export const queriesOf = (objects: readonly ChartObject[]): string[] => [
  ...alertsOf(objects).map((alert) => String(field(alert, 'expr'))),
  ...dashboardQueries(objects),
];

function unitTest([firing, series]: (typeof CASES)[number]): object {
  return {
    interval: '1m',
    name: Object.keys(series).join(' '),
    input_series: Object.entries({ ...HEALTHY, ...series }).map(([name, values]) => ({
      series: name,
      values,
    })),
    promql_expr_test: [
      {
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: `${MINUTES - 1}m`,
        exp_samples: firing.map((name) => ({ labels: `{alertname="Countersign${name}"}`, value: 1 })),
      },
    ],
  };
}

export async function alerts(
  objects: readonly ChartObject[],
  directory: string,
  tally: Tally,
): Promise<void> {
  const ask = async (words: readonly string[], name: string, content: unknown): Promise<void> => {
    writeFileSync(join(directory, name), JSON.stringify(content));
    const { code, stdout, stderr } = await run(promtool(), [...words, join(directory, name)], '', 300_000);
    if (code !== 0) throw new Error(`${stdout}${stderr}`);
  };
  await tally.check('promtool accepts the alerts', async () => {
    await ask(['check', 'rules', '--lint-fatal'], 'alerts.json', objectOf(objects, 'PrometheusRule').spec);
    return `${alertsOf(objects).length} alerts`;
  });
  await tally.check('each alert fires on its own trouble, and on nothing else', async () => {
    await ask(['test', 'rules'], 'tests.json', { rule_files: ['alerts.json'], tests: CASES.map(unitTest) });
    const tested = new Set(CASES.flatMap(([firing]) => firing.map((name) => `Countersign${name}`)));
    const names = alertsOf(objects).map((alert) => String(field(alert, 'alert')));
    expectSame(
      'alerts without a case',
      names.filter((name) => !tested.has(name)),
      [],
    );
    return `${CASES.length} cases`;
  });
  await tally.check('the dashboard shows a single new denial, and leaves out an old one', async () => {
    const input_series = [
      { series: of('denials_total', 'rule="new"'), values: '_x9 1 1' },
      { series: of('denials_total', 'rule="old"'), values: flat(7) },
    ];
    const expr = dashboardQueries(objects).find((query) => query.includes('countersign_denials_total'));
    const exp_samples = [{ labels: '{rule="new", namespace="countersign"}', value: 1 }];
    const tests = [
      { interval: '1m', input_series, promql_expr_test: [{ expr, eval_time: '10m', exp_samples }] },
    ];
    await ask(['test', 'rules'], 'denials.json', { tests });
    return undefined;
  });
  await tally.check('promtool accepts each query of the dashboard', async () => {
    const rules = dashboardQueries(objects).map((expr, index) => ({ record: `query${index}`, expr }));
    await ask(['check', 'rules'], 'dashboard.json', { groups: [{ name: 'dashboard', rules }] });
    return `${rules.length} queries`;
  });
}
