using GossipCluster.Actors.Links;

namespace GossipCluster.Actors.Tests.Links;

public sealed class DirectConnectionsTests
{
    private readonly DirectConnections _all = new(transport: null, resetAfter: At(3));

    [Fact]
    public void Frames_stay_on_the_first_connection_and_the_end_of_one_closes_all()
    {
        var (first, second) = (Open("a"), Open("a"));
        Assert.Same(first, _all.To("a"));

        Assert.True(_all.Remove(second));
        var next = Open("a");

        Assert.True(first.IsClosed);
        Assert.False(_all.Remove(first));
        Assert.Same(next, _all.To("a"));
    }

    [Fact]
    public void An_attempt_that_the_peer_has_given_up_does_not_close_the_working_connection()
    {
        var (working, late) = (Open("a"), Open("a"));

        Assert.False(_all.Remove(late, wasUnused: true));

        Assert.False(working.IsClosed);
        Assert.True(_all.Remove(working, wasUnused: true));
    }

    [Fact]
    public void Only_connections_to_unreachable_addresses_are_reset()
    {
        var (good, silent) = (Open("a"), Open("b"));
        HashSet<string?> reachable = ["a"];

        Assert.Empty(_all.CloseSilent(reachable, At(1)));
        Assert.Equal(["b"], _all.CloseSilent(reachable, At(4)));
        Assert.Equal((false, true), (good.IsClosed, silent.IsClosed));
    }

    [Fact]
    public void A_peer_cannot_open_any_number_of_connections() => Assert.Equal(8, Enumerable.Range(0, 100).Count(_ => !Open("a").IsClosed));

    [Fact]
    public void Both_sides_notice_that_Akka_Remote_fails_in_one_direction_and_that_it_works_again()
    {
        var (a, b) = (new RemoteProbe(At(2)), new RemoteProbe(At(2)));
        for (var second = 0.0; second < 30; second += 0.25)
        {
            if (a.Next(At(second)) is [var toB] && second is < 10 or >= 20) b.Receive(toB, At(second));
            if (b.Next(At(second)) is [var toA]) a.Receive(toA, At(second));
            if (second is (> 1 and < 10) or > 21) Assert.True(a.Works(At(second)) && b.Works(At(second)));
            if (second is > 14 and < 20) Assert.False(a.Works(At(second)) || b.Works(At(second)));
        }
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private Connection Open(string address)
    {
        var connection = new Connection(address);
        _all.Add(connection, TimeSpan.Zero);
        return connection;
    }

    private sealed class Connection(string address) : IFrameConnection
    {
        public string Address => address;

        public bool IsClosed { get; private set; }

        public void Send(ReadOnlySpan<byte> frame) => throw new NotSupportedException();

        public void Close() => IsClosed = true;
    }
}
