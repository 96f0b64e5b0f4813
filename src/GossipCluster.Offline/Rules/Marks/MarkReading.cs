using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Marks;

/// <summary>What a mark says about a change.</summary>
internal enum Verdict
{
    Unprocessed,
    Applied,
    Refused,

    /// <summary>The mark has dropped its outcome or its run.</summary>
    Forgotten,

    /// <summary>Its number is used, by this change or by another one.</summary>
    Unproven,

    /// <summary>Other changes have continued its run, so it has not been processed and never will be.</summary>
    Displaced,
}

/// <summary>Finds the changes of a file in a mark (see <c>MarkEditor</c>).</summary>
/// <remarks>Each change names the one before it, so a known id proves all earlier changes of its run.</remarks>
internal sealed class MarkReading
{
    private readonly long _forgotten;
    private readonly HashSet<ulong> _recent;
    private readonly Dictionary<ulong, RunOutcome> _runs = [];
    private readonly Dictionary<ulong, long> _lastProven = [];
    private readonly Dictionary<ulong, long> _firstDisplaced = [];

    /// <param name="outcomes">The mark.</param>
    /// <param name="changes">The changes that will be looked up, in order.</param>
    /// <param name="isRecentComplete">True if none of them can have been processed before the recent ones.</param>
    /// <param name="provenHeads">Heads that are known to follow these changes.</param>
    public MarkReading(Outcomes outcomes, IEnumerable<Change> changes, bool isRecentComplete, IReadOnlyList<ulong> provenHeads)
    {
        _forgotten = outcomes.Forgotten;
        _recent = [.. outcomes.Recent];
        foreach (var run in outcomes.Runs) _runs[run.Run] = run;

        var reached = changes.Where(change => change.Number <= LastOf(change.Run) + 1 && HasIds(change)).ToList();
        foreach (var change in reached.Where(IsProcessed))
        {
            var head = _runs[change.Run].Head;
            var isProven = change.UniqueId == head || _recent.Contains(change.UniqueId) || provenHeads.Contains(head);
            if (isProven) _lastProven[change.Run] = change.Number;
        }

        foreach (var change in reached.Where(one => IsDisplaced(one, isRecentComplete))) _firstDisplaced.TryAdd(change.Run, change.Number);
    }

    public long LastOf(ulong run) => _runs.GetValueOrDefault(run)?.Last ?? 0;

    /// <summary>True if the mark lists the number of a change as used.</summary>
    public bool IsProcessed(Change change) => change.Number <= LastOf(change.Run);

    /// <summary>False if the last change of this run came in version 1.</summary>
    public bool HasIds(Change change) => change.UniqueId != 0 && _runs.GetValueOrDefault(change.Run) is { Head: not 0 };

    public Refusal? RefusalOf(Change change) =>
        _runs[change.Run].RefusalOf(change.Number) is { } refusal ? new Refusal(refusal.Error, refusal.Message) : null;

    public Verdict VerdictOf(Change change)
    {
        if (!_runs.TryGetValue(change.Run, out var run)) return change.Start <= _forgotten ? Verdict.Forgotten : Verdict.Unprocessed;
        if (change.Number >= _firstDisplaced.GetValueOrDefault(change.Run, long.MaxValue)) return Verdict.Displaced;
        if (change.Number > run.Last) return Verdict.Unprocessed;
        if (HasIds(change) && !IsProven(change)) return Verdict.Unproven;
        if (RefusalOf(change) is not { } refusal) return change.Number <= run.Uncertain ? Verdict.Forgotten : Verdict.Applied;

        // Another repeat has done the work. For a merged change, that is certain only of its first part.
        return refusal.Error == Refusal.Repeated && !change.IsMerged ? Verdict.Applied : Verdict.Refused;
    }

    private bool IsProven(Change change) => change.Number <= _lastProven.GetValueOrDefault(change.Run);

    private bool IsDisplaced(Change change, bool isRecentComplete)
    {
        var run = _runs[change.Run];
        if (change.Number > run.Last) return change.After != 0 && change.After != run.Head;

        var wouldBeRecent = !_recent.Contains(0) && (isRecentComplete || _recent.Contains(change.After));
        return !IsProven(change) && (change.Number == run.Last || wouldBeRecent);
    }
}
