# Tests the manual's alerting rules: promtool test rules alerts.test.yml
# Each test lists every alert that has fired at any time. No alert may fire for the job "good".
rule_files: [../../../docs/operations/prometheus-alerts.yml]

tests:
  - name: Runs stay stuck, even if they move to another node
    interval: 1m
    input_series:
      - { series: 'swim_runs_stuck{job="bad", instance="a", reason="keeps_failing"}', values: 20000x3 0x56 }
      - { series: 'swim_runs_stuck{job="bad", instance="b", reason="keeps_failing"}', values: 0x3 20000x3 0x52 }
      - { series: 'swim_runs_stuck{job="good", instance="a", reason="keeps_failing"}', values: 1x3 0x56 }
      - { series: 'swim_runs_stuck{job="good", instance="a", reason="no_progress"}', values: 0x60 }
    promql_expr_test:
      - expr: &fired group by (alertname, job) (max_over_time(ALERTS{alertstate="firing"}[2d]))
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimRunsStuck", job="bad"}', value: 1 }

  - name: A job is overdue. The ages on several nodes don't add up
    interval: 1m
    input_series:
      - { series: 'swim_oldest_due_seconds{job="bad", instance="a", pool="mail"}', values: 0+60x60 }
      - { series: 'swim_oldest_due_seconds{job="bad", instance="b", pool="mail"}', values: 0x60 }
      - { series: 'swim_oldest_due_seconds{job="good", instance="a", pool="mail"}', values: 600x60 }
      - { series: 'swim_oldest_due_seconds{job="good", instance="b", pool="mail"}', values: 600x9 3600 600x49 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimJobsOverdue", job="bad"}', value: 1 }

  - name: Tasks have no worker
    interval: 1m
    input_series:
      - { series: 'swim_tasks_unserved{job="bad"}', values: 0 3x59 }
      - { series: 'swim_tasks_unserved{job="good"}', values: 0 3 0x58 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimTasksUnserved", job="bad"}', value: 1 }

  - name: Workflow methods are blocked
    interval: 1m
    input_series:
      - { series: 'swim_methods_blocked{job="bad"}', values: 0 1x59 }
      - { series: 'swim_methods_blocked{job="good"}', values: 0 1 1 0x57 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimMethodsBlocked", job="bad"}', value: 1 }

  - name: Approvals wait for a day
    interval: 1m
    input_series:
      - { series: 'swim_runs_needing_attention{job="bad", concern="approval"}', values: 2x1500 }
      - { series: 'swim_runs_needing_attention{job="good", concern="approval"}', values: 2x700 0 2x798 }
      - { series: 'swim_runs_needing_attention{job="good", concern="stuck"}', values: 2x1500 }
    promql_expr_test:
      - expr: *fired
        eval_time: 25h
        exp_samples:
          - { labels: '{alertname="SwimApprovalsWaiting", job="bad"}', value: 1 }

  - name: New work is rejected continuously or sporadically, and not just once
    interval: 1m
    input_series:
      - { series: 'swim_rejecting_work{job="bad"}', values: 0 1x59 }
      - { series: 'swim_rejecting_work{job="sporadic"}', values: 0 1 0 1 0 1 0 1 0x52 }
      - { series: 'swim_rejecting_work{job="good"}', values: 0 1 0x58 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimWorkRejected", job="bad"}', value: 1 }
          - { labels: '{alertname="SwimWorkRejected", job="sporadic"}', value: 1 }

  - name: A compensation fails
    interval: 1m
    input_series:
      - { series: 'swim_undos_total{job="bad", result="Failed"}', values: 0 1x59 }
      - { series: 'swim_undos_total{job="good", result="Failed"}', values: 0x60 }
      - { series: 'swim_undos_total{job="good", result="Succeeded"}', values: 0+1x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimCompensationFailed", job="bad"}', value: 1 }

  - name: A pool stays paused
    interval: 1m
    input_series:
      - { series: 'swim_paused_pools{job="bad"}', values: 1x300 }
      - { series: 'swim_paused_pools{job="good"}', values: 1x120 0x179 }
    promql_expr_test:
      - expr: *fired
        eval_time: 5h
        exp_samples:
          - { labels: '{alertname="SwimPoolPaused", job="bad"}', value: 1 }

  - name: A node isn't ready
    interval: 1m
    input_series:
      - { series: 'swim_ready{job="bad"}', values: 1 0x59 }
      - { series: 'swim_ready{job="good"}', values: 0 1x59 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimNodeNotReady", job="bad"}', value: 1 }

  - name: A member is down
    interval: 1m
    input_series:
      - { series: 'swim_members{job="bad", state="Dead"}', values: 0 1x59 }
      - { series: 'swim_members{job="good", state="Dead"}', values: 0x60 }
      - { series: 'swim_members{job="good", state="Alive"}', values: 3x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimMemberDown", job="bad"}', value: 1 }

  - name: Decisions wait for a quorum
    interval: 1m
    input_series:
      - { series: 'swim_held_decisions{job="bad"}', values: 1x60 }
      - { series: 'swim_held_decisions{job="good"}', values: 1x3 0x56 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimQuorumMissing", job="bad"}', value: 1 }

  - name: A link is broken
    interval: 1m
    input_series:
      - { series: 'swim_broken_links{job="bad"}', values: 1x60 }
      - { series: 'swim_broken_links{job="good"}', values: 1 0x59 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimLinkBroken", job="bad"}', value: 1 }

  - name: A node decides without a quorum
    interval: 1m
    input_series:
      - { series: 'swim_decided_alone_total{job="alone"}', values: 0 1x59 }
      - { series: 'swim_keys_unconfirmed_total{job="alone"}', values: 0x60 }
      - { series: 'swim_decided_alone_total{job="key"}', values: 0x60 }
      - { series: 'swim_keys_unconfirmed_total{job="key"}', values: 0 1x59 }
      - { series: 'swim_decided_alone_total{job="good"}', values: 1x60 }
      - { series: 'swim_keys_unconfirmed_total{job="good"}', values: 0x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimDecidedWithoutQuorum", job="alone"}', value: 1 }
          - { labels: '{alertname="SwimDecidedWithoutQuorum", job="key"}', value: 1 }

  - name: A clock is wrong
    interval: 1m
    input_series:
      - { series: 'swim_clock_off_seconds{job="bad"}', values: 0 -30x59 }
      - { series: 'swim_clock_off_seconds{job="good"}', values: 0x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimClockWrong", job="bad"}', value: 1 }

  - name: A node hangs
    interval: 1m
    input_series:
      - { series: 'swim_stalled{job="hanging"}', values: 0 1x59 }
      - { series: 'swim_offenders{job="hanging"}', values: 0x60 }
      - { series: 'swim_stalled{job="quarantine"}', values: 0x60 }
      - { series: 'swim_offenders{job="quarantine"}', values: 0 1x59 }
      - { series: 'swim_stalled{job="good"}', values: 0x60 }
      - { series: 'swim_offenders{job="good"}', values: 0x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimNodeHanging", job="hanging"}', value: 1 }
          - { labels: '{alertname="SwimNodeHanging", job="quarantine"}', value: 1 }

  - name: Memory is nearly full
    interval: 1m
    input_series:
      - { series: 'swim_memory_held_bytes{job="bad"}', values: 45x60 }
      - { series: 'swim_memory_limit_bytes{job="bad"}', values: 100x60 }
      - { series: 'swim_memory_held_bytes{job="good"}', values: 35x60 }
      - { series: 'swim_memory_limit_bytes{job="good"}', values: 100x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimMemoryNearlyFull", job="bad"}', value: 1 }

  - name: The disk is full
    interval: 1m
    input_series:
      - { series: 'swim_disk_full{job="bad"}', values: 0 1x59 }
      - { series: 'swim_disk_full{job="good"}', values: 0x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimDiskFull", job="bad"}', value: 1 }

  - name: The disk is filling
    interval: 1m
    input_series:
      - { series: 'swim_disk_short{job="short"}', values: 0 1x59 }
      - { series: 'swim_disk_lasts_seconds{job="short"}', values: -1x60 }
      - { series: 'swim_disk_short{job="growing"}', values: 0x60 }
      - { series: 'swim_disk_lasts_seconds{job="growing"}', values: 86400x60 }
      - { series: 'swim_disk_short{job="good"}', values: 0x60 }
      - { series: 'swim_disk_lasts_seconds{job="good"}', values: -1x30 864000x29 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimDiskFilling", job="short"}', value: 1 }
          - { labels: '{alertname="SwimDiskFilling", job="growing"}', value: 1 }

  - name: Expired jobs aren't deleted
    interval: 1m
    input_series:
      - { series: 'swim_floor_lag_seconds{job="bad"}', values: 180000x60 }
      - { series: 'swim_floor_lag_seconds{job="good"}', values: 86400x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimDeletionStalled", job="bad"}', value: 1 }

  - name: Data is corrupt
    interval: 1m
    input_series:
      - { series: 'swim_damaged_buckets_total{job="bad"}', values: 0x60 }
      - { series: 'swim_log_damage_total{job="bad"}', values: 0 1x59 }
      - { series: 'swim_history_damaged_files_total{job="bad"}', values: 0x60 }
      - { series: 'swim_damaged_buckets_total{job="good"}', values: 0x60 }
      - { series: 'swim_log_damage_total{job="good"}', values: 0x60 }
      - { series: 'swim_history_damaged_files_total{job="good"}', values: 0x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="SwimDataCorrupt", job="bad"}', value: 1 }
