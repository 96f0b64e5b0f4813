using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>An operation that returns an <see cref="OperationResult"/>. It cannot be inside a condition or a replacement.</summary>
public abstract record ReturningOperation : Operation
{
    private protected ReturningOperation(DataType type)
        : base(type)
    {
    }

    /// <summary>The binary form of its result.</summary>
    public abstract ICase<OperationResult> ResultForm { get; }

    /// <inheritdoc cref="Types.Patience"/>
    public virtual Patience Patience => default;

    /// <summary>True if only its effect shows whether it adds data.</summary>
    public virtual bool HasUnknownEffect => false;
}
