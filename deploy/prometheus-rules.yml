# SPDX-License-Identifier: BSD-2-Clause
# Alerts and their remedies. The scrape jobs must be called jsl-peer and jsl-gateway:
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
          description: Run jsl-client health, and see doc/operations/recovery.md.
      - alert: JslGatewayAway
        expr: up{job="jsl-gateway"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be reached."
          description: Check its log and its machine.
      - alert: JslQuorumIsThin
        expr: >-
          max(jsl_voters_sound) <= floor(max(jsl_voters) / 2) + 1
          and max(jsl_voters_sound) < max(jsl_voters)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster stops if one more voter fails.
          description: Bring back the voters that jsl-client health names.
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
      - alert: JslFilesLost
        expr: max by (code) (jsl_health_problems{code="files_lost"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No live voter has some files: {{ $labels.code }}. Run jsl-client health."
      - alert: JslFilesAtRisk
        expr: max by (code) (jsl_health_problems{code=~"files_incomplete|files_no_room"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A voter lacks files, or room for them: {{ $labels.code }}. Run jsl-client health."
      - alert: JslWorkerDisk
        expr: max by (code) (jsl_health_problems{code="worker_disk"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of a worker is full or failing. Run jsl-client health."
      - alert: JslFilesDamaged
        expr: increase(jsl_files_damaged_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found damaged files. Check its disk."
      - alert: JslFilesFull
        expr: max(jsl_files_bytes / jsl_files_max_bytes) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The stored files fill 90 % of files-mb.
          description: Delete functions and jobs that name large files, or raise files-mb.
      - alert: JslVoterDown
        expr: max by (code) (jsl_health_problems{code="voter_down"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A voter is missing: {{ $labels.code }}. Run jsl-client health."
      - alert: JslMachineDown
        expr: max by (code) (jsl_health_problems{code="machine_down"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A machine is down. Run jsl-client health."
      - alert: JslDiskUnavailable
        expr: max by (code) (jsl_health_problems{code="disk_unavailable"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A replicated disk does not serve, so its functions are down. Run jsl-client disks."
      - alert: JslDiskAtRisk
        expr: max by (code) (jsl_health_problems{code="disk_at_risk"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A replicated disk has no standby, or cannot grow. Run jsl-client disks."
      - alert: JslVoterNotCurrent
        expr: max by (code) (jsl_health_problems{code=~"voter_restored|voter_waiting|voter_lacking|voter_behind"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A voter has not caught up: {{ $labels.code }}. Run jsl-client health."
      - alert: JslDegraded
        expr: max by (code) (jsl_health_problems{code=~"damage_kept|may_bootstrap|timing_stretched|settings_differ"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cluster needs an operator: {{ $labels.code }}. Run jsl-client health."
      - alert: JslFunctionCannotStart
        expr: max by (code, function) (jsl_function_problems{code="function_cannot_start"}) > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "The function {{ $labels.function }} cannot start."
          description: "Read jsl-client logs {{ $labels.function }}. Correct its variables, or roll back."
      - alert: JslFunctionBelowMinimum
        expr: max by (code, function) (jsl_function_problems{code="function_below_minimum"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The function {{ $labels.function }} has fewer instances than its minimum."
          description: "jsl-client functions {{ $labels.function }} prints the cause and the remedy."
      - alert: JslFunctionUnhealthy
        expr: max by (code, function) (jsl_function_problems{code="function_unhealthy"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The health path of the function {{ $labels.function }} fails."
          description: "Check the services that it uses, and read jsl-client logs {{ $labels.function }}."
      - alert: JslFunctionOverloaded
        expr: max by (code, function) (jsl_function_problems{code=~"function_refusing_calls|function_losing_calls|function_blocked"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The function {{ $labels.function }} cannot serve all its calls: {{ $labels.code }}."
          description: "jsl-client functions {{ $labels.function }} prints the cause and the remedy."
      - alert: JslFunctionCrashes
        expr: max by (code, function) (jsl_function_problems{code=~"function_crashing|function_out_of_memory"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The function {{ $labels.function }} fails repeatedly: {{ $labels.code }}."
          description: "jsl-client functions {{ $labels.function }} prints the cause and the remedy."
      - alert: JslFunctionEvicted
        expr: max by (code, function) (jsl_function_problems{code="function_evicted"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The function {{ $labels.function }} is evicted repeatedly."
          description: "jsl-client functions {{ $labels.function }} prints the cause and the remedy."
      - alert: JslVolumeNeedsAttention
        expr: max by (code, function) (jsl_function_problems{code=~"volume_full|volume_unavailable|volume_old_copy|snapshot_failing|snapshot_password"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The volume of {{ $labels.function }} needs attention: {{ $labels.code }}."
          description: "jsl-client functions {{ $labels.function }} prints the cause and the remedy."
      - alert: JslSnapshotOverdue
        expr: max by (function) (jsl_function_problems{code="snapshot_overdue"} or jsl_volume_snapshot_overdue) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The volume of {{ $labels.function }} has changes that no snapshot has."
          description: "jsl-client volume {{ $labels.function }} prints the last snapshot and the cause."
      - alert: JslScheduleFails
        expr: max by (code, function) (jsl_function_problems{code=~"schedule_failing|schedule_refused"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The schedule of {{ $labels.function }} does not succeed: {{ $labels.code }}."
          description: "jsl-client functions {{ $labels.function }} prints the cause and the remedy."
      - alert: JslPeerAway
        expr: up{job="jsl-peer"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be reached."
          description: Check its log and its machine.
      - alert: JslLeadersChange
        expr: increase(jsl_elections_total[10m]) > 6
        labels: {severity: warning}
        annotations:
          summary: "The leader changes often, as seen by {{ $labels.instance }}."
          description: A machine stalls or the network loses packets. Repair it, or raise lease-ms.
      - alert: JslTwoLead
        expr: sum(jsl_leading{job="jsl-peer"}) > 1
        for: 1m  # because scrapes are not simultaneous
        labels: {severity: critical}
        annotations:
          summary: Two nodes report that they lead. This must never happen. Keep their verbose logs.
      - alert: JslQueueGrows
        expr: max(jsl_queue_waiting) > 20 * max(jsl_queue_slots)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Programs arrive faster than the workers run them.
          description: Add slots, or find the client that floods.
      - alert: JslQueueFull
        expr: increase(jsl_gateway_full_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Programs sent to {{ $labels.instance }} are refused: its queue or that of the leader is full."
          description: Add slots, or find the client that floods.
      - alert: JslAnswersFail
        expr: sum by (status) (increase(jsl_gateway_verdicts_total{status=~"internal|no_sandbox|expired"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Programs fail because of the cluster, with status {{ $labels.status }}."
          description: >-
            no_sandbox: a worker is unfit. expired: too few slots, or no leader for
            queue-wait-ms. internal: read the answer.
      - alert: JslNoWorkerFit
        expr: max(jsl_runner_fit) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: No worker can start JVMs. All programs get 503 until you repair one.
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
          description: Its sandbox or one of its JDKs is broken, or a start takes over 30 s.
      - alert: JslWakesFail
        expr: increase(jsl_instance_ends_total{reason="wake_failed"}[1h]) > 2
        labels: {severity: warning}
        annotations:
          summary: "Sleeping instances on {{ $labels.instance }} often fail to wake."
          description: Their calls wait for a cold start. Read the functions' logs, and check the disk.
      - alert: JslWorkersDie
        expr: increase(jsl_jobs_requeued_total[15m]) > 10
        labels: {severity: warning}
        annotations:
          summary: Workers fail often, and their programs start again on other workers.
          description: The leader's summary log names the workers.
      - alert: JslProgramKillsWorkers
        expr: increase(jsl_jobs_quarantined_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A program made several workers fail. It will not run again.
          description: Its answer names the workers. Please report it.
      - alert: JslStoreFull
        expr: increase(jsl_store_refused_full_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The store refuses new jobs, functions or keys.
          description: >-
            Add slots, lower a key's quota "waiting", delete functions, or raise journal-mb.
            Check the voters' disks.
      - alert: JslJobsEvicted
        expr: increase(jsl_store_evicted_total[1h]) > 0
        labels: {severity: info}
        annotations:
          summary: Ended jobs are deleted before their keep_ms.
          description: Raise journal-mb, or lower keep-ms.
      - alert: JslStoreBacklog
        expr: max(jsl_store_unfinished) > 200 * max(jsl_queue_slots)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Many stored jobs wait for a slot.
          description: Add slots. jsl-client keys shows whose jobs wait; delayed jobs count too.
      - alert: JslStrangers
        expr: >-
          sum by (cause) (increase(jsl_datagrams_refused_total{cause=~"secret|clear|sealed|cluster|config|forged|replayed|impostor|duplicate"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Datagrams are refused, cause: {{ $labels.cause }}."
          description: doc/reference/monitoring.md explains the causes.
      - alert: JslLogLost
        expr: increase(jsl_log_lines_lost_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its log."
          description: Check its disk.
      - alert: JslGatewayNearlyFull
        expr: jsl_http_connections{job="jsl-gateway"} > 900
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its limit of connections."
          description: Raise "connections", or add a gateway.
      - alert: JslKeyAtItsBound
        expr: rate(jsl_gateway_over_bound_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A key is at its bound for {{ $labels.bound }} at {{ $labels.instance }}."
          description: The summary log names the key. Repair its client, or add a gateway.
      - alert: JslSlowStarts
        expr: rate(jsl_runner_pool_misses_total[10m]) > rate(jsl_runner_pool_hits_total[10m])
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "Programs on {{ $labels.instance }} wait for JVMs to start."
          description: Add CPU.
