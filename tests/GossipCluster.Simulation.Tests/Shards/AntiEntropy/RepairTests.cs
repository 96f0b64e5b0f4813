using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.AntiEntropy;

/// <summary>When shards sync and deliver hints, how fast, and what they report. Random runs check that replicas converge.</summary>
public sealed class RepairTests
{
    private static readonly Key Counter = Key.Of("counters", "b", "k");
    private static readonly Key Set = Key.Of("sets", "b", "k");

    // A few hundred take seconds at 100,000 bytes per second.
    private static readonly string Element = new('x', 1000);

    [Slow]
    [Fact]
    public void A_node_that_returns_receives_everything_at_once_although_few_syncs_run_in_parallel()
    {
        var world = new Scenario(partitions: 64, options: Options(new RepairOptions { SyncSessionsMax = 2 }));
        world.CutOff(world.Nodes[2]);
        world.Fill(200);

        world.Heal();
        world.Settle();

        world.AssertFilled(200);
    }

    [Fact]
    public void A_node_that_returns_receives_what_it_has_missed_about_once_although_three_nodes_have_it()
    {
        var (world, behind) = WithBacklog(elements: 200);
        var before = behind.Shard.Count().RepairedBytes;

        world.Heal();
        world.Pass(2);

        Assert.Equal(200, behind.ReplicaOf(0).KeyCount);
        Assert.InRange(behind.Shard.Count().RepairedBytes - before, 200_000, 260_000);
    }

    [Fact]
    public void If_the_source_of_a_long_sync_falls_silent_another_node_takes_over()
    {
        var (world, behind) = WithBacklog(elements: 200);
        NodeName? source = null;
        var lost = world.HoldIf(message =>
        {
            if (message.To != behind.Name || message.Content is not PeerMessage.SyncPart) return false;
            if (source is not null) return message.From == source;
            source = message.From;
            return false;
        });

        world.Heal();
        world.Pass(2);

        Assert.NotEqual(0, lost.Count);
        Assert.Equal(200, behind.ReplicaOf(0).KeyCount);
    }

    [Fact]
    public void A_sync_with_a_silent_peer_ends_and_makes_room_for_another()
    {
        var world = new Scenario(partitions: 8, options: Options(new RepairOptions { SyncSessionsMax = 1 }));
        world.Silence(world.Nodes[1]);

        world.Pass(210);

        Assert.NotEqual(0, world.Nodes[0].Shard.Count().SyncsBroken);
        Assert.All(
            world.Nodes[0].Shard.Parts.Divergence.Measure().Replicas.SelectMany(replica => replica.Peers)
                .Where(peer => peer.Node == world.Nodes[2].Name.Text),
            peer => Assert.InRange(peer.SinceSync!.Value, TimeSpan.Zero, TimeSpan.FromMinutes(3)));
    }

    [Slow]
    [Fact]
    public void Repairs_keep_to_their_rate_limit_and_start_with_bucket_types_of_a_higher_priority()
    {
        var world = new Scenario(options: Limited, priorities: ImmutableDictionary<string, int>.Empty.Add("orders", 5));
        var behind = world[2];
        world.CutOff(behind);
        for (var i = 0; i < 600; i++) world.WriteBy(world[i % 2], Key.Of(i % 6 == 5 ? "orders" : "sets", "b", $"k{i}"), Operation.AddToSet($"{Element}{i}"));

        world.Heal();
        world.Pass(2.5);

        Assert.InRange(behind.Shard.Count().RepairedBytes, 100_000, 450_000);
        Assert.NotEqual(0, behind.Shard.Parts.Divergence.Measure().Repair.HeldBack);
        Assert.Equal(100, behind.ReplicaOf(0).Keys.Count(key => key.Type == "orders"));
        Assert.InRange(behind.ReplicaOf(0).KeyCount, 100, 450);
        world.Pass(20);
        Assert.Equal(600, behind.ReplicaOf(0).KeyCount);
    }

    [Slow]
    [Fact]
    public void A_full_transfer_to_an_empty_disk_keeps_to_the_rate_limit_and_shows_its_progress()
    {
        var world = new Scenario(options: Limited);
        var empty = world[2];
        for (var i = 0; i < 600; i++) world.WriteBy(world[i % 3], Key.Of("sets", "b", $"k{i}"), Operation.AddToSet($"{Element}{i}"));

        world.LoseDisk(empty);
        world.Start(empty);
        world.Pass(3);

        Assert.Contains(empty.Shard.Parts.Divergence.Measure().Replicas, replica =>
            replica is { TransferFrom: not null, TransferKeys: > 0, HasSynced: false });
        world.Pass(30);
        Assert.Equal(600, empty.ReplicaOf(0).KeyCount);
    }

    [Slow]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void What_a_client_waits_for_ignores_the_rate_limit(bool needsTransfer)
    {
        var world = new Scenario(options: Limited);
        var behind = world[2];
        if (!needsTransfer) world.CutOff(behind);
        AddElements(world, count: 600);
        if (needsTransfer) world.LoseDisk(behind);
        world.Heal();
        world.Start(behind);
        var sentAt = world.Now;

        var reply = world.WriteBy(behind, Key.Of("sets", "b", "k0"), Operation.Delete.Instance, observed: world[0].ClockOf(0));

        Assert.IsType<WriteReply.Written>(reply);
        Assert.InRange(world.Now - sentAt, TimeSpan.Zero, TimeSpan.FromMilliseconds(200));
        Assert.Equal(599, behind.ReplicaOf(0).Keys.Count());
    }

    [Slow]
    [Fact]
    public void After_a_client_has_waited_repairs_keep_to_their_rate_limit_and_owe_nothing()
    {
        var world = new Scenario(options: Limited);
        var behind = world[2];
        world.CutOff(behind);
        AddElements(world, count: 600);
        world.Heal();
        world.WriteBy(behind, Key.Of("sets", "b", "k0"), Operation.Delete.Instance, observed: world[0].ClockOf(0));
        world.CutOff(behind);
        AddElements(world, count: 600);
        var before = behind.Shard.Count().RepairedBytes;

        world.Heal();
        world.Pass(2.5);

        Assert.InRange(behind.Shard.Count().RepairedBytes - before, 100_000, 450_000);
    }

    [Fact]
    public void Hints_are_delivered_as_soon_as_their_primary_returns()
    {
        var (world, fallback) = WithOneGone(new RepairOptions());
        world.WriteBy(world[0], Counter, new Operation.Increment(4), w: 3);

        world.Heal();
        world.Settle();

        Assert.Equal("4", world.Value(world[1], Counter));
        Assert.True(fallback.ClockOf(0).IsEmpty);
    }

    [Fact]
    public void Paused_handoff_keeps_its_hints_and_continues_when_it_is_resumed()
    {
        var (world, fallback) = WithOneGone(new RepairOptions());
        world.WriteBy(world[0], Counter, new Operation.Increment(4), w: 3);
        fallback.Do(shard => shard.PauseHandoff(true));

        world.Heal();
        world.Pass(10);
        Assert.True(fallback.Shard.Parts.Divergence.Measure().Hints is { IsPaused: true, Bytes: > 0 });
        fallback.Do(shard => shard.PauseHandoff(false));
        world.Settle();

        Assert.True(fallback.ClockOf(0).IsEmpty);
    }

    [Fact]
    public void Hints_that_a_write_quorum_has_are_dropped_to_make_room()
    {
        var (world, fallback) = WithOneGone(new RepairOptions { HintBytesMax = 65_536, HintDropKeysMax = 10 });
        for (var i = 0; i < 200; i++)
        {
            Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Key.Of("sets", "b", $"k{i}"), Operation.AddToSet($"{Element}{i}")));
            world.Pass(1);
        }

        var hints = fallback.Shard.Parts.Divergence.Measure().Hints;
        Assert.True(hints is { KeysDropped: > 50, Bytes: < 80_000 }, $"{hints}");
    }

    [Fact]
    public void Hints_that_may_be_the_only_copy_are_kept_and_new_ones_are_refused()
    {
        var (world, fallback) = WithOneGone(new RepairOptions { HintBytesMax = 65_536 });
        world.CutOff(fallback);

        var replies = Enumerable.Range(0, 100).Select(i =>
        {
            var reply = world.WriteBy(fallback, Key.Of("sets", "b", $"k{i}"), Operation.AddToSet($"{Element}{i}"));
            world.Pass(1);
            return reply;
        }).ToList();

        var written = replies.TakeWhile(reply => reply is WriteReply.Written).Count();
        Assert.InRange(written, 20, 70);
        Assert.All(replies.Skip(written), reply => Assert.IsType<WriteReply.Unavailable>(reply));
        Assert.Equal(written, fallback.ReplicaOf(0).KeyCount);
    }

    [Fact]
    public void Old_hints_are_dropped_if_a_write_quorum_has_them()
    {
        var (world, fallback) = WithOneGone(new RepairOptions { HintAgeMax = TimeSpan.FromSeconds(5) });
        world.WriteBy(world[0], Counter, new Operation.Increment(4), w: 3);

        world.Pass(3);
        Assert.False(fallback.ClockOf(0).IsEmpty);
        world.Pass(5);

        Assert.True(fallback.ClockOf(0).IsEmpty);
        Assert.Equal(1, fallback.Shard.Count().HintsDropped);
    }

    [Fact]
    public void Divergence_is_the_number_of_changes_that_others_lack_and_their_age()
    {
        var world = new Scenario();
        var (present, away) = (world[1].Name.Text, world[2].Name.Text);
        world.CutOff(world[2]);
        for (var i = 0; i < 7; i++) world.WriteBy(world[0], Set, Operation.AddToSet($"e{i}"));
        world.Pass(10);
        for (var i = 7; i < 9; i++) world.WriteBy(world[0], Set, Operation.AddToSet($"e{i}"));

        // The first add also creates the set.
        var lacking = PeersOf(world, world[0])[away];
        Assert.Equal((10, false), (lacking.DotsLacking, lacking.IsReachable));
        Assert.InRange(lacking.OldestAge!.Value.TotalSeconds, 9, 11);
        Assert.Equal(0, PeersOf(world, world[0])[present].DotsLacking);

        world.Heal();
        world.Pass(3);
        Assert.All(world.Nodes.SelectMany(node => PeersOf(world, node).Values), peer => Assert.True(peer is { DotsLacking: 0, DotsAhead: 0, OldestAge: null, SinceSync: not null }));
    }

    [Fact]
    public void Reads_and_syncs_of_unchanged_data_write_nothing_to_disk()
    {
        var world = new Scenario();
        world.WriteBy(world[0], Counter, new Operation.Increment(6));
        world.Pass(5);
        int CountBatches() => world.Nodes.Sum(node => node.Disk.Log[0].Count);
        var before = CountBatches();

        foreach (var node in world.Nodes) world.ReadBy(node, Counter, r: 3, awaitsRepair: true);
        world.Pass(180);

        Assert.Equal(before, CountBatches());
    }

    private static ShardOptions Limited => Options(new RepairOptions { BytesPerSecondMax = 100_000, BytesPerSecondMin = 100_000 });

    private static ShardOptions Options(RepairOptions repair) => new() { Repair = repair };

    /// <summary>Adds a long element to each of many sets, through the first primary.</summary>
    private static void AddElements(Scenario world, int count)
    {
        for (var i = 0; i < count; i++) world.WriteBy(world[0], Key.Of("sets", "b", $"k{i}"), Operation.AddToSet($"{Element}{i}"));
    }

    /// <summary>Creates a cluster in which the second primary is unreachable, and the fallback keeps its hints.</summary>
    private static (Scenario World, SimNode Fallback) WithOneGone(RepairOptions repair)
    {
        var world = new Scenario(nodes: 4, options: Options(repair));
        world.CutOff(world[1]);
        return (world, world[3]);
    }

    /// <summary>The second primary is cut off. The two others and a fallback have its missed writes, which make many parts.</summary>
    private static (Scenario World, SimNode Behind) WithBacklog(int elements)
    {
        var world = new Scenario(nodes: 4, options: new ShardOptions { Replication = new() { PartBytesMax = 8 << 10 } });
        world.CutOff(world[1]);
        AddElements(world, elements);
        return (world, world[1]);
    }

    private static Dictionary<string, PeerEntropy> PeersOf(Scenario world, SimNode node) =>
        Assert.Single(node.Shard.Parts.Divergence.Measure().Replicas).Peers.ToDictionary(peer => peer.Node);
}
