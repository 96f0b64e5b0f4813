namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The quorum of a write, in numbers.</summary>
/// <param name="N">How many replicas the key should have, 1 to <see cref="QuorumProperties.NMax"/>.</param>
/// <param name="W">How many nodes must have a copy, 1 to N. Sloppy: fallbacks count, and fewer are sufficient if fewer are
/// reachable.</param>
/// <param name="Dw">How many nodes must have a durable copy, 0 to N. Sloppy like <paramref name="W"/>.</param>
/// <param name="Pw">How many primaries must have a copy, 0 to N. Strict.</param>
/// <param name="NodeConfirms">How many nodes must have a copy, 0 to N. Strict: for clients that prefer an error to fewer copies.</param>
public readonly record struct WriteQuorum(int N, int W, int Dw, int Pw, int NodeConfirms)
{
    /// <summary>
    /// True if the write also waits for W primaries in every other region, or for all of a region that has fewer. Strict.
    /// </summary>
    public bool InAllRegions { get; init; }

    /// <summary>Resolves the values of a request and its bucket type.</summary>
    /// <param name="n">n_val, 1 to <see cref="QuorumProperties.NMax"/>. Other values are a programming error.</param>
    /// <param name="asked">The request's values.</param>
    /// <param name="properties">The bucket type's values.</param>
    /// <param name="errors">Receives one error for each value that <paramref name="n"/> does not permit.</param>
    /// <param name="quorum">The result. Valid only if the method returns true.</param>
    /// <remarks>
    /// If a request asks for a smaller n, values of the bucket type are not reduced to it: that would weaken what the operator chose.
    /// </remarks>
    public static bool TryResolve(
        int n, QuorumParameters asked, QuorumProperties properties, List<QuorumError> errors, out WriteQuorum quorum)
    {
        ArgumentNullException.ThrowIfNull(asked);
        ArgumentNullException.ThrowIfNull(properties);
        ArgumentNullException.ThrowIfNull(errors);
        var before = errors.Count;
        var standard = QuorumProperties.Standard;
        quorum = new WriteQuorum(
            n,
            Math.Max(1, QuorumProperties.Resolve("w", n, asked.W, properties.W, standard.W, errors)),
            QuorumProperties.Resolve("dw", n, asked.Dw, properties.Dw, standard.Dw, errors),
            QuorumProperties.Resolve("pw", n, asked.Pw, properties.Pw, standard.Pw, errors),
            QuorumProperties.Resolve(
                "node_confirms", n, asked.NodeConfirms, properties.NodeConfirms, standard.NodeConfirms, errors));
        return errors.Count == before;
    }
}
