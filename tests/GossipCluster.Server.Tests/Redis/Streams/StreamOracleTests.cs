using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Streams;

/// <summary>Sends the same commands of streams and consumer groups to Redis and to a node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed partial class StreamOracleTests(RedisNode node)
{
    private const string Start = "DEL s t; XADD s 1 a 1; XADD s 2 a 2; XADD s 3 a 3; XADD s 4 a 4; XGROUP CREATE s g 0";
    private const string State = "XINFO STREAM s FULL COUNT 0; XINFO STREAM t FULL COUNT 0";

    // A word in lower case stands for one of its values. With a star, there are up to three.
    private static readonly string[] Patterns =
    [
        "XADD key 5-* F V", "XADD key id F V", "XADD key trim* 5-* F V", "XTRIM key trim trim*", "XDEL key id id*",
        "XSETID key id counts*", "XRANGE key from to count*", "XREVRANGE key to from count*", "XREAD read* STREAMS key key id at",
        "XGROUP CREATE key group at create*", "XGROUP CREATE key group 0 MKSTREAM", "XGROUP SETID key group at",
        "XGROUP SETID key group from ENTRIESREAD int", "XGROUP CREATECONSUMER key group name", "XGROUP DELCONSUMER key group name",
        "XREADGROUP GROUP group name COUNT 1 STREAMS key >", "XREADGROUP GROUP group name COUNT 2 STREAMS key >",
        "XREADGROUP GROUP group name read* STREAMS key at", "XREADGROUP read* GROUP group name STREAMS key key > at",
        "XREADGROUP GROUP group name STREAMS key 0", "XACK key group id id*", "XPENDING key group", "XPENDING key group from to int",
        "XPENDING key group - + 9 name", "XPENDING key group IDLE idle from to 2 name*", "XCLAIM key group name idle id id* claim*",
        "XCLAIM key group name 0 id id FORCE claim*", "XAUTOCLAIM key group name idle from auto*", "XINFO STREAM key",
        "XINFO STREAM key FULL count*", "XINFO GROUPS key", "XINFO CONSUMERS key group", "XSETID key 5-9 counts*", "rare",
    ];

    private static readonly Dictionary<string, string> Values = new(StringComparer.Ordinal)
    {
        ["key"] = "s|s|s|s|t",
        ["group"] = "g|g|g|g|g|Ga|",
        ["name"] = "ann|ann|b|an|Zoe|",
        ["id"] = "0|1|1|2|2-0|3|3|4|4-1|5-0|5-1|5-2",
        ["at"] = "id|0|$|>",
        ["from"] = "-|-|id|(2|+",
        ["to"] = "+|+|id|(4-0",
        ["int"] = "0|1|2|3|9|-1",
        ["idle"] = "0|0|-1|5000000",
        ["count"] = "COUNT int",
        ["trim"] = "MAXLEN int|MAXLEN = 3|MINID id|MAXLEN ~ 9 LIMIT int|NOMKSTREAM|LIMIT int",
        ["counts"] = "ENTRIESADDED int|ENTRIESADDED 20|MAXDELETEDID id",
        ["create"] = "MKSTREAM|ENTRIESREAD int",
        ["read"] = "count|count|NOACK|GROUP group name",
        ["claim"] = "JUSTID|FORCE|IDLE 9000000|IDLE -5|TIME 7|TIME 99999999999999|RETRYCOUNT int|LASTID id",
        ["auto"] = "count|JUSTID",
        ["rare"] = "XGROUP DESTROY key group|COPY s t REPLACE|COPY s t REPLACE|RENAME t s|SET t 1|DEL t|PEXPIREAT t 1|EXPIRE key 9000",
        ["junk"] = "x||-|+|(|1-|1-x|-2|1.5|99999999999999999999|COUNT|STREAMS|IDLE|18446744073709551615-18446744073709551615",
    };

    // Times of day, the idle time of a consumer, and that in a row of XPENDING.
    [GeneratedRegex(@":1\d{12}\b|(?<=idle ):\d+|(?<=\[\d+-\d+ [^ :]* ):\d+(?= :)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Times { get; }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Random_commands_get_the_replies_of_Redis(int protocol)
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, Twins.Atomic, protocol);
        var random = new Random(protocol);
        for (var round = 0; round < (LongTests.AreOn ? 150 : 20); round++)
        {
            var commands = random.GetItems(Patterns, 40).Select(pattern => Vary(Fill(pattern, random), random));
            var pipeline = $"{Start}; {string.Join("; ", commands)}; {State}";
            var (expected, actual) = await twins.RunAsync(pipeline);

            List<string> history = [];
            foreach (var (command, wanted, found) in pipeline.Split("; ").Zip(RepliesIn(expected), RepliesIn(actual)))
            {
                history.Add($"{command} -> {wanted}");
                if (wanted != found) Assert.Fail($"{string.Join('\n', history)}\nbut the node replies {found}");
            }
        }
    }

    [Fact]
    public async Task A_blocked_consumer_wakes_for_the_same_events_as_in_Redis()
    {
        string[] events =
        [
            "XADD t 9 a b", "MULTI; XADD s 9 a b; XADD s 10 a b; EXEC", "DEL s", "SET t 1", "RENAME s u", "PEXPIRE s 1", "FLUSHDB",
            "XGROUP DESTROY t g", "XGROUP CREATE s h 0; XADD s 9 a b", "XGROUP DELCONSUMER s g ann; XADD s 9 a b",
        ];
        using var server = await Twins.StartRedisAsync();
        using var consumers = await Twins.ConnectAsync(server, node, Twins.Atomic);
        using var others = await Twins.ConnectAsync(server, node, Twins.Atomic);
        foreach (var commands in events)
        {
            await others.CompareAsync("FLUSHDB; XGROUP CREATE s g $ MKSTREAM; XGROUP CREATE t g $ MKSTREAM");
            var read = consumers.CompareAsync("XREADGROUP GROUP g ann BLOCK 0 STREAMS s t > >");
            foreach (var other in others.Both)
                await Eventually.EqualAsync("1", _ => RedisNode.InfoAsync(other, "blocked_clients"), other.Patience, Cancel);

            await others.CompareAsync(commands);
            await read;
            await others.CompareAsync("XPENDING s g; XPENDING t g");
        }
    }

    [Fact]
    public async Task Long_pending_lists_are_paged_copied_renamed_and_deleted_as_in_Redis()
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, Twins.Atomic);
        await twins.CompareAsync(string.Join("; ", Enumerable.Range(1, 3000).Select(id => $"XADD s {id} a b")));
        await twins.CompareAsync("XGROUP CREATE s g 0; XREADGROUP GROUP g ann COUNT 700 STREAMS s >; XREADGROUP GROUP g bob STREAMS s >");

        await twins.CompareAsync("XAUTOCLAIM s g eve 5000000 0 COUNT 30; XTRIM s MINID 50; XAUTOCLAIM s g eve 0 0; XPENDING s g");
        await twins.CompareAsync("RENAME s t; XPENDING t none; XREADGROUP GROUP g bob STREAMS t 2000; COPY t s; XINFO GROUPS s");
        await twins.CompareAsync("XGROUP DELCONSUMER t g bob; XPENDING t g; XPENDING s g; XGROUP DESTROY s g; XGROUP CREATE s g $");
        await twins.CompareAsync("XPENDING s g; SADD set a; SUNIONSTORE t set; SPOP t; XADD t 1 a b; XINFO STREAM t");
    }

    private static string[] RepliesIn(string replies) => Times.Replace(replies, ":time").Split("; ");

    private static string Fill(string pattern, Random random) => string.Join(' ', pattern.Split(' ').SelectMany(word =>
        Values.GetValueOrDefault(word.TrimEnd('*')) is { } values
            ? random.GetItems(values.Split('|'), word.EndsWith('*') ? random.Next(4) : 1).Select(value => Fill(value, random))
            : [word]));

    /// <summary>Sometimes spoils a command, or puts it into a transaction or a script.</summary>
    private static string Vary(string command, Random random)
    {
        var words = command.Split(' ');
        var place = random.Next(2, words.Length + 1);
        return (command[0] == 'X' ? random.Next(20) : -1) switch
        {
            0 => string.Join(' ', [.. words[..place], .. words.Skip(place + 1)]),
            1 => string.Join(' ', [.. words[..place], Fill("junk", random), .. words.Skip(place + random.Next(2))]),
            2 or 3 => $"WATCH s t; {command}; MULTI; EXEC",
            4 => $"MULTI; {command}; XINFO GROUPS s; EXEC",
            5 => $"EVAL return(redis.pcall(unpack(ARGV))) 0 {command}",
            _ => command,
        };
    }
}
