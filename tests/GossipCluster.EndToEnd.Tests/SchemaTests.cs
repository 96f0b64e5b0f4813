using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Bucket types on real processes: when a change is acknowledged, it applies on all nodes, and all nodes agree on it.</summary>
[Collection(nameof(SharedCluster))]
public sealed class SchemaTests(SharedCluster shared) : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private readonly HttpClient _http = new();

    [Fact]
    public async Task A_new_type_works_on_all_nodes_at_once_and_one_of_two_concurrent_changes_is_refused()
    {
        var cluster = await shared.CompleteAsync();
        for (var round = 0; round < 9; round++)
        {
            var type = string.Create(CultureInfo.InvariantCulture, $"t{round}");
            using var created = await PutAsync(cluster[round % 3], type, "counter");
            Assert.Equal((HttpStatusCode.Created, "3"), (created.StatusCode, Assert.Single(created.Headers.GetValues("GossipCluster-Nodes"))));
            foreach (var node in cluster)
            {
                using var written = await _http.PostAsync(new Uri(node.Url, $"/types/{type}/buckets/b/datatypes/k"), Json("{\"increment\":1}"), Cancel);
                Assert.Equal(HttpStatusCode.NoContent, written.StatusCode);
            }
        }

        for (var round = 0; round < 9; round++)
        {
            var type = string.Create(CultureInfo.InvariantCulture, $"c{round}");
            var answers = await Task.WhenAll(PutAsync(cluster[0], type, "set"), PutAsync(cluster[1], type, "map"));
            var kinds = await Task.WhenAll(cluster.Select(node => DatatypeAsync(node, type)));
            var winner = Assert.Single(answers, answer => answer.StatusCode == HttpStatusCode.Created);
            Assert.Single(kinds.Distinct());
            Assert.Equal(winner == answers[0] ? "set" : "map", kinds[0]);
            foreach (var answer in answers) answer.Dispose();
        }
    }

    [Fact]
    public async Task Indexes_that_are_added_through_all_nodes_at_once_all_stay()
    {
        var cluster = await shared.CompleteAsync();
        await cluster[0].Client.CreateTypeAsync("raced", "document", cancel: Cancel);
        string[] indexes = ["/a", "/b", "/c", "/d", "/e", "/f"];

        await Task.WhenAll(indexes.Select((index, place) => cluster[place % 3].Client.AddIndexesAsync("raced", [index], Cancel)));

        foreach (var node in cluster) await Eventually.EqualAsync(indexes.Length, token => CountAsync(node, token), Patience, Cancel);

        static async Task<int> CountAsync(ClusterNode node, CancellationToken cancel)
        {
            var type = await node.Client.JsonAsync(HttpMethod.Get, "/types/raced/props", cancel: cancel);
            return type.GetProperty("props").GetProperty("indexes").GetArrayLength();
        }
    }

    [Fact]
    public async Task A_node_that_was_away_receives_the_types_that_were_created_in_the_meantime()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        await cluster[2].KillAsync();
        await Eventually.TrueAsync(
            async token => (await cluster[0].Client.MembersAsync(token)).Any(member => member.Name == cluster[2].Name && member.Reachable) ? "the other nodes still reach it" : null, Patience, Cancel);
        using var created = await PutAsync(cluster[0], "meanwhile", "hll");
        Assert.Equal("2", Assert.Single(created.Headers.GetValues("GossipCluster-Nodes")));

        await cluster[2].RestartAsync();
        await cluster[2].WaitReadyAsync(Patience, Cancel);
        await Eventually.TrueAsync(async _ => await DatatypeAsync(cluster[2], "meanwhile") is "hll" ? null : "n3 does not have the type yet", Patience, Cancel);
    }

    protected override ValueTask CleanUpAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<HttpResponseMessage> PutAsync(ClusterNode node, string type, string datatype) =>
        _http.PutAsync(new Uri(node.Url, $"/types/{type}"), Json($$$"""{"props":{"datatype":"{{{datatype}}}"}}"""), Cancel);

    private async Task<string?> DatatypeAsync(ClusterNode node, string type)
    {
        using var answer = await _http.GetAsync(new Uri(node.Url, $"/types/{type}/props"), Cancel);
        if (answer.StatusCode != HttpStatusCode.OK) return null;
        using var document = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(Cancel));
        return document.RootElement.GetProperty("props").GetProperty("datatype").GetString();
    }

    private static StringContent Json(string text) => new(text, Encoding.UTF8, "application/json");
}
