using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Tests.Data;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Tests.Indexes;

public sealed class ReplicaIndexTests
{
    private readonly Replica _replica = new(TestReplicas.Id(1));

    [Fact]
    public void An_index_that_is_built_between_writes_has_the_last_value_of_each_key()
    {
        var random = new Random(1);
        var values = Enumerable.Range(0, 3000).ToDictionary(number => $"k{number}", _ => 0);
        foreach (var name in values.Keys) Put(name, "0");
        var index = Declare();

        while (!index.IsBuilt)
        {
            index.BuildStep(_replica.Durable.Keys);
            for (var i = 0; i < 1000; i++)
            {
                var name = $"k{random.Next(9000)}";
                values[name] = random.Next(3);
                Put(name, $"{values[name]}");
            }
        }

        Assert.Equal(values.Count, index.Entries.Count);
        Assert.Equal(values.Keys.Where(name => values[name] == 1).Order(StringComparer.Ordinal), KeysWith(index, "1"));
    }

    [Fact]
    public void A_node_of_the_previous_release_gets_a_time_at_the_place_of_its_text_and_a_change_removes_both_entries()
    {
        var index = Declare();
        index.BuildStep(_replica.Durable.Keys);
        var all = new PositionRange([IndexValue.Null], [IndexValue.Text + 1], IsDescending: false);

        Put("k", "\"2027-03-01 12:30:00+02\"");

        var position = index.FirstIn(all, KeyOf("-"))!;
        Assert.Equal(IndexPosition.Of(IndexValue.OfPrefix("2027-03-01 12:30:00+02"u8), "k"u8), position);
        Assert.Null(index.FirstIn(all.After(position), KeyOf("-")));
        Assert.Equal(["k"], KeysWith(index, "2027-03-01T10:30:00Z"));

        Put("k", "1");
        Assert.Equal(1, index.Entries.Count);
    }

    [Slow]
    [Fact]
    public void A_member_with_many_increments_has_one_entry_at_its_sum()
    {
        var index = Declare();
        index.BuildStep(_replica.Durable.Keys);
        Put("a", "1000");

        var increment = new DocumentStep.Enter([new MemberStep("v"u8.ToArray(), new DocumentStep.Increment(2))]);
        for (var i = 1; i <= 300; i++) Write("a", increment, new WriteId(i, (ulong)i));

        Assert.Equal(["a"], KeysWith(index, "1600"));
        Assert.Equal(1, index.Entries.Count);
    }

    [Fact]
    public void An_index_follows_the_edits_of_elements_in_a_whole_object()
    {
        var index = Declare();
        index.BuildStep(_replica.Durable.Keys);

        Write("a", DocumentSteps.Whole("{'v':[1,2]}"));
        Assert.Equal(["a"], KeysWith(index, "1"));

        Write("a", DocumentSteps.Edit("/v/~=1", DocumentSteps.Set("7")).Root);
        Assert.Equal(["a"], KeysWith(index, "7"));

        Write("a", DocumentSteps.Edit("/v/~=2", DocumentSteps.Increment(.25m)).Root);
        Assert.Equal(["a"], KeysWith(index, "2.25"));
        Assert.Equal(2, index.Entries.Count);
    }

    [Fact]
    public void A_version_that_outlives_its_own_time_gives_a_sum_only_for_each_end()
    {
        var copies = new DocumentCopies();
        var id = copies.NewId();
        var life = new TimeToLive(TimeSpan.FromSeconds(1));
        var first = copies.Write(copies.A, DocumentSteps.Put("{'v':1}"), id, life);
        copies.Now += TimeSpan.FromSeconds(5);
        copies.Write(copies.B, DocumentSteps.Put("{'v':1}"), id, life);
        copies.Write(copies.B, DocumentSteps.Edit("/v", DocumentSteps.Increment(2)), life: life);
        DocumentCopies.Deliver(copies.B, first);

        var member = new TupleFinder(IndexShape.Of("/v"), copies.B.Table, IndexRules.Default);
        var sums = member.TextsOf(copies.B.Durable.Keys[DocumentCopies.Order]).Shown;

        Assert.Equal(["""{"v":3}""", """{"v":3}""", ""], sums.Select(sum => Encoding.UTF8.GetString(sum.Span)));
    }

    [Fact]
    public void A_very_long_array_takes_one_entry()
    {
        var index = Declare();
        index.BuildStep(_replica.Durable.Keys);

        Put("a", $"[{string.Join(',', Enumerable.Range(0, MemberItems.ValuesMax + 1))}]");
        Assert.Equal((1, true), (index.Entries.Count, index.HasLongArrays));

        Put("a", "[1,2,1]");
        Assert.Equal((2, false), (index.Entries.Count, index.HasLongArrays));
    }

    [Fact]
    public void A_few_keys_with_many_values_are_built_in_several_steps()
    {
        for (var i = 0; i < 30; i++) Put($"k{i}", $"[{string.Join(',', Enumerable.Range(0, 1000))}]");
        var index = Declare();

        index.BuildStep(_replica.Durable.Keys);
        Assert.Equal(9000, index.Entries.Count);

        for (var i = 0; i < 30; i++) Put($"k{i}", "7");
        index.BuildStep(_replica.Durable.Keys);
        Assert.Equal((30, true), (index.Entries.Count, index.IsBuilt));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_snapshot_has_the_entries_of_its_moment_although_writes_go_on(int seed)
    {
        var random = new Random(seed);
        var index = Declare();
        index.BuildStep(_replica.Durable.Keys);
        PutSome();
        var expected = index.Entries.Between([], [byte.MaxValue], isDescending: false).ToList();
        var frozen = index.Freeze();

        PutSome();

        var loaded = new ReplicaIndex(index.Definition, _replica.Table, IndexRules.Default);
        loaded.Load(frozen);
        Assert.Equal(expected, loaded.Entries.Between([], [byte.MaxValue], isDescending: false));
        Assert.NotEqual(expected, index.Entries.Between([], [byte.MaxValue], isDescending: false));

        void PutSome()
        {
            for (var i = 0; i < 600; i++) Put($"k{random.Next(500)}", $"{random.Next(1000)}");
        }
    }

    /// <summary>If this fails, documents get other entries than before, and <see cref="StoredIndex.Form"/> needs a new number.</summary>
    [Fact]
    public void The_stored_form_of_an_index_does_not_change()
    {
        string[] values =
        [
            "null", "true", "-1.5", "12345678901234567890", "\"\"", "\"Grüße\"", "\"2027-03-01T10:30:00Z\"", "\"2027-03-01 12:30:00+02\"",
            "[1,\"a\"]", "[{\"a\":1}]", $"[{string.Join(',', Enumerable.Range(0, MemberItems.ValuesMax + 1))}]",
        ];
        foreach (var (number, value) in values.Index()) Put($"k{number}", value);
        var index = Declare();
        index.BuildStep(_replica.Durable.Keys);

        var records = index.Freeze().ToRecords(bytesMax: 10_000);

        Assert.Equal(
            "01066f726465727303022f7600010108000000000000000001b5010007016201006b3130030402006b39020402006b3002050302006b31020d0401bf"
                + "ffffffffcecaff006b32030a03c08080808131006b3808179431323334353637383930313233343536373839006b33020405006b340316333133382e"
                + "31342e31325532313b34313b3131006b36030a4873c4bdc4a066006b35030462006b38021a07333133382e31342e31322132333b34313b31312c3133"
                + "006b37021708333133382e31342e31325532313b34313b3131006b3700 "
                + "01066f726465727303022f760001010800000000000000000003502b2f7c4de2a3b062db709bca33a457af0232834db0654a",
            string.Join(' ', records.Select(record => Convert.ToHexStringLower(record.Bytes.Span))));
    }

    private static Key KeyOf(string name) => Key.Of("orders", "b", name);

    private static IEnumerable<string> KeysWith(ReplicaIndex index, string json)
    {
        var range = QueryFilter.OfRange("/v", new QueryBound(json), new QueryBound(json))!.Positions(isDescending: false);
        while (index.FirstIn(range, KeyOf("-")) is { } position)
        {
            yield return IndexPosition.KeyOf(position, KeyOf("-")).Name;
            range = range.After(position);
        }
    }

    private ReplicaIndex Declare()
    {
        var definition = new IndexDefinition("orders", 3, "/v");
        ReplicaIndexes.Declare(_replica.Durable, [new ReplicaIndex(definition, _replica.Table, IndexRules.Default)]);
        return ReplicaIndexes.Of(_replica.Durable)[0];
    }

    private void Put(string name, string json) =>
        Write(name, new DocumentStep.SetObject([new MemberStep("v"u8.ToArray(), new DocumentStep.Set(Encoding.UTF8.GetBytes(json)))]));

    private void Write(string name, DocumentStep step, WriteId? id = null)
    {
        var context = new WriteContext(DateTimeOffset.UnixEpoch) { Id = id };
        Assert.Null(_replica.Stage(DataType.Document, KeyOf(name), new EditDocument(step), context).Error);
        _replica.Commit(_replica.Seal());
    }
}
