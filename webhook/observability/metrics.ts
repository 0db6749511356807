// SPDX-License-Identifier: Apache-2.0
// The Prometheus metrics that `/metrics` serves: counters and histograms of admissions, the size of the ledger, and the gauges of
// gauges.ts. docs/reference/metrics.md describes each of them.

import { Counter, type CounterConfiguration, Gauge, Histogram, Registry } from 'prom-client';
import type { LedgerGrowth } from '../../attest/ledger/growth.ts';
import { openRuleCounts, type RuleCounts } from './by_rule.ts';
import { GAUGES, type Gauges, openGauges } from './gauges.ts';

/** The classes of objects in metrics. The kind itself is not a label, because callers could then create any number of time series. */
export type KindClass = 'workload' | 'rbac' | 'network' | 'configuration' | 'connect' | 'other';

/** One answered admission. */
interface AdmissionSample {
  readonly verdict: 'allow' | 'deny' | 'error';
  readonly operation: string;
  readonly kind: KindClass;
  readonly durationMs: number;
}

/** The metrics of one server. */
export interface Metrics {
  admission(sample: AdmissionSample): void;
  /** Counts the rules that reported something about one admission. `namespace` is empty for a cluster-scoped object. */
  rules(rules: Readonly<Record<keyof typeof BY_RULE, readonly string[]>>, namespace: string): void;
  /** Measures one phase of an admission. */
  phase(phase: string, durationMs: number): void;
  /** Counts a write of a Kubernetes event, or an event that had no room in the queue. */
  readonly event: (result: 'written' | 'failed' | 'dropped') => void;
  /** Counts an answered request to `/v1/check`, where a CI job has a set of objects evaluated. */
  check(verdict: AdmissionSample['verdict'] | 'pending'): void;
  /** Counts a failure or a refused request by its error code. */
  failure(code: string): void;
  append(result: 'appended' | 'failed'): void;
  /** Counts an allowed heartbeat: an update that only shows that a component is alive, such as a renewed Lease. It leaves no record. */
  heartbeat(): void;
  /** Counts a refresh of the policies. After a failed one the last good policies remain in use. */
  refresh(result: 'loaded' | 'failed'): void;
  inFlight(count: number): void;
  ready(ready: boolean): void;
  /** The metrics in the text format of Prometheus. */
  text(): Promise<string>;
  readonly contentType: string;
}

const DURATION_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** Most phases take less than a millisecond. */
const PHASE_SECONDS = [0.0001, 0.00025, 0.0005, ...DURATION_SECONDS];
const BY_RULE = {
  denied: ['countersign_denials_total', 'Admissions that this rule denied.'],
  wouldDeny: [
    'countersign_would_deny_total',
    'Admissions that this rule would deny if it were fully enforced.',
  ],
  existing: [
    'countersign_existing_total',
    'Admissions in which a finding of this rule passed because it existed before.',
  ],
} as const;

/**
 * Registers all metrics of one server, and returns the functions that update and print them.
 * @param growth the size of the ledger as it was measured last
 * @param gauges the gauges that other parts of the server publish
 */
export function openMetrics(
  growth: () => LedgerGrowth | undefined = () => undefined,
  gauges = openGauges(),
): Metrics {
  const registry = new Registry();
  const registers = [registry];
  const { decisions, checks, appends, heartbeats, errors, refreshes, events } = openCounters(registers);
  const durations = new Histogram({
    name: 'countersign_admission_duration_seconds',
    help: 'From the first byte of an admission to its answer.',
    labelNames: ['verdict'],
    buckets: DURATION_SECONDS,
    registers,
  });
  const phases = new Histogram({
    name: 'countersign_admission_phase_seconds',
    help: 'Time that admissions spend in each phase.',
    labelNames: ['phase'],
    buckets: PHASE_SECONDS,
    registers,
  });
  const denied = byRule(BY_RULE.denied, registers);
  const wouldDeny = byRule(BY_RULE.wouldDeny, registers);
  const existing = byRule(BY_RULE.existing, registers);
  let inFlight = 0;
  new Gauge({
    name: 'countersign_admissions_in_flight',
    help: 'Admissions read and not yet answered.',
    registers,
    collect() {
      this.set(inFlight);
    },
  });
  openSizes(registers, growth);
  openPublished(registers, gauges);
  const ready = new Gauge({
    name: 'countersign_ready',
    help: '1 while /readyz succeeds.',
    registers,
  });
  return {
    admission({ verdict, operation, kind, durationMs }) {
      decisions({ verdict, operation, kind });
      durations.observe({ verdict }, durationMs / 1000);
    },
    rules(rules, namespace) {
      denied.add(rules.denied, namespace);
      wouldDeny.add(rules.wouldDeny, namespace);
      existing.add(rules.existing, namespace);
    },
    phase: (phase, durationMs) => phases.observe({ phase }, durationMs / 1000),
    event: (result) => events({ result }),
    check: (verdict) => checks({ verdict }),
    failure: (code) => errors({ code }),
    append: (result) => appends({ result }),
    heartbeat: () => heartbeats({}),
    refresh: (result) => refreshes({ result }),
    inFlight: (count) => {
      inFlight = count;
    },
    ready: (is) => ready.set(is ? 1 : 0),
    text: () => registry.metrics(),
    contentType: registry.contentType,
  };
}

function byRule([name, help]: readonly [string, string], registers: Registry[]): RuleCounts {
  const counts = openRuleCounts();
  new Counter({
    name,
    help,
    labelNames: ['rule', 'namespace'],
    registers,
    collect() {
      this.reset();
      for (const { labels, value } of counts.read()) this.inc(labels, value);
    },
  });
  return counts;
}

/** Registers each gauge of gauges.ts. At each scrape it reads their series, each of which is the label values followed by the number. */
function openPublished(registers: Registry[], gauges: Gauges): void {
  for (const [name, [help, ...labelNames]] of Object.entries(GAUGES))
    new Gauge<string>({
      name: `countersign_${name}`,
      help,
      labelNames,
      registers,
      collect() {
        this.reset();
        // `reset` sets a gauge without labels to 0. Removing that series leaves an unknown value out.
        this.remove({});
        for (const series of gauges.read(name))
          this.labels(...series.slice(0, -1).map(String)).set(Number(series.at(-1)));
      },
    });
}

/** Gauges of the ledger. A value that is not known is left out, because 0 would mean something else. */
function openSizes(registers: Registry[], growth: () => LedgerGrowth | undefined): void {
  const gauge = (name: string, help: string, of: (growth: LedgerGrowth) => number | undefined): void => {
    new Gauge({
      name: `countersign_ledger_${name}`,
      help,
      registers,
      collect() {
        const measured = growth();
        const value = measured === undefined ? undefined : of(measured);
        if (value === undefined || Number.isNaN(value)) this.remove();
        else this.set(value);
      },
    });
  };
  gauge('records', 'Records in the ledger.', ({ records }) => records);
  gauge('bytes', 'Size of the state folder, or of the tables in PostgreSQL.', ({ bytes }) => bytes);
  gauge('free_bytes', 'Free space on the disk of the state folder.', ({ freeBytes }) => freeBytes);
  gauge('growth_bytes_per_day', 'Growth by the records of the last week.', ({ bytesPerDay }) => bytesPerDay);
  gauge('full_timestamp_seconds', 'When the disk will be full at this rate.', ({ fullAt }) =>
    fullAt === undefined ? undefined : fullAt / 1000,
  );
}

const openCounters = (registers: Registry[]) => ({
  decisions: tallied({
    name: 'countersign_decisions_total',
    help: 'Admissions answered, by verdict, operation and class of kind.',
    labelNames: ['verdict', 'operation', 'kind'],
    registers,
  }),
  checks: tallied({
    name: 'countersign_checks_total',
    help: 'Sets of objects checked for jobs and answered, by verdict.',
    labelNames: ['verdict'],
    registers,
  }),
  appends: tallied({
    name: 'countersign_ledger_appends_total',
    help: 'Records signed and appended to the ledger, by result.',
    labelNames: ['result'],
    registers,
  }),
  heartbeats: tallied({
    name: 'countersign_heartbeats_total',
    help: 'Heartbeats that were allowed without a record, because no rule had anything to say about them.',
    labelNames: [],
    registers,
  }),
  errors: tallied({
    name: 'countersign_errors_total',
    help: 'Requests without a Decision, by error code.',
    labelNames: ['code'],
    registers,
  }),
  events: tallied({
    name: 'countersign_events_total',
    help: 'Writes of Kubernetes events, by result.',
    labelNames: ['result'],
    registers,
  }),
  refreshes: tallied({
    name: 'countersign_policy_refreshes_total',
    help: 'Loads of the policies while the server runs, by result. After a failed one the last good policies remain in use.',
    labelNames: ['result'],
    registers,
  }),
});

/**
 * A counter that collects its counts here and passes them to the metrics library only when metrics are read. The library joins the labels
 * at each call, which would take longer than all other counting for an admission.
 */
function tallied<Label extends string>(
  configuration: CounterConfiguration<Label>,
): (labels: Readonly<Record<Label, string>>) => void {
  const tallies = new Map<string, { readonly labels: Readonly<Record<Label, string>>; count: number }>();
  new Counter({
    ...configuration,
    collect() {
      for (const tally of tallies.values()) {
        this.inc(tally.labels, tally.count);
        tally.count = 0;
      }
    },
  });
  return (labels) => {
    const key = Object.values(labels).join(' ');
    const tally = tallies.get(key);
    if (tally === undefined) tallies.set(key, { labels, count: 1 });
    else tally.count += 1;
  };
}

const CLASS_OF_GROUP: Readonly<Record<string, KindClass>> = {
  apps: 'workload',
  batch: 'workload',
  'rbac.authorization.k8s.io': 'rbac',
  'networking.k8s.io': 'network',
};
const CLASS_OF_CORE_KIND: Readonly<Record<string, KindClass>> = {
  Pod: 'workload',
  PodTemplate: 'workload',
  ReplicationController: 'workload',
  Service: 'network',
  ConfigMap: 'configuration',
  Secret: 'configuration',
  ServiceAccount: 'configuration',
};

/** The class of the kind that a request names. */
export function kindClass(request: {
  readonly operation: string;
  readonly group: string;
  readonly kind: string;
}): KindClass {
  if (request.operation === 'CONNECT') return 'connect';
  const table = request.group === '' ? CLASS_OF_CORE_KIND : CLASS_OF_GROUP;
  const key = request.group === '' ? request.kind : request.group;
  return Object.hasOwn(table, key) ? (table[key] ?? 'other') : 'other';
}
