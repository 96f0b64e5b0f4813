using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Json.Devices.Requests;

/// <summary>The JSON of requests. Unknown and duplicate members are errors, so a node finds nothing that the endpoint has missed.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SyncRequest))]
[JsonSerializable(typeof(Versioned))]
[JsonSerializable(typeof(Migration))]
[JsonSerializable(typeof(ReportedWork))]
[JsonSerializable(typeof(SentResolution))]
internal sealed partial class RequestForms : JsonSerializerContext
{
    public static RequestForms Strict { get; } = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,

        // A change that is too deep is refused by itself, later. Here it is only skipped, which takes one bit for each level.
        MaxDepth = Requests.SyncRequest.BytesMax,
    });

    /// <summary>Null if the text has another form.</summary>
    public static T? TryRead<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> form)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json, form);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>The only member that requests of all versions have.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
internal sealed record Versioned(int Version);
