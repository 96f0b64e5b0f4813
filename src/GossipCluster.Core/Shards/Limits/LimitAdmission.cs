using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Limits;

/// <summary>Admits writes to limits. A decrement waits in the <see cref="Escrow"/> until this node has the rights.</summary>
internal sealed class LimitAdmission(ShardContext shard, Tenures tenures, Escrow escrow) : Admission
{
    private static readonly WriteReply Provisional = new WriteReply.Unavailable(
        "The limit was not changed: this node has never reached its other seeds, which may have sold the stock. "
        + "Start them, or start this node without other seeds if it is the only one.", WriteReplies.RetryAfter);

    private static readonly WriteReply NeverDecides =
        new WriteReply.Refused(new(OperationProblem.WrongType, "Limits take no conditions. They never oversell.", DataType.Limit));

    // For each admitted write: the terms on which this node may use rights, or null if it may not.
    private readonly Dictionary<KeyRequest, Tenure?> _tenures = [];

    public override WriteReply? Refuse(WriteCommand command)
    {
        if (command is { Type: DataType.Limit, Deciding: not Deciding.Never }) return NeverDecides;
        return NeedsState(command) && shard.IsProvisional ? Provisional : null;
    }

    /// <summary>A decrement needs two disks. A delete or a touch needs a majority, so that nobody gets rights to an ended limit.</summary>
    public override void Plan(WriteCommand command, ref WriteQuorum quorum, ref WriteOptions options)
    {
        if (command.Type != DataType.Limit) return;
        var list = shard.View.Ring.PreferenceList(shard.View.Ring.PartitionOf(command.Key.PlacementHash));

        // If one node has taken the last stock, a second coordinator would refuse the same sale.
        options = options with { NeedsState = NeedsState(command), Repeatable = options.Repeatable && command.Operation.Takes == 0 };
        if (command.Operation is not Operation.ChangeLimit) quorum = RegionQuorums.WithMajorityOfAll(list, shard.Self, quorum);
        else if (command.Operation.Takes > 0) quorum = RegionQuorums.WithDisks(list, shard.Self, quorum, shard.Rules.CopiesOfDecrement);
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

        if (change.Takes > 0 && GivesWay(request.Hosted))
        {
            request.Resume(RefusalReason.NotSynced);
            return false;
        }

        _tenures[request] = tenures.Of(request.Hosted);
        if (change.By > 0)
            request.Id ??= WriteId.OfNode(Math.Max(shard.WallClock.ToUnixTimeMilliseconds(), shard.RefusedUpTo + 1), shard.Random());
        return true;
    }

    public override void Amend(KeyRequest request, ref WriteContext context)
    {
        if (request.Operation is Operation.ChangeLimit) context = context with { Tenure = TenureOf(request) };
    }

    public override OperationError? Refused(KeyRequest request, OperationError error)
    {
        if (error.Problem != OperationProblem.LimitReached) return error;
        var shortage = escrow.ShortageOf(request);
        if (shortage is null) escrow.Wait(request);
        return shortage;
    }

    public override void Committed(KeyRequest write)
    {
        if (write.Operation.Takes > 0) escrow.Refill(write, TenureOf(write));
        else if (write.Operation is Operation.ChangeLimit) escrow.Prefetch(write.Hosted, write.Key);
    }

    public override bool Counts(KeyRequest write, Stamp peer) =>
        write.Operation.Takes == 0 || shard.Rules.CountsForDecrement(peer.RingVersion, TenureOf(write)?.Ring);

    public override WriteReply? Explain(KeyRequest request, WriteOutcome failure) =>
        request.Command.Type == DataType.Limit ? LimitRefusals.For(request, failure, shard) : null;

    public override void Ended(KeyRequest request)
    {
        if (request.Operation is not Operation.ChangeLimit) return;
        _tenures.Remove(request);
        escrow.Forget(request);
    }

    private static bool NeedsState(WriteCommand command) =>
        command.Type == DataType.Limit && command.Operation is not Operation.ChangeLimit { By: >= 0 };

    /// <summary>A node with a slow disk leaves sales to a later primary. The last one takes them, however slow it is.</summary>
    private bool GivesWay(HostedReplica hosted)
    {
        var role = hosted.Protocol.Role;
        return hosted.HasSlowDisk && role.Primaries.LastOrDefault(node => role.IsLocal(node) && shard.Reaches(node)) != shard.Self;
    }

    private Tenure? TenureOf(KeyRequest request) => _tenures.GetValueOrDefault(request);
}
