using GossipCluster.Actors.Storage.Format;
using GossipCluster.Actors.Storage.Recovery;
using GossipCluster.Actors.Tests.Storage.Format;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Storage.Recovery;

/// <summary>Reading the log's events, and deleting those that are no longer needed.</summary>
public sealed class LogTests
{
    [Fact]
    public void Duplicate_events_are_skipped_and_missing_events_are_detected()
    {
        var batches = 0;
        var reader = new LogReader(SnapshotCatalogue.Empty);

        reader.Take(1, StorageFormTests.Event(1, 0), (_, _) => batches++);
        reader.Take(2, StorageFormTests.Event(2, 1), (_, _) => batches++);
        reader.Take(3, StorageFormTests.Event(2, 1), (_, _) => batches++);
        reader.Take(5, StorageFormTests.Event(3, 3), (_, _) => batches++);

        Assert.Equal((3, 1), (batches, reader.DuplicateCount));
        Assert.Throws<StorageDamagedException>(() => reader.Take(7, StorageFormTests.Event(5, 6), (_, _) => { }));
        Assert.Throws<StorageDamagedException>(() => new LogReader(SnapshotCatalogue.Empty with { Position = 9 }).CheckEnd(8));
    }

    [Fact]
    public void The_log_is_cut_up_to_the_first_event_that_a_replica_needs()
    {
        var (idle, busy, other) = (new ReplicaAddress(3, 0), new ReplicaAddress(3, 1), new ReplicaAddress(3, 2));
        var tail = new LogTail(stretchBytes: 1);
        for (var position = 1; position <= 10; position++)
        {
            tail.Add(position, 100);
            tail.Needs(position == 1 ? idle : position % 2 == 0 ? busy : other, position);
        }

        Assert.Equal(1, NeededFrom());
        Assert.Null(tail.NextCut(NeededFrom(), 1000));
        tail.Covered(idle, 1);
        Assert.Equal(2, NeededFrom());
        Assert.Equal(3, tail.NeededFromWith(busy, 10));
        tail.Covered(busy, 6);
        Assert.Equal(3, NeededFrom());
        tail.Covered(other, 10);
        Assert.Equal(7, NeededFrom());
        Assert.Equal(2, tail.NextCut(NeededFrom(), 200));
        Assert.Equal(200, tail.Cut(2));
        Assert.Equal(6, tail.NextCut(NeededFrom(), 1000));
        Assert.Equal(400, tail.Cut(6));
        tail.Covered(busy, 10);
        Assert.Equal(11, NeededFrom());
        Assert.Equal(10, tail.NextCut(NeededFrom(), 1000));
        tail.Cut(10);
        Assert.Equal((0L, 0L), (tail.Bytes, tail.Events));

        long NeededFrom() => tail.NeededFromWith(new ReplicaAddress(3, 63), 0);
    }
}
