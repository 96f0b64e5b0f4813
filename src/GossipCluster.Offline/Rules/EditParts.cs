using System.Text.Json.Nodes;

namespace GossipCluster.Offline.Rules;

/// <summary>Reads the parts of an edit, such as <c>{"set":{"/note":"x"},"remove":["/box"]}</c>.</summary>
internal static class EditParts
{
    private static readonly string[] Writing = ["set", "remove", "increment", "append"];

    public static IEnumerable<(string Pointer, JsonNode? Value)> Part(this JsonObject edit, string name) => edit[name] switch
    {
        JsonObject values => values.Select(member => (member.Key, member.Value)),
        JsonArray pointers => pointers.Select(pointer => ((string)pointer!, (JsonNode?)null)),
        _ => [],
    };

    /// <summary>True if the edit creates its document where that is missing.</summary>
    public static bool MayCreate(this JsonObject edit) => edit["default"]?[string.Empty] is not null;

    public static long AmountOf(JsonNode increment) => (long)(increment is JsonObject ? increment["by"]! : increment);

    public static string[] NamesOf(string pointer) => [.. pointer.Split('/').Skip(1).Select(Unescape)];

    /// <summary>A pointer that the edit writes twice, or inside another member that it writes; null if there is none.</summary>
    public static string? FindOverlap(this JsonObject edit)
    {
        var written = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (pointer, _) in Writing.SelectMany(edit.Part))
        {
            if (!written.Add(pointer)) return pointer;
        }

        var defaults = edit.Part("default").Select(given => given.Pointer);
        return written.Concat(defaults).FirstOrDefault(pointer => ParentsOf(pointer).Any(written.Contains));
    }

    private static IEnumerable<string> ParentsOf(string pointer) =>
        Enumerable.Range(0, pointer.Length).Where(end => pointer[end] == '/').Select(end => pointer[..end]);

    private static string Unescape(string name) =>
        name.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
}
