using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Simulation.Tests.Shards.Upkeep;

public sealed class ColdKeysTests
{
    private const int ValueBytes = 2000;

    [Fact]
    public void A_snapshot_moves_a_value_to_the_disk_only_while_values_take_more_than_their_share()
    {
        var world = new Scenario(Mutant.None, nodes: 1, n: 1, diskType: nameof(DataType.Set));
        var node = world[0];
        node.LoadTime = TimeSpan.FromMilliseconds(1);

        world.Add(node, new string('a', ValueBytes));
        Assert.Equal(0, ColdCountAfterSnapshot(heapBytes: 10 * ValueBytes));
        Assert.Equal(1, ColdCountAfterSnapshot(heapBytes: 7 * ValueBytes));
        Assert.Equal(1, ColdCountAfterSnapshot(heapBytes: 10 * ValueBytes));

        world.Add(node, "b");
        Assert.Equal(0, ColdCountAfterSnapshot(heapBytes: 10 * ValueBytes));
        world.End();

        int ColdCountAfterSnapshot(long heapBytes)
        {
            node.Do(shard => shard.SeeMemory(new MemoryUse(UsedBytes: 0, heapBytes)));
            world.SettleUntil(() => !node.IsSaving);
            node.BeginSnapshot(partition: 0);
            world.Pass(1);
            return node.ReplicaOf(0).Durable.Keys.ColdCount;
        }
    }
}
