# SPDX-License-Identifier: BSD-2-Clause
# Alerts. doc/monitoring.md says what to do for each. The scrape jobs are called jsl-peer and
# jsl-gateway:
#
#   - job_name: jsl-peer
#     authorization: {credentials_file: /etc/prometheus/jsl-token}
#     static_configs:
#       - targets: ["10.0.0.1:8013", "10.0.0.2:8013", "10.0.0.3:8013"]
groups:
  - name: jsl
    rules:
      - alert: JslNoLeader
        expr: max(jsl_ready{job="jsl-gateway"}) == 0 or absent(jsl_ready{job="jsl-gateway"})
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: There is no leader with a worker, or no gateway. New programs do not run.
      - alert: JslGatewayAway
        expr: up{job="jsl-gateway"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be reached."
      - alert: JslQuorumIsThin
        expr: >-
          max(jsl_voters_sound) <= floor(max(jsl_voters) / 2) + 1
          and max(jsl_voters_sound) < max(jsl_voters)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster stops if one more voter fails.
      - alert: JslStoreDown
        expr: max by (code) (jsl_health_problems{code=~"journal_shut|journal_stalled"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The store takes no writes: {{ $labels.code }}. Run jsl-client health."
      - alert: JslDataAtRisk
        expr: max by (code) (jsl_health_problems{code=~"other_history|disk_failed|disk_full"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A voter stores nothing for this cluster: {{ $labels.code }}. Run jsl-client health."
      - alert: JslVoterDown
        expr: max by (code) (jsl_health_problems{code="voter_down"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A voter is missing: {{ $labels.code }}. Run jsl-client health."
      - alert: JslVoterNotCurrent
        expr: max by (code) (jsl_health_problems{code=~"voter_restored|voter_waiting|voter_lacking|voter_behind"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A voter has not caught up: {{ $labels.code }}. Run jsl-client health."
      - alert: JslDegraded
        expr: max by (code) (jsl_health_problems{code=~"damage_kept|may_bootstrap|timing_stretched"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cluster needs an operator: {{ $labels.code }}. Run jsl-client health."
      - alert: JslPeerAway
        expr: up{job="jsl-peer"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be reached."
      - alert: JslLeadersChange
        expr: increase(jsl_elections_total[10m]) > 6
        labels: {severity: warning}
        annotations:
          summary: "The leader changes often, as seen by {{ $labels.instance }}."
      - alert: JslTwoLead
        expr: sum(jsl_leading{job="jsl-peer"}) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Two nodes report that they lead. Keep their verbose logs.
      - alert: JslQueueGrows
        expr: max(jsl_queue_waiting) > 20 * max(jsl_queue_slots)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Programs arrive faster than the workers run them.
      - alert: JslQueueFull
        expr: increase(jsl_gateway_full_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Programs sent to {{ $labels.instance }} are refused: its queue or that of the leader is full."
      - alert: JslAnswersFail
        expr: sum by (status) (increase(jsl_gateway_verdicts_total{status=~"internal|no_sandbox|expired"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Programs fail because of the cluster, with status {{ $labels.status }}."
      - alert: JslNoWorkerFit
        expr: max(jsl_runner_fit) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: No worker can start JVMs. All programs are answered with 503.
      - alert: JslWorkerUnfit
        expr: jsl_runner_fit == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot start JVMs. Its log has the reason."
      - alert: JslStartsFail
        expr: increase(jsl_runner_starts_failed_total[5m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} often fails to start a JVM."
      - alert: JslWorkersDie
        expr: increase(jsl_jobs_requeued_total[15m]) > 10
        labels: {severity: warning}
        annotations:
          summary: Workers fail often, and their programs start again on other workers.
      - alert: JslProgramKillsWorkers
        expr: increase(jsl_jobs_quarantined_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A program made several workers fail. It will not run again.
      - alert: JslStoreFull
        expr: increase(jsl_store_refused_full_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The store refuses new jobs, functions or keys.
      - alert: JslJobsEvicted
        expr: increase(jsl_store_evicted_total[1h]) > 0
        labels: {severity: info}
        annotations:
          summary: Ended jobs are deleted before their keep_ms.
      - alert: JslStoreBacklog
        expr: max(jsl_store_unfinished) > 200 * max(jsl_queue_slots)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Many stored jobs wait for a slot.
      - alert: JslStrangers
        expr: >-
          sum by (cause) (increase(jsl_datagrams_refused_total{cause=~"secret|clear|sealed|cluster|config|forged|replayed|impostor|duplicate"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Datagrams are refused, cause: {{ $labels.cause }}."
      - alert: JslLogLost
        expr: increase(jsl_log_lines_lost_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its log."
      - alert: JslGatewayNearlyFull
        expr: jsl_http_connections{job="jsl-gateway"} > 900
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its limit of connections."
      - alert: JslSlowStarts
        expr: rate(jsl_runner_pool_misses_total[10m]) > rate(jsl_runner_pool_hits_total[10m])
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "Programs on {{ $labels.instance }} wait for JVMs to start."
