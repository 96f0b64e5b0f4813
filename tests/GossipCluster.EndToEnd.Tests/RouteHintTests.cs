using System.Net.Http.Json;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

[Collection(nameof(SharedCluster))]
public sealed class RouteHintTests(SharedCluster shared) : ClusterTest
{
    private const string Header = "GossipCluster-Route";

    [Theory]
    [InlineData("routed-plain", "key")]
    [InlineData("routed-atomic", "bucket")]
    public async Task All_nodes_name_the_first_primary_to_a_client_that_asks(string type, string scope)
    {
        var cluster = await shared.CompleteAsync();
        if (scope == "bucket") await cluster[0].Client.CreateAtomicTypeAsync(type, "document", Cancel);
        else await cluster[0].Client.CreateTypeAsync(type, "document", cancel: Cancel);
        using var http = new HttpClient();
        var path = $"/types/{type}/buckets/orders/keys/17";
        using var unasked = await http.GetAsync(new Uri(cluster[0].Url, path), Cancel);
        var listed = await http.GetFromJsonAsync<JsonElement>(new Uri(cluster[0].Url, $"{path}/replicas"), Cancel);
        var first = listed.GetProperty("replicas")[0].GetProperty("node").GetString()!;

        http.DefaultRequestHeaders.Add(Header, "?1");
        Dictionary<string, string[]> hints = new(StringComparer.Ordinal);
        foreach (var node in cluster)
        {
            using var answer = await http.GetAsync(new Uri(node.Url, path), Cancel);
            hints[node.Name] = Assert.Single(answer.Headers.GetValues(Header)).Split(' ');
        }

        Assert.False(unasked.Headers.Contains(Header));
        Assert.Equal(3, hints.Values.Select(hint => hint[0]).Distinct(StringComparer.Ordinal).Count());
        Assert.All(hints.Values, hint => Assert.Equal([hints[first][0], scope], hint[1..]));
    }
}
