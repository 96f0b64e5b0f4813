using GossipCluster.Client;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Conflicts;

namespace GossipCluster.Offline.Rules.Migrations;

/// <summary>Repeats the changes that a migration has refused, once they have the version of their documents.</summary>
internal sealed class MigratedChanges(BucketCopy copy)
{
    private static readonly Refusal Overtaken = new(Problem.GuardFailed, "A later change of this device has assigned the same member.");

    private readonly StoredBucket _stored = copy.Stored;
    private readonly ConflictSearch _search = new(copy.Stored, hasHandler: _ => false);

    /// <summary>True while a change that builds on a migrated one waits for its refusal. Both are then repeated together.</summary>
    public bool MayGrow => copy.Waiting.Any(change => change.Follows.Any(id => _stored.Outbox.Find(id)?.Refusal is not null))
        && copy.Failed.Any(change => change.Refusal?.Error == Refusal.Migrated);

    /// <summary>Each repeat is a write of its own. A change that does not fit becomes an ordinary conflict.</summary>
    public List<Change> RepeatAll(DateTimeOffset now)
    {
        Dictionary<long, Change> repeats = [];
        var ids = copy.Failed.SkipWhile(change => change.Refusal?.Error != Refusal.Migrated).Select(change => change.Id).ToList();
        if (ids is []) return [];

        _search.CloseAbandoned();
        var applied = new Lazy<ILookup<string, Change>>(() => _search.AppliedFrom(ids[0]));
        foreach (var failed in ids.Select(id => _stored.Outbox.Failed[id]))
        {
            var hasBaseAgain = failed.Refusal?.Error == Refusal.FollowsRefused.Error && failed.Follows.Any(repeats.ContainsKey);
            if (!(failed.Refusal?.Error == Refusal.Migrated || hasBaseAgain) || !MayRepeat(failed)) continue;

            var isOvertaken = new ConflictGroup(_stored, [failed], applied).IsOvertaken();
            if (isOvertaken) Refuse(failed, Overtaken);
            else if (TryRepeat(failed, now) is { } repeat) repeats[failed.Id] = repeat;
        }

        return [.. repeats.Values];
    }

    private bool MayRepeat(Change failed) =>
        failed is { IsParked: false, Attempts: < Change.AttemptsMax } && !_stored.LacksBase(failed) && _stored.Versions.MayRepeat(failed)
        && failed.Keys().All(key => _search.MayBeSame(failed, key));

    private Change? TryRepeat(Change failed, DateTimeOffset now)
    {
        try
        {
            return copy.Resolve([failed], failed.Steps, now);
        }
        catch (GossipClusterException refused)
        {
            Refuse(failed, new Refusal(refused.Title!, refused.Sentence));
            return null;
        }
    }

    private void Refuse(Change failed, Refusal refusal) =>
        _stored.Commit(new BucketWrite(_stored.State) { Changes = { [failed.Id] = failed with { Refusal = refusal } } });
}
