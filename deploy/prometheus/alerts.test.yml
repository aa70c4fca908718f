# promtool test rules deploy/prometheus/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'holdfast_moves{job="holdfast",instance="a",state="running"}', values: '2x120' }
      - { series: 'holdfast_moves{job="holdfast",instance="a",state="waiting"}', values: '0x120' }
      - { series: 'holdfast_moves_progress_ratio{job="holdfast",instance="a"}', values: '0.4x120' }
      # Partition 3 gets a leader on another node after four elections.
      - { series: 'holdfast_partition_term{job="partitions",instance="a",partition="3"}', values: '5x10 _x110' }
      - { series: 'holdfast_partition_term{job="partitions",instance="b",partition="3"}', values: '_x11 9x109' }
      - { series: 'holdfast_partition_term{job="partitions",instance="b",partition="4"}', values: '9x120' }
      # Node b has no limit.
      - { series: 'holdfast_memory_bytes{job="holdfast",instance="a"}', values: '800x120' }
      - { series: 'holdfast_memory_limit_bytes{job="holdfast",instance="a"}', values: '1000x120' }
      - { series: 'holdfast_memory_bytes{job="holdfast",instance="b"}', values: '800x120' }
      - { series: 'holdfast_memory_limit_bytes{job="holdfast",instance="b"}', values: '0x120' }
      # Node c is a full cache.
      - { series: 'holdfast_memory_bytes{job="holdfast",instance="c"}', values: '985+1x120' }
      - { series: 'holdfast_memory_limit_bytes{job="holdfast",instance="c"}', values: '1100x120' }
      - { series: 'holdfast_memory_evicts{job="holdfast",instance="c"}', values: '1x120' }
      - { series: 'holdfast_disk_free_bytes{job="holdfast",instance="a"}', values: '1000000-5000x120' }
      - { series: 'holdfast_disk_size_bytes{job="holdfast",instance="a"}', values: '1000000x120' }
      - { series: 'holdfast_requests_total{job="holdfast",instance="a",operation="put",outcome="done"}', values: '0+6000x120' }
      - { series: 'holdfast_requests_total{job="holdfast",instance="a",operation="put",outcome="refused"}', values: '0+60x120' }
    promql_expr_test:
      - expr: 'count by (alertname, instance, partition) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="HoldfastDiskFullSoon", instance="a"}', value: 1 }
          - { labels: '{alertname="HoldfastLeadersUnsteady", partition="3"}', value: 1 }
          - { labels: '{alertname="HoldfastMemoryNearlyFull", instance="a"}', value: 1 }
          - { labels: '{alertname="HoldfastMovesStuck", instance="a"}', value: 1 }
          - { labels: '{alertname="HoldfastRequestsRefused"}', value: 1 }
  - interval: 1m
    input_series:
      # Neither cluster has ever had a backup, so there is no timestamp that could get old.
      - { series: 'holdfast_problems{job="failing",instance="a",code="backup-failing"}', values: '1x30' }
      - { series: 'holdfast_problems{job="paused",instance="a",code="backup-paused"}', values: '1x30' }
      - { series: 'holdfast_backup_until_timestamp_seconds{job="stalled",instance="a"}', values: '1x30' }
      - { series: 'holdfast_backup_until_timestamp_seconds{job="healthy",instance="a"}', values: '0+60x30' }
    promql_expr_test:
      - expr: 'count by (job) (ALERTS{alertname="HoldfastBackupOld", alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - { labels: '{job="failing"}', value: 1 }
          - { labels: '{job="paused"}', value: 1 }
          - { labels: '{job="stalled"}', value: 1 }
  - interval: 1m
    input_series:
      - { series: 'holdfast_standby{job="primary",instance="a"}', values: '0x10' }
      - { series: 'holdfast_standby{job="healthy",instance="a"}', values: '1x10' }
      - { series: 'holdfast_standby_state{job="healthy",instance="a",state="failing"}', values: '0x10' }
      - { series: 'holdfast_standby_lag_seconds{job="healthy",instance="a"}', values: '0.2x10' }
      - { series: 'holdfast_standby{job="slow",instance="a"}', values: '1x10' }
      - { series: 'holdfast_standby_state{job="slow",instance="a",state="failing"}', values: '0x10' }
      - { series: 'holdfast_standby_lag_seconds{job="slow",instance="a"}', values: '40x10' }
      # A standby has no lag until its copy is complete.
      - { series: 'holdfast_standby{job="copying",instance="a"}', values: '1x10' }
      # These two lack writes too, but raise only one alert each.
      - { series: 'holdfast_standby{job="cut",instance="a"}', values: '1x10' }
      - { series: 'holdfast_standby_state{job="cut",instance="a",state="failing"}', values: '1x10' }
      - { series: 'holdfast_standby_lag_seconds{job="cut",instance="a"}', values: '0+60x10' }
      - { series: 'holdfast_standby{job="diverged",instance="a"}', values: '1x10' }
      - { series: 'holdfast_standby_state{job="diverged",instance="a",state="diverged"}', values: '1x10' }
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="HoldfastStandbyBehind", job="copying"}', value: 1 }
          - { labels: '{alertname="HoldfastStandbyBehind", job="slow"}', value: 1 }
          - { labels: '{alertname="HoldfastStandbyNotFollowing", job="cut"}', value: 1 }
          - { labels: '{alertname="HoldfastStandbyNotFollowing", job="diverged"}', value: 1 }
