using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Answers the procedures that only read and need only a barrier. That costs less than a request for each.</summary>
/// <remarks>A read that needs anything else becomes a <see cref="CommandRead"/>, and keeps the result of its barrier.</remarks>
internal sealed class DirectReads(
    ShardContext shard, HostedReplicas replicas, ReadBarriers barriers, KeyRequests requests, RepairPacing pacing) : ShardPart, IHasRequests
{
    private int _waitingCount;

    public int RequestCount => _waitingCount;

    public override void AddRoutes(Routes routes) => routes.On<ReadsReleased>((_, released) => Continue(released));

    /// <summary>Returns false if the command must start as a <see cref="KeyRequest"/>.</summary>
    public bool TryBegin(IReply<WriteReply> client, WriteCommand command, ReplicaAddress address, IWriteTrace? trace)
    {
        if (command is not { Operation: Procedure { IsRead: true }, Barrier: { } r, Deciding: Deciding.Never }) return false;
        if (replicas.Find(address) is not { } hosted || !CanAnswer(hosted)) return false;

        _waitingCount++;
        barriers.Keep(new DirectRead(client, command, trace, shard.Now), hosted, r);
        return true;
    }

    private bool CanAnswer(HostedReplica hosted) => shard.HasIdentity && hosted.Protocol.Role is { IsPrimary: true, HasSynced: true };

    private void Continue(ReadsReleased released)
    {
        var (hosted, reads, lacking) = released;
        var isReady = shard.Rules.MayReadDirectly(lacking is { IsEmpty: true }) && CanAnswer(hosted);
        var context = shard.Complete(new WriteContext { MayRemove = true });
        _waitingCount -= reads.Count;
        foreach (var read in reads)
        {
            var isAnswered = isReady && TryAnswer(read, hosted, context with { TimeToLive = read.Command.TimeToLive });
            if (!isAnswered) Restart(read, hosted, lacking);
        }
    }

    private bool TryAnswer(in DirectRead read, HostedReplica hosted, in WriteContext context)
    {
        var command = read.Command;
        if (hosted.Replica.IsLarge(command.Key) || !hosted.Replica.Durable.IsReady(command.Key)) return false;

        var result = hosted.Protocol.Read(command.Key, (Procedure)command.Operation, context, Slicer.Unlimited).GetResult();
        if (result.Error is not null) return false;

        hosted.Replica.Durable.Cold.Counts.Requests++;
        read.Trace?.End(CommandRead.Done);
        pacing.NoteAnswer(shard.Now - read.StartedAt);
        read.Client.Send(new WriteReply.Written(0, hosted.Replica.Clock, null) { Result = result.Result });
        return true;
    }

    private void Restart(in DirectRead read, HostedReplica hosted, DotSet? lacking)
    {
        var command = read.Command with { Timeout = KeyRequest.AtLeastTimeoutMin(read.StartedAt + read.Command.Timeout - shard.Now) };
        var prerequisite = lacking is null ? default : new Prerequisite(lacking) { IsOfBarrier = true };
        requests.BeginAfterBarrier(read.Client, command, hosted.Address, read.Trace, prerequisite);
    }
}
