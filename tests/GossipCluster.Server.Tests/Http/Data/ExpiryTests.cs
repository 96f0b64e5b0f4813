using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Http.Data;

public class ExpiryTests(MemoryNode node) : ExpiryContract(node), IClassFixture<MemoryNode>;

/// <summary>Keys that expire.</summary>
public abstract class ExpiryContract(IHttpNode node)
{
    private const string Header = "GossipCluster-TTL";

    [Slow]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_key_expires_and_starts_from_nothing(bool isBuiltIn)
    {
        var path = isBuiltIn ? node.PathOf("sets") : await NewPathAsync("""{"props":{"datatype":"set","ttl":0}}""");

        Assert.Equal(204, (await node.PostAsync(path + "?ttl=2", """{"add":"a"}""")).Status);
        Assert.InRange(int.Parse((await node.GetAsync(path)).Header(Header)!, System.Globalization.CultureInfo.InvariantCulture), 1, 3);
        await Eventually.EqualAsync(404, async _ => (await node.GetAsync(path)).Status, TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        Assert.Equal(404, (await node.SendAsync("DELETE", path.Replace("datatypes", "keys", StringComparison.Ordinal), null, null)).Status);

        Assert.Equal(204, (await node.PostAsync(path, """{"add":"b"}""")).Status);
        var again = await node.GetAsync(path);
        Assert.Contains("""["b"]""", again.Body, StringComparison.Ordinal);
        Assert.Null(again.Header(Header));
    }

    [Fact]
    public async Task A_key_is_renewed_without_a_body()
    {
        var path = await NewPathAsync("""{"props":{"datatype":"counter","ttl":1000}}""");
        Assert.Equal(404, (await TouchAsync(path, 5)).Status);
        Assert.Equal(204, (await node.PostAsync(path, "1")).Status);
        Assert.InRange(await TimeToLiveAsync(path), 900, 1001);

        Assert.Equal(204, (await TouchAsync(path, 5000)).Status);
        Assert.InRange(await TimeToLiveAsync(path), 4900, 5001);
        Assert.Equal(204, (await TouchAsync(path, 0)).Status);

        Assert.Equal(0, await TimeToLiveAsync(path));
        Assert.Equal("""{"type":"counter","value":1}""", (await node.GetAsync(path)).Body);
    }

    [Theory]
    [InlineData("counters", "1")]
    [InlineData("sets", """{"add":"a"}""")]
    [InlineData("gsets", """{"add":"a"}""")]
    [InlineData("hlls", """{"add":"a"}""")]
    [InlineData("maps", """{"update":{"n_counter":1}}""")]
    [InlineData("registers", """{"assign":"a"}""")]
    [InlineData("flags", "\"enable\"")]
    [InlineData("lists", """{"append":["a"]}""")]
    [InlineData("sortedsets", """{"add_all":[["a",1]]}""")]
    public async Task An_existing_key_of_any_type_gets_a_time_and_keeps_its_value(string type, string operation)
    {
        var path = node.PathOf(type);
        Assert.Equal(204, (await node.PostAsync(path, operation)).Status);
        var before = (await node.GetAsync(path + "?include_context=false")).Body;

        Assert.Equal(204, (await TouchAsync(path, 5000)).Status);

        Assert.InRange(await TimeToLiveAsync(path), 4900, 5001);
        Assert.Equal(before, (await node.GetAsync(path + "?include_context=false")).Body);
    }

    [Fact]
    public async Task A_batch_can_say_when_keys_expire()
    {
        var path = await NewPathAsync("""{"props":{"datatype":"counter","ttl":0}}""");
        var type = path.Split('/')[2];

        var reply = await node.PostAsync("/batch", $$"""{"operations":[{"type":"{{type}}","bucket":"b","key":"k","op":1,"ttl":500},{"type":"counters","bucket":"{{type}}","key":"k","op":1,"ttl":500}]}""");

        Assert.Equal(200, reply.Status);
        Assert.InRange(await TimeToLiveAsync($"/types/counters/buckets/{type}/datatypes/k"), 400, 501);
        Assert.InRange(await TimeToLiveAsync(path), 400, 501);
    }

    [Fact]
    public async Task Only_a_new_type_can_get_a_time_to_live()
    {
        Assert.Equal(400, (await PutAsync("/types/counters/props", """{"props":{"ttl":5}}""")).Status);
        Assert.Equal(400, (await node.PostAsync(node.PathOf("counters") + "?ttl=x", "1")).Status);
        var type = node.NewKey();
        Assert.Equal(400, (await PutAsync($"/types/{type}", """{"props":{"datatype":"set","ttl":-1}}""")).Status);
        Assert.Equal(201, (await PutAsync($"/types/{type}", """{"props":{"datatype":"set","ttl":60}}""")).Status);
        Assert.Equal(204, (await PutAsync($"/types/{type}/props", """{"props":{"ttl":0}}""")).Status);
        Assert.Contains("\"ttl\":0", (await node.GetAsync($"/types/{type}/props")).Body, StringComparison.Ordinal);
        Assert.Equal(400, (await PutAsync($"/types/{type}/buckets/b/props", """{"props":{"ttl":5}}""")).Status);
    }

    private async Task<string> NewPathAsync(string properties)
    {
        var type = node.NewKey();
        Assert.Equal(201, (await PutAsync($"/types/{type}", properties)).Status);
        return $"/types/{type}/buckets/b/datatypes/k";
    }

    private async Task<int> TimeToLiveAsync(string path) => int.Parse((await node.GetAsync(path)).Header(Header) ?? "0", System.Globalization.CultureInfo.InvariantCulture);

    private Task<Reply> TouchAsync(string path, int seconds) => node.SendAsync("POST", $"{path}?ttl={seconds}", [], null);

    private Task<Reply> PutAsync(string path, string json) => node.SendAsync("PUT", path, System.Text.Encoding.UTF8.GetBytes(json), "application/json");
}
