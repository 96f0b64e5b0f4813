using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>The rules of atomic buckets that the simulator breaks, to show that its checks need them.</summary>
internal sealed record BucketRules
{
    public static readonly BucketRules Standard = new();

    /// <summary>A request that is stopped or refused takes back what it has changed.</summary>
    public bool RollsBack { get; init; } = true;

    /// <summary>A request that has taken effect returns its earlier replies when it is sent again.</summary>
    public bool FindsReceipts { get; init; } = true;

    /// <summary>A repeated request leaves a receipt even without a change, because its first attempt may still arrive.</summary>
    public bool FencesEarlierAttempts { get; init; } = true;

    /// <summary>No element is moved for a waiting client whose node the proposer cannot reach.</summary>
    public bool SkipsMovesOfAbsentNodes { get; init; } = true;

    /// <summary>The key whose name is taken by an alias gets the name that has become free.</summary>
    public bool SwapsNames { get; init; } = true;

    /// <summary>An export waits until its replica has only whole transactions.</summary>
    public bool ExportsWaitForCut { get; init; } = true;

    /// <summary>The next number follows those that the same proposal gives.</summary>
    public bool CountsInDrafts { get; init; } = true;

    /// <summary>A unique value is also compared with those that the same proposal gives.</summary>
    public bool FindsDraftedValues { get; init; } = true;

    /// <summary>No unique value is given while its index is unbuilt.</summary>
    public bool WaitsForIndex { get; init; } = true;

    /// <summary>An expired document is deleted before another one gets its unique value.</summary>
    public bool DeletesExpiredHolders { get; init; } = true;

    /// <summary>The rules that a replica follows.</summary>
    public static BucketRules In(ReplicaOptions options) => options.Features.Find<BucketRules>() ?? Standard;
}
