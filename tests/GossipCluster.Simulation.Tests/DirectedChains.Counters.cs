using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Simulation.Tests;

internal static partial class DirectedChains
{
    /// <summary>A fallback hands off its increment and forgets it. Its next share does not include that one.</summary>
    private static void IncrementsOfAnEmptiedFallback(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 1);
        var (primary, fallback) = (world[0], world[1]);
        world.Increment(fallback);
        world.Offer(fallback, to: primary);
        world.Offer(fallback, to: primary);
        Assert.True(fallback.ClockOf(0).IsEmpty);

        world.Increment(fallback);

        world.End();
        Assert.Equal("2", world.Value(primary, world.Counter));
    }

    /// <summary>A node is cut off as it joins. An increment runs on both sides, and the members try to fold their copy of it.</summary>
    private static void IncrementThatANewNodeRepeated(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 1, members: 2);
        var (primary, newcomer) = (world[0], world.Nodes[2]);
        world.World.AddRing(world.Ring.With(new RingMember(newcomer.Name)));
        world.World.ShowRing(newcomer, 1);
        world.CutOff(newcomer);

        var retried = world.IncrementWithId(newcomer);
        world.IncrementWithId(primary, again: retried);
        var further = world.IncrementUntilFolded(primary);

        world.End();
        Assert.Equal($"{1 + further}", world.Value(world.World.Node(world.Ring.PreferenceList(0).Members[0]), world.Counter));
    }

    /// <summary>b resets the first increment of a, and c the first two. a makes a third one when it knows only the reset of b.</summary>
    private static void IncrementBetweenTwoResets(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, b, c) = (world[0], world[1], world[2]);
        world.Increment(a);
        world.Unheard(() => world.Reset(b));
        world.Increment(a);
        world.Unheard(() => world.Reset(c));
        world.Sync(a, b);

        world.Increment(a);

        world.End();
        Assert.Equal("1", world.Value(a, world.Counter));
    }
}
