using System.Collections.Concurrent;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Actors.Profiling;

/// <summary>What clients have asked of this node since its start, also in requests that failed. Thread-safe.</summary>
public sealed class FeatureUse
{
    private readonly ConcurrentDictionary<string, int> _userDevicesMax = new(StringComparer.Ordinal);
    private volatile bool _hasDecisions;
    private volatile bool _hasLimits;

    /// <summary>True if a request has needed a majority.</summary>
    public bool HasDecisions => _hasDecisions;

    /// <summary>True if a request has written to a limit.</summary>
    public bool HasLimits => _hasLimits;

    /// <summary>How many devices the last sync in a bucket type has allowed its user; null if there was none.</summary>
    public int? UserDevicesMaxOf(string type) => _userDevicesMax.TryGetValue(type, out var max) ? max : null;

    /// <summary>All shards call this for each request, so a flag is written only once.</summary>
    internal void Note(in ProfiledRequest request)
    {
        if (request.NeedsMajority && !_hasDecisions) _hasDecisions = true;
        if (request.IsOfLimit && !_hasLimits) _hasLimits = true;
        if (request.Operation is SyncDevice sync) _userDevicesMax[request.Key.Type] = sync.UserDevicesMax;
    }
}
