using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Types;

public sealed class OperationErrorTests
{
    private static readonly Key Key = Key.Of("type", "b", "k");
    private static readonly OperationLimits Small = new() { RegisterBytesMax = 10, OperationItemsMax = 3, OperationBytesMax = 20, KeyBytesMax = 100 };

    [Fact(DisplayName = "An operation for another type than the datum's is refused")]
    public void Wrong_type_of_operation() => AssertRefused(
        TestReplicas.New(0), DataType.Counter, Operation.AddToSet("a"), OperationProblem.WrongType, DataType.Counter, "An operation for a set was sent to a counter.");

    [Fact(DisplayName = "An operation for another type than a field's is refused, and so is a delete of a field")]
    public void Wrong_type_of_field()
    {
        AssertRefused(
            TestReplicas.New(0), DataType.Map, Operation.UpdateField(DataType.Flag, "f", new Operation.Increment(1)),
            OperationProblem.WrongType, DataType.Flag, "An operation for a counter was sent to a flag.");
        AssertRefused(
            TestReplicas.New(0), DataType.Map, Operation.UpdateField(DataType.Set, "f", Operation.Delete.Instance),
            OperationProblem.WrongType, DataType.Set, "Delete applies to a whole key. Remove a field with the remove operation of its map.");
    }

    [Fact(DisplayName = "A key of another type cannot be written, but it can be deleted")]
    public void Wrong_type_of_key()
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Set, Key, Operation.AddToSet("a"));

        AssertRefused(replica, DataType.Counter, new Operation.Increment(1), OperationProblem.WrongType, DataType.Set, "The key holds a set, not a counter.");

        replica.Write(DataType.Counter, Key, Operation.Delete.Instance);
        replica.Write(DataType.Counter, Key, new Operation.Increment(1));
        Assert.Equal("1", replica.Value(Key));
    }

    [Theory(DisplayName = "An increment beyond 64 bits is refused; one that reaches the limit is accepted")]
    [InlineData(long.MaxValue, 1)]
    [InlineData(long.MinValue, -1)]
    [InlineData(long.MaxValue, long.MaxValue)]
    [InlineData(long.MinValue, long.MinValue)]
    public void Overflow(long share, long by)
    {
        var (replica, other) = (TestReplicas.New(0), TestReplicas.New(1));
        replica.Write(DataType.Counter, Key, new Operation.Increment(share));

        AssertRefused(
            replica, DataType.Counter, new Operation.Increment(by), OperationProblem.CounterOverflow, DataType.Counter,
            $"Adding {by} would exceed the counter's 64 bits on this node. Nothing was added. Use smaller steps or another counter.");

        // The sum of the shares has 128 bits, and a share at its limit can still decrease.
        other.Write(DataType.Counter, Key, new Operation.Increment(share));
        TestReplicas.Sync(replica, other);
        Assert.Equal(((Int128)share * 2).ToString(null, null), replica.Value(Key));
        replica.Write(DataType.Counter, Key, new Operation.Increment(-Math.Sign(by)));
    }

    [Fact(DisplayName = "An overflow in a map refuses the whole operation")]
    public void Overflow_within_a_map()
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Map, Key, Operation.UpdateField(DataType.Counter, "c", new Operation.Increment(long.MaxValue)));

        var update = new Operation.UpdateMap(
            [new(FieldName.Of(DataType.Set, "s"), Operation.AddToSet("a")), new(FieldName.Of(DataType.Counter, "c"), new Operation.Increment(1))], []);
        AssertRefused(replica, DataType.Map, update, OperationProblem.CounterOverflow, DataType.Counter, null);

        Assert.Equal($"{{c_counter={long.MaxValue}}}", replica.Value(Key));
    }

    [Fact(DisplayName = "A field with an invalid name, or named twice, is refused")]
    public void Bad_fields()
    {
        var max = OperationLimits.FieldNameBytesMax;
        AssertRefused(
            TestReplicas.New(0), DataType.Map, Operation.UpdateField(DataType.Flag, new string('n', max + 1), new Operation.SetFlag(true)),
            OperationProblem.BadField, DataType.Map, $"The name of a field has {max + 1} bytes; at most {max} are allowed.");
        AssertRefused(
            TestReplicas.New(0), DataType.Map, Operation.RemoveField(DataType.Flag, new string('n', max + 1)), OperationProblem.BadField, DataType.Map, null);
        AssertRefused(
            TestReplicas.New(0), DataType.Map, Operation.RemoveField((DataType)99, "n"), OperationProblem.BadField, DataType.Map, "The field 'n' has no known type.");
        var twice = Operation.UpdateField(DataType.Flag, "n", new Operation.SetFlag(true)).Update[0];
        AssertRefused(
            TestReplicas.New(0), DataType.Map, new Operation.UpdateMap([twice, twice], []),
            OperationProblem.BadField, DataType.Map, "The field 'n_flag' is updated twice in one operation.");

        TestReplicas.New(0).Write(DataType.Map, Key, Operation.UpdateField(DataType.Flag, new string('n', max), new Operation.SetFlag(true)));
    }

    [Fact(DisplayName = "Maps can be nested up to the limit, and the deepest path can be sent")]
    public void Too_deep()
    {
        var (replica, peer) = (TestReplicas.New(0), TestReplicas.New(1));

        AssertRefused(
            replica, DataType.Map, Nested(OperationLimits.DepthMax + 1), OperationProblem.TooDeep, DataType.Map,
            $"Maps are nested more than {OperationLimits.DepthMax} deep.");
        AssertRefused(replica, DataType.Map, Nested(10_000), OperationProblem.TooDeep, DataType.Map, null);

        replica.Write(DataType.Map, Key, Nested(OperationLimits.DepthMax));
        TestReplicas.Sync(peer, replica);
        TestReplicas.AssertSame(replica, peer);
        Assert.Contains("=[65]", replica.Value(Key), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Sizes above the limits are refused, and sizes at the limits are accepted")]
    public void Too_large()
    {
        var replica = TestReplicas.New(0, new ReplicaOptions { Limits = Small });
        var element = OperationLimits.ElementBytesMax;

        AssertRefused(
            replica, DataType.Register, Operation.AssignText(new string('r', 11)), OperationProblem.TooLarge, DataType.Register,
            "The value of a register has 11 bytes; at most 10 are allowed.");
        AssertRefused(
            replica, DataType.Set, Operation.AddToSet("1", "2", "3", "4"), OperationProblem.TooLarge, DataType.Set,
            "The operation names 4 elements and fields; at most 3 are allowed in one.");
        AssertRefused(
            replica, DataType.GSet, new Operation.AddToGSet(Operation.Utf8(new string('e', 21))), OperationProblem.TooLarge, DataType.GSet,
            "The operation holds 21 bytes; at most 20 are allowed in one.");
        AssertRefused(
            TestReplicas.New(1), DataType.Set, Operation.RemoveFromSet(new string('e', element + 1)), OperationProblem.TooLarge, DataType.Set,
            $"An element has {element + 1} bytes; at most {element} are allowed.");
        AssertRefused(
            TestReplicas.New(1), DataType.Hll, new Operation.AddToHll(Operation.Utf8(new string('e', element + 1))), OperationProblem.TooLarge, DataType.Hll, null);

        TestReplicas.New(1).Write(DataType.Set, Key, Operation.AddToSet(new string('e', element)));
        replica.Write(DataType.Register, Key, Operation.AssignText(new string('r', 10)));
    }

    [Fact(DisplayName = "A key that is too large accepts only removes")]
    public void Too_large_key()
    {
        var replica = TestReplicas.New(0, new ReplicaOptions { Limits = Small });
        for (var i = 0; i < 10; i++) replica.Stage(DataType.Set, Key, Operation.AddToSet($"{i} element"), TestReplicas.Now);
        replica.CommitAll();
        var before = ((DataValue.Elements)replica.Read(Key)!).Items.Count;

        AssertRefused(replica, DataType.Set, Operation.AddToSet("x"), OperationProblem.TooLarge, DataType.Set, null);
        replica.Write(DataType.Set, Key, Operation.RemoveFromSet("0 element", "1 element"));
        replica.Write(DataType.Set, Key, Operation.AddToSet("x"));

        Assert.Equal(before - 1, ((DataValue.Elements)replica.Read(Key)!).Items.Count);
    }

    [Fact(DisplayName = "A remove of something absent is refused without a context, and succeeds with one")]
    public void Not_present()
    {
        var replica = TestReplicas.New(0);
        var context = TestReplicas.Now with { Observed = DotSet.Empty };

        AssertRefused(replica, DataType.Set, Operation.Delete.Instance, OperationProblem.NotPresent, DataType.Set, "Precondition failed: not present: \"the key\"");
        AssertRefused(replica, DataType.Set, Operation.RemoveFromSet("x"), OperationProblem.NotPresent, DataType.Set, "Precondition failed: not present: \"x\"");
        Assert.True(replica.Stage(DataType.Set, Key, Operation.Delete.Instance, context).IsUnchanged);
        replica.Write(DataType.Set, Key, Operation.AddToSet("y"));
        AssertRefused(
            replica, DataType.Set, new Operation.UpdateSet(Operation.Utf8("z"), Operation.Utf8("y", "x")), OperationProblem.NotPresent, DataType.Set, null);
        Assert.True(replica.Stage(DataType.Set, Key, Operation.RemoveFromSet("x"), context).IsUnchanged);
        replica.Write(DataType.Set, Key, Operation.Delete.Instance);

        replica.Write(DataType.Map, Key, Operation.UpdateField(DataType.Set, "s", Operation.AddToSet("a")));
        AssertRefused(
            replica, DataType.Map, Operation.RemoveField(DataType.Counter, "s"), OperationProblem.NotPresent, DataType.Map, "Precondition failed: not present: \"s_counter\"");
        Assert.True(replica.Stage(DataType.Map, Key, Operation.RemoveField(DataType.Counter, "s"), context).IsUnchanged);
        Assert.True(replica.Stage(DataType.Map, Key, Operation.RemoveField(DataType.Set, "s"), context).IsUnchanged);
    }

    [Fact(DisplayName = "A context with dots that the replica lacks is refused, and the error lists these dots")]
    public void Context_not_seen()
    {
        var (replica, other) = (TestReplicas.New(0), TestReplicas.New(1));
        replica.Write(DataType.Set, Key, Operation.AddToSet("a"));
        other.Write(DataType.Set, Key, Operation.AddToSet("a"));
        other.Write(DataType.Set, Key, Operation.AddToSet("b"));
        var observed = replica.Clock.Union(other.Clock);
        var context = TestReplicas.Now with { Observed = observed };
        var before = replica.Print();

        var result = replica.Stage(DataType.Set, Key, Operation.RemoveFromSet("a"), context);

        Assert.Equal(OperationProblem.ContextNotSeen, result.Error!.Problem);
        Assert.Equal("This replica does not yet have everything that the context refers to. Try again.", result.Error.Sentence);
        Assert.Equal(other.Clock, result.Missing);
        Assert.Equal(before, replica.Print());

        // Staged dots count as seen, because the remove cannot become durable before them.
        foreach (var record in other.Missing(replica.Clock, 10_000).Records) Assert.True(replica.Stage(record, out _));
        Assert.Null(replica.Stage(DataType.Set, Key, Operation.RemoveFromSet("a"), context).Error);
        replica.CommitAll();
        Assert.Equal("[62]", replica.Value(Key));
    }

    [Fact(DisplayName = "A replica that may not remove accepts adds, increments, enables and assigns, and refuses removes, deletes and disables")]
    public void Needs_state()
    {
        var replica = TestReplicas.New(0);
        var blind = TestReplicas.Now with { MayRemove = false };
        const string sentence = "Nothing was removed: no primary that has the state of the key can be reached. Try again later.";
        (DataType Type, Operation Refused, Operation Taken)[] cases =
        [
            (DataType.Set, new Operation.UpdateSet(Operation.Utf8("a"), Operation.Utf8("a")), Operation.AddToSet("a")),
            (DataType.Flag, new Operation.SetFlag(false), new Operation.SetFlag(true)),
            (DataType.Map, Operation.RemoveField(DataType.Set, "s"), Operation.UpdateField(DataType.Counter, "c", new Operation.Increment(1))),
            (DataType.Map, Operation.UpdateField(DataType.Flag, "f", new Operation.SetFlag(false)), Operation.UpdateField(DataType.Register, "r", Operation.AssignText("x"))),
            (DataType.Counter, Operation.Delete.Instance, new Operation.Increment(1)),
            (DataType.Register, Operation.Delete.Instance, Operation.AssignText("x")),
            (DataType.Hll, Operation.Delete.Instance, new Operation.AddToHll(Operation.Utf8("x"))),
            (DataType.GSet, Operation.Delete.Instance, new Operation.AddToGSet(Operation.Utf8("x"))),
        ];

        for (var i = 0; i < cases.Length; i++)
        {
            var key = Key.Of("type", "b", $"{i}");
            Assert.Null(replica.Stage(cases[i].Type, key, cases[i].Taken, blind).Error);
            replica.CommitAll();
            var before = replica.Print();

            var error = replica.Stage(cases[i].Type, key, cases[i].Refused, blind).Error;

            Assert.Equal((OperationProblem.NeedsState, sentence), (error!.Problem, error.Sentence));
            Assert.Equal(before, replica.Print());
        }
    }

    [Fact(DisplayName = "The default context does not allow removes, which is the safe choice")]
    public void The_default_context_may_not_remove() => Assert.False(default(WriteContext).MayRemove);

    private static Operation Nested(int depth)
    {
        Operation operation = Operation.AddToSet("e");
        for (var i = 0; i < depth; i++) operation = Operation.UpdateField(i == 0 ? DataType.Set : DataType.Map, new string('n', 1_024), operation);
        return operation;
    }

    /// <summary>Asserts that the operation is refused and changes nothing: clock and state stay the same, and the next delta gets the next dot.</summary>
    private static void AssertRefused(Replica replica, DataType type, Operation operation, OperationProblem problem, DataType at, string? sentence)
    {
        var before = replica.Print();
        var last = replica.Clock.LastOf(replica.Self);

        var result = replica.Stage(type, Key, operation, TestReplicas.Now);

        Assert.NotNull(result.Error);
        Assert.Equal((problem, at), (result.Error.Problem, result.Error.Type));
        if (sentence is not null) Assert.Equal(sentence, result.Error.Sentence);
        Assert.False(string.IsNullOrEmpty(result.Error.Sentence));
        Assert.Null(result.Delta);
        Assert.Null(result.Missing);
        Assert.False(result.IsUnchanged);
        Assert.Equal(before, replica.Print());
        var next = replica.Stage(DataType.Flag, Key.Of("flags", "b", "next"), new Operation.SetFlag(true), TestReplicas.Now).Delta!;
        Assert.Equal(last + 1, next.First);
        replica.CommitAll();
        replica.Write(DataType.Flag, Key.Of("flags", "b", "next"), Operation.Delete.Instance);
    }
}
