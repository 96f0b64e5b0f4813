namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The quorum settings of a bucket type. A request can override each value.</summary>
public sealed record QuorumProperties
{
    /// <summary>The largest n_val.</summary>
    public const int NMax = 16;

    /// <summary>The properties of a bucket type that sets none.</summary>
    public static QuorumProperties Standard { get; } = new();

    /// <summary>How many replicas must answer a read.</summary>
    /// <value>1 to n; 0 counts as 1. Default: a majority, so that a read finds every write that a majority accepted.</value>
    public QuorumValue R { get; init; } = QuorumValue.Quorum;

    /// <summary>How many primaries must answer a read. Strict.</summary>
    /// <value>0 to n. Default: 0, so that reads work while primaries are down.</value>
    public QuorumValue Pr { get; init; } = QuorumValue.Of(0);

    /// <summary>How many nodes must have a copy before a write is acknowledged.</summary>
    /// <value>1 to n; 0 counts as 1. Default: a majority, so that losing one node cannot lose an acknowledged write.</value>
    public QuorumValue W { get; init; } = QuorumValue.Quorum;

    /// <summary>How many copies must be durable before a write is acknowledged.</summary>
    /// <value>0 to n. Default: a majority, so that a power failure of all nodes cannot lose an acknowledged write.</value>
    public QuorumValue Dw { get; init; } = QuorumValue.Quorum;

    /// <summary>How many primaries must have a copy before a write is acknowledged. Strict.</summary>
    /// <value>0 to n. Default: 0, so that writes work while primaries are down.</value>
    public QuorumValue Pw { get; init; } = QuorumValue.Of(0);

    /// <summary>How many nodes must have a copy before a write is acknowledged. Strict, unlike <see cref="W"/>.</summary>
    /// <value>0 to n. Default: 0, so that writes are always possible.</value>
    public QuorumValue NodeConfirms { get; init; } = QuorumValue.Of(0);

    /// <summary>
    /// Accepted without effect. In Riak, false prevents one replica's "not found" from being the answer. Here it never is: "not found"
    /// needs the answers of all reachable primaries, and one replica that has the key outweighs all others.
    /// </summary>
    /// <value>Default: true, as in Riak.</value>
    public bool NotFoundOk { get; init; } = true;

    /// <summary>
    /// Accepted without effect. In Riak, true lets a majority of "not found" end the read early. Here a majority is no evidence of absence.
    /// </summary>
    /// <value>Default: false, as in Riak.</value>
    public bool BasicQuorum { get; init; }

    /// <summary>Returns the properties that are invalid for a bucket type with this n; empty if all are valid.</summary>
    /// <param name="n">n_val, 1 to <see cref="NMax"/>.</param>
    public IReadOnlyList<QuorumError> Validate(int n)
    {
        List<QuorumError> errors = [];
        WriteQuorum.TryResolve(n, QuorumParameters.None, this, errors, out _);
        ReadQuorum.TryResolve(n, QuorumParameters.None, this, errors, out _);
        return errors;
    }

    /// <summary>Resolves one value: the request's, otherwise the bucket type's, otherwise the standard one.</summary>
    internal static int Resolve(
        string name, int n, QuorumValue asked, QuorumValue property, QuorumValue standard, List<QuorumError> errors)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(n, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(n, NMax);
        var value = asked.IsDefault ? property : asked;
        if (value.IsDefault) value = standard;
        if (!value.TryResolve(n, out var replicas)) errors.Add(new QuorumError.OutOfRange(name, value, n));
        return replicas;
    }
}
