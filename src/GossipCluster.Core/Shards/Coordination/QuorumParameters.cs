namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The quorum values of one request, as far as they differ from those of its bucket type.</summary>
public sealed record QuorumParameters
{
    /// <summary>A request without quorum parameters.</summary>
    public static QuorumParameters None { get; } = new();

    /// <summary><c>r</c>.</summary>
    public QuorumValue R { get; init; }

    /// <summary><c>pr</c>.</summary>
    public QuorumValue Pr { get; init; }

    /// <summary><c>w</c>.</summary>
    public QuorumValue W { get; init; }

    /// <summary><c>dw</c>.</summary>
    public QuorumValue Dw { get; init; }

    /// <summary><c>pw</c>.</summary>
    public QuorumValue Pw { get; init; }

    /// <summary><c>node_confirms</c>.</summary>
    public QuorumValue NodeConfirms { get; init; }

    /// <summary>Reads all parameters for every method: an invalid <c>w</c> on a read is an error, too.</summary>
    /// <param name="query">Returns the query parameter with a name; null if the request does not have it.</param>
    /// <param name="errors">Receives one error for each invalid parameter.</param>
    public static QuorumParameters Parse(Func<string, string?> query, List<QuorumError> errors)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(errors);
        var parameters = new QuorumParameters
        {
            R = Quorum("r"),
            Pr = Quorum("pr"),
            W = Quorum("w"),
            Dw = Quorum("dw"),
            Pw = Quorum("pw"),
            NodeConfirms = Quorum("node_confirms"),
        };
        CheckUnusedFlag("notfound_ok");
        CheckUnusedFlag("basic_quorum");
        return parameters;

        QuorumValue Quorum(string name)
        {
            var value = QuorumValue.Default;
            if (query(name) is { } text && !QuorumValue.TryParse(text, out value)) errors.Add(new QuorumError.NotAQuorum(name));
            return value;
        }

        void CheckUnusedFlag(string name)
        {
            if (query(name)?.ToLowerInvariant() is not (null or "default" or "true" or "false"))
                errors.Add(new QuorumError.NotABoolean(name));
        }
    }
}
