using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Shards.Upkeep;

/// <summary>A full node frees what was removed while it was away, although it has no room to catch up.</summary>
public sealed class MissedRemovesTests
{
    private static readonly Key Members = Key.Of("redis", "0", "members");

    [Theory]
    [InlineData(100_000)]
    [InlineData(4)]
    public void A_full_node_drops_deleted_keys_behind_new_data_and_without_a_log(int logEntriesMax)
    {
        var world = Create(logEntriesMax);
        for (var i = 0; i < 40; i++) Run(world, KeyOf(i), "SET old");
        world.Crash(world[2]);
        for (var i = 40; i < 80; i++) Run(world, KeyOf(i), "SET new");
        for (var i = 0; i < 40; i += 2) Run(world, KeyOf(i), "DEL");

        StartFull(world);

        int[] kept = [.. Enumerable.Range(0, 80).Where(i => world[2].ReplicaOf(0).Has(KeyOf(i)))];
        Assert.Equal(Enumerable.Sequence(1, 39, 2), kept);

        Use(world[2], percent: 50);
        world.Pass(20);

        Assert.All(world.Nodes, node => Assert.Equal(60, node.ReplicaOf(0).Keys.Count()));
        Assert.Equal(world[0].ReplicaOf(0).HashTree.Root, world[2].ReplicaOf(0).HashTree.Root);
    }

    [Fact]
    public void A_full_node_drops_the_removed_members_of_a_key_that_still_exists()
    {
        var world = Create(logEntriesMax: 1);
        Run(world, Members, "SADD a b c");
        world.Crash(world[2]);
        Run(world, Members, "SREM a b");
        for (var i = 0; i < 4; i++) Run(world, KeyOf(i), "SET new");

        StartFull(world);

        Assert.Equal(world.Value(world[0], Members), world.Value(world[2], Members));
        Assert.False(world[2].ReplicaOf(0).Has(KeyOf(0)));
    }

    [Theory]
    [InlineData(Mutant.None, true)]
    [InlineData(Mutant.ReplacedIsRemoved, false)]
    public void A_full_node_keeps_a_value_whose_successor_it_lacks(Mutant mutant, bool isKept)
    {
        var world = Create(logEntriesMax: 1, mutant);
        Run(world, Members, "SADD a b c");
        Run(world, KeyOf(0), "SET old");
        world.Crash(world[2]);
        Run(world, Members, "SET text");
        Run(world, KeyOf(0), "SET new");

        StartFull(world);

        Assert.Equal([isKept, isKept], new[] { Members, KeyOf(0) }.Select(world[2].ReplicaOf(0).Has));
    }

    [Fact]
    public void A_transfer_that_has_filled_its_receiver_is_given_up_and_starts_again_when_there_is_room()
    {
        var world = Create(logEntriesMax: 4);
        world.Fill(100);
        world.Pass(5);
        world.LoseDisk(world[2]);
        var parts = world.Hold<PeerMessage.TransferPart>(to: world[2]);
        world.Start(world[2]);
        world.SettleUntil(() => parts.Count > 0);
        parts.Deliver();
        world.Settle();
        Assert.NotNull(world[2].ReplicaOf(0).Incoming);

        Use(world[2], percent: 88);
        parts.Close();
        world.Pass(40);

        Assert.Null(world[2].ReplicaOf(0).Incoming);

        Use(world[2], percent: 50);
        world.Pass(30);

        world.AssertFilled(100);
    }

    private static Scenario Create(int logEntriesMax, Mutant mutant = Mutant.None) => new(mutant: mutant, options: new ShardOptions
    {
        Replica = new ReplicaOptions { LogEntriesMax = logEntriesMax },
        Replication = new ReplicationOptions { PartBytesMax = 200 },
    });

    private static void Run(Scenario world, Key key, string command)
    {
        var op = world.Command(world[0], key, command);
        world.Settle();
        Assert.IsType<Core.Shards.Requests.WriteReply.Written>(op.Reply);
    }

    private static void StartFull(Scenario world)
    {
        world.CutOff(world[2]);
        world.Start(world[2]);
        Use(world[2], percent: 88);
        world.Heal();
        world.Pass(20);
    }

    private static Key KeyOf(int number) => Key.Of("redis", "0", $"k{number}");

    private static void Use(SimNode node, int percent) => node.Do(shard => shard.SeeMemory(new MemoryUse(percent * 1_000, 100_000)));
}
