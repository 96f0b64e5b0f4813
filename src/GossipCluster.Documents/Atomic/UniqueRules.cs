using GossipCluster.Core.Data.Transactions;

namespace GossipCluster.Documents.Atomic;

/// <summary>The rules of numbers and unique values that the simulator breaks, to show that its checks need them.</summary>
internal sealed record UniqueRules
{
    private static readonly UniqueRules Standard = new();

    /// <summary>The next number follows those that the same proposal gives.</summary>
    public bool CountsInDrafts { get; init; } = true;

    /// <summary>A unique value is also compared with those that the same proposal gives.</summary>
    public bool FindsDraftedValues { get; init; } = true;

    /// <summary>No unique value is given while its index is unbuilt.</summary>
    public bool WaitsForIndex { get; init; } = true;

    /// <summary>An expired document is deleted before another one gets its unique value.</summary>
    public bool DeletesExpiredHolders { get; init; } = true;

    public static UniqueRules In(BucketDraft bucket) => bucket.Drafts.Options.Features.Find<UniqueRules>() ?? Standard;
}
