using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Storage;

/// <summary>The rows of the file. The names of these types' members and enums are part of its format.</summary>
[JsonSourceGenerationOptions(UseStringEnumConverter = true)]
[JsonSerializable(typeof(BucketState))]
[JsonSerializable(typeof(Change))]
[JsonSerializable(typeof(FailureReport))]
[JsonSerializable(typeof(SavedVersion))]
internal sealed partial class StoredJson : JsonSerializerContext
{
    public static StoredJson Rows { get; } = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
