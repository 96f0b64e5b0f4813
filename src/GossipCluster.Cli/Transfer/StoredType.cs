using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>What an export or import must know about a bucket type.</summary>
/// <param name="Name">The name.</param>
/// <param name="Datatype">The data type.</param>
/// <param name="Ttl">The seconds that new keys exist, 0 for ever; null if the type has no such property.</param>
/// <param name="NVal">The number of copies.</param>
/// <param name="Retired">True if it refuses writes.</param>
internal sealed record StoredType(string Name, string Datatype, int? Ttl, int NVal = 3, bool Retired = false)
{
    /// <summary>The type of Redis clients, as their first command creates it.</summary>
    public static readonly StoredType Redis = new(RedisEntry.PlainType, "map", Ttl: 0);

    /// <summary>The same for atomic databases.</summary>
    public static readonly StoredType RedisAtomic = Redis with { Name = RedisEntry.AtomicType, Atomic = true };

    /// <summary>True if its buckets are atomic.</summary>
    public bool Atomic { get; init; }

    /// <summary>Null if it has none.</summary>
    public IReadOnlyList<string>? Indexes { get; init; }

    public bool IsRedis => (Name, Datatype) == ((Atomic ? RedisAtomic : Redis).Name, Redis.Datatype) && Ttl is not null;

    /// <summary>The type that its first write creates; null for other names.</summary>
    public static StoredType? Offered(string name) => name switch
    {
        RedisEntry.PlainType => Redis,
        RedisEntry.AtomicType => RedisAtomic,
        "lists" => new(name, "list", Ttl: null),
        "sortedsets" => new(name, "sortedset", Ttl: null),
        "documents" => new(name, "document", Ttl: null),
        _ => null,
    };

    /// <summary>Returns null if there is no such type.</summary>
    /// <param name="node">A node.</param>
    /// <param name="name">The bucket type.</param>
    /// <param name="bucket">A bucket to ask about instead, if the token allows only some; null for none.</param>
    /// <param name="cancel">Ends the request.</param>
    public static async Task<StoredType?> FindAsync(GossipClusterClient node, string name, string? bucket, CancellationToken cancel)
    {
        var path = $"/types/{Uri.EscapeDataString(name)}";
        try
        {
            return Of(await node.GetAsync($"{path}/props", cancel));
        }
        catch (GossipClusterException unknown) when (unknown.Title == "unknown-bucket-type")
        {
            return null;
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.Forbidden && bucket is not null)
        {
            return Of(await node.GetAsync($"{path}/buckets/{Uri.EscapeDataString(bucket)}/props", cancel));
        }

        StoredType Of(JsonElement answer) => answer.GetProperty("props").As<StoredType>() with { Name = name };
    }

    public Task CreateAsync(GossipClusterClient node, CancellationToken cancel)
    {
        var props = new JsonObject { ["datatype"] = Datatype };
        if (Ttl is not null) props["ttl"] = Ttl;
        if (Atomic) props["atomic"] = true;
        return node.JsonAsync(HttpMethod.Put, $"/types/{Uri.EscapeDataString(Name)}", JsonSerializer.Serialize(new { props }), cancel);
    }
}
