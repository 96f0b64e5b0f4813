namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Which candidates one request can reach now. Sets of nodes are bits, as in <see cref="Candidates"/>.</summary>
internal sealed class ReachableNodes(Candidates candidates)
{
    private readonly ulong _all = candidates.All;
    private ulong _down = candidates.Down;
    private ulong _refusing;

    public ulong Now => _all & ~(_down | _refusing);

    /// <summary>The failure detector has changed its mind.</summary>
    public void See(ulong node, bool isReachable) => _down = isReachable ? _down & ~node : _down | node;

    /// <summary>The node has refused a connection. It stays unreachable for this request.</summary>
    public void Exclude(ulong node) => _refusing |= node;
}
