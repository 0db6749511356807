// SPDX-License-Identifier: Apache-2.0
// The table of Prometheus gauges, and the registry through which each part of a server supplies their values. A new gauge is a row here and
// a row in docs/reference/metrics.md.

/** The help text and the labels of each gauge. Its name in `/metrics` begins with `countersign_`. */
export const GAUGES = {
  can_record: ['1 while this replica can store the records of its decisions.'],
  trouble: ['1 while this part of the replica fails.', 'part'],
  replicas: ['Replicas that report in the shared Lease, by what they report.', 'state'],
  certificate_expiry_timestamp_seconds: [
    'When the certificate of the server, or its CA, expires.',
    'certificate',
  ],
  policy_info: ['The policies in use. The value is always 1.', 'environment', 'policy', 'revision', 'digest'],
  policy_loaded_timestamp_seconds: ['When the policies were last loaded successfully.'],
  policy_changed_timestamp_seconds: ['When this replica began to use the current digests.'],
  project_load_failed: ['1 while the newest Project cannot be loaded, and an earlier one stays in use.'],
  ledger_lag_records: ['Records that have not reached this stage yet.', 'stage'],
  ledger_lag_seconds: ['How long the oldest of these records has waited.', 'stage'],
  registration_ok: ['1 while the webhook configuration is as the server wants it.'],
  coverage_gap_open: ['1 while the webhook configuration is missing, switched off or altered.'],
  coverage_gap_timestamp_seconds: ['When this replica last reported a coverage gap of this cause.', 'cause'],
  watch_age_seconds: ['Time since the API server last confirmed the objects of a watch.', 'watch'],
  record_source_age_seconds: ['Time since a record source was last read completely.', 'source'],
  record_source_up: ['1 if the last poll of a record source succeeded.', 'source'],
  record_source_blocking: [
    '1 while a record source has failed for so long that no new set starts.',
    'source',
  ],
  record_source_items: [
    'Entries of a record source: changes, statements, and ignored ones.',
    'source',
    'kind',
  ],
  drift_objects: [
    'Objects that differ from the sets in force: changed, missing or unapproved.',
    'environment',
    'kind',
  ],
  incomplete_sets: ['Sets in force whose last applied status is partial or extra.', 'environment'],
  cluster_connection: ['1 if a server with a protected environment can ask the API server.'],
  unreadable_resources: [
    'Each resource that the server cannot list and watch. The value is always 1.',
    ...(['environment', 'group', 'resource', 'namespace', 'why'] as const),
  ],
  audit_leader: ['1 on the replica that runs the audits.'],
  audit_last_success_timestamp_seconds: ['When the last complete audit ended.'],
  audit_duration_seconds: ['How long the last complete audit took.'],
  audit_objects: ['Objects that the last complete audit evaluated.'],
  audit_findings: ['Findings of the last complete audit, by result.', 'result'],
  audit_complete: ['1 if the last audit evaluated all objects and wrote all reports.'],
  audit_report_apis: ['Report APIs (OpenReports, PolicyReport) that the last audit found in the cluster.'],
  inventory_usable: ['1 while the inventory is complete and younger than its maxAge.'],
  inventory_age_seconds: ['Time since the API server last confirmed the objects of a kind.', 'kind'],
  inventory_objects: ['Objects in the inventory.', 'kind'],
  notify_up: ['0 while the messages to a receiver do not arrive.', 'receiver', 'to'],
  notify_queued_messages: ['Messages that a receiver has not accepted yet.', 'receiver', 'to'],
  notify_dropped_messages: ['Messages that were given up after a day.', 'receiver', 'to'],
} as const satisfies Record<string, readonly [help: string, ...labels: string[]]>;

export type GaugeName = keyof typeof GAUGES;

/** One time series of a gauge: the values of its labels in the order of `GAUGES`, then the number. */
export type Series = readonly [...labels: string[], value: number];

/** A number for a gauge without labels, or its series. Undefined leaves an unknown value out, because 0 would mean something else. */
export type GaugeValue = number | readonly Series[] | undefined;

/** The gauges of one server. */
export interface Gauges {
  /**
   * Publishes a gauge. `read` is called at each scrape and must not wait. Several parts may publish series of the same gauge.
   * @example gauges.publish('watch_age_seconds', () => [['pods', watch.ageMs() / 1000]])
   */
  publish(name: GaugeName, read: () => GaugeValue): void;
  /** The current series of a gauge. */
  read(name: string): readonly Series[];
}

export function openGauges(): Gauges {
  const sources = new Map<string, readonly (() => GaugeValue)[]>();
  return {
    publish: (name, read) => void sources.set(name, [...(sources.get(name) ?? []), read]),
    read: (name) => (sources.get(name) ?? []).flatMap((read) => seriesOf(read())),
  };
}

const seriesOf = (value: GaugeValue): readonly Series[] =>
  typeof value === 'number' ? [[value]] : (value ?? []);
