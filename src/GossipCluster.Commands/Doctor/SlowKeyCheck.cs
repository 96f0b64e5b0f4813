using GossipCluster.Commands.Top;
using static System.FormattableString;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Names the keys that slow their partitions: by requests that are much work, or by very many requests.</summary>
internal static class SlowKeyCheck
{
    private const string Id = "slow-key";
    private const int FindingsMax = 3;
    private const int RecentSeconds = 120;

    // One large request is enough.
    private const int LargeTotalMsMin = 1000;
    private const int LargeRunMsMin = 250;

    // Smaller ones must add up.
    private const int RunMsMin = 10;
    private const int RunSumMsMin = 2000;
    private const int RepeatsMin = 5;

    private const int HotPerSecondMin = 1000;
    private const int HotSeconds = 60;

    // One pause of the process delays all open requests, but only once.
    private const int QueueSecondsMin = 5;

    public static Check Instance { get; } = new(Id, "No key has slowed its partition in the last 2 minutes.", Find);

    private static IEnumerable<Finding> Find(ClusterSnapshot snapshot)
    {
        var top = TopMerge.Of([.. snapshot.Nodes.Select(node => node.Top).OfType<TopReport>()], int.MaxValue);
        return Heavy(top).Concat(Hot(top)).Take(FindingsMax);
    }

    private static IEnumerable<Finding> Heavy(TopReport top) =>
        from entry in top.SlowRequests
        where entry is { SecondsAgo: < RecentSeconds, Ms.Run: >= RunMsMin, Partition: not null }
        group entry by (entry.Partition, entry.Type, entry.Bucket, entry.Key) into requests
        where requests.Any(IsLarge) || AddUp([.. requests.Select(entry => entry.Ms.Run)])
        orderby requests.Sum(entry => entry.Ms.Run) descending
        select HeavyKey([.. requests]);

    private static bool IsLarge(SlowEntry entry) => entry is { Sliced: true, Ms: { Run: >= LargeRunMsMin, Total: >= LargeTotalMsMin } };

    /// <summary>The longest time is left out, because a pause of the process looks like work.</summary>
    private static bool AddUp(double[] runMs) => runMs.Length >= RepeatsMin && runMs.Sum() - runMs.Max() >= RunSumMsMin;

    private static Finding HeavyKey(SlowEntry[] requests)
    {
        var worst = requests.MaxBy(entry => entry.Ms.Run)!;
        var key = worst.Type is null ? "A key that this token may not read" : $"The key {worst.Place()}";
        if (worst.SeveralKeys) key += Invariant($", or another key of the {worst.Commands} commands that ran together,");
        var request = worst.ScriptSha1 is { } sha1 ? $"the script {sha1}" : $"a request ({worst.Command})";
        var client = worst.Type is null ? null : $" from {worst.Sender()}";
        var others = requests.Length > 1 ? Invariant($" {requests.Length} of its recent requests were slow.") : null;
        return new Finding(
            Id,
            Gravity.Care,
            Names(requests.Select(entry => entry.RanOn ?? entry.Node)),
            Invariant($"{key} slows partition {worst.Partition}: {request}{client} took {TimeSplit.Text(worst.Ms.Total)}.{others}"),
            "While a large write or a script runs, the other writes of its partition wait. A large read delays other large reads. "
            + "This finding ends 2 minutes after the last such request.",
            worst.Command == "EVAL" ? "Let the script do less in one call." : "Use fewer elements in one request, or split the key.",
            "To see the requests and the sizes of keys: gossip top");
    }

    /// <summary>A hot key is no problem until requests queue up in its partition.</summary>
    private static IEnumerable<Finding> Hot(TopReport top) =>
        from key in top.HotKeys
        where key.PerSecond >= HotPerSecondMin && 2 * (key.Reads + key.Writes) > top.Requests
        let waiters = top.SlowRequests.Where(entry => HasWaitedBeside(entry, key)).ToArray()
        where waiters.DistinctBy(entry => (int)entry.SecondsAgo).Count() >= QueueSecondsMin
        select new Finding(
            Id,
            Gravity.Care,
            Names(waiters.Select(entry => entry.RanOn ?? entry.Node)),
            Invariant($"The key {key.Type}/{key.Bucket}/{key.Key} slows partition {key.Partition}: ")
            + Invariant($"it gets {key.PerSecond:0} requests a second, more than all other keys together."),
            "Requests for this partition wait in a queue. More nodes do not help, because a key has the same number of copies.",
            "Cache the value in the clients, or spread the writes over several keys.",
            "To see the requests and their clients: gossip top");

    private static bool HasWaitedBeside(SlowEntry entry, HotKey key) =>
        entry is { SecondsAgo: < HotSeconds, Cause: "queue" } && entry.Partition == key.Partition;
}
