# Alerts for Prometheus. The chart puts them into a PrometheusRule. Without the operator, list this file under rule_files.
groups:
  - name: countersign
    rules:
      - alert: CountersignDown
        expr: absent(countersign_ready{job="countersign"} == 1)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No replica of the webhook is ready, so the cluster refuses changes.
          description: Read the events and logs of its pods. To switch the webhook off, follow docs/operate/recovery.md#everything-is-denied.
      - alert: CountersignUnreachable
        expr: sum(rate(apiserver_admission_webhook_rejection_count{name=~".*admit.countersign.dev", error_type="calling_webhook_error"}[5m])) > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: The API server cannot call the webhook, so it refuses changes.
          description: Check the firewall and the NetworkPolicy between the API server and port 8443 of the pods.
      - alert: CountersignCannotRecord
        expr: max by (namespace) (countersign_can_record{job="countersign"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No replica can store records, so the webhook refuses every change.
          description: Restore the database, or free the disk. The metric countersign_trouble names the part that fails.
      - alert: CountersignNotRegistered
        expr: max by (namespace) (countersign_registration_ok{job="countersign"}) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The webhook configuration is missing or out of date, so changes may pass without a decision.
          description: If somebody switched the webhook off or deleted its configuration, follow docs/operate/recovery.md#everything-is-denied. Otherwise read the event "registration" in the log.
      - alert: CountersignCoverageGap
        expr: max by (namespace) (countersign_coverage_gap_open{job="countersign"}) == 1 or time() - max by (namespace) (countersign_coverage_gap_timestamp_seconds{job="countersign"}) < 3600
        labels: {severity: critical}
        annotations:
          summary: Changes could reach a protected environment without a decision or without a record, now or within the last hour.
          description: Run "countersign records list --type coverage-gap", and compare the times with the audit log of the cluster.
      - alert: CountersignProjectNotLoaded
        expr: countersign_project_load_failed{job="countersign"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.pod }} cannot load its newest Project, so a namespace that only this Project protects is open."
          description: Run "countersign status --server", or read the event "policies" in the log. Correct the Project or its policies.
      - alert: CountersignInventoryUnusable
        expr: countersign_inventory_usable{job="countersign"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.pod }} has no current inventory, so rules that read it refuse every request."
          description: Check that the server may list and watch each kind of the inventory.
      - alert: CountersignReplicaNotReady
        expr: countersign_ready{job="countersign"} == 0 or up{job="countersign"} == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} is not ready, or Prometheus cannot read its metrics."
          description: Read the events and the log of the pod. /readyz names the reason.
      - alert: CountersignTrouble
        expr: countersign_trouble{job="countersign"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The part {{ $labels.part }} of {{ $labels.pod }} fails."
          description: Read the events of the pod. Usually its disk is full, or it cannot reach the database.
      - alert: CountersignErrors
        expr: sum by (namespace, code) (rate(countersign_errors_total{job="countersign", code!="CLAIMS_PENDING"}[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The webhook keeps refusing requests with the error {{ $labels.code }}."
          description: docs/reference/errors.md says what to do for each code.
      - alert: CountersignSlow
        expr: histogram_quantile(0.99, sum by (namespace, le) (rate(countersign_admission_duration_seconds_bucket{job="countersign"}[5m]))) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: More than one admission in a hundred takes longer than a second.
          description: The metric countersign_admission_phase_seconds shows where the time goes. For the phase "queue", add replicas.
      - alert: CountersignPoliciesRefused
        expr: increase(countersign_policy_refreshes_total{job="countersign", result="failed"}[10m]) > 0 unless ignoring (result) increase(countersign_policy_refreshes_total{job="countersign", result="loaded"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} cannot load its policies. It uses the last good ones, but only until it restarts."
          description: Read the event "failure" in the log, and correct the Project, the policy or the bundle.
      - alert: CountersignCertificateExpires
        expr: countersign_certificate_expiry_timestamp_seconds{job="countersign"} - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.pod }} expires within 14 days."
          description: The server should have renewed the certificate. Read the event "certificate" in the log.
      - alert: CountersignDiskFillsUp
        expr: countersign_ledger_full_timestamp_seconds{job="countersign"} - time() < 14 * 86400 or countersign_ledger_free_bytes{job="countersign"} < 256 * 1024 * 1024
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The volume of {{ $labels.pod }} is nearly full, or will be within 14 days."
          description: A replica with a full volume refuses every change. Enlarge the volume, archive old records, or prune old inputs.
      - alert: CountersignLedgerLags
        expr: countersign_ledger_lag_seconds{job="countersign", stage!="index"} > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Records of {{ $labels.pod }} have waited more than 15 minutes in the stage {{ $labels.stage }}."
          description: Check the database for the stages "spool" and "memory", and the destinations of checkpoints for the stage "publishing".
      - alert: CountersignWatchStale
        expr: countersign_watch_age_seconds{job="countersign"} > 180
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The watch {{ $labels.watch }} of {{ $labels.pod }} is out of date."
          description: Check that the pod reaches the API server and has the rights of the chart.
      - alert: CountersignSourceStale
        expr: countersign_record_source_age_seconds{job="countersign"} > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} cannot read the record source {{ $labels.source }}, so it misses revocations and starts no new set."
          description: Read the event "sources" in the log. Check the credentials of the registry and the NetworkPolicy.
      - alert: CountersignSetIncomplete
        expr: max by (namespace, environment) (countersign_incomplete_sets{job="countersign"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "An approved set in {{ $labels.environment }} is only partly applied, or has left objects behind."
          description: Run "countersign records list --type applied". The statement names the missing and the extra objects.
      - alert: CountersignDrift
        expr: max by (namespace, environment, kind) (countersign_drift_objects{job="countersign"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Objects in {{ $labels.environment }} differ from what was approved ({{ $labels.kind }})."
          description: Run "countersign status". It names each object, its paths and who changed it. Undo the change, or have it approved.
      - alert: CountersignDriftUnknown
        expr: max by (namespace, environment) (countersign_unreadable_resources{job="countersign"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The server cannot read some objects of {{ $labels.environment }}, so it cannot confirm them or find their drift."
          description: Run "countersign doctor". It prints the missing rights.
      - alert: CountersignReceiverFailing
        expr: min by (namespace, receiver) (countersign_notify_up{job="countersign"}) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The notifications to {{ $labels.receiver }} do not arrive, and are given up after a day."
          description: Run "countersign status". Check the variable, the receiver and the NetworkPolicy.
      - alert: CountersignAuditStale
        expr: time() - max by (namespace) (countersign_audit_last_success_timestamp_seconds{job="countersign"}) > 3 * 300 or max by (namespace) (countersign_audit_complete{job="countersign"}) == 0 or max by (namespace) (countersign_audit_leader{job="countersign"}) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: No replica completes the audit, so its reports are out of date.
          description: Read the event "audit" in the logs.
