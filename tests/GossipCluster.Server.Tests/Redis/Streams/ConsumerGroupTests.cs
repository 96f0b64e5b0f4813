using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Streams;

/// <summary>The waits and limits of consumer groups on one node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ConsumerGroupTests(RedisNode node)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_entry_wakes_one_consumer_of_each_group_and_none_that_has_left()
    {
        using var producer = await node.EmptyAtomicAsync();
        using var leaver = await node.EmptyAtomicAsync();
        using var first = await node.EmptyAtomicAsync();
        using var second = await node.EmptyAtomicAsync();
        using var other = await node.EmptyAtomicAsync();
        Assert.Equal("+OK; +OK", await producer.RunAsync("XGROUP CREATE s g $ MKSTREAM; XGROUP CREATE s h $"));

        // The counts fix the order of the consumers, so they must not include a client of an earlier test.
        await WaitForBlockedAsync(0);
        await leaver.SendAsync("XREADGROUP GROUP g leaver BLOCK 0 STREAMS s >\r\n");
        await WaitForBlockedAsync(1);
        var ofFirst = first.RunAsync("XREADGROUP GROUP g first BLOCK 0 STREAMS s >");
        await WaitForBlockedAsync(2);
        var ofSecond = second.RunAsync("XREADGROUP GROUP g second BLOCK 0 STREAMS s >");
        var ofOther = other.RunAsync("XREADGROUP GROUP h other BLOCK 0 STREAMS s >");
        await WaitForBlockedAsync(4);
        leaver.Dispose();
        await WaitForBlockedAsync(3);

        Assert.Equal("1-0", await producer.RunAsync("XADD s 1 a b"));
        Assert.Same(ofFirst, await Task.WhenAny(ofFirst, ofSecond));
        Assert.Equal(["*[*[s *[*[1-0 *[a b]]]]]", "*[*[s *[*[1-0 *[a b]]]]]"], await Task.WhenAll(ofFirst, ofOther));

        Assert.Equal("2-0", await producer.RunAsync("XADD s 2 a b"));
        Assert.Equal("*[*[s *[*[2-0 *[a b]]]]]", await ofSecond);
        Assert.Equal("*[:2 1-0 2-0 *[*[first 1] *[second 1]]]", await producer.RunAsync("XPENDING s g"));
        Assert.Equal("*-1", await first.RunAsync("XREADGROUP GROUP g first BLOCK 1 STREAMS s >"));

        Task WaitForBlockedAsync(int count) =>
            Eventually.EqualAsync($"{count}", _ => RedisNode.InfoAsync(producer, "blocked_clients"), producer.Patience, Cancel);
    }

    [Fact]
    public async Task A_burst_of_entries_serves_as_many_consumers_and_the_others_go_on_waiting()
    {
        using var producer = await node.EmptyAtomicAsync();
        await producer.RunAsync("XGROUP CREATE s g $ MKSTREAM");
        var reads = Task.WhenAll(Enumerable.Range(1, 8).Select(ReadAsync));
        await Eventually.EqualAsync("8", _ => RedisNode.InfoAsync(producer, "blocked_clients"), producer.Patience, Cancel);

        await producer.RunAsync($"MULTI; {Add(1, 5)}; EXEC");
        await Eventually.EqualAsync("3", _ => RedisNode.InfoAsync(producer, "blocked_clients"), producer.Patience, Cancel);
        await producer.RunAsync(Add(6, 3));

        Assert.Equal(Enumerable.Range(1, 8).Select(id => $"+OK; *[*[s *[*[{id}-0 *[a b]]]]]"), (await reads).Order(StringComparer.Ordinal));

        static string Add(int first, int count) => string.Join("; ", Enumerable.Range(first, count).Select(id => $"XADD s {id} a b"));

        async Task<string> ReadAsync(int name)
        {
            using var consumer = await RedisClient.ConnectAsync(node.Port);
            return await consumer.RunAsync($"SELECT 16; XREADGROUP GROUP g {name} COUNT 1 BLOCK 0 STREAMS s >");
        }
    }

    [Theory]
    [InlineData("XGROUP CREATE t NAME 0 MKSTREAM")]
    [InlineData("XGROUP CREATECONSUMER s g NAME")]
    [InlineData("XREADGROUP GROUP g NAME BLOCK 0 STREAMS s >")]
    [InlineData("XCLAIM s g NAME 0 1 FORCE")]
    public async Task A_long_name_is_refused_and_changes_nothing(string command)
    {
        using var client = await node.EmptyAtomicAsync();
        await client.RunAsync("XADD s 1 a b; XGROUP CREATE s g $");

        var reply = await client.RunAsync(command.Replace("NAME", new string('n', 1025), StringComparison.Ordinal));

        Assert.EndsWith("has 1025 bytes; at most 1024 are allowed.", reply, StringComparison.Ordinal);
        Assert.Equal(":0; *[]", await client.RunAsync("EXISTS t; XINFO CONSUMERS s g"));
    }

    [Fact]
    public async Task A_large_read_or_claim_leaves_the_rest_for_the_next_call()
    {
        using var client = await node.EmptyAtomicAsync();
        for (var id = 1; id <= 7; id++) await client.RunAsync($"XADD s {id} a {new string('x', 3 << 20)}");

        await client.RunAsync("XGROUP CREATE s g 0; XREADGROUP GROUP g ann STREAMS s >; XREADGROUP GROUP g bob STREAMS s >");

        Assert.StartsWith("-ERR XCLAIM reads or", await client.RunAsync("XCLAIM s g eve 0 1 2 3 4 5 6 7"), StringComparison.Ordinal);
        Assert.Equal("*[:7 1-0 7-0 *[*[ann 6] *[bob 1]]]", await client.RunAsync("XPENDING s g"));
        Assert.StartsWith("*[7-0 ", await client.RunAsync("XAUTOCLAIM s g eve 0 0; DEL s"), StringComparison.Ordinal);
    }
}
