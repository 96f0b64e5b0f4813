using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Sync;

/// <summary>What a device offers, and can do without.</summary>
internal enum Offer
{
    Version,
    ExtendedSteps,
}

/// <summary>The answer of an endpoint or a node that lacks something which the request uses. Nothing of the request was applied.</summary>
internal sealed record OlderServer(Offer Lacks, GossipClusterException Failure)
{
    /// <summary>Null if the failure has another cause.</summary>
    public static OlderServer? Of(SyncRequest request, GossipClusterException failure) => failure.Title switch
    {
        Refusal.UnsupportedVersion when request.Version > 1 => new OlderServer(Offer.Version, failure),
        Refusal.BadSync when request.IsExtended => new OlderServer(Offer.ExtendedSteps, failure),
        _ => null,
    };
}
