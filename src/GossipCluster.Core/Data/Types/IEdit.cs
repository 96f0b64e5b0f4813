namespace GossipCluster.Core.Data.Types;

/// <summary>An <see cref="Operation"/> that changes a value in place. Its effect can depend on it, even without a decision.</summary>
public interface IEdit
{
    /// <summary>True if only a primary that has the whole key can run it, even with a context.</summary>
    bool NeedsState { get; }

    /// <summary>True if it has guards that do not decide. The first reachable primary runs such writes one by one.</summary>
    bool TakesTurns { get; }

    /// <summary>Why it must be inside an <see cref="Operation.Conditional"/>; null if it can be a plain write.</summary>
    OperationError? RefusalIfPlain { get; }

    /// <summary>What a retry must have in common with the first attempt: see <see cref="WriteReceipt"/>.</summary>
    Operation ForReceipt { get; }

    /// <summary>The same for a step of a batch, whose guards always decide.</summary>
    Operation ForReceiptOfBatch { get; }
}
