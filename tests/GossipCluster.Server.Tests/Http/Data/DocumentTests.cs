using System.Globalization;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Redis;
using static GossipCluster.Node.Tests.Http.Data.DocumentRequests;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>Documents over HTTP, on a real node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class DocumentTests(RedisNode node)
{
    private readonly DocumentRequests _document = new(node.Node.Url);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_document_is_put_read_replaced_and_deleted()
    {
        Assert.Equal(204, (await _document.PutAsync("\uFEFF{\r\n  \"b\": [1.50, {\"z\": null, \"a\": {}}],\r\n  \"a\": {}\r\n}\n")).Status);
        Assert.Equal("""{"a":{},"b":[1.50,{"z":null,"a":{}}]}""", await _document.TextAsync());

        var replaced = await _document.WriteAsync("PUT", "documents/k?returnbody=true", "{}");
        Assert.Equal("200 {}", replaced.ToString());
        Assert.Equal(replaced.Header("ETag"), (await _document.ReadAsync()).Header("ETag"));

        Assert.Equal(204, (await _document.DeleteAsync()).Status);
        Assert.Equal("404 not-found", ProblemOf(await _document.DeleteAsync()));
        Assert.Equal("404 not-found", ProblemOf(await _document.EditAsync("""{"set":{"/a":1}}""")));
        Assert.Equal(404, (await _document.ReadAsync()).Status);
    }

    [Quick]
    [Fact]
    public async Task One_edit_sets_removes_increments_and_appends()
    {
        await _document.PutAsync("""{"a":{"keep":0,"old":1},"n":5,"tags":["x"]}""");

        var reply = await _document.EditAsync("""
            {"set":{"/a/new":{"b":null},"/ab":1},"remove":["/a/old","/never"],"increment":{"/n":-7,"/a/m":{"by":2}},
             "append":{"/tags":["y",{"z":[1]}],"/log":[null]}}
            """);

        Assert.Equal(204, reply.Status);
        Assert.Equal(
            """{"a":{"keep":0,"m":2,"new":{"b":null}},"ab":1,"log":[null],"n":-2,"tags":["x","y",{"z":[1]}]}""",
            await _document.TextAsync());
    }

    [Fact]
    public async Task Defaults_create_only_what_is_missing_and_come_before_the_changes()
    {
        const string Edit = """{"append":{"/l":[1]},"increment":{"/o/n":1},"default":{"/o/n":10,"/o":{"a":1},"":{"l":[0]}}}""";

        await _document.EditAsync(Edit);
        await _document.EditAsync(Edit);

        Assert.Equal("""{"l":[0,1,1],"o":{"a":1,"n":12}}""", await _document.TextAsync());
    }

    [Fact]
    public async Task Every_write_takes_conditions()
    {
        Assert.Equal(204, (await _document.PutAsync("""{"a":1}""", ("If-None-Match", "*"))).Status);
        var tag = ("If-Match", (await _document.ReadAsync()).Header("ETag")!);
        Assert.Equal(204, (await _document.PatchAsync("""{"a":2}""", tag)).Status);

        Reply[] refused =
        [
            await _document.PutAsync("{}", ("If-None-Match", "*")), await _document.PutAsync("{}", tag),
            await _document.PatchAsync("""{"a":3}""", tag), await _document.EditAsync("""{"remove":["/a"]}""", tag),
            await _document.DeleteAsync(tag),
        ];

        Assert.All(refused, reply => Assert.Equal("412 condition-failed", ProblemOf(reply)));
        Assert.Equal("""{"a":2}""", await _document.TextAsync());
    }

    [Theory]
    [InlineData("""{"increment":{"/n":-1},"append":{"/log":["x"]}}""")]
    [InlineData("""{"increment":{"/n":{"by":-1,"at_least":0}},"append":{"/log":["x"]}}""")]
    public async Task A_repeated_edit_takes_effect_once(string edit)
    {
        var id = ("Idempotency-Key", $"{Guid.CreateVersion7()}");
        await _document.PutAsync("""{"n":1}""");

        Assert.Equal(204, (await _document.EditAsync(edit, id)).Status);
        Assert.Equal(204, (await _document.EditAsync(edit, id)).Status);

        Assert.Equal("""{"log":["x"],"n":0}""", await _document.TextAsync());
    }

    [Theory]
    [InlineData("PUT")]
    [InlineData("PATCH")]
    [InlineData("DELETE")]
    public async Task A_repeated_write_does_not_undo_a_later_one(string method)
    {
        var id = ("Idempotency-Key", $"{Guid.CreateVersion7()}");
        await _document.PutAsync("{}");
        await _document.WriteAsync(method, "documents/k", """{"a":1}""", id);
        await _document.PatchAsync("""{"a":2,"b":2}""");

        Assert.Equal(204, (await _document.WriteAsync(method, "documents/k", """{"a":1}""", id)).Status);

        Assert.Equal("""{"a":2,"b":2}""", await _document.TextAsync());
    }

    [Fact]
    public async Task A_document_keeps_its_expiry_and_then_starts_from_nothing()
    {
        await _document.WriteAsync("PUT", "documents/k?ttl=1000", """{"a":1}""");
        await _document.PutAsync("""{"b":{"c":1}}""");
        Assert.InRange(int.Parse((await _document.ReadAsync()).Header("GossipCluster-TTL")!, CultureInfo.InvariantCulture), 1, 1001);
        Assert.Equal("400 bad-json", ProblemOf(await _document.WriteAsync("PUT", "documents/k?ttl=5", string.Empty)));

        await _document.WriteAsync("PATCH", "documents/k?ttl=1", """{"d":1}""");
        await Eventually.EqualAsync(404, async _ => (await _document.ReadAsync()).Status, TimeSpan.FromMinutes(1), Cancel);

        Assert.Equal("404 not-found", ProblemOf(await _document.EditAsync("""{"increment":{"/d":1}}""")));
        await _document.PatchAsync("""{"b":{}}""");
        Assert.Equal("""{"b":{}}""", await _document.TextAsync());
    }

    [Quick]
    [Fact]
    public async Task The_feed_has_whole_documents()
    {
        await _document.PutAsync("""{"a":"two\nlines"}""");
        await using var feed = node.Node.Client.WatchAsync(new("documents", _document.Bucket, null), new() { Snapshot = true }, Cancel)
            .Where(change => change is WatchEvent.Changed or WatchEvent.Deleted)
            .Select(change => change is WatchEvent.Changed changed ? $"{changed.Type} {changed.Value}" : "deleted")
            .Distinct().GetAsyncEnumerator(Cancel);

        Assert.Equal("""document {"a":"two\nlines"}""", await NextAsync());
        await _document.EditAsync("""{"increment":{"/n":1}}""");
        Assert.Equal("""document {"a":"two\nlines","n":1}""", await NextAsync());
        await _document.DeleteAsync();
        Assert.Equal("deleted", await NextAsync());

        async Task<string?> NextAsync() => await feed.MoveNextAsync() ? feed.Current : null;
    }

    [Fact]
    public async Task A_batch_puts_patches_edits_reads_and_deletes()
    {
        await _document.InBatchAsync(""" "op":{"put":{"n":1,"x":1}} """);
        await _document.InBatchAsync(""" "op":{"patch":{"x":null},"expect":{"/n":1.0},"expect_missing":["/y"]} """);
        await _document.InBatchAsync(""" "op":{"increment":{"/n":{"by":-1,"at_least":0}}} """);

        Assert.Equal("""{"n":0}""", (await _document.InBatchAsync(""" "read":true """)).GetProperty("value").GetRawText());
        await _document.InBatchAsync(""" "delete":true """);
        Assert.Equal(404, (await _document.ReadAsync()).Status);
    }

    [Quick]
    [Fact]
    public async Task Concurrent_checkouts_take_stock_and_record_the_order_or_do_neither()
    {
        await node.Node.Client.CreateAtomicTypeAsync("atomic-documents", "document", Cancel);
        var shop = new DocumentRequests(node.Node.Url, "atomic-documents");
        await shop.PutAsync("""{"stock":5}""");
        for (var i = 0; i < 12; i++) await shop.WriteAsync("PUT", $"documents/cart-{i}", "{}");

        var replies = await Task.WhenAll(Enumerable.Range(0, 12).Select(CheckOutAsync));

        Assert.Equal(5, replies.Count(reply => reply.Status == 200));
        Assert.Equal("""{"stock":0}""", await shop.TextAsync());
        foreach (var (i, reply) in replies.Index())
        {
            var isSold = reply.Status == 200;
            Assert.Equal(isSold ? 200 : 404, (await shop.ReadAsync($"order-{i}")).Status);
            Assert.Equal(isSold ? 404 : 200, (await shop.ReadAsync($"cart-{i}")).Status);
            Assert.Equal(isSold ? "412 condition-failed" : "412 guard-failed", ProblemOf(await CheckOutAsync(i)));
        }

        Assert.Equal("404 not-found", ProblemOf(await shop.AtomicAsync("""{"key":"none","op":{"set":{"/a":1}}}""")));

        Task<Reply> CheckOutAsync(int i) => shop.AtomicAsync($$$$$"""
            {"key":"order-{{{{{i}}}}}","op":{"put":{"item":"tea"}},"if_none_match":"*"},
            {"key":"cart-{{{{{i}}}}}","delete":true},
            {"key":"k","op":{"increment":{"/stock":{"by":-1,"at_least":0}}}}
            """);
    }

    [Theory]
    [InlineData("GET")]
    [InlineData("PUT")]
    [InlineData("PATCH")]
    [InlineData("DELETE")]
    public async Task Other_data_types_have_no_such_route(string method)
    {
        var reply = await new DocumentRequests(node.Node.Url, "maps").WriteAsync(method, "documents/k", "{}");

        Assert.Equal("400 not-documents", ProblemOf(reply));
    }
}
