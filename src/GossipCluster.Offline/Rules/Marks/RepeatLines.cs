using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules.Marks;

/// <summary>What the verdicts on some changes mean for their repeats. A restored mark can have a change that had been refused.</summary>
internal sealed class RepeatLines
{
    // By the ids of the first changes of lines.
    private readonly Dictionary<ulong, Change> _numberless = [];
    private readonly HashSet<ulong> _applied = [];
    private readonly HashSet<ulong> _doubted = [];

    public bool IsEmpty => _numberless.Count + _applied.Count + _doubted.Count == 0;

    public void Take(Change change, Verdict verdict)
    {
        // The cluster remembers applied repeats by their ids.
        if (change.Repeats is not null) return;
        if (verdict is Verdict.Unproven or Verdict.Displaced) _numberless[change.SharedId()] = change.Place();
        if (KeptChange.IsRefusal(change)) Note(change, verdict);
    }

    /// <summary>The node cannot look these up, because their repeats name no number.</summary>
    public void LookUpLostPlaces(IEnumerable<Change> changes, Outcomes outcomes, bool isRecentComplete)
    {
        var places = changes.Select(change => change.LostPlace).OfType<Change>().OrderBy(place => place.Number).ToList();
        if (places is []) return;

        var mark = new MarkReading(outcomes, places, isRecentComplete, provenHeads: []);
        foreach (var place in places)
        {
            Note(place, mark.IsProcessed(place) && !mark.HasIds(place) ? Verdict.Unproven : mark.VerdictOf(place));
        }
    }

    public void Doubt(RepeatedChange first) => _doubted.Add(first.Id);

    /// <summary>Returns the same instance if its line is not affected.</summary>
    public Change Correct(Change change)
    {
        // Only the application repeats an uncertain change, and it knows the risk.
        if (change.State == ChangeState.Uncertain) return change;

        var first = change.Repeats?.Id ?? change.SharedId();

        // A repeat must not count as done because another change with that number was applied.
        if (_numberless.TryGetValue(first, out var place)) change = change with { Repeats = new RepeatedChange(first), LostPlace = place };
        change = WithoutLostNumbers(change);
        if (_applied.Overlaps(change.Lines()) && change.Repeats is not null) change = change with { IsDone = true };
        if (!_doubted.Overlaps(change.Lines()) || change.IsDone || KeptChange.IsRefusal(change)) return change;

        return change.HasFailed ? change.AsUncertain() with { IsParked = false } : change with { Refusal = Refusal.Uncertain };
    }

    /// <summary>Returns the same instance unless one of its further lines has lost its number.</summary>
    private Change WithoutLostNumbers(Change change)
    {
        if (change.Replaces?.FirstOrDefault(HasLostNumber) is not { } lost) return change;

        var further = change.Replaces.Select(first => HasLostNumber(first) ? new RepeatedChange(first.Id) : first);
        return change with { Replaces = [.. further], LostPlace = change.LostPlace ?? _numberless[lost.Id] };

        bool HasLostNumber(RepeatedChange first) => first.Number > 0 && _numberless.ContainsKey(first.Id);
    }

    private void Note(Change first, Verdict verdict)
    {
        if (verdict == Verdict.Applied) _applied.Add(first.SharedId());
        if (verdict is Verdict.Unproven or Verdict.Forgotten) _doubted.Add(first.SharedId());
    }
}
