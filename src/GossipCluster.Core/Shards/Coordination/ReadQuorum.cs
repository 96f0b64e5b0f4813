namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The quorum of a read, in numbers.</summary>
/// <param name="N">How many replicas the key should have, 1 to <see cref="QuorumProperties.NMax"/>.</param>
/// <param name="R">How many nodes must answer, 1 to N. Sloppy: fallbacks count, and fewer are sufficient if fewer are reachable.</param>
/// <param name="Pr">How many primaries must answer, 0 to N. Strict.</param>
public readonly record struct ReadQuorum(int N, int R, int Pr)
{
    /// <summary>True if R up-to-date primaries of every other region must answer too. Strict.</summary>
    public bool InAllRegions { get; init; }

    /// <summary>Resolves the values of a request and its bucket type.</summary>
    /// <param name="n">n_val, 1 to <see cref="QuorumProperties.NMax"/>. Other values are a programming error.</param>
    /// <param name="asked">The request's values.</param>
    /// <param name="properties">The bucket type's values.</param>
    /// <param name="errors">Receives one error for each value that <paramref name="n"/> does not permit.</param>
    /// <param name="quorum">The result. Valid only if the method returns true.</param>
    public static bool TryResolve(
        int n, QuorumParameters asked, QuorumProperties properties, List<QuorumError> errors, out ReadQuorum quorum)
    {
        ArgumentNullException.ThrowIfNull(asked);
        ArgumentNullException.ThrowIfNull(properties);
        ArgumentNullException.ThrowIfNull(errors);
        var before = errors.Count;
        var standard = QuorumProperties.Standard;
        quorum = new ReadQuorum(
            n,
            Math.Max(1, QuorumProperties.Resolve("r", n, asked.R, properties.R, standard.R, errors)),
            QuorumProperties.Resolve("pr", n, asked.Pr, properties.Pr, standard.Pr, errors));
        return errors.Count == before;
    }
}
