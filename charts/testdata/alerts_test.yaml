# Each alert about servers, and those for which no operator tells anything: when it is
# raised, and when not. What the operator tells is tried in controllers/ensemble.
rule_files:
  - ../zookeeper-operator/files/alerts.yaml
evaluation_interval: 1m
tests:
  - name: a server with nothing to tell
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x120
      - series: zookeeper_ensemble_info{namespace="a", ensemble="zk"}
        values: 1x120
      - series: zookeeper_member_state{namespace="a", ensemble="zk", pod="zk-0", state="leading"}
        values: 1x120
      - series: zookeeper_server_digest_mismatches_total{namespace="a", ensemble="zk", pod="zk-0"}
        values: 3x120
      - series: zookeeper_server_unrecoverable_errors_total{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0x120
      # It lost its leader in the middle of a request, and found another one.
      - series: zookeeper_server_unrecoverable_errors_total{namespace="a", ensemble="zk", pod="zk-1"}
        values: 0x114 1x6
      - series: zookeeper_server_elections_total{namespace="a", ensemble="zk", pod="zk-1"}
        values: 1x115 2x5
      - series: zookeeper_server_elections_total{namespace="a", ensemble="zk", pod="zk-2"}
        values: 1x114 2x6
      - series: zookeeper_server_connections_rejected_total{namespace="a", ensemble="zk", pod="zk-0"}
        values: 7x120
      # Two changes of leader in the hour, as a roll and a lost node make them.
      - series: zookeeper_server_elections_total{namespace="a", ensemble="zk", pod="zk-0"}
        values: 1x70 2x20 3x30
      # 10 ms for each of ten flushes, 50 ms for each of ten writes a minute.
      - series: zookeeper_server_fsync_duration_seconds_sum{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+0.1x120
      - series: zookeeper_server_fsync_duration_seconds_count{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+10x120
      - series: zookeeper_server_write_duration_seconds_sum{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+0.5x120
      - series: zookeeper_server_write_duration_seconds_count{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+10x120
      # It fills, and has room for weeks.
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="data"}
        values: 1000000x120
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="data"}
        values: 390000-1x120
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 2h

  - name: a server with every trouble
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x120
      - series: zookeeper_server_digest_mismatches_total{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0x110 1x10
      - series: zookeeper_server_unrecoverable_errors_total{namespace="a", ensemble="other", pod="other-1"}
        values: 0x110 1x10
      - series: zookeeper_server_elections_total{namespace="a", ensemble="other", pod="other-1"}
        values: 2x110 3x10
      - series: zookeeper_server_elections_total{namespace="a", ensemble="other", pod="other-2"}
        values: 2x120
      - series: zookeeper_server_connections_rejected_total{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+1x120
      - series: zookeeper_server_elections_total{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0x60 0+0.2x60
      - series: zookeeper_server_fsync_duration_seconds_sum{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+2x120
      - series: zookeeper_server_fsync_duration_seconds_count{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+10x120
      - series: zookeeper_server_write_duration_seconds_sum{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+20x120
      - series: zookeeper_server_write_duration_seconds_count{namespace="a", ensemble="zk", pod="zk-0"}
        values: 0+10x120
      # One is full, one will be within a day, and one has been almost full for long.
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="data"}
        values: 1000000x120
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="data"}
        values: 20000x120
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="log"}
        values: 1000000x120
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="log"}
        values: 390000-1000x120
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-1", volume="data"}
        values: 1000000x120
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-1", volume="data"}
        values: 100000x120
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="ZooKeeperConnectionsRejected", severity="warning"}', value: 1}
          - {labels: '{alertname="ZooKeeperDigestMismatch", severity="critical"}', value: 1}
          - {labels: '{alertname="ZooKeeperElectionsOften", severity="warning"}', value: 1}
          - {labels: '{alertname="ZooKeeperFsyncSlow", severity="warning"}', value: 1}
          - {labels: '{alertname="ZooKeeperUnrecoverableError", severity="critical"}', value: 1}
          - {labels: '{alertname="ZooKeeperVolumeFilling", severity="warning"}', value: 2}
          - {labels: '{alertname="ZooKeeperVolumeFull", severity="critical"}', value: 1}
          - {labels: '{alertname="ZooKeeperWritesSlow", severity="warning"}', value: 1}

  - name: a few slow writes, with a low mean
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x30
      - series: zookeeper_server_write_duration_seconds_bucket{namespace="a", ensemble="zk", pod="zk-0", le="1.024"}
        values: 0+98x30
      - series: zookeeper_server_write_duration_seconds_bucket{namespace="a", ensemble="zk", pod="zk-0", le="2.048"}
        values: 0+100x30
      - series: zookeeper_server_write_duration_seconds_bucket{namespace="a", ensemble="zk", pod="zk-0", le="+Inf"}
        values: 0+100x30
      # Every write of this member takes 0.6 s.
      - series: zookeeper_server_write_duration_seconds_bucket{namespace="a", ensemble="zk", pod="zk-1", le="0.512"}
        values: 0x30
      - series: zookeeper_server_write_duration_seconds_bucket{namespace="a", ensemble="zk", pod="zk-1", le="1.024"}
        values: 0+100x30
      - series: zookeeper_server_write_duration_seconds_bucket{namespace="a", ensemble="zk", pod="zk-1", le="+Inf"}
        values: 0+100x30
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="ZooKeeperWritesSlow"}', value: 1}

  - name: files that the agent can purge raise no alert
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x120
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="data"}
        values: 1000000x120
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="data"}
        values: 390000-1000x120
      - series: zookeeper_member_volume_needed_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="data"}
        values: 200000x120
      # A volume of 1 TB with 17 GB free.
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-1", volume="data"}
        values: 1000000000000x120
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-1", volume="data"}
        values: 17000000000x120
      - series: zookeeper_member_volume_needed_bytes{namespace="a", ensemble="zk", pod="zk-1", volume="data"}
        values: 200000x120
      # The data needs most of this one.
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-2", volume="data"}
        values: 1000000x120
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-2", volume="data"}
        values: 100000x120
      - series: zookeeper_member_volume_needed_bytes{namespace="a", ensemble="zk", pod="zk-2", volume="data"}
        values: 900000x120
      # Purging has failed on this one.
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-3", volume="data"}
        values: 1000000x120
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-3", volume="data"}
        values: 1000x120
      - series: zookeeper_member_volume_needed_bytes{namespace="a", ensemble="zk", pod="zk-3", volume="data"}
        values: 200000x120
    promql_expr_test:
      - expr: count by (alertname, pod) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="ZooKeeperVolumeFilling", pod="zk-2"}', value: 1}
          - {labels: '{alertname="ZooKeeperVolumeFull", pod="zk-3"}', value: 1}

  - name: a member that crashes on a full volume
    interval: 15s
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x40
      # It is scraped twice, and serves again on a new volume after five minutes.
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="log"}
        values: 1000000 stale _x4 1000000 stale _x12 1000000x20
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-0", volume="log"}
        values: 0 stale _x4 0 stale _x12 900000x20
      - series: zookeeper_member_state{namespace="a", ensemble="zk", pod="zk-0", state="following"}
        values: 1 stale _x4 1 stale _x12 1x20
      - series: zookeeper_ensemble_member_last_failure_timestamp_seconds{namespace="a", ensemble="zk", pod="operator", member="zk-0", reason="DiskFull"}
        values: _ 10x39
    promql_expr_test:
      - expr: count by (pod) (ALERTS{alertname="ZooKeeperVolumeFull", alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{pod="zk-0"}', value: 1}
      - expr: ALERTS{alertname="ZooKeeperVolumeFull"}
        eval_time: 7m
        exp_samples: []

  - name: no operator, and no member that serves
    interval: 1m
    input_series:
      - series: zookeeper_member_state{namespace="a", ensemble="zk", pod="zk-0", state="not_serving"}
        values: 1x120
      - series: zookeeper_member_state{namespace="a", ensemble="zk", pod="zk-0", state="leading"}
        values: 0x120
      - series: zookeeper_member_state{namespace="b", ensemble="zk", pod="zk-0", state="leading"}
        values: 1x120
      # This member has crashed.
      - series: zookeeper_member_state{namespace="c", ensemble="zk", pod="zk-0", state="leading"}
        values: 1x60 stale
      - series: up{namespace="c", ensemble="zk", pod="zk-0"}
        values: 1x60 0x60
    promql_expr_test:
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="ZooKeeperMemberNotScraped", namespace="c"}', value: 1}
          - {labels: '{alertname="ZooKeeperNoMemberServes", namespace="a"}', value: 1}
          - {labels: '{alertname="ZooKeeperNoMemberServes", namespace="c"}', value: 1}
          - {labels: '{alertname="ZooKeeperOperatorAbsent"}', value: 1}

  - name: a roll has half an hour after its approval
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x130
      - series: zookeeper_ensemble_condition_timestamp_seconds{namespace="a", ensemble="zk", condition="Ready", reason="ApprovalNeeded"}
        values: 0x60 stale
      - series: zookeeper_ensemble_condition_timestamp_seconds{namespace="a", ensemble="zk", condition="Ready", reason="Updating"}
        values: _x61 0x60
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 100m
        exp_samples:
          - {labels: '{alertname="ZooKeeperEnsembleNotReady"}', value: 1}

  - name: an ensemble that follows the source of a migration is ready
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x130
      - series: zookeeper_ensemble_condition_timestamp_seconds{namespace="a", ensemble="zk", condition="Ready", reason="Following"}
        values: 0x130
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 100m
        exp_samples: []

  - name: a member with a new address is still one member
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x130
      - series: zookeeper_server_elections_total{namespace="a", ensemble="zk", pod="zk-0", instance="10.0.0.1:7000"}
        values: 1x110 2 stale
      - series: zookeeper_server_elections_total{namespace="a", ensemble="zk", pod="zk-0", instance="10.0.0.2:7000"}
        values: _x113 1 2x8
      - series: zookeeper_server_unrecoverable_errors_total{namespace="a", ensemble="zk", pod="zk-0", instance="10.0.0.2:7000"}
        values: _x113 0 1x8
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="ZooKeeperUnrecoverableError"}', value: 1}

  - name: an error of the only member counts unless it starts an election, as a zxid rollover does
    interval: 1m
    input_series:
      - series: zookeeper_server_unrecoverable_errors_total{namespace="a", ensemble="rollover", pod="rollover-0"}
        values: 0x110 1x10
      - series: zookeeper_server_elections_total{namespace="a", ensemble="rollover", pod="rollover-0"}
        values: 1x110 2x10
      - series: zookeeper_ensemble_replicas{namespace="a", ensemble="rollover", role="voter"}
        values: 1x120
      - series: zookeeper_ensemble_replicas{namespace="a", ensemble="rollover", role="observer"}
        values: 0x120
      - series: zookeeper_server_unrecoverable_errors_total{namespace="a", ensemble="stuck", pod="stuck-0"}
        values: 0x110 1x10
      - series: zookeeper_server_elections_total{namespace="a", ensemble="stuck", pod="stuck-0"}
        values: 1x120
      - series: zookeeper_ensemble_replicas{namespace="a", ensemble="stuck", role="voter"}
        values: 1x120
      # The other two members are not scraped.
      - series: zookeeper_server_unrecoverable_errors_total{namespace="a", ensemble="three", pod="three-0"}
        values: 0x110 1x10
      - series: zookeeper_server_elections_total{namespace="a", ensemble="three", pod="three-0"}
        values: 1x110 2x10
      - series: zookeeper_ensemble_replicas{namespace="a", ensemble="three", role="voter"}
        values: 1x120
      - series: zookeeper_ensemble_replicas{namespace="a", ensemble="three", role="observer"}
        values: 2x120
    promql_expr_test:
      - expr: count by (ensemble) (ALERTS{alertname="ZooKeeperUnrecoverableError", alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{ensemble="stuck"}', value: 1}
          - {labels: '{ensemble="three"}', value: 1}

  - name: a volume keeps its history when the member gets a new address
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x130
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-0", instance="10.0.0.1:7000"}
        values: 390000x99 stale
      - series: zookeeper_member_volume_available_bytes{namespace="a", ensemble="zk", pod="zk-0", instance="10.0.0.2:7000"}
        values: _x100 390000-400x20
      - series: zookeeper_member_volume_capacity_bytes{namespace="a", ensemble="zk", pod="zk-0", instance="10.0.0.2:7000"}
        values: _x100 1000000x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples: []

  - name: each limit is met in the first hour, and exceeded in the second
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x130
      - series: up{namespace="a", ensemble="zk", pod="zk-0"}
        values: 1x60 0x69
      - series: up{namespace="b", ensemble="zk", pod="zk-0"}
        values: 0x130
      - series: zookeeper_ensemble_members{namespace="b", ensemble="zk", health="Down"}
        values: 1x130
      - series: zookeeper_server_outstanding_requests{namespace="a", ensemble="zk", pod="zk-1"}
        values: 100x60 101x69
      - series: zookeeper_server_open_fds{namespace="a", ensemble="zk", pod="zk-1"}
        values: 85x60 86x69
      - series: zookeeper_server_max_fds{namespace="a", ensemble="zk", pod="zk-1"}
        values: 100x130
      - series: zookeeper_member_info{namespace="a", ensemble="zk", pod="zk-0", version="3.9.4"}
        values: 1x130
      - series: zookeeper_member_info{namespace="a", ensemble="zk", pod="zk-1", version="3.9.3"}
        values: _x61 1x69
      - series: controller_runtime_reconcile_errors_total{controller="zookeeperensemble"}
        values: 0+2x60 126+6x69
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="ZooKeeperMemberNotServing"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 130m
        exp_samples:
          - {labels: '{alertname="ZooKeeperMemberNotServing"}', value: 1}
          - {labels: '{alertname="ZooKeeperMemberNotScraped"}', value: 1}
          - {labels: '{alertname="ZooKeeperRequestsWaiting"}', value: 1}
          - {labels: '{alertname="ZooKeeperFileDescriptorsLow"}', value: 1}
          - {labels: '{alertname="ZooKeeperVersionLosesWrites"}', value: 1}
          - {labels: '{alertname="ZooKeeperOperatorErrors"}', value: 1}
  - name: backups that fail for a moment, and for good
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x60
      - series: zookeeper_backup_problem{namespace="a", ensemble="zk0", reason="ArchiverDown"}
        values: 1x3 0x25 1x30
      - series: zookeeper_backup_problem{namespace="a", ensemble="zk1", reason="StoreFailing"}
        values: 1x3 0x25 1x30
      - series: zookeeper_backup_problem{namespace="a", ensemble="zk2", reason="ArchiveLagging"}
        values: 1x3 0x25 1x30
      - series: zookeeper_backup_problem{namespace="a", ensemble="zk3", reason="NoRecentBase"}
        values: 1x3 0x25 1x30
      - series: zookeeper_backup_problem{namespace="a", ensemble="zk4", reason="Unverified"}
        values: 1x3 0x25 1x30
    promql_expr_test:
      - expr: count(max_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname, ensemble) (ALERTS{alertstate="firing"})
        eval_time: 46m
        exp_samples:
          - {labels: '{alertname="ZooKeeperArchiverDown", ensemble="zk0"}', value: 1}
          - {labels: '{alertname="ZooKeeperBackupStoreErrors", ensemble="zk1"}', value: 1}
          - {labels: '{alertname="ZooKeeperArchiveLagging", ensemble="zk2"}', value: 1}
          - {labels: '{alertname="ZooKeeperBackupTooOld", ensemble="zk3"}', value: 1}
          - {labels: '{alertname="ZooKeeperBackupNotVerified", ensemble="zk4"}', value: 1}
  - name: lost history alerts for six hours, but retention and a new archive do not
    interval: 1m
    input_series:
      - series: controller_runtime_active_workers{controller="zookeeperensemble"}
        values: 1x420
      - series: zookeeper_backup_problem{namespace="a", ensemble="damaged", reason="ArchiveDamaged"}
        values: 0x20 1x20 0x380
      - series: zookeeper_backup_recovery_window_start_timestamp_seconds{namespace="a", ensemble="lost"}
        values: 0x20 1300000x400
      - series: zookeeper_backup_recovery_window_seconds{namespace="a", ensemble="lost"}
        values: 1300000x20 0+60x400
      - series: zookeeper_backup_recovery_window_target_seconds{namespace="a", ensemble="lost"}
        values: 1209600x420
      - series: zookeeper_backup_recovery_window_start_timestamp_seconds{namespace="a", ensemble="retention"}
        values: 0x20 21600x400
      - series: zookeeper_backup_recovery_window_seconds{namespace="a", ensemble="retention"}
        values: 1300000x20 1278400x400
      - series: zookeeper_backup_recovery_window_target_seconds{namespace="a", ensemble="retention"}
        values: 1209600x420
      - series: zookeeper_backup_recovery_window_start_timestamp_seconds{namespace="a", ensemble="new"}
        values: 0x420
      - series: zookeeper_backup_recovery_window_seconds{namespace="a", ensemble="new"}
        values: 0+60x420
      - series: zookeeper_backup_recovery_window_target_seconds{namespace="a", ensemble="new"}
        values: 1209600x420
    promql_expr_test:
      - expr: count by (alertname, ensemble) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="ZooKeeperArchiveDamaged", ensemble="damaged"}', value: 1}
          - {labels: '{alertname="ZooKeeperRecoveryWindowShortened", ensemble="lost"}', value: 1}
      - expr: ALERTS
        eval_time: 400m
        exp_samples: []
