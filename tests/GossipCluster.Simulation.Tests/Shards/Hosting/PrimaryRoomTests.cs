using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;
using GossipCluster.Simulation.Tests.Atomic;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Hosting;

/// <summary>A partition whose primaries are full stops growing, and can still be read and emptied (docs/design.md#inside-a-node).</summary>
public sealed class PrimaryRoomTests
{
    internal static readonly Mutant[] Mutants =
        [Mutant.FullMemoryUnannounced, Mutant.NoReserve, Mutant.GrowthUnlimited, Mutant.FullNodeProposes];

    private const int Full = 88;
    private const int Exhausted = 93;

    [Theory]
    [InlineData(Mutant.None, 0, true)]
    [InlineData(Mutant.None, 3, true)]
    [InlineData(Mutant.FullMemoryUnannounced, 0, false)]
    public void A_write_that_no_majority_could_take_is_refused_before_it_is_applied(Mutant mutant, int client, bool isRefused)
    {
        var world = new Scenario(nodes: 4, mutant: mutant);
        Use(world[1], Full);
        Use(world[2], Full);
        world.Pass(10);

        var reply = world.WriteBy(world[client], Scenario.KeyOf(0), new Operation.Increment(1));

        Assert.Equal(isRefused, reply is WriteReply.Unavailable { IsMemoryFull: true });
        Assert.Equal(!isRefused, world[0].ReplicaOf(0).Has(Scenario.KeyOf(0)));
    }

    [Fact]
    public void Writes_continue_when_one_of_two_full_primaries_has_room_again()
    {
        var world = new Scenario();
        Use(world[1], Full);
        Use(world[2], Full);
        world.Pass(2);

        Use(world[1], percent: 50);
        world.Pass(5);

        Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Scenario.KeyOf(0), new Operation.Increment(1)));
    }

    [Theory]
    [InlineData(Mutant.None, true)]
    [InlineData(Mutant.NoReserve, false)]
    public void Full_primaries_that_lack_each_others_writes_still_serve_reads(Mutant mutant, bool isServed)
    {
        var world = new Scenario(mutant: mutant);
        var members = Key.Of("redis", "0", "members");
        foreach (var node in world.Nodes) world.CutOff(node);
        foreach (var node in world.Nodes) world.Command(node, members, $"SADD {node.Name}");
        world.Settle();
        foreach (var node in world.Nodes) Use(node, Full);
        world.Heal();
        world.Pass(5);

        var read = world.Command(world[0], members, "SCARD");
        world.Pass(5);

        Assert.Equal(isServed, read.Reply is WriteReply.Written { Replies: [RedisReply.Whole { Value: 3 }] });
    }

    [Theory]
    [InlineData(Full, "LMOVE todo doing LEFT RIGHT", "one")]
    [InlineData(Exhausted, "LMOVE todo doing LEFT RIGHT", "one")]
    [InlineData(Exhausted, "LPOP todo", "one")]
    [InlineData(Exhausted, "DEL lock", "1")]
    [InlineData(97, "DEL lock", "1")]
    public void Two_full_voters_let_clients_empty_an_atomic_bucket(int percent, string command, string reply)
    {
        var s = Filled(Mutant.None);
        Use(s.B, percent);
        Use(s.C, percent);
        s.Wait(.1);

        foreach (var node in (SimNode[])[s.A, s.C])
        {
            Assert.Equal([node == s.A ? reply : reply == "1" ? "0" : "two"], Change(s, node, command).Seen);
        }
    }

    [Theory]
    [InlineData(Mutant.None, true)]
    [InlineData(Mutant.NoReserve, false)]
    public void A_worker_may_note_the_job_that_it_takes(Mutant mutant, bool isTaken)
    {
        var s = Filled(mutant);
        foreach (var node in (SimNode[])[s.A, s.B, s.C]) Use(node, Full);
        s.Wait(.1);

        var take = Change(s, s.B, $"LPOP todo; SET taken {new string('x', 500)}", grows: true);

        Assert.Equal(isTaken, take.IsAnswered);
    }

    [Theory]
    [InlineData(Mutant.None, "2")]
    [InlineData(Mutant.GrowthUnlimited, "3")]
    public void A_push_that_full_voters_refuse_does_not_hold_up_the_delete_beside_it(Mutant mutant, string length)
    {
        var s = Filled(mutant);
        Use(s.B, Full);
        Use(s.C, Full);
        s.Wait(.1);

        var push = new BucketCall(s.World, "RPUSH todo three") { Name = "change", Grows = true }.SendTo(s.A);
        var release = Change(s, s.A, "DEL lock");

        Assert.Equal(mutant == Mutant.None, push.Await().Reply is WriteReply.Unavailable { IsMemoryFull: true });
        Assert.Equal(["1"], release.Seen);
        Assert.Equal([length], new BucketCall(s.World, "LLEN todo").SendTo(s.A).Await().Seen);
    }

    [Fact]
    public void A_full_voter_that_stands_in_for_a_dead_one_fetches_what_it_has_refused()
    {
        var s = new Story();
        Use(s.C, Full);
        Assert.True(s.Run(s.A, "SET holder NX").Reply is WriteReply.Written);
        s.B.Crash("is killed");
        s.World.Watch();
        s.Wait(1);

        var release = s.Run(s.A, "DEL");

        Assert.Equal([new RedisReply.Whole(1)], Assert.IsType<WriteReply.Written>(release.Reply).Replies);
    }

    [Theory]
    [InlineData(Mutant.None, 0, true)]
    [InlineData(Mutant.None, 1, true)]
    [InlineData(Mutant.FullNodeProposes, 1, false)]
    public void A_full_first_voter_that_is_behind_leaves_the_decisions_to_the_others(Mutant mutant, int client, bool isServed)
    {
        var s = Filled(mutant);
        Use(s.A, Full);
        s.Wait(.1);
        Assert.True(Change(s, s.B, "RPUSH todo three", grows: true).IsAnswered);
        var start = s.World.Now;

        var release = Change(s, s.Member(client), "DEL lock");

        Assert.Equal(isServed, release.IsAnswered && s.World.Now - start < TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void A_voter_with_a_slow_disk_leads_if_the_others_are_slow_or_full()
    {
        var s = Filled(Mutant.None);
        Use(s.C, Full);
        s.A.DiskFault = DiskFault.IsSlow;
        s.B.DiskFault = DiskFault.IsSlow;

        // The first decisions show that the disks are slow, and open a term.
        for (var attempt = 0; attempt < 10; attempt++) Change(s, s.B, "RPUSH todo more", grows: true);

        Assert.All([s.A, s.B], node => Assert.True(node.Shard.Parts.Replicas.All.Single().HasSlowDisk));
        Assert.Equal(["holder"], new BucketCall(s.World, "GET lock").SendTo(s.B).Await().Seen);
    }

    private static Story Filled(Mutant mutant)
    {
        var s = new Story(change: plan => plan with { HasAtomicBucket = true, Mutant = mutant });
        Assert.True(Change(s, s.A, "RPUSH todo one two; SET lock holder", grows: true).IsAnswered);
        s.Wait(3);
        return s;
    }

    private static BucketCall Change(Story s, SimNode node, string commands, bool grows = false) =>
        new BucketCall(s.World, commands) { Name = "change", Grows = grows }.SendTo(node).Await();

    private static void Use(SimNode node, int percent) => node.Do(shard => shard.SeeMemory(new MemoryUse(percent * 1_000, 100_000)));
}
