using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Shards.Replication;

public sealed class PairwiseSyncTests
{
    [Fact]
    public void A_sync_goes_on_if_a_write_has_overtaken_its_part()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 2, partBytesMax: 1);
        var (a, b) = (world[0], world[1]);
        var write = world.Late(() => world.Add(a, "p"), to: b);
        world.Unheard(() => world.Add(a, "q", world.OtherSet), by: b);
        var part = world.Late(() => world.Sync(b, a), to: b);
        Assert.Contains(part.Contents, content => content is PeerMessage.SyncPart { IsComplete: false });

        write.Deliver();
        world.Settle();
        part.Deliver();
        world.Settle();

        Assert.Equal("{q}", world.Value(b, world.OtherSet));
    }
}
