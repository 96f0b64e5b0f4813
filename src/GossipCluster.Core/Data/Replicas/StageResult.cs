using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The result of staging an operation.</summary>
/// <param name="Delta">The effect of the operation; null if it changed nothing or was refused.</param>
/// <param name="Error">Why the operation was refused; null if it was not.</param>
/// <param name="Missing">With <see cref="OperationProblem.ContextNotSeen"/>, the dots that must be fetched first.</param>
public readonly record struct StageResult(Delta? Delta, OperationError? Error, DotSet? Missing)
{
    /// <summary>Null for an operation that returns nothing.</summary>
    public OperationResult? Result { get; init; }

    /// <summary>True if a counter or limit had no room for the id of the write. If the write is repeated, it counts again.</summary>
    public bool IsIdDropped { get; init; }
}
