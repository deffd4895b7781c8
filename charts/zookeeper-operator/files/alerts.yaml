# Rules for Prometheus, as they are. What each alert means, and what to do about it:
# docs/operations/alerts.md. Those about ensembles need the operator's metrics, those
# about servers the members'; every series has the labels namespace and ensemble.
groups:
  - name: zookeeper-ensembles
    rules:
      - alert: ZooKeeperQuorumLost
        # Available is false as well while nothing serves yet, and where nothing is to serve.
        expr: |
          max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="Available", status="false"}) == 1
            unless on (namespace, ensemble) zookeeper_ensemble_condition_timestamp_seconds{condition="Available", reason=~"Forming|Stopped"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The ensemble commits no writes.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} has no quorum."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperquorumlost
      - alert: ZooKeeperNoMemberServes
        # The members' own word, for where no operator tells.
        expr: |
          sum by (namespace, ensemble) (zookeeper_member_state{state=~"leading|following|observing"}) == 0
            unless on (namespace, ensemble) zookeeper_ensemble_info
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No member serves, and no operator looks after the ensemble.
          description: "No member of {{ $labels.namespace }}/{{ $labels.ensemble }} serves."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepernomemberserves
      - alert: ZooKeeperAvailabilityUnknown
        expr: max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="Available", status="unknown"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Nobody can tell whether the ensemble serves.
          description: "The operator cannot tell whether {{ $labels.namespace }}/{{ $labels.ensemble }} serves; clients may be served all the same."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperavailabilityunknown
      - alert: ZooKeeperMemberNotServing
        expr: |
          sum by (namespace, ensemble) (max by (namespace, ensemble, health) (zookeeper_ensemble_members{health!="Serving"})) > 0
            unless on (namespace, ensemble) zookeeper_ensemble_condition_timestamp_seconds{condition="Available", reason="Stopped"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Members do not serve; one more may be one too many.
          description: "{{ $value }} members of {{ $labels.namespace }}/{{ $labels.ensemble }} do not serve."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepermembernotserving
      - alert: ZooKeeperVolumesTerminating
        expr: max by (namespace, ensemble) (zookeeper_ensemble_terminating_claims) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Volume claims are being deleted, and go with the data at the next restart.
          description: "{{ $value }} volume claims of {{ $labels.namespace }}/{{ $labels.ensemble }} are being deleted."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepervolumesterminating
      - alert: ZooKeeperEnsembleStalled
        expr: max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="Stalled", status="true"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Only a person can help.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} goes on only once a person helps; its status says how."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperensemblestalled
      - alert: ZooKeeperEnsembleNotReady
        # Without what a person has decided, what waits for a person, and what another alert tells. Ready
        # stays false when a person lets an update go on, so the half hour begins anew then.
        expr: |
          time() - max by (namespace, ensemble, reason) (
            zookeeper_ensemble_condition_timestamp_seconds{condition="Ready", reason!~"AsSpecified|Paused|Stopped|UpdatePaused|ApprovalNeeded"}
          ) > 1800
            unless on (namespace, ensemble) last_over_time(
              zookeeper_ensemble_condition_timestamp_seconds{condition="Ready", reason=~"Paused|UpdatePaused|ApprovalNeeded"}[30m]
            )
            unless on (namespace, ensemble) zookeeper_ensemble_condition{condition="Stalled", status="true"} == 1
        labels:
          severity: warning
        annotations:
          summary: The ensemble has not been as specified for half an hour.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} is not as specified: {{ $labels.reason }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperensemblenotready
      - alert: ZooKeeperWaitsForAPerson
        expr: |
          time() - max by (namespace, ensemble, reason) (
            zookeeper_ensemble_condition_timestamp_seconds{condition="Ready", reason=~"Paused|UpdatePaused|ApprovalNeeded"}
          ) > 86400
        labels:
          severity: info
        annotations:
          summary: A pause or an approval is a day old.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} has waited for a person for a day: {{ $labels.reason }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperwaitsforaperson
      - alert: ZooKeeperNotFaultTolerant
        expr: max by (namespace, ensemble) (zookeeper_ensemble_condition{condition="FaultTolerant", status="false"}) == 1
        for: 1h
        labels:
          severity: info
        annotations:
          summary: The loss of one node, or of one zone, takes the quorum.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} does not survive the loss of a single node or zone."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepernotfaulttolerant
      - alert: ZooKeeperCertificateNotRenewed
        expr: max by (namespace, ensemble) (zookeeper_ensemble_certificate_renew_by_timestamp_seconds) < time()
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate that members show to clients ends soon, or has ended.
          description: "The certificate of {{ $labels.namespace }}/{{ $labels.ensemble }} should have been renewed."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepercertificatenotrenewed
      - alert: ZooKeeperOperatorAbsent
        expr: absent(controller_runtime_active_workers{controller="zookeeperensemble"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: No ZooKeeper operator is being scraped; the ensembles run on, unattended.
          description: Nobody repairs, scales or updates ensembles, and nobody tells how they are.
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperoperatorabsent
  - name: zookeeper-backups
    rules:
      - alert: ZooKeeperArchiverDown
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="ArchiverDown"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The archiver does not run, or not as specified.
          description: "Nothing of {{ $labels.namespace }}/{{ $labels.ensemble }} is known to reach its store."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperarchiverdown
      - alert: ZooKeeperBackupStoreErrors
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="StoreFailing"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The store of the backups fails.
          description: "The archiver of {{ $labels.namespace }}/{{ $labels.ensemble }} cannot use its store."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperbackupstoreerrors
      - alert: ZooKeeperArchiveLagging
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="ArchiveLagging"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Recent writes are in no backup.
          description: "The archive of {{ $labels.namespace }}/{{ $labels.ensemble }} is further behind than spec.backup.maxLagSeconds allows."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperarchivelagging
      - alert: ZooKeeperBackupTooOld
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="NoRecentBase"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The schedule of the backups is not kept.
          description: "The store has no recent base of {{ $labels.namespace }}/{{ $labels.ensemble }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperbackuptooold
      - alert: ZooKeeperBackupNotVerified
        expr: max by (namespace, ensemble) (zookeeper_backup_problem{reason="Unverified"}) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A backup failed its test, or cannot be tested.
          description: "Nothing shows that {{ $labels.namespace }}/{{ $labels.ensemble }} can be restored."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperbackupnotverified
  - name: zookeeper-servers
    rules:
      - alert: ZooKeeperDigestMismatch
        expr: increase(zookeeper_server_digest_mismatches_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: The tree of a member differs from the leader's.
          description: "What {{ $labels.namespace }}/{{ $labels.pod }} holds differs from what its leader holds."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperdigestmismatch
      - alert: ZooKeeperUnrecoverableError
        # A follower that loses its leader in the middle of a request counts such an error too. Then
        # others look for a leader as well; after an error of its own a follower does so alone. That
        # of a leader cannot be told from a restart: another one leads by then.
        expr: |
          increase(zookeeper_server_unrecoverable_errors_total[15m]) > 0
            unless on (namespace, ensemble) count by (namespace, ensemble) (
              max by (namespace, ensemble, pod) (increase(zookeeper_server_elections_total[15m])) > 0
            ) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A thread of a server died of an error.
          description: "A thread of the server in {{ $labels.namespace }}/{{ $labels.pod }} died."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperunrecoverableerror
      - alert: ZooKeeperVolumeFull
        expr: zookeeper_member_volume_available_bytes / zookeeper_member_volume_capacity_bytes < 0.03
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A volume is full; the server ends at a write that finds no room.
          description: "{{ $value | humanizePercentage }} of the volume {{ $labels.volume }} of {{ $labels.namespace }}/{{ $labels.pod }} is free."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepervolumefull
      - alert: ZooKeeperVolumeFilling
        expr: |
          (
            zookeeper_member_volume_available_bytes / zookeeper_member_volume_capacity_bytes < 0.4
              and ignoring (instance) predict_linear(min without (instance) (zookeeper_member_volume_available_bytes)[6h:1m], 24 * 3600) < 0
            or zookeeper_member_volume_available_bytes / zookeeper_member_volume_capacity_bytes < 0.15
          ) unless zookeeper_member_volume_available_bytes / zookeeper_member_volume_capacity_bytes < 0.03
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A volume is almost full, or will be within a day.
          description: "{{ $value | humanizePercentage }} of the volume {{ $labels.volume }} of {{ $labels.namespace }}/{{ $labels.pod }} is free."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepervolumefilling
      - alert: ZooKeeperFsyncSlow
        expr: |
          rate(zookeeper_server_fsync_duration_seconds_sum[5m]) / rate(zookeeper_server_fsync_duration_seconds_count[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of a transaction log takes more than 100 ms for each flush.
          description: "A flush takes {{ $value | humanizeDuration }} in {{ $labels.namespace }}/{{ $labels.pod }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperfsyncslow
      - alert: ZooKeeperWritesSlow
        expr: |
          rate(zookeeper_server_write_duration_seconds_sum[5m]) / rate(zookeeper_server_write_duration_seconds_count[5m]) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Writes take more than a second.
          description: "A write through {{ $labels.namespace }}/{{ $labels.pod }} takes {{ $value | humanizeDuration }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperwritesslow
      - alert: ZooKeeperConnectionsRejected
        expr: increase(zookeeper_server_connections_rejected_total[10m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Clients are turned away, since there are as many connections as are allowed.
          description: "{{ $labels.namespace }}/{{ $labels.pod }} turns clients away."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperconnectionsrejected
      - alert: ZooKeeperElectionsOften
        expr: max by (namespace, ensemble) (increase(zookeeper_server_elections_total[1h])) > 5
        labels:
          severity: warning
        annotations:
          summary: The ensemble looked for a leader more than five times in an hour.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} looked for a leader {{ $value | humanize }} times in an hour."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperelectionsoften
      - alert: ZooKeeperMemberNotScraped
        # A member that is down has an alert of its own.
        expr: |
          max by (namespace, ensemble, pod) (up{ensemble!=""}) == 0
            unless on (namespace, ensemble) zookeeper_ensemble_members{health!="Serving"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Prometheus does not reach a member.
          description: "No alert about the server in {{ $labels.namespace }}/{{ $labels.pod }} can be raised."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeepermembernotscraped
      - alert: ZooKeeperRequestsWaiting
        expr: zookeeper_server_outstanding_requests > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Requests come faster than a server answers them.
          description: "{{ $value }} requests wait in {{ $labels.namespace }}/{{ $labels.pod }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperrequestswaiting
      - alert: ZooKeeperFileDescriptorsLow
        expr: zookeeper_server_open_fds / zookeeper_server_max_fds > 0.85
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A server has few file descriptors left.
          description: "{{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its file descriptors."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperfiledescriptorslow
      - alert: ZooKeeperVersionLosesWrites
        expr: max by (namespace, ensemble, version) (zookeeper_member_info{version=~"3[.][78][.].+|3[.]9[.][0-3]"})
        for: 1h
        labels:
          severity: info
        annotations:
          summary: The servers run a version with known bugs that lose data.
          description: "{{ $labels.namespace }}/{{ $labels.ensemble }} runs ZooKeeper {{ $labels.version }}."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperversionloseswrites
  - name: zookeeper-operator
    rules:
      - alert: ZooKeeperOperatorErrors
        expr: sum(rate(controller_runtime_reconcile_errors_total{controller="zookeeperensemble"}[5m])) > 0.05
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Passes of the operator keep failing.
          description: "{{ $value | humanize }} passes fail per second."
          runbook_url: https://github.com/zkensemble/zookeeper-operator/blob/main/docs/operations/alerts.md#zookeeperoperatorerrors
