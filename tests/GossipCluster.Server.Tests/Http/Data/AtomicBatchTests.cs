using System.Text;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Node.Tests.Redis;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>Atomic buckets over HTTP and with the .NET client, on a real node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class AtomicBatchTests(RedisNode node) : IHttpNode, IAsyncLifetime
{
    private readonly string _bucket = $"{Guid.NewGuid():n}";

    public Uri Address => node.Node.Url;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Bucket => $"/types/accounts/buckets/{_bucket}";

    public async ValueTask InitializeAsync() => await node.Node.Client.CreateAtomicTypeAsync("accounts", "counter", Cancel);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Operations_run_in_order_and_single_requests_see_them()
    {
        var reply = await BatchAsync("""{"key":"a","op":-5},{"key":"b","op":5},{"key":"b","read":true},{"key":"none","read":true}""");

        Assert.Matches("""^200 {"results":\[{},{},{"value":5,"etag":"[^"]+"},{}\]}$""", reply.ToString());
        Assert.Equal("""{"type":"counter","value":-5}""", (await this.GetAsync($"{Bucket}/datatypes/a")).Body);
        Assert.Equal(["a", "b"], await KeysAsync());
    }

    [Quick]
    [Theory]
    [InlineData("""{"key":"a","op":1,"if_none_match":"*"}""", 412, "Operation 2, on \\\"a\\\"")]
    [InlineData("""{"key":"none","op":1,"if_match":"*"}""", 412, "Nothing was changed")]
    [InlineData("""{"key":"a","read":true,"if_match":"1f"}""", 412, "Nothing was changed")]
    [InlineData("""{"key":"a","op":"text"}""", 400, "Operation 2")]
    [InlineData("""{"key":"a","op":1,"delete":true}""", 400, "exactly one of")]
    [InlineData("""{"key":"a","op":1,"if_mach":"*"}""", 400, "exactly one of")]
    [InlineData("""{"key":"","op":1}""", 400, "Operation 2")]
    [InlineData("7", 400, "Operation 2")]
    public async Task If_one_operation_is_refused_none_takes_effect(string second, int status, string cause)
    {
        await BatchAsync("""{"key":"a","op":1}""");

        var reply = await BatchAsync($$"""{"key":"b","op":1},{{second}}""", ("Accept", "application/json, application/problem+json"));

        Assert.Equal(status, reply.Status);
        Assert.Contains(cause, reply.Body, StringComparison.Ordinal);
        Assert.Equal(["a"], await KeysAsync());
    }

    [Fact]
    public async Task A_repeated_batch_takes_effect_once_and_its_key_fits_no_other_batch()
    {
        const string Order = """{"key":"stock","op":-1},{"key":"order","op":1,"if_none_match":"*"},{"key":"stock","read":true}""";
        var header = ("Idempotency-Key", $"{Guid.CreateVersion7()}");

        var first = await BatchAsync(Order, header);
        var second = await BatchAsync(Order, header);
        var other = await BatchAsync("""{"key":"stock","op":-2}""", header);

        Assert.Contains("\"value\":-1,", first.Body, StringComparison.Ordinal);
        Assert.Equal(first.ToString(), second.ToString());
        Assert.Equal(422, other.Status);
        Assert.Equal(["order", "stock"], await KeysAsync());
    }

    [Fact]
    public async Task A_repeated_batch_returns_the_job_that_it_has_deleted()
    {
        const string Take = """{"key":"job","read":true},{"key":"job","delete":true}""";
        var header = ("Idempotency-Key", $"{Guid.CreateVersion7()}");
        await BatchAsync("""{"key":"job","op":7}""");
        await BatchAsync(Take, header);

        Assert.Contains("\"value\":7,", (await BatchAsync(Take, header)).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("w=quorum", 200)]
    [InlineData("pw=all", 400)]
    [InlineData("regions=all", 400)]
    public async Task A_batch_cannot_wait_for_more_than_a_majority(string query, int status) =>
        Assert.Equal(status, (await this.PostAsync($"{Bucket}/batch?{query}", """{"operations":[{"key":"a","op":1}]}""")).Status);

    [Fact]
    public async Task The_context_of_one_key_fits_no_other()
    {
        await BatchAsync("""{"key":"a","op":1},{"key":"b","op":1}""");
        var context = (await this.GetAsync($"{Bucket}/datatypes/a")).Token!;

        Assert.Equal(400, (await this.SendAsync("DELETE", $"{Bucket}/keys/b", null, null, ("GossipCluster-Context", context))).Status);
        Assert.Equal(204, (await this.SendAsync("DELETE", $"{Bucket}/keys/a", null, null, ("GossipCluster-Context", context))).Status);
    }

    [Fact]
    public async Task A_refused_batch_can_be_repeated_with_its_key()
    {
        const string Sale = """{"key":"stock","op":-1,"if_match":"*"}""";
        var header = ("Idempotency-Key", $"{Guid.CreateVersion7()}");
        Assert.Equal(412, (await BatchAsync(Sale, header)).Status);
        await BatchAsync("""{"key":"stock","op":10}""");

        Assert.Equal(200, (await BatchAsync(Sale, header)).Status);
        Assert.Equal("""{"type":"counter","value":9}""", (await this.GetAsync($"{Bucket}/datatypes/stock")).Body);
    }

    [Fact]
    public async Task Concurrent_clients_with_conditions_never_overdraw_an_account()
    {
        var client = node.Node.Client;
        await client.AtomicBatchAsync("accounts", _bucket, [new("stock", Operation.Increment(20))], cancel: Cancel);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(buyer => BuyAllAsync($"buyer-{buyer}")));

        AtomicItem[] reads = [.. (await KeysAsync()).Select(key => new AtomicItem(key))];
        var amounts = (await client.AtomicBatchAsync("accounts", _bucket, reads, cancel: Cancel)).Select(datum => datum.Value.GetInt32());
        Assert.Equal((20, 0), (amounts.Sum(), amounts.Last()));

        async Task BuyAllAsync(string buyer)
        {
            while ((await client.AtomicBatchAsync("accounts", _bucket, [new("stock")], cancel: Cancel))[0] is var stock
                && stock.Value.GetInt32() > 0)
            {
                AtomicItem[] sale = [new("stock", Operation.Increment(-1)) { IfMatch = stock.ETag }, new(buyer, Operation.Increment(1))];
                var error = await Record.ExceptionAsync(() => client.AtomicBatchAsync("accounts", _bucket, sale, cancel: Cancel));
                Assert.True(error is null or GossipClusterException { IsConditionFailed: true }, error?.ToString());
            }
        }
    }

    [Fact]
    public async Task A_snapshot_has_the_keys_of_its_bucket_and_an_end()
    {
        await BatchAsync("""{"key":"a","op":7}""", ("Idempotency-Key", $"{Guid.CreateVersion7()}"));

        Assert.Matches("""^{"key":"a",.*"value":7[^\n]*\n{"end":true}\n$""", (await this.GetAsync($"{Bucket}/snapshot")).Body);
    }

    [Fact]
    public async Task A_plain_bucket_has_no_atomic_batch()
    {
        var reply = await this.PostAsync("/types/counters/buckets/b/batch", """{"operations":[]}""");

        Assert.Matches("^400 .*not atomic", reply.ToString());
    }

    [Theory]
    [InlineData("accounts", """{"atomic":false}""")]
    [InlineData("accounts", """{"decide":"auto"}""")]
    [InlineData("counters", """{"atomic":true}""")]
    [InlineData("atomic-limits", """{"datatype":"limit","atomic":true}""")]
    [InlineData("atomic-caches", """{"datatype":"register","atomic":true,"ttl":9,"evict":true}""")]
    public async Task Properties_that_would_break_the_promise_are_refused(string type, string props)
    {
        var reply = await this.SendAsync("PUT", $"/types/{type}", Encoding.UTF8.GetBytes($$"""{"props":{{props}}}"""), "application/json");

        Assert.Matches("^4\\d\\d .*atomic", reply.ToString());
    }

    private Task<Reply> BatchAsync(string operations, params (string Name, string Value)[] headers) =>
        this.PostAsync($"{Bucket}/batch", $$"""{"operations":[{{operations}}]}""", headers);

    private async Task<string[]> KeysAsync()
    {
        using var json = JsonDocument.Parse((await this.GetAsync($"{Bucket}/keys?keys=true")).Body);
        return [.. json.RootElement.GetProperty("keys").EnumerateArray().Select(key => key.GetString()!).Order(StringComparer.Ordinal)];
    }
}
