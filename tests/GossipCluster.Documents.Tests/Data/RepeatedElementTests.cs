using System.Text.Json.Nodes;
using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Conditions;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>A repeated write adds its elements to rival objects. A has the object that loses (see <c>RepeatedElements</c>).</summary>
public sealed class RepeatedElementTests
{
    private const string Elements = "[{'id':1,'n':0,'s':[0]},{'id':2,'n':0,'s':[0]}]";

    private DocumentCopies _copies = new();

    public enum Rivals
    {
        None,
        BothWhole,
        WholeLoses,
        WholeWins,
    }

    public static MatrixTheoryData<Rivals, bool> Stories => new([Rivals.BothWhole, Rivals.WholeLoses, Rivals.WholeWins], [false, true]);

    [Theory]
    [MemberData(nameof(Stories))]
    public void An_edit_in_the_losing_document_stays(Rivals rivals, bool isSet)
    {
        Create(rivals);
        Repeat(Add("[{'id':1}]", isSet));

        _copies.Write(_copies.A, Edit("/l/~={'id':1}/done", Set("true")));

        Assert.Equal("{'l':[{'id':1,'done':true}]}", _copies.Settled());
    }

    [Theory]
    [MemberData(nameof(Stories))]
    public void An_element_that_is_removed_in_the_losing_document_is_gone(Rivals rivals, bool isSet)
    {
        Create(rivals);
        Repeat(Add("[1]", isSet));

        _copies.Write(_copies.A, Edit("/l/~=1", Remove));

        Assert.Equal("{'l':[]}", _copies.Settled());
    }

    [Theory]
    [MemberData(nameof(Stories))]
    public void Queries_and_guards_see_the_edit_too(Rivals rivals, bool isNested)
    {
        var place = isNested ? "/o" : string.Empty;
        Create(rivals, place);
        Repeat(Add("[1]", isSet: false, place));
        _copies.Write(_copies.A, Edit($"{place}/l/~=1", Set("2")));
        _copies.Settled();

        var member = new IndexedMember($"{place}/l");
        var tree = _copies.C.Durable.TreeOf(Order);
        var guarded = Edit("/seen", Set("true")) with { IsLocal = true, Expect = [Expecting($"{place}/l", "[2]")] };

        Assert.Equal("[2]"u8, ExcerptOf(member));
        Assert.Contains(new IndexedItems(member, IndexRules.Default).TextsOf(tree, out _), text => text.Span is [(byte)'2']);
        Assert.Null(_copies.Try(_copies.C, guarded).Error);
    }

    [Theory]
    [InlineData(Rivals.BothWhole)]
    [InlineData(Rivals.WholeLoses)]
    [InlineData(Rivals.WholeWins)]
    public void Other_elements_keep_their_edits_to_their_own_document(Rivals rivals)
    {
        Create(rivals);
        foreach (var replica in _copies.All[..2]) _copies.Write(replica, Add("[{'id':1}]", isSet: true), _copies.NewId());

        _copies.Write(_copies.A, Edit("/l/~={'id':1}/done", Set("true")));

        Assert.Equal("{'l':[{'id':1}]}", _copies.Settled());
    }

    [Theory]
    [InlineData(DocumentMutant.None, "{'l':[{'id':1,'done':true}]}")]
    [InlineData(DocumentMutant.SweepsSharedEdits, "{'l':[{'id':1}]}")]
    public void The_edit_outlasts_its_document_until_the_retry_arrives(DocumentMutant mutant, string expected)
    {
        _copies = new DocumentCopies(mutant);
        _copies.Start("{'l':[]}");
        var id = _copies.NewId();
        _copies.Write(_copies.A, Add("[{'id':1}]", isSet: false), id);
        _copies.Write(_copies.A, Edit("/l/~={'id':1}/done", Set("true")));
        Deliver(_copies.A, _copies.Write(_copies.B, new EditDocument(Whole("{'l':[]}"))));
        _copies.A.Settled.CompleteSince = _copies.A.Clock;
        Sweep(_copies.A);

        _copies.Write(_copies.B, Add("[{'id':1}]", isSet: false), id);

        Assert.Equal(expected, _copies.Settled());
    }

    [Theory]
    [InlineData(DocumentMutant.None, "{'l':[2]}")]
    [InlineData(DocumentMutant.ForgetsRemovedElements, "{'l':[1,2]}")]
    public void A_delete_does_not_let_a_repeated_set_bring_back_a_removed_element(DocumentMutant mutant, string expected)
    {
        _copies = new DocumentCopies(mutant);
        foreach (var replica in _copies.All[..2]) _copies.Write(replica, Put("{'l':[]}"));
        Repeat(Add("[1,2]", isSet: true));

        _copies.Write(_copies.A, Edit("/l/~=1", Remove));
        _copies.Write(_copies.A, Operation.Delete.Instance);

        Assert.Equal(expected, _copies.Settled());
    }

    [Fact]
    public void A_set_that_has_only_the_edit_removes_its_element_from_all_attempts()
    {
        _copies.Start("{'l':[]}");
        Repeat(Add("[{'id':1}]", isSet: false));

        Deliver(_copies.C, _copies.Write(_copies.A, Edit("/l/~={'id':1}/done", Set("true"))));
        _copies.Write(_copies.C, Edit("/l", Set("[2]")));

        Assert.Equal("{'l':[2]}", _copies.Settled());
    }

    [Theory]
    [InlineData("")]
    [InlineData("/o")]
    public void A_remove_that_has_only_the_edit_removes_its_element_from_a_repeated_replacement(string place)
    {
        _copies.Start("{}");
        Repeat(Edit(place, Whole("{'l':[1,2]}")));

        Deliver(_copies.C, _copies.Write(_copies.A, Edit($"{place}/l/~=1", Remove)));
        _copies.Write(_copies.C, place == "" ? Operation.Delete.Instance : Edit(place, Remove));

        Assert.Equal(place == "" ? "{'l':[2]}" : "{'o':{'l':[2]}}", _copies.Settled());
        Assert.Equal("[2]"u8, ExcerptOf(new IndexedMember($"{place}/l")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Two_repeated_puts_that_replace_each_other_do_not_bring_back_a_removed_element(bool isWhole)
    {
        var olderId = _copies.NewId();
        _copies.Write(_copies.B, Put("{'l':[]}"), olderId);
        Repeat(isWhole ? new EditDocument(Whole("{'l':[1,2]}")) : Put("{'l':[1,2]}"));

        _copies.Write(_copies.A, Edit("/l/~=1", Remove));
        _copies.Write(_copies.A, Put("{'l':[]}"), olderId);

        Assert.Equal("{'l':[2]}", _copies.Settled());
    }

    [Fact]
    public void The_mark_of_a_removed_element_spares_an_equal_one_and_is_swept()
    {
        _copies.Start("{'l':[]}");
        _copies.Write(_copies.A, Add("[{'id':1}]", isSet: true), _copies.NewId());
        _copies.Write(_copies.A, Edit("/l/~={'id':1}/done", Set("true")));

        _copies.Write(_copies.A, Add("[{'id':1}]", isSet: true), _copies.NewId());

        Assert.Equal("{'l':[{'id':1}]}", _copies.Settled());
        Assert.Equal(2, _copies.A.ItemCount(Order));
    }

    [Fact]
    public void A_delete_with_marks_is_taken_by_a_full_node()
    {
        _copies.Start("{'l':[]}");
        _copies.Write(_copies.A, Add("[{'id':1}]", isSet: true), _copies.NewId());
        _copies.Write(_copies.A, Edit("/l/~={'id':1}/done", Set("true")));

        var delete = _copies.Write(_copies.A, Operation.Delete.Instance);

        Assert.Single(Removals.In([delete.ToRecord()], _copies.A.Table));
        Assert.Equal(Missing, _copies.Settled());
    }

    [Theory]
    [MemberData(nameof(Stories))]
    public void Many_increments_in_both_documents_count_once_also_after_a_fold(Rivals rivals, bool isSet)
    {
        const int Count = 150;
        Create(rivals);
        Repeat(Add("[0]", isSet));
        for (var done = 0; done < Count; done++) Repeat(Edit($"/l/~={done}", Increment(1)));
        Assert.Equal($"{{'l':[{Count}]}}", _copies.Settled());

        _copies.Write(_copies.C, Edit($"/l/~={Count}", Increment(1)), _copies.NewId());
        _copies.Settled();
        _copies.Write(_copies.C, Edit($"/l/~={Count + 1}", Increment(1)), _copies.NewId());

        Assert.Equal($"{{'l':[{Count + 2}]}}", _copies.Settled());
        Assert.InRange(_copies.A.ItemCount(Order), 1, Count / 2);
    }

    [Theory]
    [MemberData(nameof(Stories))]
    public void Edits_of_the_elements_merge_as_in_one_object(Rivals rivals, bool isSet) => Property.ForAll(Gen.Int, times: 10, law: seed =>
    {
        var place = seed % 2 == 0 ? string.Empty : "/o";
        var expected = RandomHistory(seed, Rivals.None, isSet, place);

        var found = RandomHistory(seed, rivals, isSet, place);

        Assert.Equal(expected, found, JsonNode.DeepEquals);
    });

    private static EditDocument Add(string elements, bool isSet, string place = "") =>
        Edit($"{place}/l", isSet ? Set(elements) : Append([.. ElementsIn(elements)]));

    private static IEnumerable<string> ElementsIn(string array) =>
        JsonNode.Parse(array.Replace('\'', '"'))!.AsArray().Select(element => element!.ToJsonString());

    /// <summary>Returns whether it may be repeated. A repeated set can replace a later write, which notes only sometimes prevent.</summary>
    private static (DocumentStep Step, bool Repeats) RandomStep(Random random, int time, bool moves)
    {
        var element = $"/~={{'id':{random.Next(1, 3)}}}";
        var (edit, repeats) = random.Next(25) switch
        {
            0 => (Edit(element, Remove), false),
            1 or 2 => (Edit($"{element}/n", Set("0")), false),
            3 or 4 => (Edit($"{element}/s", Set("[0]")), false),
            5 or 6 => (Edit($"{element}/t", Remove), false),
            7 or 8 => (Edit($"{element}/t", Set($"{{'at':{time}}}")), false),
            9 or 10 or 11 => (Edit($"{element}/t/n", Increment(1)), true),
            12 or 13 or 14 => (Edit($"{element}/s/~={{}}", Remove), false),
            15 or 16 => (Edit($"{element}/s/~={{}}/m{time}", Set("true")), false),
            17 when moves => (Edit(string.Empty, Arrange(Move(element[3..], after: null))), false),
            18 or 19 or 20 => (Edit($"{element}/s", Append($"{{'at':{time}}}")), true),
            _ => (Edit($"{element}/n", Increment(time * .5m)), true),
        };
        return (edit.Root, repeats);
    }

    /// <summary>Returns what the replica of each step shows after it.</summary>
    /// <remarks>Each attempt of an append has its own position, so only the elements of a set are moved.</remarks>
    private List<JsonNode?> RandomHistory(int seed, Rivals rivals, bool isSet, string place)
    {
        var random = new Random(seed);
        _copies = new DocumentCopies();
        Create(rivals, place);
        Repeat(Add(Elements, isSet, place));
        TestReplicas.Sync(_copies.C, _copies.A);

        List<JsonNode?> shown = [];
        for (var time = 1; time < 40; time++)
        {
            var at = _copies.All[random.Next(3)];
            var (step, repeats) = RandomStep(random, time, moves: isSet);
            var id = random.Next(4) == 0 ? (WriteId?)null : _copies.NewId();
            _copies.Try(at, Edit($"{place}/l", step), id);
            if (repeats && id is not null && random.Next(2) == 0) _copies.Try(_copies.All[random.Next(3)], Edit($"{place}/l", step), id);
            if (random.Next(8) == 0) TestReplicas.Sync(at, _copies.All[random.Next(3)]);
            if (time == 30) SettleAndGoOn();
            shown.Add(NodeOf(at.Read(Order)));
        }

        _copies.Settled();
        return [.. shown, NodeOf(_copies.A.Read(Order))];
    }

    private ReadOnlySpan<byte> ExcerptOf(IndexedMember member)
    {
        var tree = _copies.C.Durable.TreeOf(Order);
        var excerpt = new DocumentExcerpts([member]).Read(tree, _copies.C.Table, now: 0, Slicer.Unlimited).GetResult();
        return Assert.Single(member.TextsIn(excerpt.Json)).Span;
    }

    private void SettleAndGoOn()
    {
        _copies.Settled();
        _copies.Now += TimeSpan.FromMilliseconds(1);
    }

    private void Create(Rivals rivals, string place = "")
    {
        const string Empty = "{'l':[]}";
        _copies.Start(place == string.Empty ? Missing : "{}");
        _copies.Write(_copies.A, Edit(place, rivals is Rivals.BothWhole or Rivals.WholeLoses ? Whole(Empty) : Set(Empty)));
        _copies.Write(_copies.B, Edit(place, rivals is Rivals.BothWhole or Rivals.WholeWins ? Whole(Empty) : Set(Empty)));
    }

    private void Repeat(Operation operation)
    {
        var id = _copies.NewId();
        _copies.Write(_copies.A, operation, id);
        _copies.Write(_copies.B, operation, id);
    }
}
