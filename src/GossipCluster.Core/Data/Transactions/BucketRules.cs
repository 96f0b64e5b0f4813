using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>The rules of atomic buckets that the simulator breaks, to show that its checks need them.</summary>
public sealed record BucketRules
{
    internal static readonly BucketRules Standard = new();

    /// <summary>A request that is stopped or refused takes back what it has changed.</summary>
    internal bool RollsBack { get; init; } = true;

    /// <summary>A request that has taken effect returns its earlier replies when it is sent again.</summary>
    public bool FindsReceipts { get; init; } = true;

    /// <summary>The key whose name is taken by an alias gets the name that has become free.</summary>
    internal bool SwapsNames { get; init; } = true;

    /// <summary>An export waits until its replica has only whole transactions.</summary>
    internal bool ExportsWaitForCut { get; init; } = true;

    /// <summary>The rules that a replica follows.</summary>
    internal static BucketRules In(ReplicaOptions options) => options.Features.Find<BucketRules>() ?? Standard;
}
