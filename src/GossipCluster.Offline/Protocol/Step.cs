using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Offline.Protocol;

internal enum StepKind
{
    /// <summary>Stores a document that must not exist.</summary>
    Create,

    /// <summary>Replaces a document that must exist.</summary>
    Put,
    Edit,
    Delete,
}

/// <summary>What a change does to one document. <paramref name="Json"/> is the document or the edit, and null for a delete.</summary>
internal sealed record Step(string Key, StepKind Kind, string? Json)
{
    public const int DepthMax = 128;

    private static readonly JsonSerializerOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = DepthMax };

    public static Step Create(string key, JsonObject document) => new(key, StepKind.Create, document.ToJsonString(Compact));

    public static Step Put(string key, JsonObject document) => new(key, StepKind.Put, document.ToJsonString(Compact));

    public static Step Edit(string key, JsonObject edit) => new(key, StepKind.Edit, edit.ToJsonString(Compact));

    public static Step Delete(string key) => new(key, StepKind.Delete, Json: null);

    public JsonObject Parse() => JsonNode.Parse(Json!, documentOptions: new() { MaxDepth = DepthMax })!.AsObject();
}
