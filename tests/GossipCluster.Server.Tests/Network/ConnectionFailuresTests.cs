using GossipCluster.Node.Network;
using GossipCluster.Node.Settings;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Network;

public sealed class ConnectionFailuresTests : ILogger
{
    private static readonly HostPort Peer = new("n2", 1);
    private readonly FakeTimeProvider _clock = new();
    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData(5, new int[0])]
    [InlineData(30, new[] { 11, 11, 11, 11, 11 })]
    [InlineData(300, new[] { 11, 71, 191 })]
    public void Only_lasting_failures_are_reported_with_their_cause_and_ever_more_rarely(int connectsAfter, int[] attempts)
    {
        var failures = new ConnectionFailures(this, _clock);

        for (var second = 1; second <= 300; second++)
        {
            failures.Failed(Peer, new IOException("See inside.", new TimeoutException("no route.")));
            if (second % connectsAfter == 0) failures.Connected(Peer);
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        var expected = attempts.Select(count => $"Cannot connect to n2:1 after {count} attempts: no route. This node keeps trying");
        Assert.Equal(expected, _warnings);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _warnings.Add(formatter(state, exception));
}
