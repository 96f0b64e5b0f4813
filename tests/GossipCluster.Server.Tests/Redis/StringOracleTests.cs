using GossipCluster.Core.Shards.Requests;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;
using GossipCluster.Redis;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Random commands on strings and their bits give the replies of Redis, also with repeated, missing and wrong arguments.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class StringOracleTests(RedisNode node)
{
    // Words in lower case stand for one of their choices.
    private static readonly Dictionary<string, string> Choices = new(StringComparer.Ordinal)
    {
        ["onekey"] = "bits|bits|bits|string|string",
        ["bits"] = "SETBIT key offset bit|SETBIT key offset 1|GETBIT key offset|BITCOUNT key|BITCOUNT key range|BITPOS key bit"
            + "|BITPOS key bit index|BITPOS key bit range|BITFIELD key steps|BITFIELD key steps steps|BITFIELD_RO key GET type place",
        ["string"] = "SET key text|SET key text option|SET key text option option option|GET key|STRLEN key|GETRANGE key index index"
            + "|APPEND key text|SETRANGE key start text|INCR key|DECRBY key 3|GETSET key text|GETDEL key|GETEX key option"
            + "|GETEX key option option|SETNX key text|TYPE key|PEXPIRETIME key|SADD key m",
        ["plain"] = "BITOP operator key key|BITOP operator key key key key|MGET key key|DEL key|LCS key key|LCS key key lcs lcs",
        ["atomic"] = "plain|plain|plain|COPY key key REPLACE|RENAME key key",
        ["key"] = "k1|k2|k3",
        ["bit"] = "0|1",
        ["offset"] = "0|5|6|7|8|14|15|100|4095|4096|4103|8191|13000",
        ["start"] = "0|1|510|513|1100",
        ["index"] = "0|1|3|9|511|512|1030|4095|4097|9000|-1|-2|-13|-600|-99999|9223372036854775807",
        ["range"] = "index index|index index BYTE|index index BIT|index -1 Bit",
        ["steps"] = "step|step step|OVERFLOW overflow step step",
        ["step"] = "GET type place|SET type place number|INCRBY type place number",
        ["overflow"] = "WRAP|SAT|Fail",
        ["type"] = "u1|i1|u5|i5|u8|i16|u16|u32|i63|u63|i64",
        ["place"] = "offset|4090|#0|#1|#65|#256",
        ["number"] = "0|1|-1|15|-17|255|70000|4611686018427387904|-4611686018427387904|9223372036854775807",
        ["operator"] = "AND|OR|Xor|NOT",
        ["option"] = "NX|XX|GET|KEEPTTL|PERSIST|EXAT 5000000000|EXAT 6000000000|PXAT 5000000000123|EXAT 0|EXAT x|PX -1",
        ["lcs"] = "LEN|IDX|IDX WITHMATCHLEN|MINMATCHLEN 3|MINMATCHLEN -1",
        ["text"] = $"|10|41|letters|letters|\u00ff|{new string('\u00ff', 600)}",
        ["wrong"] = "x||-1|01|+1|1.5|#|#-1|u64|i0|U8|BIT|GET|OVERFLOW|99999999999999999999",
    };

    [Theory]
    [InlineData(Twins.Plain, 2)]
    [InlineData(Twins.Plain, 3)]
    [InlineData(Twins.Atomic, 2)]
    [InlineData(Twins.Atomic, 3)]
    public async Task Random_commands_give_the_same_replies(int database, int protocol)
    {
        using var redis = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(redis, node, database, protocol);
        var random = new Random(database + protocol);
        var several = database == Twins.Atomic ? "atomic" : "plain";

        for (var round = 0; round < (LongTests.AreOn ? 150 : 40); round++)
        {
            var commands = Enumerable.Range(0, 10).Select(_ => Expand(random.Next(5) == 0 ? several : "onekey", random));
            await twins.CompareAsync(string.Join("; ", commands.Select(command => random.Next(4) == 0 ? Spoil(command, random) : command)));

            var words = Expand("onekey", random).Split(' ');
            await twins.CompareAsync($"EVAL return(redis.pcall(unpack(ARGV))) 1 {words[1]} {string.Join(' ', words)}");
            await twins.CompareAsync($"MULTI; {Expand("onekey", random)}; {Expand("onekey", random)}; BITCOUNT k1; EXEC; MGET k1 k2 k3");
        }
    }

    [Fact]
    public async Task A_bitmap_that_accumulates_others_keeps_the_bits_that_are_set_meanwhile()
    {
        using var one = await node.EmptyAsync();
        using var other = await RedisClient.ConnectAsync(node.Port);
        await one.RunAsync("SETBIT today 100 1");

        var merging = one.RunAsync(string.Join("; ", Enumerable.Repeat("BITOP OR total total today", 50)));
        for (var bit = 0; bit < 50; bit++) await other.RunAsync($"SETBIT total {bit} 1");
        await merging;

        Assert.Equal(":51", await one.RunAsync("BITCOUNT total"));
    }

    [Fact]
    public async Task A_renamed_bitmap_stays_sparse()
    {
        using var client = await node.EmptyAtomicAsync();

        var replies = await client.RunAsync("SETBIT a 33554431 1; RENAME a b; BITCOUNT b; MEMORY USAGE b");

        Assert.Matches(@"^:0; \+OK; :1; :\d{3,4}$", replies);
    }

    [Fact]
    public async Task Only_an_atomic_database_runs_LCS_in_a_transaction()
    {
        const string Commands = "MSET a cart b chart; MULTI; LCS a b; EXEC";
        using var client = await node.EmptyAsync();

        Assert.Matches("; -ERR LCS is refused in a transaction.*; -EXECABORT ", await client.RunAsync(Commands));
        Assert.EndsWith("; *[cart]", await client.RunAsync($"SELECT {Twins.Atomic}; {Commands}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_work_of_LCS_counts_towards_the_limit_of_a_script()
    {
        using var client = await node.EmptyAtomicAsync();
        Assert.Equal(":11500; :11500", await client.RunAsync("SETRANGE a 11499 x; LCS a a LEN"));

        var reply = await client.CallAsync("EVAL", "for i = 1, 10 do redis.call('LCS', 'a', 'a', 'LEN') end", "0");

        Assert.EndsWith("Nothing was changed.", reply, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SETBIT 1 1", true)]
    [InlineData("BITFIELD GET u8 0 incrby u8 0 1", true)]
    [InlineData("BITFIELD set u8 0 1", true)]
    [InlineData("BIT.STORE OR 0 a", true)]
    [InlineData("BITFIELD GET u8 0", false)]
    [InlineData("GETBIT 1", false)]
    public void Only_writes_of_bits_decide(string command, bool decides)
    {
        var words = command.Split(' ');

        var call = new KeyCall(words[0], RedisText.WordOf("k"), [.. words[1..].Select(RedisText.WordOf)]);

        Assert.Equal(decides ? Deciding.Always : Deciding.Never, call.Deciding);
    }

    private static string Expand(string word, Random random)
    {
        if (word == "letters") return new string(random.GetItems<char>("PQRS", random.Next(1, 200)));
        if (!Choices.TryGetValue(word, out var choices)) return word;
        return string.Join(' ', random.GetItems(choices.Split('|'), 1)[0].Split(' ').Select(part => Expand(part, random)));
    }

    /// <summary>Removes, replaces or adds an argument after the key.</summary>
    private static string Spoil(string command, Random random)
    {
        var words = command.Split(' ').ToList();
        var place = random.Next(2, words.Count + 1);
        if (place < words.Count && random.Next(3) > 0) words.RemoveAt(place);
        if (random.Next(3) > 0) words.Insert(place, Expand("wrong", random));
        return string.Join(' ', words);
    }
}
