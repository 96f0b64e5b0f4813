using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Http.Cluster;

namespace GossipCluster.Node.Tests.Telemetry;

/// <summary>What Prometheus reads from a node. Each node has its own process, because ASP.NET's instruments end for all hosts of a process when one host ends.</summary>
[Collection(RealClusterTests.Name)]
public sealed partial class ScrapeSpec(RealCluster shared) : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly HttpClient _http = new();

    [Fact]
    public async Task A_node_exports_all_metrics_of_the_page_and_the_alerts_and_never_a_key()
    {
        const string key = "a-key-that-nobody-tells";
        var cluster = shared.Nodes;
        await cluster[0].Client.Counters.IncrementAsync("pages", key, cancel: Cancel);
        await cluster[0].Client.Counters.ReadAsync("pages", key, cancel: Cancel);
        await FirstQuery.RunAsync(cluster[0].Url, Cancel);
        Assert.True((await cluster[0].Client.Sets.RemoveAsync("carts", key, "x", cancel: Cancel)).WasAbsent);
        string[] wanted = ["duration_seconds_count{outcome=\"written\"}", "duration_seconds_count{outcome=\"refused\"}", "http_route=\"/types/{type}/buckets/{bucket}/datatypes/{key}\""];
        var named = Names().Matches(MetricsTests.Resource("alerts.yml")).Select(match => SuffixOfHistogram().Replace(match.Value, string.Empty))
            .Concat(Rows().Matches(MetricsTests.Resource("metrics.md")).SelectMany(row => Names().Matches(row.Value)).Select(match => match.Value))
            .ToHashSet(StringComparer.Ordinal);

        // Only a cluster with several regions has these. ReleasedMetricsTests and DevRegionsTests read them from one.
        string[] ofRegions = ["behind", "behind_age_seconds", "sent_bytes_total"];
        Assert.All(ofRegions, name => Assert.True(named.Remove($"gossipcluster_regions_{name}")));

        await Eventually.TrueAsync(
            async token =>
            {
                var told = await _http.GetStringAsync(new Uri(cluster[0].Url, "/metrics"), token);
                Assert.DoesNotContain(key, told, StringComparison.Ordinal);
                Assert.DoesNotContain("gossipcluster_regions_", told, StringComparison.Ordinal);
                var missing = named.Except(Types().Matches(told).Select(type => type.Groups["name"].Value)).Concat(wanted.Where(part => !told.Contains(part, StringComparison.Ordinal))).ToArray();
                return missing.Length == 0 ? null : $"the metrics lack {string.Join(", ", missing)}";
            },
            Patience,
            Cancel);
    }

    protected override ValueTask CleanUpAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    [GeneratedRegex(@"^\| `[^|]+\|", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Rows();

    [GeneratedRegex(@"\b(gossipcluster|http_server|kestrel|dotnet)_\w+", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Names();

    [GeneratedRegex("_(bucket|sum|count)$", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex SuffixOfHistogram();

    [GeneratedRegex(@"^# TYPE (?<name>\w+) ", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Types();
}
