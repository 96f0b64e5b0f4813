using System.Text;
using System.Text.Json;

namespace GossipCluster.Node.Tests.Released;

/// <summary>Describes JSON with one line for each member: its path and the kind of its value.</summary>
internal static class JsonMembers
{
    /// <summary>The members of one or more values that follow each other.</summary>
    public static List<string> Of(string json, string path = "")
    {
        List<string> lines = [];
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(json), new JsonReaderOptions { AllowMultipleValues = true });
        while (reader.Read()) lines.AddRange(Of(JsonElement.ParseValue(ref reader), path));
        return lines;
    }

    /// <summary>The members of server-sent events, each after the name of its event.</summary>
    public static IEnumerable<string> OfEvents(string stream) =>
        from block in stream.Split("\n\n")
        let fields = block.Split('\n').Select(line => line.Split(": ", 2)).ToDictionary(field => field[0], field => field[^1])
        where fields.ContainsKey("event")
        from line in Of(fields["data"]).Concat(fields.Keys)
        select $"{fields["event"]} {line}";

    private static IEnumerable<string> Of(JsonElement json, string path) => json.ValueKind switch
    {
        JsonValueKind.Object =>
            [.. Line(path, "object"), .. json.EnumerateObject().SelectMany(member => Of(member.Value, $"{path}.{NameOf(member)}"))],
        JsonValueKind.Array => [.. Line(path, "array"), .. json.EnumerateArray().SelectMany(item => Of(item, $"{path}[]"))],

        // An operation can be a single word.
        JsonValueKind.String when path.Length == 0 => [json.GetRawText()],
        JsonValueKind.String => Line(path, "string"),
        JsonValueKind.Number when path.Length == 0 => ["number"],
        JsonValueKind.Number => Line(path, "number"),
        JsonValueKind.Null => Line(path, "null"),
        _ => Line(path, "boolean"),
    };

    private static string[] Line(string path, string kind) => path.Length == 0 ? [] : [$"{path}: {kind}"];

    // Some objects have one member for each n_val.
    private static string NameOf(JsonProperty member) => member.Name.All(char.IsAsciiDigit) ? "N" : member.Name;
}
