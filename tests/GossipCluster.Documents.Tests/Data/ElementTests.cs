using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>Edits of the elements of arrays (docs/design.md#documents).</summary>
public sealed class ElementTests
{
    private readonly DocumentCopies _copies = new();

    [Fact]
    public void Changes_of_different_elements_and_members_all_stay() => Assert.Equal(
        "[{'n':2,'id':1,'note':'leak'},{'id':3}]",
        Merge(
            "[{'n':0,'id':1,'x':0},{'id':2},{'id':3}]",
            [Edit("/l/~={'id':1}/note", Set("'leak'")), Edit("/l/~={'id':1.0}/n", Increment(1)), Edit("/l/~={'id':2}", Remove)],
            [Edit("/l/~={'id':1}/x", Remove), Edit("/l/~={'id':1}/n", Increment(1)), Edit("/l/~={'id':2}/a", Set("1"))]));

    [Fact]
    public void A_moved_element_keeps_a_concurrent_edit_and_is_there_once() => Assert.Equal(
        "[1,{'a':2},2]",
        Merge(
            "[1,2,{'a':1}]",
            [Edit("/l", Arrange(Move("{}", after: null))), Edit("/l/~={}/a", Set("2"))],
            [Edit("/l", Arrange(Move("{}", after: "1")))]));

    [Fact]
    public void Concurrent_inserts_at_one_point_do_not_interleave()
    {
        var merged = Merge(
            "[0,9]",
            [Edit("/l", Arrange(Insert("1", after: "0"), Insert("2", after: null) with { After = null }))],
            [Edit("/l", Arrange(Insert("3", after: "0"), Insert("4", after: null) with { After = null }))]);

        Assert.True(merged is "[0,1,2,3,4,9]" or "[0,3,4,1,2,9]", merged);
    }

    [Fact]
    public void Two_appends_with_one_id_both_stay_and_a_remove_takes_both()
    {
        Assert.Equal("[{'id':1},{'id':1}]", Merge("[]", [Edit("/l", Append("{'id':1}"))], [Edit("/l", Append("{'id':1}"))]));
        Assert.Equal("[{'id':1,'a':1},{'id':1}]", After(Edit("/l/~={'id':1}/a", Set("1"))));
        Assert.Equal("[]", After(Edit("/l/~={'id':1}", Remove)));
    }

    [Theory]
    [InlineData("'a'#1", "['b','a']")]
    [InlineData("'a'#2", "['b']")]
    [InlineData("'a'#3", "['b','a']")]
    public void Equal_elements_are_told_apart_by_their_number(string second, string expected) =>
        Assert.Equal(expected, Merge("['a','b','a']", [Edit("/l/~='a'#1", Remove)], [Edit($"/l/~={second}", Remove)]));

    [Fact]
    public void An_array_of_appends_stays_when_two_nodes_remove_its_last_elements()
    {
        _copies.Start("{}");
        After(Edit("/l", Append("1", "2")));
        After(Edit("/l", Append("3")));

        _copies.Write(_copies.B, Edit("/l/~=1", Remove));
        _copies.Write(_copies.C, Edit("/l/~=2", Remove));

        Assert.Equal("[]", After(Edit("/l/~=3", Remove)));
    }

    [Fact]
    public void The_retry_of_an_append_gets_the_edits_and_the_remove_of_its_first_attempt()
    {
        _copies.Start("{'l':[]}");
        var id = _copies.NewId();
        foreach (var replica in _copies.All) _copies.Write(replica, Edit("/l", Append("{'a':1}")), id);

        Deliver(_copies.B, _copies.Write(_copies.A, Edit("/l/~={}/a", Set("2"))));

        Assert.Equal("{'l':[{'a':2}]}", TextAt(_copies.B));
        Assert.Equal("[]", After(Edit("/l/~={}", Remove)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_retry_stays_in_a_text_that_the_delete_has_not_seen(bool isWhole)
    {
        const string First = "{'l':[{'a':1}]}";
        var create = isWhole ? new EditDocument(Whole(First)) : Put(First);
        _copies.Write(_copies.A, create);
        _copies.Write(_copies.B, create);
        _copies.Write(_copies.B, Edit("/l/~={}/a", Set("2")));

        var id = _copies.NewId();
        _copies.Write(_copies.A, Edit("/l/~={}/a", Set("3")), id);
        _copies.Write(_copies.A, Operation.Delete.Instance);
        _copies.Write(_copies.B, Edit("/l/~={}/a", Set("3")), id);

        Assert.Equal("{'l':[{'a':3}]}", _copies.Settled());
    }

    [Fact]
    public void A_guarded_set_of_an_older_client_keeps_what_the_other_side_has_done()
    {
        _copies.Start("{'l':[{'id':1,'a':0,'b':0}]}");
        After(Edit("/l", Append("2", "3")));
        _copies.Write(_copies.B, Edit("/l/~=2", Remove));
        _copies.Write(_copies.B, Edit("/l/~={}/b", Set("1")));

        var merged = After(GuardedSet("[{'id':1,'a':0,'b':0},2,3]", "[3,4,{'id':1,'a':1,'b':0},2]"));

        Assert.Equal("[3,4,{'id':1,'a':1,'b':1}]", merged);
    }

    [Fact]
    public void A_guarded_set_gives_exactly_its_text()
    {
        string[] texts = ["1", "1.0", "'a'", "null", "[1]", "{'id':1,'z':1}", "{'id':1,'z':{'b':1,'a':1}}", "{'z':2,'id':1}", "{'id':2}"];
        var random = new Random(1);
        var before = "[]";
        _copies.Start("{'l':[]}");
        for (var round = 0; round < 300; round++)
        {
            var after = $"[{string.Join(',', random.GetItems(texts, random.Next(8)))}]";
            _copies.Write(_copies.A, GuardedSet(before, after));
            Assert.Equal($"{{'l':{after}}}", TextAt(_copies.A));
            before = after;
        }
    }

    [Theory]
    [InlineData("front")]
    [InlineData("second")]
    [InlineData("middle")]
    [InlineData("end")]
    public void Many_inserts_at_one_point_keep_the_order_and_small_items(string point)
    {
        const int Count = 120;
        List<int> expected = [-1, -2];
        _copies.Start("{'l':[-1,-2]}");
        for (var number = 0; number < Count; number++)
        {
            var index = point switch { "front" => 0, "second" => 1, "middle" => expected.Count / 2, _ => expected.Count };
            _copies.Write(_copies.A, Edit("/l", Arrange(Insert($"{number}", index == 0 ? null : $"{expected[index - 1]}"))));
            expected.Insert(index, number);
        }

        Assert.Equal($"{{'l':[{string.Join(',', expected)}]}}", TextAt(_copies.A));
        Assert.InRange(_copies.A.Durable.TreeOf(Order).ByteCount / Count, 1, 110);
    }

    [Fact]
    public void An_append_follows_a_moved_element_although_the_clock_is_behind()
    {
        _copies.Start("{'l':[1]}");
        After(Edit("/l", Append("2")));
        After(Edit("/l", Arrange(Move("1", after: "2"))));
        After(Edit("/l/~=2", Remove));
        _copies.Now -= TimeSpan.FromHours(1);

        Assert.Equal("[1,3]", After(Edit("/l", Append("3"))));
    }

    [Fact]
    public void Removed_elements_make_room_in_a_full_array()
    {
        var copies = new DocumentCopies(limits: new OperationLimits { RegisterBytesMax = 100 });
        var large = $"'{new string('x', 60)}'";
        copies.Start($"{{'l':[1,{large}]}}");

        copies.Write(copies.A, Edit($"/l/~={large}", Remove));
        copies.Write(copies.A, Edit("/l", Append(large)));

        Assert.Equal(OperationProblem.TooLarge, copies.Try(copies.A, Edit("/l", Append(large))).Error?.Problem);
    }

    [Fact]
    public void The_change_of_one_element_among_a_thousand_is_small()
    {
        _copies.Start($"{{'l':[{string.Join(',', Enumerable.Range(0, 1000).Select(id => $"{{'id':{id}}}"))}]}}");

        var delta = _copies.Write(_copies.A, Edit("/l/~={'id':500}/done", Set("true")), _copies.NewId());

        Assert.InRange(delta.Bytes.Length, 1, 300);
    }

    [Fact]
    public void A_set_that_is_repeated_without_its_local_guard_adds_its_element_once()
    {
        _copies.Start("{'l':[1]}");
        var id = _copies.NewId();
        var set = Edit("/l", Set("[1,2]"));

        _copies.Write(_copies.A, set with { IsLocal = true, Expect = [Expecting("/l", "[1]")] }, id);
        _copies.Write(_copies.B, set, id);

        Assert.Equal("[1,2]", SettledList());
    }

    [Fact]
    public void A_guarded_assignment_of_an_element_does_not_mix_with_a_set() =>
        Assert.Equal("[50,60]", Merge("[10,20]", [GuardedSet("[10,20]", "[10,21]")], [Edit("/l", Set("[50,60]"))]));

    [Fact]
    public void Elements_can_be_removed_and_appended_again_at_one_moment()
    {
        _copies.Start("{'l':[]}");
        var moment = _copies.Now;
        Operation[] batch = [Edit("/l", Append("1", "2")), Edit("/l/~=1", Remove), Edit("/l/~=2", Remove), Edit("/l", Append("1", "2"))];
        foreach (var operation in batch)
        {
            _copies.Now = moment;
            _copies.Write(_copies.A, operation);
        }

        Assert.Equal("[1,2]", SettledList());
    }

    [Fact]
    public void A_new_orphan_does_not_keep_an_old_one()
    {
        _copies.Start("{'l':[1,2]}");
        _copies.Write(_copies.A, Edit("/l", Set("[]")));
        Deliver(_copies.A, _copies.Write(_copies.B, Edit("/l/~=1", Set("3"))));
        _copies.A.Settled.CompleteSince = _copies.A.Clock;
        Deliver(_copies.A, _copies.Write(_copies.B, Edit("/l/~=2", Set("4"))));
        var before = _copies.A.ItemCount(Order);

        Sweep(_copies.A);

        Assert.Equal(before - 1, _copies.A.ItemCount(Order));
    }

    [Fact]
    public void A_match_that_reads_too_much_is_refused()
    {
        var copies = new DocumentCopies(limits: new OperationLimits { KeyBytesMax = 20_000, OperationBytesMax = 20_000 });
        copies.Start($"{{'l':[{string.Join(',', Enumerable.Repeat("{'a':1}", 100))}]}}");
        var match = $"{{{string.Join(',', Enumerable.Repeat("'a':1", 100))}}}";

        Assert.Equal(OperationProblem.TooLarge, copies.Try(copies.A, Edit($"/l/~={match}", Remove)).Error?.Problem);
    }

    private static Operation.Conditional GuardedSet(string before, string after) =>
        new(Edit("/l", Set(after)) with { Expect = [Expecting("/l", before)] });

    private string Merge(string list, Operation[] one, Operation[] other)
    {
        _copies.Start($"{{'l':{list}}}");
        foreach (var operation in one) _copies.Write(_copies.A, operation, _copies.NewId());
        foreach (var operation in other) _copies.Write(_copies.B, operation, _copies.NewId());
        return SettledList();
    }

    private string After(Operation operation)
    {
        _copies.Write(_copies.A, operation);
        return SettledList();
    }

    private string SettledList() => _copies.Settled()["{'l':".Length..^1];
}
