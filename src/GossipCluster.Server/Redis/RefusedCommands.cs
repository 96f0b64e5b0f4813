using System.Collections.Frozen;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The commands of Redis 7.0 and its modules that this store does not have, and what to do instead.</summary>
internal static class RefusedCommands
{
    private const string UseImport = "To copy the keys of a Redis server, use gossip import redis.";

    public static readonly (string Names, string Reason)[] Groups =
    [
        ("FCALL FCALL_RO FUNCTION", "Nodes store no functions. Use EVAL."),
        ("MOVE SWAPDB", "A change of two databases cannot be atomic. Write the new key, then delete the old one."),
        ("SAVE BGSAVE BGREWRITEAOF LASTSAVE", "Every write is on disk before its reply. To copy data, use gossip backup."),
        ("DUMP MIGRATE", "A node cannot write the internal format of Redis. To copy data, use gossip export or gossip backup."),
        ("RESTORE RESTORE-ASKING", $"A node cannot read the format of DUMP. {UseImport}"),
        ("REPLICAOF SLAVEOF", $"A node cannot be a replica of Redis. {UseImport}"),
        ("CLUSTER SENTINEL ASKING READWRITE REPLCONF SYNC PSYNC FAILOVER",
            "Every node serves every key. Connect as to a single server, and manage nodes with gossip cluster."),
        ("JSON.*", "A Redis key cannot hold a document. Use the JSON documents of the HTTP API, or store the text with SET."),
        ("FT.*", "Redis keys have no indexes, and there is no full-text search. Use documents and queries of the HTTP API."),
        ("ACL", "Use gossip token."),
        ("DEBUG LATENCY MONITOR MODULE SHUTDOWN LOLWUT PFDEBUG PFSELFTEST",
            "It is about the internals of Redis. Use gossip top, /metrics or gossip doctor."),
    ];

    /// <summary>Why the database of a client does not have a command; null if Redis does not have it either.</summary>
    public static string? ReasonFor(string name) => Reasons.GetValueOrDefault(name)
        ?? (name.Split('.') is [var module, _, ..] ? Reasons.GetValueOrDefault($"{module}.*") : null)
        ?? (AtomicCommands.All.ContainsKey(name) && !RedisCommand.All.ContainsKey(name)
            ? $"All nodes would have to apply the writes to its keys in the same order. {ScriptRefusals.Remedy}"
            : null);

    public static FrozenDictionary<string, string> Reasons { get; } =
        Groups.SelectMany(group => group.Names.Split(' '), (group, name) => KeyValuePair.Create(name, group.Reason)).ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);
}
