using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Shards.Upkeep;

/// <summary>Expired keys give their memory back, and keys that expire first make room.</summary>
public sealed class ReclaimingTests
{
    private const int ValueBytes = 10_000;

    private static readonly Operation Value = new Operation.Assign(new byte[ValueBytes]);

    [Slow]
    [Theory]
    [InlineData(1200, 1, 1)]
    [InlineData(60, 1, 200_000)]
    [InlineData(60, 100, 2000)]
    public void Expired_keys_are_gone_from_all_nodes_within_15_seconds(int keys, int elements, int bytes)
    {
        var world = new Scenario(partitions: 2, hasRealTimes: true);
        var list = new Operation.UpdateList([], [.. Enumerable.Repeat<ReadOnlyMemory<byte>>(new byte[bytes], elements)]);
        for (var i = 0; i < keys; i++) Write(world, Cached(i), seconds: 20, list);

        world.Pass(20 + 15);

        Assert.All(world.Nodes, node => Assert.Equal((0, 0), (node.Shard.Count().Keys, node.Shard.Parts.Replicas.HeldBytes)));
    }

    [Fact]
    public void An_expired_write_with_an_id_leaves_only_a_note_that_stops_its_retry()
    {
        var world = new Scenario(hasRealTimes: true);
        var write = world.WriteExpiring(world[0], Cached(0), Value, TimeSpan.FromSeconds(1), hasId: true);
        world.Pass(1 + 15);
        Assert.All(world.Nodes, node => Assert.InRange(node.Shard.Parts.Replicas.HeldBytes, 1, 300));

        Assert.True(world.WriteExpiring(world[1], Cached(0), Value, TimeSpan.FromHours(1), again: write).IsAcknowledged);

        Assert.False(world[1].ReplicaOf(0).Has(Cached(0)));
        world.Pass(400);
        Assert.All(world.Nodes, node => Assert.Equal(0, node.Shard.Parts.Replicas.HeldBytes));
    }

    [Theory]
    [InlineData(Mutant.None, true)]
    [InlineData(Mutant.ExpiredByOwnClock, false)]
    public void A_key_stays_while_a_node_with_a_slow_clock_can_renew_it(Mutant mutant, bool isRenewed)
    {
        var world = new Scenario(mutant: mutant, hasRealTimes: true);
        world[2].ClockBehind = TimeSpan.FromSeconds(20);
        world.Crash(world[2]);
        world.Start(world[2]);
        Write(world, Cached(0), seconds: 1);
        world.Pass(15);

        world.WriteExpiring(world[2], Cached(0), Operation.Touch.Instance, TimeSpan.FromHours(1));

        Assert.Equal(isRenewed, world[0].ReplicaOf(0).Has(Cached(0)) || world[1].ReplicaOf(0).Has(Cached(0)));
    }

    [Fact]
    public void The_keys_that_expire_first_are_evicted_from_all_nodes_and_no_others()
    {
        var world = new Scenario(partitions: 4);
        for (var i = 0; i < 20; i++) Write(world, Cached(i), seconds: 2000 - i);
        world.WriteExpiring(world[0], Cached(19), Operation.Touch.Instance, TimeSpan.FromDays(1));
        world.WriteExpiring(world[0], Cached(18), Operation.Touch.Instance, TimeToLive.Never);
        Write(world, Key.Of("sessions", "b", "k"), seconds: 100);

        Evict(world, world[1], 5 * ValueBytes);

        Assert.All(world.Nodes, node => Assert.Equal([.. Enumerable.Range(0, 13), 18, 19], CachedAt(node)));
        Assert.Equal(5, world[1].Shard.Count().Evicted);

        Evict(world, world[1], long.MaxValue);

        Assert.All(world.Nodes, node => Assert.Equal([18], CachedAt(node)));
        Assert.All(world.Nodes, node => Assert.Equal(2, node.Shard.Count().Keys));
    }

    [Theory]
    [InlineData("SET token NX EX 30", true)]
    [InlineData("SET token NX EX 60; EXPIRE 30", true)]
    [InlineData("SET token NX EX 10; SET token IFEQ token EX 30", true)]
    [InlineData("SETNX token; EXPIRE 30", true)]
    [InlineData("HSETNX owner 1; EXPIRE 30", true)]
    [InlineData("SET free EX 30; SET token IFEQ free KEEPTTL", true)]
    [InlineData("HSETNX created 1; HSET body HUGE; EXPIRE 30", false)]
    [InlineData("SET token EX 30", false)]
    [InlineData("SET token EX 30; SET other NX EX 30", false)]
    [InlineData("SET token NX EX 30; DEL; SET entry EX 30", false)]
    [InlineData("SET token NX EX 30; SET LARGE EX 30", false)]
    [InlineData("SET LARGE NX EX 30", false)]
    public void Eviction_passes_over_a_lock_also_after_a_restart_and_the_lock_still_expires(string commands, bool isLock)
    {
        var world = new Scenario(hasRealTimes: true);
        commands = commands.Replace("HUGE", new string('x', 50_000), StringComparison.Ordinal);
        foreach (var command in commands.Replace("LARGE", new string('x', 2000), StringComparison.Ordinal).Split("; "))
        {
            var write = world.Command(world[0], Cached(0), command);
            world.SettleUntil(() => write.IsAcknowledged);
        }

        Write(world, Cached(1), seconds: 1000);
        world.Crash(world[1]);
        world.Start(world[1]);
        world.Pass(10);

        Evict(world, world[1], long.MaxValue);

        int[] left = isLock ? [0] : [];
        Assert.All(world.Nodes, node => Assert.Equal(left, CachedAt(node)));
        for (var step = 0; step < 250; step++) Evict(world, world[0], long.MaxValue);
        Assert.All(world.Nodes, node => Assert.Equal(0, node.Shard.Parts.Replicas.HeldBytes));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void Eviction_spares_a_register_only_if_a_client_wrote_it_with_a_condition(bool hasCondition, bool isRestored)
    {
        var world = new Scenario();
        Operation change = isRestored ? new Operation.Replace(Operation.AssignText("entry")) : Operation.AssignText("token");
        var write = new Operation.Conditional(change) { IfNoneMatch = hasCondition ? [ValueTag.Any] : null };
        Write(world, Cached(0), seconds: 1000, write);

        Evict(world, world[0], long.MaxValue);

        Assert.Equal(hasCondition && !isRestored, world[0].ReplicaOf(0).Has(Cached(0)));
    }

    [Fact]
    public void A_node_that_returns_evicts_only_after_it_has_caught_up()
    {
        var world = new Scenario();
        Write(world, Cached(0), seconds: 1000);
        Write(world, Cached(1), seconds: 2000);
        world.Settle();
        world.Crash(world[2]);
        world.WriteExpiring(world[0], Cached(0), Operation.Touch.Instance, TimeToLive.Never);
        var sync = world.Hold<PeerMessage>(to: world[2]);
        world.Start(world[2]);

        Evict(world, world[2], 1);
        sync.Release();
        for (var step = 0; step < 30; step++) Evict(world, world[2], 1);

        Assert.All(world.Nodes, node => Assert.Equal([0], CachedAt(node)));
    }

    [Fact]
    public void A_node_that_stays_cut_off_evicts()
    {
        var world = new Scenario();
        Write(world, Cached(0), seconds: 1000);
        world.CutOff(world[0]);

        for (var step = 0; step < 30; step++) Evict(world, world[0], 1);

        Assert.Empty(CachedAt(world[0]));
    }

    [Fact]
    public void Expired_keys_are_deleted_although_a_member_answers_slowly()
    {
        var world = new Scenario(hasRealTimes: true);
        Write(world, Cached(0), seconds: 1);

        // Each answer takes three seconds.
        var late = new Queue<HeldMessages>();
        for (var second = 0; second < 15; second++)
        {
            var held = world.Hold<PeerMessage.StampReply>(from: world[2]);
            world.Pass(1);
            held.Close();
            late.Enqueue(held);
            if (late.Count > 3) late.Dequeue().Deliver();
        }

        Assert.Equal(0, world.KeyCount(world[0]));
    }

    [Fact]
    public void Keys_that_wait_for_the_disk_count_as_evicted()
    {
        var world = new Scenario();
        for (var i = 0; i < 10; i++) Write(world, Cached(i), seconds: 1000 + i);

        for (var i = 0; i < 3; i++) world[0].Do(shard => shard.Parts.Reclaiming.Evict(2 * ValueBytes));
        world.Settle();

        Assert.Equal(Enumerable.Range(2, 8), CachedAt(world[0]));
    }

    [Fact]
    public void While_a_member_is_away_expired_keys_stay_but_are_evicted_first()
    {
        var world = new Scenario();
        Write(world, Cached(0), seconds: 1000);
        Write(world, Cached(1), seconds: 1);
        world.Crash(world[2]);
        world.Pass(100);
        Assert.Equal(2, world.KeyCount(world[0]));

        Evict(world, world[0], 1);

        Assert.Equal((1, 1), (world.KeyCount(world[0]), world.KeyCount(world[1])));
        Assert.Equal([0], CachedAt(world[0]));
    }

    private static Key Cached(int number) => Key.Of("caches", "b", $"{number:00}");

    private static int[] CachedAt(SimNode node) =>
    [
        .. Enumerable.Range(0, 20).Where(number => node.Protocols.Any(protocol => protocol.Replica.Has(Cached(number)))),
    ];

    private static void Write(Scenario world, Key key, int seconds, Operation? value = null) =>
        Assert.True(world.WriteExpiring(world[0], key, value ?? Value, TimeSpan.FromSeconds(seconds)).IsAcknowledged);

    private static void Evict(Scenario world, SimNode node, long bytes)
    {
        world.Settle();
        node.Do(shard => shard.Parts.Reclaiming.Evict(bytes));
        world.Settle();
    }
}
