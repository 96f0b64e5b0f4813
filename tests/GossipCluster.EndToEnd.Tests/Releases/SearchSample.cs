using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Unique values, numbers, and indexes with several members or a condition in a <see cref="Recording"/>, from 0.6 on.</summary>
internal static class SearchSample
{
    private const string Bucket = "/types/clubs/buckets/chess";

    private const string Properties = """
        {"props":{"datatype":"document","atomic":true,
         "indexes":["unique(lower(/email))","(/team,desc(/number))","(/fee) where {\"/active\":true}"]}}
        """;

    public static IEnumerable<string> Reads =>
    [
        PathOf("""{"/team":"first"}""", "order=desc(/number)"),
        PathOf("""{"/active":true,"/fee":{"from":1}}""", "sum=/fee"),
    ];

    public static Task CreateTypeAsync(ClusterNode node) => node.ChangeAsync(HttpMethod.Put, "/types/clubs", Properties);

    /// <summary>Adds a member with the next number, and returns that number.</summary>
    public static async Task<long> JoinAsync(ClusterNode node, string name)
    {
        var batch = $$$"""
            {"operations":[
             {"key":"{{{name}}}","op":{"put":{"email":"{{{name}}}@example.org","team":"first","fee":2.25,"active":true}} },
             {"key":"{{{name}}}","number":{"counter":"member-numbers","into":"/number"}}]}
            """;
        var answer = await node.ChangeAsync(HttpMethod.Post, $"{Bucket}/batch", batch, Guid.CreateVersion7());
        return (long)JsonNode.Parse(answer)!["results"]![1]!["number"]!;
    }

    /// <summary>The numbers continue after those of "early" and "late", and their addresses are still taken.</summary>
    public static async Task AssertWritesBuildOnTheDataAsync(ClusterNode node)
    {
        Assert.Equal(3, await JoinAsync(node, "third"));

        var refused = await node.PutAsync($"{Bucket}/documents/fourth", """{"email":"EARLY@example.org"}""");
        Assert.Equal(409, refused.Status);
        Assert.Contains("unique(lower(/email))", refused.Body, StringComparison.Ordinal);
    }

    private static string PathOf(string condition, string more) => $"{Bucket}/query?where={Uri.EscapeDataString(condition)}&{more}";
}
