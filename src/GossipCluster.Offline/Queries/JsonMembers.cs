using System.Text.Json;
using GossipCluster.Client.Queries;

namespace GossipCluster.Offline.Queries;

/// <summary>Finds members in JSON. A pointer that meets an array leads into each of its elements.</summary>
internal static class JsonMembers
{
    public static JsonElement Parse(string text) => JsonElement.Parse(text, new JsonDocumentOptions { MaxDepth = int.MaxValue });

    /// <summary>The <see cref="SortValue"/> of a member, or those of its elements. There is at least one.</summary>
    public static List<byte[]> ValuesIn(JsonElement json, Subject subject)
    {
        if (subject.Pointer.Length == 0) return [SortValue.Of(json, subject.IgnoresCase)];

        List<byte[]> values = new(1);
        foreach (var member in At(json, subject.Pointer))
        {
            if (HasElements(member)) values.AddRange(member.EnumerateArray().Select(one => SortValue.Of(one, subject.IgnoresCase)));
            else values.Add(SortValue.Of(member, subject.IgnoresCase));
        }

        return values;
    }

    /// <summary>The member at each of its places. It is undefined where it is missing.</summary>
    public static List<JsonElement> At(JsonElement json, string pointer)
    {
        List<JsonElement> found = new(1);
        Collect(json, pointer, found);
        return found;
    }

    public static bool HasElements(JsonElement json) => json.ValueKind == JsonValueKind.Array && json.GetArrayLength() > 0;

    private static void Collect(JsonElement json, ReadOnlySpan<char> pointer, List<JsonElement> found)
    {
        while (!pointer.IsEmpty && json.ValueKind != JsonValueKind.Array)
        {
            var rest = pointer[1..];
            var step = rest.Contains('/') ? rest[..rest.IndexOf('/')] : rest;
            json = json.ValueKind == JsonValueKind.Object && json.TryGetProperty(NameOf(step), out var member) ? member : default;
            pointer = rest[step.Length..];
        }

        if (pointer.IsEmpty || !HasElements(json))
        {
            found.Add(json);
            return;
        }

        foreach (var element in json.EnumerateArray()) Collect(element, pointer, found);
    }

    private static ReadOnlySpan<char> NameOf(ReadOnlySpan<char> step) => step.Contains('~')
        ? step.ToString().Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal)
        : step;
}
