using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Replicas;

/// <summary>Former bugs in the interaction of id compactions, trimming and the limits of the log.</summary>
public sealed class IdCompactionCounterExamples
{
    private static readonly Key K = Key.Of("sets", "b", "k");
    private static readonly Key J = Key.Of("sets", "b", "j");

    [Fact(DisplayName = "An entry that is trimmed in part and then removed leaves no gap in the log")]
    public void A_trim_in_part_and_then_the_bound()
    {
        var node = TestReplicas.New(0, new ReplicaOptions { LogDeltaBytesMax = 1 });
        Add(node, K, "x");              // 1-2
        Add(node, J, "x");              // 3-4
        Add(node, K, "y");              // 5
        var peer = TestReplicas.New(1, new ReplicaOptions { LogEntriesMax = 2 });
        TestReplicas.Sync(peer, node);      // key states: K has 1-2 and 5
        peer.Trim(DotSet.Of(node.Self, 1, 4));
        Add(peer, Key.Of("sets", "b", "l"), "z");
        Add(peer, Key.Of("sets", "b", "m"), "z"); // removes the entry of K
        var third = DotSet.Of(node.Self, 1, 4);
        Assert.NotEqual(SyncNeed.Nothing, peer.Missing(third, 1000).Need);
    }

    [Fact(DisplayName = "A peer has the past of a key although a trimmed part of its entry was compacted since")]
    public void A_trim_in_part_and_then_a_compaction()
    {
        var options = new ReplicaOptions { LogDeltaBytesMax = 1 };
        var node = new Replica(Incarnation(1), options);
        Add(node, K, "x");
        var trimmed = node.Clock;
        NewIncarnation(node, Incarnation(2));
        Add(node, K, "y");
        var peer = TestReplicas.New(1, options);
        TestReplicas.Sync(peer, node);      // key states: one entry with the dots of both ids
        peer.Trim(trimmed);
        IdCompaction(node);

        TestReplicas.Sync(peer, node);

        Assert.True(peer.HasWithPast(K, delta: null, node.Clock));
    }

    [Fact(DisplayName = "A fallback that learns a compaction can hand off all dots of it")]
    public void A_compaction_is_sent_whole()
    {
        var node = new Replica(Incarnation(1));
        var d1 = Rec(node.Write(DataType.Counter, J, new Operation.Increment(5)));
        NewIncarnation(node, Incarnation(2));
        Add(node, K, "red");
        var primary = TestReplicas.New(1);
        TestReplicas.Sync(primary, node);
        NewIncarnation(node, Incarnation(3));
        IdCompaction(node);
        var fallback = TestReplicas.New(2);
        TestReplicas.Feed(fallback, [d1]);
        TestReplicas.Feed(fallback, node.Compactions.For(fallback.Clock)); // the answer to an Offer
        TestReplicas.Sync(primary, fallback);
        node.Write(DataType.Set, K, Operation.RemoveFromSet("red"));
        TestReplicas.Sync(primary, node);
        Assert.Equal(node.Clock, primary.Clock);
        Assert.Equal(node.Value(K), primary.Value(K));
    }

    [Fact(DisplayName = "Dots that arrive after the compaction of their id are compacted once, not repeatedly")]
    public void Late_dots_of_a_compacted_id()
    {
        var node = new Replica(Incarnation(1));
        var other = new Replica(Incarnation(1));
        TestReplicas.Feed(other, [Rec(Add(node, K, "x"))]);
        var late = Rec(Add(other, K, "y"));
        NewIncarnation(node, Incarnation(2));
        IdCompaction(node);
        TestReplicas.Feed(node, [late]);
        for (var i = 0; i < 5 && node.TryStageCompaction(); i++) node.CommitAll();
        Assert.Empty(node.Compactions.RetiredIds);
    }

    [Fact(DisplayName = "The first part of a sync contains the id compactions, however small the parts are")]
    public void Compactions_come_first()
    {
        var node = new Replica(Incarnation(1, "c"), new ReplicaOptions { LogDeltaBytesMax = 1 });
        Add(node, K, "x");
        var peer = TestReplicas.New(4);
        TestReplicas.Sync(peer, node);
        NewIncarnation(node, Incarnation(2, "c"));
        IdCompaction(node);
        var a = TestReplicas.New(0);
        TestReplicas.Feed(node, [Rec(Add(a, K, "y"))]);
        for (var i = 0; i < 20 && !peer.Clock.Equals(node.Clock); i++)
        {
            foreach (var record in peer.Clock.Equals(node.Clock) ? [] : node.Missing(peer.Clock, 1).Records) { peer.Stage(record, out _); peer.CommitAll(); }
        }

        Assert.Equal(node.Clock, peer.Clock);
    }

    [Fact(DisplayName = "A log entry with some dots renamed leaves no gap when the others are renamed")]
    public void Log_entries_known_in_part_by_new_names()
    {
        var node = new Replica(Incarnation(1), new ReplicaOptions { LogDeltaBytesMax = 1 });
        var d1 = Rec(Add(node, K, "x"));
        Add(node, K, "y");
        var late = TestReplicas.New(1);
        TestReplicas.Sync(late, node);          // one range of K: 1-3
        NewIncarnation(node, Incarnation(2));
        Assert.True(node.TryStageCompaction());
        var idCompaction = node.CommitAll().Records[0];
        var p = TestReplicas.New(2);
        TestReplicas.Feed(p, [idCompaction, d1]);       // two of the three, under new names
        var states = new KeyStates.Builder(p.Table, p.Clock, DotSet.Empty);
        states.Add(K, p.Durable.Keys[K], p.Durable.LoggedDotsOf(K));
        TestReplicas.Feed(late, [states.Build(), idCompaction]);
        Assert.NotEqual(SyncNeed.Nothing, late.Missing(DotSet.Empty, 10000).Need);
    }

    [Fact(DisplayName = "A snapshot also contains the new names that lost against others")]
    public void The_loser_of_two_compactions()
    {
        var node = new Replica(Incarnation(1));
        Add(node, K, "x", "y"); // 1-3
        NewIncarnation(node, Incarnation(2));
        IdCompaction(node);
        TestReplicas.Feed(node, [new IdCompaction(Incarnation(3), 9, [new CompactedId(Incarnation(1), 1, 3, 5)]).ToRecord()]);
        var again = TestReplicas.New(1);
        TestReplicas.Feed(again, node.Snapshot(1000));
        var loser = DotSet.Of(Incarnation(3), 5, 7);
        Assert.Equal(node.Resolve(loser), again.Resolve(loser));
    }

    [Fact(DisplayName = "A log entry that extends beyond a compaction leaves no gap")]
    public void Log_entries_across_the_end_of_a_compaction()
    {
        var node = new Replica(Incarnation(1), new ReplicaOptions { LogDeltaBytesMax = 1 });
        Add(node, K, "x", "y", "z");        // 1-4
        var late = TestReplicas.New(1);
        TestReplicas.Sync(late, node);
        TestReplicas.Feed(late, [new IdCompaction(Incarnation(2), 9, [new CompactedId(Incarnation(1), 1, 2, 1)]).ToRecord()]);
        Assert.NotEqual(SyncNeed.Nothing, late.Missing(DotSet.Empty, 10000).Need);
    }

    [Fact(DisplayName = "Compactions that form a cycle do not cause an endless loop")]
    public void Compactions_in_a_cycle()
    {
        var node = TestReplicas.New(3);

        TestReplicas.Feed(node,
        [
            new IdCompaction(Incarnation(2), 10, [new CompactedId(Incarnation(1), 1, 3, 1)]).ToRecord(),
            new IdCompaction(Incarnation(1), 10, [new CompactedId(Incarnation(2), 1, 3, 1)]).ToRecord(),
            Rec(Add(new Replica(Incarnation(1)), K, "x")),
        ]);

        Assert.Equal("[78]", node.Value(K));
    }

    [Fact(DisplayName = "A snapshot of an emptied replica that knows a compaction restores an empty replica that knows it")]
    public void An_emptied_replica_comes_back_empty()
    {
        var node = new Replica(Incarnation(1));
        Add(node, K, "x");
        NewIncarnation(node, Incarnation(2));
        IdCompaction(node);
        var fallback = TestReplicas.New(1);
        TestReplicas.Sync(fallback, node);
        fallback.OwnRecords.StageEmptied();
        fallback.CommitAll();
        var again = TestReplicas.New(1);

        TestReplicas.Feed(again, fallback.Snapshot(1000));

        Assert.True(again.Clock.IsEmpty);
        Assert.Equal(fallback.Resolve(DotSet.Of(Incarnation(1), 1, 2)), again.Resolve(DotSet.Of(Incarnation(1), 1, 2)));
    }

    [Fact(DisplayName = "If a faulty peer has used up the counter, writes are refused and create no records that cannot be read")]
    public void A_used_up_counter()
    {
        var evil = TestReplicas.New(0);
        var record = new Core.Wire.WireWriter(16);
        record.WriteByte(1);
        record.WriteVarint((ulong)DotSet.CounterMax - 4);
        TestReplicas.Feed(evil, [new Record(RecordKind.Emptied, record.ToArray())]);

        var result = evil.Stage(DataType.Set, K, Operation.AddToSet("x"), TestReplicas.Now);

        Assert.Equal(OperationProblem.TooLarge, result.Error?.Problem);
        Assert.False(evil.HasPending);
    }

    [Fact(DisplayName = "A write that supersedes a renamed dot sends the new name to a peer that knows only the old one, also after a restart")]
    public void A_write_explains_the_names_that_it_uses()
    {
        var visits = Key.Of("counters", "b", "visits");
        var node = new Replica(Incarnation(1));
        node.WriteOldForm(DataType.Counter, visits, new Operation.Increment(1));
        var peer = TestReplicas.New(1);
        TestReplicas.Sync(peer, node);
        NewIncarnation(node, Incarnation(2));
        IdCompaction(node);
        var again = TestReplicas.New(2);
        TestReplicas.Feed(again, node.Snapshot(1000));

        // A share without a chain supersedes the share of the retired id.
        var delta = again.WriteOldForm(DataType.Counter, visits, new Operation.Increment(1))!;
        List<Record> records = [];
        again.TryPast(delta, known: again.Clock, records);
        TestReplicas.Feed(peer, [.. records, Rec(delta)]);

        Assert.Equal("2", peer.Value(visits));
        Assert.Equal(again.Clock, peer.Clock);

        // The next write uses no new names, so it is sent alone.
        records.Clear();
        again.TryPast(again.WriteOldForm(DataType.Counter, visits, new Operation.Increment(1))!, known: again.Clock, records);
        Assert.Empty(records);
    }

    private static ReplicaId Incarnation(ulong generation, string node = "a") => new(NodeName.Of(node), generation);

    private static Record Rec(Delta? delta) => new(RecordKind.Delta, delta!.Bytes);

    private static Delta Add(Replica replica, Key key, params string[] elements) => replica.Write(DataType.Set, key, Operation.AddToSet(elements))!;

    private static void NewIncarnation(Replica replica, ReplicaId id)
    {
        replica.OwnRecords.StageIdentity(id);
        replica.CommitAll();
    }

    private static void IdCompaction(Replica replica)
    {
        Assert.True(replica.TryStageCompaction());
        replica.CommitAll();
    }
}
