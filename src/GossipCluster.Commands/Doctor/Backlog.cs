using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>What the other nodes keep in memory while a member is away, and when that becomes a problem.</summary>
internal static class Backlog
{
    private const int LargePercent = 10;
    private const int RefusingPercent = 75;

    // In a shorter time, the backlog is mostly what every node has anyway.
    private static readonly TimeSpan MeasuredAfter = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ForecastMax = TimeSpan.FromDays(365);

    public static Check Check { get; } = new(
        "backlog-large", $"The data that is kept for unreachable members takes less than {LargePercent} % of each node's memory.", Large);

    /// <summary>Some sentences for a finding about members that are away.</summary>
    public static string Describe(ClusterSnapshot snapshot)
    {
        var keeping = snapshot.Answering.Where(node => BytesOf(node) > 0).ToArray();
        if (keeping.Length == 0) return "The other nodes keep the missed changes.";

        var logs = Units.Bytes(keeping.Sum(node => node.Replicas!.LogBytes));
        var hints = Units.Bytes(keeping.Sum(node => node.Replicas!.Hints.Bytes));
        var notes = Units.Bytes(keeping.Sum(node => node.Replicas!.UnsettledBytes));
        return $"Meanwhile the nodes keep in memory {logs} of missed changes and {hints} of hints, and both have a size limit. "
            + $"They also keep about {notes} of notes about removes and idempotency keys, which grow until all members are back. "
            + Forecast(keeping);
    }

    private static IEnumerable<Finding> Large(ClusterSnapshot snapshot)
    {
        var large = snapshot.Answering.Where(node => PercentOf(node) >= LargePercent).ToArray();
        if (large.Length == 0 || !snapshot.Away.Any()) yield break;

        var fullest = large.MaxBy(PercentOf)!;
        var what = $"The backlog for {Party.InRegions(snapshot, snapshot.Away)} takes {Units.Bytes(BytesOf(fullest))} on {fullest.Name}, "
            + $"{PercentOf(fullest)} % of its memory.";
        yield return new Finding(
            "backlog-large", Gravity.Service, Names(large.Select(node => node.Name)), what, Describe(snapshot),
            "Bring back the members that are away, or remove them from the ring. To list them: gossip cluster show")
        {
            Blames = Causes.Absence(snapshot.Away),
            AsEffect = what,
            Workarounds = [$"Until then, give {List(large.Select(node => node.Name))} more memory, or let clients write less."],
        };
    }

    private static string Forecast(NodeSnapshot[] keeping)
    {
        var limit = $"A node refuses writes when it uses {RefusingPercent} % of its memory.";
        var known = keeping.Select(node => (node.Name, Left: TimeLeft(node))).Where(node => node.Left is not null);
        if (known.OrderBy(node => node.Left).FirstOrDefault() is not (var name, { } left))
            return $"{limit} The fullest node now uses {keeping.Max(node => node.Self!.MemoryPercent)} %.";

        return left < ForecastMax
            ? $"{limit} At this rate, {name} reaches that limit in about {Units.Duration(left)}."
            : $"{limit} At this rate, that takes more than a year.";
    }

    /// <summary>Assumes that the backlog grows as it has since the last contact. Null if that is not known.</summary>
    private static TimeSpan? TimeLeft(NodeSnapshot node)
    {
        var awayMs = node.Peers.Where(peer => !peer.Reachable).Max(peer => peer.AwayMs);
        if (node.Service.Memory is not { } memory || awayMs is not { } ms || ms < MeasuredAfter.TotalMilliseconds) return null;

        var room = Math.Max(0, (memory.LimitBytes / 100.0 * RefusingPercent) - memory.UsedBytes);
        return TimeSpan.FromMilliseconds(Math.Min(ForecastMax.TotalMilliseconds, ms * room / BytesOf(node)));
    }

    private static long BytesOf(NodeSnapshot node) =>
        node.Replicas is { } kept ? kept.LogBytes + kept.Hints.Bytes + kept.UnsettledBytes : 0;

    private static long PercentOf(NodeSnapshot node) =>
        node.Service.Memory is { LimitBytes: > 0 } memory ? 100 * BytesOf(node) / memory.LimitBytes : 0;
}
