using System.Diagnostics;

namespace GossipCluster.Documents.Devices;

/// <summary>Advances a mark during one upload, and keeps its size bounded.</summary>
/// <remarks>
/// After a snapshot of its memory, a process uses numbers again, and the mark would skip its changes without an error. So each change names
/// its own random id and that of its predecessor. A hash of the content would not do, because a refusal replaces the content. A running
/// hash of the ids would show a fork, but not where it began. The last 128 ids take 1 KiB of the mark, and an older fork makes changes
/// uncertain.
/// </remarks>
/// <param name="before">The stored mark.</param>
/// <param name="acknowledged">The revision whose outcomes the device has stored.</param>
/// <param name="rules">The rules.</param>
internal sealed class MarkEditor(DeviceMark before, long acknowledged, DeviceSyncRules rules)
{
    private const string SharedMessage = "Many changes in a row were refused with this error, so their messages were not kept.";

    private readonly HashSet<ulong> _advanced = [];
    private readonly Dictionary<ulong, DeviceRun> _runs = before.Outcomes.Runs.ToDictionary(run => run.Id);
    private readonly List<ulong> _ids = [.. before.RecentIds];
    private int _unacknowledgedCount = before.Outcomes.Runs.Sum(run => run.Refused.Count(span => span.Revision > acknowledged));
    private long _revision = before.Revision;
    private long _refusedCount = before.RefusedCount;

    /// <summary>False if another refusal would displace one that the device has not stored.</summary>
    public bool HasRoom => _unacknowledgedCount < rules.Sizes.SpansMax;

    /// <summary>True if earlier requests have processed changes whose outcomes the device has not stored.</summary>
    public bool HasNews => before.Revision > acknowledged;

    /// <summary>True if the change has certainly not been processed.</summary>
    public bool IsNew(DeviceChange change) => RunOf(change) is { } run && change.Number > run.Last;

    /// <summary>True if the mark lacks the change before this one.</summary>
    public bool IsAfterGap(DeviceChange change) => RunOf(change) is { } run && change.Number > run.Last + 1;

    /// <summary>True if the change has certainly been applied.</summary>
    public bool IsApplied(DeviceChange change) => RunOf(change)?.HasApplied(change.Number) == true;

    /// <inheritdoc cref="IsApplied(DeviceChange)"/>
    public bool IsApplied(RepeatedChange change) => _runs.GetValueOrDefault(change.Run)?.HasApplied(change.Number) == true;

    /// <summary>False if the mark may have other changes under the numbers of these, or before them.</summary>
    /// <param name="ofRun">Consecutive changes of one run.</param>
    public bool Continues(IReadOnlyList<DeviceChange> ofRun)
    {
        if (RunOf(ofRun[0]) is not { Head: not 0 } run) return true;

        var known = ofRun.LastOrDefault(change => change.Number <= run.Last)?.Id ?? ofRun[0].After;
        return known == 0 || known == run.Head || (ofRun[^1].Number < run.Last && _ids.Contains(known));
    }

    /// <summary>Records the outcome of a new change. The refusal is null if it was applied.</summary>
    public void Add(DeviceChange change, ChangeRefusal? refusal)
    {
        if (rules.ChecksRevision && IsAfterGap(change)) throw new UnreachableException("A gap in a run would count as applied.");

        _advanced.Add(change.Run);
        if (before.Era is not null) _ids.Add(change.Id);
        _revision++;
        if (refusal is not null) _refusedCount++;

        var run = RunOf(change)! with { Last = change.Number, Head = change.Id };
        _runs[run.Id] = refusal is not null && rules.StoresRefusals ? WithLastRefused(run, refusal) : run;
    }

    public DeviceMark ToMark()
    {
        // A restored file can upload runs with low starts. They stay for now, so that the reply has their outcomes.
        var runs = _runs.Values.OrderBy(run => (_advanced.Contains(run.Id), run.Start, run.Id)).ToList();
        var dropped = rules.RemembersDroppedRuns ? runs.SkipLast(rules.Sizes.RunsMax) : [];
        var forgotten = dropped.Select(run => run.Start).Append(before.Outcomes.Forgotten).Max();

        var kept = runs.TakeLast(rules.Sizes.RunsMax).ToList();
        var revisions = kept.SelectMany(run => run.Refused).Select(span => span.Revision);
        var droppedUpTo = revisions.OrderDescending().ElementAtOrDefault(rules.Sizes.SpansMax);
        var outcomes = new Outcomes(forgotten, [.. kept.Select(run => Shortened(run, droppedUpTo))]);
        ulong[] recent = [.. _ids.TakeLast(rules.Sizes.RecentIdsMax)];
        return before with { Revision = _revision, RefusedCount = _refusedCount, Outcomes = outcomes, RecentIds = recent };
    }

    /// <summary>Null if the run may have been dropped.</summary>
    private DeviceRun? RunOf(DeviceChange change)
    {
        if (_runs.TryGetValue(change.Run, out var run)) return run;
        if (change.Start <= before.Outcomes.Forgotten) return null;

        var last = rules.KeepsRunsApart ? 0 : _runs.Values.Select(other => other.Last).DefaultIfEmpty().Max();
        return new DeviceRun(change.Run, change.Start, last, Uncertain: 0, Refused: []);
    }

    private DeviceRun WithLastRefused(DeviceRun run, ChangeRefusal refusal)
    {
        if (run.Refused is [.., var span] && span.Last == run.Last - 1 && SharedBy(span, refusal) is { } shared)
            return run with { Refused = [.. run.Refused.SkipLast(1), new RefusedSpan(span.First, run.Last, shared, _revision)] };

        _unacknowledgedCount++;
        return run with { Refused = [.. run.Refused, new RefusedSpan(run.Last, run.Last, refusal, _revision)] };
    }

    /// <summary>The reason for a span that also has the next refusal; null if that needs its own.</summary>
    /// <remarks>When half of the spans are used, different messages share a span.</remarks>
    private ChangeRefusal? SharedBy(RefusedSpan span, ChangeRefusal next)
    {
        if (span.Revision <= acknowledged || span.Refusal.Error != next.Error) return null;
        if (span.Refusal == next) return next;
        return _unacknowledgedCount > rules.Sizes.SpansMax / 2 ? next with { Message = SharedMessage } : null;
    }

    /// <summary>Only an older copy of the device's file still needs acknowledged refusals, and each upload stores the whole mark.</summary>
    private DeviceRun Shortened(DeviceRun run, long droppedUpTo) => run with
    {
        Uncertain = run.Refused.LastOrDefault(span => span.Revision <= droppedUpTo)?.Last ?? run.Uncertain,
        Refused =
        [
            .. from span in run.Refused
               where span.Revision > droppedUpTo
               select span.Revision > acknowledged ? span : span with { Refusal = span.Refusal with { Message = string.Empty } },
        ],
    };
}
