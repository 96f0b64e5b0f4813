using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Tests;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Items;

/// <summary>With these limits, a key of 20 KB is as huge as one of 72 MiB, and a piece has 2 KB.</summary>
public sealed class KeyPiecesTests
{
    private const int MemberCount = 400;
    private const int RecordBytesMax = 4000;

    private static readonly ReplicaOptions Small = new()
    {
        SliceBytes = 500,
        LogDeltaBytesMax = 1000,
        Limits = new() { KeyBytesMax = 16_000, OperationBytesMax = 4000 },
    };

    public static TheoryData<string> Adds => ["RPUSH @", "SADD @", "ZADD 1 @; ZINCRBY 2 @", "HSET @ 1; HINCRBY @ 2"];

    public static TheoryData<string, string> Removes => new()
    {
        { "RPUSH @", "LREM 1 @" }, { "ZADD 1 @", "ZREM @" }, { "HSET @ 1", "HDEL @" },
    };

    [Theory]
    [MemberData(nameof(Adds))]
    public void A_huge_key_reaches_a_peer_in_small_records(string add)
    {
        var source = Filled(add);
        var peer = New(1, Small);
        var largest = 0;

        var sent = Sync(peer, source, bytesMax: 1000, records => largest = Math.Max(largest, records.Max(record => record.Bytes.Length)));

        Assert.Equal((0, 0, 1), sent);
        Assert.InRange(largest, 1, RecordBytesMax);
        AssertEqual(source, peer);
    }

    [Slow]
    [Fact]
    public void Replaying_the_end_of_a_transfer_copies_a_key_in_slices()
    {
        const int KeyBytes = 8 << 20;
        var options = new ReplicaOptions { Limits = new() { KeyBytesMax = 1 << 20, OperationBytesMax = 100_000 } };
        var (source, peer) = (New(0, options), New(1, options));
        source.Run("RPUSH first");
        Sync(peer, source);
        for (var i = 0; i < KeyBytes / 512; i++) source.Run($"RPUSH {new string('x', 512)}");
        var records = Everything(source, transfer: 7, 100_000).ToList();
        foreach (var chunk in records[..^1]) Feed(peer, [chunk]);
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.True(peer.Stage(records[^1], out _));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, 3 * KeyBytes);
        peer.CommitAll();
        AssertEqual(source, peer);
    }

    [Fact]
    public void A_peer_that_has_an_older_state_loses_what_was_removed()
    {
        var source = Filled("RPUSH @");
        var peer = New(1, Small);
        Sync(peer, source);
        source.Run("LPOP 20; RPOP 5");
        for (var i = 0; i < 300; i++) source.Run($"RPUSH {NameOf(i)}");

        Assert.Equal(1, Sync(peer, source).Transfers);

        AssertEqual(source, peer);
        Assert.Equal($"{MemberCount + 275}", peer.RunReads("LLEN"));
    }

    [Theory]
    [MemberData(nameof(Removes))]
    public void A_peer_that_has_most_of_a_huge_key_gets_only_the_difference(string add, string remove)
    {
        var source = Filled(add);
        var peer = New(1, Small);
        Sync(peer, source);
        peer.Run(add.Replace("@", "own", StringComparison.Ordinal));
        source.Run(remove.Replace("@", NameOf(7), StringComparison.Ordinal));
        for (var i = 1; i <= 20; i++) source.Run(add.Replace("@", NameOf(MemberCount + i), StringComparison.Ordinal));
        var bytes = 0;

        var sent = Sync(peer, source, onCommit: records => bytes += records.Sum(record => record.Bytes.Length));
        Sync(source, peer);

        Assert.Equal((0, 1, 0), sent);
        Assert.InRange(bytes, 1, 2 * RecordBytesMax);
        AssertEqual(source, peer);
    }

    [Fact]
    public void A_difference_is_refused_by_a_peer_that_has_lost_its_basis()
    {
        var source = Filled("RPUSH @");
        var basis = source.Clock;
        for (var i = 0; i < 20; i++) source.Run($"RPUSH {NameOf(i)}");

        var difference = Assert.Single(source.Missing(basis, 1000).Records);

        Assert.False(New(1, Small).Stage(difference, out _));
    }

    [Fact]
    public void The_form_of_a_difference_does_not_change()
    {
        var source = New(0, new ReplicaOptions { SliceBytes = 1, LogDeltaBytesMax = 1 });
        var key = Key.Of("t", "b", "k");
        source.Write(DataType.Set, key, Operation.AddToSet("a"));
        var basis = source.Clock;
        source.Write(DataType.Set, key, Operation.AddToSet("b"));

        var difference = Assert.Single(source.Missing(basis, 1000).Records);

        Assert.Equal(
            "02" + "0101610010000000000000" + "0100010002" + "0100010001" + "01" + "05017401626B" + "0100010200"
            + "01" + "03020262000300" + "01" + "00000600000000000000",
            Convert.ToHexString(difference.Bytes.Span));
    }

    [Fact]
    public void A_transfer_continues_after_a_restart_from_a_snapshot_at_each_piece()
    {
        var source = Filled("RPUSH @");
        var receiver = New(1, Small);

        foreach (var record in Everything(source, transfer: 7, bytesMax: 1000))
        {
            var restarted = New(1, Small);
            Feed(restarted, receiver.Snapshot(1000));
            Assert.Equal(receiver.Incoming, restarted.Incoming);
            Feed(restarted, [record]);
            receiver = restarted;
        }

        AssertEqual(source, receiver);
    }

    [Fact]
    public void A_snapshot_has_a_huge_key_in_small_records()
    {
        var source = Filled("ZADD 1 @");
        var restarted = New(0, Small);

        var snapshot = source.Snapshot(1000).ToList();
        Feed(restarted, snapshot);

        Assert.All(snapshot, record => Assert.InRange(record.Bytes.Length, 1, RecordBytesMax));
        AssertEqual(source, restarted);
    }

    [Fact]
    public void The_form_of_a_chunk_that_skips_places_does_not_change()
    {
        var durable = New(0).Durable;

        var chunk = new StoredKeys(durable, durable.Table, transfer: 7, []) { IsOwnState = false }.ContinueAt(300);

        Assert.Equal("02" + "0700000000000000" + "00" + "AC02" + "00" + "00", Convert.ToHexString(chunk.Bytes.Span));
    }

    [Fact]
    public void A_transfer_that_repeats_a_piece_is_refused()
    {
        var records = Everything(Filled("RPUSH @"), transfer: 7, bytesMax: 1000);
        var repeated = records[0].Bytes.ToArray();
        const int OffsetOfPlace = 9;
        repeated[OffsetOfPlace] = 1;
        records[1] = records[1] with { Bytes = repeated };
        var peer = New(1, Small);

        Feed(peer, records[..^1]);

        Assert.False(peer.Stage(records[^1], out _));
    }

    [Fact]
    public void The_parts_of_an_export_have_each_number_once_and_the_expiry()
    {
        var source = Filled("HINCRBY @ 5");
        var other = New(1, Small);
        Sync(other, source);
        for (var i = 0; i < MemberCount; i++) source.Run($"HINCRBY {NameOf(i)} 2");
        for (var i = 0; i < MemberCount; i++) other.Run($"HDEL {NameOf(i)}; HINCRBY {NameOf(i)} 1");
        Sync(source, other);
        source.Run("EXPIRE 100");
        var leaves = Enumerable.Range(0, MerkleTree.LeafCount).ToHashSet();

        var frozen = source.Snapshots.FreezeVisible(1, leaves, Slicer.Unlimited).GetResult();
        List<ExportedValue> parts = [];
        for (var next = 0; next < frozen.PlaceCount;) parts.AddRange(ExportedValue.AllIn(frozen.Chunk(next, 1000, out next)));

        var fields = parts.SelectMany(part => ((DataValue.Map)((DataValue.Map)part.Value).Fields.Single().Value).Fields).ToList();
        Assert.InRange(parts.Count, 10, MemberCount);
        Assert.Equal(Enumerable.Range(0, MemberCount).Select(NameOf), fields.Select(field => field.Key.Text), StringComparer.Ordinal);
        Assert.All(fields, field => Assert.Equal("3", Show.Of(field.Value)));
        Assert.All(parts, part => Assert.Equal(RedisKey.ContextOf(at: 100_000).Now, part.ExpiresAt));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_reader_of_the_whole_value_gets_the_placeholder_whatever_else_it_joins(bool isHugeFirst)
    {
        var huge = Filled("RPUSH @");
        var trimmed = New(1, Small);
        Sync(trimmed, huge);
        trimmed.Run("DEL; RPUSH last");
        var reader = new KeyReader();

        foreach (var replica in isHugeFirst ? [huge, trimmed] : new[] { trimmed, huge })
            Assert.True(reader.TryJoin(replica.StateOf(RedisKey.Key), out _));

        Assert.True(Placeholder.Is(reader.Value));
        Assert.True(Placeholder.Is(huge.Read(RedisKey.Key)));
        Assert.False(Placeholder.Is(trimmed.Read(RedisKey.Key)));
    }

    private static string NameOf(int number) => $"{number:D4}{new string('x', 60)}";

    private static Replica Filled(string add)
    {
        var replica = New(0, Small);
        for (var i = 0; i < MemberCount; i++) replica.Run(add.Replace("@", NameOf(i), StringComparison.Ordinal));
        Assert.True(Small.Limits.IsHuge(replica.Durable.TreeOf(RedisKey.Key)));
        return replica;
    }

    private static void AssertEqual(Replica expected, Replica actual)
    {
        Assert.Equal(expected.Clock, actual.Clock);
        Assert.Equal(expected.DigestOf(RedisKey.Key), actual.DigestOf(RedisKey.Key));
        Assert.Equal(expected.HashTree.Root, actual.HashTree.Root);
    }
}
