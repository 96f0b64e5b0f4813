using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Invariants;
using GossipCluster.Core.Shards.Operations;

namespace GossipCluster.Simulation.Tests;

/// <summary>Records what audits report.</summary>
internal sealed class SimJournal : IAuditJournal
{
    /// <summary>False if a broken invariant of decisions fails the run.</summary>
    public bool MayStopVoting { get; set; }

    public List<AuditFinding> Findings { get; } = [];

    public List<AuditReport> Reports { get; } = [];

    public List<int> CorruptLeaves { get; } = [];

    public List<Violation> Violations { get; } = [];

    /// <summary>How many keys this node repaired because another node asked it to.</summary>
    public int RepairedCount { get; private set; }

    public void Corruption(ReplicaAddress replica, IReadOnlyList<int> leaves) => CorruptLeaves.AddRange(leaves);

    public void Found(ReplicaAddress replica, AuditFinding finding) => Findings.Add(finding);

    public void RepairedForPeer(ReplicaAddress replica, NodeName peer, Key key, RepairResult result) => RepairedCount += result == RepairResult.Staged ? 1 : 0;

    public void Broken(ReplicaAddress replica, long count, IReadOnlyList<Violation> violations)
    {
        Violations.AddRange(violations);
        foreach (var violation in violations) Check.That(MayStopVoting || violation.Invariant is null, $"not true: {violation.Invariant}");
    }

    public void Ended(ReplicaAddress replica, AuditReport report, long bytes) => Reports.Add(report);
}
