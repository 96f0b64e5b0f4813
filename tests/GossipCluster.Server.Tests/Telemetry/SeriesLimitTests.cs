using GossipCluster.Node.Extras;

namespace GossipCluster.Node.Tests.Telemetry;

public sealed class SeriesLimitTests
{
    [Fact]
    public void Metrics_with_a_tag_for_nodes_or_regions_may_have_many_series()
    {
        var rows = MetricsTests.Resource("metrics.md").Split('\n')
            .Where(line => line.StartsWith("| `gossipcluster_", StringComparison.Ordinal))
            .Select(line => line.Split('|'))
            .ToList();

        Assert.NotEmpty(rows);
        Assert.All(rows, row =>
        {
            var instrument = row[1].Trim(' ', '`').Replace('_', '.');
            var grows = row[3].Contains("`peer`", StringComparison.Ordinal) || row[3].Contains("`region`", StringComparison.Ordinal);
            Assert.False(grows && TelemetryServices.HasFewSeries(instrument), instrument);
        });
    }
}
