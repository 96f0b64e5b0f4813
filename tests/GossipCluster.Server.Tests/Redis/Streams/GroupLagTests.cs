using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Streams;

/// <summary>The law: the lag of a group is the number of entries that it can still read.</summary>
[Collection(RedisNodeTests.Name)]
public sealed partial class GroupLagTests(RedisNode node)
{
    private const int Steps = 300;

    [GeneratedRegex(@"(?<=last-delivered-id )(?<last>\d+)-0 entries-read \S+ lag (?<lag>[^ \]]+)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Position { get; }

    [Fact]
    public async Task The_lag_is_exact_after_any_trims_deletes_and_moves_of_the_group()
    {
        using var client = await node.EmptyAtomicAsync();
        await client.RunAsync("XGROUP CREATE s g 0 MKSTREAM");
        var random = new Random(1);
        var added = 0;
        for (var step = 0; step < Steps; step++)
        {
            var recent = Math.Max(0, added - random.Next(8));
            var command = random.Next(10) switch
            {
                0 => $"XTRIM s MAXLEN {random.Next(5)}",
                1 => $"XDEL s {recent}",
                2 => $"XGROUP SETID s g {recent} ENTRIESREAD {random.Next(9)}",
                3 or 4 => $"XREADGROUP GROUP g ann COUNT {random.Next(1, 3)} STREAMS s >",
                _ => $"XADD s {++added} a b",
            };
            await client.RunAsync(command);

            var positions = Position.Matches(await client.RunAsync("XINFO GROUPS s; XINFO STREAM s FULL"));
            var unread = await client.RunAsync($"XRANGE s ({positions[0].Groups["last"]}-0 +");
            var count = $":{unread.AsSpan().Count("a b")}";
            Assert.Equal([count, count], positions.Select(position => position.Groups["lag"].Value));
        }
    }
}
