using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class BatchTests
{
    private static readonly Key Key = Key.Of("sets", "b", "k");
    private static readonly Key Other = Key.Of("sets", "b", "other");

    [Fact(DisplayName = "Staged work is invisible to readers and peers until its batch is committed")]
    public void Staged_work_is_invisible()
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Set, Key, Operation.AddToSet("a"));
        var before = (replica.Clock, replica.Value(Key), replica.HashTree.Root, replica.LiveDots(Key), replica.Freeze(1).End().Bytes.ToArray());

        var staged = replica.Stage(DataType.Set, Key, Operation.AddToSet("b"), TestReplicas.Now);
        var sealedBatch = replica.Seal();
        replica.Stage(DataType.Set, Other, Operation.AddToSet("c"), TestReplicas.Now);

        Assert.NotNull(staged.Delta);
        Assert.True(replica.HasPending);
        Assert.Equal(before, (replica.Clock, replica.Value(Key), replica.HashTree.Root, replica.LiveDots(Key), before.Item5));
        Assert.Equal(before.Item5, replica.Freeze(1).End().Bytes.ToArray());
        Assert.Equal(SyncNeed.Nothing, replica.Missing(replica.Clock, 100).Need);
        Assert.False(replica.Has(Other));
        Assert.DoesNotContain(Other, replica.Keys);
        Assert.Equal([Key], sealedBatch.ChangedKeys);

        replica.Commit(sealedBatch);
        Assert.Equal("[61,62]", replica.Value(Key));
        Assert.False(replica.Has(Other));
        replica.CommitAll();
        Assert.Equal("[63]", replica.Value(Other));
        Assert.False(replica.HasPending);
    }

    [Fact(DisplayName = "Operations see everything that is staged, in any batch")]
    public void Operations_see_what_is_staged()
    {
        var replica = TestReplicas.New(0);
        var counter = Key.Of("counters", "b", "k");
        var batches = new List<Batch>();

        for (var i = 1; i <= 5; i++)
        {
            Assert.Null(replica.Stage(DataType.Counter, counter, new Operation.Increment(i), TestReplicas.Now).Error);
            batches.Add(replica.Seal());
        }

        foreach (var batch in batches) replica.Commit(batch);
        Assert.Equal("15", replica.Value(counter));
        Assert.Single(replica.LiveDots(counter).Dots());
    }

    [Fact(DisplayName = "Batches can only be committed in the order in which they were sealed")]
    public void Commits_come_in_order()
    {
        var replica = TestReplicas.New(0);
        replica.Stage(DataType.Set, Key, Operation.AddToSet("a"), TestReplicas.Now);
        var first = replica.Seal();
        replica.Stage(DataType.Set, Key, Operation.AddToSet("b"), TestReplicas.Now);
        var second = replica.Seal();

        Assert.Throws<InvalidOperationException>(() => replica.Commit(second));
        replica.Commit(first);
        Assert.Throws<InvalidOperationException>(() => replica.Commit(first));
        replica.Commit(second);

        Assert.Equal("[61,62]", replica.Value(Key));
        Assert.Equal(first.Number + 1, second.Number);
    }

    [Fact(DisplayName = "An abort discards everything pending; its dots are never assigned again, and the next delta closes the gap")]
    public void Abort_discards_and_closes_the_gap()
    {
        var (replica, peer) = (TestReplicas.New(0), TestReplicas.New(1));
        var kept = replica.Write(DataType.Set, Key, Operation.AddToSet("a"))!;
        var before = replica.Print();
        replica.Stage(DataType.Set, Key, Operation.AddToSet("b"), TestReplicas.Now);
        replica.Seal();
        var lost = replica.Stage(DataType.Set, Other, Operation.AddToSet("c"), TestReplicas.Now).Delta!;

        replica.Abort();

        Assert.Equal(before, replica.Print());
        Assert.Equal("[61]", replica.Value(Key));

        // A second abort makes the gap longer, but it is still one gap.
        replica.Stage(DataType.Set, Key, Operation.AddToSet("d"), TestReplicas.Now);
        replica.Abort();
        var next = replica.Write(DataType.Set, Key, Operation.AddToSet("e"))!;
        Assert.InRange(next.First, lost.Last + 1, lost.Last + 10);
        Assert.Equal("[61,65]", replica.Value(Key));
        Assert.Equal(DotSet.Of(replica.Self, kept.First, next.Last), replica.Clock);

        TestReplicas.Sync(peer, replica);
        Assert.Equal(1, peer.Clock.RangeCount);
        TestReplicas.AssertSame(replica, peer);
    }

    [Fact(DisplayName = "A batch that was aborted can no longer be committed")]
    public void An_aborted_batch_is_gone()
    {
        var replica = TestReplicas.New(0);
        replica.Stage(DataType.Set, Key, Operation.AddToSet("a"), TestReplicas.Now);
        var batch = replica.Seal();

        replica.Abort();

        Assert.Throws<InvalidOperationException>(() => replica.Commit(batch));
        Assert.Equal(0, replica.KeyCount);
    }

    [Fact(DisplayName = "An abort keeps the durable chunks of a transfer, so that a replay gives the same state")]
    public void An_abort_keeps_durable_chunks()
    {
        var (source, target, replayed) = (TestReplicas.New(0), TestReplicas.New(1), TestReplicas.New(1));
        for (var i = 0; i < 10; i++) source.Write(DataType.Set, Key.Of("sets", "b", $"k{i}"), Operation.AddToSet("a"));
        var frozen = source.Freeze(transfer: 5);
        var log = new List<Record> { frozen.Chunk(0, 100, out var next) };
        TestReplicas.Feed(target, log);
        var incoming = target.Incoming;

        target.Abort();

        Assert.Equal(incoming, target.Incoming);
        while (next < frozen.PlaceCount) log.Add(frozen.Chunk(next, 70, out next));
        log.Add(frozen.End());
        TestReplicas.Feed(target, log[1..]);
        TestReplicas.Feed(replayed, log);
        TestReplicas.AssertSame(source, target);
        TestReplicas.AssertSame(source, replayed);
    }

    [Fact(DisplayName = "A change of the whole replica is staged alone, and nothing else is staged until it is durable")]
    public void A_change_of_the_whole_replica_is_staged_alone()
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Set, Key, Operation.AddToSet("a"));
        replica.Stage(DataType.Set, Key, Operation.AddToSet("b"), TestReplicas.Now);
        Assert.Throws<InvalidOperationException>(replica.OwnRecords.StageEmptied);
        replica.CommitAll();

        replica.OwnRecords.StageEmptied();

        Assert.Throws<InvalidOperationException>(() => replica.Stage(DataType.Set, Key, Operation.AddToSet("c"), TestReplicas.Now));
        Assert.Throws<InvalidOperationException>(() => replica.OwnRecords.StageIdentity(TestReplicas.Id(4)));
        var batch = replica.Seal();
        Assert.Throws<InvalidOperationException>(() => replica.Stage(DataType.Set, Key, Operation.AddToSet("c"), TestReplicas.Now));
        replica.Commit(batch);
        Assert.Null(replica.Stage(DataType.Set, Key, Operation.AddToSet("c"), TestReplicas.Now).Error);
    }

    [Fact(DisplayName = "An abort also discards a change of the whole replica")]
    public void An_abort_discards_a_change_of_the_whole_replica()
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Set, Key, Operation.AddToSet("a"));
        replica.OwnRecords.StageEmptied();

        replica.Abort();

        replica.Write(DataType.Set, Key, Operation.AddToSet("b"));
        Assert.Equal("[61,62]", replica.Value(Key));
    }

    [Fact(DisplayName = "An emptied fallback keeps only its counter")]
    public void Emptied_keeps_the_counter()
    {
        var (replica, peer) = (TestReplicas.New(0), TestReplicas.New(1));
        var last = replica.Write(DataType.Set, Key, Operation.AddToSet("a", "b"))!.Last;
        TestReplicas.Sync(peer, replica);

        replica.OwnRecords.StageEmptied();
        var batch = replica.CommitAll();

        Assert.Equal(DotSet.Empty, replica.Clock);
        Assert.Equal(0, replica.KeyCount);
        Assert.Equal(0, replica.Log.EntryCount);
        Assert.Equal(0, replica.Log.DeltaBytes);
        Assert.Equal(new MerkleTree().Root, replica.HashTree.Root);

        // No dot is assigned twice, neither by the running replica nor after a restart from the log or from a snapshot.
        var replayed = TestReplicas.New(0);
        TestReplicas.Feed(replayed, batch.Records);
        var restored = TestReplicas.New(7);
        TestReplicas.Feed(restored, replica.Snapshot(100));
        replica.Stage(DataType.Set, Key, Operation.AddToSet("x"), TestReplicas.Now);
        replica.Abort();
        foreach (var again in (Replica[])[replica, replayed, restored])
        {
            Assert.Equal(TestReplicas.Id(0), again.Self);
            Assert.True(again.Write(DataType.Set, Key, Operation.AddToSet("c"))!.First > last);
        }

        TestReplicas.Sync(peer, restored);
        Assert.Equal("[61,62,63]", peer.Value(Key));
        Assert.Equal(1, peer.Clock.RangeCount);
    }

    [Fact(DisplayName = "A fallback drops the hints of a key with all their dots, and accepts them again from a peer")]
    public void Hints_of_a_key_are_dropped_whole()
    {
        var (fallback, primary) = (TestReplicas.New(0), TestReplicas.New(1));
        fallback.Write(DataType.Set, Key, Operation.AddToSet("a"));
        fallback.Write(DataType.Set, Other, Operation.AddToSet("b"));
        var last = fallback.Write(DataType.Set, Key, Operation.AddToSet("c"))!.Last;
        TestReplicas.Sync(primary, fallback);
        var dots = fallback.OwnRecords.DotsOfKey(Key)!;

        Assert.True(fallback.OwnRecords.TryStageHintsDropped([Key]));
        var batch = fallback.CommitAll();

        Assert.Equal(primary.Clock.Except(dots), fallback.Clock);
        Assert.Equal("nothing", fallback.Value(Key));
        Assert.Equal("[62]", fallback.Value(Other));
        TestReplicas.AssertAuditIsTrue(fallback);
        Assert.Equal(DotSet.Empty, fallback.OwnRecords.DotsOfKey(Key));
        Assert.False(fallback.OwnRecords.TryStageHintsDropped([Key]));
        Assert.Equal(RecordKind.HintsDropped, Assert.Single(batch.Records).Kind);

        TestReplicas.Sync(fallback, primary);
        TestReplicas.AssertSame(primary, fallback);
        Assert.True(fallback.Write(DataType.Set, Key, Operation.AddToSet("d"))!.First > last);
    }

    [Fact(DisplayName = "No hints are dropped if some dot cannot be attributed to a key")]
    public void Hints_are_kept_where_dots_cannot_be_attributed()
    {
        var (fallback, peer) = (TestReplicas.New(0), TestReplicas.New(1));
        peer.Write(DataType.Set, Other, Operation.AddToSet("b"));
        fallback.Write(DataType.Set, Key, Operation.AddToSet("a"));
        TestReplicas.Feed(fallback, TestReplicas.Everything(peer, 9));

        Assert.False(fallback.OwnRecords.TryStageHintsDropped([Key]));

        Assert.False(fallback.HasPending);
        Assert.Null(fallback.OwnRecords.DotsOfKey(Key));
    }

    [Fact(DisplayName = "A new replica id starts at dot 1, and the dots of the old id do not change")]
    public void A_new_replica_id_starts_at_one()
    {
        var replica = TestReplicas.New(0);
        var counter = Key.Of("counters", "b", "k");
        replica.Write(DataType.Counter, counter, new Operation.Increment(5));

        replica.OwnRecords.StageIdentity(TestReplicas.Id(3));
        replica.CommitAll();
        var delta = replica.Write(DataType.Counter, counter, new Operation.Increment(2))!;

        Assert.Equal(TestReplicas.Id(3), replica.Self);
        Assert.Equal(1, delta.First);
        Assert.Equal("7", replica.Value(counter));
        Assert.Equal(DotSet.Of(TestReplicas.Id(0), 1, 1).Union(DotSet.Of(TestReplicas.Id(3), 1, 1)), replica.Clock);
    }

    [Fact(DisplayName = "Replaying written batches gives the same replica, also from a snapshot and the later batches")]
    public void Replay_gives_the_same_replica()
    {
        var (live, source, random) = (TestReplicas.New(0), TestReplicas.New(1), new Random(3));
        var log = new List<byte[]>();
        var (snapshot, snapshotAt) = (new List<Record>(), 0);

        for (var i = 0; i < 200; i++)
        {
            var key = Key.Of("sets", "b", $"k{random.Next(20)}");
            live.Stage(DataType.Set, key, random.Next(4) == 0 ? Operation.Delete.Instance : Operation.AddToSet($"e{random.Next(30)}"), TestReplicas.Now);
            source.Write(DataType.Set, key, Operation.AddToSet($"s{random.Next(30)}"));
            if (i % 7 == 0) foreach (var record in source.Missing(live.Clock, 300).Records) Assert.True(live.Stage(record, out _));
            if (i % 3 == 0) Log(live.CommitAll());
            if (i % 50 == 49) live.Abort();
            if (i == 120) (snapshot, snapshotAt) = ([.. live.Snapshot(500)], log.Count);
        }

        Log(live.CommitAll());
        var (replayed, restored) = (TestReplicas.New(0), TestReplicas.New(9));
        Replay(replayed, log);
        TestReplicas.Feed(restored, snapshot);
        Replay(restored, log[snapshotAt..]);

        TestReplicas.AssertSame(live, replayed);
        TestReplicas.AssertSame(live, restored);
        TestReplicas.AssertAuditIsTrue(restored);
        Assert.Equal((live.Log.EntryCount, live.Log.DeltaBytes), (restored.Log.EntryCount, restored.Log.DeltaBytes));
        Assert.Equal((live.Log.EntryCount, live.Log.DeltaBytes), (replayed.Log.EntryCount, replayed.Log.DeltaBytes));
        Assert.Equal(live.Self, restored.Self);
        Assert.True(snapshot.Count > 6, "The snapshot must have several chunks.");

        void Log(Batch batch)
        {
            var writer = new WireWriter();
            batch.Write(writer);
            log.Add(writer.ToArray());
        }

        static void Replay(Replica replica, IEnumerable<byte[]> log)
        {
            foreach (var bytes in log)
            {
                Assert.True(Batch.TryRead(bytes, out var records, out var error), error.ToString());
                foreach (var record in records) Assert.True(replica.Stage(record, out error), error.ToString());
                replica.CommitAll();
            }
        }
    }

    [Fact(DisplayName = "An empty batch needs no write and no commit")]
    public void An_empty_batch_is_nothing()
    {
        var replica = TestReplicas.New(0);

        var batch = replica.Seal();

        Assert.True(batch.IsEmpty);
        Assert.False(replica.HasPending);
        replica.Commit(batch);
        replica.Commit(batch);
    }
}
