namespace GossipCluster.Commands.Top;

/// <summary>Makes one <see cref="TopReport"/> of several.</summary>
internal static class TopMerge
{
    /// <summary>Adds up the reports, sorts each list, and keeps its first entries.</summary>
    public static TopReport Of(IReadOnlyList<TopReport> reports, int limit) => new()
    {
        Nodes = [.. reports.SelectMany(report => report.Nodes)],
        Silent = [.. reports.SelectMany(report => report.Silent)],
        Measuring = [.. reports.SelectMany(report => report.Measuring)],
        Filtered = reports.Any(report => report.Filtered),
        SlowMs = reports.Min(report => report.SlowMs),
        SlowRequests = [.. Latest(JoinForwarded([.. reports.SelectMany(report => report.SlowRequests)]), limit)],
        Disks = [.. reports.SelectMany(report => report.Disks).OrderByDescending(disk => disk.WriteMs)],
        Cold = [.. reports.SelectMany(report => report.Cold)],
        Damaged = [.. reports.SelectMany(report => report.Damaged).Take(limit)],
        HotKeys = [.. Hottest(reports.SelectMany(report => report.HotKeys)).Take(limit)],
        BigKeys = [.. Biggest(reports.SelectMany(report => report.BigKeys)).Take(limit)],
        Buckets = [.. Biggest(reports.SelectMany(report => report.Buckets)).Take(limit)],
        Scans = [.. Costliest(reports.SelectMany(report => report.Scans)).Take(limit)],
        NearLimits = [.. Fullest(reports.SelectMany(report => report.NearLimits)).Take(limit)],
        Requests = reports.Any(report => report.Requests is not null) ? reports.Sum(report => report.Requests) : null,
        SizesAgeSeconds = reports.Select(report => report.SizesAgeSeconds).DefaultIfEmpty().Max(),
        BucketsEstimated = reports.Any(report => report.BucketsEstimated),
    };

    /// <summary>One node knows the client of a forwarded request, and the other knows where the time went.</summary>
    private static List<SlowEntry> JoinForwarded(List<SlowEntry> entries)
    {
        var remote = entries.Where(entry => entry.ForwardedBy is not null).ToLookup(entry => (entry.ForwardedBy, entry.Call));
        var unmatched = remote.SelectMany(group => group).ToHashSet();
        List<SlowEntry> joined = [];
        foreach (var entry in entries.Where(entry => entry.ForwardedBy is null))
        {
            if (remote[(entry.Node, entry.Call)].MaxBy(other => other.Ms.Total) is not { } ran)
            {
                joined.Add(entry);
                continue;
            }

            unmatched.Remove(ran);
            joined.Add(entry with { Ms = entry.Ms.With(ran.Ms), RanOn = ran.Node, Sliced = ran.Sliced });
        }

        return [.. joined, .. unmatched];
    }

    /// <summary>The causes take turns, so that a slow request is not hidden by the many that waited for it.</summary>
    private static IEnumerable<SlowEntry> Latest(List<SlowEntry> entries, int limit) => entries
        .OrderBy(entry => entry.SecondsAgo)
        .GroupBy(entry => entry.Sliced ? "run" : entry.Cause, StringComparer.Ordinal)
        .SelectMany(alike => alike.Index())
        .OrderBy(turn => turn.Index)
        .Take(limit)
        .Select(turn => turn.Item)
        .OrderBy(entry => entry.SecondsAgo);

    private static IEnumerable<HotKey> Hottest(IEnumerable<HotKey> keys) => keys
        .GroupBy(key => (key.Type, key.Bucket, key.Key))
        .Select(same => same.First() with
        {
            Reads = same.Sum(key => key.Reads),
            Writes = same.Sum(key => key.Writes),
            PerSecond = Math.Round(same.Sum(key => key.PerSecond), 2),
        })
        .OrderByDescending(key => key.Reads + key.Writes)
        .ThenBy(key => key.Key, StringComparer.Ordinal);

    private static IEnumerable<CostlyScan> Costliest(IEnumerable<CostlyScan> scans) => scans
        .OrderByDescending(scan => (scan.Refused, scan.Documents))
        .GroupBy(scan => (scan.Type, scan.Bucket, scan.Query))
        .Select(same => same.First() with { PerMinute = same.Sum(scan => scan.PerMinute) });

    private static IEnumerable<NearLimit> Fullest(IEnumerable<NearLimit> limits) => limits
        .OrderByDescending(near => (double)near.Used / near.Max)
        .GroupBy(near => (near.Limit, near.Type, near.Bucket, near.Key, near.Part))
        .Select(same => same.First() with { Nodes = [.. same.SelectMany(near => near.Nodes).Distinct(StringComparer.Ordinal)] });

    private static IEnumerable<BigKey> Biggest(IEnumerable<BigKey> keys) => keys
        .OrderByDescending(key => key.Bytes)
        .ThenBy(key => key.Key, StringComparer.Ordinal)
        .DistinctBy(key => (key.Type, key.Bucket, key.Key));

    private static IEnumerable<BigBucket> Biggest(IEnumerable<BigBucket> buckets) => buckets
        .GroupBy(bucket => (bucket.Type, bucket.Bucket))
        .Select(same => same.First() with
        {
            Keys = same.Sum(bucket => bucket.Keys),
            Bytes = same.Sum(bucket => bucket.Bytes),
            IndexBytes = same.Sum(bucket => bucket.IndexBytes),
            ColdBytes = same.Sum(bucket => bucket.ColdBytes),
        })
        .OrderByDescending(bucket => bucket.Bytes)
        .ThenBy(bucket => bucket.Bucket, StringComparer.Ordinal);
}
