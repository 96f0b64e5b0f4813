using GossipCluster.Actors.Links;

namespace GossipCluster.Actors.Tests.Links;

public sealed class SilentConnectionsTests
{
    private const string Peer = "akka.tcp://x@h:1";
    private readonly SilentConnections _connections = new(TimeSpan.FromSeconds(3));

    [Fact]
    public void The_time_in_which_a_connection_is_being_opened_is_no_silence()
    {
        var second = 0;
        var connections = new SilentConnections(TimeSpan.FromSeconds(3)) { IsOpening = _ => second is >= 1 and <= 15 };
        connections.Made(Peer, TimeSpan.Zero);

        while (second < 60 && !connections.MustReset(Peer, isReachable: false, TimeSpan.FromSeconds(second))) second++;

        Assert.Equal(18, second);
    }

    [Fact]
    public void A_silent_member_is_reset_unless_it_answers_in_time()
    {
        var connections = new SilentConnections(TimeSpan.FromSeconds(3));
        connections.Made("late", TimeSpan.Zero);
        connections.Made("silent", TimeSpan.Zero);
        connections.SetSilentMembers(["late", "silent"]);
        Assert.Empty(connections.Unanswered(TimeSpan.FromSeconds(1)));

        connections.SetSilentMembers(["silent"]);

        Assert.Equal(["silent"], connections.Unanswered(TimeSpan.FromSeconds(4)));
    }

    [Fact]
    public void Connections_to_a_silent_peer_are_reset_once_each_and_the_time_doubles()
    {
        Made(0);
        Assert.Equal(3, ResetAt(from: 0, until: 60));

        // No connection was opened, so there is none to close.
        Assert.Null(ResetAt(from: 4, until: 60));

        Made(60);
        Assert.Equal(66, ResetAt(from: 60, until: 100));
        Made(100);
        Assert.Equal(112, ResetAt(from: 100, until: 200));
    }

    [Fact]
    public void Connections_to_a_reachable_peer_are_never_reset_and_the_time_starts_again()
    {
        Made(0);
        Assert.Equal(3, ResetAt(from: 0, until: 60));
        Made(4);
        Assert.Null(ResetAt(from: 4, until: 6));
        Assert.False(MustReset(7, isReachable: true));
        Assert.False(MustReset(50, isReachable: true));

        Assert.Equal(54, ResetAt(from: 51, until: 100));
    }

    [Fact]
    public void A_peer_that_reconnects_by_itself_gets_the_full_time_again()
    {
        Made(0);
        Assert.Null(ResetAt(from: 0, until: 2));
        Made(2);
        Assert.Equal(5, ResetAt(from: 3, until: 60));
    }

    [Fact]
    public void Without_a_connection_there_is_nothing_to_reset() => Assert.Null(ResetAt(from: 0, until: 60));

    [Fact]
    public void A_connected_address_that_does_not_answer_is_reset()
    {
        _connections.Asked(Peer);
        Assert.Empty(_connections.Unanswered(TimeSpan.FromSeconds(1)));
        Made(1);
        Assert.Empty(_connections.Unanswered(TimeSpan.FromSeconds(1)));
        Assert.Empty(_connections.Unanswered(TimeSpan.FromSeconds(3)));
        Assert.Equal([Peer], _connections.Unanswered(TimeSpan.FromSeconds(4)));
        Assert.Empty(_connections.Unanswered(TimeSpan.FromSeconds(60)));

        Made(60);
        _connections.Answered(Peer);
        Assert.Empty(_connections.Unanswered(TimeSpan.FromSeconds(70)));
    }

    [Fact]
    public void An_address_that_is_reachable_by_link_is_not_reset()
    {
        Made(0);
        _connections.Asked(Peer);
        for (var second = 0; second < 60; second++)
        {
            Assert.False(MustReset(second, isReachable: true));
            Assert.Empty(_connections.Unanswered(TimeSpan.FromSeconds(second)));
        }
    }

    [Fact]
    public void The_time_grows_up_to_a_limit()
    {
        for (var now = 0; now < 1000; now += 100)
        {
            Made(now);
            Assert.InRange(ResetAt(now, now + 99)!.Value - now, 3, 3 * SilentConnections.PatienceMax);
        }
    }

    [Fact]
    public void The_number_of_remembered_addresses_is_bounded()
    {
        Made(0);
        for (var stranger = 0; stranger < SilentConnections.AddressesMax; stranger++) _connections.Made($"akka.tcp://x@stranger:{stranger}", TimeSpan.Zero);

        Assert.Null(ResetAt(from: 0, until: 60));
        Made(60);
        Assert.Equal(63, ResetAt(from: 60, until: 100));
    }

    private void Made(int second) => _connections.Made(Peer, TimeSpan.FromSeconds(second));

    [Fact]
    public void A_node_that_is_slow_itself_waits_longer()
    {
        _connections.Grace = TimeSpan.FromMinutes(1);
        _connections.Made(Peer, TimeSpan.Zero);

        Assert.False(MustReset(0, isReachable: false));
        Assert.False(MustReset(60, isReachable: false));
        Assert.True(MustReset(70, isReachable: false));
    }

    private bool MustReset(int second, bool isReachable) => _connections.MustReset(Peer, isReachable, TimeSpan.FromSeconds(second));

    /// <summary>The first second at which the connections of a silent peer are reset; null for never.</summary>
    private int? ResetAt(int from, int until)
    {
        for (var second = from; second <= until; second++)
        {
            if (MustReset(second, isReachable: false)) return second;
        }

        return null;
    }
}
