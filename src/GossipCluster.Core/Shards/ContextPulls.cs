using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>Fetches what the client of a remove has seen and this replica has not. The write waits meanwhile.</summary>
/// <param name="shard">The shard.</param>
/// <param name="replicas">Its replicas.</param>
/// <param name="pacing">Lets these requests go first.</param>
/// <param name="resume">Stages the write, or gives it to another node for the given reason.</param>
internal sealed class ContextPulls(ShardContext shard, HostedReplicas replicas, RepairPacing pacing, Action<RunningWrite, RefusalReason?> resume)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>The replica requests the changes that it lacks: those of a client's context from every member, those of a barrier from the primaries.</summary>
    public void Begin(RunningWrite write)
    {
        IEnumerable<NodeName> holders = write.Operation is Operation.RunCommands ? write.Hosted.Protocol.Watermarks.OtherPrimaries : shard.View.Ring.Members.Select(member => member.Name);
        write.Pull = new ContextPull([.. holders.Where(shard.Reachable.Contains)], write.Hosted.Protocol.Sync.RequestsSoFar, shard.Now + Timeout);
        pacing.IsUrgent = true;

        // A fallback accepts no data from peers.
        if (!write.Hosted.Protocol.IsPrimary) write.Pull.Open.Clear();
        foreach (var other in write.Pull.Open.ToArray())
        {
            var effects = replicas.Rent();
            write.Hosted.Protocol.Sync.Start(other, effects);
            replicas.Carry(write.Hosted, effects);
        }

        pacing.IsUrgent = false;
        TryEnd(write);
    }

    /// <summary>A peer has sent everything that the replica of a waiting write lacked.</summary>
    public void Synced(RunningWrite write, NodeName peer)
    {
        write.Pull!.Open.Remove(peer);
        TryEnd(write);
    }

    /// <summary>Stops waiting for peers.</summary>
    public void End(RunningWrite write)
    {
        write.Pull!.Open.Clear();
        TryEnd(write);
    }

    /// <summary>
    /// Continues once the replica has the context, or once every reachable member has answered. Dots that are still missing are then noted as removed
    /// (docs/design.md#0035).
    /// </summary>
    private void TryEnd(RunningWrite write)
    {
        if (write.Pull is not { } pull) return;
        var isSeen = write.Hosted.Replica.HasAll(write.Observed!);
        if (!isSeen && pull.Open.Count > 0) return;
        write.Pull = null;
        write.AcceptsUnseen = !isSeen;

        // Commands go to another primary instead. That one runs them on what it has, so that they are not refused everywhere after a long split.
        var forwards = write is { Operation: Operation.RunCommands, Origin: null } && write.Hosted.Protocol.Watermarks.OtherPrimaries.Any(shard.Reachable.Contains);
        resume(write, isSeen || (shard.Rules.AcceptsUnseen && !forwards) ? null : RefusalReason.NotSynced);
    }
}
