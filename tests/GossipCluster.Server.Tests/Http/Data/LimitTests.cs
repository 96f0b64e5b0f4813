using GossipCluster.Node.Tests.Http.Cluster;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>Limits over HTTP, on three real nodes.</summary>
[Collection(RealClusterTests.Name)]
public sealed class LimitTests(RealCluster node)
{
    [Fact]
    public async Task A_decrement_takes_everything_or_nothing_and_counts_once()
    {
        var (path, id) = (node.PathOf("limits"), ("Idempotency-Key", Guid.CreateVersion7().ToString()));
        Assert.Equal("409 only 0 within reach\n", (await node.PostAsync(path, """{"decrement":1}""")).ToString());
        Assert.Equal(404, (await node.GetAsync(path)).Status);
        Assert.Equal(204, (await node.PostAsync(path, """{"increment":5}""")).Status);

        Assert.Equal(204, (await node.PostAsync(path, """{"decrement":3}""", id)).Status);
        Assert.Equal(204, (await node.PostAsync(path, """{"decrement":3}""", id)).Status);

        Assert.Equal("409 only 2 within reach\n", (await node.PostAsync(path, """{"decrement":3}""")).ToString());
        Assert.Equal("""{"type":"limit","value":2}""", (await node.GetAsync(path)).Body);
    }

    [Fact]
    public async Task A_limit_without_room_for_idempotency_keys_says_so()
    {
        var key = node.NewKey();
        for (var i = 0; i < 33; i++) await node.PostAsync("/batch", BatchOf("""{"increment":1}""", count: 1_000));

        var id = ("Idempotency-Key", Guid.CreateVersion7().ToString());
        var single = await node.PostAsync(node.PathOf("limits", key), """{"decrement":1}""", id);
        var batch = await node.PostAsync("/batch", BatchOf("""{"decrement":1}""", count: 1));

        Assert.Equal((204, "dropped"), (single.Status, single.Header("GossipCluster-Idempotency")));
        Assert.Contains("\"idempotency\":\"dropped\"", batch.Body, StringComparison.Ordinal);

        string BatchOf(string operation, int count)
        {
            var place = $$"""{"type":"limits","bucket":"b","key":"{{key}}",""";
            var entries = Enumerable.Range(0, count)
                .Select(_ => $$"""{{place}}"op":{{operation}},"idempotency_key":"{{Guid.CreateVersion7()}}"}""");
            return $$"""{"operations":[{{string.Join(',', entries)}}]}""";
        }
    }

    [Fact]
    public async Task A_refusal_says_that_the_stock_is_sold_out()
    {
        var (path, take) = (node.PathOf("limits"), """{"decrement":1}""");

        var text = await node.PostAsync(path, take);
        var problem = await node.PostAsync(path, take, ("Accept", "application/json, application/problem+json"));
        var batch = await node.PostAsync("/batch", """{"operations":[{"type":"limits","bucket":"none","key":"none","op":-1}]}""");

        Assert.Equal("sold-out", text.Header("GossipCluster-Stock"));
        Assert.Equal("""{"title":"limit-reached","status":409,"detail":"only 0 within reach","stock":"sold-out"}""", problem.Body);
        Assert.Equal(
            """{"results":[{"status":409,"error":"only 0 within reach","title":"limit-reached","stock":"sold-out"}]}""", batch.Body);
    }

    [Fact]
    public async Task The_initial_stock_counts_once_until_the_limit_is_deleted()
    {
        var path = node.PathOf("limits");
        for (var life = 0; life < 2; life++)
        {
            var answers = await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => node.PostAsync(path + "?ttl=600", """{"initial":10,"decrement":1}""")));

            Assert.Equal((10, 20), (answers.Count(answer => answer.Status == 204), answers.Count(answer => answer.Status == 409)));
            Assert.Equal(204, (await node.SendAsync("DELETE", path.Replace("datatypes", "keys", StringComparison.Ordinal), null, null)).Status);
            Assert.Equal(404, (await node.GetAsync(path)).Status);
        }
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"decrement":-1}""")]
    [InlineData("""{"initial":-1}""")]
    [InlineData("""{"increment":1,"decrement":1}""")]
    [InlineData("""{"increment":9223372036854775807}""")]
    [InlineData("-9223372036854775808")]
    public async Task An_invalid_operation_is_refused(string json) => Assert.Equal(400, (await node.PostAsync(node.PathOf("limits"), json)).Status);
}
