using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Purging;

/// <summary>The conditions that a purge awaits in one replica. Each sequence goes on until its condition holds.</summary>
/// <remarks>A condition covers only what exists when its sequence begins, so it also comes true while clients write.</remarks>
internal sealed class ReplicaWaits(HostedReplica hosted, SlicedWork work)
{
    // The first pass over the notes can delete an item that another note has waited for.
    private const int PassCount = 2;

    private Replica Replica => hosted.Replica;

    /// <summary>The replica has everything that any member has done.</summary>
    public IEnumerable<PurgeWait> CaughtUp()
    {
        var start = Replica.Now();
        while (Replica.Settled.PassedUpTo <= start)
        {
            hosted.Protocol.Settling.Hasten();
            yield return PurgeWait.Peers;
        }
    }

    /// <summary>Each kept reply with data has expired, or a later one has replaced it.</summary>
    public IEnumerable<PurgeWait> RepliesAreGone()
    {
        if (Replica.Ballots.All.Count == 0) yield break;

        List<(Key Key, ulong Request)> kept = [];
        var position = 0UL;
        work.AddWalk(FindAll, endsAt: TimeSpan.MaxValue);
        while (position < KeyTable.WalkEnd) yield return PurgeWait.Work;

        foreach (var (key, request) in kept)
        {
            while (Receipts.RequestWithDataIn(Replica, key) == request) yield return PurgeWait.KeptReplies;
        }

        async Sliced FindAll(Slicer slicer)
        {
            while (position < KeyTable.WalkEnd)
            {
                var keys = Replica.Durable.Keys.Walk(position, out _, out position);
                foreach (var key in keys.Select(entry => entry.Key))
                {
                    if (Receipts.RequestWithDataIn(Replica, key) is { } request) kept.Add((key, request));
                }

                await slicer.Visit(keys.Count * Slicer.LookupBytes);
            }
        }
    }

    /// <summary>Each expired key is deleted, or waits among the keys with notes.</summary>
    public IEnumerable<PurgeWait> ExpiredAreDeleted()
    {
        var start = Replica.Now();
        while (Replica.Durable.Keys.Expiring.First()?.Time <= start) yield return PurgeWait.Work;

        var allFoundAt = Replica.Now();
        while (Replica.Cleanup.FirstEndFoundAt <= allFoundAt)
        {
            hosted.Protocol.Settling.Hasten();
            yield return PurgeWait.Peers;
        }
    }

    /// <summary>No key has notes, or each was checked after all present writes had settled.</summary>
    public IEnumerable<PurgeWait> NotesAreDeleted()
    {
        var cleanup = Replica.Cleanup;
        var clock = Replica.Pending.Clock.ToSet();
        var lastId = cleanup.LastMadeAt;
        while (cleanup.HasNotes && (Replica.Settled.UpTo < lastId || !Includes(Replica.Settled.Agreed, clock)))
        {
            hosted.Protocol.Settling.Hasten();
            yield return PurgeWait.RetryWindow;
        }

        var passes = 0;
        while (passes < PassCount)
        {
            var postponed = Replica.Views.PostponedCheckCount;
            var end = cleanup.CheckedNoteCount + cleanup.NoteCount;
            while (cleanup.HasNotes && cleanup.CheckedNoteCount < end)
            {
                hosted.Protocol.Settling.Hasten();
                yield return PurgeWait.Work;
            }

            // During an audit, the cleanup keeps some items, so the pass must be repeated.
            if (Replica.Views.PostponedCheckCount == postponed) passes++;
        }
    }

    /// <summary>All primaries have the present changes, so the log has dropped their deltas.</summary>
    public IEnumerable<PurgeWait> LogIsTrimmed()
    {
        var clock = Replica.Pending.Clock.ToSet();
        while (!Includes(Replica.Log.Stable.ToSet(), clock))
        {
            // The answers of a round tell what the other primaries have.
            hosted.Protocol.Settling.Hasten();
            yield return PurgeWait.Peers;
        }
    }

    /// <summary>A fallback or former primary gets no deletes, so it must give up all that it has.</summary>
    public IEnumerable<PurgeWait> HandedOff()
    {
        while (hosted.HoldsData) yield return PurgeWait.Peers;
    }

    /// <summary>The chunks of a transfer can be older than a delete.</summary>
    public IEnumerable<PurgeWait> TransferHasEnded()
    {
        while (Replica.Incoming is not null) yield return PurgeWait.Peers;
    }

    private bool Includes(DotSet all, DotSet some) => Replica.Resolve(all).Dominates(Replica.Resolve(some));
}
