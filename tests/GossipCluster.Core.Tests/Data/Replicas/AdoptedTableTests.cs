using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Replicas;

/// <summary>An empty replica adopts the table of a transfer, and an export shares pages with its replica.</summary>
public sealed class AdoptedTableTests
{
    private const int KeyCount = 3_000;

    [Fact]
    public void Each_key_keeps_its_end_and_is_reported_also_after_an_aborted_attempt()
    {
        var source = Expiring();
        var replica = New(1);
        var reported = new HashSet<Key>();
        replica.Feed.Watch(key => reported.Add(key), entriesMax: 10);
        var records = Everything(source, transfer: 1);
        Feed(replica, records[..^1]);

        Assert.True(replica.Stage(records[^1], out _));
        replica.Abort();
        Assert.Equal(0, replica.KeyCount);
        Feed(replica, records[^1..]);

        AssertSame(source, replica);
        AssertEnds(replica);
        Assert.Equal(KeyCount, reported.Count);
        Assert.InRange(replica.Durable.Keys.Expiring.Count, 0, KeyCount / 2);
    }

    [Fact]
    public void A_replica_that_is_empty_because_it_has_deleted_a_key_does_not_get_it_back()
    {
        var source = New(0);
        var replica = New(1);
        source.Write(DataType.Register, KeyOf(0), new Operation.Assign(new byte[1]));
        source.Write(DataType.Register, KeyOf(1), new Operation.Assign(new byte[1]));
        Sync(replica, source);
        replica.Write(DataType.Register, KeyOf(0), Operation.Delete.Instance);
        replica.Write(DataType.Register, KeyOf(1), Operation.Delete.Instance);
        source.Write(DataType.Register, KeyOf(0), new Operation.Assign(new byte[2]));
        Assert.Equal(0, replica.KeyCount);

        Feed(replica, Everything(source, transfer: 1));

        Assert.Equal([KeyOf(0)], replica.Keys);
        AssertAuditIsTrue(replica);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(MerkleTree.LeafCount - 20)]
    [InlineData(MerkleTree.LeafCount)]
    public void An_export_of_some_leaves_has_their_keys_once_and_leaves_the_replica_alone(int leafCount)
    {
        var replica = Expiring();
        var leaves = Enumerable.Range(0, leafCount).ToHashSet();

        var frozen = replica.Snapshots.FreezeVisible(1, leaves, Slicer.Unlimited).GetResult();
        List<ExportedValue> values = [];
        for (var next = 0; next < frozen.PlaceCount;) values.AddRange(ExportedValue.AllIn(frozen.Chunk(next, 1000, out next)));

        var wanted = replica.Keys.Where(key => leaves.Contains(MerkleTree.LeafOf(key.Hash)));
        Assert.Equal(wanted.OrderBy(key => key.Hash), values.Select(value => value.Key).OrderBy(key => key.Hash));
        AssertEnds(replica);
    }

    private static Key KeyOf(int number) => Key.Of("t", "b", $"k{number}");

    private static Replica Expiring()
    {
        var replica = New(0);
        for (var i = 0; i < KeyCount; i++)
        {
            var context = new WriteContext(DateTimeOffset.UnixEpoch.AddSeconds(1), TimeToLive: new(TimeSpan.FromSeconds(1 + i)));
            replica.Stage(DataType.Counter, KeyOf(i), new Operation.Increment(1), context);
            replica.CommitAll();
        }

        return replica;
    }

    private static void AssertEnds(Replica replica)
    {
        for (var i = 0; i < KeyCount; i++) Assert.Equal((2 + i) * 1000L, replica.Durable.Keys.EndOf(KeyOf(i)));
    }
}
