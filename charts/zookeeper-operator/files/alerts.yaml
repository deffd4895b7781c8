# Prometheus alerting rules. The runbooks are in docs/operations/alerts.md.
# Ensemble alerts use the operator's metrics, and server alerts use the members'.
# Both have the labels namespace and ensemble.
groups:
  - name: zookeeper-ensembles
    rules:
      - alert: ZooKeeperQuorumLost
        # Available is also false during the initial bootstrap and while the ensemble is stopped.
        expr: |
          max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="Available", status="false"}) == 1
            unless on (namespace, ensemble) zookeeper_ensemble_condition_timestamp_seconds{condition="Available", reason=~"Forming|Stopped"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The ensemble has lost its quorum.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} cannot commit writes. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperquorumlost
      - alert: ZooKeeperStartBlocked
        expr: |
          max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="Stalled", status="true"}) == 1
            and on (namespace, ensemble) zookeeper_ensemble_condition_timestamp_seconds{condition="Stalled", reason=~"EarlierBackupsFound|CheckingStore|ProtectionsMissing"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The ensemble does not start, because it could come back empty or unprotected.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} waits for a restore, its backup store or a corrected spec. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperstartblocked
      - alert: ZooKeeperNoMemberServes
        # Uses the members' metrics, so it works without the operator. A member that has crashed is a target that is down.
        expr: |
          sum by (namespace, ensemble) (
            zookeeper_member_state{state=~"leading|following|observing"}
              or (up == 0 and on (namespace, pod) last_over_time(zookeeper_member_state{state="leading"}[1d]))
          ) == 0
            unless on (namespace, ensemble) zookeeper_ensemble_info
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No member is serving, and no operator reports on the ensemble.
          description: "No member of {{ $labels.namespace }}/{{ $labels.ensemble }} is serving. Check the operator, then the members' logs."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepernomemberserves
      - alert: ZooKeeperAvailabilityUnknown
        expr: max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="Available", status="unknown"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The availability of the ensemble is unknown.
          description: "The operator cannot determine whether {{ $labels.namespace }}/{{ $labels.ensemble }} is serving. Clients may be unaffected. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperavailabilityunknown
      - alert: ZooKeeperMemberNotServing
        expr: |
          sum by (namespace, ensemble) (max by (namespace, ensemble, health) (zookeeper_ensemble_members{health!="Serving"})) > 0
            unless on (namespace, ensemble) zookeeper_ensemble_condition_timestamp_seconds{condition="Available", reason="Stopped"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Members are not serving, which reduces fault tolerance.
          description: "{{ $value }} member(s) of {{ $labels.namespace }}/{{ $labels.ensemble }} are not serving. Run kubectl zk status {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepermembernotserving
      - alert: ZooKeeperMemberFailed
        expr: time() - max by (namespace, ensemble, member, reason) (zookeeper_ensemble_member_last_failure_timestamp_seconds) < 900
        labels:
          severity: warning
        annotations:
          summary: A member failed within the last 15 minutes.
          description: "{{ $labels.namespace }}/{{ $labels.member }} failed with the reason {{ $labels.reason }}. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepermemberfailed
      - alert: ZooKeeperRepairWaiting
        expr: max by (namespace, ensemble, member) (zookeeper_ensemble_member_repair{phase=~"Scheduled|Requested"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The repair of a member does not start.
          description: "{{ $labels.namespace }}/{{ $labels.member }} needs a repair, which the operator has not permitted. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperrepairwaiting
      - alert: ZooKeeperRepairStopped
        expr: max by (namespace, ensemble, member) (zookeeper_ensemble_member_repair{phase="Stopped"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A member needs a manual repair.
          description: "The automatic repair of {{ $labels.namespace }}/{{ $labels.member }} has stopped. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperrepairstopped
      - alert: ZooKeeperMemberDiverged
        expr: max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="Consistent", status="false"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The members have different data.
          description: "Clients of {{ $labels.namespace }}/{{ $labels.ensemble }} may read different data from different members. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepermemberdiverged
      - alert: ZooKeeperDiskPressure
        expr: max by (namespace, ensemble, member) (zookeeper_ensemble_member_pressure{reason="DiskPressure"}) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A member is running out of disk space.
          description: "Purging cannot free enough space on a volume of {{ $labels.namespace }}/{{ $labels.member }}. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperdiskpressure
      - alert: ZooKeeperHeapFull
        expr: max by (namespace, ensemble, subtree) (zookeeper_ensemble_heap_full) == 1
        labels:
          severity: critical
        annotations:
          summary: The ensemble is full, and refuses requests that grow the data.
          description: "The largest subtree of {{ $labels.namespace }}/{{ $labels.ensemble }} is {{ $labels.subtree }}. Delete znodes, or raise the memory. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperheapfull
      - alert: ZooKeeperHeapPressure
        expr: max by (namespace, ensemble, member) (zookeeper_ensemble_member_pressure{reason="HeapPressure"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A member is running out of heap.
          description: "The data almost fills the heap of {{ $labels.namespace }}/{{ $labels.member }}. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperheappressure
      - alert: ZooKeeperMemoryPressure
        expr: max by (namespace, ensemble, member) (zookeeper_ensemble_member_pressure{reason="MemoryPressure"}) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A member is close to its memory limit.
          description: "{{ $labels.namespace }}/{{ $labels.member }} can be OOMKilled. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepermemorypressure
      - alert: ZooKeeperWatchPressure
        expr: max by (namespace, ensemble, member) (zookeeper_ensemble_member_pressure{reason="WatchPressure"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Watches are filling a member's heap.
          description: "Watches use much of the heap of {{ $labels.namespace }}/{{ $labels.member }}. Run kubectl zk clients --sort-by watches {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperwatchpressure
      - alert: ZooKeeperSequencePressure
        expr: max by (namespace, ensemble) (zookeeper_ensemble_member_pressure{reason="SequencePressure"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A sequence counter is close to its limit.
          description: "Sequential creates under a znode of {{ $labels.namespace }}/{{ $labels.ensemble }} will fail. Run kubectl zk du {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepersequencepressure
      - alert: ZooKeeperChildListPressure
        expr: max by (namespace, ensemble) (zookeeper_ensemble_member_pressure{reason="ChildListPressure"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A child list is close to jute.maxbuffer.
          description: "Clients may become unable to list a znode of {{ $labels.namespace }}/{{ $labels.ensemble }}. Run kubectl zk du {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperchildlistpressure
      - alert: ZooKeeperVolumesTerminating
        expr: max by (namespace, ensemble) (zookeeper_ensemble_terminating_claims) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: PVCs are being deleted, and their data will be lost at the next restart.
          description: "{{ $value }} PVC(s) of {{ $labels.namespace }}/{{ $labels.ensemble }} are terminating. Do not delete any Pod. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepervolumesterminating
      - alert: ZooKeeperEnsembleStalled
        expr: max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="Stalled", status="true"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The ensemble needs manual action.
          description: "The operator cannot make progress on {{ $labels.namespace }}/{{ $labels.ensemble }}. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperensemblestalled
      - alert: ZooKeeperEnsembleNotReady
        # Excludes paused, stopped and stalled ensembles, and pending approvals. Ready stays false
        # when an update resumes, so last_over_time restarts the 30 minutes.
        expr: |
          time() - max by (namespace, ensemble, reason) (
            zookeeper_ensemble_condition_timestamp_seconds{condition="Ready", reason!~"AsSpecified|Following|Paused|Stopped|UpdatePaused|ApprovalNeeded"}
          ) > 1800
            unless on (namespace, ensemble) last_over_time(
              zookeeper_ensemble_condition_timestamp_seconds{condition="Ready", reason=~"Paused|UpdatePaused|ApprovalNeeded"}[30m]
            )
            unless on (namespace, ensemble) zookeeper_ensemble_condition{condition="Stalled", status="true"} == 1
        labels:
          severity: warning
        annotations:
          summary: The ensemble has not been ready for 30 minutes.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} is not ready, with the reason {{ $labels.reason }}. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperensemblenotready
      - alert: ZooKeeperWaitsForAPerson
        expr: |
          time() - max by (namespace, ensemble, reason) (
            zookeeper_ensemble_condition_timestamp_seconds{condition="Ready", reason=~"Paused|UpdatePaused|ApprovalNeeded"}
          ) > 86400
        labels:
          severity: info
        annotations:
          summary: The ensemble has been paused or awaiting approval for a day.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} has had the reason {{ $labels.reason }} for over a day. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperwaitsforaperson
      - alert: ZooKeeperNotFaultTolerant
        # ZooKeeperMemberNotServing covers the other reason.
        expr: count by (namespace, ensemble) (zookeeper_ensemble_condition_timestamp_seconds{condition="FaultTolerant", reason="QuorumInOnePlace"})
        for: 1h
        labels:
          severity: info
        annotations:
          summary: Losing one node or zone would lose the quorum.
          description: "Too many voters of {{ $labels.namespace }}/{{ $labels.ensemble }} share a node or zone. See its FaultTolerant condition."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepernotfaulttolerant
      - alert: ZooKeeperCertificateNotRenewed
        expr: max by (namespace, ensemble) (zookeeper_ensemble_certificate_renew_by_timestamp_seconds) < time()
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate for client TLS expires soon or has expired.
          description: "The certificate of {{ $labels.namespace }}/{{ $labels.ensemble }} is overdue for renewal. Run kubectl zk status {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepercertificatenotrenewed
      - alert: ZooKeeperOperatorAbsent
        expr: absent(controller_runtime_active_workers{controller="zookeeperensemble"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape any ZooKeeper operator.
          description: "Ensembles keep serving, but may not be repaired, scaled or updated. Check the operator's Pod and its metrics endpoint."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperoperatorabsent
  - name: zookeeper-backups
    rules:
      - alert: ZooKeeperArchiverDown
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="ArchiverDown"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The archiver is down or does not match the spec.
          description: "Writes to {{ $labels.namespace }}/{{ $labels.ensemble }} may not be backed up. Run kubectl zk status {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperarchiverdown
      - alert: ZooKeeperBackupStoreErrors
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="StoreFailing"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Requests to the backup store are failing.
          description: "The archiver of {{ $labels.namespace }}/{{ $labels.ensemble }} cannot use its object store or PVC. Run kubectl zk status {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperbackupstoreerrors
      - alert: ZooKeeperArchiveLagging
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="ArchiveLagging"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Recent writes are not backed up.
          description: "The archive of {{ $labels.namespace }}/{{ $labels.ensemble }} lags by more than spec.backup.maxLagSeconds, or the archiver finds no leader. Run kubectl zk status {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperarchivelagging
      - alert: ZooKeeperArchiveDamaged
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="ArchiveDamaged"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The newest backup is missing or corrupt.
          description: "Recent writes to {{ $labels.namespace }}/{{ $labels.ensemble }} may not be restorable. Run kubectl zk status {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperarchivedamaged
      - alert: ZooKeeperRecoveryWindowShortened
        expr: |-
          max by (namespace, ensemble) (zookeeper_backup_recovery_window_seconds < zookeeper_backup_recovery_window_target_seconds)
          and
          max by (namespace, ensemble) (zookeeper_backup_recovery_window_start_timestamp_seconds)
          > min by (namespace, ensemble) (min_over_time(zookeeper_backup_recovery_window_start_timestamp_seconds[6h]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The recovery window has lost history.
          description: "The unbroken recovery window of {{ $labels.namespace }}/{{ $labels.ensemble }} has shrunk to {{ $value | humanizeDuration }}. Run kubectl zk backups {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperrecoverywindowshortened
      - alert: ZooKeeperBackupTooOld
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="NoRecentBase"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Scheduled base backups are missing.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} has no recent base backup. Run kubectl zk status {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperbackuptooold
      - alert: ZooKeeperBackupNotVerified
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="Unverified"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Backup verification failed or cannot run.
          description: "The backups of {{ $labels.namespace }}/{{ $labels.ensemble }} may not be restorable. Run kubectl zk status {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperbackupnotverified
  - name: zookeeper-servers
    rules:
      - alert: ZooKeeperDigestMismatch
        expr: increase(zookeeper_server_digest_mismatches_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: A member's data differs from the leader's.
          description: "{{ $labels.namespace }}/{{ $labels.pod }} reported a digest mismatch. Its clients may read inconsistent data. Check its log."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperdigestmismatch
      - alert: ZooKeeperUnrecoverableError
        # A follower also counts this error when it loses the leader during a request. Several members
        # then start an election, whereas a follower with its own error starts one alone. An error on
        # the leader, such as a zxid rollover, is indistinguishable from a restart. The only member of an ensemble is always its leader.
        # A server that cannot write its log exits, so the operator reports that.
        expr: |
          increase(zookeeper_server_unrecoverable_errors_total[15m]) > 0
            unless on (namespace, ensemble) count by (namespace, ensemble) (
              max by (namespace, ensemble, pod) (increase(zookeeper_server_elections_total[15m])) > 0
            ) > 1
            unless on (namespace, ensemble) (
              increase(zookeeper_server_elections_total[15m]) > 0
                and on (namespace, ensemble) sum by (namespace, ensemble) (max by (namespace, ensemble, role) (zookeeper_ensemble_replicas)) == 1
            )
          or count by (namespace, ensemble, pod) (
            label_replace(time() - zookeeper_ensemble_member_last_failure_timestamp_seconds{reason="NotWritable"} < 900, "pod", "$1", "member", "(.*)")
              unless on (namespace, pod) zookeeper_member_state{state=~"leading|following|observing"} == 1
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A server thread exited with an unrecoverable error.
          description: "The server in {{ $labels.namespace }}/{{ $labels.pod }} may no longer process requests. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}, and search its log for 'Severe unrecoverable error'."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperunrecoverableerror
      - alert: ZooKeeperVolumeFull
        # On a very large volume, the agent purges only when a few percent are free.
        # A member exits on a full volume, and then exports nothing. The operator still reports the cause.
        expr: |
          count by (namespace, ensemble, pod) (
            zookeeper_member_volume_available_bytes / zookeeper_member_volume_capacity_bytes < 0.03
              unless (zookeeper_member_volume_available_bytes > 8 * 1024 ^ 3
                and zookeeper_member_volume_needed_bytes / zookeeper_member_volume_capacity_bytes < 0.6)
            or (
              label_replace(time() - zookeeper_ensemble_member_last_failure_timestamp_seconds{reason="DiskFull"} < 900, "pod", "$1", "member", "(.*)")
                unless on (namespace, pod) zookeeper_member_state{state=~"leading|following|observing"} == 1
            )
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A volume has less than 3% free space.
          description: "A volume of {{ $labels.namespace }}/{{ $labels.pod }} is full, or almost full. Run kubectl zk why {{ $labels.ensemble }} -n {{ $labels.namespace }}, and expand it in spec.storage."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepervolumefull
      - alert: ZooKeeperVolumeFilling
        # Falling free space is normal while the agent can purge it. Earlier agents neither purge
        # nor export the needed bytes.
        expr: |
          (
            zookeeper_member_volume_available_bytes / zookeeper_member_volume_capacity_bytes < 0.4
              and ignoring (instance) predict_linear(min without (instance) (zookeeper_member_volume_available_bytes)[6h:1m], 24 * 3600) < 0
            or zookeeper_member_volume_available_bytes / zookeeper_member_volume_capacity_bytes < 0.15
          ) unless zookeeper_member_volume_available_bytes / zookeeper_member_volume_capacity_bytes < 0.03
            unless zookeeper_member_volume_needed_bytes / zookeeper_member_volume_capacity_bytes < 0.6
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A volume is almost full, or will be within a day.
          description: "The {{ $labels.volume }} volume of {{ $labels.namespace }}/{{ $labels.pod }} has {{ $value | humanizePercentage }} free space. Expand it in spec.storage."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepervolumefilling
      - alert: ZooKeeperFsyncSlow
        expr: |
          rate(zookeeper_server_fsync_duration_seconds_sum[5m]) / rate(zookeeper_server_fsync_duration_seconds_count[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Transaction log fsync latency is above 100 ms.
          description: "An fsync in {{ $labels.namespace }}/{{ $labels.pod }} takes {{ $value | humanizeDuration }} on average. Check the volume's IOPS and other users of the disk."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperfsyncslow
      - alert: ZooKeeperWritesSlow
        # The threshold is a bucket's bound, because quantiles are interpolated. A server without the launcher exports only the mean.
        expr: |
          histogram_quantile(0.99, rate(zookeeper_server_write_duration_seconds_bucket[5m])) > 1.024
            or rate(zookeeper_server_write_duration_seconds_sum[5m]) / rate(zookeeper_server_write_duration_seconds_count[5m]) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Write latency is above one second.
          description: "The slowest writes through {{ $labels.namespace }}/{{ $labels.pod }} take {{ $value | humanizeDuration }} or more. Run kubectl zk top {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperwritesslow
      - alert: ZooKeeperConnectionsRejected
        expr: increase(zookeeper_server_connections_rejected_total[10m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A server is rejecting connections at its connection limit.
          description: "{{ $labels.namespace }}/{{ $labels.pod }} is rejecting client connections. Look for a client that leaks connections, or raise maxClientCnxns."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperconnectionsrejected
      - alert: ZooKeeperElectionsOften
        expr: max by (namespace, ensemble) (increase(zookeeper_server_elections_total[1h])) > 5
        labels:
          severity: warning
        annotations:
          summary: The ensemble had more than five leader elections in an hour.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} had {{ $value | humanize }} leader elections in the last hour. Check its events, GC pauses, disks and network."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperelectionsoften
      - alert: ZooKeeperMemberNotScraped
        # ZooKeeperMemberNotServing covers members that are down.
        expr: |
          max by (namespace, ensemble, pod) (up{ensemble!=""}) == 0
            unless on (namespace, ensemble) zookeeper_ensemble_members{health!="Serving"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape a member.
          description: "Server alerts for {{ $labels.namespace }}/{{ $labels.pod }} cannot fire. Check that Prometheus can reach port 7000."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepermembernotscraped
      - alert: ZooKeeperRequestsWaiting
        expr: zookeeper_server_outstanding_requests > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Requests are queuing on a server.
          description: "{{ $labels.namespace }}/{{ $labels.pod }} has {{ $value }} outstanding requests. Run kubectl zk top {{ $labels.ensemble }} -n {{ $labels.namespace }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperrequestswaiting
      - alert: ZooKeeperFileDescriptorsLow
        expr: zookeeper_server_open_fds / zookeeper_server_max_fds > 0.85
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A server is running out of file descriptors.
          description: "{{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its file descriptors. Look for a client that leaks connections."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperfiledescriptorslow
      - alert: ZooKeeperVersionLosesWrites
        expr: max by (namespace, ensemble, version) (zookeeper_member_info{version=~"3[.][78][.].+|3[.]9[.][0-3]"})
        for: 1h
        labels:
          severity: info
        annotations:
          summary: The ZooKeeper version has known data loss bugs.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} runs ZooKeeper {{ $labels.version }}. Upgrade to 3.9.7 or later."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperversionloseswrites
  - name: zookeeper-operator
    rules:
      - alert: ZooKeeperOperatorErrors
        expr: sum(rate(controller_runtime_reconcile_errors_total{controller="zookeeperensemble"}[5m])) > 0.05
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The operator's reconciles keep failing.
          description: "{{ $value | humanize }} reconciles fail per second. Check the operator's log."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperoperatorerrors
