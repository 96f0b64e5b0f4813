using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Regions;

public sealed class LaggingPeersTests
{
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
}
