using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Hosting;

/// <summary>A seed that has lost its disk and reaches nobody forms a ring of one. It does not act as the whole cluster.</summary>
public sealed class LoneSeedTests
{
    private static readonly Key Stock = Key.Of("limits", "b", "k");
    private static readonly Operation Sale = new Operation.ChangeLimit(-10) { Initial = 10 };

    [Theory]
    [InlineData(Mutant.None, false)]
    [InlineData(Mutant.LoneSeedIsTheCluster, true)]
    public void It_does_not_sell_the_initial_stock_again(Mutant mutant, bool isOversold)
    {
        var world = new Scenario(hasLimits: true, mutant: mutant);
        world.Pass(2);
        Assert.True(world.WriteLimit(world[1], Stock, Sale).IsAcknowledged);
        world.StartAlone(world[0]);
        world.Pass(2);

        Assert.Equal(isOversold, world.WriteLimit(world[0], Stock, Sale).IsAcknowledged);

        world.Rejoin(world[0]);
        world.Pass(3);
        Assert.IsType<WriteReply.Refused>(world.WriteLimit(world[0], Stock, Sale).Reply);
    }

    [Fact]
    public void It_adds_stock_but_deletes_no_limit()
    {
        var world = new Scenario(hasLimits: true);
        world.StartAlone(world[0]);

        Assert.True(world.WriteLimit(world[0], Stock, new Operation.ChangeLimit(10)).IsAcknowledged);
        var delete = world.WriteLimit(world[0], Stock, Operation.Delete.Instance);

        Assert.Contains("other seeds", Assert.IsType<WriteReply.Unavailable>(delete.Reply).Sentence, StringComparison.Ordinal);
        world.Rejoin(world[0]);
        world.Pass(3);
        Assert.True(world.WriteLimit(world[0], Stock, new Operation.ChangeLimit(-10)).IsAcknowledged);
    }

    [Theory]
    [InlineData(Mutant.None, false)]
    [InlineData(Mutant.LoneSeedIsTheCluster, true)]
    public void It_does_not_count_as_synced_in_the_cluster_that_it_finds(Mutant mutant, bool countsAsSynced)
    {
        var world = new Scenario(mutant: mutant);
        world.Fill(3);
        world.Pass(3);
        world.StartAlone(world[0]);
        world.Hold<PeerMessage.TransferPart>(to: world[0]);

        world.Rejoin(world[0]);
        world.Pass(3);

        Assert.Equal(0, world.KeyCount(world[0]));
        Assert.Equal((countsAsSynced, countsAsSynced), (world[0].Protocols[0].Role.HasSynced, world[0].Protocols[0].Role.IsUpToDate));
        world.Crash(world[0]);
        world.Start(world[0]);
        Assert.Equal(countsAsSynced, world[0].Protocols[0].Role.HasSynced);
    }

    [Theory]
    [InlineData(Mutant.None, "1")]
    [InlineData(Mutant.LoneSeedIsTheCluster, "2")]
    public void An_increment_that_is_repeated_on_it_counts_once(Mutant mutant, string count)
    {
        var (world, key) = (new Scenario(mutant: mutant), Scenario.KeyOf(1));
        var first = world.WriteExpiring(world[1], key, new Operation.Increment(1), TimeToLive.Never, hasId: true);
        world.StartAlone(world[0]);
        world.WriteExpiring(world[0], key, first.Operation, TimeToLive.Never, again: first);
        for (var i = 0; i < Fold.IncrementsMin; i++)
        {
            world.WriteExpiring(world[0], key, new Operation.Increment(0), TimeToLive.Never, hasId: true);
            world.Pass(35);
        }

        world.Pass(35);
        world.WriteExpiring(world[0], key, new Operation.Increment(0), TimeToLive.Never);

        world.Rejoin(world[0]);
        world.Pass(5);

        Assert.Equal(count, world.Value(world[1], key));
    }
}
