namespace GossipCluster.Client;

/// <summary>Where the nodes keep the values of a bucket type while they run. In both cases, each write is durable.</summary>
public enum ValueStorage
{
    /// <summary>All values are in memory. This is the default.</summary>
    Memory,

    /// <summary>Keys, indexes and recently used values are in memory. A request for another value waits for the disk.</summary>
    Disk,
}
