using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules.Marks;

/// <summary>What the verdicts on some changes mean for their repeats. A restored mark can have a change that had been refused.</summary>
internal sealed class RepeatLines
{
    // By the ids of the first changes of lines.
    private readonly HashSet<ulong> _numberless = [];
    private readonly HashSet<ulong> _applied = [];
    private readonly HashSet<ulong> _doubted = [];

    public bool IsEmpty => _numberless.Count + _applied.Count + _doubted.Count == 0;

    public void Take(Change change, Verdict verdict)
    {
        // The cluster remembers applied repeats by their ids.
        if (change.Repeats is not null) return;
        if (verdict is Verdict.Unproven or Verdict.Displaced) _numberless.Add(change.SharedId());
        if (!KeptChange.IsRefusal(change)) return;

        if (verdict == Verdict.Applied) _applied.Add(change.SharedId());
        if (verdict is Verdict.Unproven or Verdict.Forgotten) _doubted.Add(change.SharedId());
    }

    /// <summary>Returns the same instance if its line is not affected.</summary>
    public Change Correct(Change change)
    {
        var first = change.Repeats?.Id ?? change.SharedId();

        // A repeat must not count as done because another change with that number was applied.
        if (_numberless.Contains(first)) change = change with { Repeats = new RepeatedChange(first) };
        if (_applied.Contains(first) && change.Repeats is not null) change = change with { IsDone = true };
        if (!_doubted.Contains(first) || KeptChange.IsRefusal(change)) return change;

        return change.HasFailed ? change.AsUncertain() with { IsParked = false } : change with { Refusal = Refusal.Uncertain };
    }
}
