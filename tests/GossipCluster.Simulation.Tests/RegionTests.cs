using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

public sealed class RegionTests
{
    private static readonly Key Stock = Key.Of("limits", "b", "stock");

    private static readonly Dictionary<Mutant, (Action<Mutant> Run, string Shows)> Chains = new()
    {
        [Mutant.RemoteIsLocal] = (ServeLocally, "waited for another region"),
        [Mutant.NoRelay] = (RelayAtOnce, "has not arrived"),
        [Mutant.RelayIsEnough] = (LoseRelay, "has not arrived"),
        [Mutant.RemoteVouches] = (ReplaceDiskInCut, "is up to date"),
    };

    internal static IEnumerable<Mutant> Mutants => Chains.Keys;

    public static TheoryData<Mutant> Rules => [.. Mutants];

    [Fact]
    public void Seeds_in_regions_keep_every_invariant() =>
        Seeds.Run(Seeds.AreLong ? 400 : 100, Promise.OfRegions, (seed, trace) => new Simulation(SimPlan.Of(seed).InRegions(), trace));

    [Slow]
    [Fact]
    public void Five_regions_keep_every_invariant() => Seeds.Run(Seeds.AreLong ? 20 : 5, Promise.OfRegions, (seed, trace) => new Simulation(
        SimPlan.Of(seed).InRegions() with { Regions = 5, Nodes = 15, FirstMembers = 12 + (seed % 4), EventsMax = 2_000_000 }, trace));

    [Fact]
    public void Random_requests_show_that_a_remote_copy_counts_as_local() => Assert.Contains(
        "waited for another region",
        Assert.Throws<InvariantException>(new LocalRequests(new RegionScenario(Mutant.RemoteIsLocal).World).Run).Message,
        StringComparison.Ordinal);

    [Slow]
    [Fact]
    public void Limits_in_regions_sell_nothing_twice() =>
        Seeds.Run(Seeds.AreLong ? 60 : 20, Promise.OfLimits, (seed, trace) => new LimitRun(seed, trace: trace, inRegions: true));

    [Fact]
    public void Redis_commands_in_regions_take_effect_once() =>
        Seeds.Run(Seeds.AreLong ? 60 : 20, Promise.OfRedis, (seed, trace) => new RedisRun(seed, trace: trace, inRegions: true));

    [Slow]
    [Fact]
    public void A_command_goes_on_in_another_region_just_after_a_direct_read() =>
        Assert.Null(Xunit.Record.Exception(new RedisRun(14677867, inRegions: true).Run));

    [Slow]
    [Theory]
    [InlineData(444, 3)] // A read that goes on in another region lacks a delete of its own one.
    [InlineData(824, 7)] // The ring shrinks to one member that has not synced.
    [InlineData(1942, 8)] // Offers of former primaries displace the requests of a slow transfer.
    [InlineData(3548418, 6)] // The cleanup checks a counter that has lost a share by damage.
    [InlineData(16502466, 6)] // The run ends before the notices of full memory.
    [InlineData(102778044, 7)] // A transfer waits for the repair rate for longer than the patience of a sync.
    [InlineData(102781708, 7)] // The ring shrinks to the coordinator of a running write.
    [InlineData(102799256, 5)] // A write builds on one that its coordinator made as the only member.
    public void Rare_runs_keep_every_invariant(int seed, int members) =>
        Assert.Null(Simulation.BrokenBy(SimPlan.Of(seed).InRegions() with { FirstMembers = members }));

    [Theory]
    [MemberData(nameof(Rules))]
    public void A_scenario_passes_only_if_its_rule_holds(Mutant mutant)
    {
        var (run, shows) = Chains[mutant];

        run(Mutant.None);

        Assert.Contains(shows, Assert.Throws<InvariantException>(() => run(mutant)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_crosses_to_the_other_region_once()
    {
        var world = new RegionScenario();
        var crossings = world.WatchCrossings();

        for (var i = 0; i < 200; i++) world.Add(world[i % 2, i / 2 % 4], $"e{i}");
        world.Pass(60);

        Assert.InRange(crossings.Sum(RecordsIn), 200, 220);
    }

    [Fact]
    public void Steady_writes_cause_few_reports_of_clocks_between_regions()
    {
        var world = new RegionScenario();
        var crossings = world.WatchCrossings();

        for (var i = 0; i < 120; i++)
        {
            world.Add(world[0, 0], $"e{i}");
            world.Pass(.5);
        }

        // In a minute, each of six primaries reports to three others every five seconds, and at the end of a few syncs.
        Assert.InRange(crossings.Count(message => message.Content is PeerMessage.Know), 1, 6 * 3 * 15);
    }

    [Slow]
    [Fact]
    public void What_was_written_during_a_cut_crosses_once_after_it()
    {
        var world = new RegionScenario();
        world.World.CutRegion(0);
        for (var i = 0; i < 100; i++)
        {
            var reply = world.Write(world[i % 2, i / 2 % 4], Scenario.KeyOf(i), DataType.Counter, new Operation.Increment(1));
            Assert.False(Assert.IsType<WriteReply.Written>(reply).IsShort);
        }

        world.Pass(600);
        var crossings = world.WatchCrossings();

        world.World.Net.HealAll();
        world.Pass(5);

        Assert.All(world.PrimariesOf(0).Concat(world.PrimariesOf(1)), node => Assert.Equal(100, node.ReplicaOf(0).KeyCount));
        world.Pass(60);
        Assert.Equal(100, crossings.Sum(RecordsIn));
    }

    [Slow]
    [Theory]
    [InlineData(2)]
    [InlineData(24, Explicit = true)]
    public void Logs_stay_bounded_during_a_long_cut_and_counters_are_exact_ten_seconds_after_it(int hours)
    {
        const int logEntriesMax = 50;
        var world = new RegionScenario(replica: new ReplicaOptions { LogEntriesMax = logEntriesMax });
        SimNode[] primaries = [.. world.PrimariesOf(0), .. world.PrimariesOf(1)];
        world.Add(world[0, 0], "removed");
        world.Pass(1);
        world.World.CutRegion(0);
        world.Write(world[1, 0], world.Set, DataType.Set, Operation.RemoveFromSet("removed"));
        world.Add(world[0, 0], "added");
        for (var i = 0; i < hours * 120; i++)
        {
            var reply = world.Write(world[i % 2, i / 2 % 4], Scenario.KeyOf(i % 15), DataType.Counter, new Operation.Increment(1));
            Assert.False(Assert.IsType<WriteReply.Written>(reply).IsShort);
            world.Pass(30);
            Assert.All(world.World.Nodes, node => Assert.InRange(node.Shard.Count().LogEntries, 0, logEntriesMax));
        }

        world.World.Net.HealAll();
        world.Pass(10);

        Assert.All(primaries, node => Assert.Equal("{added}", world.ValueAt(node)));
        var counters = primaries.SelectMany(node => Enumerable.Range(0, 15).Select(key => node.ReplicaOf(0).Read(Scenario.KeyOf(key))));
        Assert.All(counters, value => Assert.Equal($"{hours * 8}", Simulation.Render(value)));
    }

    [Fact]
    public void A_lost_disk_is_refilled_from_its_own_region()
    {
        var world = new RegionScenario();
        world.Add(world[0, 0], "p");
        world.Pass(60);
        var crossings = world.WatchCrossings();

        world.World.LoseDisk(world[1, 0]);
        world.World.Watch();
        world[1, 0].Start();
        world.Pass(60);

        Assert.Equal(("{p}", 0), (world.ValueAt(world[1, 0]), crossings.Sum(RecordsIn)));
    }

    [Fact]
    public void A_new_region_serves_through_the_other_until_it_is_filled_by_one_transfer()
    {
        var world = new RegionScenario(hasSecondRegion: false);
        world.Add(world[0, 0], "p");
        world.Command(world[0, 0], "SET old");
        world.Pass(60);
        var crossings = world.WatchCrossings();
        var filling =
            world.World.Net.Hold(message => message.Content is PeerMessage.SyncRequest && world.World.RegionOf(message.From) == 1);
        world.Change(world.Whole);

        world.Add(world[1, 0], "q");
        Assert.Equal("{p q}", world.Read(world[1, 3]));
        Assert.Equal("old", TextOf(world.Command(world[1, 1], "GET", onlyReads: true)));
        Assert.IsType<WriteReply.Written>(world.Write(world[1, 1], world.Set, DataType.Set, Operation.RemoveFromSet("p")));

        filling.Release();
        world.Pass(30);
        var start = world.World.Now;
        Assert.Equal("{q}", world.Read(world[1, 3]));
        Assert.InRange(world.World.Now - start, TimeSpan.Zero, RegionScenario.Distance);
        Assert.Single(crossings, message => message.Content is PeerMessage.TransferPart { Record.Kind: RecordKind.TransferEnd });
    }

    [Fact]
    public void Another_region_serves_a_key_whose_primaries_are_all_down()
    {
        var world = new RegionScenario();
        world.Add(world[0, 0], "p");
        world.Command(world[0, 0], "SET old");
        world.Pass(1);

        world.Kill(world.PrimariesOf(0));
        world.Add(world[0, 3], "q");

        Assert.Equal("{p q}", world.Read(world[0, 3]));
        Assert.Equal("old", TextOf(world.Command(world[0, 3], "GET", onlyReads: true)));
    }

    [Fact]
    public void A_read_with_a_context_includes_the_writes_of_another_region_or_says_that_it_cannot()
    {
        var world = new RegionScenario();
        world.World.CutRegion(0);
        world.World.Watch();
        var context = Assert.IsType<WriteReply.Written>(world.Add(world[0, 0], "p")).Clock;

        Assert.Equal("nothing", world.Read(world[1, 0]));
        Assert.StartsWith("No reachable replica has all changes", world.Read(world[1, 0], context), StringComparison.Ordinal);

        world.World.Net.Hold(message => message.Content is PeerMessage);
        world.World.Net.HealAll();
        world.World.Watch();
        Assert.Equal("{p}", world.Read(world[1, 0], context));
    }

    [Fact]
    public void A_write_that_waits_for_all_regions_is_on_a_quorum_of_each_or_is_refused()
    {
        var world = new RegionScenario();

        var reply = world.Write(world[0, 3], world.Set, DataType.Set, Operation.AddToSet("p"), inAllRegions: true);

        Assert.IsType<WriteReply.Written>(reply);
        Assert.InRange(world.PrimariesOf(1).Count(node => world.ValueAt(node) == "{p}"), 2, 3);

        world.Kill(world[1, 0], world[1, 1]);
        reply = world.Write(world[0, 0], world.Set, DataType.Set, Operation.AddToSet("q"), inAllRegions: true);

        Assert.Equal(new WriteReply.Unsatisfied(Refusal("1/2", world[1, 0], world[1, 1])) { IsUnapplied = true }, reply);
        Assert.Equal("{p}", world.Read(world[0, 0]));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_write_says_that_it_was_not_applied_only_if_the_cut_was_known(int place)
    {
        var world = new RegionScenario();
        WriteReply Add(string element) => world.Write(world[0, place], world.Set, DataType.Set, Operation.AddToSet(element), true);
        var silence = world.World.Net.Hold(message => world.World.RegionOf(message.From) != world.World.RegionOf(message.To));
        Assert.False(Assert.IsType<WriteReply.Unsatisfied>(Add("p")).IsUnapplied);

        silence.Release();
        world.World.CutRegion(1);
        world.World.Watch();

        Assert.True(Assert.IsType<WriteReply.Unsatisfied>(Add("q")).IsUnapplied);
        Assert.Equal("{p}", world.Read(world[0, 0]));
    }

    [Fact]
    public void A_read_of_all_regions_includes_the_writes_of_each_or_is_refused()
    {
        var world = new RegionScenario();
        Assert.Equal("nothing", world.Read(world[0, 3], inAllRegions: true));
        world.World.Net.Hold(message => message.Content is PeerMessage.Relay or PeerMessage.SyncPart or PeerMessage.Repair);
        world.Add(world[1, 0], "p");
        Assert.Equal("{p}", world.Read(world[0, 0], inAllRegions: true));
        world.Add(world[0, 0], "q");

        Assert.Equal(("{q}", "{p q}"), (world.Read(world[0, 3]), world.Read(world[0, 3], inAllRegions: true)));

        world.Kill(world[1, 0], world[1, 1]);
        Assert.Equal(Refusal("1/2", world[1, 0], world[1, 1]), world.Read(world[0, 0], inAllRegions: true));
        world.Kill(world[1, 2]);
        Assert.Equal(Refusal("0/2", world[1, 0], world[1, 1], world[1, 2]), world.Read(world[0, 0], inAllRegions: true));
    }

    [Theory]
    [InlineData(1200, 0)]
    [InlineData(0, 1200)]
    public void The_first_sale_on_each_node_needs_no_other_region(long added, long initial)
    {
        var world = new RegionScenario();
        WriteReply Buy(SimNode node, long amount) => world.Write(node, Stock, DataType.Limit, new Operation.ChangeLimit(-amount));
        world.Write(world[0, 3], Stock, DataType.Limit, new Operation.ChangeLimit(added, initial));
        world.Pass(1);
        Assert.DoesNotContain(world.World.Nodes, node => node.Shard.Parts.Escrow.IsBusy);

        world.World.CutRegion(0);
        Assert.All(world.World.Nodes, node => Assert.IsType<WriteReply.Written>(Buy(node, 10)));

        world.World.Net.HealAll();
        world.Pass(5);
        Assert.IsType<WriteReply.Written>(Buy(world[1, 2], 1120));
        Assert.IsType<WriteReply.Refused>(Buy(world[0, 0], 1));
    }

    [Fact]
    public void Each_region_sells_from_its_own_rights_during_a_cut()
    {
        var world = new RegionScenario();
        WriteReply Buy(int region) => world.Write(world[region, 0], Stock, DataType.Limit, new Operation.ChangeLimit(-1, 1200));
        Assert.All([Buy(0), Buy(1)], reply => Assert.IsType<WriteReply.Written>(reply));

        world.World.CutRegion(0);
        world.World.Watch();

        Assert.All(Enumerable.Range(0, 40), i => Assert.IsType<WriteReply.Written>(Buy(i % 2)));
        var delete = Assert.IsType<WriteReply.Unavailable>(world.Write(world[0, 0], Stock, DataType.Limit, Operation.Delete.Instance));
        Assert.StartsWith(
            "Nothing was changed: a delete or a renewal of a limit needs a majority", delete.Sentence, StringComparison.Ordinal);
    }

    private static void ServeLocally(Mutant mutant)
    {
        var world = new RegionScenario(mutant);
        foreach (var node in world.World.Nodes)
        {
            var held = world.World.Net.Hold(message => world.World.RegionOf(message.From) != world.World.RegionOf(message.To));
            Action[] requests =
            [
                () => Check.That(world.Add(node, node.Name.Text) is WriteReply.Written, "a write fails"),
                () => Check.That(world.Read(node).Contains(node.Name.Text, StringComparison.Ordinal), "a region misses its own write"),
                () => world.Command(node, $"SET {node.Name}"),
                () => Check.That(TextOf(world.Command(node, "GET", onlyReads: true)) == node.Name.Text, "GET misses the SET of its region"),
            ];
            foreach (var request in requests)
            {
                var start = world.World.Now;
                var broken = Xunit.Record.Exception(request);
                Check.That(world.World.Now - start < RegionScenario.Distance, $"a request at {node.Name} waited for another region");
                Assert.Null(broken);
            }

            held.Release();
            world.Pass(1);
        }
    }

    private static void RelayAtOnce(Mutant mutant)
    {
        var world = new RegionScenario(mutant);
        world.Add(world[0, 1], "p");

        world.World.Advance(RegionScenario.Distance + TimeSpan.FromMilliseconds(20));

        Check.That(world.PrimariesOf(1).All(node => world.ValueAt(node) == "{p}"), "the write has not arrived in the other region");
    }

    private static void LoseRelay(Mutant mutant)
    {
        var world = new RegionScenario(mutant);
        world.Add(world[0, 1], "p");

        world.Kill(world[1, 0]);
        world.Pass(5);

        Check.That(world.ValueAt(world[1, 2]) == "{p}", "the write has not arrived in the other region");
    }

    /// <summary>Only the second primary has a write of its region, and the first one, which also had it, comes back empty.</summary>
    private static void ReplaceDiskInCut(Mutant mutant)
    {
        var world = new RegionScenario(mutant);
        world.World.Net.Hold(message => message.From == world[0, 1].Name && message.To != world[0, 0].Name);
        world.Add(world[0, 1], "p");
        world.Kill(world[0, 1]);
        world.World.LoseDisk(world[0, 0]);
        world.World.Watch();

        world[0, 0].Start();
        world.Pass(10);

        Check.That(!world[0, 0].Protocols[0].Role.IsUpToDate, "a replica that lacks a write of its region is up to date");
    }

    private static string TextOf(WriteReply reply) =>
        reply is WriteReply.Written { Replies: [RedisReply.Bulk text] } ? System.Text.Encoding.UTF8.GetString(text.Bytes.Span) : $"{reply}";

    private static int RecordsIn(SimMessage message) => message.Content switch
    {
        PeerMessage.Relay relay => relay.Records.Count,
        PeerMessage.Copies copies => copies.Records.Count,
        PeerMessage.SyncPart part => part.Records.Count,
        PeerMessage.TransferPart or PeerMessage.Repair => 1,
        _ => 0,
    };

    private static string Refusal(string count, params SimNode[] away) => $"Too few primaries in another region are available: {count}. "
        + $"Region r0 cannot reach {string.Join(", ", away.Select(node => node.Name).Order())} in r1";
}
