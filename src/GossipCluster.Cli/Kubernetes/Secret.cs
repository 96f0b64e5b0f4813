using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>A Secret of Kubernetes.</summary>
internal sealed record Secret(string Name, string Type = "Opaque")
{
    /// <summary>Null if it is not stored yet. A change of an outdated version is refused.</summary>
    public string? Version { get; init; }

    public ImmutableDictionary<string, string> Annotations { get; init; } = [];

    private ImmutableDictionary<string, string> Labels { get; init; } = [];

    /// <summary>The values are in base64.</summary>
    private ImmutableDictionary<string, string> Data { get; init; } = [];

    /// <summary>Empty if it does not have the key.</summary>
    public string this[string key] => Encoding.UTF8.GetString(Convert.FromBase64String(Data.GetValueOrDefault(key, string.Empty)));

    public static Secret Of(JsonNode json)
    {
        var metadata = json["metadata"]!;
        return new Secret((string)metadata["name"]!, (string)json["type"]!)
        {
            Version = (string?)metadata["resourceVersion"],
            Annotations = TextsOf(metadata["annotations"]),
            Labels = TextsOf(metadata["labels"]),
            Data = TextsOf(json["data"]),
        };
    }

    public Secret With(string key, string text) =>
        this with { Data = Data.SetItem(key, Convert.ToBase64String(Encoding.UTF8.GetBytes(text))) };

    public object ToJson() => new
    {
        apiVersion = "v1",
        kind = "Secret",
        metadata = new { name = Name, resourceVersion = Version, annotations = Annotations, labels = Labels },
        type = Type,
        data = Data,
    };

    private static ImmutableDictionary<string, string> TextsOf(JsonNode? json) =>
        json.Deserialize<ImmutableDictionary<string, string>>() ?? [];
}
