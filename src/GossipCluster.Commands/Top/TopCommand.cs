using System.Net;
using System.Text.Json;
using GossipCluster.Client;
using static System.FormattableString;

namespace GossipCluster.Commands.Top;

/// <summary>The command <c>top</c>: shows which keys and requests load the cluster.</summary>
internal static class TopCommand
{
    private const int ShortSha1Length = 8;
    private const int DisksShown = 6;

    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(2);

    private static readonly CommandArgument View =
        new("VIEW", "Show only this list: slow, hot, big, buckets, scans or disk.")
        {
            Choices = ["slow", "hot", "big", "buckets", "scans", "disk"],
        };

    private static readonly CommandArgument Limit =
        new("--limit", $"The rows of each list, up to {TopReport.LimitMax}. [default: {TopReport.LimitDefault}]", ArgumentKind.Number);
    private static readonly CommandArgument Watch = new("--watch", "Refresh every two seconds until interrupted.", ArgumentKind.Flag);

    public static CommandDefinition Definition { get; } = new(
        "top",
        "Shows slow requests, hot keys, big keys, the memory of buckets and costly scans, for the whole cluster. "
        + "Exit code 3: the figures of a node are missing.",
        RunAsync,
        View,
        Limit,
        Watch);

    private static async Task<int> RunAsync(CommandRun run, CancellationToken cancel)
    {
        var limit = run.NumberOf(Limit) ?? TopReport.LimitDefault;
        if (limit is < 1 or > TopReport.LimitMax)
            throw new CommandException(Invariant($"--limit must be 1 to {TopReport.LimitMax}, not {limit}."), ExitCode.Usage);

        var view = run.TextOf(View);
        var path = Invariant($"/cluster/top?limit={limit}{(view is "slow" or "hot" or "scans" or "disk" ? "&sizes=false" : null)}");
        while (true)
        {
            var answer = await AskAsync(run.Node, path, cancel);
            var report = answer.As<TopReport>();
            if (run.IsJson) run.Json(answer);
            else Show(run, report, view);

            if (!run.Has(Watch)) return report.Silent.Count + report.Measuring.Count == 0 ? ExitCode.Done : ExitCode.WithFailures;
            await Task.Delay(WatchInterval, cancel);
        }
    }

    private static async Task<JsonElement> AskAsync(GossipClusterClient node, string path, CancellationToken cancel)
    {
        try
        {
            return await node.GetAsync(path, cancel);
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.NotFound)
        {
            throw new CommandException($"{node.Nodes[0]} does not have these figures. Ask a node of version 0.5 or later.");
        }
    }

    private static void Show(CommandRun run, TopReport report, string? view)
    {
        var output = run.Output;
        if (run.Has(Watch)) output.TryRedraw();

        List<(string Name, Action<ICommandOutput, TopReport> Show)> lists =
            [("slow", ShowSlow), ("hot", ShowHot), ("big", ShowBig), ("buckets", ShowBuckets)];
        if (view is not null || report.Scans.Count > 0) lists.Add(("scans", ShowScans));
        if (view is not null || report.Cold.Count > 0) lists.Add(("disk", ShowCold));
        foreach (var (index, list) in lists.Where(list => view is null || view == list.Name).Index())
        {
            if (index > 0) output.Line(string.Empty);
            list.Show(output, report);
        }

        foreach (var note in NotesOf(report)) output.Line(note);
    }

    private static void ShowSlow(ICommandOutput output, TopReport report)
    {
        var title = report.SlowMs is { } ms ? $"Slow requests ({TimeSplit.Text(ms)} or more)" : "Slow requests (turned off)";
        ShowList(output, title, ["ago", "took", "time went to", "node", "command", "key", "client"], report.SlowRequests, RowOf);

        var scripts = report.SlowRequests.Where(entry => entry.ScriptSha1 is not null);
        foreach (var entry in scripts.DistinctBy(entry => entry.ScriptSha1, StringComparer.Ordinal))
            output.Line($"Script {entry.ScriptSha1} begins: {entry.ScriptStart}");

        var disks = report.Disks.Take(DisksShown).Select(disk => $"{disk.Node} {TimeSplit.Text(disk.WriteMs)}");
        if (report.Disks.Count > 0) output.Line($"A write to disk takes (slowest node first): {string.Join(", ", disks)}");
    }

    private static string[] RowOf(SlowEntry entry)
    {
        var script = entry.ScriptSha1 is { Length: >= ShortSha1Length } sha1 ? $" {sha1[..ShortSha1Length]}" : null;
        var others = entry.Commands > 1 ? Invariant($" and {entry.Commands - 1} more") : null;
        return
        [
            Units.Duration(TimeSpan.FromSeconds(entry.SecondsAgo)),
            TimeSplit.Text(entry.Ms.Total),
            entry.Ms.ToString(),
            entry.RanOn is null ? entry.Node : $"{entry.RanOn} via {entry.Node}",
            entry.Command + script + others,
            entry.Place(),
            entry.Sender(),
        ];
    }

    private static void ShowHot(ICommandOutput output, TopReport report) =>
        ShowList(output, "Hot keys (last minute)", ["per second", "share", "reads", "writes", "partition", "key"], report.HotKeys, key =>
        [
            Invariant($"{key.PerSecond:0.0}"),
            report.Requests > 0 ? Invariant($"{100.0 * (key.Reads + key.Writes) / report.Requests:0} %") : "?",
            Invariant($"{key.Reads}"),
            Invariant($"{key.Writes}"),
            Invariant($"{key.Partition}"),
            $"{key.Type}/{key.Bucket}/{key.Key}",
        ]);

    private static void ShowBig(ICommandOutput output, TopReport report) =>
        ShowList(output, "Big keys (one copy)", ["memory", "partition", "key"], report.BigKeys, key =>
            [Units.Bytes(key.Bytes), Invariant($"{key.Partition}"), $"{key.Type}/{key.Bucket}/{key.Key}"]);

    private static void ShowBuckets(ICommandOutput output, TopReport report)
    {
        var hasCold = report.Buckets.Any(bucket => bucket.ColdBytes > 0);
        ShowList(output, "Memory by bucket (all copies)", ["memory", .. IfCold("on disk"), "keys", "bucket"], report.Buckets, bucket =>
        [
            Units.Bytes(bucket.Bytes),
            .. IfCold(Units.Bytes(bucket.ColdBytes)),
            Invariant($"{bucket.Keys}"),
            $"{bucket.Type}/{bucket.Bucket}",
        ]);

        string[] IfCold(string cell) => hasCold ? [cell] : [];
    }

    private static void ShowCold(ICommandOutput output, TopReport report) =>
        ShowList(output, "Values on disk", ["node", "values", "requests from disk", "free disk"], report.Cold, cold =>
        [
            cold.Node,
            Units.Bytes(cold.Bytes),
            cold.FromDiskPercent is { } percent ? Invariant($"{percent:0.#} %") : "no requests",
            Units.Bytes(cold.DiskFreeBytes),
        ]);

    private static void ShowScans(ICommandOutput output, TopReport report) =>
        ShowList(output, "Costly scans", ["documents", "budget", "per minute", "bucket", "query", "index to declare"], report.Scans, scan =>
        [
            scan.Refused ? "refused" : Invariant($"{scan.Documents}"),
            Invariant($"{scan.Budget}"),
            Invariant($"{scan.PerMinute}"),
            $"{scan.Type}/{scan.Bucket}",
            scan.Query,
            scan.Index ?? "none would help",
        ]);

    private static void ShowList<T>(ICommandOutput output, string title, string[] headers, IReadOnlyList<T> rows, Func<T, string[]> cells)
    {
        output.Line(rows.Count == 0 ? $"{title}: none." : $"{title}:");
        if (rows.Count > 0) output.Table(headers, [.. rows.Select(cells)]);
    }

    private static IEnumerable<string> NotesOf(TopReport report)
    {
        var age = TimeSpan.FromSeconds(report.SizesAgeSeconds);
        if (age > WatchInterval) yield return $"The sizes were measured {Units.Duration(age)} ago.";
        if (report.BucketsEstimated) yield return "There are too many buckets to count all of them, so their figures can be too low.";
        if (report.NearLimits.Count > 0) yield return "Something is near its limit. To see what to do: gossip doctor";
        if (report.Damaged.Count > 0) yield return "Some values on disk are damaged. To see what to do: gossip doctor";
        if (report.Filtered) yield return "This token sees only the names in buckets that it may read.";
        if (report.Measuring.Count > 0) yield return $"The sizes of {string.Join(", ", report.Measuring)} are not ready yet. Try again.";
        if (report.Silent.Count > 0)
            yield return $"The figures of {string.Join(", ", report.Silent)} are missing. To see why: gossip doctor";
    }
}
