using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Tests.Shards.Rounds;

public sealed class RoundTests : IRoundHost, IRoundReplica
{
    private static readonly NodeName A = NodeName.Of("a");
    private static readonly NodeName B = NodeName.Of("b");
    private static readonly NodeName C = NodeName.Of("c");
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly HashSet<NodeName> _away = [];
    private readonly List<NodeName> _asked = [];
    private readonly List<NodeName> _pulled = [];
    private DotSet _own = DotSet.Empty;
    private TimeSpan _now;

    TimeSpan IRoundHost.Now => _now;

    [Fact]
    public void Without_a_number_every_reachable_peer_must_answer()
    {
        _away.Add(C);
        var round = Begin(default);

        round.Receive(A, ClockOf(A));
        Assert.False(round.HasEnded);
        round.Receive(B, ClockOf(B));

        Assert.True(round.IsWon);
        Assert.Equal([A, B], _asked);
        Assert.Equal(ClockOf(A).Union(ClockOf(B)), round.Clock);
    }

    [Fact]
    public void A_round_that_waits_for_unreachable_peers_asks_them_when_they_return()
    {
        _away.Add(C);
        var round = Begin(new RoundTerms { WaitsForUnreachable = true });
        round.Receive(A, DotSet.Empty);
        round.Receive(B, DotSet.Empty);
        Assert.Equal([C], round.Open);

        _away.Clear();
        round.Continue();

        Assert.Equal([A, B, C], _asked);
        Assert.False(round.HasEnded);
    }

    [Fact]
    public void A_hedged_round_asks_more_peers_than_it_needs_only_after_the_delay()
    {
        var round = Begin(new RoundTerms { Needed = 1, HedgeAfter = Second });
        Pass(round, 0.9);
        Assert.Equal([A], _asked);

        Pass(round, 0.1);

        Assert.Equal([A, B, C], _asked);
    }

    [Fact]
    public void A_peer_that_declines_or_becomes_unreachable_is_replaced_at_once()
    {
        var round = Begin(new RoundTerms { Needed = 1, HedgeAfter = Second });

        round.Decline(A, ClockOf(A));
        round.Continue();
        _away.Add(B);
        round.Continue();

        Assert.Equal([A, B, C], _asked);
        Assert.Equal([C], round.Willing);
        Assert.Equal(ClockOf(A), round.Clock);
    }

    [Fact]
    public void A_round_without_open_peers_has_ended_although_it_is_not_won()
    {
        var round = Begin(new RoundTerms { Needed = 2 });

        round.Receive(A, DotSet.Empty);
        round.Decline(B, DotSet.Empty);
        _away.Add(C);

        Assert.True(round.HasEnded);
        Assert.False(round.IsWon);
    }

    [Fact]
    public void Repeated_answers_and_those_of_strangers_do_not_count()
    {
        var round = Begin(new RoundTerms { Needed = 2 });

        Assert.True(round.Receive(A, DotSet.Empty));
        Assert.False(round.Receive(A, DotSet.Empty));
        Assert.False(round.Receive(NodeName.Of("d"), DotSet.Empty));

        Assert.False(round.IsWon);
    }

    [Fact]
    public void Only_silent_peers_are_asked_again_and_the_pauses_grow()
    {
        var round = Begin(new RoundTerms { ResendAfter = Second, BacksOff = true });
        round.Receive(C, DotSet.Empty);
        round.Receive(A, DotSet.Empty);
        _asked.Clear();

        Pass(round, 1);
        Pass(round, 1.4);
        Assert.Equal([B], _asked);
        Pass(round, 0.1);

        Assert.Equal([B, B], _asked);
        Assert.Equal([C, A], round.Answered);
    }

    [Fact]
    public void The_pauses_of_an_old_round_stop_growing()
    {
        var round = Begin(new RoundTerms { ResendAfter = Second, BacksOff = true });
        Pass(round, 3_600);
        _asked.Clear();

        Pass(round, 5);

        Assert.Equal([A, B, C], _asked);
    }

    [Fact]
    public void A_peer_with_a_backlog_is_asked_once_and_again_when_it_has_caught_up()
    {
        var hasBacklog = true;
        var round = Begin(new RoundTerms { ResendAfter = Second, MayRepeat = node => node != B || !hasBacklog });

        Pass(round, 1);
        Assert.Equal([A, B, C, A, C], _asked);
        hasBacklog = false;
        _asked.Clear();
        Pass(round, 1);

        Assert.Equal([A, B, C], _asked);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_answer_counts_when_its_changes_have_been_fetched(bool fetchesAtOnce)
    {
        var round = Begin(new RoundTerms { Needed = 1, ResendAfter = Second, FetchesInto = this, FetchesAtOnce = fetchesAtOnce });

        round.Receive(B, ClockOf(B));
        Assert.Equal(fetchesAtOnce ? [B] : [], _pulled);
        Pass(round, 1);
        Assert.Equal(B, _pulled[^1]);
        Assert.False(round.IsWon);

        _own = ClockOf(B);
        Assert.True(round.IsWon);
    }

    [Fact]
    public void The_changes_of_a_late_answer_do_not_wait_for_the_grown_pause()
    {
        var round = Begin(new RoundTerms { Needed = 1, ResendAfter = Second, BacksOff = true, FetchesInto = this });
        Pass(round, 10);

        round.Receive(B, ClockOf(B));
        Pass(round, 1);

        Assert.Equal([B], _pulled);
    }

    [Fact]
    public void The_patience_counts_from_the_last_progress()
    {
        var round = Begin(new RoundTerms { Patience = Second });
        Pass(round, 0.9);
        round.Prolong();

        Pass(round, 0.9);
        Assert.False(round.IsOverdue);
        Pass(round, 0.1);

        Assert.True(round.HasEnded);
    }

    bool IRoundHost.Reaches(NodeName node) => !_away.Contains(node);

    bool IRoundReplica.HasAll(DotSet clock) => _own.Dominates(clock);

    void IRoundReplica.Pull(NodeName peer) => _pulled.Add(peer);

    private static DotSet ClockOf(NodeName node) => DotSet.Of(new ReplicaId(node, 2), 1, 1);

    private Round Begin(RoundTerms terms)
    {
        var round = new Round(this, [A, B, C], terms, _asked.Add);
        round.Continue();
        return round;
    }

    private void Pass(Round round, double seconds)
    {
        _now += TimeSpan.FromSeconds(seconds);
        round.Continue();
    }
}
