using GossipCluster.Core.Data.Items;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Tests.Http;

namespace GossipCluster.Node.Tests.Dashboard;

public sealed class DashboardTests
{
    [Fact]
    public async Task The_page_offers_operations_for_every_data_type()
    {
        await using var node = new MemoryNode();
        await node.InitializeAsync();
        using var http = new HttpClient();

        var script = await http.GetStringAsync(new Uri(node.Address, "/dashboard/key.js"), TestContext.Current.CancellationToken);

        var names = Enum.GetValues<DataType>().Select(type => TypeJson.Of(type).Name);
        Assert.All(names, name => Assert.Contains($"\n  {name}: {{", script, StringComparison.Ordinal));
    }
}
