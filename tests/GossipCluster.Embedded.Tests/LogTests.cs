namespace GossipCluster.Embedded.Tests;

public sealed class LogTests
{
    [Slow]
    [Fact]
    public async Task The_category_is_the_only_prefix_of_a_line()
    {
        var application = new Application();
        await application.InitializeAsync();

        // Actors log in the background. After the stop, their lines have arrived.
        await application.DisposeAsync();

        var lines = application.Log.Where(line => !line.Category.StartsWith("Microsoft.", StringComparison.Ordinal)).ToList();
        Assert.Contains(("GossipCluster.Node", "Recovered 0 replicas and 0 facts from disk"), lines);
        Assert.Contains(lines, line => line.Category == "GossipCluster.membership");
        Assert.All(lines, line =>
        {
            Assert.Matches(@"^GossipCluster\.(?!GossipCluster|gossip)[\w.-]+$", line.Category);
            Assert.DoesNotMatch(@"^\[|\[Thread ", line.Message);
        });
    }
}
