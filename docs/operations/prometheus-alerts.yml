# Alerting rules for Swim Orchestrator. List this file under rule_files in prometheus.yml, and give each cluster its own job_name.
# docs/operations/monitoring.md links each alert to its remedy.
groups:
  - name: swim-work
    rules:
      - alert: SwimRunsStuck
        expr: sum by (job, reason) (swim_runs_stuck) > 0
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $value }} runs are stuck, with the reason {{ $labels.reason }}." }

      - alert: SwimJobsOverdue
        expr: max by (job, pool) (swim_oldest_due_seconds) > 900
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "A job of the pool {{ $labels.pool }} has been due for {{ $value | humanizeDuration }}." }

      - alert: SwimTasksUnserved
        expr: sum by (job) (swim_tasks_unserved) > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} tasks have had no worker for five minutes." }

      - alert: SwimMethodsBlocked
        expr: sum by (job) (swim_methods_blocked) > 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} runs of workflow methods are blocked." }

      - alert: SwimApprovalsWaiting
        expr: sum by (job) (swim_runs_needing_attention{concern="approval"}) > 0
        for: 1d
        labels: { severity: info }
        annotations: { summary: "{{ $value }} runs need approval, and that count hasn't been 0 for a day." }

      # Sporadic rejections are enough, but a single one isn't.
      - alert: SwimWorkRejected
        expr: max_over_time(swim_rejecting_work[3m]) == 1
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} keeps rejecting new work." }

      - alert: SwimCompensationFailed
        expr: increase(swim_undos_total{result="Failed"}[1h]) > 0
        labels: { severity: critical }
        annotations: { summary: "A compensation has failed on {{ $labels.instance }}." }

      - alert: SwimPoolPaused
        expr: max by (job) (swim_paused_pools) > 0
        for: 4h
        labels: { severity: warning }
        annotations: { summary: "{{ $value }} pools or handlers are still paused or throttled." }

  - name: swim-cluster
    rules:
      - alert: SwimNodeNotReady
        expr: swim_ready == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} isn't ready." }

      - alert: SwimMemberDown
        expr: max by (job) (swim_members{state="Dead"}) > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $value }} members are down." }

      - alert: SwimQuorumMissing
        expr: swim_held_decisions > 0
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} decisions on {{ $labels.instance }} are waiting for a quorum." }

      - alert: SwimLinkBroken
        expr: swim_broken_links > 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} can't call {{ $value }} members." }

      - alert: SwimDecidedWithoutQuorum
        expr: increase(swim_decided_alone_total[1h]) + increase(swim_keys_unconfirmed_total[1h]) > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has decided without a quorum." }

      - alert: SwimClockWrong
        expr: swim_clock_off_seconds != 0
        labels: { severity: critical }
        annotations: { summary: "The clock of {{ $labels.instance }} is off by {{ $value }} seconds." }

      - alert: SwimNodeHanging
        expr: swim_stalled + swim_offenders > 0
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} is hanging, or has quarantined work." }

  - name: swim-storage
    rules:
      - alert: SwimMemoryNearlyFull
        expr: swim_memory_held_bytes / swim_memory_limit_bytes > 0.4
        labels: { severity: warning }
        annotations: { summary: "Workflows use {{ $value | humanizePercentage }} of the memory of {{ $labels.instance }}." }

      - alert: SwimDiskFull
        expr: swim_disk_full == 1
        labels: { severity: critical }
        annotations: { summary: "The disk of {{ $labels.instance }} is full." }

      - alert: SwimDiskFilling
        expr: swim_disk_short == 1 or (swim_disk_lasts_seconds >= 0 and swim_disk_lasts_seconds < 3 * 86400)
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} is short of disk space, or will be within three days." }

      # The threshold is twice the Grace setting.
      - alert: SwimDeletionStalled
        expr: swim_floor_lag_seconds > 2 * 86400
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} isn't deleting expired jobs." }

      - alert: SwimDataCorrupt
        expr: swim_damaged_buckets_total + swim_log_damage_total + swim_history_damaged_files_total > 0
        labels: { severity: critical }
        annotations: { summary: "Data on the disk of {{ $labels.instance }} is corrupt." }
