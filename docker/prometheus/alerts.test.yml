# promtool test rules docker/prometheus/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: Failing writes raise an alarm even if there was no read
    interval: 1m
    input_series:
      - series: gossipcluster_store_write_duration_seconds_count{instance="n1", outcome="unavailable"}
        values: 0+60x30
      - series: gossipcluster_store_read_duration_seconds_count{instance="n1", outcome="written"}
        values: 0x30
      - series: gossipcluster_store_write_duration_seconds_count{instance="n1", outcome="written"}
        values: 0+60x30
    alert_rule_test:
      - eval_time: 20m
        alertname: RequestsFail
        exp_alerts:
          - exp_annotations:
              runbook: docs/reference/metrics.md#requests
              summary: "50% of all requests get 503. Run gossip doctor: it names nodes that are away and disks that refuse writes."

  - name: A healthy release does not hide the failures of another
    interval: 1m
    input_series:
      - series: gossipcluster_store_read_duration_seconds_count{namespace="shop", release="a", outcome="unavailable"}
        values: 0+60x30
      - series: gossipcluster_store_write_duration_seconds_count{namespace="shop", release="a", outcome="unavailable"}
        values: 0+60x30
      - series: gossipcluster_store_write_duration_seconds_count{namespace="shop", release="a", outcome="written"}
        values: 0+120x30
      - series: gossipcluster_store_write_duration_seconds_count{namespace="shop", release="b", outcome="written"}
        values: 0+60000x30
      - series: gossipcluster_store_write_duration_seconds_count{namespace="test", release="a", outcome="written"}
        values: 0+60000x30
    alert_rule_test:
      - eval_time: 20m
        alertname: RequestsFail
        exp_alerts:
          - exp_labels: {namespace: shop, release: a}
            exp_annotations:
              runbook: docs/reference/metrics.md#requests
              summary: "50% of all requests get 503. Run gossip doctor: it names nodes that are away and disks that refuse writes."

  - name: A node that is too slow is named, once the sender has been up for a while
    interval: 1m
    input_series:
      - series: gossipcluster_links_dropped_bytes_total{instance="n1", peer="n2"}
        values: 0+1000x40
      - series: gossipcluster_links_reachable{instance="n1", peer="n2"}
        values: 1x40
      - series: gossipcluster_node_uptime_seconds{instance="n1"}
        values: 0+60x40
    alert_rule_test:
      - eval_time: 10m
        alertname: PeerDoesNotKeepUp
      - eval_time: 30m
        alertname: PeerDoesNotKeepUp
        exp_alerts:
          - exp_labels: {instance: n1, peer: n2}
            exp_annotations:
              runbook: docs/reference/metrics.md#links
              summary: "n2 is too slow for what n1 sends. Reduce its load or its weight."

  - name: A region that stays behind raises one alarm for all nodes
    interval: 1m
    input_series:
      - series: gossipcluster_regions_behind_age_seconds{instance="n1", from="eu", region="us"}
        values: 0+60x20
      - series: gossipcluster_regions_behind_age_seconds{instance="n2", from="eu", region="us"}
        values: 0+30x20
    alert_rule_test:
      - eval_time: 10m
        alertname: RegionIsBehind
        exp_alerts:
          - exp_labels: {from: eu, region: us}
            exp_annotations:
              runbook: docs/operate/regions.md#see-how-far-a-region-is-behind
              summary: "us has lacked changes of eu for 10m 0s. Run gossip entropy."

  - name: A node that does not answer raises an alarm
    interval: 1m
    input_series:
      - series: up{job="gossip-cluster", instance="n1"}
        values: 1 1 0x20
    alert_rule_test:
      - eval_time: 15m
        alertname: NodeDoesNotAnswer
        exp_alerts:
          - exp_labels: {instance: n1, job: gossip-cluster}
            exp_annotations:
              runbook: docs/incidents/node-down.md
              summary: "n1 does not answer. Start its process again; it fetches what it missed."

  - name: The alarm for memory fires before a write is refused
    interval: 1m
    input_series:
      - series: gossipcluster_memory_used_bytes{instance="n1"}
        values: 80+1x30
      - series: gossipcluster_memory_writable_bytes{instance="n1"}
        values: 100x30
      - series: gossipcluster_memory_refused_total{instance="n1"}
        values: 0x20 1+1x10
    alert_rule_test:
      - eval_time: 10m
        alertname: MemoryIsNearlyFull
      - eval_time: 15m
        alertname: MemoryIsNearlyFull
        exp_alerts:
          - exp_labels: {instance: n1}
            exp_annotations:
              runbook: docs/incidents/memory-full.md
              summary: "n1 uses 95% of the memory for writes. Delete keys, or add memory or nodes."
      - eval_time: 15m
        alertname: MemoryRefusesWrites
      - eval_time: 25m
        alertname: MemoryRefusesWrites
        exp_alerts:
          - exp_labels: {instance: n1}
            exp_annotations:
              runbook: docs/incidents/memory-full.md
              summary: "n1 refuses writes for lack of memory. Run gossip doctor."

  - name: a backup is overdue only if no node knows a newer one
    interval: 1m
    input_series:
      - series: gossipcluster_backup_overdue{instance="n1"}
        values: 1x30
      - series: gossipcluster_backup_overdue{instance="n2"}
        values: 0x15 1x15
    alert_rule_test:
      - eval_time: 15m
        alertname: BackupIsOverdue
      - eval_time: 25m
        alertname: BackupIsOverdue
        exp_alerts:
          - exp_annotations:
              runbook: docs/operate/backup.md#when-a-backup-is-overdue
              summary: "The backup is overdue. Read the log of the job that makes it."
