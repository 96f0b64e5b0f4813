using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests;

/// <content>Rounds of <see cref="Settling"/> around the restart of a node that has lost the only disk with an attempt.</content>
internal static partial class DirectedChains
{
    /// <summary>The attempt is in a message when the round begins, and arrives after the round has ended.</summary>
    /// <remarks>If the restarted node <paramref name="asksItself"/>, no answer shows the restart.</remarks>
    public static void AttemptThatOutlivesItsDisk(Mutant mutant, bool asksItself)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3, messageLifetimeMax: TimeSpan.FromSeconds(12));
        var (a, c) = (world[0], world[2]);
        world.Pass(seconds: 12);
        ClientOp add = null!;
        world.Unheard(() => add = world.AddOnce(a, "p"));
        var late = world.Late(() => world.AddOnce(c, "p", again: add));

        world.LoseDisk(c);
        world.Start(c);
        world.World.Round();
        world.PassRetryWindow();
        var asker = asksItself ? c : a;
        world.TrySettle(asker);
        world.Remove(asker, "p", world.Read(asker));

        late.Release();
        world.Pass(seconds: 12);
        world.End();
    }

    /// <summary>The attempt reaches a node that has already answered. Its sender answers only after its restart.</summary>
    private static void AttemptThatEscapesARound(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, b, c) = (world[0], world[1], world[2]);
        ClientOp add = null!;
        world.Unheard(() => add = world.AddOnce(a, "p"));
        world.Unheard(() => world.AddOnce(c, "p", again: add));
        world.PassRetryWindow();
        world.PauseVoters();

        var question = world.Hold<PeerMessage.StampRequest>(to: c);
        world.TrySettle(a);
        world.Sync(b, c);
        world.LoseDisk(c);
        world.Start(c);
        question.Release();
        world.Settle();

        world.Remove(a, "p", world.Read(a));
        world.End();
    }
}
