namespace GossipCluster.Commands.Top;

/// <summary>A slow request in a <see cref="TopReport"/>. Names and the script are null if the token may not read the bucket.</summary>
/// <param name="Node">The node that has recorded it.</param>
/// <param name="Command">A Redis command, or <c>read</c>, <c>write</c> or <c>delete</c>.</param>
/// <param name="Ms">Where its time went.</param>
internal sealed record SlowEntry(string Node, string Command, TimeSplit Ms)
{
    public string At { get; init; } = string.Empty;

    public double SecondsAgo { get; init; }

    public string? Type { get; init; }

    public string? Bucket { get; init; }

    /// <summary>Also null for a request about a whole bucket.</summary>
    public string? Key { get; init; }

    /// <summary>Null for a request that visits all partitions.</summary>
    public int? Partition { get; init; }

    /// <summary>How many commands ran together with it, including itself.</summary>
    public int Commands { get; init; } = 1;

    /// <summary>True if these commands have different keys, so that another key may be the slow one.</summary>
    public bool SeveralKeys { get; init; }

    public string? ScriptSha1 { get; init; }

    public string? ScriptStart { get; init; }

    public string? Client { get; init; }

    public string? ClientName { get; init; }

    /// <summary>The node that ran it for <see cref="Node"/>, if that is known.</summary>
    public string? RanOn { get; init; }

    /// <summary>The node of the client, if this is only the record of the node that ran it.</summary>
    public string? ForwardedBy { get; init; }

    /// <summary>The same text in both records of a forwarded request.</summary>
    public string? Call { get; init; }

    /// <summary>True if it was so much work that it ran in slices.</summary>
    public bool Sliced { get; init; }

    /// <summary>What took most of the time.</summary>
    public string Cause => Ms.Parts().MaxBy(part => part.Ms).Name;

    /// <summary>Its key, as commands and logs show it.</summary>
    public string Place() => Type is null ? "(hidden)" : Key is null ? $"{Type}/{Bucket}" : $"{Type}/{Bucket}/{Key}";

    /// <summary>Its client, as commands and logs show it.</summary>
    public string Sender() => ForwardedBy is not null ? $"a client of {ForwardedBy}"
        : Type is null ? "(hidden)"
        : $"{Client ?? "the application"} {ClientName}".TrimEnd();
}

/// <summary>The milliseconds that a request has spent on each thing.</summary>
internal sealed record TimeSplit(double Queue = 0, double Run = 0, double Disk = 0, double Peers = 0, double Vote = 0)
{
    public double Total => Round(Queue + Run + Disk + Peers + Vote);

    public (string Name, double Ms)[] Parts() => [("queue", Queue), ("run", Run), ("disk", Disk), ("peers", Peers), ("vote", Vote)];

    public TimeSplit Rounded() => new(Round(Queue), Round(Run), Round(Disk), Round(Peers), Round(Vote));

    /// <summary>Replaces the wait for another node by what that node did meanwhile. The total stays the same.</summary>
    public TimeSplit With(TimeSplit remote)
    {
        // The client's node may have given up earlier.
        var share = remote.Total > Peers ? Peers / remote.Total : 1;
        var joined = new TimeSplit(
            Queue + (share * remote.Queue),
            Run + (share * remote.Run),
            Disk + (share * remote.Disk),
            Math.Max(0, Peers - (share * (remote.Total - remote.Peers))),
            Vote + (share * remote.Vote));
        return joined.Rounded();
    }

    /// <summary>The parts that matter, the longest first: <c>run 812 ms, disk 95 ms</c>.</summary>
    public override string ToString()
    {
        var parts = Parts().Where(part => 20 * part.Ms >= Total).OrderByDescending(part => part.Ms);
        return string.Join(", ", parts.Select(part => $"{part.Name} {Text(part.Ms)}"));
    }

    public static string Text(double ms) =>
        ms < 10 ? FormattableString.Invariant($"{ms:0.#} ms") : FormattableString.Invariant($"{ms:0} ms");

    private static double Round(double ms) => Math.Round(ms, 3);
}
