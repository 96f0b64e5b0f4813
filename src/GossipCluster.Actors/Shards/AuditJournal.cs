using Akka.Event;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Invariants;
using GossipCluster.Core.Shards.Operations;

namespace GossipCluster.Actors.Shards;

/// <summary>Counts and logs what audits find.</summary>
internal sealed class AuditJournal(ILoggingAdapter log, NodeName self) : IAuditJournal
{
    /// <summary>Neither counts nor logs anything.</summary>
    public static readonly IAuditJournal Silent = new SilentJournal();

    public void Corruption(ReplicaAddress replica, IReadOnlyList<int> leaves)
    {
        AuditMetrics.CorruptLeaves.Add(leaves.Count);
        log.Error(
            "Partition {Partition} on {Node}: the items in {Count} leaves of the audit tree differ from what was written. The first is leaf {Leaf}. The cause is faulty memory or a bug. The comparison with the other replicas reports the affected keys",
            replica.Partition, self, leaves.Count, leaves[0]);
    }

    public void Found(ReplicaAddress replica, AuditFinding finding)
    {
        AuditMetrics.Differences.Add(1);
        if (finding.IsRepaired) AuditMetrics.Repaired.Add(1);
        else AuditMetrics.NotRepaired.Add(1);
        var odd = string.Join(", ", finding.Odd);
        var outcome = finding.IsRepaired ? "repaired" : $"not repaired on {string.Join(", ", finding.NotRepaired)} (no answer, or written in the meantime). The next audit tries again";
        if (finding.HasMajority)
        {
            log.Error(
                "Partition {Partition}, key {Key}: the replica on {Odd} differed from the majority although the clocks were equal. The majority's state was kept. Result: {Outcome}",
                replica.Partition, finding.Key, odd, outcome);
        }
        else
        {
            log.Error(
                "Partition {Partition}, key {Key}: the replicas on {Odd} differed although the clocks were equal, and no state had a majority. All items that were live on any replica were kept. Result: {Outcome}",
                replica.Partition, finding.Key, odd, outcome);
        }
    }

    public void RepairedForPeer(ReplicaAddress replica, NodeName peer, Key key, RepairResult result)
    {
        AuditMetrics.RepairedForPeers.Add(1);
        if (result == RepairResult.Staged) log.Warning("Partition {Partition}, key {Key}: repaired on this node after an audit by {Peer}. The log of {Auditor} shows what differed. If this happens again, check the memory of this machine", replica.Partition, key, peer, peer);
        else log.Warning("Partition {Partition}, key {Key}: this node did not apply a repair after an audit by {Peer}: {Result}. The next audit tries again. GET /cluster/audit shows when", replica.Partition, key, peer, result);
    }

    public void Ended(ReplicaAddress replica, AuditReport report, long bytes)
    {
        AuditMetrics.Ended(report.Result);
        AuditMetrics.Keys.Add(report.Keys);
        AuditMetrics.Bytes.Add(bytes);
        log.Debug("Partition {Partition} audited: {Report}, {Bytes} bytes", replica.Partition, report, bytes);
    }

    public void Broken(ReplicaAddress replica, long count, IReadOnlyList<Violation> violations)
    {
        AuditMetrics.Violations.Add(count);
        foreach (var violation in violations)
        {
            if (violation.Rule == KernelRule.CountedIsThere)
            {
                log.Warning("Partition {Partition}: {Peer} lacks {Dots}, which it had confirmed before. An older disk may have been restored there. The node receives the missing changes again", replica.Partition, violation.Peer, violation.Dots);
                continue;
            }

            if (violation.Invariant is { } invariant)
            {
                log.Error(
                    "Partition {Partition} on {Node} has stopped voting, because this was not true: {Invariant}. Run gossip doctor",
                    replica.Partition, self, invariant);
                continue;
            }

            log.Error(
                "Partition {Partition} on {Node}: the rule {Rule} is broken (changes {Changes}, key {Key}, reported by {Peer}). Run gossip doctor to see what this means and what to do",
                replica.Partition, self, violation.Rule, violation.Dots, violation.Key?.ToString() ?? "none", violation.Peer?.Text ?? "this replica");
        }
    }

    private sealed class SilentJournal : IAuditJournal
    {
        public void Broken(ReplicaAddress replica, long count, IReadOnlyList<Violation> violations)
        {
        }

        public void Corruption(ReplicaAddress replica, IReadOnlyList<int> leaves)
        {
        }

        public void Found(ReplicaAddress replica, AuditFinding finding)
        {
        }

        public void RepairedForPeer(ReplicaAddress replica, NodeName peer, Key key, RepairResult result)
        {
        }

        public void Ended(ReplicaAddress replica, AuditReport report, long bytes)
        {
        }
    }
}
