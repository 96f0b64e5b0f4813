using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Replicas;

/// <summary>The dots of retired ids get new names. Nothing else changes, in whatever order the records arrive.</summary>
public sealed class IdCompactionTests
{
    private static readonly Key Visits = Key.Of("counters", "b", "visits");
    private static readonly Key Tags = Key.Of("sets", "b", "tags");

    [Fact(DisplayName = "The binary form of an id compaction does not change")]
    public void Golden_bytes()
    {
        var idCompaction = new IdCompaction(Incarnation(2), 4, [new CompactedId(Incarnation(1), 1, 3, 1)]);

        Assert.Equal("0101610200000000000000040101610100000000000000010301", Show.Hex(idCompaction.ToRecord().Bytes));
    }

    [Fact(DisplayName = "After a compaction the values are the same and the clock has one run for the node")]
    public void A_compaction_changes_only_names()
    {
        var node = InSecondIncarnation(out _);
        var before = node.Value(Tags);

        Assert.True(node.TryStageCompaction());
        node.CommitAll();

        Assert.Equal(before, node.Value(Tags));
        Assert.Equal("5", node.Value(Visits));
        Assert.Empty(node.Compactions.RetiredIds);
        Assert.Equal([Incarnation(2)], node.Clock.Replicas);
        Assert.Equal(1, node.Clock.RangeCount);
    }

    [Fact(DisplayName = "An increment merges the shares of earlier incarnations into one, once there are four and all members have them")]
    public void Shares_become_one()
    {
        var node = TestReplicas.New(0);
        for (var i = 0; i < Fold.SharesMin; i++)
        {
            TestReplicas.Agree(node);
            node.Write(DataType.Counter, Visits, new Operation.Increment(5));
            node.RestartAndCompact();
        }

        node.Write(DataType.Counter, Visits, new Operation.Increment(1));
        Assert.Equal(Fold.SharesMin + 1, node.ItemCount(Visits));
        Assert.True(node.Settled.AwaitsAgreement);

        TestReplicas.Agree(node);
        node.Write(DataType.Counter, Visits, new Operation.Increment(1));

        // The merged share, and the share of this incarnation.
        Assert.Equal(2, node.ItemCount(Visits));
        Assert.Equal("22", node.Value(Visits));
    }

    [Fact(DisplayName = "While there are older members, the next increment sums the shares of earlier incarnations into one")]
    public void Shares_without_chains_become_one()
    {
        var node = TestReplicas.New(0);
        node.WriteOldForm(DataType.Counter, Visits, new Operation.Increment(5));
        node.RestartAndCompact();

        node.WriteOldForm(DataType.Counter, Visits, new Operation.Increment(1));

        Assert.Equal("6", node.Value(Visits));
        Assert.Equal(1, node.ItemCount(Visits));
    }

    [Fact(DisplayName = "A delta with old names that arrives after the compaction is understood, and a repeated one changes nothing")]
    public void Old_names_are_understood()
    {
        var node = InSecondIncarnation(out var deltas);
        node.TryStageCompaction();
        var idCompaction = node.CommitAll().Records[0];
        var peer = TestReplicas.New(1);
        TestReplicas.Feed(peer, [idCompaction]);

        TestReplicas.Feed(peer, [.. deltas, .. deltas]);

        Assert.Equal(node.Clock, peer.Clock);
        AssertSame(node, peer);
    }

    [Fact(DisplayName = "An item removed under its old name, before the compaction arrived, is removed under its new name too")]
    public void A_remove_under_the_old_name_counts()
    {
        var node = InSecondIncarnation(out _);
        var peer = TestReplicas.New(1);
        TestReplicas.Sync(peer, node);
        peer.Write(DataType.Set, Tags, Operation.RemoveFromSet("red"));
        node.TryStageCompaction();
        node.CommitAll();

        TestReplicas.Sync(peer, node);
        TestReplicas.Sync(node, peer);

        Assert.Equal(node.Clock, peer.Clock);
        AssertSame(node, peer);
        Assert.DoesNotContain("red", ((DataValue.Elements)node.Read(Tags)!).Texts);
    }

    [Fact(DisplayName = "A dot that arrived under its new name before the compaction, and is dead under its old name, is dead")]
    public void A_dot_known_by_both_names_is_one()
    {
        var node = InSecondIncarnation(out _);
        var (peer, late) = (TestReplicas.New(1), TestReplicas.New(2));
        TestReplicas.Sync(late, node);
        late.Write(DataType.Set, Tags, Operation.RemoveFromSet("red"));
        node.TryStageCompaction();
        var idCompaction = node.CommitAll().Records[0];
        TestReplicas.Sync(peer, node);

        // Send a key state with new names to a replica that knows only the old ones.
        var states = new KeyStates.Builder(peer.Table, peer.Clock, DotSet.Empty);
        states.Add(Tags, peer.Durable.Keys[Tags], peer.Durable.LoggedDotsOf(Tags));
        TestReplicas.Feed(late, [states.Build()]);
        TestReplicas.Feed(late, [idCompaction]);

        TestReplicas.Sync(node, late);
        TestReplicas.Sync(late, node);
        Assert.Equal(node.Clock, late.Clock);
        AssertSame(node, late);
        Assert.DoesNotContain("red", ((DataValue.Elements)late.Read(Tags)!).Texts);
    }

    [Fact(DisplayName = "A context from before the compaction still covers the same dots")]
    public void An_old_context_still_removes()
    {
        var node = InSecondIncarnation(out _);
        var observed = node.Clock;
        node.TryStageCompaction();
        node.CommitAll();

        node.Write(DataType.Set, Tags, Operation.RemoveFromSet("red"), observed);

        Assert.DoesNotContain("red", ((DataValue.Elements)node.Read(Tags)!).Texts);
    }

    [Fact(DisplayName = "Two compactions of one id by incarnations that did not know of each other give one result, in either order")]
    public void Compacted_twice()
    {
        var node = InSecondIncarnation(out var deltas);
        node.TryStageCompaction();
        var one = node.CommitAll().Records[0];
        var other = new IdCompaction(Incarnation(3), 9, [new CompactedId(Incarnation(1), 1, node.Clock.LastOf(Incarnation(2)) - 1, 1)]).ToRecord();
        var (first, second) = (TestReplicas.New(1), TestReplicas.New(2));

        TestReplicas.Feed(first, [.. deltas, one, other]);
        TestReplicas.Feed(second, [other, .. deltas, one]);

        Assert.Equal(first.Clock, second.Clock);
        AssertSame(first, second);
        Assert.Equal("5", first.Value(Visits));
    }

    [Slow]
    [Fact(DisplayName = "After a thousand incarnations the first names are still understood, with one renaming each")]
    public void Old_names_lead_to_current_names()
    {
        var node = InSecondIncarnation(out var deltas);
        for (var incarnation = 3UL; incarnation < 1000; incarnation++)
        {
            node.TryStageCompaction();
            node.CommitAll();
            node.OwnRecords.StageIdentity(Incarnation(incarnation));
            node.CommitAll();
        }

        node.TryStageCompaction();
        node.CommitAll();
        TestReplicas.Feed(node, deltas);

        Assert.Equal("5", node.Value(Visits));
        Assert.Equal(1, node.Clock.RangeCount);
        Assert.All(node.Table.Renamings, renaming => Assert.Equal(Incarnation(999), node.Table[renaming.To]));
    }

    [Fact(DisplayName = "A snapshot and a full transfer contain the id compactions")]
    public void Compactions_are_in_snapshots_and_transfers()
    {
        var node = InSecondIncarnation(out var deltas);
        node.TryStageCompaction();
        node.CommitAll();
        var (restored, filled) = (TestReplicas.New(5), TestReplicas.New(1));

        TestReplicas.Feed(restored, [.. node.Snapshot(100)]);
        TestReplicas.Feed(filled, TestReplicas.Everything(node, 7, 100));
        TestReplicas.Feed(restored, deltas);
        TestReplicas.Feed(filled, deltas);

        Assert.Equal(node.Clock, restored.Clock);
        Assert.Equal(node.Clock, filled.Clock);
        AssertSame(node, restored);
        AssertSame(node, filled);
    }

    [Fact(DisplayName = "A reader of two replicas, of which only one knows the compaction, sees each dot once")]
    public void A_reader_learns_the_names()
    {
        var node = InSecondIncarnation(out _);
        var peer = TestReplicas.New(1);
        TestReplicas.Sync(peer, node);
        node.TryStageCompaction();
        node.CommitAll();
        node.Write(DataType.Set, Tags, Operation.RemoveFromSet("red"));
        var reader = new KeyReader();

        foreach (var idCompaction in node.Compactions.For(peer.Clock)) Assert.True(reader.TryLearn(idCompaction, out _));
        Assert.True(reader.TryJoin(peer.StateOf(Tags), out _));
        Assert.True(reader.TryJoin(node.StateOf(Tags), out _));

        Assert.Equal(node.Value(Tags), Show.Of(reader.Value));
    }

    [Fact(DisplayName = "A replica that does not know which states its own is joined with sends all names")]
    public void All_names_are_sent()
    {
        var node = InSecondIncarnation(out _);
        var peer = TestReplicas.New(1);
        TestReplicas.Sync(peer, node);
        node.TryStageCompaction();
        node.CommitAll();
        var reader = new KeyReader();

        foreach (var idCompaction in node.Compactions.All()) Assert.True(reader.TryLearn(idCompaction, out _));
        Assert.True(reader.TryJoin(node.StateOf(Tags), out _));

        Assert.True(reader.Covers(peer.Clock));
        Assert.Equal(node.DigestOf(Tags), reader.Digest);
        Assert.Empty(peer.Compactions.All());
    }

    [Theory(DisplayName = "A malformed id compaction is refused")]
    [InlineData("0201610200000000000000040101610100000000000000010301")] // another version
    [InlineData("0101610200000000000000040101620100000000000000010301")] // an id of another node
    [InlineData("0101610200000000000000040101610200000000000000010301")] // the own id
    [InlineData("0101610200000000000000030101610100000000000000010301")] // names up to the event
    [InlineData("010161020000000000000004010161010000000000000001030100")] // more bytes
    public void Malformed_compactions_are_refused(string hex)
    {
        var node = TestReplicas.New(0);

        Assert.False(node.Stage(new Record(RecordKind.IdCompaction, Convert.FromHexString(hex)), out var error));

        Assert.NotEqual(default, error);
        Assert.False(node.HasPending);
    }

    private static ReplicaId Incarnation(ulong generation) => new(NodeName.Of("a"), generation);

    /// <summary>Node a in its second incarnation, with the deltas of the three dots from its first.</summary>
    private static Replica InSecondIncarnation(out List<Record> deltas)
    {
        var node = new Replica(Incarnation(1));
        deltas =
        [
            new Record(RecordKind.Delta, node.Write(DataType.Counter, Visits, new Operation.Increment(5))!.Bytes),
            new Record(RecordKind.Delta, node.Write(DataType.Set, Tags, Operation.AddToSet("red", "blue"))!.Bytes),
        ];
        node.OwnRecords.StageIdentity(Incarnation(2));
        node.CommitAll();
        return node;
    }

    private static void AssertSame(Replica one, Replica other)
    {
        Assert.Equal(one.HashTree.Root, other.HashTree.Root);
        Assert.Equal(one.Value(Visits), other.Value(Visits));
        Assert.Equal(one.Value(Tags), other.Value(Tags));
    }
}
