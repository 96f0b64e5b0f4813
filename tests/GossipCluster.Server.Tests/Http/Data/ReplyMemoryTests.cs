using GossipCluster.Node.Http.Data;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Http.Data;

public sealed class ReplyMemoryTests
{
    [Fact]
    public async Task A_reply_above_the_limit_is_sent_alone()
    {
        using var memory = new ReplyMemory(1 << 20, new FakeTimeProvider());
        var huge = await memory.ReserveAsync(1L << 40, Timeout.InfiniteTimeSpan, Never);

        Assert.Null(await memory.ReserveAsync(1, TimeSpan.FromMilliseconds(1), Never));
        var next = memory.ReserveAsync(1, Timeout.InfiniteTimeSpan, Never).AsTask();
        huge!.Dispose();

        using var reserved = await next;
        Assert.NotNull(reserved);
    }

    [Fact]
    public async Task A_client_that_does_not_read_is_disconnected_once_another_reply_has_to_wait()
    {
        var (clock, isDisconnected) = (new FakeTimeProvider(), false);
        using var memory = new ReplyMemory(1 << 20, clock);
        using var unread = await memory.ReserveAsync(1 << 19, Timeout.InfiniteTimeSpan, () => isDisconnected = true);
        clock.Advance(TimeSpan.FromSeconds(10));
        using var fitting = await memory.ReserveAsync(1, Timeout.InfiniteTimeSpan, Never);
        Assert.False(isDisconnected);

        await memory.ReserveAsync(1 << 19, TimeSpan.FromSeconds(0.1), Never);

        Assert.True(isDisconnected);
    }

    [Fact]
    public async Task The_time_until_the_node_has_the_reply_does_not_count_against_its_client()
    {
        var clock = new FakeTimeProvider();
        using var memory = new ReplyMemory(1 << 20, clock);
        using var reserved = await memory.ReserveAheadAsync(1 << 19, Timeout.InfiniteTimeSpan, () => { });

        clock.Advance(TimeSpan.FromSeconds(30));
        Assert.False(memory.DisconnectSlow());
        reserved!.BeginSending();
        Assert.False(memory.DisconnectSlow());
        clock.Advance(TimeSpan.FromSeconds(10));

        Assert.True(memory.DisconnectSlow());
    }

    private static void Never() => Assert.Fail("A client that reads was disconnected.");
}
