using System.Globalization;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>What shows whether a server of the source is still the same, has all its keys, and is up to date.</summary>
/// <param name="Info">The fields of INFO; empty if the user may not read them.</param>
/// <param name="IsReplica">True if it gets its data from another server.</param>
/// <param name="Keys">The number of keys in the databases to copy.</param>
/// <param name="Disconnects">How often the connection to the source has been lost.</param>
internal sealed record SourceState(IReadOnlyDictionary<string, string> Info, bool IsReplica, long Keys, int Disconnects)
{
    private static readonly string[] Emptying = ["flushall", "flushdb", "swapdb"];
    private static readonly string[] ChangeCounts = ["rdb_changes_since_last_save", "rdb_last_save_time"];

    /// <summary>Why the server may lack keys or changes now; null if nothing says so.</summary>
    public string? Trouble =>
        !IsReplica ? null
        : Info.Count == 0 ? "is a replica, and only INFO shows whether it is up to date. Name its primary, or allow the user +info"
        : Field("master_link_status") != "up" || Field("master_sync_in_progress") == "1"
            ? "is a replica that is not in sync with its primary"
            : null;

    /// <summary>True if <see cref="MayBeWrittenSince"/> notices every write.</summary>
    public bool CountsWrites => Array.TrueForAll(ChangeCounts, Info.ContainsKey);

    /// <summary>Why what was read since an earlier state cannot be trusted; null if it can.</summary>
    public string? TroubleSince(SourceState start)
    {
        if (Trouble is { } trouble) return trouble;
        if (Field("run_id") != start.Field("run_id")) return "has restarted, or is another server now";
        if (Field("run_id") is null && Disconnects > start.Disconnects) return "was disconnected, and may have restarted";
        if (IsReplica != start.IsReplica || (IsReplica && Field("master_replid") != start.Field("master_replid"))) return "had a failover";
        if (Number("evicted_keys") > start.Number("evicted_keys")) return "has evicted keys";
        if (Array.Find(Emptying, command => CallsOf(command) != start.CallsOf(command)) is { } emptied)
            return $"has run {emptied.ToUpperInvariant()}";

        // Without statistics of commands, a flush shows only in the number of keys.
        // Those of a GossipCluster node lack the commands that other nodes have received.
        var hasStatistics = Field("gossipcluster_id") is null
            && Info.Keys.Any(name => name.StartsWith("cmdstat_", StringComparison.Ordinal));
        var expired = Number("expired_keys") - start.Number("expired_keys");
        return !hasStatistics && 2 * (Keys + expired) < start.Keys ? "has lost more than half of its keys" : null;
    }

    /// <summary>True if a client may have written since an earlier state. A save resets the count, and so may hide writes.</summary>
    public bool MayBeWrittenSince(SourceState start) => Array.Exists(ChangeCounts, name => Field(name) != start.Field(name));

    private string? Field(string name) => Info.GetValueOrDefault(name);

    private long Number(string name) => long.TryParse(Field(name), CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Such as <c>calls=2</c>; null if the command has not run.</summary>
    private string? CallsOf(string command) => Field($"cmdstat_{command}")?.Split(',')[0] is { } calls and not "calls=0" ? calls : null;
}
