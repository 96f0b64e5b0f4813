using GossipCluster.Actors.Profiling;
using GossipCluster.Core.Data.Items;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Node.Tests;

public sealed class SlowRequestLoggerTests : ILogger
{
    private readonly List<string> _lines = [];

    [Fact]
    public void The_log_names_the_key_of_a_culprit_as_text_and_only_the_bucket_of_a_victim()
    {
        var logger = new SlowRequestLogger("n1", this);
        var victim = new SlowRequest(Key.Of("sets", "b", "session"), "write", new RequestTimes(Peers: 1500)) { ClientAddress = "client" };

        logger.Note(victim with { Times = new RequestTimes(Disk: 999) });
        logger.Note(victim);
        logger.Note(victim);
        logger.Note(victim with { Key = Key.Of("sets", "b", "huge\n"), Times = new RequestTimes(Run: 1400, Peers: 1500), IsSliced = true });

        Assert.Equal(
            [
                "Slow request: write sets/b from client took 1500 ms (peers 1500 ms). To see others: gossip top",
                @"Slow request: write sets/b/huge\u000a from client took 2900 ms (peers 1500 ms, run 1400 ms). To see others: gossip top",
            ],
            _lines);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Add(formatter(state, exception));
}
