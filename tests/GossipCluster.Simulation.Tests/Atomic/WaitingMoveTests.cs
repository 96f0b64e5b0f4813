using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Blocking moves in an atomic bucket. A, B and C vote, and A proposes.</summary>
public sealed class WaitingMoveTests
{
    private const string Lists = "LRANGE todo 0 -1; LRANGE doing 0 -1";

    [Fact]
    public void The_push_serves_the_clients_of_all_nodes_in_the_order_in_which_they_began_to_wait()
    {
        var s = StoryOf(DecidingMutant.None);
        Place(s, s.C, session: 3).Await();
        Place(s, s.A, session: 1).Await();
        Place(s, s.B, session: 2).Await();
        Place(s, s.C, session: 3).Await();
        var waiting = new BucketCall(s.World, "PENDING.ASK 3 1") { Patience = TimeSpan.FromSeconds(1) }.SendTo(s.C);
        s.Wait(.3);
        Assert.Null(waiting.Reply);

        var push = Change(s, s.B, "RPUSH todo one two").Await();

        Assert.Equal(["one"], waiting.Await().Seen);
        Assert.InRange(waiting.End, push.Start, push.End + TimeSpan.FromMilliseconds(50));
        Assert.Equal(["two", string.Empty], Read(s, s.A, "PENDING.ASK 1 1; PENDING.ASK 2 1"));
    }

    [Fact]
    public void A_move_keeps_waiting_when_the_proposer_dies()
    {
        var s = StoryOf(DecidingMutant.None);
        Place(s, s.C, session: 1).Await();
        s.A.Crash("is killed");
        s.Wait(.1);

        Change(s, s.B, "RPUSH todo job").Await();

        Assert.Equal([string.Empty, "job", "job"], Read(s, s.B, $"{Lists}; PENDING.ASK 1 1"));
    }

    [Theory]
    [InlineData(DecidingMutant.None, "job", "")]
    [InlineData(DecidingMutant.MovesForDeadNodes, "", "job")]
    public void No_job_is_moved_for_the_client_of_a_dead_node(DecidingMutant mutant, string todo, string doing)
    {
        var s = StoryOf(mutant);
        Place(s, s.C, session: 1).Await();
        s.C.Crash("is killed");
        s.Wait(.1);

        Change(s, s.A, "RPUSH todo job").Await();

        Assert.Equal([todo, doing], Read(s, s.A, Lists));
    }

    [Fact]
    public void A_move_that_is_not_renewed_lapses()
    {
        var s = StoryOf(DecidingMutant.None);
        Place(s, s.C, session: 1).Await();
        Place(s, s.C, session: 2).Await();
        s.Wait(3);
        Place(s, s.C, session: 2).Await();
        s.Wait(3);

        Change(s, s.A, "RPUSH todo one two").Await();

        Assert.Equal([string.Empty, "one", "two"], Read(s, s.A, "PENDING.ASK 1 1; PENDING.ASK 2 1; LRANGE todo 0 -1"));
    }

    [Theory]
    [InlineData(DecidingMutant.None, "job", "")]
    [InlineData(DecidingMutant.LateAttemptRuns, "", "job")]
    public void A_renewal_that_comes_after_the_withdrawal_moves_nothing(DecidingMutant mutant, string todo, string doing)
    {
        var s = StoryOf(mutant);
        Place(s, s.C, session: 1).Await();
        var late = s.World.Net.Hold(message => message.Content is CoordinationMessage.Forward && message.To == s.A.Name);
        var renewal = Place(s, s.C, session: 1);
        Assert.Equal([string.Empty], Change(s, s.A, "PENDING.WITHDRAW 1 1").Await().Seen);
        Change(s, s.A, "RPUSH todo job").Await();

        late.Release();
        renewal.Await();

        Assert.Equal([todo, doing], Read(s, s.A, Lists));
    }

    private static Story StoryOf(DecidingMutant mutant) => new(mutant, plan => plan with { HasAtomicBucket = true });

    private static BucketCall Place(Story s, SimNode node, int session) =>
        Change(s, node, $"PENDING.PLACE {session} 1 {node.Name} BLMOVE todo doing LEFT RIGHT 0");

    private static BucketCall Change(Story s, SimNode node, string commands) =>
        new BucketCall(s.World, commands) { Name = "change" }.SendTo(node);

    private static string[] Read(Story s, SimNode node, string commands) => new BucketCall(s.World, commands).SendTo(node).Await().Seen;
}
