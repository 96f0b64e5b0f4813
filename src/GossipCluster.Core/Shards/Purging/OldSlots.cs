using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Purging;

/// <summary>Replaces the proposals that a replica keeps in its ballots, because they contain the data of their decisions.</summary>
/// <remarks>Voters clear their slots themselves. A replica that has stopped voting adopts the later ballots of other nodes.</remarks>
internal sealed class OldSlots(ShardContext shard, HostedReplicas replicas, BallotCensus census) : ShardPart
{
    private ulong? _call;

    public override void AddRoutes(Routes routes) => routes.On<BallotsReply>((at, reply) => Adopt(replicas[at.Replica], reply));

    /// <summary>Goes on until none of the present proposals with data is left.</summary>
    public IEnumerable<PurgeWait> UntilReplaced(HostedReplica hosted)
    {
        var old = SlotsWithData(hosted).ToHashSet();
        while (old.Overlaps(SlotsWithData(hosted)))
        {
            if (hosted.Protocol.IsPrimary) census.Repeat(hosted);
            else AskPrimaries(hosted);
            yield return PurgeWait.Peers;
        }
    }

    /// <summary>A proposal is known by its dots, because a new term gives it another rank.</summary>
    private static IEnumerable<DotSet> SlotsWithData(HostedReplica hosted) => hosted.Replica.Ballots.All
        .Select(ballot => ballot.Slot).OfType<Proposal>().Where(slot => slot.Records.Count > 0).Select(slot => slot.Dots);

    private void AskPrimaries(HostedReplica hosted)
    {
        _call ??= shard.NextNumber();
        var request = new BallotsRequest(_call.Value, shard.View.Ring.Version);
        foreach (var primary in hosted.Protocol.Role.Primaries) shard.Send(primary, hosted.Address, request);
    }

    /// <summary>Only for a replica that has handed its data off. A voter would first need the changes before the later proposal.</summary>
    private void Adopt(HostedReplica hosted, BallotsReply reply)
    {
        if (reply.Call != _call || hosted.Protocol.IsPrimary || hosted.HoldsData || hosted.Protocol.Commit.MustDefer) return;

        foreach (var ballot in reply.Ballots) hosted.Replica.Ballots.Stage(ballot);
        hosted.Protocol.Commit.PersistSoon();
    }
}
