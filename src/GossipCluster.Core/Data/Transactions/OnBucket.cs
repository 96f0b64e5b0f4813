using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>An operation on any keys of an atomic bucket. Its request has the key from <see cref="Key.OfAtomicBucket"/>.</summary>
public abstract record OnBucket : ReturningOperation
{
    /// <summary>Creates one for buckets of a data type.</summary>
    protected OnBucket(DataType type)
        : base(type)
    {
    }

    /// <summary>True if it changes no key that clients can see, and may be repeated.</summary>
    public bool OnlyReads { get; init; }

    /// <summary>True if it can add data, so that a node without free memory must not run it.</summary>
    public bool Grows { get; init; }

    /// <summary>How long the answer may wait for a change, if the request only reads and finds nothing that it wants.</summary>
    public TimeSpan WaitTime { get; init; }

    /// <inheritdoc/>
    public override bool IsRepeatable => OnlyReads;

    /// <inheritdoc/>
    public override bool IsRead => OnlyReads;

    /// <inheritdoc/>
    public override bool AddsData => Grows;

    /// <summary>The operation to propose. If its parts can fail separately, those beyond the limits are marked as refused.</summary>
    public virtual OnBucket Checked(OperationLimits limits) => this;

    /// <summary>Runs on the draft of its bucket.</summary>
    public abstract Sliced<StageResult> Draft(BucketDraft bucket);

    /// <inheritdoc/>
    public override Sliced<OperationError?> Stage(OperationStager stager) =>
        throw new InvalidOperationException("A proposer turns it into operations on single keys.");
}
