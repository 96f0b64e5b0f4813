using System.Text;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Node.Tests.Http.Cluster;

public sealed class RestoreEndpointsTests : IAsyncLifetime
{
    private const string Begin = """{"backup":"first","family":"00000000000000aa"}""";
    private const string Records = "/types/shops/buckets/north/devices";

    private readonly MemoryNode _node = new() { Cluster = new MemoryCluster(16, "b") };

    public ValueTask InitializeAsync() => _node.InitializeAsync();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Bad_requests_begin_no_restore_and_write_no_record()
    {
        string[] beginnings = ["{}", """{"backup":"a\nb"}""", """{"backup":"b","family":"x"}""", """{"backup":"b","era":1}"""];
        string[] records = ["{}", """{"records":[null]}""", """{"records":[{"record":"eA==","content":"AQE="}]}"""];

        foreach (var body in beginnings) Assert.Equal(400, (await BeginAsync(body)).Status);
        Assert.Equal(409, (await _node.PostAsync(Records, """{"records":[]}""")).Status);

        Assert.Equal("""{"takes_devices":true}""", (await BeginAsync(Begin)).Body);
        foreach (var body in records) Assert.Equal(400, (await _node.PostAsync(Records, body)).Status);
        Assert.Equal(409, (await BeginAsync("""{"backup":"second"}""")).Status);
        Assert.Equal("first", _node.Cluster.History.Backup);
    }

    [Fact]
    public async Task A_backup_has_no_family_during_a_restore_and_a_restore_that_is_given_up_passes_none_on()
    {
        await BeginAsync(Begin);
        Assert.DoesNotContain("family", (await _node.GetAsync("/cluster/backup")).Body, StringComparison.Ordinal);

        await _node.SendAsync("DELETE", "/cluster/restore", null, null);
        await _node.PostAsync("/cluster/restore/complete", "{}");

        Assert.Contains("\"family\":\"0000000000000007\"", (await _node.GetAsync("/cluster/backup")).Body, StringComparison.Ordinal);
    }

    private Task<Reply> BeginAsync(string json) =>
        _node.SendAsync("PUT", "/cluster/restore", Encoding.UTF8.GetBytes(json), "application/json");
}
