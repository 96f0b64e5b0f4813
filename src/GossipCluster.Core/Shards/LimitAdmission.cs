using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>Admits writes to limits. A decrement waits in the <see cref="Escrow"/> until this node has the rights.</summary>
internal sealed class LimitAdmission(ShardContext shard, Census census, Escrow escrow) : Admission
{
    private static readonly WriteReply Provisional = new WriteReply.Unavailable(
        "The limit was not changed: this node has never reached its other seeds, which may have sold the stock. "
        + "Start them, or start this node without other seeds if it is the only one.", WriteReplies.RetryAfter);

    public override bool IsBusy => escrow.IsBusy;

    public override void Tick() => escrow.Tick();

    public override WriteReply? Refuse(WriteCommand command) => NeedsState(command) && shard.IsProvisional ? Provisional : null;

    /// <summary>A decrement needs two disks. A delete or a touch needs a majority, so that nobody gets rights to an ended limit.</summary>
    public override void Plan(WriteCommand command, ref WriteQuorum quorum, ref WriteOptions options)
    {
        if (command.Type != DataType.Limit) return;
        var list = shard.View.Ring.PreferenceList(shard.View.Ring.PartitionOf(command.Key.Hash));
        var primaries = Math.Min(quorum.N, list.RegionsFor(shard.Self).First().Length);
        options = options with { NeedsState = NeedsState(command) };
        if (command.Operation is not Operation.ChangeLimit)
        {
            // A majority in each region is a majority of all primaries. The other regions may be larger than this one.
            var w = list.Regions.Length > 1 ? Math.Max(quorum.W, (quorum.N / 2) + 1) : quorum.W;
            quorum = quorum with { W = w, Pw = Math.Max(quorum.Pw, (primaries / 2) + 1), InAllRegions = true };
        }
        else if (command.Operation.Takes > 0)
        {
            var copies = shard.Rules.CopiesOfDecrement;
            quorum = quorum with { NodeConfirms = Math.Max(quorum.NodeConfirms, Math.Min(primaries, copies)) };
            if (primaries < copies) quorum = quorum with { InAllRegions = true };
        }
    }

    public override bool Admits(KeyRequest request)
    {
        if (request.Operation is not Operation.ChangeLimit change) return true;

        // The quorum was chosen for the ring at the start of the write.
        if (change.Takes > 0 && request.RingVersion != shard.View.Ring.Version)
        {
            request.Resume(RefusalReason.Busy);
            return false;
        }

        request.RightsRing = census.RingOf(request.Hosted);
        if (change.By > 0)
            request.Id ??= WriteId.OfNode(Math.Max(shard.WallClock.ToUnixTimeMilliseconds(), shard.RefusedUpTo + 1), shard.Random());
        return true;
    }

    public override OperationError? Refused(KeyRequest request, OperationError error)
    {
        if (error.Problem != OperationProblem.LimitReached) return error;
        if (request.Shortage is null) escrow.Wait(request);
        return request.Shortage;
    }

    public override void Committed(KeyRequest write)
    {
        if (write.Operation.Takes > 0) escrow.Refill(write);
        else if (write.Operation is Operation.ChangeLimit) escrow.Prefetch(write.Hosted, write.Key);
    }

    public override bool Counts(KeyRequest write, Stamp peer) =>
        write.Operation.Takes == 0 || shard.Rules.CountsForDecrement(peer.RingVersion, write.RightsRing);

    private static bool NeedsState(WriteCommand command) =>
        command.Type == DataType.Limit && command.Operation is not Operation.ChangeLimit { By: >= 0 };
}
