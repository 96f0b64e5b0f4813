using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Reference;

namespace GossipCluster.Node.Tests.Telemetry;

public sealed class GrafanaSpec : ClusterTest
{
    private const int GridColumns = 24;

    private readonly JsonNode _dashboard =
        JsonNode.Parse(File.ReadAllText(Path.Combine(ReferencePages.Repository, "docker", "grafana", "gossip-cluster.json")))!;

    private IEnumerable<JsonNode> Panels => _dashboard["panels"]!.AsArray().OfType<JsonNode>();

    [Fact]
    public void Each_panel_has_its_own_id_and_its_own_place()
    {
        var cells = (
            from place in Panels.Select(panel => panel["gridPos"]!)
            from x in Enumerable.Range((int)place["x"]!, (int)place["w"]!)
            from y in Enumerable.Range((int)place["y"]!, (int)place["h"]!)
            select (X: x, Y: y)).ToList();

        Assert.Distinct(Panels.Select(panel => (int)panel["id"]!));
        Assert.Distinct(cells);
        Assert.Equal(GridColumns - 1, cells.Max(cell => cell.X));
    }

    [Fact]
    public void No_panel_adds_up_several_clusters() => Assert.All(
        QueriesOfPanels().SelectMany(panel => panel.Query.Split('{').Skip(1)),
        labels => Assert.StartsWith("job=~\"$job\", namespace=~\"$namespace\", release=~\"$release\"", labels, StringComparison.Ordinal));

    [Fact]
    public async Task Each_query_has_data_and_the_labels_of_its_legend_on_a_real_Prometheus()
    {
        Prometheus.Require();
        var plan = new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            Extra = ["--partitions", "4"],
            ExtraOf = name => ["--region", $"of-{name}"],
        };
        var cluster = await StartCompleteAsync(2, plan);
        await using var prometheus = new Prometheus(cluster.Select(node => node.Url));

        // A rate needs a scrape before some requests, and one after them.
        await UseAsync(cluster);
        await prometheus.SeriesAsync("count(gossipcluster_store_read_duration_seconds_count{outcome=\"found\"}) == 2");
        await UseAsync(cluster);

        var queries = QueriesOfVariables().Concat(QueriesOfPanels()).ToList();
        Assert.True(queries.Count > Panels.Count(panel => (string?)panel["type"] != "row"));
        foreach (var (query, labels) in queries)
        {
            var series = await prometheus.SeriesAsync(Fill(query));
            Assert.All(series, one => Assert.True(labels.All(one.ContainsKey), $"{query} has only the labels {one}"));
        }
    }

    private static async Task UseAsync(ProcessCluster cluster)
    {
        foreach (var node in cluster)
        {
            await node.Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
            await node.Client.Counters.ReadAsync("pages", "home", cancel: Cancel);
        }
    }

    private static string Fill(string query) => query
        .Replace("$job", Prometheus.Job, StringComparison.Ordinal)
        .Replace("$namespace", Prometheus.Namespace, StringComparison.Ordinal)
        .Replace("$release", Prometheus.Release, StringComparison.Ordinal)
        .Replace("$instance", ".*", StringComparison.Ordinal)
        .Replace("$__rate_interval", "10m", StringComparison.Ordinal);

    private IEnumerable<(string Query, string[] Labels)> QueriesOfPanels() =>
        from target in Panels.SelectMany(panel => panel["targets"]?.AsArray() ?? [])
        let legend = (string?)target["legendFormat"] ?? string.Empty
        select ((string)target["expr"]!, legend.Split("{{").Skip(1).Select(rest => rest.Split("}}")[0]).ToArray());

    /// <summary>They have the form <c>label_values(QUERY, LABEL)</c>.</summary>
    private IEnumerable<(string Query, string[] Labels)> QueriesOfVariables() =>
        from variable in _dashboard["templating"]!["list"]!.AsArray()
        where (string?)variable["type"] == "query"
        let arguments = ((string)variable["query"]!)["label_values(".Length..^1].Split(", ")
        select (string.Join(", ", arguments[..^1]), new[] { arguments[^1] });
}
