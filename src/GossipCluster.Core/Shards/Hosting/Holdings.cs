using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Tells other nodes what this shard holds, and answers for the partitions of which it has no replica.</summary>
internal sealed class Holdings(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    public override void AddRoutes(Routes routes) => routes.On<InventoryRequest>(Answer);

    /// <summary>Handles a message that would otherwise create a replica for nothing. Returns false for all others.</summary>
    public bool TryHandleWithoutReplica(in Arrival at, object message)
    {
        var isQuestion = EmptyReplica.Understands(message);
        if (!isQuestion && message is not PeerMessage.Know) return false;
        if (replicas.Find(at.Replica) is not null || !shard.View.HasRing || shard.IsPrimary(at.Replica, shard.Self)) return false;

        if (isQuestion && EmptyFor(at.From).Answer(message) is { } answer) shard.SendAny(at.From, at.Replica, answer);
        return true;
    }

    private void Answer(Arrival at, InventoryRequest request)
    {
        if (!shard.View.HasRing) return;
        var empty = EmptyFor(at.From);
        var knowsPrimaries = request.Ring == empty.RingVersion;
        var held = replicas.All.Where(hosted => hosted.Protocol.IsPrimary ? !knowsPrimaries : shard.Rules.IsListed(!IsEmpty(hosted)));
        int[] partitions = [.. held.Select(hosted => hosted.Address.Partition).Distinct()];
        var reply = new InventoryReply(request.Call, shard.Count, empty.RingVersion, empty.RefusedUpTo, partitions);
        shard.Effects.Send(at.From, at.Replica, reply with { Uptime = empty.Uptime });
    }

    private EmptyReplica EmptyFor(NodeName asker)
    {
        var oldestRunningId = shard.Parts.Min(part => part.OldestRunningId(hosted: null));
        var finishedUpTo = Settling.FinishedUpTo(shard.RefusedUpTo, oldestRunningId);
        return new EmptyReplica(shard.View.Ring.Version, finishedUpTo, shard.UptimeFor(asker));
    }

    /// <summary>True if a fallback would answer every question like an <see cref="EmptyReplica"/>, and at once.</summary>
    private static bool IsEmpty(HostedReplica hosted) =>
        hosted.IsVacant && !hosted.Protocol.Commit.MustDefer && !hosted.Protocol.Role.IsUpToDate;
}
