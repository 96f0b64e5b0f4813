using System.Net.Sockets;
using System.Text;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Plain requests to a node of any version. The .NET client would hide a change that was made on both sides.</summary>
internal static class NodeRequests
{
    private static readonly HttpClient Http = new();
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Reads, by default with the administrator's token.</summary>
    public static Task<NodeReply> GetAsync(this ClusterNode node, string path, string? token = null) =>
        SendAsync(node, HttpMethod.Get, path, json: null, token ?? node.Token, id: null);

    /// <summary>Sends a write that may be refused.</summary>
    public static Task<NodeReply> PutAsync(this ClusterNode node, string path, string json) =>
        SendAsync(node, HttpMethod.Put, path, json, node.Token, id: null);

    /// <summary>Sends a delete that may be refused.</summary>
    public static Task<NodeReply> DeleteAsync(this ClusterNode node, string path) =>
        SendAsync(node, HttpMethod.Delete, path, json: null, node.Token, id: null);

    /// <summary>Sends a request that must succeed, and returns the body of the answer.</summary>
    public static async Task<string> ChangeAsync(this ClusterNode node, HttpMethod method, string path, string? json, Guid? id = null)
    {
        var reply = await SendAsync(node, method, path, json, node.Token, id);
        Assert.True(reply.Status is >= 200 and < 300, $"{node.Name}: {method} {path}: {reply}");
        return reply.Body;
    }

    /// <summary>Runs Redis commands that are separated by semicolons, and returns their replies.</summary>
    public static async Task<string> RedisAsync(this ClusterNode node, string commands)
    {
        using var connection = new TcpClient();
        await connection.ConnectAsync(node.Url.Host, node.RedisPort, Cancel);
        using var client = new RedisClient(connection.GetStream());
        if (node.Token is { } token) Assert.Equal("+OK", await client.RunAsync($"AUTH {token}"));
        return await client.RunAsync(commands);
    }

    private static async Task<NodeReply> SendAsync(ClusterNode node, HttpMethod method, string path, string? json, string? token, Guid? id)
    {
        NodeReply reply = null!;
        await Eventually.TrueAsync(
            async cancel =>
            {
                using var request = new HttpRequestMessage(method, new Uri(node.Url, path));
                if (json is not null) request.Content = new StringContent(json, Encoding.UTF8, "application/json");
                if (token is not null) request.Headers.Add("Authorization", $"Bearer {token}");
                if (id is not null) request.Headers.Add("Idempotency-Key", id.ToString());
                using var answer = await Http.SendAsync(request, cancel);
                var body = await answer.Content.ReadAsStringAsync(cancel);
                reply = new(
                    (int)answer.StatusCode, body.Trim(), Header("GossipCluster-Context"), Header("GossipCluster-TTL"), Header("ETag"));

                // A write may be applied twice, because tests compare only with what the cluster answers afterwards.
                return reply.Status == 503 ? $"{node.Name}: {method} {path}: {reply}" : null;

                string? Header(string name) => answer.Headers.TryGetValues(name, out var values) ? values.Single() : null;
            },
            Patience,
            Cancel);
        return reply;
    }
}

/// <summary>The answer of a node.</summary>
internal sealed record NodeReply(int Status, string Body, string? Context, string? TimeToLive, string? ETag);
