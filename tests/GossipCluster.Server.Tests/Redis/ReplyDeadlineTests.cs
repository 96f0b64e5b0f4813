using GossipCluster.Node.Redis;
using GossipCluster.Node.Tests.Http;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Redis;

public sealed class ReplyDeadlineTests
{
    private static readonly TimeSpan TimeoutOfClients = TimeSpan.FromSeconds(5);

    [Fact]
    public void A_pipeline_of_any_length_fails_before_clients_repeat_it()
    {
        var (clock, random) = (new FakeTimeProvider(), new Random(1));
        var (deadline, sentAt) = (new ReplyDeadline(MemoryNode.Options.TimeoutDefault, clock), clock.GetTimestamp());

        for (var batch = 0; batch < 100; batch++)
        {
            var (startedAt, timeout) = (clock.GetTimestamp(), deadline.Left);
            if (timeout > TimeSpan.Zero && (batch == 0 || random.Next(2) == 0)) clock.Advance(timeout);
            deadline.Note(startedAt, timeout, hasFailed: true);
        }

        Assert.InRange(clock.GetElapsedTime(sentAt), TimeoutOfClients / 2, TimeoutOfClients * 0.9);
    }

    [Theory]
    [InlineData(3900, false)]
    [InlineData(10, true)]
    public void A_slow_success_or_a_quick_failure_takes_no_time_from_later_commands(int milliseconds, bool hasFailed)
    {
        var clock = new FakeTimeProvider();
        var deadline = new ReplyDeadline(MemoryNode.Options.TimeoutDefault, clock);
        var (startedAt, timeout) = (clock.GetTimestamp(), deadline.Left);

        clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
        deadline.Note(startedAt, timeout, hasFailed);
        clock.Advance(TimeoutOfClients);

        Assert.Equal(timeout, deadline.Left);
    }
}
