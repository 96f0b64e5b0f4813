using System.Text;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Redis;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

public sealed class RedisValueTests
{
    private static readonly string[] Commands =
    [
        "SET 7", "SET text", "SET ", "INCRBY 5", "INCRBY 0", "INCRBYFLOAT 0.1", "INCRBYFLOAT 1e14", "INCRBYFLOAT -1e14", "DEL", "DEL",
        "HSET f 1", "HSET g ", "HINCRBY f 2", "HINCRBYFLOAT g 0.25", "HDEL f g", "RPUSH a b", "LPOP 9", "SADD a ", "SREM a ",
        "ZADD 1 a", "ZINCRBY 0.5 b", "ZREM a b", "PFADD a",
    ];

    [Fact]
    public void A_decoded_key_is_what_commands_read_after_any_concurrent_writes()
    {
        var (random, types) = (new Random(1), new HashSet<string>(StringComparer.Ordinal));
        for (var round = 0; round < 300; round++)
        {
            Replica[] replicas = [New(0), New(1)];
            for (var step = 0; step < 8; step++)
            {
                var (replica, other) = random.Next(2) == 0 ? (replicas[0], replicas[1]) : (replicas[1], replicas[0]);
                replica.Run(Commands[random.Next(Commands.Length)], at: step);
                if (random.Next(2) == 0) Sync(replica, other);

                var value = ValueOf(replica);

                var (read, expected) = ReadOf(value);
                Assert.Equal(expected, replica.Run(read, at: step));
                types.Add(value?.Type ?? "none");
            }
        }

        Assert.Equal(["hash", "hyperloglog", "list", "none", "set", "string", "zset"], types.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Large_increments_that_cancel_keep_all_digits()
    {
        var (a, b) = (New(0), New(1));
        a.Run("SET 100000000000000");
        Sync(b, a);
        a.Run("INCRBYFLOAT -100000000000000");
        b.Run("INCRBYFLOAT 0.001");
        Sync(a, b);

        Assert.Equal("0.001", Text(Assert.IsType<RedisValue.Text>(ValueOf(a)).Bytes));
    }

    private static RedisValue? ValueOf(Replica replica) => replica.Read(RedisKey.Key) is DataValue.Map map ? RedisValue.Of(map) : null;

    private static (string Commands, string Replies) ReadOf(RedisValue? value) => value switch
    {
        RedisValue.Text text => ("GET", Text(text.Bytes)),
        RedisValue.Hash hash => ("HGETALL", List(hash.Fields.Select(field => $"{Text(field.StoredName)} {Text(field.Value)}"))),
        RedisValue.Members { Content: DataValue.Elements all } => (value.Type == "list" ? "LRANGE 0 -1" : "SMEMBERS", List(all.Texts)),
        RedisValue.Members { Content: DataValue.Scores all } =>
            ("ZRANGE 0 -1 WITHSCORES", List(all.Members.Select(member => $"{Text(member.Name)} {RedisText.Format(member.Score)}"))),
        RedisValue.HyperLogLog => ("TYPE; STRLEN", "string; WRONGTYPE"),
        _ => ("EXISTS", "0"),
    };

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private static string List(IEnumerable<string> items) => $"[{string.Join(' ', items)}]";
}
