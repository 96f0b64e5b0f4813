using GossipCluster.Node.Telemetry;

namespace GossipCluster.Node.Tests.Telemetry;

public sealed class ColdFiguresTests
{
    private readonly ColdFigures _figures = new();

    [Fact]
    public void A_node_without_values_on_disk_has_no_figures() =>
        Assert.Equal(new TrafficSample(At: 0), Sample(bytes: 0, requests: 10, waits: 0, failed: 0));

    [Fact]
    public void The_figures_are_those_of_the_last_interval()
    {
        Sample(bytes: 500, requests: 1000, waits: 900, failed: 7);

        var sample = Sample(bytes: 600, requests: 1200, waits: 950, failed: 9);

        Assert.Equal(new TrafficSample(At: 0) { ColdBytes = 600, FromDiskPercent = 25, ColdReadsFailed = 2 }, sample);
    }

    [Fact]
    public void After_a_restart_of_a_shard_no_figure_is_negative()
    {
        Sample(bytes: 500, requests: 1000, waits: 900, failed: 7);

        var sample = Sample(bytes: 500, requests: 5, waits: 1, failed: 0);

        Assert.Equal(new TrafficSample(At: 0) { ColdBytes = 500, ColdReadsFailed = 0 }, sample);
    }

    private TrafficSample Sample(long bytes, long requests, long waits, long failed) => _figures.AddTo(
        new TrafficSample(At: 0),
        new Dictionary<string, long>(StringComparer.Ordinal)
        {
            ["gossipcluster.cold.stored"] = bytes,
            ["gossipcluster.replicas.served"] = requests,
            ["gossipcluster.cold.waits"] = waits,
            ["gossipcluster.cold.reads.failed"] = failed,
        });
}
