using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Redis;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests.Bitmaps;

/// <summary>Bit writes decide, so they follow each other. Plain writes can be concurrent with them (see <c>BitmapLayout</c>).</summary>
public sealed class BitmapMergeTests
{
    [Theory]
    [InlineData("SETBIT 1 1", "DEL", "EXISTS; GET; BITCOUNT; TTL", "0; nil; 0; -2")]
    [InlineData("SET aa", "DEL", "EXISTS; GET", "0; nil")]
    [InlineData("SETBIT 1 1", "DEL", "SETBIT 9000 1; BITCOUNT", "0; 1")]
    [InlineData("SET aa", "DEL", "SET aa; GET", "OK; aa")]
    [InlineData("SET 1", "DEL", "INCR; GET", "1; 1")]
    [InlineData("SETBIT 1 1; EXPIRE 50", "DEL", "SADD x; TTL", "1; -1")]
    [InlineData("SETBIT 1 1; EXPIRE 50", "DEL", "SETBIT 1 1; TTL", "0; -1")]
    [InlineData("SETBIT 1 1; EXPIRE 50", "DEL", "INCR; TTL", "1; -1")]
    [InlineData("SETBIT 1 1; EXPIRE 50", "DEL", "APPEND x; TTL", "1; -1")]
    [InlineData("SET aa", "SET xyz", "GET", "xyz")]
    [InlineData("SET aa", "SET aa", "GET", "ca")]
    [InlineData("SET aa; SETBIT 14 1", "SET aa", "GET", "aa")]
    [InlineData("SET aa; SETBIT 14 1", "APPEND z", "GET", "acz")]
    [InlineData("EXISTS", "SET xyz", "GET", "xyz")]
    [InlineData("EXISTS", "SET ", "STRLEN", "0")]
    [InlineData("EXISTS", "DEL", "BITPOS 1", "6")]
    [InlineData("EXISTS", "SADD x", "TYPE; GETBIT 6; DEL; EXISTS", "set; WRONGTYPE; 1; 0")]
    [InlineData("SET 10", "INCR", "GET; DECR; GET", "11; 10; 10")]
    [InlineData("SET 10; SETBIT 14 1", "INCR", "GET", "13")]
    [InlineData("SET aa; SETBIT 14 1", "EXPIRE 50", "GET; TTL", "cc; 50")]
    [InlineData("SET aa; SETBIT 14 1", "PEXPIRE 1", "EXISTS; SETBIT 0 0; BITCOUNT", "0; 0; 0")]
    public void A_concurrent_plain_write_never_mixes_with_chunks(string before, string plain, string read, string expected)
    {
        foreach (var bitsAt in (int[])[1, 9])
        {
            var (a, b) = (New(0), New(1));
            a.Run(before);
            Sync(b, a);

            a.Run("SETBIT 6 1", bitsAt);
            b.Run(plain, at: 5);
            SyncAll(a, b);

            AssertDecodes(a);
            Assert.Equal(expected, a.Run(read, at: 20));
            Assert.Equal(expected, b.Run(read, at: 20));
        }
    }

    [Fact]
    public void Concurrent_increments_of_a_number_with_written_bits_all_count()
    {
        var (a, b) = (New(0), New(1));
        a.Run("INCRBY 10; SETBIT 6 1");
        Sync(b, a);

        a.Run("INCR", at: 1);
        b.Run("INCRBY 5", at: 2);
        Sync(a, b);

        Assert.Equal("36", a.Run("GET", at: 3));
    }

    /// <summary>Each SET or DEL begins an era. All writes of an era store only its letter, so a mix shows as two letters.</summary>
    [Fact]
    public void Any_subset_of_deltas_shows_bytes_of_only_one_value()
    {
        var random = new Random(1);
        var patched = 0;
        for (var round = 0; round < 60; round++)
        {
            var deltas = WriteEras(random);
            for (var subset = 0; subset < 30; subset++)
            {
                var replica = New(1);
                Feed(replica, deltas.Where(_ => random.Next(3) > 0).OrderBy(_ => random.Next()).Select(delta => delta.ToRecord()));

                var text = AssertDecodes(replica);

                Assert.InRange(text.Where(char.IsLetter).Select(char.ToUpperInvariant).Distinct().Count(), 0, 1);
                patched += text.Any(char.IsUpper) ? 1 : 0;
            }
        }

        Assert.InRange(patched, 500, int.MaxValue);
    }

    private static List<Delta> WriteEras(Random random)
    {
        var writer = New(0);
        var letter = 'A';
        List<Delta> deltas = [];
        for (var step = 0; step < 10; step++)
        {
            var choice = random.Next(6);
            if (choice < 2) letter++;
            var command = choice switch
            {
                0 => "DEL",
                1 => $"SET {new string(char.ToLowerInvariant(letter), random.Next(1, 1200))}",
                _ => $"BITFIELD SET u8 #{random.Next(1500)} {(int)letter}",
            };
            var staged = writer.Stage(DataType.Map, RedisKey.Key, RedisKey.Parse(command), RedisKey.ContextOf(step));
            writer.CommitAll();
            if (staged.Delta is { } delta) deltas.Add(delta);
        }

        return deltas;
    }

    /// <summary>Commands read the items, and HTTP reads the map. Returns the string that both find.</summary>
    private static string AssertDecodes(Replica replica)
    {
        var value = replica.Read(RedisKey.Key) is DataValue.Map map ? RedisValue.Of(map) : null;
        Assert.Equal(value?.Type ?? "none", replica.RunReads("TYPE"));
        if (value is not RedisValue.Text { Bytes: var bytes }) return string.Empty;

        var text = System.Text.Encoding.UTF8.GetString(bytes.Span);
        Assert.Equal($"{bytes.Length}; {text}", replica.RunReads("STRLEN; GET"));
        return text;
    }
}
