using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>Concurrent and repeated writes of a document.</summary>
public sealed class DocumentMergeTests
{
    private readonly DocumentCopies _copies = new();

    private Replica A => _copies.A;

    private Replica B => _copies.B;

    [Fact]
    public void Concurrent_edits_of_one_member_merge_as_documented()
    {
        AssertRace("1", Set("{'a':1}"), Set("'later'"), "{'m':'later'}");
        AssertRace("1", Set("'earlier'"), Set("{'a':1}"), "{'m':{'a':1}}");
        AssertRace("1", Increment(2), Increment(4), "{'m':7}");
        AssertRace("1", Increment(2), Set("10"), "{'m':12}");
        AssertRace("1", Set("1.5"), Increment(2), "{'m':1.5}");
        AssertRace("1", Set("2"), Remove, "{'m':2}");
        AssertRace("1", Increment(2), Remove, "{'m':2}");
        AssertRace("1", Set("{'a':1,'b':1}"), Set("{'b':2,'c':2}"), "{'m':{'a':1,'b':2,'c':2}}");
        AssertRace("{'a':1}", Remove, Enter(("a", Set("2"))), "{}");
        AssertRace("{}", Enter(("a", Set("1"))), Enter(("b", Set("2"))), "{'m':{'a':1,'b':2}}");
        AssertRace("{}", Enter(("a", Set("1"))), Enter(("a", Default("2"))), "{'m':{'a':1}}");
        AssertRace("{}", Enter(("a", Append("1"))), Enter(("a", Increment(2))), "{'m':{'a':[1]}}");
        AssertRace("[0]", Append("1", "2"), Append("1"), "{'m':[0,1,2,1]}");
        AssertRace("[0]", Append("1"), Set("[5]"), "{'m':[5,1]}");
        AssertRace("[0]", Set("null"), Append("1"), "{'m':null}");
    }

    [Fact]
    public void Twelve_additions_to_a_missing_cart_give_twelve_lines_however_often_they_are_repeated()
    {
        for (var line = 0; line < 12; line++)
        {
            var id = _copies.NewId();
            var add = Edit("", Default("{'lines':[],'n':100}", Enter(("lines", Append($"{line}")), ("n", Increment(1)))));
            foreach (var at in (int[])[line, line, line + 1]) _copies.Write(_copies.All[at % 3], add, id);
        }

        Assert.Equal("{'lines':[0,1,2,3,4,5,6,7,8,9,10,11],'n':112}", _copies.Settled());
    }

    [Fact]
    public void A_retry_on_another_node_does_not_undo_later_writes()
    {
        AssertRetry(Put("{'b':1}"), [Operation.Delete.Instance], Missing);
        AssertRetry(Put("{'b':1}"), [Put("{'c':1}")], "{'c':1}");
        AssertRetry(Put("{'b':1}"), [Put("{'c':1}"), Operation.Delete.Instance], Missing);
        AssertRetry(Put("{'b':{'c':1}}"), [Edit("/b", Set("{'d':1}"))], "{'b':{'d':1}}");
        AssertRetry(Edit("/a", Set("1")), [Edit("/a", Set("2"))], "{'a':2}");
        AssertRetry(Edit("/a", Set("1")), [Edit("/a", Set("2")), Edit("/a", Remove)], "{}");
        AssertRetry(Edit("/a", Set("1")), [Put("{'c':1}")], "{'c':1}");
        AssertRetry(Edit("/a", Increment(1)), [Edit("/a", Set("10"))], "{'a':10}");
        AssertRetry(Edit("/l", Append("1")), [Edit("/l", Set("[]"))], "{'a':0,'l':[]}");
    }

    [Theory]
    [InlineData("", "{'a':1}", "{'a':2}")]
    [InlineData("/a", "1", "2")]
    public void Of_two_writes_that_replace_each_other_one_stays(string place, string first, string second)
    {
        _copies.Start("{'a':0}");
        (string Json, WriteId Id)[] writes = [(first, _copies.NewId()), (second, _copies.NewId())];

        foreach (var (json, id) in writes) _copies.Write(A, Edit(place, Set(json)), id);
        foreach (var (json, id) in Enumerable.Reverse(writes)) _copies.Write(B, Edit(place, Set(json)), id);

        Assert.Equal("{'a':2}", _copies.Settled());
    }

    [Fact]
    public void A_retry_stays_in_a_document_that_the_delete_has_not_seen()
    {
        _copies.Start("{'a':0}");
        var id = _copies.NewId();
        _copies.Write(A, Edit("/a", Set("1")), id);
        _copies.Write(A, Operation.Delete.Instance);

        _copies.Write(B, Put("{'a':2,'b':2}"));
        _copies.Write(B, Edit("/a", Set("1")), id);

        Assert.Equal("{'a':1,'b':2}", _copies.Settled());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replica_that_lacks_the_first_attempt_does_not_let_a_retry_undo_a_later_put(bool isFallbackWithoutNote)
    {
        var id = _copies.NewId();
        _copies.Write(A, Put("{'v':1}"), id);
        if (isFallbackWithoutNote) _copies.Write(A, Operation.Delete.Instance);
        Deliver(B, _copies.Write(A, Put("{'v':2}")));

        var context = new WriteContext(_copies.Now, MayRemove: !isFallbackWithoutNote, Id: id);
        var retry = B.Stage(DataType.Document, Order, Put("{'v':1}"), context);

        Assert.Equal(OperationProblem.NeedsState, retry.Error?.Problem);
        Assert.Equal("{'v':2}", _copies.Settled());
    }

    [Fact]
    public void An_attempt_that_has_expired_only_here_is_removed_together_with_its_members()
    {
        var id = _copies.NewId();
        var life = new TimeToLive(TimeSpan.FromSeconds(1));
        _copies.Write(A, Put("{'o':{}}"), life: life);
        var first = _copies.Write(A, Edit("/o/p", Set("{'a':1}")), id);
        _copies.Write(A, Operation.Touch.Instance, life: life with { Renewed = TimeToLive.Never });
        _copies.Now += TimeSpan.FromMinutes(1);
        _copies.Write(B, Put("{'o':{}}"), life: life);
        _copies.Write(B, Edit("/o/p", Set("{'a':1}")), id);
        Deliver(B, first);

        _copies.Write(B, Edit("/o", Set("{'b':2}")));

        Assert.Equal("{'o':{'b':2}}", _copies.Settled());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replica_whose_memory_has_lost_a_marker_does_not_sweep_the_members(bool isAudited)
    {
        _copies.Start("{'a':1,'b':2}");
        DamageInjector.Spoil(A, Order, DamageKind.LoseItem);
        Deliver(A, _copies.Write(B, Edit("/a", Set("3"))));
        A.Settled.CompleteSince = A.Clock;
        if (isAudited)
        {
            // An audit adapts the hash tree to the items before it repairs them.
            A.Views.Open();
            var items = StateHash.Of(Order, A.Durable.TreeOf(Order), A.Table);
            A.HashTree.Add(Order.Hash, unchecked(items - A.HashTree.Leaves[MerkleTree.LeafOf(Order.Hash)]));
        }

        Sweep(A);
        TestReplicas.Sync(B, A);

        Assert.Equal("{'a':3,'b':2}", TextAt(B));
    }

    [Theory]
    [InlineData(false, "{'a':1}")]
    [InlineData(true, Missing)]
    public void A_full_replica_frees_a_document_whole_or_not_at_all(bool isDeleted, string atThird)
    {
        _copies.Start("{'a':1}");
        _copies.Write(B, Edit("/a", Set("2")));
        Deliver(A, _copies.Write(B, Edit("/a", Set("3"))));
        if (isDeleted) _copies.Write(B, Operation.Delete.Instance);
        var page = A.Removed.Pages().Single();

        A.Removed.Stage(page, B.Removed.Find(page, A.Clock).ToHashSet(), Slicer.Unlimited).GetResult();
        TestReplicas.Feed(_copies.C, A.Seal().Records);

        Assert.Equal(atThird, TextAt(_copies.C));
    }

    [Fact]
    public void A_replica_that_has_only_an_edit_does_not_take_the_document_for_missing()
    {
        var id = _copies.NewId();
        _copies.Write(B, Put("{'n':1}"), id);
        Deliver(A, _copies.Write(B, Edit("/n", Increment(1))));

        Assert.Equal(OperationProblem.NeedsState, _copies.Try(A, Patch("{'b':1}")).Error?.Problem);
        Assert.Equal(OperationProblem.NeedsState, _copies.Try(A, Put("{'n':1}"), id).Error?.Problem);
        Assert.Equal("{'n':2}", _copies.Settled());
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("/o", 1)]
    public void Orphans_are_invisible_and_are_swept_after_a_restart(string removed, int itemsLeft)
    {
        _copies.Start("{'o':{'a':1}}");
        _copies.Write(A, removed.Length == 0 ? Operation.Delete.Instance : Edit(removed, Remove));
        _copies.Write(B, Edit("/o", Enter(("a", Set("{'b':2}")), ("n", Increment(1)), ("l", Append("1")))));
        _copies.Merged();
        var restarted = TestReplicas.New(0);
        TestReplicas.Feed(restarted, A.Snapshot(10_000));
        Assert.Equal(itemsLeft > 0, restarted.Has(Order));
        Assert.True(restarted.ItemCount(Order) > itemsLeft);

        TestReplicas.AgreeAndCleanUp(restarted, B);

        Assert.Equal(itemsLeft, B.ItemCount(Order));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_document_expires_with_its_edits_and_begins_anew(bool typeHasTimeToLive)
    {
        var life = new TimeToLive(typeHasTimeToLive ? TimeToLive.Never : null);
        _copies.Write(A, Put("{'a':1,'l':[0]}"), life: life with { Renewed = TimeSpan.FromMinutes(1) });
        _copies.Write(A, Edit("", Enter(("b", Set("{'c':1}")), ("n", Increment(5)), ("l", Append("1")))), life: life);

        _copies.Now += TimeSpan.FromMinutes(1);
        Assert.Equal(OperationProblem.NotPresent, _copies.Try(A, Edit("/a", Set("2")), life: life).Error?.Problem);
        _copies.Write(A, Edit("", Default("{}", Enter(("n", Increment(1)), ("l", Append("2"))))), life: life);

        Assert.Equal("{'l':[2],'n':1}", _copies.Settled());
    }

    private static void AssertRace(string start, DocumentStep earlier, DocumentStep later, string expected)
    {
        var copies = new DocumentCopies();
        copies.Start($"{{'m':{start}}}");
        copies.Write(copies.B, Edit("/m", earlier));
        copies.Write(copies.A, Edit("/m", later));
        Assert.Equal(expected, copies.Settled());
    }

    private static void AssertRetry(Operation repeated, Operation[] meanwhile, string expected)
    {
        var copies = new DocumentCopies();
        copies.Start("{'a':0}");
        var id = copies.NewId();
        copies.Write(copies.A, repeated, id);
        foreach (var write in meanwhile) copies.Write(copies.A, write);

        Assert.True(copies.Try(copies.A, repeated, id).IsUnchanged);
        copies.Write(copies.B, repeated, id);
        Assert.Equal(expected, copies.Settled());
    }
}
