using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Shards.Replication;

/// <summary>Which reports show that the past of a write is on a second disk: rule 8 (causal order).</summary>
public sealed class SecondDiskTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_clock_of_a_fallback_counts_unless_a_node_has_sent_it_to_itself(bool isOwn)
    {
        var world = new Scenario(Mutant.None, nodes: 5, n: 3);
        var fallback = world[3];
        foreach (var place in (int[])[0, 1, 2, 4]) world.Crash(world[place]);
        world.Settle();
        world.Add(fallback, "only here");
        var clock = fallback.ReplicaOf(0).Clock;
        var stamp = new Stamp(clock, fallback.Protocols[0].Watermarks.RingVersion, IsPrimary: false, HasSynced: false);
        var sender = isOwn ? fallback : world[4];

        fallback.Run(0, protocol => protocol.Receive(sender.Name, new PeerMessage.Know(stamp)));

        Assert.Equal("{only here}", world.Value(fallback));
        Assert.Equal(!isOwn, fallback.Protocols[0].OnOtherDisks().Dominates(clock));
    }
}
