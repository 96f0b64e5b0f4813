using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Shards.Operations;

/// <summary>What a backup gets from a shard.</summary>
public sealed class ExportsTests
{
    // More than fits into one part.
    private const int Sets = 30;
    private static readonly string Element = new('x', 20_000);
    private static readonly ReplicaAddress Address = new(3, 0);

    [Fact]
    public void An_export_has_every_key_as_it_was_when_it_began()
    {
        var world = LargeWorld();

        var first = Begin(world, world[1]);
        Assert.True(first.Next < first.KeyCount);
        world.WriteBy(world[1], SetOf(0), Operation.AddToSet("later"), w: 3);
        world.WriteBy(world[1], SetOf(Sets), Operation.AddToSet("later"), w: 3);
        var all = ReadAll(world, world[1], first);

        Assert.Equal(Enumerable.Range(0, Sets).Select(SetOf).ToHashSet(), all.Keys.ToHashSet());
        Assert.All(all.Values, value => Assert.Single(((DataValue.Elements)value).Items));
    }

    [Fact]
    public void An_export_includes_what_was_acknowledged_while_its_node_was_cut_off()
    {
        var world = new Scenario();
        var behind = world[0];
        world.CutOff(behind);
        for (var i = 0; i < 200; i++) world.WriteBy(world[1 + (i % 2)], Scenario.KeyOf(i), new Operation.Increment(1));

        world.Heal();

        Assert.Equal(200, ReadAll(world, behind, Begin(world, behind)).Count);
    }

    [Fact]
    public void A_later_export_has_only_what_changed_on_any_node()
    {
        var world = new Scenario();
        world.Fill(50);
        var before = Begin(world, world[0]);
        ReadAll(world, world[0], before);
        Assert.Equal(0, Begin(world, world[1], before.Leaves).KeyCount);

        world.WriteBy(world[2], Scenario.KeyOf(7), new Operation.Increment(1), w: 3);
        var after = Begin(world, world[1], before.Leaves);

        var leaf = Assert.Single(after.Changed);
        var changed = ReadAll(world, world[1], after);
        Assert.Contains(Scenario.KeyOf(7), changed.Keys);
        Assert.All(changed.Keys, key => Assert.Equal(leaf, MerkleTree.LeafOf(key.Hash)));
    }

    [Fact]
    public void A_node_that_cannot_get_everything_says_so_and_forgets_the_export()
    {
        var world = new Scenario();
        world.CutOff(world[0]);
        world.WriteBy(world[1], Scenario.KeyOf(0), new Operation.Increment(1));

        // The others tell what they have, but their data do not arrive.
        world.Hold<PeerMessage>(to: world[0]);
        world.Heal();
        var export = world[0].Ask((shard, request) => shard.Parts.Exports.Begin(request, Address, []));
        world.Pass(20);

        Assert.True(export.IsAnswered);
        Assert.Null(export.Reply);
        Assert.False(world[0].Shard.IsBusy);
    }

    [Fact]
    public void An_export_that_nobody_reads_ends()
    {
        var world = LargeWorld();
        var first = Begin(world, world[0]);

        world.Pass(70);

        var next = first.Next!.Value;
        Assert.Null(world.Ask<ExportPart?>(world[0], (shard, request) => shard.Parts.Exports.Continue(request, first.Export, next)));
    }

    [Fact]
    public void An_export_whose_reader_has_left_makes_room_for_another()
    {
        var world = LargeWorld();
        var running = Enumerable.Range(0, Exports.CountMax).Select(_ => Begin(world, world[0])).ToList();
        Assert.Null(world.Ask<ExportPart?>(world[0], (shard, request) => shard.Parts.Exports.Begin(request, Address, [])));

        world[0].Shard.Parts.Exports.End(running[0].Export);

        Assert.Equal(Sets, Begin(world, world[0]).KeyCount);
    }

    private static Key SetOf(int number) => Key.Of("sets", "b", $"k{number}");

    private static Scenario LargeWorld()
    {
        var world = new Scenario();
        for (var i = 0; i < Sets; i++) world.WriteBy(world[i % 3], SetOf(i), Operation.AddToSet(Element), w: 3);
        return world;
    }

    private static ExportPart Begin(Scenario world, SimNode node, ImmutableArray<UInt128>? known = null) =>
        world.Ask<ExportPart>(node, (shard, request) => shard.Parts.Exports.Begin(request, Address, known ?? []));

    private static Dictionary<Key, DataValue> ReadAll(Scenario world, SimNode node, ExportPart part)
    {
        var all = new Dictionary<Key, DataValue>();
        while (true)
        {
            foreach (var (key, value, _) in part.ReadValues()) all.Add(key, value);
            if (part.Next is not { } next) return all;
            part = world.Ask<ExportPart>(node, (shard, request) => shard.Parts.Exports.Continue(request, part.Export, next));
        }
    }
}
