using GossipCluster.Client;

namespace GossipCluster.Commands.Nodes;

/// <summary>How this machine reaches one node.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Address">The base address for its requests.</param>
public sealed record MemberRoute(string Node, Uri Address)
{
    /// <summary>True if the requests go through the address that the operator gave.</summary>
    public bool IsForwarded => Address.AbsolutePath.Contains(MemberRoutes.Prefix, StringComparison.Ordinal);
}

/// <summary>Chooses for each node between its own address and the <i>entry</i>: the address that the operator gave.</summary>
/// <remarks>
/// A node's own address is better, because it also works while the cluster is split. But outside the network of the cluster it leads
/// nowhere, or to a stranger. So a request without a token first checks who answers there.
/// </remarks>
public static class MemberRoutes
{
    /// <summary>Every node forwards the requests below this path, followed by a name, to the node of that name.</summary>
    public const string Prefix = "/cluster/nodes/";

    /// <summary>The header of <c>/health/live</c> that says which node of which cluster answers.</summary>
    public const string TagHeader = "GossipCluster-Tag";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private enum Probe
    {
        Found,
        NotThere,
        TimedOut,
    }

    /// <summary>Finds the routes to all members that have reported an address.</summary>
    /// <exception cref="GossipClusterException">The entry does not answer.</exception>
    public static async Task<MemberRoute[]> FindAllAsync(GossipClusterClient entry, CancellationToken cancel)
    {
        var cluster = await entry.GetAsync<ClusterAnswer>("/cluster/members", cancel);
        var routes = await Task.WhenAll(cluster.Members.Select(async member =>
            await AddressOfAsync(entry, member, cancel) is { } address ? new MemberRoute(member.Name, address) : null));
        return [.. routes.OfType<MemberRoute>()];
    }

    /// <summary>The base address for the requests to a node; null if none is known.</summary>
    internal static async Task<Uri?> AddressOfAsync(GossipClusterClient entry, Member member, CancellationToken cancel)
    {
        var own = MemberUrl.Of(member.Http, member.Remote);
        if (member.Tag is null || own is null) return member.Self ? entry.Nodes[0] : own;
        if (member.Self && own == entry.Nodes[0]) return own;

        var direct = await ProbeAsync(entry.Options with { Nodes = [own], Token = null }, member.Tag, cancel);
        if (direct == Probe.Found) return own;
        var forwarded = Through(entry.Nodes[0], member.Name);
        if (direct == Probe.NotThere || member.Reachable) return forwarded;

        // The node may be cut off from the entry, and only slow to answer here.
        return await ProbeAsync(entry.Options with { Nodes = [forwarded] }, member.Tag, cancel) == Probe.Found ? forwarded : own;
    }

    /// <summary>The address of a node behind an entry. The entry's own address may already name a node.</summary>
    internal static Uri Through(Uri entry, string node)
    {
        var root = entry.AbsolutePath.Split(Prefix)[0].TrimEnd('/');
        return new Uri(entry.GetLeftPart(UriPartial.Authority) + root + Prefix + node);
    }

    private static async Task<Probe> ProbeAsync(GossipClusterClientOptions options, string tag, CancellationToken cancel)
    {
        using var client = new GossipClusterClient(options with { RequestTimeout = ProbeTimeout, SingleAddressAttempts = 1 });
        try
        {
            using var answer = await client.SendAsync(HttpMethod.Get, "/health/live", cancel: cancel);
            return answer.Headers.TryGetValues(TagHeader, out var shown) && shown.First() == tag ? Probe.Found : Probe.NotThere;
        }
        catch (GossipClusterException failed)
        {
            return failed.InnerException is OperationCanceledException ? Probe.TimedOut : Probe.NotThere;
        }
    }
}
