using System.Collections.Immutable;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;

namespace GossipCluster.Actors.Store;

/// <summary>Copies this node's replicas for backups.</summary>
public interface IExports
{
    /// <summary>
    /// The parts of a replica, as it is at one moment and with everything that was acknowledged before. Ends after null if the node cannot continue: another
    /// primary has to be asked, from the start.
    /// </summary>
    /// <param name="replica">The replica.</param>
    /// <param name="known">The hash tree's leaves of an earlier backup, to get only keys that may have changed since; empty for all keys.</param>
    /// <param name="withDevices">True to get the records about devices too, after the keys.</param>
    /// <param name="cancel">Ends the export.</param>
    IAsyncEnumerable<ExportPart?> ExportAsync(
        ReplicaAddress replica, ImmutableArray<UInt128> known, bool withDevices, CancellationToken cancel);
}
