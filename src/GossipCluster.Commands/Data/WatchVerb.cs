using GossipCluster.Client;

namespace GossipCluster.Commands.Data;

/// <summary>The command <c>watch</c>: writes the events of the change feed, one on each line.</summary>
internal static class WatchVerb
{
    private static readonly CommandArgument Key = new("KEY", "The key to watch. [default: all keys of the bucket]");
    private static readonly CommandArgument Prefix = new("--prefix", "Watch only keys that start with this text.");
    private static readonly CommandArgument Snapshot = new("--snapshot", "Show all existing keys first.", ArgumentKind.Flag);
    private static readonly CommandArgument After =
        new("--after", "Continue from this position: the last id that --output json has shown.");
    private static readonly CommandArgument Count = new("--count", "Stop after this many changes. [default: run until interrupted]", ArgumentKind.Number);

    public static CommandDefinition Definition(CommandArgument type, CommandArgument bucket) => new(
        "watch", "Shows the changes of a bucket or a key as they happen, until it is interrupted.",
        (run, cancel) => WatchAsync(run, new DataKey(run.TextOf(type)!, run.TextOf(bucket)!, run.TextOf(Key)), cancel), type, bucket, Key, Prefix, Snapshot, After, Count)
    {
        IsStream = true,
    };

    private static async Task<int> WatchAsync(CommandRun run, DataKey key, CancellationToken cancel)
    {
        var options = new WatchOptions { Prefix = run.TextOf(Prefix), Snapshot = run.Has(Snapshot), After = run.TextOf(After) };
        var left = run.NumberOf(Count) ?? long.MaxValue;
        if (left < 1) throw new CommandException("--count must be 1 or more.", ExitCode.Usage);

        // A watch tries again for ever, so a wrong address or an untrusted certificate would otherwise look like a quiet bucket.
        if (await run.Node.ReadinessAsync(cancel) is { IsReady: false, Sentence: var reason })
            run.Output.Progress($"{reason.TrimEnd('.')}. The watch starts when the node is ready.");

        // The first position means that all later writes are reported. Scripts wait for this line before they write.
        var isFirst = true;
        await foreach (var received in run.Node.WatchAsync(key, options, cancel))
        {
            if (isFirst && received is WatchEvent.Position && !run.IsJson) run.Output.Progress($"Watching {key.BucketType}/{key.Bucket}{(key.Key is null ? string.Empty : $"/{key.Key}")}.");
            isFirst &= received is not WatchEvent.Position;
            if (run.IsJson) run.JsonLine(JsonOf(received));
            else if (TextOf(received) is { } line) run.Output.Line(line);
            if (received is WatchEvent.Changed or WatchEvent.Deleted && --left == 0) return ExitCode.Done;
        }

        return ExitCode.Done;
    }

    private static string? TextOf(WatchEvent received) => received switch
    {
        WatchEvent.Changed { Type: DocumentText.DataType } changed => $"{changed.Key} = {changed.Value.GetRawText()}",
        WatchEvent.Changed changed => $"{changed.Key} = {ValueText.Of(changed.Value)}",
        WatchEvent.Deleted deleted => $"{deleted.Key} {(deleted.HasExpired ? "expired" : "deleted")}",
        WatchEvent.Missed missed => $"(too many changes at once: {missed.Keys} keys were skipped; their current values follow)",
        WatchEvent.Reset => "(some changes may have been missed: the current values of all keys follow)",
        WatchEvent.Position => null,
        _ => throw new System.Diagnostics.UnreachableException(received.GetType().Name),
    };

    private static object JsonOf(WatchEvent received) => received switch
    {
        WatchEvent.Changed changed => new { @event = "change", key = changed.Key, type = changed.Type, value = changed.Value, context = changed.Context },
        WatchEvent.Deleted deleted => new { @event = deleted.HasExpired ? "expired" : "deleted", key = deleted.Key, context = deleted.Context },
        WatchEvent.Position position => new { @event = "position", id = position.Id },
        WatchEvent.Missed missed => new { @event = "missed", keys = missed.Keys },
        WatchEvent.Reset reset => new { @event = "reset", id = reset.Id },
        _ => throw new System.Diagnostics.UnreachableException(received.GetType().Name),
    };
}
