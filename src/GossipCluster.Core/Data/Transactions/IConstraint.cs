using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>A condition on the keys of a bucket that each change must keep, such as unique values.</summary>
public interface IConstraint
{
    /// <summary>Runs before the first step of a change, with the keys that it may write.</summary>
    Sliced<IConstraintCheck> Begin(BucketDraft bucket, IEnumerable<Key> keys);
}

/// <summary>Checks one change.</summary>
public interface IConstraintCheck
{
    /// <summary>Runs after the last step. After an error, the caller must roll back.</summary>
    Sliced<OperationError?> End();
}
