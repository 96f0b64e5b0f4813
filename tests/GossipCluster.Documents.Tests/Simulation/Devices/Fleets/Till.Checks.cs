using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using static GossipCluster.Simulation.Tests.Devices.Fleets.FleetPromises;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <content>Compares the file with what has really happened.</content>
internal sealed partial class Till
{
    // By the ids of their changes.
    private readonly Dictionary<long, Sale> _sales = [];

    // The application was told that these may not count.
    private readonly HashSet<Sale> _givenUp = [];

    // The cluster that each confirmed document is known to be from.
    private readonly Dictionary<string, int> _clusterOf = [];

    public void CheckEnd(BucketImage bucket, HashSet<Sale> counted)
    {
        var listed = Copy.Failed.Select(failed => _sales[failed.Id]).ToHashSet();
        foreach (var sale in _sales.Values.Distinct())
        {
            var counts = counted.Contains(sale);
            World.Require(CountsOrIsReported, counts || listed.Contains(sale) || _givenUp.Contains(sale), $"{this} has lost {sale}");
            if (!Plan.HasConflicts) World.Require(Heals, counts && !listed.Contains(sale), $"{this} still reports {sale}");
            World.Reach(CameBack, counts && _office.Cluster.WasLost(sale));
        }

        foreach (var key in bucket.Documents.Keys.Union(Copy.Keys()))
        {
            var expected = bucket.JobOf(key) is { } job && _office.GrantOf(User).Reads(key, job) ? job.Text : null;
            World.Require(EndsEqual, Copy.Read(key) == expected, $"{this} has {Copy.Read(key)} for {key} instead of {expected}");
        }
    }

    private void CheckReply(Received received, Dictionary<string, TaggedDocument?> before, int cluster)
    {
        foreach (var failed in received.Failed)
        {
            World.Trace($"{this} reports {_sales[failed.Id]} as {failed.State} {failed.Refusal?.Error}, parked: {failed.IsParked}");
            var mayDoubt = Plan.HasCopies || Plan.HasSmallMarks;
            World.Require(ReportsHaveCause, failed.State == ChangeState.Refused || mayDoubt, $"{this} doubts {_sales[failed.Id]}");
        }

        World.Reach(Forked, received.Moved.Count > 0);
        if (received.Moved.Count > 0) World.Require(ReportsHaveCause, Plan.HasCopies, $"{this} moves changes to a new run");

        foreach (var key in before.Keys.Union(_file.Load().Documents.Keys))
        {
            var old = before.GetValueOrDefault(key)?.Json;
            var isChanged = old != _file.TextOf(key);
            if (isChanged && old is not null && _clusterOf[key] != cluster) CheckSaved(key, Job.Parse(old)!);
            if (isChanged || !Copy.IsComparing) _clusterOf[key] = cluster;
        }
    }

    /// <summary>If another copy has sent a change again, and the mark or this file has dropped it, only that copy can report it.</summary>
    private void NoteDroppedOutcomes(Outcomes mark)
    {
        var dropped = Copy.Stored.Kept.From(0).Where(kept =>
            mark.MayHaveDropped(kept.Run, kept.Start) || mark.Runs.Any(run => run.Run == kept.Run && kept.Number <= run.Uncertain));
        var unkept = _sales.Keys.Where(id => id <= Copy.State.LastDropped?.Id);
        var sales = dropped.Select(kept => kept.Id).Concat(unkept).Select(id => _sales[id]);
        _givenUp.UnionWith(sales.Where(sale => sale.SendingFiles.Any(file => file != _fileNumber)));
    }

    private void CheckSaved(string key, Job old)
    {
        if (_sales.Values.SelectMany(sale => sale.Deeds).Any(deed => deed.Key == key && deed.Verb == Verb.Delete)) return;

        var saved = _file.Load().Saved.Values.Where(version => version!.Key == key).Select(version => version!.Json);
        var left = saved.Append(_file.TextOf(key)).Select(Job.Parse).OfType<Job>();
        var isSafe = left.Any(job => job.Born == old.Born && old.Log.All(job.Log.Contains));
        World.Require(NothingOverwritten, isSafe, $"{this} has replaced {old.Text} of {key} by {_file.TextOf(key)}");
    }
}
