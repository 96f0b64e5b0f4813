using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests;

/// <content>
/// Reads without a context token must return everything that was acknowledged earlier. In each of these scenarios a read once missed p,
/// although two of three primaries seemed to have acknowledged it.
/// </content>
internal static partial class DirectedChains
{
    /// <summary>
    /// a and c have p. A new node replaces c and has synced only with b, which lacks p. These two must not form a quorum.
    /// </summary>
    private static void ReadWithANewcomer(Mutant mutant)
    {
        var world = WithSet(mutant, nodes: 4);
        var (a, b, newcomer) = (world[0], world[1], world[3]);
        world.PauseVoters();
        world.Unheard(() => world.Add(a, "p"), by: b);
        See(world, world.PreferredFromHereOn(newcomer), from: 0);
        world.Sync(newcomer, b);

        AssertRead(world.ReadBeside(slow: a, at: b));
        world.End();
    }

    /// <summary>
    /// All nodes except a know that a new node has replaced c. In a's ring, c's copy is one of two copies on primaries, but reads ask b
    /// and the new node.
    /// </summary>
    private static void ReadOfWhatAFormerPrimaryHas(Mutant mutant)
    {
        var world = WithSet(mutant, nodes: 4);
        var (a, b, c, newcomer) = (world[0], world[1], world[2], world[3]);
        world.PauseVoters();
        See(world, world.PreferredFromHereOn(newcomer), from: 1);
        world.Sync(newcomer, b);
        world.Sync(newcomer, c);
        var toB = world.Hold<PeerMessage.Copies>(a, b);
        var add = world.Add(a, "p");
        if (mutant == Mutant.None) Assert.Null(add.Outcome);
        if (add.Outcome is null) toB.Release();
        world.Settle();

        AssertRead(world.ReadBeside(slow: a, at: b));
        toB.Release();
        world.End();
    }

    /// <summary>
    /// c does not know that a new node has replaced it, and a client reads there. a and the new node have p. b, which is a primary in both
    /// rings, lacks it.
    /// </summary>
    private static void ReadByAnOldRing(Mutant mutant)
    {
        var world = WithSet(mutant, nodes: 4);
        var (a, b, c, newcomer) = (world[0], world[1], world[2], world[3]);
        var ring = world.PreferredFromHereOn(newcomer);
        foreach (var node in (SimNode[])[a, b, newcomer]) node.See(ring);
        world.Sync(newcomer, a);
        world.Sync(newcomer, b);
        var toB = world.Hold<PeerMessage.Copies>(a, b);
        Assert.IsType<WriteOutcome.Written>(world.Add(a, "p").Outcome);
        var fromA = world.HoldAnswers(a, c);

        var read = world.ReadWith(c, r: 2);
        fromA.Release();
        world.Settle();

        AssertRead(read);
        toB.Release();
        world.End();
    }

    /// <summary>b and c have p but answer slowly. The fallbacks answer quickly and have nothing.</summary>
    private static void ReadWithSlowPrimaries(Mutant mutant)
    {
        var world = WithSet(mutant, nodes: 5);
        var (a, b, c) = (world[0], world[1], world[2]);
        world.Unheard(() => world.Add(b, "p"), by: a);
        var fromB = world.HoldAnswers(b, a);
        var fromC = world.HoldAnswers(c, a);

        var read = world.ReadWith(a, r: 2);
        world.Settle();
        fromC.Release();
        world.Settle();

        AssertRead(read);
        fromB.Release();
        world.End();
    }

    /// <summary>a and b are slow to store p, and the fallbacks are fast. The write must still wait until a has it too.</summary>
    private static void WriteWithSlowPrimaries(Mutant mutant)
    {
        var world = WithSet(mutant, nodes: 5);
        var (a, b, c) = (world[0], world[1], world[2]);
        var toA = world.Hold<PeerMessage.Copies>(c, a);
        var toB = world.Hold<PeerMessage.Copies>(c, b);
        var add = world.Add(c, "p");
        Assert.Null(add.Outcome);
        toA.Release();
        world.Settle();

        Assert.IsType<WriteOutcome.Written>(add.Outcome);
        AssertRead(world.ReadWith(b, r: 2));
        toB.Release();
        world.End();
    }

    /// <summary>Creates the set first, so that nodes that lack p have something to return.</summary>
    private static Scenario WithSet(Mutant mutant, int nodes)
    {
        var world = new Scenario(mutant, nodes, n: 3);
        world.Add(world[0], "o");
        return world;
    }

    private static void See(Scenario world, int ring, int from)
    {
        for (var place = from; place < world.MemberCount; place++) world[place].See(ring);
    }

    private static void AssertRead(ClientRead read)
    {
        Assert.IsType<ReadOutcome.Found>(read.Outcome);
        Assert.Equal("{o p}", Simulation.Render(read.Joined!.Value));
    }
}
