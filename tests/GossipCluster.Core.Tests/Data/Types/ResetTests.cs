using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>A reset removes exactly the increments that it saw. <see cref="AnySetOfDeltasTests"/> covers random histories.</summary>
public sealed class ResetTests
{
    private const long Start = 1_700_000_000_000;

    private static readonly Key Hits = Key.Of("t", "b", "hits");
    private static readonly Operation Delete = Operation.Delete.Instance;

    private readonly Replica _a = New(0);
    private readonly Replica _b = New(1);

    [Fact]
    public void A_reset_hides_a_subtotal_that_is_made_at_the_same_time()
    {
        MakeIncrementsFoldable();

        Add(_a, 100);
        Assert.Equal(2, _a.ItemCount(Hits));
        _b.Write(DataType.Counter, Hits, Delete);

        AssertBoth("100");
        AgreeAndCleanUp(_a, _b);
        AssertBoth("100");
        Assert.Equal(1, _a.ItemCount(Hits));
    }

    [Fact]
    public void A_context_from_before_a_fold_resets_the_subtotal()
    {
        MakeIncrementsFoldable();
        var (delete, context) = ReadForDelete(_b);
        Add(_a, 100);

        Assert.Null(Try(_a, delete, context));

        AssertBoth("100");
    }

    [Fact]
    public void A_context_that_saw_only_a_part_of_a_subtotal_is_refused()
    {
        Add(_a, 1, new WriteId(Start - 1, 1));
        var (delete, context) = ReadForDelete(_a);
        MakeIncrementsFoldable();
        Add(_a, 100);

        Assert.Equal(OperationProblem.ContextOutdated, Try(_a, delete, context));
        Assert.Equal(OperationProblem.ContextOutdated, Try(_b, delete, context with { RefusedUpTo = _b.Settled.UpTo }));

        AssertBoth("109");
    }

    [Fact]
    public void A_reset_hides_a_merged_share_that_is_made_at_the_same_time()
    {
        for (var i = 0; i < Fold.SharesMin; i++)
        {
            Add(_a, 1);
            Sync(_b, _a);
            Feed(_b, [_a.RestartAndCompact()]);
        }

        Agree(_a, _b);

        Add(_a, 100);
        Assert.Equal(2, _a.ItemCount(Hits));
        _b.Write(DataType.Counter, Hits, Delete);

        AssertBoth("100");
        AgreeAndCleanUp(_a, _b);
        AssertBoth("100");
        Assert.Equal(1, _a.ItemCount(Hits));
    }

    [Fact]
    public void A_remove_with_a_context_takes_what_was_read_of_a_share_that_has_moved_on()
    {
        Add(_a, 10);
        var (delete, context) = ReadForDelete(_a);
        Add(_a, 1);

        Assert.Null(Try(_a, delete, context));

        AssertBoth("1");
        Add(_a, 2);
        AssertBoth("3");
        Assert.Equal(1, _a.ItemCount(Hits));
    }

    [Fact]
    public void A_remove_with_a_context_is_exact_on_a_replica_that_has_none_of_the_data()
    {
        Add(_a, 10);
        var (delete, context) = ReadForDelete(_a);
        Add(_a, 1);

        Assert.Equal(OperationProblem.ContextNotSeen, Try(_b, delete, context));
        Assert.Null(Try(_b, delete, context with { AcceptsUnseen = true }));

        AssertBoth("1");
        AgreeAndCleanUp(_b, _a);
        AssertBoth("1");
    }

    [Fact]
    public void A_context_without_the_total_of_a_share_that_has_moved_on_is_refused()
    {
        Add(_a, 10);
        var context = Now with { Observed = _a.Clock };
        Add(_a, 1);
        var before = _a.Print();

        var result = _a.Stage(DataType.Counter, Hits, Delete, context);

        Assert.Equal(OperationProblem.ContextOutdated, result.Error?.Problem);
        Assert.Contains("Read the key again", result.Error!.Sentence, StringComparison.Ordinal);
        Assert.Equal(before, _a.Print());
    }

    [Fact]
    public void A_context_needs_no_totals_for_shares_that_it_saw_completely_or_not_at_all()
    {
        Add(_a, 10);
        var context = Now with { Observed = _a.Clock };
        Add(_b, 1);
        Add(_b, 2);
        Sync(_a, _b);

        Assert.Null(Try(_a, Delete, context));

        AssertBoth("3");
    }

    [Fact]
    public void Shares_without_a_chain_stay_beside_new_shares_until_a_reset()
    {
        _a.WriteOldForm(DataType.Counter, Hits, new Operation.Increment(1));
        _b.WriteOldForm(DataType.Counter, Hits, new Operation.Increment(4));
        Add(_a, 16);
        Add(_a, 64);
        _a.WriteOldForm(DataType.Counter, Hits, new Operation.Increment(256));
        AssertBoth("341");
        Assert.Equal(3, _a.ItemCount(Hits));

        _b.Write(DataType.Counter, Hits, Delete);
        Add(_a, 1024);

        AssertBoth("1024");
    }

    [Fact]
    public void Shares_of_a_score_without_a_chain_stay_beside_new_shares_until_a_reset()
    {
        _a.WriteOldForm(DataType.SortedSet, Hits, IncreaseScore(1));
        _a.Write(DataType.SortedSet, Hits, IncreaseScore(4));
        _a.WriteOldForm(DataType.SortedSet, Hits, IncreaseScore(16));
        AssertBoth("[6d=21]");

        _b.Write(DataType.SortedSet, Hits, Delete);
        _a.Write(DataType.SortedSet, Hits, IncreaseScore(64));

        AssertBoth("[6d=64]");
    }

    [Fact]
    public void Notes_do_not_grow_with_resets_and_go_away()
    {
        var collected = Int128.Zero;
        for (var i = 0; i < 1000; i++)
        {
            Add(_a, 1);
            Add(_b, 1);
            collected += ((DataValue.Counter)_b.Read(Hits)!).Sum;
            _b.Write(DataType.Counter, Hits, Delete);
            if (i % 3 == 0) SyncAll(_a, _b);

            // For each of the two chains, a share and a note.
            Assert.InRange(_b.ItemCount(Hits), 1, 4);
        }

        SyncAll(_a, _b);
        collected += ((DataValue.Counter)_b.Read(Hits)!).Sum;
        _b.Write(DataType.Counter, Hits, Delete);
        AgreeAndCleanUp(_a, _b);

        Assert.Equal(2000, collected);
        Assert.Equal(0, _a.KeyCount);
        Assert.Equal(0, _b.KeyCount);
    }

    [Fact]
    public void A_note_stays_until_all_members_have_it()
    {
        Add(_a, 10);
        Agree(_a, _b);
        _b.Write(DataType.Counter, Hits, Delete);
        Add(_a, 1);

        _b.Cleanup.StageSettled(10, deletes: true, Core.Slicing.Slicer.Unlimited).GetResult();
        _b.CommitAll();

        AssertBoth("1");
    }

    [Fact]
    public void A_note_stays_while_a_share_needs_it()
    {
        Add(_a, 10);
        Sync(_b, _a);
        _b.Write(DataType.Counter, Hits, Delete);
        Add(_a, 1);

        AgreeAndCleanUp(_b, _a);

        AssertBoth("1");
        Assert.Equal(2, _a.ItemCount(Hits));
    }

    [Fact]
    public void A_replica_that_has_lost_a_share_by_damage_keeps_its_note()
    {
        // The note about the chain of b waits for an agreement, so the cleanup checks the key twice.
        Add(_a, 10);
        Add(_b, 100);
        Sync(_b, _a);
        _b.Write(DataType.Counter, Hits, Delete);
        Add(_a, 1);
        AssertBoth("1");
        _b.Cleanup.StageSettled(10, deletes: true, Core.Slicing.Slicer.Unlimited).GetResult();
        DamageInjector.Spoil(_b, Hits, DamageKind.LoseItem);

        AgreeAndCleanUp(_b, _a);

        Assert.Equal("1", _a.Value(Hits));
        Assert.True(_b.Cleanup.HasNotes);
    }

    [Fact]
    public void A_remove_that_is_repeated_with_its_id_is_not_refused_after_it_took_effect()
    {
        Add(_a, 1);
        SyncAll(_a, _b);

        // The context has a later dot of the writer and no totals, as if the key had too many counters.
        _a.Write(DataType.Counter, Key.Of("t", "b", "other"), new Operation.Increment(1));
        var context = Now with { Observed = _a.Clock, Id = new WriteId(Start, 1), AcceptsUnseen = true };
        Assert.Null(Try(_b, Delete, context));
        Add(_a, 10);
        AssertBoth("10");

        Assert.Null(Try(_a, Delete, context));

        AssertBoth("10");
    }

    [Fact]
    public void What_was_reset_does_not_count_towards_the_64_bits_of_a_share()
    {
        const long Large = 1L << 62;
        for (var round = 1; round <= 5; round++)
        {
            Add(_a, Large);
            SyncAll(_a, _b);
            _b.Write(DataType.Counter, Hits, Delete);
            Add(_a, 1);

            AssertBoth("1");
        }

        Assert.Equal(OperationProblem.CounterOverflow, Try(_a, new Operation.Increment(long.MaxValue), Now));
    }

    private static Operation.UpdateSortedSet IncreaseScore(double by) =>
        new([new ScoredMember("m"u8.ToArray(), by)], []) { IsIncrement = true };

    private static void Add(Replica replica, long by, WriteId? id = null) =>
        Assert.Null(Try(replica, new Operation.Increment(by), Now with { Id = id }));

    private static (Operation Delete, WriteContext Context) ReadForDelete(Replica replica) =>
        (Delete.After(SeenShares.Of(replica.Read(Hits))), Now with { Observed = replica.Clock });

    private static OperationProblem? Try(Replica replica, Operation operation, WriteContext context)
    {
        var result = replica.Stage(DataType.Counter, Hits, operation, context);
        replica.CommitAll();
        return result.Error?.Problem;
    }

    private void MakeIncrementsFoldable()
    {
        for (var i = 0; i < Fold.IncrementsMin; i++) Add(i % 2 == 0 ? _a : _b, 1, new WriteId(Start + i, 1));
        Agree(_a, _b);
        _a.Settled.UpTo = Start + Fold.IncrementsMin;
        _b.Settled.UpTo = Start + Fold.IncrementsMin;
    }

    private void AssertBoth(string value)
    {
        SyncAll(_a, _b);
        Assert.Equal(value, _a.Value(Hits));
        AssertSame(_a, _b);
    }
}
