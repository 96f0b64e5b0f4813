namespace GossipCluster.Cli.Writing;

/// <summary>The bucket types that hold the keys of Redis clients.</summary>
internal static class RedisTypes
{
    /// <summary>The bucket type of the databases 0 to 15.</summary>
    public const string Plain = "redis";

    /// <summary>The bucket type of the databases 16 to 31.</summary>
    public const string Atomic = "redis-atomic";
}
