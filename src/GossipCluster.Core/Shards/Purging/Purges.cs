using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Purging;

/// <summary>Takes the replicas of a shard through the steps of purges. A step advances only while an operator asks for it.</summary>
/// <remarks>A purge deletes nothing early. It hastens the usual cleanup, and finds out when that has reached all earlier changes.</remarks>
internal sealed class Purges(ShardContext shard, HostedReplicas replicas, SlicedWork work, OldSlots slots, Rewrites rewrites) : ShardPart
{
    // A step that is forgotten begins again when it is asked for.
    private const int StepsMax = 16;

    private readonly OrderedDictionary<(string Purge, PurgeStep Step), List<IEnumerator<PurgeWait>>> _steps = [];

    /// <summary>Begins or continues the step <see cref="PurgeStep.Keys"/> or <see cref="PurgeStep.Copies"/>.</summary>
    public PurgeWait Advance(string purge, PurgeStep step)
    {
        if (!_steps.TryGetValue((purge, step), out var open))
        {
            open = [.. replicas.All.Select(hosted => WaitsOf(hosted, step).GetEnumerator())];
            if (_steps.Count == StepsMax) _steps.RemoveAt(0);
            _steps.Add((purge, step), open);
        }

        open.RemoveAll(waits => !waits.MoveNext());
        return open.Count == 0 ? PurgeWait.Nothing : open.Max(waits => waits.Current);
    }

    /// <summary>In another ring, the replicas have other roles.</summary>
    public override void ViewChanged(ShardView before)
    {
        if (before.Ring.Version != shard.View.Ring.Version) _steps.Clear();
    }

    private IEnumerable<PurgeWait> WaitsOf(HostedReplica hosted, PurgeStep step)
    {
        var until = new ReplicaWaits(hosted, work);
        IEnumerable<PurgeWait>[] inOrder = (step, hosted.Protocol.IsPrimary) switch
        {
            (PurgeStep.Keys, true) =>
            [
                until.CaughtUp(), rewrites.UntilRewritten(hosted), new LosingVersions(shard, hosted, work).UntilErased(),
                until.RepliesAreGone(), until.ExpiredAreDeleted(), until.NotesAreDeleted(),
            ],
            (PurgeStep.Keys, false) => [],
            (PurgeStep.Copies, true) => [until.CaughtUp(), until.LogIsTrimmed(), until.TransferHasEnded(), slots.UntilReplaced(hosted)],
            (PurgeStep.Copies, false) => [until.HandedOff(), until.TransferHasEnded(), slots.UntilReplaced(hosted)],
            _ => throw new ArgumentOutOfRangeException(nameof(step)),
        };
        return inOrder.SelectMany(waits => waits);
    }
}
