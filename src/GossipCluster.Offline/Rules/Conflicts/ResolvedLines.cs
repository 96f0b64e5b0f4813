using GossipCluster.Json.Devices.Replies;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>Finds the refused changes that the web application has resolved. They stay in the file as long as applied ones.</summary>
internal sealed class ResolvedLines(StoredBucket stored)
{
    private const int AskedMax = 128;

    // A change that stands for several lines is resolved when all of them are.
    private readonly HashSet<ulong> _resolved = [];
    private int _askedCount;

    private IEnumerable<Change> Open => stored.Outbox.Failed.Values
        .Where(change => change is { State: ChangeState.Refused, IsParked: false } and not { IsMerged: true, Replaces: null });

    /// <summary>The lines for the next request. If there are too many, they take turns.</summary>
    public List<ulong> NextQuestions()
    {
        if (!stored.State.SendsReports) return [];

        var lines = Open.SelectMany(LinesToAsk).Except(_resolved).ToList();
        if (_askedCount >= lines.Count) _askedCount = 0;
        List<ulong> asked = [.. lines.Skip(_askedCount).Take(AskedMax)];
        _askedCount += AskedMax;
        return asked;
    }

    public List<Change> In(SyncReply reply, IReadOnlyList<ulong> asked)
    {
        _resolved.UnionWith(reply.Resolved);
        if (_resolved.Count == 0) return [];

        if (stored.Rules.ResolvesParts) ResolveParts([.. asked.Except(reply.Resolved)]);
        return [.. Open.Where(change => _resolved.IsSupersetOf(change.Lines()))];
    }

    /// <summary>The resolved changes that are older than any backup that the device can heal.</summary>
    public List<Change> Expired() =>
        [.. stored.Outbox.Resolved.Values.Where(change => stored.State.Age - change.ResolvedAt >= stored.Rules.KeepChangesFor)];

    /// <summary>A restored cluster may lack the resolutions. So these changes are refused, asked for and reported again.</summary>
    public void Reopen()
    {
        var write = new BucketWrite(stored.State);
        foreach (var resolved in stored.Outbox.Resolved.Values)
        {
            var refused = resolved with { State = ChangeState.Refused };
            write.Changes[refused.Id] = refused;
            stored.Reports.Add(refused, write);
        }

        stored.Commit(write);
        _resolved.Clear();
    }

    private static IEnumerable<ulong> LinesToAsk(Change change) =>
        change.Lines().Concat((change.Splits ?? []).SelectMany(split => split.Whole.Append(split.ResultLine())));

    /// <summary>If a whole change has taken effect without the result of its handler, neither that result nor its remainder can.</summary>
    /// <remarks>The result's line must be missing in this reply. A reply from before the result was applied lacks it too.</remarks>
    private void ResolveParts(HashSet<ulong> missing)
    {
        foreach (var split in Split.Of(Open) ?? [])
        {
            if (!missing.Contains(split.ResultLine()) || !_resolved.IsSupersetOf(split.Whole)) continue;

            _resolved.Add(split.ResultLine());
            _resolved.Add(split.Rest);
        }
    }
}
