using System.Diagnostics;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>What happened to a key. The first three are results of the copy, and the others of the comparison.</summary>
internal enum Outcome
{
    Created,
    Replaced,
    Unchanged,
    Equal,

    /// <summary>It differed in the comparison, and was copied again.</summary>
    Changed,
    Different,
    NotCopied,
    Deleted,
    OnlyInCluster,
}

/// <summary>Counts the keys of an import, and writes its progress, its problems and its result. Any thread may add to it.</summary>
internal sealed class ImportReport(CommandRun run)
{
    // In Redis, a name can be as long as a value.
    private const int NameBytesMax = 1024;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);

    private readonly long[] _counts = new long[Enum.GetValues<Outcome>().Length];
    private readonly Lock _output = new();
    private (string Title, long? Total, long Done, long ShownAt) _step;

    public long this[Outcome outcome] => Interlocked.Read(ref _counts[(int)outcome]);

    /// <summary>What is done and what to do, if the import ends now; null before it has begun.</summary>
    public string? StateWith(string otherKeys) => _step.Title is null ? null
        : $"The import is incomplete: it has copied at least {Keys(this[Outcome.Created] + this[Outcome.Replaced])} and deleted "
            + $"{this[Outcome.Deleted]:N0}. {otherKeys} Run it again before you switch.";

    public void Begin(string title, long? total)
    {
        _step = (title, total, 0, Stopwatch.GetTimestamp());
        run.Output.Progress(total is null ? title : $"{title}: {Keys(total.Value)}");
    }

    public void Advance(int keys)
    {
        _step.Done += keys;
        if (Stopwatch.GetElapsedTime(_step.ShownAt) < ProgressInterval) return;
        _step.ShownAt = Stopwatch.GetTimestamp();
        run.Output.Progress($"{_step.Title}: {(_step.Total is { } total ? $"{_step.Done:N0} of {Keys(total)}" : Keys(_step.Done))} done");
    }

    public void Add(Outcome outcome, int keys = 1) => Interlocked.Add(ref _counts[(int)outcome], keys);

    /// <summary>Counts a key that is not in the cluster as in the source, and lists it at once.</summary>
    public void Add(Outcome outcome, int database, byte[] name, string reason)
    {
        Add(outcome);
        var key = name.Length <= NameBytesMax ? RedisName.TextOf(name) : $"{RedisName.TextOf(name[..64])}...";
        var isDifferent = outcome == Outcome.Different;
        lock (_output)
        {
            if (run.IsJson) run.JsonLine(new { @event = isDifferent ? "different" : "not-copied", database, key, reason });
            else run.Output.Line($"{(isDifferent ? "Different" : "Not copied")}: '{key}' in database {database}. {reason}");
        }
    }

    /// <summary>True if clients may have written during the run before a switch. Nothing more is deleted then.</summary>
    public bool IsSourceWritten { get; set; }

    /// <summary>Writes the result, and returns the exit code.</summary>
    public int End(ImportScope scope)
    {
        var isDryRun = scope.IsDryRun;
        if (run.IsJson)
        {
            run.JsonLine(new
            {
                @event = "done",
                dry_run = isDryRun,
                created = this[Outcome.Created],
                replaced = this[Outcome.Replaced],
                unchanged = this[Outcome.Unchanged],
                equal = this[Outcome.Equal],
                changed = this[Outcome.Changed],
                different = this[Outcome.Different],
                not_copied = this[Outcome.NotCopied],
                deleted = this[Outcome.Deleted],
                only_in_cluster = this[Outcome.OnlyInCluster],
            });
        }
        else
        {
            foreach (var line in Summary(isDryRun)) run.Output.Line(line);
        }

        if (IsSourceWritten)
        {
            run.Output.Progress("The source was written to or saved during the import, so it has stopped deleting. "
                + "Stop the writers of the source, check that it has all its data, and run the import again.");
        }

        return IsSourceWritten || this[Outcome.Different] + this[Outcome.NotCopied] > 0 ? ExitCode.WithFailures : ExitCode.Done;
    }

    private static string Keys(long count) => count == 1 ? "1 key" : $"{count:N0} keys";

    private IEnumerable<string> Summary(bool isDryRun)
    {
        var (created, replaced, notCopied) = (this[Outcome.Created], this[Outcome.Replaced], this[Outcome.NotCopied]);
        yield return $"{(isDryRun ? "Would copy" : "Copied")} {Keys(created + replaced)}: {created:N0} new, {replaced:N0} replaced. "
            + $"Already equal: {this[Outcome.Unchanged]:N0}.";
        if (this[Outcome.Deleted] is > 0 and var deleted)
            yield return $"{(isDryRun ? "Would delete" : "Deleted")} {Keys(deleted)} that the source does not have.";
        if (this[Outcome.OnlyInCluster] is > 0 and var extra)
        {
            yield return $"The cluster also has {Keys(extra)} that the source does not have. "
                + $"To delete {(extra == 1 ? "it" : "them")}, add --delete.";
        }

        if (this[Outcome.Changed] is > 0 and var changed)
            yield return $"{Keys(changed)} changed during the import. Before you switch, stop all writes and run it again.";
        yield return isDryRun
            ? $"Cannot copy {Keys(notCopied)}. Nothing was written."
            : $"Compared both sides: {this[Outcome.Equal]:N0} equal, {this[Outcome.Different]:N0} different, {notCopied:N0} not copied.";
    }
}
