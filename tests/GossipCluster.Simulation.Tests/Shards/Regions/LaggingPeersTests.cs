using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Regions;

public sealed class LaggingPeersTests
{
    private const int MissedKeys = 200;

    [Fact]
    public void A_delete_does_not_wait_for_a_primary_that_has_no_memory_to_catch_up()
    {
        var s = new Story(change: plan => plan with { Replica = new ReplicaOptions { LogEntriesMax = 4 } });
        s.Run(s.A, "SET mine", Deciding.Never);
        s.C.Do(shard => shard.SeeMemory(new MemoryUse(UsedBytes: 93 << 20, LimitBytes: 100 << 20)));
        for (var key = 0; key < 10; key++) s.Await(new Call(s.World, $"key{key}", "SET missed", Deciding.Never).SendTo(s.A));
        s.B.Crash("is killed");
        s.Wait(.1);

        var start = s.World.Now;
        s.Run(s.A, "DEL", Deciding.Never, new(N: 3, W: 2, Dw: 2, Pw: 0, NodeConfirms: 0));

        Assert.InRange(s.World.Now - start, TimeSpan.Zero, TimeSpan.FromSeconds(.5));
        s.Wait(.1);
        Assert.Equal((10, 0), (s.A.ReplicaOf(0).KeyCount, s.C.ReplicaOf(0).KeyCount));
    }

    [Theory]
    [InlineData(0)] // The coordinator is the source of the transfer.
    [InlineData(1)]
    public void A_write_that_needs_a_lagging_primary_does_not_wait_for_the_repair_budget(int source)
    {
        var world = WithSlowTransfer(source);
        var start = world.Now;

        Assert.IsType<WriteReply.Written>(Increment(world, w: 3));

        Assert.InRange(world.Now - start, TimeSpan.Zero, TimeSpan.FromSeconds(.5));
        Assert.Equal(MissedKeys, world.KeyCount(world[2]));
    }

    [Fact]
    public void Writes_that_have_their_quorum_without_a_lagging_primary_leave_its_transfer_within_the_budget()
    {
        var world = WithSlowTransfer(source: 0);

        for (var write = 0; write < 20; write++)
        {
            // The lagging primary answers first.
            var late = world.Hold<object>(from: world[1]);
            var op = world.BeginWrite(world[0], Scenario.KeyOf(0), new Operation.Increment(1));
            world.Pass(.03);
            late.Release();
            world.Pass(.03);
            Assert.IsType<WriteReply.Written>(op.Reply);
        }

        Assert.NotNull(world[2].ReplicaOf(0).Incoming);
    }

    [Fact]
    public void A_primary_that_is_short_of_memory_keeps_its_pace_although_a_write_waits()
    {
        var world = WithSlowTransfer(source: 0);
        world[2].Do(shard => shard.SeeMemory(new MemoryUse(UsedBytes: 76 << 20, LimitBytes: 100 << 20)));

        var op = world.BeginWrite(world[0], Scenario.KeyOf(0), new Operation.Increment(1), w: 3);
        world.Pass(1);

        Assert.Null(op.Reply);
        Assert.NotNull(world[2].ReplicaOf(0).Incoming);
    }

    /// <summary>The third primary has missed more than the logs hold. It has begun a transfer that takes many seconds.</summary>
    private static Scenario WithSlowTransfer(int source)
    {
        var world = new Scenario(options: new ShardOptions
        {
            Replica = new ReplicaOptions { LogEntriesMax = 4 },
            Replication = new ReplicationOptions { PartBytesMax = 500 },
            Repair = new RepairOptions { SyncInterval = TimeSpan.FromHours(1), BytesPerSecondMax = 500, BytesPerSecondMin = 500 },
        });
        world.Unheard(WriteAll, by: world[2]);
        world.Sync(world[2], world[source]);
        world.Pass(2);
        Assert.Equal(world[source].Name, world[2].Protocols[0].Transfers.Source);
        return world;

        void WriteAll()
        {
            for (var key = 0; key < MissedKeys; key++) world.WriteBy(world[0], Scenario.KeyOf(key), new Operation.Increment(1));
        }
    }

    private static WriteReply Increment(Scenario world, int w) => world.WriteBy(world[0], Scenario.KeyOf(0), new Operation.Increment(1), w);
}
