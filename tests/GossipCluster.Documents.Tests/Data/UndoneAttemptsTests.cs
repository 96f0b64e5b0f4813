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

/// <summary>The attempts of one edit match different elements. The result is that of the last attempt alone.</summary>
public sealed class UndoneAttemptsTests
{
    private const string Open = "/l/~={'open':true}";

    private static readonly (string Member, DocumentStep Step)[] Additions =
    [
        ("n", Increment(1)), ("n", Increment(0.25m)), ("new", Default("0", Increment(3))), ("tags", Append("'z'")),
        ("tags", Arrange(Insert("'i'", after: "'x'"))), ("parts", OnElement("{'n':0}", Enter(("n", Increment(5))))),
    ];

    private static readonly (string Member, DocumentStep Step)[] Replacements =
    [
        ("n", Set("7")), ("n", Remove), ("new", Set("{'a':[1]}")), ("tags", OnElement("'x'", Remove)),
        ("tags", Arrange(Move("'y'", after: null))), ("parts", OnElement("{'n':0}#1", Remove)),
    ];

    private DocumentCopies _copies = new();

    [Fact]
    public void Any_edit_of_elements_without_earlier_changes_takes_effect_once() =>
        Property.ForAll(Gen.Int, times: 150, law: seed => Assert.Equal(Run(seed, onlyLast: true), Run(seed, onlyLast: false)));

    [Fact]
    public void Increments_appends_and_inserts_take_effect_once_in_any_element() =>
        Property.ForAll(Gen.Int, times: 150, law: seed =>
            Assert.Equal(Run(seed, onlyLast: true, hasChanges: true), Run(seed, onlyLast: false, hasChanges: true)));

    [Fact]
    public void Keeping_all_attempts_is_detected() => Assert.Contains(Enumerable.Range(0, 20), seed =>
        Run(seed, onlyLast: true) != Run(seed, onlyLast: false, mutant: DocumentMutant.KeepsAllAttempts));

    [Fact]
    public void An_increment_counts_once_if_each_side_has_appended_its_own_element()
    {
        _copies.Start("{'l':[]}");
        foreach (var replica in _copies.All[..2]) _copies.Write(replica, Edit("/l", Append("{'id':'tea','n':0}")), _copies.NewId());

        Repeat(Edit("/l/~={'id':'tea'}/n", Increment(1)));

        Assert.Equal("{'l':[{'id':'tea','n':0},{'id':'tea','n':1}]}", _copies.Settled());
    }

    [Fact]
    public void A_set_that_has_replaced_an_edit_stays_so_that_no_older_value_shows()
    {
        Split("'s':'old','n':0");
        _copies.Write(_copies.A, Edit($"{Open}/s", Set("'edited'")));

        Repeat(Edit(Open, Enter(("n", Increment(1)), ("s", Set("'new'")))));

        Assert.Equal("{'l':[{'open':false,'s':'new','n':0},{'open':true,'s':'new','n':1}]}", _copies.Settled());
    }

    [Fact]
    public void An_appended_element_stays_if_another_write_has_edited_it()
    {
        Split("'t':[]");
        Repeat(Edit($"{Open}/t", Append("{'n':0}")));

        _copies.Write(_copies.A, Edit($"{Open}/t/~={{}}/n", Increment(1)));

        Assert.Equal("{'l':[{'open':false,'t':[{'n':1}]},{'open':true,'t':[{'n':0}]}]}", _copies.Settled());
    }

    [Fact]
    public void A_retry_that_finds_nothing_leaves_the_first_attempt()
    {
        _copies.Start("{'l':[]}");
        _copies.Write(_copies.A, Edit("/l", Set("[1,2]")));

        Repeat(Edit("/l/~=1", Remove));

        Assert.Equal("{'l':[2]}", _copies.Settled());
    }

    [Theory]
    [InlineData(100)]
    [InlineData(1_500)]
    public void A_busy_counter_neither_sums_nor_folds_an_undone_increment(int count)
    {
        Split("'n':0");
        for (var i = 0; i < count; i++)
        {
            var operation = Edit($"{Open}/n", Increment(1));
            if (i == count - 20) Repeat(operation);
            else _copies.Write(_copies.A, operation, _copies.NewId());
        }

        Assert.Equal($"{{'l':[{{'open':false,'n':{count - 1}}},{{'open':true,'n':1}}]}}", _copies.Merged());
        foreach (var replica in _copies.All) replica.Settled.UpTo = _copies.Now.ToUnixTimeMilliseconds();
        TestReplicas.Agree(_copies.All);
        _copies.Now += TimeSpan.FromMilliseconds(1);
        _copies.Write(_copies.A, Edit("/l/~={'open':false}/n", Increment(1)), _copies.NewId());
        Assert.Equal($"{{'l':[{{'open':false,'n':{count}}},{{'open':true,'n':1}}]}}", _copies.Settled());
    }

    [Fact]
    public void Each_dispute_is_found_wherever_its_receipts_lie_in_the_tree()
    {
        const int Count = 1_200;
        Split("'n':0");
        for (var i = 0; i < Count; i++)
        {
            var id = _copies.NewId();
            foreach (var replica in _copies.All[..2])
                replica.Stage(DataType.Document, Order, Edit($"{Open}/n", Increment(1)), new WriteContext(_copies.Now, Id: id));
        }

        foreach (var replica in _copies.All) replica.CommitAll();
        TestReplicas.SyncAll(_copies.All);

        Assert.Equal(Count, DisputedWrites.In(_copies.C.Durable.TreeOf(Order))!.Count);
    }

    [Fact]
    public void An_index_notices_an_attempt_that_changes_only_another_member()
    {
        _copies.Start("{'v':[],'w':[1,2]}");
        _copies.Write(_copies.A, Edit("/v", Set("[1]")));
        var operation = new EditDocument(Enter(("v", OnElement("1", Remove)), ("w", OnElement("1", Remove))));
        var id = _copies.NewId();
        _copies.Write(_copies.A, operation, id);
        var before = _copies.A.Durable.TreeOf(Order);

        Deliver(_copies.A, _copies.Write(_copies.B, Edit("/w", Set("[2,1]"))), _copies.Write(_copies.B, operation, id));

        Assert.False(new DocumentExcerpts([new IndexedMember("/v")]).AreSame(before, _copies.A.Durable.TreeOf(Order)));
    }

    private static DocumentStep OnElement(string match, DocumentStep step) => new DocumentStep.OnElements([new(Selector(match), step)]);

    private static EditDocument RandomEdit(Random random, string element, bool onlyAdds)
    {
        (string Member, DocumentStep Step)[] choices = onlyAdds ? Additions : [.. Additions, .. Replacements];
        var steps = random.GetItems(choices, random.Next(1, 4)).DistinctBy(choice => choice.Member).OrderBy(choice => choice.Member);
        return Edit(element, Enter([.. steps]));
    }

    /// <summary>A and B then find different open elements.</summary>
    private void Split(string members)
    {
        _copies.Start($"{{'l':[{{'open':true,{members}}},{{'open':true,{members}}}]}}");
        _copies.Write(_copies.B, Edit($"{Open}/open", Set("false")));
    }

    private void Repeat(Operation operation)
    {
        var id = _copies.NewId();
        _copies.Write(_copies.A, operation, id);
        _copies.Write(_copies.B, operation, id);
    }

    /// <summary>Returns the document after an edit that was repeated on up to three replicas with different views.</summary>
    private string Run(int seed, bool onlyLast, bool hasChanges = false, DocumentMutant mutant = DocumentMutant.None)
    {
        var random = new Random(seed);
        _copies = new DocumentCopies(mutant);
        Create(random, hasChanges);
        foreach (var replica in _copies.All)
        {
            for (var count = random.Next(3); count > 0; count--) _copies.Write(replica, Edit($"{Open}/open", Set("false")));
        }

        var operation = RandomEdit(random, Open, onlyAdds: hasChanges);
        var id = _copies.NewId();
        var coordinators = _copies.All.OrderBy(_ => random.Next()).Take(random.Next(2, 4)).ToList();
        foreach (var replica in coordinators)
        {
            if (onlyLast && replica != coordinators[^1]) _copies.Now += TimeSpan.FromMilliseconds(1);
            else _copies.Write(replica, operation, id);
        }

        _copies.Merged();
        if (random.Next(3) == 0) Compact();
        AssertExcerptIsRight();
        return _copies.Settled();
    }

    private void Create(Random random, bool hasChanges)
    {
        var elements = Enumerable.Range(0, 3)
            .Select(id => $"{{'id':{id},'open':true,'n':0,'tags':['x','y'],'parts':[{{'n':0}},{{'n':0}}]}}");
        var isAppended = random.Next(2) == 0;
        var json = isAppended ? "{'l':[]}" : $"{{'l':[{string.Join(',', elements)}]}}";
        _copies.Write(_copies.A, random.Next(2) == 0 ? Put(json) : new EditDocument(Whole(json)), _copies.NewId());
        if (isAppended) _copies.Write(_copies.A, Edit("/l", Append([.. elements])), _copies.NewId());
        for (var id = 0; hasChanges && id < 3; id++)
        {
            _copies.Write(_copies.A, Edit($"/l/~={{'id':{id}}}", Enter(("n", Set("2")), ("tags", Set("['x']")))), _copies.NewId());
            _copies.Write(_copies.A, RandomEdit(random, $"/l/~={{'id':{id}}}", onlyAdds: true), _copies.NewId());
        }

        _copies.Merged();
    }

    private void Compact()
    {
        var compaction = _copies.A.RestartAndCompact();
        foreach (var replica in _copies.All[1..]) TestReplicas.Feed(replica, [compaction]);
    }

    private void AssertExcerptIsRight()
    {
        var member = new IndexedMember("/l/*/n");
        var tree = _copies.C.Durable.TreeOf(Order);
        var excerpt = new DocumentExcerpts([member]).Read(tree, _copies.C.Table, now: 0, Slicer.Unlimited).GetResult();
        var whole = ((DocumentValue)_copies.C.Read(Order)!).Json;
        Assert.Equal(member.TextsIn(whole).Select(text => text.ToArray()), member.TextsIn(excerpt.Json).Select(text => text.ToArray()));
    }
}
