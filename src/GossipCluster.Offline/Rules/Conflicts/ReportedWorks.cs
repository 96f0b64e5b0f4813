using GossipCluster.Json;
using GossipCluster.Json.Devices;
using GossipCluster.Offline.Protocol;
using SentWork = GossipCluster.Json.Devices.Requests.SentWork;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>What the web application needs to resolve the refused changes of one moment.</summary>
internal sealed class ReportedWorks(StoredBucket stored)
{
    private readonly Dictionary<long, List<(string Key, string Pointer)>> _assigned = [];

    private readonly Lazy<ILookup<string, Change>> _applied =
        new(() => new ConflictSearch(stored, hasHandler: _ => false).AppliedFrom(stored.Outbox.Failed.Keys.First()));

    /// <summary>Null unless the change is certain to have no effect, and a node can tell it from all its repeats.</summary>
    public SentWork? Of(long id)
    {
        if (stored.Outbox.Failed.GetValueOrDefault(id) is not { } failed || !MayResolve(failed)) return null;

        var starts = failed.Keys().ToDictionary(key => key, key => stored.Starts.Of(failed, key)?.ToJsonString(), StringComparer.Ordinal);
        return RequestJson.WorkOf(failed, starts) with
        {
            Behind = Behind(failed) is [_, ..] lines ? lines : null,
            Overtaken = new ConflictGroup(stored, [failed], _applied).IsOvertaken(),
            Migrations = stored.State.Migrations?.Where(migration => failed.Keys().Any(migration.Covers)).ToList(),
        };
    }

    private static bool Overlap((string Key, string Pointer) one, (string Key, string Pointer) other) =>
        one.Key == other.Key && (JsonPointer.IsWithin(one.Pointer, other.Pointer) || JsonPointer.IsWithin(other.Pointer, one.Pointer));

    private bool MayResolve(Change failed) =>
        failed is { State: ChangeState.Refused, IsParked: false, IsDone: false, LostPlace: null, Starts: not null }
            and not { IsMerged: true, Replaces: null }
        && failed.Refusal?.Error != Refusal.Withdrawn.Error
        && !failed.Keys().Any(key => stored.Confirmed.Find(key) is { IsTooLarge: true });

    /// <summary>For each assigned member, the last earlier change that assigns it too. Resolved later, it would undo this one.</summary>
    private List<Hex> Behind(Change failed)
    {
        List<Hex> lines = [.. (failed.Awaits ?? []).Select(id => new Hex(id))];
        var open = AssignedBy(failed).ToList();
        var earlier = stored.Outbox.Failed.Values.TakeWhile(change => change.Id < failed.Id).Reverse().TakeWhile(_ => open.Count > 0);
        foreach (var change in earlier.Where(MayResolve))
        {
            if (open.RemoveAll(one => AssignedBy(change).Exists(other => Overlap(one, other))) > 0) lines.Add(new(change.FirstOfLine().Id));
        }

        return lines;
    }

    private List<(string Key, string Pointer)> AssignedBy(Change change)
    {
        if (!_assigned.ContainsKey(change.Id))
            _assigned[change.Id] = [.. change.Steps.SelectMany(ConflictGroup.AssignedBy, (step, pointer) => (step.Key, pointer))];
        return _assigned[change.Id];
    }
}
