using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Client;

namespace GossipCluster.Commands;

/// <summary>Reads the JSON of a node, and writes JSON as output.</summary>
public static class Answers
{
    private static readonly JsonSerializerOptions SnakeCase =
        new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower, TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    // Names and elements are not escaped for HTML: the output goes to programs and terminals.
    internal static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        TypeInfoResolver = SnakeCase.TypeInfoResolver,
    };

    /// <summary>Sends a GET request.</summary>
    public static Task<JsonElement> GetAsync(this GossipClusterClient node, string path, CancellationToken cancel) => node.JsonAsync(HttpMethod.Get, path, cancel: cancel);

    /// <summary>Sends a GET request and converts the answer.</summary>
    public static async Task<T> GetAsync<T>(this GossipClusterClient node, string path, CancellationToken cancel) => (await node.GetAsync(path, cancel)).As<T>();

    /// <summary>Sends a POST request without a body.</summary>
    public static Task<JsonElement> PostAsync(this GossipClusterClient node, string path, CancellationToken cancel) => node.JsonAsync(HttpMethod.Post, path, cancel: cancel);

    /// <summary>Converts an answer to a record of the same shape. Missing members get their default values.</summary>
    public static T As<T>(this JsonElement json) => json.Deserialize<T>(SnakeCase)!;

    /// <summary>The text of a member; empty if it is missing or not a string.</summary>
    public static string TextOf(this JsonElement json, string name) =>
        json.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : string.Empty;

    /// <summary>Writes the node's answer unchanged, so that the JSON of the command is the JSON of the HTTP API.</summary>
    public static int Json(this CommandRun run, JsonElement answer)
    {
        run.Output.Line(answer.GetRawText());
        return ExitCode.Done;
    }

    /// <summary>Writes an object as one line of JSON.</summary>
    public static void JsonLine(this CommandRun run, object answer) => run.Output.Line(JsonSerializer.Serialize(answer, Readable));
}
