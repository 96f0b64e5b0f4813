namespace GossipCluster.Node.Tests.Redis;

[Collection(RedisNodeTests.Name)]
public sealed class RandomKeyTests(RedisNode node)
{
    [Theory]
    [InlineData(Twins.Plain)]
    [InlineData(Twins.Atomic)]
    public async Task It_finds_each_key_of_its_database_and_no_other(int database)
    {
        using var client = await node.EmptyAsync();
        await client.RunAsync($"SELECT {database + 1}; SET other 1; SELECT {database}; INCR gone; DEL gone");
        Assert.Equal("$-1", await client.RunAsync("RANDOMKEY"));

        await client.RunAsync("SETBIT \u00ff 1 1");
        Assert.Equal(["\u00ff"], await DrawAsync(20));

        await client.RunAsync("SADD a 1; SET b 1 EX 1000");
        Assert.Equal(["a", "b", "\u00ff"], await DrawAsync(100));

        async Task<IEnumerable<string>> DrawAsync(int count)
        {
            var replies = await client.RunAsync(string.Join("; ", Enumerable.Repeat("RANDOMKEY", count)));
            return replies.Split("; ").Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
        }
    }

    [Fact]
    public async Task In_an_atomic_transaction_it_sees_the_earlier_commands()
    {
        using var client = await node.EmptyAtomicAsync();

        var replies = await client.RunAsync("MULTI; SETRANGE a 300000 x; RANDOMKEY; RENAME a b; RANDOMKEY; DEL b; RANDOMKEY; EXEC");

        Assert.EndsWith("*[:300001 a +OK b :1 $-1]", replies, StringComparison.Ordinal);
    }
}
