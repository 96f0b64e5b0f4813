using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>A document on one replica.</summary>
public sealed class DocumentTests
{
    private readonly DocumentCopies _copies = new(limits: new OperationLimits { RegisterBytesMax = 5_000 });

    private Replica A => _copies.A;

    [Theory]
    [InlineData("{}")]
    [InlineData("{'':{'':{}},'a':[],'aa':null,'b':[{'z':1,'a':{}}],'é':'𝄞'}")]
    [InlineData("{'a':1.50,'b':-0,'c':1E400,'d':123456789012345678901234567890}")]
    [InlineData(@"{'\u0000\u001f':1,'\b\f\n\r\t':2,'\'\\/':'\u00e9'}")]
    public void JSON_with_ordered_names_comes_back_byte_for_byte(string json)
    {
        _copies.Start(json);

        Assert.Equal(json, TextAt(_copies.B));
    }

    [Theory]
    [InlineData("{'a':'b','b':'c'}", "{'a':null,'z':null}", "{'b':'c'}")]
    [InlineData("{'a':[1]}", "{'a':{'b':{'c':null}}}", "{'a':{'b':{}}}")]
    [InlineData("{'a':{'b':1,'c':null}}", "{'a':{'b':[null]}}", "{'a':{'b':[null],'c':null}}")]
    [InlineData(Missing, "{'a':null}", "{}")]
    public void A_merge_patch_removes_nulls_and_creates_objects(string before, string patch, string after)
    {
        _copies.Start(before);

        _copies.Write(A, Patch(patch));

        Assert.Equal(after, TextAt(A));
    }

    [Fact]
    public void A_default_applies_only_to_what_is_missing()
    {
        var steps = Enter(("a", Set("2")), ("b", Remove), ("o", Enter(("n", Default("7", Increment(1))))), ("l", Default("[0]", Append())));
        var edit = Edit("", Default("{'a':1,'b':1,'c':1,'o':{'n':10}}", steps));

        _copies.Write(A, edit);
        Assert.Equal("{'a':2,'c':1,'l':[0],'o':{'n':11}}", TextAt(A));

        _copies.Write(A, Edit("/o/n", Remove));
        _copies.Write(A, edit);
        Assert.Equal("{'a':2,'c':1,'l':[0],'o':{'n':8}}", TextAt(A));
    }

    [Fact]
    public void An_append_goes_to_the_end_although_the_clock_goes_back()
    {
        _copies.Start("{}");
        _copies.Write(A, Edit("/l", Append("1")), _copies.NewId());
        _copies.Now -= TimeSpan.FromMinutes(1);

        _copies.Write(A, Edit("/l", Append("2")), _copies.NewId());

        Assert.Equal("{'l':[1,2]}", TextAt(A));
    }

    [Fact]
    public void An_edit_inside_an_array_and_a_member_that_must_be_missing_get_their_own_errors()
    {
        _copies.Start("{'l':[1]}");
        var isMissing = new Expectation(["l"u8.ToArray()], Json: default);

        AssertRefused(Edit("/l/0", Set("2")), OperationProblem.NoParent, "'/l' is an array");
        var guarded = new Operation.Conditional(Edit("/a", Set("2")) with { Expect = [isMissing] });
        AssertRefused(guarded, OperationProblem.GuardFailed, "'/l' exists");
    }

    [Fact]
    public void A_step_that_does_not_fit_refuses_the_whole_edit()
    {
        AssertRefused(Edit("/a", Set("1")), OperationProblem.NotPresent, "does not exist");
        _copies.Start("{'f':'1','n':9223372036854775806,'o':{}}");
        var id = _copies.NewId();
        _copies.Write(A, Edit("/n", Increment(1)), id);

        AssertRefused(Edit("/o", Enter(("a", Set("1")), ("~/", Enter()))), OperationProblem.NoParent, "'/o/~0~1'");
        AssertRefused(Edit("/f", Increment(1)), OperationProblem.WrongKind, "'/f'");
        AssertRefused(Edit("/o", Increment(1)), OperationProblem.WrongKind, "'/o'");
        AssertRefused(Edit("/n", Append("1")), OperationProblem.WrongKind, "'/n'");
        AssertRefused(Edit("/n", Increment(1)), OperationProblem.CounterOverflow, "'/n'");
        Assert.Equal(OperationProblem.IdReused, _copies.Try(A, Edit("/f", Set("2")), id).Error?.Problem);
    }

    [Fact]
    public void Invalid_edits_are_refused()
    {
        var name = new string('n', OperationLimits.FieldNameBytesMax);
        var wide = Enter([.. Enumerable.Range(0, 10_000).Select(i => ($"{i}", Remove))]);

        AssertRefused(Put("[]"), OperationProblem.BadField, "must be an object");
        AssertRefused(Put("{'a':1,'a':2}"), OperationProblem.BadField, "'a' occurs twice");
        AssertRefused(Put($"{{'{name}x':1}}"), OperationProblem.BadField, "1025 bytes");
        AssertRefused(Put($"{{'a':'{new string('x', 5_000)}'}}"), OperationProblem.TooLarge, "5002 bytes");
        AssertRefused(Edit($"/{name}", wide), OperationProblem.TooLarge, "The operation holds");
        AssertRefused(Edit("/a", Increment(1, atLeast: 0)), OperationProblem.BadField, "must decide");
        foreach (var text in (string[])["", "1,2", "[", "[ ]", "tru", "1 ", @"{'\ud800':1}"])
            AssertRefused(Edit("/a", Append(text)), OperationProblem.BadField, "not compact JSON");
    }

    [Fact]
    public void The_deepest_member_can_be_incremented_but_cannot_be_an_object()
    {
        static string Nested(string json) => Enumerable.Range(0, OperationLimits.DepthMax).Aggregate(json, (text, _) => $"{{'a':{text}}}");
        _copies.Start(Nested("1"));

        _copies.Write(A, Edit(string.Concat(Enumerable.Repeat("/a", OperationLimits.DepthMax)), Increment(1)));

        Assert.Equal(Nested("2"), _copies.Merged());
        AssertRefused(Put(Nested("{}")), OperationProblem.TooDeep, "32");
    }

    [Fact]
    public void Appends_stop_at_the_limit_of_a_value_and_a_restore_takes_what_they_merge_to()
    {
        _copies.Start("{}");
        var append = Edit("/l", Append($"'{new string('x', 1_000)}'"));
        for (var i = 0; i < 8; i++) _copies.Write(_copies.All[i % 2], append);
        AssertRefused(append, OperationProblem.TooLarge, "'/l'");
        var merged = _copies.Merged();

        _copies.Write(A, new Operation.Replace(Put(merged)));

        Assert.Equal(merged, _copies.Merged());
    }

    [Theory]
    [InlineData("/n", "3.0", true)]
    [InlineData("/n", "1", false)]
    [InlineData("/n", "3e99999999999", false)]
    [InlineData("/o", "{'b':null,'a':1}", true)]
    [InlineData("/o/b", "", false)]
    [InlineData("/o/c/d", "", true)]
    [InlineData("/o/c", "null", false)]
    [InlineData("/l/1/x", "'y'", true)]
    [InlineData("/l/01", "", true)]
    [InlineData("/l/2", "", true)]
    [InlineData("", "", false)]
    public void An_expectation_compares_the_value_that_a_read_shows(string place, string json, bool holds)
    {
        _copies.Start("{'n':1,'l':[0],'o':{'a':1,'b':null}}");
        _copies.Write(A, Edit("", Enter(("n", Increment(2)), ("l", Append("{'x':'y'}")))));

        var result = _copies.Try(A, new Operation.Conditional(Edit("/n", Set("0")) with { Expect = [Expecting(place, json)] }));

        Assert.Equal(holds ? null : OperationProblem.GuardFailed, result.Error?.Problem);
    }

    [Fact]
    public void Expectations_cannot_read_a_large_array_again_and_again()
    {
        _copies.Start($"{{'l':[0,'{new string('x', 4_000)}']}}");

        var edit = Edit("", Enter()) with { Expect = [.. Enumerable.Repeat(Expecting("/l/0", "0"), 20_000)] };

        AssertRefused(new Operation.Conditional(edit), OperationProblem.TooLarge, "read too much");
    }

    [Fact]
    public void A_lower_bound_counts_all_increments_and_lets_a_retry_pass()
    {
        _copies.Start("{'left':301}");
        for (var i = 0; i < 300; i++) _copies.Write(A, Edit("/left", Increment(-1)), _copies.NewId());
        var take = new Operation.Conditional(Edit("/left", Increment(-1, atLeast: 0)));
        var id = _copies.NewId();

        _copies.Write(A, take, id);
        _copies.Write(A, take, id);

        AssertRefused(take, OperationProblem.GuardFailed, "'/left' would be -1");
        Assert.Equal("{'left':0}", _copies.Settled());
    }

    [Fact]
    public void Ids_that_do_not_settle_are_dropped_before_they_fill_the_document()
    {
        var copies = new DocumentCopies(limits: new OperationLimits { KeyBytesMax = 8_000 });
        var edit = Edit("", Default("{}", Enter(("a", Set("1")), ("n", Increment(1)))));
        var first = copies.NewId();
        Assert.False(copies.Try(copies.A, edit, first).IsIdDropped);
        for (var i = 0; i < 298; i++) copies.Write(copies.A, edit, copies.NewId());

        Assert.True(copies.Try(copies.A, edit, copies.NewId()).IsIdDropped);
        Assert.True(copies.Try(copies.A, edit, first).IsUnchanged);
        Assert.Equal("{'a':1,'n':300}", copies.Settled());
        Assert.False(copies.Try(copies.A, edit, copies.NewId()).IsIdDropped);
    }

    [Fact]
    public void A_reader_gets_a_busy_document_without_its_receipts_and_hidden_retries()
    {
        var id = _copies.NewId();
        _copies.Write(A, Put("{'old':1}"), id);
        _copies.Write(A, Put("{}"), life: new TimeToLive(Default: null, TimeSpan.FromHours(1)));
        for (var i = 0; i < 500; i++) _copies.Write(A, Edit("/a", Set($"{i}")), _copies.NewId());
        Deliver(A, _copies.Write(_copies.B, Put("{'old':1}"), id));

        var sent = CondensedKey.TryVisibleOf(A.Durable.TreeOf(Order), A.Table, A.Now(), Slicer.Unlimited).GetResult()!.Value;

        Assert.InRange(sent.ByteCount, 1, 300);
        Assert.Equal("""{"a":499}""", Show.Of(ValueReader.Read(sent, A.Table, now: 0)));
        Assert.Equal(A.SnapshotOf(Order).ExpiresAt, ValueReader.TimeOfEnd(sent, A.Table, now: 0));
    }

    [Fact]
    public void Expired_appends_take_no_room_in_a_new_array()
    {
        var append = Edit("", Default("{}", Enter(("l", Append($"'{new string('x', 3_000)}'")))));
        _copies.Write(A, append, life: new TimeToLive(TimeSpan.FromSeconds(1)));
        _copies.Now += TimeSpan.FromMinutes(1);

        _copies.Write(A, append);

        AssertRefused(append, OperationProblem.TooLarge, "'/l'");
    }

    [Fact]
    public void The_tag_depends_only_on_the_JSON()
    {
        _copies.Write(_copies.B, Put("{'b':1,'a':2}"));
        var delete = new Operation.Conditional(Operation.Delete.Instance) { IfMatch = [ValueTag.Of(_copies.B.Read(Order)!)] };
        _copies.Write(A, Put("{'a':1,'b':1}"));
        AssertRefused(delete, OperationProblem.ConditionFailed, "has changed");

        _copies.Write(A, Edit("/a", Increment(1)));
        _copies.Write(A, delete);

        Assert.Equal(Missing, TextAt(A));
    }

    [Fact]
    public void A_document_of_typical_size_is_one_leaf_also_after_it_was_larger()
    {
        _copies.Start(WithMembers(50));
        var before = TextAt(A);
        Assert.True(Assert.IsType<byte[]>(A.Durable.TreeOf(Order).Root).Length > ItemTree.LeafBytesMax);

        _copies.Write(A, Edit("/more", Set(WithMembers(50))));
        Assert.IsType<ItemTree.Branch>(A.Durable.TreeOf(Order).Root);
        _copies.Write(A, Edit("/more", Remove));

        Assert.IsType<byte[]>(A.Durable.TreeOf(Order).Root);
        Assert.Equal(before, _copies.Merged());
    }

    [Fact]
    public void An_export_has_each_document_in_one_piece()
    {
        _copies.Start(WithMembers(100));
        var pieces = new KeyPieces(KeyBytesMax: 1, PieceBytes: 500);
        var tree = A.Durable.TreeOf(Order);

        var exported = Assert.Single(TestReplicas.Everything(A, transfer: 1).SkipLast(1).SelectMany(ExportedValue.AllIn));

        Assert.Equal(A.Value(Order), Show.Of(exported.Value));
        Assert.True(pieces.Divides(tree));
        Assert.False((pieces with { AreReadable = true }).Divides(tree));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_edit_among_100_members_is_a_delta_of_less_than_250_bytes(bool hasIds)
    {
        Deliver(A, _copies.Write(_copies.B, Put(WithMembers(100)), hasIds ? _copies.NewId() : null));

        var delta = _copies.Write(A, Edit("/member50", Set("'shipped'")), hasIds ? _copies.NewId() : null);

        Assert.InRange(delta.Bytes.Length, 1, 249);
    }

    private static string WithMembers(int count) => $"{{{string.Join(',', Enumerable.Range(0, count).Select(i => $"'member{i}':{i}"))}}}";

    private void AssertRefused(Operation operation, OperationProblem problem, string text)
    {
        var before = A.Print();
        var error = _copies.Try(A, operation).Error;

        Assert.Equal(problem, error?.Problem);
        Assert.Contains(text, error!.Sentence, StringComparison.Ordinal);
        Assert.Equal(before, A.Print());
    }
}
