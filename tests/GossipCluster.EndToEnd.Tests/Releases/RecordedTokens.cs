using System.Globalization;
using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Access tokens that a version has created. They are valid only for the recorded cluster.</summary>
internal static class RecordedTokens
{
    private const string Allowed = "/types/sets/buckets/b/datatypes/early?r=1";
    private const string Forbidden = "/types/counters/buckets/b/datatypes/early?r=1";

    public static async Task SaveTokensAsync(this Recording recording, ClusterNode node)
    {
        const string request = """{"name":"shop","permissions":["read:sets/b"],"days":3650}""";
        var valid = JsonNode.Parse(await node.ChangeAsync(HttpMethod.Post, "/cluster/tokens", request))!;
        var revoked = JsonNode.Parse(await node.ChangeAsync(HttpMethod.Post, "/cluster/tokens", request))!;
        await node.ChangeAsync(HttpMethod.Delete, $"/cluster/tokens/{revoked["id"]}", null);
        recording.Save("tokens.txt", [$"{valid["token"]} {valid["expires"]}", $"{revoked["token"]} revoked"]);
    }

    /// <summary>Asserts that each token allows exactly what it did, until the day on which it expires.</summary>
    public static async Task AssertTokensAsync(this Recording recording, ClusterNode node)
    {
        foreach (var row in recording.Rows("tokens.txt", 2))
        {
            var (allowed, forbidden) = (await node.GetAsync(Allowed, row[0]), await node.GetAsync(Forbidden, row[0]));
            var isValid = row[1] != "revoked" && DateTimeOffset.UtcNow < DateTimeOffset.Parse(row[1], CultureInfo.InvariantCulture);
            Assert.Equal(isValid ? (200, 403) : (401, 401), (allowed.Status, forbidden.Status));
        }
    }
}
