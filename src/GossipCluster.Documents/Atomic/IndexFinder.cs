using GossipCluster.Core.Data.Transactions;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Atomic;

/// <summary>Finds an index of a bucket's type. It has only durable keys, and may be unbuilt. Returns null if it is unknown.</summary>
internal delegate ReplicaIndex? IndexFinder(string name);

/// <summary>The indexes that an operation on a bucket of documents can use.</summary>
internal static class DraftIndexes
{
    /// <inheritdoc cref="IndexFinder"/>
    public static ReplicaIndex? IndexOf(this BucketDraft bucket, string name) => bucket.Features.Find<IndexFinder>()?.Invoke(name);
}
