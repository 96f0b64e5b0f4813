namespace GossipCluster.Client;

/// <summary>Options of a transaction with a callback.</summary>
public sealed record ObjectTransactionOptions
{
    internal static readonly ObjectTransactionOptions None = new();

    /// <summary>How often the callback runs at most. Then it throws with <see cref="GossipClusterException.IsConditionFailed"/>.</summary>
    /// <value>1 or more. Default: 100. Each conflict has a winner, so that is enough for 100 concurrent transactions.</value>
    public int AttemptsMax { get; init; } = 100;
}
