using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Node;
using GossipCluster.Tests;

namespace GossipCluster.Embedded.Tests.Documents;

[Slow]
public sealed partial class TypedChangeTests : IDisposable
{
    private const string Rows = "{'rows':[{'id':1},{'id':2},{'id':3}]}";

    private static readonly DateTimeOffset Noon = new(2020, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly (string Before, Action<DocumentChange<Item>> Change, string After)[] Stories =
    [
        ("{}", c => c.Increment(i => i.Stock, -1), "{'stock':9}"),
        ("{}", c => c.Increment(i => i.Stock, -10, atLeast: 0), "{'stock':0}"),
        ("{'Stock':5}", c => c.Increment(i => i.Stock), "{'Stock':6}"),
        ("{'stock':'5'}", c => c.Expect(i => i.Stock, 5).Increment(i => i.Stock, 2.0m), "{'stock':7}"),
        ("{'hours':'many'}", c => c.Increment(i => i.Stock), "{'hours':'many','stock':11}"),
        ("{'hours':null}", c => c.Increment(i => i.Hours, 0.1m), "{'hours':0.1}"),
        ("{'hours':0.3}", c => c.Increment(i => i.Hours, -0.1m, atLeast: 0.2m), "{'hours':0.2}"),
        ("{}", c => c.Append(i => i.Tags, "a"), "{'tags':['new','a']}"),
        ("{'Tags':null}", c => c.Append(i => i.Tags, "a").Append(i => i.Tags, "b"), "{'Tags':['a','b']}"),
        ("{}", c => c.Increment(i => i.Main.Count).Append(i => i.Main.Notes, "n"), "{'main':{'id':7,'count':4,'notes':['n']}}"),
        ("{'Main':{'Id':1}}", c => c.Set(i => i.Main.Id, 2), "{'Main':{'Id':2}}"),
        ("{'Main':{'x':1}}", c => c.Set(i => i.Main, new Row(2)), "{'Main':{'id':2,'count':1,'notes':null}}"),
        ("{}", c => c.Increment(i => i.Counts["tea"]), "{'counts':{'tea':1}}"),
        ("{'counts':{'Tea':1}}", c => c.Increment(i => i.Counts["tea"]), "{'counts':{'Tea':2}}"),
        ("{}", c => c.Expect(i => i.Stock, 10).Set(i => i.Stock, 1), "{'stock':1}"),
        ("{'Stock':2,'hours':1}", c => c.Expect(i => i.Stock, 2).Expect(i => i.Hours, 1).Set(i => i.Stock, 1), "{'Stock':1,'hours':1}"),
        ("{'at':'2020-01-01T13:00:00+01:00'}", c => c.Expect(i => i.At, Noon).Set(i => i.Stock, 1),
            "{'at':'2020-01-01T13:00:00+01:00','stock':1}"),
        (Rows, c => c.Increment(i => i.Rows.First(r => r.Id == 2).Count), "{'rows':[{'id':1},{'id':2,'count':2},{'id':3}]}"),
        ("{'Rows':[{'Id':'2','Count':5}]}", c => c.Set(i => i.Rows.Single(r => r.Id == 2).Count, 6), "{'Rows':[{'Id':'2','Count':6}]}"),
        (Rows, c => c.Remove(i => i.Rows.Find(r => r.Id == 2)).RemoveAll(i => i.Rows, r => r.Id == 9), "{'rows':[{'id':1},{'id':3}]}"),
        (Rows, c => c.MoveToStart(i => i.Rows.First(r => r.Id == 3)).MoveToEnd(i => i.Rows.First(r => r.Id == 1)),
            "{'rows':[{'id':3},{'id':2},{'id':1}]}"),
        (Rows, c => c.MoveAfter(i => i.Rows.First(r => r.Id == 1), i => i.Rows.First(r => r.Id == 2)),
            "{'rows':[{'id':2},{'id':1},{'id':3}]}"),
        (Rows, c => c.MoveBefore(i => i.Rows.First(r => r.Id == 3), i => i.Rows.First(r => r.Id == 2)),
            "{'rows':[{'id':1},{'id':3},{'id':2}]}"),
        ("{}", c => c.InsertBefore(i => i.Tags.First(t => t == "new"), "b").Prepend(i => i.Tags, "a"), "{'tags':['a','b','new']}"),
        ("{'tags':['a/~','c']}", c => c.InsertAfter(i => i.Tags.First(t => t == "a/~"), "b"), "{'tags':['a/~','b','c']}"),
        ("{'tags':['a','b','a']}", c => c.Remove(i => i.Tags.First(t => t == "a")), "{'tags':['b','a']}"),
        ("{'tags':['a','b','a']}", c => c.RemoveAll(i => i.Tags, t => t == "a"), "{'tags':['b']}"),
    ];

    private readonly InMemoryNode _node = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Documents => _node.Client.Documents.With(ItemJson.Default);

    [Theory]
    [InlineData(false, "once")]
    [InlineData(false, "repeated")]
    [InlineData(false, "tagged")]
    [InlineData(true, "once")]
    [InlineData(true, "repeated")]
    [InlineData(true, "tagged")]
    public async Task A_change_acts_on_what_the_class_reads(bool isTransaction, string how)
    {
        var documents = isTransaction ? await AtomicAsync() : Documents;
        await Assert.AllAsync(Stories, async story =>
        {
            await PutAsync(documents, story.Before);
            Guid? id = how == "repeated" ? Guid.CreateVersion7() : null;
            var tag = how == "tagged" ? (await documents.ReadAsync("b", "k", cancel: Cancel)).ETag : null;

            await SendAsync();
            var renames = isTransaction && story.Before.Split('\'').Any(word => word is "Stock" or "Tags" or "Main" or "Rows");
            var replacesNull = isTransaction && !renames && story.Before.Contains("null", StringComparison.Ordinal);
            if (id is not null && !replacesNull) await SendAsync();
            if (id is not null && replacesNull)
                Assert.Matches("has taken effect", (await Assert.ThrowsAsync<GossipClusterException>(SendAsync)).Message);

            await AssertStoredAsync(documents, renames ? InCamelCase(story.After) : story.After);

            Task SendAsync() => isTransaction
                ? documents.Transaction("b").Update("k", story.Change, tag).CommitAsync(id, Cancel)
                : documents.UpdateAsync("b", "k", story.Change, new() { IdempotencyKey = id, IfMatch = tag }, Cancel);
        });

        static string InCamelCase(string json) => string.Join('\'', json.Split('\'').Select(JsonNamingPolicy.CamelCase.ConvertName));
    }

    [Fact]
    public async Task A_guard_that_fails_for_the_class_changes_nothing()
    {
        await PutAsync(Documents, "{'tags':null,'hours':null}");
        Action<DocumentChange<Item>>[] changes =
        [
            change => change.Expect(item => item.Stock, 0).Append(item => item.Tags, "a"),
            change => change.Increment(item => item.Stock, -11, atLeast: 0).Append(item => item.Tags, "a"),
            change => change.Increment(item => item.Hours, -1, atLeast: 0),
        ];

        foreach (var change in changes)
        {
            var failed = await Assert.ThrowsAsync<GossipClusterException>(() => Documents.UpdateAsync("b", "k", change, cancel: Cancel));
            Assert.True(failed.IsConditionFailed);
        }

        await AssertStoredAsync(Documents, "{'tags':null,'hours':null}");
    }

    [Fact]
    public async Task A_failed_transaction_leaves_a_null_alone()
    {
        var documents = await AtomicAsync();
        await PutAsync(documents, "{'hours':null}");
        var transaction = documents.Transaction("b").Update<Item>("k", change => change.Increment(item => item.Hours)).Require("none", "*");

        Assert.False(await transaction.TryCommitAsync(Guid.CreateVersion7(), Cancel));

        await AssertStoredAsync(documents, "{'hours':null}");
    }

    [Fact]
    public async Task Concurrent_first_changes_all_count()
    {
        await PutAsync(Documents, "{'tags':null,'hours':'1'}");

        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Documents.UpdateAsync<Item>(
            "b", "k", c => c.Increment(i => i.Stock).Increment(i => i.Hours).Append(i => i.Tags, "a"), cancel: Cancel)));

        var item = (await Documents.ReadAsync<Item>("b", "k", cancel: Cancel)).Value!;
        Assert.Equal((30, 21m, 20), (item.Stock, item.Hours, item.Tags.Count));
    }

    [Fact]
    public async Task A_step_of_a_transaction_sees_the_earlier_ones()
    {
        var documents = await AtomicAsync();

        await documents.Transaction("b")
            .Put("k", JsonElement.Parse("""{"tags":null}"""))
            .Update<Item>("k", change => change.Increment(item => item.Stock).Append(item => item.Tags, "a"))
            .Update<Item>("k", change => change.Expect(item => item.Stock, 11).Append(item => item.Tags, "b"))
            .CommitAsync(cancel: Cancel);

        await AssertStoredAsync(documents, "{'stock':11,'tags':['a','b']}");
    }

    [Fact]
    public async Task Removes_find_other_spellings_and_defaults()
    {
        await PutAsync(Documents, "{'Hours':1,'rows':[{'id':1},{'id':2,'count':1},{'id':3,'count':2}]}");

        await Documents.UpdateAsync<Item>("b", "k", c => c.RemoveAll(i => i.Rows, row => row.Count == 1), cancel: Cancel);
        await Documents.UpdateAsync<Item>("b", "k", c => c.Remove(i => i.Hours), cancel: Cancel);

        await AssertStoredAsync(Documents, "{'rows':[{'id':3,'count':2}]}");
    }

    [Fact]
    public async Task A_member_in_two_spellings_is_repaired_as_the_error_says()
    {
        await PutAsync(Documents, "{'Stock':5,'stock':-1}");
        var failed = await Assert.ThrowsAsync<JsonException>(() => Documents.ReadAsync<Item>("b", "k", cancel: Cancel));
        Assert.Matches("'/Stock' and '/stock'.*EditAsync<JsonObject>", failed.Message);

        await Documents.EditAsync<JsonObject>("b", "k", item => item.Remove("stock"), cancel: Cancel);

        await AssertStoredAsync(Documents, "{'Stock':5}");
    }

    [Fact]
    public async Task An_object_that_is_too_large_to_stay_whole_is_still_set()
    {
        await PutAsync(Documents, "{'counts':{}}");
        var counts = Enumerable.Range(0, 6_000).ToDictionary(number => $"{number:D200}", StringComparer.Ordinal);

        await Documents.UpdateAsync<Item>("b", "k", change => change.Set(item => item.Counts, counts), cancel: Cancel);

        Assert.Equal(counts.Count, (await Documents.ReadAsync<Item>("b", "k", cancel: Cancel)).Value!.Counts.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Concurrent_changes_leave_computed_members_up_to_date(bool isTransaction)
    {
        var documents = isTransaction ? await AtomicAsync() : Documents;
        await PutAsync(documents, "{'net':0,'gross':0,'unknown':1}");

        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => isTransaction
            ? documents.Transaction("b").Update<Bill>("k", change => change.Increment(bill => bill.Net)).CommitAsync(cancel: Cancel)
            : documents.IncrementAsync<Bill>("b", "k", bill => bill.Net, cancel: Cancel)));

        await AssertStoredAsync(documents, "{'net':10,'gross':20,'unknown':1}");
    }

    [Fact]
    public async Task The_tag_of_a_change_includes_its_computed_members()
    {
        await PutAsync(Documents, "{'net':0,'gross':0}");

        var written = await Documents.IncrementAsync<Bill>("b", "k", bill => bill.Net, 1, new() { ReturnBody = true }, Cancel);

        await AssertStoredAsync(Documents, "{'net':1,'gross':2}");
        Assert.Equal((await Documents.ReadAsync("b", "k", cancel: Cancel)).ETag, written.ETag);
    }

    public void Dispose() => _node.Dispose();

    private static JsonElement Parse(string json) => JsonElement.Parse(json.Replace('\'', '"'));

    private static Task PutAsync(DocumentType documents, string json) => documents.PutAsync("b", "k", Parse(json), cancel: Cancel);

    private static async Task AssertStoredAsync(DocumentType documents, string expected)
    {
        var stored = (await documents.ReadAsync("b", "k", cancel: Cancel)).Value;
        Assert.True(JsonElement.DeepEquals(Parse(expected), stored), stored.GetRawText());
    }

    private async Task<DocumentType> AtomicAsync()
    {
        await _node.Client.CreateAtomicTypeAsync("atomic", "document", Cancel);
        return new DocumentType(_node.Client, "atomic").With(ItemJson.Default);
    }

    private sealed record Row(int Id, int Count = 1, List<string>? Notes = null);

    private sealed record Bill(int Net, int Factor = 2)
    {
        public int Gross => Net * Factor;
    }

    private sealed class Item
    {
        public int Stock { get; set; } = 10;

        public decimal? Hours { get; set; }

        public DateTimeOffset At { get; set; }

        public List<string> Tags { get; set; } = ["new"];

        public Row Main { get; set; } = new(7, 3);

        public List<Row> Rows { get; } = [];

        public Dictionary<string, int> Counts { get; set; } = new(StringComparer.OrdinalIgnoreCase);
    }

    [JsonSerializable(typeof(Item)), JsonSerializable(typeof(JsonElement)), JsonSerializable(typeof(JsonObject))]
    [JsonSerializable(typeof(Bill))]
    private sealed partial class ItemJson : JsonSerializerContext;
}
