using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class CoolingTests
{
    private const int KeyCount = 40;

    private readonly ColdReplica _cold = new();

    [Fact]
    public void A_replica_with_cold_keys_equals_one_that_has_all_in_memory()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            var (cold, warm) = (new ColdReplica(), TestReplicas.New(0));
            for (var step = 0; step < 150; step++)
            {
                var key = Name(random.Next(KeyCount));
                var deletes = random.Next(5) == 0 && warm.Has(key);
                Operation operation = deletes ? Operation.Delete.Instance : Operation.AddToSet(Text(random.Next(4)));
                foreach (var replica in (Replica[])[cold.Replica, warm]) replica.Write(DataType.Set, key, operation);
                if (random.Next(10) == 0) cold.Cool(_ => random.Next(3) > 0);
                if (random.Next(30) == 0) cold.Start(cold.Cool(_ => random.Next(3) > 0));
            }

            cold.Cool(_ => true);
            foreach (var replica in (Replica[])[cold.Replica, warm]) replica.RestartAndCompact();
            var copy = TestReplicas.New(1);
            TestReplicas.Feed(copy, TestReplicas.Everything(cold.Replica, transfer: 1));

            Assert.Equal(warm.KeyCount, cold.Rows.Count);
            TestReplicas.AssertSame(warm, copy);
            Assert.All(warm.Keys, key => Assert.Equal(warm.DigestOf(key), cold.Replica.DigestOf(key)));
        }
    }

    [Fact]
    public void A_start_and_a_compaction_of_ids_read_no_row()
    {
        Fill();

        _cold.Start(_cold.Cool(_ => true));
        _cold.Replica.RestartAndCompact();

        Assert.Equal((KeyCount, 0), (_cold.Replica.Durable.Keys.ColdCount, _cold.ReadCount));
    }

    [Fact]
    public void The_hashes_of_a_backup_change_only_with_a_value()
    {
        Fill();
        var first = HashesOfBackup();

        _cold.Replica.RestartAndCompact();
        var compacted = HashesOfBackup();
        _cold.Cool(_ => true);
        var cooled = HashesOfBackup();
        _cold.Replica.Write(DataType.Set, Name(0), Operation.AddToSet("more"));

        Assert.Equal(first, compacted);
        Assert.Equal(first, cooled);
        Assert.Single(first.Zip(HashesOfBackup()), leaf => leaf.First != leaf.Second);
    }

    [Fact]
    public void A_row_with_any_changed_byte_is_never_taken_for_a_value_or_a_missing_key()
    {
        _cold.Replica.Write(DataType.Set, Name(0), Operation.AddToSet(Text(0)));
        _cold.Cool(_ => true);
        var row = _cold.Rows.Values.Single();

        for (var index = 0; index < row.Length; index++)
        {
            row[index] ^= 1;
            Assert.True(Assert.Throws<RowUnavailableException>(() => _cold.Replica.Durable.TreeOf(Name(0))).IsLost);
            row[index] ^= 1;
        }

        Assert.Equal([Name(0)], _cold.Replica.LostRows.Find());
    }

    [Fact]
    public void A_short_log_keeps_the_keys_of_large_deltas_so_that_a_peer_needs_no_full_transfer()
    {
        var source = TestReplicas.New(0);
        for (var index = 0; index < KeyCount; index++) source.Write(DataType.Set, Name(index), Operation.AddToSet(new string('x', 5000)));

        source.Log.Shorten(2 * KeyCount * DeltaLog.EntryHeapBytes);

        Assert.Equal(0, TestReplicas.Sync(TestReplicas.New(1), source).Transfers);
    }

    private static Key Name(int index) => Key.Of("archive", "b", $"k{index}");

    private static string Text(int index) => new((char)('a' + index), 300 + (400 * index));

    private void Fill()
    {
        for (var index = 0; index < KeyCount; index++) _cold.Replica.Write(DataType.Set, Name(index), Operation.AddToSet(Text(index % 4)));
    }

    private UInt128[] HashesOfBackup() => [.. _cold.Replica.Snapshots.ForBackup().HashLeaves(Slicer.Unlimited).GetResult()];
}
