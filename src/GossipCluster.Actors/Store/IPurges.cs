using GossipCluster.Core.Shards.Purging;

namespace GossipCluster.Actors.Store;

/// <summary>This node's part in taking deleted data out of all files.</summary>
public interface IPurges
{
    /// <summary>Begins or continues a step of a purge. Call it until the step waits for nothing.</summary>
    /// <returns>What the step waits for; null if the node is not ready.</returns>
    /// <exception cref="IOException">The files could not be rewritten.</exception>
    ValueTask<PurgeWait?> AdvanceAsync(Guid purge, PurgeStep purgeStep, CancellationToken cancel);
}
