# Alarms for a cluster. The annotation "runbook" names the page of the manual that says what to do.
# docs/reference/metrics.md explains the metrics. A test checks that each of them exists.
# The labels job, namespace and release tell clusters apart, so each rule keeps them.
groups:
  - name: gossip-cluster
    rules:
      - alert: NodeDoesNotAnswer
        expr: up{job="gossip-cluster"} == 0
        for: 5m
        annotations:
          runbook: docs/incidents/node-down.md
          summary: "{{ $labels.instance }} does not answer. Start its process again; it fetches what it missed."

      - alert: NodeDoesNotServe
        expr: gossipcluster_node_ready == 0
        for: 5m
        annotations:
          runbook: docs/incidents/node-down.md
          summary: "{{ $labels.instance }} runs and is not ready. Its /health/ready says what it waits for."

      - alert: MembersUnreachable
        expr: gossipcluster_node_members{reachable="false"} > 0
        for: 5m
        annotations:
          runbook: docs/incidents/network-split.md
          summary: "{{ $labels.instance }} cannot reach {{ $value }} members of the ring. Start them, or repair the network."

      - alert: RequestsFail
        # The label "kind" keeps reads apart from writes. Unlike "+", "or" also works if there is only one of them.
        expr: |
          sum by (job, namespace, release) (
            rate(gossipcluster_store_write_duration_seconds_count{outcome=~"unsatisfied|unavailable"}[5m])
            or label_replace(
              rate(gossipcluster_store_read_duration_seconds_count{outcome=~"unsatisfied|unavailable"}[5m]), "kind", "read", "", ""))
          / sum by (job, namespace, release) (
            rate(gossipcluster_store_write_duration_seconds_count[5m])
            or label_replace(rate(gossipcluster_store_read_duration_seconds_count[5m]), "kind", "read", "", "")) > 0.01
        for: 5m
        annotations:
          runbook: docs/reference/metrics.md#requests
          summary: "{{ $value | humanizePercentage }} of all requests get 503. Run gossip doctor: it names nodes that are away and disks that refuse writes."

      - alert: WritesGoShort
        expr: sum by (job, namespace, release) (rate(gossipcluster_store_write_duration_seconds_count{outcome="short"}[5m])) > 0
        for: 15m
        annotations:
          runbook: docs/incidents/majority-lost.md
          summary: "Writes are acknowledged with fewer copies than requested. Start the nodes that are away, or remove them from the ring."

      - alert: WritesAreSlow
        expr: |
          histogram_quantile(0.99,
            sum by (job, namespace, release, le) (rate(gossipcluster_store_write_duration_seconds_bucket[5m]))) > 1
        for: 10m
        annotations:
          runbook: docs/operate/slow-requests.md#where-the-time-went
          summary: "One write in a hundred takes more than {{ $value | humanizeDuration }}. Check disks, network and processors."

      - alert: MemoryIsNearlyFull
        expr: gossipcluster_memory_used_bytes / gossipcluster_memory_writable_bytes > 0.9
        for: 2m
        annotations:
          runbook: docs/incidents/memory-full.md
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the memory for writes. Delete keys, or add memory or nodes."

      - alert: MemoryRefusesWrites
        expr: increase(gossipcluster_memory_refused_total[5m]) > 0
        annotations:
          runbook: docs/incidents/memory-full.md
          summary: "{{ $labels.instance }} refuses writes for lack of memory. Run gossip doctor."

      - alert: ClientsHoldMemory
        expr: increase(gossipcluster_memory_disconnected_total[5m]) > 0
        annotations:
          runbook: docs/operate/operating.md#clients-that-hold-memory
          summary: "{{ $labels.instance }} has disconnected clients that do not read, or do not finish their requests."

      - alert: DiskTakesNoWrites
        expr: gossipcluster_storage_writable == 0
        for: 1m
        annotations:
          runbook: docs/incidents/disk-lost.md
          summary: "The disk of {{ $labels.instance }} refuses writes, and other nodes take them. Its /health/ready says why."

      - alert: DiskIsNearlyFull
        expr: gossipcluster_storage_free_bytes < 2147483648 or gossipcluster_storage_free_bytes < 10 * gossipcluster_storage_log_tail_size_bytes
        for: 5m
        annotations:
          runbook: docs/reference/metrics.md#the-disk
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk. Free some space."

      - alert: DiskIsSlow
        expr: |
          histogram_quantile(0.99,
            sum by (job, namespace, release, instance, le) (rate(gossipcluster_storage_log_write_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        annotations:
          runbook: docs/reference/metrics.md#the-disk
          summary: "The disk of {{ $labels.instance }} needs {{ $value | humanizeDuration }} for a write. Check what else uses it."

      - alert: LogIsNotCut
        expr: gossipcluster_storage_log_tail_size_bytes > 4294967296
        for: 1h
        annotations:
          runbook: docs/reference/metrics.md#the-disk
          summary: "The data log of {{ $labels.instance }} grows because snapshots fail. Search for 'A snapshot' in the node's output."

      - alert: ReplicasDiffer
        expr: max by (job, namespace, release, instance) (gossipcluster_replicas_entropy_age_seconds) > 60
        for: 10m
        annotations:
          runbook: docs/reference/metrics.md#replicas-that-differ
          summary: "Reachable nodes have lacked a change that {{ $labels.instance }} has for {{ $value | humanizeDuration }}. Run gossip entropy."

      - alert: RegionIsBehind
        expr: max by (job, namespace, release, from, region) (gossipcluster_regions_behind_age_seconds) > 60
        for: 5m
        annotations:
          runbook: docs/operate/regions.md#see-how-far-a-region-is-behind
          summary: "{{ $labels.region }} has lacked changes of {{ $labels.from }} for {{ $value | humanizeDuration }}. Run gossip entropy."

      - alert: ReplicasIncomplete
        expr: sum by (job, namespace, release, instance) (gossipcluster_replicas_unsynced) > 0
        for: 1h
        annotations:
          runbook: docs/incidents/disk-lost.md
          summary: "{{ $labels.instance }} has not received all data of {{ $value }} replicas. Start the nodes that are away."

      - alert: PeersAreNotUnderstood
        expr: sum by (job, namespace, release, instance) (rate(gossipcluster_replicas_refused_total[5m])) > 0
        for: 10m
        annotations:
          runbook: docs/reference/metrics.md#replicas-that-differ
          summary: "{{ $labels.instance }} refuses messages of other nodes. Compare the versions in /cluster/members."

      - alert: HintsRefused
        expr: sum by (job, namespace, release, instance) (increase(gossipcluster_hints_refused_total[5m])) > 0
        annotations:
          runbook: docs/incidents/node-down.md
          summary: "{{ $labels.instance }} cannot keep more writes for nodes that are away. Start these nodes, or remove them from the ring."

      - alert: IdempotencyKeysDropped
        expr: sum by (job, namespace, release, instance) (increase(gossipcluster_idempotency_dropped_total[5m])) > 0
        annotations:
          runbook: docs/start/guarantees.md#can-a-retry-take-effect-twice
          summary: "A counter on {{ $labels.instance }} has no room for idempotency keys, so retries count twice. Run gossip doctor."

      - alert: HintsAreOld
        expr: max by (job, namespace, release, instance) (gossipcluster_hints_age_seconds) > 3600
        annotations:
          runbook: docs/reference/metrics.md#repairs-and-hints
          summary: "{{ $labels.instance }} has kept writes for another node for {{ $value | humanizeDuration }}. Start that node, or resume the handoff."

      - alert: DataDamaged
        expr: increase(gossipcluster_audit_differences_total[1h]) > 0 or increase(gossipcluster_audit_leaves_rotten_total[1h]) > 0
        annotations:
          runbook: docs/operate/operating.md#damaged-data
          summary: "An audit on {{ $labels.instance }} found damaged data. Its log names the keys, and whether they are repaired."

      - alert: RulesBroken
        expr: increase(gossipcluster_invariant_violations_total[1h]) > 0
        annotations:
          runbook: docs/reference/metrics.md#audit
          summary: "A check on {{ $labels.instance }} found a broken rule of replication. gossip doctor says what that means and what to do."

      - alert: PartsFail
        expr: increase(gossipcluster_node_part_restarts_total[15m]) > 0
        annotations:
          runbook: docs/reference/metrics.md#the-node
          summary: "A part of {{ $labels.instance }} failed and was restarted. Report the stack trace in its log."

      - alert: MembershipRestarts
        expr: increase(gossipcluster_membership_restarts_total[1h]) > 2
        annotations:
          runbook: docs/reference/metrics.md#the-node
          summary: "{{ $labels.instance }} has restarted its ActorSystem {{ $value }} times in an hour. Is the network between the nodes stable?"

      - alert: LinkIsSlow
        expr: gossipcluster_links_round_trip_seconds > 0.5
        for: 10m
        annotations:
          runbook: docs/reference/metrics.md#links
          summary: "A round trip from {{ $labels.instance }} to {{ $labels.peer }} takes {{ $value | humanizeDuration }}."

      - alert: PeerDoesNotKeepUp
        expr: |
          increase(gossipcluster_links_dropped_bytes_total[5m]) > 0 and gossipcluster_links_reachable == 1
          and on (job, namespace, release, instance) gossipcluster_node_uptime_seconds > 600
        for: 10m
        annotations:
          runbook: docs/reference/metrics.md#links
          summary: "{{ $labels.peer }} is too slow for what {{ $labels.instance }} sends. Reduce its load or its weight."

      - alert: WatchersRefused
        expr: increase(gossipcluster_feeds_refused_total[5m]) > 0
        annotations:
          runbook: docs/reference/metrics.md#change-feed
          summary: "{{ $labels.instance }} refuses watchers. Spread them over more nodes."

      - alert: BackupIsOverdue
        # One alert for the cluster. A node that is cut off may not know the newest backup.
        expr: min without (instance, pod) (gossipcluster_backup_overdue) == 1
        for: 5m
        annotations:
          runbook: docs/operate/backup.md#when-a-backup-is-overdue
          summary: "The backup is overdue. Read the log of the job that makes it."
