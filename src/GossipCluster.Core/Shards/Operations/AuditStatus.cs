using GossipCluster.Core.Shards.Audit;
using System.Collections.Immutable;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>The state of one replica's audits.</summary>
/// <param name="N">The n_val of its keys.</param>
/// <param name="Partition">The partition.</param>
/// <param name="IsRunning">An audit is running here, or was requested.</param>
public sealed record AuditStatus(int N, int Partition, bool IsRunning)
{
    /// <summary>When the last audit that this node started ended; null if none has ended since the node started.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The result of that audit.</summary>
    public AuditResult? Result { get; init; }

    /// <summary>The nodes whose replicas were compared with this one.</summary>
    public ImmutableArray<string> With { get; init; } = [];

    /// <summary>The number of keys that were checked.</summary>
    public long Keys { get; init; }

    /// <summary>The number of keys that differed.</summary>
    public long Differences { get; init; }

    /// <summary>The number of differing keys that were repaired on all nodes.</summary>
    public long Repaired { get; init; }

    /// <summary>The size of the audit's messages in bytes, sent and received.</summary>
    public long Bytes { get; init; }

    /// <summary>How long the audit took.</summary>
    public TimeSpan Took { get; init; }

    /// <summary>Keys that differed in all audits that this node started since its own start.</summary>
    public long DifferencesTotal { get; init; }

    /// <summary>Of those, keys that were repaired on all nodes.</summary>
    public long RepairedTotal { get; init; }
}
