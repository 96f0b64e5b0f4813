using System.Text.Json;
using GossipCluster.Actors.Hosting;
using GossipCluster.Commands.Nodes;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;

namespace GossipCluster.Node.Http.Overview;

/// <summary>Reads a resource of another node with the caller's token. It uses HTTP, so it also reaches nodes whose links are cut.</summary>
internal sealed class MemberReader(RelayClient client)
{
    private const int BodyBytesMax = 16 << 20;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2.5);

    // A key may be named "..".
    private static readonly UriCreationOptions AsItIs = new() { DangerousDisablePathAndQueryCanonicalization = true };

    /// <summary>Returns null if the node gives no valid answer in time.</summary>
    public Task<T?> GetAsync<T>(NodeState node, string target, HttpContext caller)
        where T : class =>
        GetAsync<T>(node, target, caller.Request.Headers.Authorization is [var token] ? token : null, caller.RequestAborted);

    /// <summary>The same, with the header that has the token.</summary>
    public async Task<T?> GetAsync<T>(NodeState node, string target, string? authorization, CancellationToken cancel)
        where T : class
    {
        // The address of a node that has left may belong to a stranger by now, who must not get the token.
        if (node is { Standing: Core.Cluster.Metadata.RingStanding.Left, IsReachable: false } || MemberUrl.Of(node.Facts?.Http, node.Facts?.Remote.ToString()) is not { } address) return null;
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(address.GetLeftPart(UriPartial.Authority) + target, AsItIs));
        if (authorization is not null) request.Headers.TryAddWithoutValidation("Authorization", authorization);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(Timeout);
        try
        {
            using var response = await client.Invoker.SendAsync(request, deadline.Token);
            await response.Content.LoadIntoBufferAsync(BodyBytesMax, deadline.Token);
            return response.IsSuccessStatusCode ? JsonSerializer.Deserialize<T>(await response.Content.ReadAsByteArrayAsync(deadline.Token), Answer.Options) : null;
        }
        catch (Exception failed) when (failed is HttpRequestException or OperationCanceledException or JsonException)
        {
            return null;
        }
    }
}
