using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Json;

namespace GossipCluster.Commands.Data;

/// <summary>Reads documents from arguments, and shows them.</summary>
internal static class DocumentText
{
    public const string DataType = "document";

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    private static readonly JsonSerializerOptions Indented = new(Answers.Readable) { WriteIndented = true, NewLine = "\n" };

    /// <summary>An operation that has the text as its only member, such as <c>put</c>.</summary>
    public static Operation OperationOf(string member, string text) => new(new JsonObject { [member] = ObjectOf(text) });

    /// <exception cref="CommandException">The text is not a JSON object.</exception>
    public static JsonObject ObjectOf(string text)
    {
        try
        {
            var json = JsonNode.Parse(text.TrimStart('\uFEFF'), documentOptions: Strict);

            // Half of a surrogate pair is noticed only when it is written.
            _ = json?.ToJsonString();
            return json as JsonObject ?? throw new CommandException("""JSON must be an object, such as '{"paid":true}'.""", ExitCode.Usage);
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new CommandException($"This is not valid JSON: {wrong.Message}", ExitCode.Usage);
        }
    }

    /// <summary>The value at a JSON pointer (RFC 6901), whose first slash may be left out. Null if there is none.</summary>
    public static JsonElement? Find(JsonElement document, string pointer)
    {
        var found = document;
        foreach (var part in (pointer.StartsWith('/') ? pointer[1..] : pointer).Split('/'))
        {
            var name = JsonPointer.Unescape(part);
            if (Child(found, name) is not { } child) return null;
            found = child;
        }

        return found;
    }

    /// <summary>Writes indented JSON. A string alone has no quotes, like a register.</summary>
    public static void Write(ICommandOutput output, JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.String)
        {
            output.Line(value.GetString()!);
            return;
        }

        foreach (var line in JsonSerializer.Serialize(value, Indented).Split('\n')) output.Line(line);
    }

    private static JsonElement? Child(JsonElement parent, string name)
    {
        if (parent.ValueKind == JsonValueKind.Object) return parent.TryGetProperty(name, out var member) ? member : null;

        var isIndex = int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var index);
        return isIndex && parent.ValueKind == JsonValueKind.Array && index < parent.GetArrayLength() ? parent[index] : null;
    }
}
