using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Node;

/// <summary>A bucket type that an application needs: see <see cref="GossipClusterOptions.BucketTypes"/>.</summary>
/// <param name="name">1 to 128 bytes of UTF-8.</param>
/// <param name="dataType">One of <c>counter limit set gset list sortedset map register flag hll document</c>.</param>
public sealed class BucketTypeDeclaration(string name, string dataType)
{
    /// <summary>The name of the bucket type.</summary>
    public string Name { get; } = name ?? throw new ArgumentNullException(nameof(name));

    /// <summary>The data type of its keys.</summary>
    public string DataType { get; } = dataType ?? throw new ArgumentNullException(nameof(dataType));

    /// <summary>When new keys expire, in whole seconds.</summary>
    /// <value>With <see cref="Timeout.InfiniteTimeSpan"/> or null, only if a write says so. Default: null.</value>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>True if <see cref="IGossipCluster.AtomicBatchAsync"/> can change several keys of a bucket together.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>JSON pointers such as <c>/customer</c>, or <see cref="IndexQuery.KeyIndex"/>. An existing type gets them too.</summary>
    public IList<string> Indexes { get; } = [];

    /// <summary>All other properties, by their names in docs/develop/http.md, such as <c>n_val</c> or <c>evict</c>.</summary>
    public JsonObject Properties { get; } = [];

    /// <summary>The properties as the HTTP API takes them.</summary>
    internal JsonObject ToJson()
    {
        var all = Properties.DeepClone().AsObject();
        all["datatype"] = DataType;
        if (IsAtomic) all["atomic"] = true;
        if (TimeToLive is { } time) all["ttl"] = JsonNode.Parse(QueryText.SecondsOf(time));
        if (Indexes.Count > 0) all["indexes"] = new JsonArray([.. Indexes.Select(index => (JsonNode)index)]);
        return all;
    }
}
