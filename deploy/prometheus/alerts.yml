# docs/operations/alerts.md explains how to respond to each alert. The rules assume that the scrape job is named holdfast.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNotScraped
        expr: 'up{job="holdfast"} == 0'
        for: 2m
        labels: { severity: page }
        annotations:
          summary: 'Holdfast on {{ $labels.instance }} cannot be scraped'
          description: 'Prometheus gets no response from {{ $labels.instance }}.'
          runbook_url: docs/operations/alerts.md#holdfastnotscraped
      - alert: HoldfastNodeDown
        expr: 'max by (job) (holdfast_nodes{state="down"}) > 0'
        for: 5m
        labels: { severity: warn }
        annotations:
          summary: '{{ $value }} nodes of {{ $labels.job }} are down'
          description: 'The other nodes have been unable to reach them for 5 minutes.'
          runbook_url: docs/operations/alerts.md#holdfastnodedown
      - alert: HoldfastPartitionUnavailable
        expr: 'max by (job) (holdfast_partitions{state="no-leader"}) > 0'
        for: 30s
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.job }} have no leader'
          description: 'Writes and linearizable reads of their keys fail.'
          runbook_url: docs/operations/alerts.md#holdfastpartitionunavailable
      - alert: HoldfastQuorumAtRisk
        expr: 'max by (job) (holdfast_partitions_at_risk) > 0'
        for: 10m
        labels: { severity: page }
        annotations:
          summary: 'One more failure would stop {{ $value }} partitions of {{ $labels.job }}'
          description: 'These partitions have only the minimum number of replicas for a quorum.'
          runbook_url: docs/operations/alerts.md#holdfastquorumatrisk
      - alert: HoldfastLeadersUnsteady
        expr: |
          max by (job, partition) (max_over_time(holdfast_partition_term[1h]))
          - min by (job, partition) (min_over_time(holdfast_partition_term[1h])) > 3
        labels: { severity: warn }
        annotations:
          summary: 'Partition {{ $labels.partition }} of {{ $labels.job }} had {{ $value }} elections in an hour'
          description: 'Each election pauses writes to the partition for about half a second.'
          runbook_url: docs/operations/alerts.md#holdfastleadersunsteady
      - alert: HoldfastLogSlow
        expr: 'holdfast_log_sync_seconds{quantile="0.99"} > 0.1'
        for: 10m
        labels: { severity: warn }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is slow'
          description: 'The 99th percentile of log sync time is {{ $value | humanizeDuration }}, which delays writes.'
          runbook_url: docs/operations/alerts.md#holdfastlogslow
      - alert: HoldfastDiskNearlyFull
        expr: '1 - holdfast_disk_free_bytes / holdfast_disk_size_bytes > 0.75'
        for: 15m
        labels: { severity: warn }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full'
          description: 'Writes will be refused when it is full.'
          runbook_url: docs/operations/alerts.md#holdfastdisknearlyfull
      - alert: HoldfastDiskAlmostFull
        expr: '1 - holdfast_disk_free_bytes / holdfast_disk_size_bytes > 0.9'
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full'
          description: 'Writes are about to be refused.'
          runbook_url: docs/operations/alerts.md#holdfastdiskalmostfull
      - alert: HoldfastDiskFullSoon
        expr: 'predict_linear(holdfast_disk_free_bytes[1h], 4 * 3600) < 0'
        for: 15m
        labels: { severity: page }
        annotations:
          summary: 'The disk of {{ $labels.instance }} will be full within 4 hours'
          description: 'This estimate is based on the growth in the last hour.'
          runbook_url: docs/operations/alerts.md#holdfastdiskfullsoon
      - alert: HoldfastMemoryNearlyFull
        expr: 'holdfast_memory_bytes / (holdfast_memory_limit_bytes > 0) > 0.75 unless holdfast_memory_evicts == 1'
        for: 15m
        labels: { severity: warn }
        annotations:
          summary: 'Key memory on {{ $labels.instance }} is {{ $value | humanizePercentage }} full'
          description: 'Writes will be refused when it is full.'
          runbook_url: docs/operations/alerts.md#holdfastmemorynearlyfull
      - alert: HoldfastMemoryAlmostFull
        expr: 'holdfast_memory_bytes / (holdfast_memory_limit_bytes > 0) > 0.9 unless holdfast_memory_evicts == 1'
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'Key memory on {{ $labels.instance }} is {{ $value | humanizePercentage }} full'
          description: 'Writes are about to be refused.'
          runbook_url: docs/operations/alerts.md#holdfastmemoryalmostfull
      - alert: HoldfastMemoryFullSoon
        expr: 'predict_linear(holdfast_memory_bytes[1h], 4 * 3600) > (holdfast_memory_limit_bytes > 0) unless holdfast_memory_evicts == 1'
        for: 15m
        labels: { severity: page }
        annotations:
          summary: 'Key memory on {{ $labels.instance }} will be full within 4 hours'
          description: 'This estimate is based on the growth in the last hour.'
          runbook_url: docs/operations/alerts.md#holdfastmemoryfullsoon
      - alert: HoldfastCertificateEnds
        expr: 'holdfast_certificate_end_timestamp_seconds - time() < 14 * 86400'
        for: 1h
        labels: { severity: warn }
        annotations:
          summary: 'The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          description: 'Clients and other nodes will reject it after it expires.'
          runbook_url: docs/operations/alerts.md#holdfastcertificateends
      - alert: HoldfastClockOff
        expr: 'abs(holdfast_clock_offset_seconds) > 0.5'
        for: 5m
        labels: { severity: warn }
        annotations:
          summary: 'The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}'
          description: 'It differs from the clocks of most other nodes.'
          runbook_url: docs/operations/alerts.md#holdfastclockoff
      - alert: HoldfastMovesStuck
        expr: |
          sum without (state) (holdfast_moves) > 0
          and changes(holdfast_moves_progress_ratio[30m]) == 0
          and sum without (state) (changes(holdfast_moves[30m])) == 0
        for: 5m
        labels: { severity: warn }
        annotations:
          summary: '{{ $value }} replica moves in {{ $labels.job }} are stuck'
          description: 'No data has been copied for 30 minutes.'
          runbook_url: docs/operations/alerts.md#holdfastmovesstuck
      - alert: HoldfastKeysLocked
        expr: 'max by (job) (holdfast_problems{code="keys-locked"}) > 0'
        for: 1m
        labels: { severity: warn }
        annotations:
          summary: 'A stuck transaction is locking keys in {{ $labels.job }}'
          description: 'The transaction is waiting for its coordinating partition. Requests for its keys are blocked.'
          runbook_url: docs/operations/alerts.md#holdfastkeyslocked
      - alert: HoldfastReplicasDiffer
        expr: 'max by (job) (holdfast_problems{code=~"replica-differs-again|replicas-disagree"}) > 0'
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'Replicas of {{ $labels.job }} differ and could not be repaired'
          description: 'A machine may have faulty memory or a faulty disk.'
          runbook_url: docs/operations/alerts.md#holdfastreplicasdiffer
      - alert: HoldfastBackupOld
        expr: |
          time() - max by (job) (holdfast_backup_until_timestamp_seconds) > 900
          or max by (job) (holdfast_problems{code=~"backup-failing|backup-paused"}) > 0
        for: 10m
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.job }} is not being backed up'
          description: 'If the cluster is lost, recent writes cannot be restored.'
          runbook_url: docs/operations/alerts.md#holdfastbackupold
      - alert: HoldfastBackupUnchecked
        expr: 'time() - max by (job) (holdfast_backup_checked_timestamp_seconds) > 3 * 86400'
        for: 1h
        labels: { severity: warn }
        annotations:
          summary: 'No backup of {{ $labels.job }} has been verified for {{ $value | humanizeDuration }}'
          description: 'The latest backups may not be restorable.'
          runbook_url: docs/operations/alerts.md#holdfastbackupunchecked
      - alert: HoldfastStandbyNotFollowing
        expr: 'max by (job) (holdfast_standby_state{state=~"failing|diverged"}) > 0'
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'The standby in {{ $labels.job }} gets no changes from its primary'
          description: 'The primary is lost, the link is broken, or the standby has diverged.'
          runbook_url: docs/operations/alerts.md#holdfaststandbynotfollowing
      - alert: HoldfastStandbyBehind
        expr: |
          max by (job) (
            (holdfast_standby_lag_seconds > 30 or (holdfast_standby == 1 unless holdfast_standby_lag_seconds))
            unless ignoring (state) (holdfast_standby_state{state=~"failing|diverged"} == 1)
          )
        for: 5m
        labels: { severity: warn }
        annotations:
          summary: 'The standby in {{ $labels.job }} is more than 30 seconds behind, or has no complete copy'
          description: 'If the primary is lost now, so are the writes that the standby lacks.'
          runbook_url: docs/operations/alerts.md#holdfaststandbybehind
      - alert: HoldfastRequestsRefused
        expr: |
          sum by (job) (rate(holdfast_requests_total{outcome=~"refused|unknown"}[5m]))
          / sum by (job) (rate(holdfast_requests_total[5m])) > 0.001
        for: 10m
        labels: { severity: warn }
        annotations:
          summary: '{{ $labels.job }} refuses {{ $value | humanizePercentage }} of all requests'
          description: 'These requests were refused or have an unknown outcome because of server-side problems.'
          runbook_url: docs/operations/alerts.md#holdfastrequestsrefused
