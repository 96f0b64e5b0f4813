using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>A write with an id takes effect once, although several replicas apply it without knowing of each other.</summary>
public sealed class WriteIdTests
{
    private static readonly Key Datum = Key.Of("t", "b", "k");
    private const long Later = 1_700_000_100_000;
    private static int _lastId;

    private readonly Replica _a = New(0);
    private readonly Replica _b = New(1);

    public static TheoryData<string> Names => [.. Writes.Keys];

    /// <summary>For each data type: a write, its effect, a remove of that effect, and the value after it.</summary>
    private static readonly Dictionary<string, (DataType Type, Operation Write, string Value, Operation Remove, string After)> Writes = new()
    {
        ["counter"] = (DataType.Counter, new Operation.Increment(3), "3", Operation.Delete.Instance, "nothing"),
        ["set"] = (DataType.Set, Operation.AddToSet("x"), "{x}", Operation.RemoveFromSet("x"), "{}"),
        ["deleted set"] = (DataType.Set, Operation.AddToSet("x"), "{x}", Operation.Delete.Instance, "nothing"),
        ["register"] = (DataType.Register, Operation.AssignText("v"), "v", Operation.Delete.Instance, "nothing"),
        ["flag"] = (DataType.Flag, new Operation.SetFlag(true), "true", new Operation.SetFlag(false), "false"),
        ["list"] = (DataType.List, new Operation.UpdateList(Operation.Utf8("x"), Operation.Utf8("y")), "{x y}", new Operation.UpdateList([], []) { Remove = Operation.Utf8("x", "y") }, "{}"),
        ["sorted set"] = (DataType.SortedSet, new Operation.UpdateSortedSet([new ScoredMember("x"u8.ToArray(), 2)], []), "[78=2]", new Operation.UpdateSortedSet([], Operation.Utf8("x")), "[]"),
        ["counter in a map"] = (DataType.Map, Operation.UpdateField(DataType.Counter, "n", new Operation.Increment(3)), "(n_counter=3)", Operation.RemoveField(DataType.Counter, "n"), "()"),
        ["register in a map"] = (DataType.Map, Operation.UpdateField(DataType.Register, "r", Operation.AssignText("v")), "(r_register=v)", Operation.RemoveField(DataType.Register, "r"), "()"),
        ["set in a map"] = (DataType.Map, Operation.UpdateField(DataType.Set, "s", Operation.AddToSet("x")), "(s_set={x})", Operation.RemoveField(DataType.Set, "s"), "()"),
    };

    [Theory]
    [MemberData(nameof(Names))]
    public void A_write_counts_once(string name)
    {
        var (type, operation, value, _, _) = Writes[name];
        var id = NewId();
        Write(_a, type, operation, id);
        Write(_b, type, operation, id);

        SyncBoth();

        Assert.Equal(value, Text(_a));
        Assert.Equal(value, Text(_b));
        Assert.True(_a.Stage(type, Datum, operation, Now with { Id = id }).IsUnchanged);
    }

    [Theory]
    [InlineData("counter")]
    [InlineData("register")]
    [InlineData("list")]
    [InlineData("counter in a map")]
    [InlineData("register in a map")]
    [InlineData("sorted set")]
    public void An_id_that_comes_again_with_another_amount_or_value_is_refused(string name)
    {
        var (type, operation, value, _, _) = Writes[name];
        var id = NewId();
        Write(_a, type, operation, id);
        SyncBoth();

        Assert.Equal(OperationProblem.IdReused, _b.Stage(type, Datum, Other(operation), Now with { Id = id }).Error?.Problem);

        _b.CommitAll();
        Assert.Equal(value, Text(_b));

        static Operation Other(Operation write) => write switch
        {
            Operation.Increment => new Operation.Increment(100),
            Operation.Assign => Operation.AssignText("other"),
            Operation.UpdateList list => list with { Append = Operation.Utf8("other") },
            Operation.UpdateSortedSet set => set with { Add = [.. set.Add.Select(member => member with { Score = member.Score + 1 })] },
            Operation.UpdateMap { Update: [var field] } map => map with { Update = [field with { Operation = Other(field.Operation) }] },
            _ => throw new ArgumentException("No other write of this type.", nameof(write)),
        };
    }

    [Fact]
    public void The_id_of_an_increment_is_refused_for_a_delete()
    {
        var id = NewId();
        Write(_a, DataType.Counter, new Operation.Increment(3), id);

        var result = _a.Stage(DataType.Counter, Datum, Operation.Delete.Instance, Now with { Id = id });

        Assert.Equal(OperationProblem.IdReused, result.Error?.Problem);
    }

    [Fact]
    public void The_id_of_a_remove_is_refused_for_an_add()
    {
        var id = NewId();
        Write(_a, DataType.Set, Operation.AddToSet("x"));
        Write(_a, DataType.Set, Operation.RemoveFromSet("x"), id);

        var result = _a.Stage(DataType.Set, Datum, Operation.AddToSet("y"), Now with { Id = id });

        Assert.Equal(OperationProblem.IdReused, result.Error?.Problem);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_retry_does_not_bring_back_what_was_removed(string name)
    {
        var (type, operation, _, remove, after) = Writes[name];
        var id = NewId();
        Write(_a, type, operation, id);
        Write(_a, type, remove);
        Write(_b, type, operation, id);

        SyncBoth();

        Assert.Equal(after, Text(_a));
        Assert.Equal(after, Text(_b));
        Assert.Equal(after != "nothing", _a.Has(Datum));
        Assert.True(_a.Stage(type, Datum, operation, Now with { Id = id }).IsUnchanged);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Nothing_changes_when_the_write_is_settled(string name)
    {
        var (type, operation, value, remove, after) = Writes[name];
        var id = NewId();
        Write(_a, type, operation, id);
        Write(_b, type, operation, id);
        SyncBoth();
        Settle();

        Assert.Equal(value, Text(_a));
        Write(_b, type, remove);
        SyncBoth();

        Assert.Equal(after, Text(_a));
        Assert.Equal(after == "nothing" ? 0 : 1, _a.KeyCount);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Notes_about_removed_writes_go_away(string name)
    {
        var (type, operation, _, remove, after) = Writes[name];
        var id = NewId();
        Write(_a, type, operation, id);
        Write(_a, type, remove);
        Write(_b, type, operation, id);
        SyncBoth();

        Settle();

        Assert.Equal(after, Text(_a));
        Assert.Equal(after == "nothing" ? 0 : 1, _a.KeyCount);
        Assert.Equal(after, Text(_b));
    }

    [Fact]
    public void A_retry_does_not_replace_a_newer_value()
    {
        var (first, second) = (NewId(), NewId());
        Write(_a, DataType.Register, Operation.AssignText("old"), first);
        Write(_a, DataType.Register, Operation.AssignText("new"), second);
        _b.Stage(DataType.Register, Datum, Operation.AssignText("old"), new WriteContext(Now.Now.AddMinutes(1), Id: first));
        _b.CommitAll();

        SyncBoth();

        Assert.Equal("new", Text(_a).Split('|')[0]);
        Assert.Equal("new", Text(_b).Split('|')[0]);
    }

    [Fact]
    public void Two_registers_that_were_written_in_both_orders_keep_a_value()
    {
        var (first, second) = (NewId(), NewId());
        Write(_a, DataType.Register, Operation.AssignText("1"), first);
        Write(_a, DataType.Register, Operation.AssignText("2"), second);
        Write(_b, DataType.Register, Operation.AssignText("2"), second);
        Write(_b, DataType.Register, Operation.AssignText("1"), first);

        SyncBoth();

        Assert.NotEqual("nothing", Text(_a));
        Assert.Equal(Text(_a), Text(_b));
    }

    /// <summary>b has another client's add when the retry arrives. The remove at a has not seen that add.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_retry_takes_nothing_with_it_that_the_remove_has_not_seen(bool hasId)
    {
        var id = NewId();
        Write(_a, DataType.Set, Operation.AddToSet("x"), id);
        Write(_a, DataType.Set, Operation.RemoveFromSet("x"));
        Write(_b, DataType.Set, Operation.AddToSet("x"), hasId ? NewId() : null);
        Write(_b, DataType.Set, Operation.AddToSet("x"), id);

        SyncBoth();

        Assert.Equal("{x}", Text(_a));
    }

    /// <summary>b has a newer value, and gets a late retry of a value that was replaced or deleted on a.</summary>
    [Theory]
    [InlineData("new", "newest")]
    [InlineData(null, "newest")]
    public void A_late_retry_takes_no_newer_value_with_it(string? replacement, string expected)
    {
        var old = IdAt(0);
        Assign(_a, "old", old, after: 0);
        if (replacement is null) Write(_a, DataType.Register, Operation.Delete.Instance);
        else Assign(_a, replacement, IdAt(1000), after: 1000);
        Assign(_b, "newest", IdAt(2000), after: 2000);
        Assign(_b, "old", old, after: 3000);

        SyncBoth();

        Assert.Equal(expected, Text(_a).Split('|')[0]);
    }

    /// <summary>b has an add that a lacks. a removes a newer add of the same element, which is then repeated on b.</summary>
    [Fact]
    public void A_retry_replaces_only_what_every_replica_has()
    {
        var id = NewId();
        Write(_b, DataType.Set, Operation.AddToSet("x"), NewId());
        _b.Settled.UpTo = 1_700_000_000_000 + _lastId;
        Write(_a, DataType.Set, Operation.AddToSet("x"), id);
        Write(_a, DataType.Set, Operation.RemoveFromSet("x"));
        Write(_b, DataType.Set, Operation.AddToSet("x"), id);

        SyncBoth();

        Assert.Equal("{x}", Text(_a));
    }

    [Fact]
    public void A_retry_does_not_create_a_deleted_key_again()
    {
        var (add, remove) = (NewId(), NewId());
        Write(_a, DataType.Set, Operation.AddToSet("x"), add);
        var seen = Now with { Observed = _a.Clock };
        _a.Stage(DataType.Set, Datum, Operation.RemoveFromSet("x"), seen with { Id = remove });
        _a.CommitAll();
        Write(_a, DataType.Set, Operation.Delete.Instance);

        _a.Stage(DataType.Set, Datum, Operation.RemoveFromSet("x"), seen with { Id = remove });
        _a.CommitAll();
        Write(_a, DataType.Set, Operation.AddToSet("x"), add);

        Assert.Equal("nothing", Text(_a));
    }

    [Fact]
    public void A_retry_does_not_count_in_a_deleted_hll()
    {
        var id = NewId();
        var add = new Operation.AddToHll(Operation.Utf8("x"));
        Write(_a, DataType.Hll, add, id);
        Write(_a, DataType.Hll, Operation.Delete.Instance);

        Write(_a, DataType.Hll, add, id);

        Assert.Equal("nothing", Text(_a));
    }

    /// <summary>Only a faulty client uses an id for two writes. The replicas must agree nevertheless.</summary>
    [Fact]
    public void If_two_increments_have_the_same_id_all_replicas_count_the_same_one()
    {
        var id = NewId();
        Write(_b, DataType.Counter, new Operation.Increment(7), id);
        Write(_a, DataType.Counter, new Operation.Increment(5), id);
        SyncBoth();

        Assert.Equal("5", Text(_a));
        Assert.Equal("5", Text(_b));
        Settle();
        Write(_a, DataType.Counter, new Operation.Increment(1));
        Write(_b, DataType.Counter, new Operation.Increment(1));
        SyncBoth();
        Assert.Equal("7", Text(_b));
    }

    [Fact]
    public void An_increment_that_does_not_fit_into_the_share_stays_beside_it()
    {
        Write(_a, DataType.Counter, new Operation.Increment(long.MaxValue));
        Write(_a, DataType.Counter, new Operation.Increment(1), NewId());
        Settle();

        Write(_a, DataType.Counter, new Operation.Increment(-1000), NewId());

        Assert.Equal($"{(Int128)long.MaxValue - 999}", Text(_a));
    }

    [Fact]
    public void An_element_keeps_a_limited_number_of_adds()
    {
        for (var i = 0; i < 1000; i++) Write(_a, DataType.Set, Operation.AddToSet("x"), NewId());

        Assert.InRange(_a.LiveDots(Datum).Dots().Count(), 1, 100);
        Write(_a, DataType.Set, Operation.RemoveFromSet("x"));
        Assert.Equal("{}", Text(_a));
    }

    [Fact]
    public void Settled_increments_become_one_subtotal()
    {
        for (var i = 0; i < 100; i++) Write(i % 2 == 0 ? _a : _b, DataType.Counter, new Operation.Increment(1), NewId());
        SyncBoth();
        Settle();

        for (var i = 0; i < 4; i++)
        {
            Write(_a, DataType.Counter, new Operation.Increment(1));
            Write(_b, DataType.Counter, new Operation.Increment(1));
        }

        SyncBoth();

        Assert.Equal("108", Text(_a));

        // Both replicas have folded at the same time, so each has a share and a subtotal.
        Assert.Equal(4, _a.LiveDots(Datum).Dots().Count());
        for (var i = 0; i < Fold.IncrementsMin; i++) Write(_a, DataType.Counter, new Operation.Increment(1), NewId());
        SyncBoth();
        Settle();
        Write(_a, DataType.Counter, new Operation.Increment(1));
        Assert.Equal("117", Text(_a));
        Assert.Equal(3, _a.LiveDots(Datum).Dots().Count());
    }

    [Fact]
    public void An_element_that_is_added_again_and_again_does_not_grow()
    {
        for (var i = 0; i < 10; i++)
        {
            Write(_a, DataType.Set, Operation.AddToSet("x"), NewId());
            Settle();
        }

        // The presence of the set, and the last add.
        Assert.Equal(2, _a.LiveDots(Datum).Dots().Count());
    }

    /// <summary>Without a context, a remove applies to what is there. If it is repeated, something else may be there.</summary>
    [Fact]
    public void A_remove_without_a_context_is_done_once()
    {
        var id = NewId();
        Write(_a, DataType.Set, Operation.AddToSet("x"));
        Write(_a, DataType.Set, Operation.RemoveFromSet("x"), id);
        Write(_a, DataType.Set, Operation.AddToSet("x"));

        Assert.True(_a.Stage(DataType.Set, Datum, Operation.RemoveFromSet("x"), Now with { Id = id }).IsUnchanged);
    }

    private static WriteId NewId() => new(1_700_000_000_000 + ++_lastId, (ulong)_lastId);

    private static string Text(Replica replica) => Text(replica.Read(Datum));

    [Theory]
    [MemberData(nameof(Names))]
    public void The_receipt_of_a_decision_outlasts_its_key_until_it_is_settled(string name)
    {
        var ((type, write, value, _, _), id) = (Writes[name], NewId());
        var create = new Operation.Conditional(write) { IfNoneMatch = [ValueTag.Any] };
        Write(_a, type, create, id);
        SyncBoth();

        Write(_b, type, create, id);
        Assert.Equal(value, Text(_b.Read(Datum)));
        Write(_b, type, new Operation.Conditional(Operation.Delete.Instance) { IfMatch = [ValueTag.Of(_a.Read(Datum)!)] }, NewId());
        Write(_b, type, create, id);
        Assert.Null(_b.Read(Datum));
        SyncBoth();
        Settle();

        Assert.Empty(_a.LiveDots(Datum).Dots());
    }

    internal static string Text(DataValue? value) => value switch
    {
        DataValue.Elements set => "{" + string.Join(' ', set.Texts) + "}",
        DataValue.Register register => string.Join('|', register.Versions.Select(version => Encoding.UTF8.GetString(version.Value.Span)).Distinct()),
        DataValue.Map map => "(" + string.Join(' ', map.Fields.Select(field => $"{field.Key}={Text(field.Value)}")) + ")",
        _ => Show.Of(value),
    };

    private static void Write(Replica replica, DataType type, Operation operation, WriteId? id = null)
    {
        var result = replica.Stage(type, Datum, operation, Now with { Id = id });
        Assert.True(result.Error is null, result.Error?.Sentence);
        replica.CommitAll();
    }

    private static WriteId IdAt(int milliseconds) => new(Later + milliseconds, (ulong)(1_000_000 + milliseconds));

    private static void Assign(Replica replica, string value, WriteId id, int after)
    {
        replica.Stage(DataType.Register, Datum, Operation.AssignText(value), new WriteContext(DateTimeOffset.FromUnixTimeMilliseconds(Later + after), Id: id));
        replica.CommitAll();
    }

    private void SyncBoth()
    {
        Sync(_a, _b);
        Sync(_b, _a);
        AssertSame(_a, _b);
    }

    /// <summary>Both replicas have everything, and no node accepts retries any more.</summary>
    private void Settle()
    {
        foreach (var replica in (Replica[])[_a, _b])
        {
            replica.Settled.UpTo = 1_700_000_000_000 + _lastId;
            replica.Settled.Agreed = _a.Clock.Intersect(_b.Clock);
            replica.Trim(replica.Clock);
        }

        _a.Cleanup.StageSettled(1000, deletes: true, Slicer.Unlimited).GetResult();
        _a.CommitAll();
        SyncBoth();
    }
}
