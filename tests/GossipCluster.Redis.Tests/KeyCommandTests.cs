using System.Text;
using System.Text.RegularExpressions;
using CsCheck;
using GossipCluster.Redis;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

/// <summary>What commands do on a replica. <c>RedisOracleTests</c> of the node compare their replies with those of Redis.</summary>
public sealed class KeyCommandTests
{
    private static readonly string[] Words = ["a", "b", "", "0", "1", "2", "-1", "1.5", "inf", "-inf", "(1", "[a", "-", "+", "9223372036854775807", "-9223372036854775808", "1e308", "PX", "XX", "GET", "INCR", "LIMIT", "WITHSCORES", "MATCH"];

    private static readonly KeyCommand[] Commands =
    [
        // A version and a size depend on dots, and a failed check ends its request. So they differ by design when commands run one by one.
        .. KeyCommand.All.Values.Where(one => one.Name is not (ReplyRoom.Name or KeyVersion.Read or KeyVersion.Check or SizeCommand.Name))
            .OrderBy(one => one.Name, StringComparer.Ordinal),
    ];

    private static readonly Gen<string> AnyCommand = Gen.OneOf(Commands).SelectMany(command =>
        Gen.OneOf(Words).Array[Math.Abs(command.Arity) - 2, Math.Abs(command.Arity) + (command.Arity < 0 ? 1 : -2)].Select(args => string.Join(' ', [command.Name, .. args])));

    public static TheoryData<string, string, string> Collections => new()
    {
        { "SADD {0}", "SREM {0}", "SCARD; SMEMBERS" },
        { "HSET {0} v", "HDEL {0}", "HLEN; HGETALL" },
        { "ZINCRBY 1 {0}", "ZREM {0}", "ZCARD; ZRANGE 0 -1 WITHSCORES" },
        { "RPUSH {0}", "LREM 1 {0}", "LLEN; LRANGE 0 -1" },
    };

    [Theory]
    [InlineData("SET 1; INCR; GET; TYPE; APPEND 0; DECRBY 5; DEL; EXISTS", "OK; 2; 2; string; 2; 15; 1; 0")]
    [InlineData("SADD a; GET; SET v; TYPE; SET w NX; GET", "1; WRONGTYPE; OK; string; nil; v")]
    [InlineData("SET a IFEQ a; SET a IFNE a; SET b IFNE a; SET b IFEQ x GET; SET b IFEQ a PX 9; GET; PTTL", "nil; OK; nil; a; OK; b; 9")]
    [InlineData("INCR; DELIFEQ 2; DELEX IFNE 1; DELIFEQ 1; DELEX IFNE 1; SETNX a; DELEX IFEQ a", "1; 0; 0; 1; 0; 1; 1")]
    [InlineData("SET a; DIGEST; DELEX IFDNE e6c632b61e964e1f; SET b IFDEQ E6C632B61E964E1F", "OK; e6c632b61e964e1f; 0; OK")]
    [InlineData("SET a; SET b IFDEQ 1; SET b NX XX; SET b XX IFEQ a; DELEX IFEQ; DELEX IS a; GET", "OK; ERR; ERR; ERR; ERR; ERR; a")]
    [InlineData("SADD a; SET b IFNE a; DELIFEQ a; DELEX", "1; WRONGTYPE; WRONGTYPE; 1")]
    [InlineData("HSET f 1; HINCRBY f 2; HDEL f; EXISTS; RPUSH a b; LPOP; LPOP; TYPE", "1; 3; 1; 0; 2; a; b; none")]
    [InlineData("ZADD 2 a 1 b; ZINCRBY 2 b; ZRANGE 0 -1 WITHSCORES; ZREVRANK a; ZPOPMIN", "2; 3; [a 2 b 3]; 1; [a 2]")]
    [InlineData("SET v EX 10; TTL; SET w KEEPTTL; TTL; SET x; TTL; EXPIRE 0; EXISTS", "OK; 10; OK; 10; OK; -1; 1; 0")]
    [InlineData("INCRBYFLOAT -0.1; INCRBYFLOAT -0.2; INCRBYFLOAT 0.3", "-0.1; -0.3; 0")]
    public void Commands_do_what_Redis_does(string commands, string replies) => Assert.Equal(replies, New(0).Run(commands));

    [Fact]
    public void A_key_begins_again_after_it_has_expired()
    {
        var replica = New(0);
        replica.Run("INCRBY 5; PEXPIRE 100");

        Assert.Equal("6; 1", replica.Run("INCR; PTTL", at: 99));
        Assert.Equal("nil; 1; -1", replica.Run("GET; INCR; TTL", at: 100));
    }

    [Fact]
    public void A_fallback_takes_blind_writes_but_neither_removes_nor_reports_a_missing_key() =>
        Assert.Equal("TRYAGAIN; 1; TRYAGAIN; TRYAGAIN", New(0).Run("SCARD; SADD a; SREM a; DEL", isPrimary: false));

    [Slow]
    [Fact]
    public void A_transaction_that_cannot_run_as_a_whole_changes_nothing()
    {
        var replica = New(0);

        Assert.Equal("NeedsState", replica.Run("MULTI; RPUSH a; RPUSH b; DEL; RPUSH c", isPrimary: false));
        Assert.Equal("TooLarge", replica.Run("MULTI" + string.Concat(Enumerable.Repeat("; SETRANGE 4000000 x", 10))));

        Assert.Equal("1; 2", replica.Run("MULTI; INCR; INCR"));
        Assert.Equal("{value_counter=2}", replica.Value(RedisKey.Key));
    }

    [Theory]
    [InlineData("SET v", "SETRANGE 2000000 x", "2000001")]
    [InlineData("HSET f {0}", "HRANDFIELD -100000 WITHVALUES", "ERR")]
    public void A_pipeline_ends_after_a_command_that_was_much_work(string before, string command, string reply)
    {
        var replica = New(0);
        replica.Run(before.Replace("{0}", new string('x', 1000), StringComparison.Ordinal));

        Assert.Equal(reply, replica.Run($"{command}; {command}"));
    }

    [Slow]
    [Fact(DisplayName = "Any commands have the same effect and replies together as one by one, on every replica, and none throws")]
    public void A_pipeline_equals_its_commands() => Property.ForAll(
        AnyCommand.Array[1, 12].Array[1, 4],
        pipelines =>
        {
            var (together, alone, peer) = (New(0), New(0), New(1));
            foreach (var (at, commands) in pipelines.Index())
            {
                // Each run of commands begins with the same random number.
                var same = Array.FindAll(commands, command => !command.Contains("RAND", StringComparison.Ordinal) && !command.StartsWith("SPOP", StringComparison.Ordinal));
                New(2).Run(string.Join("; ", commands));
                string[] all = [.. same, "TYPE", "PTTL", "GET", "HGETALL", "SMEMBERS", "LRANGE 0 -1", "ZRANGE 0 -1 WITHSCORES"];

                Assert.Equal(string.Join("; ", all.Select(command => alone.Run(command, at))), together.Run(string.Join("; ", all), at));
                var reads = string.Join("; ", commands.Where(one => KeyCommand.All[one.Split(' ')[0]].Use == KeyUse.Read).Append("TTL"));
                Assert.Equal(together.Run(reads, at), together.RunReads(reads, at));
                Sync(peer, together);
                AssertSame(together, peer);
            }
        },
        times: 3000,
        print: pipelines => string.Join('\n', pipelines.Select(commands => string.Join("; ", commands))));

    [Slow]
    [Theory(DisplayName = "The index of a large collection follows own writes, those of peers, deletes and expiry")]
    [MemberData(nameof(Collections))]
    public void A_kept_index_equals_a_new_one(string add, string remove, string read)
    {
        var random = new Random(1);
        var (kept, peer) = (New(0), New(1));
        string Some(string command, int count) => string.Join("; ", Enumerable.Range(0, count).Select(_ => command.Replace("{0}", $"member-{random.Next(300)}", StringComparison.Ordinal)));
        for (var at = 0; at < 400; at++)
        {
            var commands = random.Next(40) switch { 0 => "DEL", < 4 => $"PEXPIRE {random.Next(1, 30)}", 4 => "PERSIST", < 20 => Some(remove, 10), _ => Some(add, 40) };
            (random.Next(2) == 0 ? kept : peer).Run(commands, at);
            if (random.Next(3) == 0) Sync(kept, peer);
            if (random.Next(3) == 0) Sync(peer, kept);

            var fresh = New(2);
            Feed(fresh, Everything(kept, transfer: 1));
            var durable = fresh.Run(read, at);
            Assert.Equal(durable, kept.RunReads(read, at));
            Assert.Equal(durable, kept.Run(read, at));

            var pending = $"{Some(random.Next(2) == 0 ? add : remove, 2)}; {read}";
            var staged = kept.Stage(pending, at);
            Assert.Equal(durable, kept.RunReads(read, at));
            kept.CommitAll();
            Assert.EndsWith(kept.RunReads(read, at), staged, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_pattern_matches_like_a_regular_expression() => Property.ForAll(
        Gen.Select(Gen.OneOf("a", "b", "*", "?", "[ab]", "[^a]", "[a-c]", "\\*").Array[0, 5], Gen.OneOf("a", "b", "c", "*").Array[0, 6]),
        (parts, letters) =>
        {
            var (text, expression) = (string.Concat(letters), string.Concat(parts.Select(part => part switch { "*" => ".*", "?" => ".", _ => part })));
            Assert.Equal(Regex.IsMatch(text, $"^{expression}$", RegexOptions.None, TimeSpan.FromMinutes(1)), new Glob(Encoding.UTF8.GetBytes(string.Concat(parts))).Matches(Encoding.UTF8.GetBytes(text)));
        },
        times: 3000);

    [Fact]
    public void Any_name_can_be_stored_as_text() => Property.ForAll(
        Gen.Select(Gen.OneOf("", "base64:"), Gen.Byte.Array[0, 4], (start, rest) => (byte[])[.. Encoding.UTF8.GetBytes(start), .. rest]),
        name =>
        {
            var stored = RedisText.ToStored(name);
            Assert.True(!stored.IsEmpty && System.Text.Unicode.Utf8.IsValid(stored.Span));
            Assert.Equal(name, RedisText.FromStored(stored).ToArray());
        },
        times: 1000);
}
