using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Store;
using GossipCluster.Commands.Nodes;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Security;
using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Http.Server;

/// <summary>Lets the node NAME answer <c>/cluster/nodes/NAME/PATH</c> as <c>/PATH</c>, so that one address reaches every node.</summary>
/// <remarks>
/// The caller chooses only a name; the address comes from the metadata. The request is forwarded once, with its whole path and the
/// caller's own token. So the receiver checks both that it is the named node and what the caller may do.
/// <para>
/// The name is in the path, because an older node would ignore a header and answer for itself. The request travels over HTTP and not over
/// the links, so that the doctor also reaches a node that is cut off.
/// </para>
/// </remarks>
internal sealed class NamedNodeMiddleware(
    RequestDelegate next, IStore store, ICluster cluster, AccessTokens tokens, ClientLimits limits, IRelay? relay = null)
{
    /// <summary>Marks the request of a caller who is no administrator. A node that checks no tokens would treat it as one.</summary>
    public const string LimitedHeader = "GossipCluster-Limited";

    private static readonly Refusal NoRelay = new(
        404, "unknown-path", "This node is part of an application. To reach other nodes through it, add the package GossipCluster.Node.");

    public Task InvokeAsync(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (!target.StartsWith(MemberRoutes.Prefix, StringComparison.Ordinal)) return next(http);
        var nameEnd = target.IndexOf('/', MemberRoutes.Prefix.Length);
        if (nameEnd < 0 || !NodeName.TryParse(target[MemberRoutes.Prefix.Length..nameEnd], out var name)) return next(http);
        if (name.Text == store.Status.Name) return ServeAsync(http, target[nameEnd..]);

        // The rest of the pipeline refuses and logs a request without a valid token.
        if (TokenAuthentication.CallerOf(http.Request, tokens) is not { } caller) return next(http);
        http.User = caller;
        return limits.RunAsync(http, _ => ForwardAsync(http, name, caller));
    }

    private Task ServeAsync(HttpContext http, string target)
    {
        if (!tokens.AreRequired && http.Request.Headers.ContainsKey(LimitedHeader))
            return AccessRequirement.Refuse("admin").ExecuteAsync(http);

        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = target;
        http.Request.Path = PathString.FromUriComponent(target.Split('?')[0]);
        return next(http);
    }

    private async Task ForwardAsync(HttpContext http, NodeName name, Caller caller)
    {
        // This may be the thread of a socket, which must not wait for a handshake.
        await Task.Yield();
        if (await TryForwardAsync(http, name, caller) is { } refusal) await refusal.For(http.Request).ExecuteAsync(http);
    }

    /// <summary>Returns null if the node has answered.</summary>
    private async Task<Refusal?> TryForwardAsync(HttpContext http, NodeName name, Caller caller)
    {
        var state = cluster.State;
        if (http.Request.Headers.ContainsKey(RelayMiddleware.Header))
            return Refusal.Again("member-unreachable", $"The node that answers at {http.Request.Host} is {state.Self}.");
        if (relay is null) return NoRelay;
        if (state.Find(name) is not { } node)
            return state.Ring.Members.IsEmpty ? Refusal.Unavailable(new MetadataError.NoRing().Sentence) : Refusal.UnknownMember(name.Text);

        // The address of a node that has left may belong to a stranger by now, who must not get the token.
        if (node is { Standing: RingStanding.Left, IsReachable: false })
            return Refusal.Again("member-unreachable", $"{name} has left the ring, and {state.Self} does not reach it.");
        if (MemberUrl.Of(node.Facts?.Http, node.Facts?.Remote.ToString()) is not { } address)
            return Refusal.Again("member-unreachable", $"{state.Self} does not know the HTTP address of {name}.");

        return await relay.ForwardAsync(http, address, node.IsReachable, isLimited: !caller.May(Access.Admin));
    }
}
