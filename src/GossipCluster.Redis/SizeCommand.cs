using GossipCluster.Core.Data.Items;

namespace GossipCluster.Redis;

/// <summary>The part of MEMORY USAGE that runs on a replica. A key knows its size, so the time does not depend on it.</summary>
public static class SizeCommand
{
    /// <summary>Its name among the commands on one key.</summary>
    public const string Name = "MEMORY.USAGE";

    internal static KeyCommand Command =>
        new(Name, 2, KeyUse.Read, (key, _) => key.Exists ? RedisReply.Of(KeyTable.BytesOf(key.Key, key.View.Tree)) : RedisReply.Nil);
}
