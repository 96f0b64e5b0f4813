using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Http.Devices;

public sealed class DeviceRegionsSpec : ClusterTest
{
    private const string Register = """{"version":1,"device":"till"}""";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_change_counts_once_through_either_region()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, new ClusterPlan
        {
            Extra = ["--partitions", "4"],
            ExtraOf = name => ["--region", name == "n1" ? "eu" : "us"],
        });
        await cluster[0].Client.CreateAtomicTypeAsync("shops", "document", Cancel);
        var registered = JsonElement.Parse(await AnswersAsync(cluster[1], Register, "\"mark\""));
        var upload = $$$$"""
            {"version":1,"device":"till","mark":"{{{{registered.GetProperty("mark")}}}}","epoch":0,"ranges":[{"prefix":"","tags":[]}],
             "changes":[{"run":"00000000000000aa","start":1,"number":1,
               "operations":[{"key":"tea","op":{"default":{"":{}},"increment":{"/sold":1}}}]}]}
            """;

        foreach (var node in (ClusterNode[])[cluster[1], cluster[0]])
            Assert.Contains("""{"sold":1}""", await AnswersAsync(node, upload, "\"documents\""), StringComparison.Ordinal);
    }

    /// <summary>Repeats a request, as a device does, until the answer has this text.</summary>
    private static async Task<string> AnswersAsync(ClusterNode node, string json, string text)
    {
        var answer = string.Empty;
        await Eventually.TrueAsync(async cancel =>
        {
            answer = await SyncAsync(node, json, cancel);
            return answer.Contains(text, StringComparison.Ordinal) ? null : answer;
        }, Patience, Cancel);
        return answer;
    }

    private static async Task<string> SyncAsync(ClusterNode node, string json, CancellationToken cancel)
    {
        try
        {
            var sync = new DeviceSync { BucketType = "shops", Bucket = "north", User = "ann", Json = json };
            using var response = await node.Client.SyncDeviceAsync(sync, cancel);
            return await response.Content.ReadAsStringAsync(cancel);
        }
        catch (GossipClusterException failed)
        {
            return $"{(int?)failed.Status} {failed.Title}: {failed.Sentence}";
        }
    }
}
