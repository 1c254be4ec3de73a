# Alert rules for Prometheus. Each cluster is one job whose name begins with "understudy". See docs/monitoring.md.
# "critical": clients are affected, or will be after one more failure. "warning": it can wait for the working day.
# docs/reference/alerts.md is generated from the annotations "description" and "action".
groups:
  - name: understudy-quorum
    rules:
      - alert: UnderstudyNoLeader
        expr: group by (job) (up{job=~"understudy.*"}) unless on (job) etcd_server_is_leader{job=~"understudy.*"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has no leader that Prometheus can reach."
          description: No target reports that it is the leader.
          action: >-
            Run "ctl status", which also works without a quorum, and start or reconnect the voters that it misses.
            If most voters are lost for ever, recover from a survivor with "ctl recover".

      - alert: UnderstudyAllTargetsGone
        # A Pending or deleted pod is no target, so it has no "up" of 0.
        expr: group by (job) (present_over_time(up{job=~"understudy.*"}[1d])) unless on (job) up{job=~"understudy.*"}
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} had targets within the last day, and has none now."
          description: A job had targets within the last day and has none now, as when all pods are Pending.
          action: Run "kubectl describe" on its StatefulSet and pods. If it was removed on purpose, silence this for a day.

      - alert: UnderstudyTwoClusters
        expr: count by (job) (group by (job, cluster_id) (understudy_cluster_id{job=~"understudy.*"})) > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The members of {{ $labels.job }} have {{ $value }} different cluster ids."
          description: The members of one job have different cluster ids.
          action: >-
            Compare "ctl status" on each machine. Stop the machines of the cluster that you do not want to keep,
            save their data, and let them join with empty directories.

      - alert: UnderstudyTwoLeaders
        # Scrapes during an election may see both the old and the new one.
        expr: sum by (job) (etcd_server_is_leader{job=~"understudy.*"}) > 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} leaders."
          description: Several targets report that they are the leader.
          action: Compare "ctl status" on each of them. Stop the one that runs on a copied disk, or belongs to another cluster.

      - alert: UnderstudyNoFailureTolerance
        # A cluster that is meant to have one voter never has any.
        expr: |
          min by (job) (understudy_ladder_failure_tolerance{job=~"understudy.*"}) < 1
          and on (job) (
            understudy_ladder_members{job=~"understudy.*", role="voter"} > 1
            or understudy_problems{job=~"understudy.*", code="under-size"}
          )
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} stops if one more voter fails."
          description: One more failure would stop a cluster that is meant to have several voters.
          action: >-
            Restart no voter now. "ctl cluster status" says why nothing has taken the place of the missing one.
            Bring it back, or start another machine with --cluster-dir or --join.

      - alert: UnderstudyMachineDown
        expr: up{job=~"understudy.*"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} gives no metrics."
          description: Prometheus cannot scrape a machine.
          action: >-
            Read its log: the process is down, cannot be reached, or still waits for the other initial members.
            If the machine is gone for ever, take it off the targets.

      - alert: UnderstudyMemberCutOff
        expr: etcd_server_has_leader{job=~"understudy.*"} == 0 and on (job) etcd_server_is_leader{job=~"understudy.*"} == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} knows no leader, although there is one."
          description: A member knows no leader, although the cluster has one.
          action: Look for "no connection to the peer" in its log. The line has the cause, such as a port or a certificate.

      - alert: UnderstudyFrequentElections
        # A rolling restart of five voters may need five.
        expr: |
          max by (job) (understudy_raft_term{job=~"understudy.*"})
          - max by (job) (understudy_raft_term{job=~"understudy.*"} offset 15m) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} had {{ $value }} elections in 15 minutes."
          description: The cluster had more than 5 elections in 15 minutes.
          action: >-
            Compare syncs of the log, round trips and the lateness of the event loop on the dashboard.
            Remove the cause of the delay, or raise --election-timeout on all members.

  - name: understudy-ladder
    rules:
      - alert: UnderstudyStandbyLost
        expr: max by (job) (understudy_ladder_standbys{job=~"understudy.*", state="lost"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The leader of {{ $labels.job }} has lost {{ $value }} of its standbys."
          description: Registered standbys are not connected to the leader.
          action: Find them with "ctl standby list", and start or reconnect them.

      - alert: UnderstudyNoStandbyLeft
        # Only for a cluster that had one within a day.
        expr: |
          max by (job) (understudy_ladder_standbys{job=~"understudy.*", state="ready"}) == 0
          and max by (job) (max_over_time(understudy_ladder_standbys{job=~"understudy.*", state="ready"}[1d])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has no standby left that can take the place of a voter."
          description: No standby is ready, although one was within the last day.
          action: Repair the machine that was replaced, or start another one with --cluster-dir or --join.

      - alert: UnderstudyCutoverInterrupted
        expr: max by (job) (understudy_problems{job=~"understudy.*", code="cutover-interrupted"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Neither {{ $labels.job }} nor the etcd that it replaces accepts writes."
          description: A migration has stopped writes to etcd, and no cutover is running.
          action: Run "ctl migrate cutover" again, or "ctl migrate abort".

      - alert: UnderstudyFailoverAtRisk
        expr: max by (job, code) (understudy_problems{job=~"understudy.*", code=~"unfit|limits-cluster|needs-approval|link-down|under-size|zone-majority"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} may not cope with its next failure: {{ $labels.code }}."
          description: >-
            A machine is not eligible, not approved or smaller than a voter; or two voters have no connection, voters
            are missing, or one zone has most votes.
          action: Run "ctl status", which names the machine, the cause and the remedy.

      - alert: UnderstudyStandbyNotRegistered
        expr: understudy_standby_registered{job=~"understudy.*"} == 0 and on (job) etcd_server_is_leader{job=~"understudy.*"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} stands by, but the leader does not know it."
          description: A standby is running, but the leader does not know it.
          action: Its log and its /readyz say what it waits for. Check --join and its peer certificate.

      - alert: UnderstudyLadderAlarm
        expr: max by (job, alarm) (understudy_ladder_alarms{job=~"understudy.*"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The leader of {{ $labels.job }} has raised the alarm {{ $labels.alarm }}."
          description: The leader's automation has raised an alarm about a member.
          action: Run "ctl cluster status", which names the member and the cause. Repair or replace that member.

      - alert: UnderstudyAutomationPaused
        expr: max by (job) (understudy_ladder_holds{job=~"understudy.*", reason="paused"}) > 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} replaces no failed voter, since its automation is paused."
          description: The automation is paused, so the leader replaces no failed voter.
          action: Run "ctl resume" when the maintenance is over.

  - name: understudy-storage
    rules:
      - alert: UnderstudyDiskNotWritable
        expr: understudy_disk_writable{job=~"understudy.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} hangs, fails or is full."
          description: A member's disk hangs, fails or is full.
          action: Its log says which. Free some space or repair the disk; the member then catches up by itself.

      - alert: UnderstudySlowLogDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~"understudy.*"}[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One in 100 syncs of the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or more."
          description: The 99th percentile of a member's log syncs is over 100 ms.
          action: Writes wait for these syncs. Stop other work on that disk, or move --data-dir to a faster one.

      - alert: UnderstudySlowStateDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket{job=~"understudy.*"}[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One in 100 flushes of the state of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or more."
          description: The 99th percentile of a member's state flushes is over 1 s.
          action: The disk is too slow for this load. Write less, or move --data-dir to a faster one.

      - alert: UnderstudyQuotaNearlyFull
        expr: |
          max by (job) (
            etcd_mvcc_db_total_size_in_use_in_bytes{job=~"understudy.*"} / etcd_server_quota_backend_bytes{job=~"understudy.*"}
          ) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} uses {{ $value | humanizePercentage }} of its quota."
          description: The data takes over 80% of the quota.
          action: >-
            Delete keys and run "ctl compaction", set --auto-compaction-retention, or raise --quota-backend-bytes on all members.

      - alert: UnderstudyWritesRefused
        expr: group by (job) (etcd_debugging_server_alarms{job=~"understudy.*", alarm_type="NOSPACE"})
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} refuses puts: it has reached its quota or a limit of memory."
          description: The alarm NOSPACE is raised, because the data has reached the quota or a memory limit.
          action: >-
            "ctl status" says which, and how the alarm ends. Delete and compact, or raise the limit.

      - alert: UnderstudyKeysDiffer
        expr: group by (job) (etcd_debugging_server_alarms{job=~"understudy.*", alarm_type="CORRUPT"})
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} refuses all changes of keys, since its members have different ones."
          description: The alarm CORRUPT is raised, because the members have different data.
          action: >-
            Find the odd member with "ctl endpoint hashkv --cluster". Remove it, add it again with an empty directory,
            and run "ctl alarm disarm".

  - name: understudy-process
    rules:
      - alert: UnderstudyStateMemoryNearlyFull
        expr: understudy_state_memory_bytes{job=~"understudy.*"} / understudy_state_memory_limit_bytes{job=~"understudy.*"} > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The state takes {{ $value | humanizePercentage }} of the {{ $labels.area }} memory that {{ $labels.instance }} has for it."
          description: The data takes over 80% of the memory that a member has for it.
          action: >-
            At 100% the whole cluster refuses puts. Delete and compact, or give this member more:
            --max-old-space-size in NODE_OPTIONS for "heap", memory for "total".

      - alert: UnderstudyHeapNearlyFull
        # The lowest value is the one after a collection.
        expr: |
          min_over_time(nodejs_heap_size_used_bytes{job=~"understudy.*"}[5m]) / understudy_heap_limit_bytes{job=~"understudy.*"} > 0.7
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps {{ $value | humanizePercentage }} of its heap in use."
          description: Over 70% of a machine's heap stays in use.
          action: >-
            The process crashes if the heap is full. Look for many watches or large answers, or raise --max-old-space-size
            in NODE_OPTIONS.

      - alert: UnderstudyEventLoopLate
        expr: understudy_event_loop_lag_seconds{job=~"understudy.*", quantile="0.99"} > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Timers of {{ $labels.instance }} run {{ $value | humanizeDuration }} late."
          description: The 99th percentile of a member's event loop lag is over 250 ms.
          action: Calls and heartbeats wait as long. Give the process a core of its own, raise its CPU limit, or turn swap off.

      - alert: UnderstudyFewDescriptorsLeft
        expr: os_fd_used{job=~"understudy.*"} / os_fd_limit{job=~"understudy.*"} > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          description: A member uses over 80% of its file descriptors.
          action: New clients will be refused. Find the client that leaks connections, or raise the limit (LimitNOFILE=).

      - alert: UnderstudyCorruptionFound
        expr: increase(understudy_state_failed_checks_total{job=~"understudy.*"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found corrupt data on its disk."
          description: A member has found corrupt data within the last hour.
          action: The member repairs it from its peers. Check the disk, and replace it if this happens again.

      - alert: UnderstudyCorruptionNotRepaired
        expr: understudy_state_corrupt{job=~"understudy.*"} == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot repair its corrupt data."
          description: A member has corrupt data that it has not repaired.
          action: Run "ctl status", which says what the repair waits for.

      - alert: UnderstudyMembersDiffer
        expr: max by (job) (understudy_state_differing_members{job=~"understudy.*"}) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The members of {{ $labels.job }} have different keys."
          description: Members have different keys, and none has repaired itself.
          action: Run "ctl status", which names them and says whether a majority agrees.

      - alert: UnderstudyBackupOld
        expr: >-
          min by (job) (understudy_backup_age_seconds{job=~"understudy.*"})
          > 6 * max by (job) (understudy_backup_interval_seconds{job=~"understudy.*"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The last good backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old."
          description: The last good backup is older than six times --backup-interval.
          action: A disaster would lose all writes since. Run "ctl backup status", which has the cause.

      - alert: UnderstudyBackupFailing
        expr: max by (job) (understudy_backup_failing{job=~"understudy.*"}) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Backups of {{ $labels.job }}, or the deletion of old ones, keep failing."
          description: Backups, or the deletion of old ones, are failing.
          action: Run "ctl backup status", which has the cause. Without full backups, a restore takes longer and longer.

      - alert: UnderstudyBackupStopped
        expr: >-
          max by (job) (max_over_time(understudy_backup_interval_seconds{job=~"understudy.*"}[7d]))
          unless max by (job) (understudy_backup_interval_seconds{job=~"understudy.*"})
          and max by (job) (up{job=~"understudy.*"}) == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} made backups in the last 7 days, but no member reports any now."
          description: No member reports backups, although one did in the last 7 days.
          action: Give every member --backup-url. If you turned backups off on purpose, silence this alert for 7 days.

      - alert: UnderstudyCertificateExpiresSoon
        expr: understudy_certificate_expiry_timestamp_seconds{job=~"understudy.*"} - time() < 14 * 86400 >= 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of --{{ $labels.flag }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: A certificate has less than 14 days left.
          action: >-
            Replace the files; the server reads them without a restart. If you have, its log says why it cannot use them.
            A certificate of --auto-tls is replaced in its last hour.

      - alert: UnderstudyCertificateExpires
        expr: understudy_certificate_expiry_timestamp_seconds{job=~"understudy.*"} - time() < 86400
        labels: { severity: critical }
        annotations:
          summary: "The certificate of --{{ $labels.flag }} on {{ $labels.instance }} expires within a day, or has expired."
          description: A certificate has less than a day left. The server reads a new one without a restart.
          action: Replace the files now. With an expired certificate, every new connection fails.
