using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests.Slicing;

namespace GossipCluster.Core.Tests.Data.Replicas;

/// <summary>Work that visits all keys of a partition. There are enough keys for several tables.</summary>
public sealed class RewriteTests
{
    private const int KeyCount = 5_000;

    [Slow]
    [Fact]
    public void The_end_of_a_transfer_is_prepared_in_slices_and_shows_nothing_before_it_is_durable()
    {
        var (source, replica, atOnce) = (Filled(0), TestReplicas.New(1), TestReplicas.New(1));
        TestReplicas.Feed(replica, TestReplicas.Everything(source, 1));
        for (var i = 0; i < KeyCount; i += 3) source.Write(DataType.Counter, KeyOf(i), i % 2 == 0 ? new Operation.Increment(1) : new Operation.Delete());
        Restart(source);
        TestReplicas.Feed(source, [source.Compactions.OfRetiredIds()!.Value]);
        var records = TestReplicas.Everything(source, 2);
        TestReplicas.Feed(replica, records[..^1]);
        TestReplicas.Feed(atOnce, records);

        PrepareAndCommit(replica, records[^1]);

        TestReplicas.AssertSame(source, replica);
        Assert.Equal(atOnce.UnpackedBytes, replica.UnpackedBytes);
    }

    [Fact]
    public void A_compaction_is_prepared_in_slices_and_reports_the_keys_that_it_renames()
    {
        var (replica, reported) = (Filled(0), new HashSet<Key>(Key.Comparer.Instance));
        Restart(replica);
        replica.Feed.Watch(key => reported.Add(key), entriesMax: 10);

        PrepareAndCommit(replica, replica.Compactions.OfRetiredIds()!.Value);

        Assert.Equal(KeyCount, reported.Count);
        Assert.Equal([replica.Self], replica.Clock.Replicas);
        var view = replica.Views.Open()!;
        view.Walk(int.MaxValue);
        Assert.Empty(view.Drifts());
    }

    [Fact]
    public void A_key_that_expires_while_its_transfer_is_prepared_is_still_deleted()
    {
        var (source, replica) = (TestReplicas.New(0), TestReplicas.New(1, new ReplicaOptions { SliceBytes = 1 }));
        source.Stage(DataType.Counter, KeyOf(0), new Operation.Increment(1), new WriteContext(DateTimeOffset.UnixEpoch.AddDays(1), TimeToLive: new TimeToLive(TimeSpan.FromSeconds(1))));
        source.Commit(source.Seal());
        replica = replica.WithTime(() => (long)TimeSpan.FromDays(2).TotalMilliseconds);
        var records = TestReplicas.Everything(source, 1);
        TestReplicas.Feed(replica, records[..^1]);

        _ = replica.Stage(records[^1], replica.Staging);
        replica.Staging.Run(() => replica.Cleanup.FindExpired(10));
        replica.Cleanup.FindExpired(10);
        replica.Commit(replica.Seal());

        replica.Cleanup.FindExpired(10);
        Assert.True(replica.Cleanup.HasEnded);
    }

    [Slow]
    [Fact]
    public void A_snapshot_has_the_state_of_its_start_although_keys_are_changed_added_and_deleted()
    {
        var (replica, expected, restored) = (Filled(0), Filled(0), TestReplicas.New(0));
        var next = 0;

        foreach (var record in replica.Snapshot(bytesMax: 1_000))
        {
            TestReplicas.Feed(restored, [record]);
            replica.Write(DataType.Counter, KeyOf(next++), new Operation.Increment(1));
            replica.Write(DataType.Counter, KeyOf(next++), new Operation.Delete());
            for (var i = 0; i < 10; i++) replica.Write(DataType.Counter, KeyOf(KeyCount + (10 * next) + i), new Operation.Increment(1));
        }

        TestReplicas.AssertSame(expected, restored);
        Assert.Equal(expected.Log.EntryCount, restored.Log.EntryCount);
    }

    [Fact]
    public void A_search_finds_every_key_although_a_transfer_replaces_the_tables_by_fewer()
    {
        var (source, replica) = (Filled(0), TestReplicas.New(1, new ReplicaOptions { SliceBytes = 1 }));
        TestReplicas.Feed(replica, TestReplicas.Everything(source, 1));
        for (var i = KeyCount / 2; i < KeyCount; i++) source.Write(DataType.Counter, KeyOf(i), new Operation.Delete());
        var (found, slicer) = (new HashSet<Key>(Key.Comparer.Instance), new Slicer(replica.Options.SliceBytes));

        _ = replica.FindKeys([], key => found.Add(key), () => true, slicer);
        TestReplicas.Feed(replica, TestReplicas.Everything(source, 2));

        Assert.InRange(slicer.Run(), 3, 100);
        Assert.Subset(found, source.Keys.ToHashSet(Key.Comparer.Instance));
    }

    private static Key KeyOf(int number) => Key.Of("counters", "b", $"{number}");

    private static Replica Filled(int index)
    {
        var replica = TestReplicas.New(index);
        for (var i = 0; i < KeyCount; i++) replica.Write(DataType.Counter, KeyOf(i), new Operation.Increment(i + 1));
        return replica;
    }

    private static void Restart(Replica replica)
    {
        replica.OwnRecords.StageIdentity(new ReplicaId(replica.Self.Node, 99));
        replica.Commit(replica.Seal());
    }

    private static void PrepareAndCommit(Replica replica, Record record)
    {
        var (before, staging) = (State(), replica.Stage(record, replica.Staging));
        var pauses = replica.Staging.Run(() => Assert.Equal(before, State()));
        Assert.Null(staging.GetResult());
        Assert.Equal(before, State());
        replica.Commit(replica.Seal());
        Assert.InRange(pauses, 10, 100);

        (DotSet, UInt128, int, UInt128) State() => (replica.Resolve(replica.Clock), replica.HashTree.Root, replica.KeyCount, replica.DigestOf(KeyOf(0)));
    }
}
