using System.Text;
using GossipCluster.Client;
using GossipCluster.Redis;

namespace GossipCluster.Cli.Writing;

/// <summary>One key of a bucket, the keys with a prefix, or all of its keys.</summary>
internal sealed record KeyScope(string Type, string Bucket, string? Key = null, string? Prefix = null)
{
    public bool IsRedis => Type is RedisTypes.Plain or RedisTypes.Atomic;

    public DataKey NameOf(string key) => new(Type, Bucket, key);

    public bool Contains(KeyContent key) => key.Type == Type && key.Bucket == Bucket && Contains(key.Key);

    public bool Contains(string name)
    {
        if (Key is not null && name != Key) return false;
        if (Prefix is null) return true;

        // A binary Redis name is listed in base64. The prefix applies to its bytes, or "b" would match them all.
        return IsRedis
            ? RedisText.FromStored(Encoding.UTF8.GetBytes(name)).Span.StartsWith(Encoding.UTF8.GetBytes(Prefix))
            : name.StartsWith(Prefix, StringComparison.Ordinal);
    }
}
