using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Writing;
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
    public static readonly StoredType Redis = new(RedisTypes.Plain, "map", Ttl: 0);

    /// <summary>The same for atomic databases.</summary>
    public static readonly StoredType RedisAtomic = Redis with { Name = RedisTypes.Atomic, Atomic = true };

    /// <summary>True if its buckets are atomic.</summary>
    public bool Atomic { get; init; }

    /// <summary>Null if it has none.</summary>
    public IReadOnlyList<string>? Indexes { get; init; }

    /// <summary>All properties of an existing type, or those with which a new one is created.</summary>
    [JsonIgnore]
    public PropertySet Properties { get; init; } = PropertySet.Defaults;

    /// <summary>The properties that a new type of this kind would not have by itself.</summary>
    [JsonIgnore]
    public PropertySet ChosenProperties
    {
        get
        {
            var chosen = Properties.Except(IsCaches ? PropertySet.DefaultsOfCaches : PropertySet.Defaults);
            if (Atomic) chosen = chosen.Without("decide");
            return Ttl == 0 && (IsRedis || Datatype == "limit") ? chosen.Without("ttl") : chosen;
        }
    }

    /// <summary>An export of <c>caches</c> always names <c>ttl</c> and <c>evict</c>, because other types have other defaults.</summary>
    [JsonIgnore]
    public PropertySet ExportedProperties => IsCaches ? Properties.Except(PropertySet.Defaults.Without("ttl", "evict")) : ChosenProperties;

    public bool IsRedis => (Name, Datatype) == ((Atomic ? RedisAtomic : Redis).Name, Redis.Datatype) && Ttl is not null;

    private bool IsCaches => this is { Name: "caches", Datatype: "register", Ttl: not null };

    /// <summary>The type that its first write creates; null for other names.</summary>
    public static StoredType? Offered(string name) => name switch
    {
        RedisTypes.Plain => Redis,
        RedisTypes.Atomic => RedisAtomic,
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
        try
        {
            return Of(await node.GetAsync(PropertiesPath(name, bucket: null), cancel));
        }
        catch (GossipClusterException unknown) when (unknown.Title == "unknown-bucket-type")
        {
            return null;
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.Forbidden && bucket is not null)
        {
            return Of(await node.GetAsync(PropertiesPath(name, bucket), cancel));
        }

        StoredType Of(JsonElement answer)
        {
            var props = answer.GetProperty("props");
            return props.As<StoredType>() with { Name = name, Properties = PropertySet.OfAnswer(props) };
        }
    }

    /// <summary>The address of the properties of a bucket, or of the type if the bucket is null.</summary>
    public static string PropertiesPath(string type, string? bucket) => bucket is null
        ? $"/types/{Uri.EscapeDataString(type)}/props"
        : $"/types/{Uri.EscapeDataString(type)}/buckets/{Uri.EscapeDataString(bucket)}/props";

    /// <summary>All properties of one of its buckets, also those that come from the type.</summary>
    public async Task<PropertySet> PropertiesOfAsync(GossipClusterClient node, string bucket, CancellationToken cancel)
    {
        var answer = await node.GetAsync(PropertiesPath(Name, bucket), cancel);
        return PropertySet.OfAnswer(answer.GetProperty("props"));
    }

    public Task CreateAsync(GossipClusterClient node, CancellationToken cancel)
    {
        var props = new JsonObject { ["datatype"] = Datatype };
        if (Ttl is not null) props["ttl"] = Ttl;
        if (Atomic) props["atomic"] = true;
        foreach (var (name, value) in ChosenProperties.Values) props[name] = JsonValue.Create(value);
        return node.JsonAsync(HttpMethod.Put, $"/types/{Uri.EscapeDataString(Name)}", JsonSerializer.Serialize(new { props }), cancel);
    }
}
