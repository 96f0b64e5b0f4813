using System.Net;
using System.Text;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

public sealed class LargeKeyTests : ClusterTest
{
    [Fact]
    public async Task A_node_that_was_away_receives_keys_of_several_megabytes_and_never_reports_them_as_missing()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        var away = cluster[2];
        using var http = new HttpClient();
        var elements = string.Join(',', Enumerable.Range(0, 100_000).Select(number => $"\"{number:d10}-{new string('x', 53)}\""));
        var texts = new Dictionary<string, string>
        {
            ["/types/sets/buckets/b/datatypes/large"] = $"{{\"add_all\":[{elements}]}}",
            ["/types/registers/buckets/b/datatypes/large"] = $"{{\"assign\":\"{new string('r', 1 << 20)}\"}}",
            ["/types/maps/buckets/b/datatypes/large"] = $"{{\"update\":{{{string.Join(',', Enumerable.Range(0, 10_000).Select(number => $"\"f{number}_counter\":{number}"))}}}}}",
        };

        await away.KillAsync();
        foreach (var (path, json) in texts)
        {
            using var body = new StringContent(json, Encoding.UTF8, "application/json");
            var written = await http.PostAsync(new Uri(cluster[0].Url, path + "?timeout=60000"), body, Cancel);
            Assert.True(written.StatusCode == HttpStatusCode.NoContent, $"{path}: {(int)written.StatusCode} {await written.Content.ReadAsStringAsync(Cancel)}");
        }

        await away.RestartAsync();
        await away.WaitReadyAsync(TimeSpan.FromMinutes(3), Cancel);
        foreach (var path in texts.Keys)
        {
            // With r=1, the node reads one replica. If that replica lacks the key, the node must ask the others.
            var first = await http.GetAsync(new Uri(away.Url, path + "?r=1&timeout=60000"), Cancel);
            if (first.StatusCode == HttpStatusCode.OK) continue;
            Assert.Fail($"{path}: {(int)first.StatusCode} {await first.Content.ReadAsStringAsync(Cancel)}");
        }

        // Later the node has the keys on its own disk.
        foreach (var path in texts.Keys)
        {
            var whole = await http.GetStringAsync(new Uri(cluster[0].Url, path + "?timeout=60000"), Cancel);
            await Eventually.EqualAsync(whole.Length / 1000, async token => (await http.GetStringAsync(new Uri(away.Url, path + "?r=1"), token)).Length / 1000, TimeSpan.FromSeconds(30), Cancel);
        }
    }
}
