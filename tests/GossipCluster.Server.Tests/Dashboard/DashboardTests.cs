using System.Text;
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

        var script = await http.GetStringAsync(new Uri(node.Address, "/dashboard/operations.js"), TestContext.Current.CancellationToken);

        var names = Enum.GetValues<DataType>().Select(type => TypeJson.Of(type).Name);
        Assert.All(names, name => Assert.Contains($"\"{name}\":[{{\"label\":", script, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_example_and_every_form_is_an_operation_of_its_type()
    {
        foreach (var type in TypeJson.All)
        {
            var bodies = type.Form.Select(Filled).Concat(type.Examples.Select(example => example.Json)).Select(Encoding.UTF8.GetBytes);
            Assert.All(bodies, body => Assert.Null(OperationParser.Parse(type.Type, body, OperationLimits.Default, out _, out _)));
        }
    }

    private static string Filled(FormOperation form)
    {
        var typed = form.Input == "text" ? "\"a_set\"" : "{}";
        return form.Body.Replace("$", form.Example.Length > 0 ? form.Example : typed, StringComparison.Ordinal);
    }
}
