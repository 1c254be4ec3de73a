# promtool test rules deploy/prometheus/alerts.test.yml
# Each check lists all alerts that fire at that time. A series has one value a minute.
rule_files: [alerts.yml]
tests:
  - name: an election is no alert, but a minute without a leader is, and no member counts as cut off then
    interval: 1m
    input_series:
      - { series: 'up{job="understudy", instance="a"}', values: 1x20 }
      - { series: 'etcd_server_is_leader{job="understudy", instance="a"}', values: 1 0 1 1 0x16 }
      - { series: 'etcd_server_has_leader{job="understudy", instance="a"}', values: 1 0 1 1 0x16 }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyNoLeader", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: a cluster whose machines are all down has no leader
    interval: 1m
    input_series:
      - { series: 'up{job="understudy", instance="a"}', values: 0x10 }
    promql_expr_test:
      - eval_time: 6m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyNoLeader", alertstate="firing", severity="critical", job="understudy"}', value: 1 }
          - { labels: 'ALERTS{alertname="UnderstudyMachineDown", alertstate="firing", severity="warning", job="understudy", instance="a"}', value: 1 }

  - name: a cluster whose pods are all gone is missed, although another cluster has targets
    interval: 1m
    input_series:
      - { series: 'up{job="understudy", instance="a"}', values: 1 1 stale }
      - { series: 'etcd_server_is_leader{job="understudy", instance="a"}', values: 1 1 stale }
      - { series: 'up{job="understudy-2", instance="b"}', values: 1x10 }
      - { series: 'etcd_server_is_leader{job="understudy-2", instance="b"}', values: 1x10 }
    promql_expr_test:
      - { eval_time: 3m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyAllTargetsGone", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: members must agree on the cluster id
    interval: 1m
    input_series:
      - { series: 'understudy_cluster_id{job="understudy", instance="a", cluster_id="1"}', values: 1x10 }
      - { series: 'understudy_cluster_id{job="understudy", instance="b", cluster_id="1"}', values: 1x10 }
      - { series: 'understudy_cluster_id{job="understudy", instance="c", cluster_id="2"}', values: _x5 1x5 }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyTwoClusters", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: two leaders are an alert only if they last
    interval: 1m
    input_series:
      - { series: 'etcd_server_is_leader{job="understudy", instance="a"}', values: 1x10 }
      - { series: 'etcd_server_is_leader{job="understudy", instance="b"}', values: 1 1 0 1x7 }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyTwoLeaders", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: the jobs of other programs are left alone
    interval: 1m
    input_series:
      - { series: 'up{job="etcd", instance="a"}', values: 0x10 }
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }

  - name: a member that knows no leader is cut off if another one leads
    interval: 1m
    input_series:
      - { series: 'etcd_server_is_leader{job="understudy", instance="b"}', values: 1x10 }
      - { series: 'etcd_server_has_leader{job="understudy", instance="a"}', values: 0x10 }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 2m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyMemberCutOff", alertstate="firing", severity="warning", job="understudy", instance="a"}', value: 1 }

  - name: a lack of failure tolerance counts on across a change of leader
    interval: 1m
    input_series:
      - { series: 'understudy_ladder_failure_tolerance{job="understudy", instance="a"}', values: 1 0 0 stale }
      - { series: 'understudy_ladder_members{job="understudy", instance="a", role="voter"}', values: 3 3 3 stale }
      - { series: 'understudy_ladder_failure_tolerance{job="understudy", instance="b"}', values: _ _ _ 0x7 }
      - { series: 'understudy_ladder_members{job="understudy", instance="b", role="voter"}', values: _ _ _ 3x7 }
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 6m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyNoFailureTolerance", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: a cluster of one voter is not expected to tolerate a failure
    interval: 1m
    input_series:
      - { series: 'understudy_ladder_failure_tolerance{job="understudy", instance="a"}', values: 0x10 }
      - { series: 'understudy_ladder_members{job="understudy", instance="a", role="voter"}', values: 1x10 }
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }

  - name: one voter of three wanted has no failure tolerance, nor have three that cannot all connect
    interval: 1m
    input_series:
      - { series: 'understudy_ladder_failure_tolerance{job="understudy", instance="a"}', values: 0x10 }
      - { series: 'understudy_ladder_members{job="understudy", instance="a", role="voter"}', values: 1x10 }
      - { series: 'understudy_problems{job="understudy", instance="a", code="under-size"}', values: 1x10 }
      - { series: 'understudy_ladder_failure_tolerance{job="understudy-2", instance="b"}', values: 0x10 }
      - { series: 'understudy_ladder_slack{job="understudy-2", instance="b"}', values: 1x10 }
      - { series: 'understudy_ladder_members{job="understudy-2", instance="b", role="voter"}', values: 3x10 }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyNoFailureTolerance", alertstate="firing", severity="critical", job="understudy"}', value: 1 }
          - { labels: 'ALERTS{alertname="UnderstudyNoFailureTolerance", alertstate="firing", severity="critical", job="understudy-2"}', value: 1 }
          - { labels: 'ALERTS{alertname="UnderstudyFailoverAtRisk", alertstate="firing", severity="warning", job="understudy", code="under-size"}', value: 1 }

  - name: an interrupted cutover is an outage, and a pending migration is none
    interval: 1m
    input_series:
      - { series: 'understudy_problems{job="understudy", instance="a", code="cutover-interrupted"}', values: 1x2 }
      - { series: 'understudy_problems{job="understudy-2", instance="b", code="migration-pending"}', values: 1x2 }
    promql_expr_test:
      - eval_time: 2m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyCutoverInterrupted", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: six elections in 15 minutes are too many, and a new member's first term is none
    interval: 1m
    input_series:
      - { series: 'understudy_raft_term{job="understudy", instance="a"}', values: 40x15 45 46 }
      - { series: 'understudy_raft_term{job="understudy", instance="b"}', values: 0 40x14 45 46 }
    promql_expr_test:
      - { eval_time: 16m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 17m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyFrequentElections", alertstate="firing", severity="warning", job="understudy"}', value: 1 }

  - name: a lost standby is reported, and later that none is left
    interval: 1m
    input_series:
      - { series: 'understudy_ladder_standbys{job="understudy", instance="a", state="lost"}', values: 0 1x20 }
      - { series: 'understudy_ladder_standbys{job="understudy", instance="a", state="ready"}', values: 1 0x20 }
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 6m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyStandbyLost", alertstate="firing", severity="warning", job="understudy"}', value: 1 }
      - eval_time: 16m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyStandbyLost", alertstate="firing", severity="warning", job="understudy"}', value: 1 }
          - { labels: 'ALERTS{alertname="UnderstudyNoStandbyLeft", alertstate="firing", severity="warning", job="understudy"}', value: 1 }

  - name: a cluster that never had a standby misses none
    interval: 1m
    input_series:
      - { series: 'understudy_ladder_standbys{job="understudy", instance="a", state="ready"}', values: 0x20 }
    promql_expr_test:
      - { eval_time: 20m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }

  - name: a standby that is not registered is reported only while there is a leader
    interval: 1m
    input_series:
      - { series: 'understudy_standby_registered{job="understudy", instance="a"}', values: 0x20 }
      - { series: 'etcd_server_is_leader{job="understudy", instance="b"}', values: 0x9 1x10 }
    promql_expr_test:
      - { eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 15m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyStandbyNotRegistered", alertstate="firing", severity="warning", job="understudy", instance="a"}', value: 1 }

  - name: an alarm of the ladder is reported by its name
    interval: 1m
    input_series:
      - { series: 'understudy_ladder_alarms{job="understudy", instance="a", alarm="stalled"}', values: 1x10 }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 5m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyLadderAlarm", alertstate="firing", severity="warning", job="understudy", alarm="stalled"}', value: 1 }

  - name: a pause is reported after two hours
    interval: 1m
    input_series:
      - { series: 'understudy_ladder_holds{job="understudy", instance="a", reason="paused"}', values: 1x130 }
    promql_expr_test:
      - { eval_time: 119m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 120m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyAutomationPaused", alertstate="firing", severity="warning", job="understudy"}', value: 1 }

  - name: a disk that cannot be written is reported after a minute
    interval: 1m
    input_series:
      - { series: 'understudy_disk_writable{job="understudy", instance="a"}', values: 1 0 0 }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 2m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyDiskNotWritable", alertstate="firing", severity="critical", job="understudy", instance="a"}', value: 1 }

  - name: two slow syncs in 100 are reported, on the member that has them
    interval: 1m
    input_series:
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="understudy", instance="a", le="0.064"}', values: 0+98x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="understudy", instance="a", le="0.128"}', values: 0+98x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="understudy", instance="a", le="0.256"}', values: 0+100x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="understudy", instance="a", le="+Inf"}', values: 0+100x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="understudy", instance="b", le="0.064"}', values: 0+100x30 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="understudy", instance="b", le="+Inf"}', values: 0+100x30 }
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 12m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudySlowLogDisk", alertstate="firing", severity="warning", job="understudy", instance="a"}', value: 1 }

  - name: so are two slow flushes in 100
    interval: 1m
    input_series:
      - { series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="understudy", instance="a", le="0.512"}', values: 0+98x30 }
      - { series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="understudy", instance="a", le="1.024"}', values: 0+98x30 }
      - { series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="understudy", instance="a", le="2.048"}', values: 0+100x30 }
      - { series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="understudy", instance="a", le="+Inf"}', values: 0+100x30 }
      - { series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="understudy", instance="b", le="0.512"}', values: 0+100x30 }
      - { series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="understudy", instance="b", le="+Inf"}', values: 0+100x30 }
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 12m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudySlowStateDisk", alertstate="firing", severity="warning", job="understudy", instance="a"}', value: 1 }

  - name: the quota is reported above 80%
    interval: 1m
    input_series:
      - { series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="understudy", instance="a"}', values: 80x9 81x10 }
      - { series: 'etcd_server_quota_backend_bytes{job="understudy", instance="a"}', values: 100x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 15m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyQuotaNearlyFull", alertstate="firing", severity="warning", job="understudy"}', value: 1 }

  - name: the alarms of the store are reported at once, and once for the cluster
    interval: 1m
    input_series:
      - { series: 'etcd_debugging_server_alarms{job="understudy", instance="a", alarm_type="NOSPACE"}', values: 1 stale }
      - { series: 'etcd_debugging_server_alarms{job="understudy", instance="b", alarm_type="NOSPACE"}', values: 1 stale }
      - { series: 'etcd_debugging_server_alarms{job="understudy", instance="a", alarm_type="CORRUPT"}', values: _ 1 }
    promql_expr_test:
      - eval_time: 0m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyWritesRefused", alertstate="firing", severity="critical", job="understudy"}', value: 1 }
      - eval_time: 1m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyKeysDiffer", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: the state's memory is compared with the limit of the same area
    interval: 1m
    input_series:
      - { series: 'understudy_state_memory_bytes{job="understudy", instance="a", area="heap"}', values: 81x10 }
      - { series: 'understudy_state_memory_limit_bytes{job="understudy", instance="a", area="heap"}', values: 100x10 }
      - { series: 'understudy_state_memory_bytes{job="understudy", instance="a", area="total"}', values: 800x10 }
      - { series: 'understudy_state_memory_limit_bytes{job="understudy", instance="a", area="total"}', values: 1000x10 }
    promql_expr_test:
      - eval_time: 5m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyStateMemoryNearlyFull", alertstate="firing", severity="warning", job="understudy", instance="a", area="heap"}', value: 1 }

  - name: garbage does not fill the heap, but what stays after collections does
    interval: 1m
    input_series:
      - { series: 'nodejs_heap_size_used_bytes{job="understudy", instance="a"}', values: 71x15 }
      - { series: 'understudy_heap_limit_bytes{job="understudy", instance="a"}', values: 100x15 }
      - { series: 'nodejs_heap_size_used_bytes{job="understudy", instance="b"}', values: 95 95 30 95 95 95 30 95 95 95 95 }
      - { series: 'understudy_heap_limit_bytes{job="understudy", instance="b"}', values: 100x15 }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyHeapNearlyFull", alertstate="firing", severity="warning", job="understudy", instance="a"}', value: 1 }

  - name: an event loop that stays late is reported
    interval: 1m
    input_series:
      - { series: 'understudy_event_loop_lag_seconds{job="understudy", instance="a", quantile="0.99"}', values: 0.3x10 }
      - { series: 'understudy_event_loop_lag_seconds{job="understudy", instance="b", quantile="1"}', values: 2x10 }
    promql_expr_test:
      - { eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyEventLoopLate", alertstate="firing", severity="warning", job="understudy", instance="a", quantile="0.99"}', value: 1 }

  - name: file descriptors are reported above 80%
    interval: 1m
    input_series:
      - { series: 'os_fd_used{job="understudy", instance="a"}', values: 80x9 81x10 }
      - { series: 'os_fd_limit{job="understudy", instance="a"}', values: 100x20 }
    promql_expr_test:
      - { eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 15m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyFewDescriptorsLeft", alertstate="firing", severity="warning", job="understudy", instance="a"}', value: 1 }

  - name: corruption is a warning when it is found, and critical if it is not repaired
    interval: 1m
    input_series:
      - { series: 'understudy_state_failed_checks_total{job="understudy", instance="a"}', values: 0 0 1x70 }
      - { series: 'understudy_state_corrupt{job="understudy", instance="a"}', values: 0 0 1x12 0x57 }
    promql_expr_test:
      - eval_time: 5m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyCorruptionFound", alertstate="firing", severity="warning", job="understudy", instance="a"}', value: 1 }
      - eval_time: 13m
        expr: ALERTS{alertstate="firing", severity="critical"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyCorruptionNotRepaired", alertstate="firing", severity="critical", job="understudy", instance="a"}', value: 1 }
      - { eval_time: 70m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }

  - name: members that differ are critical only if no repair ends it
    interval: 1m
    input_series:
      - { series: 'understudy_state_differing_members{job="understudy", instance="a"}', values: 0 1x2 0 1x15 }
    promql_expr_test:
      - { eval_time: 12m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 16m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyMembersDiffer", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: a backup is old only if no member knows of a recent one, and a lasting failure is a warning
    interval: 1m
    input_series:
      - { series: 'understudy_backup_age_seconds{job="understudy", instance="a"}', values: 5x4 65+60x15 5 }
      - { series: 'understudy_backup_age_seconds{job="understudy", instance="cut-off"}', values: 600+60x21 }
      - { series: 'understudy_backup_interval_seconds{job="understudy", instance="a"}', values: 10x21 }
      - { series: 'understudy_backup_failing{job="understudy", instance="a"}', values: 0x4 1x15 0 }
    promql_expr_test:
      - { eval_time: 6m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 7m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyBackupOld", alertstate="firing", severity="critical", job="understudy"}', value: 1 }
      - eval_time: 20m
        expr: ALERTS{alertstate="firing", severity="warning"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyBackupFailing", alertstate="firing", severity="warning", job="understudy"}', value: 1 }
      - { eval_time: 21m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }

  - name: backups have stopped when the last member that reported them is replaced
    interval: 1m
    input_series:
      - { series: 'up{job="understudy", instance="c"}', values: 1x40 }
      - { series: 'understudy_backup_interval_seconds{job="understudy", instance="a"}', values: 10 stale }
      - { series: 'understudy_backup_interval_seconds{job="understudy", instance="b"}', values: 10x20 stale }
    promql_expr_test:
      - { eval_time: 30m, expr: 'ALERTS{alertname="UnderstudyBackupStopped", alertstate="firing"}', exp_samples: [] }
      - eval_time: 32m
        expr: ALERTS{alertname="UnderstudyBackupStopped"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyBackupStopped", alertstate="firing", severity="critical", job="understudy"}', value: 1 }

  - name: a certificate is a warning in its last 14 days and critical in its last day, until it is renewed
    interval: 1m
    input_series:
      - { series: 'understudy_certificate_expiry_timestamp_seconds{job="understudy", instance="a", flag="cert-file"}', values: 1209660 1209660 1209660 86400 0 9000000 }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 2m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyCertificateExpiresSoon", alertstate="firing", severity="warning", job="understudy", instance="a", flag="cert-file"}', value: 1 }
      - eval_time: 3m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyCertificateExpires", alertstate="firing", severity="critical", job="understudy", instance="a", flag="cert-file"}', value: 1 }
      - eval_time: 4m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UnderstudyCertificateExpires", alertstate="firing", severity="critical", job="understudy", instance="a", flag="cert-file"}', value: 1 }
      - { eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
