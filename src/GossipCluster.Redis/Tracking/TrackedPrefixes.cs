using System.Text;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Redis.Tracking;

/// <summary>The clients that are told of all keys with some prefixes. A prefix has one character for each byte.</summary>
public sealed class TrackedPrefixes
{
    private readonly Dictionary<string, HashSet<TrackingClient>> _clients = new(StringComparer.Ordinal);

    /// <summary>The number of different prefixes.</summary>
    public int Count => _clients.Count;

    /// <summary>The name of a key as Redis clients write it.</summary>
    public static ReadOnlyMemory<byte> NameOf(Key key) => RedisText.FromStored(key.NameBytes.ToArray());

    /// <summary>True if some client has this prefix.</summary>
    public bool Contains(string prefix) => _clients.ContainsKey(prefix);

    /// <summary>Gives a client a further prefix.</summary>
    public void Add(TrackingClient client, string prefix)
    {
        client.PrefixSet.Add(prefix);
        _clients.TryAdd(prefix, []);
        _clients[prefix].Add(client);
    }

    internal static bool Covers(TrackingClient client, Key key)
    {
        var name = TextOf(key);
        return client.Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    internal void Remove(TrackingClient client)
    {
        foreach (var prefix in client.Prefixes)
        {
            _clients[prefix].Remove(client);
            if (_clients[prefix].Count == 0) _clients.Remove(prefix);
        }
    }

    /// <summary>The clients that have a prefix of a key, and may read its database.</summary>
    internal IEnumerable<TrackingClient> ClientsOf(Key key)
    {
        if (Count == 0) return [];

        var name = TextOf(key);
        var database = (key.IsAtomic, key.Bucket);
        return _clients.Where(prefix => name.StartsWith(prefix.Key, StringComparison.Ordinal))
            .SelectMany(prefix => prefix.Value)
            .Where(client => client.Databases.Contains(database));
    }

    private static string TextOf(Key key) => Encoding.Latin1.GetString(NameOf(key).Span);
}
