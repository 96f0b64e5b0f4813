using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>A step of a batch that gives its key the next number of a counter. A data type says how both are stored.</summary>
/// <param name="Counter">The key of the counter, in the same bucket.</param>
public abstract record KeyNumbering(string Counter)
{
    /// <summary>Refuses a step that no state would accept.</summary>
    public abstract OperationError? Check(DataType type, string numbered, ref OperationBudget budget);

    /// <summary>Refuses a later step of the same batch that would discard the number.</summary>
    public abstract OperationError? RefuseLater(BatchStep step);

    /// <summary>Changes the key and the counter. After an error, the caller must roll back.</summary>
    public abstract Sliced<(long Number, OperationError? Error)> Run(BucketDraft bucket, Key key, TimeToLive? timeToLive);
}
