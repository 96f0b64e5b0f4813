using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Json;

/// <summary>Writes and tags a document as a node does. A difference costs only a download.</summary>
internal static class NodeSpelling
{
    private const byte Separator = 0xFF;

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((one, other) => one.AsSpan().SequenceCompareTo(other));

    public static string TextOf(JsonObject document)
    {
        var text = new StringBuilder();
        WriteObject(text, document, isInArray: false);
        return text.ToString();
    }

    public static ulong TagOf(string key, string text, uint identity)
    {
        byte[] input = [.. Encoding.UTF8.GetBytes(key), Separator, .. Encoding.UTF8.GetBytes(text), Separator, 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt32BigEndian(input.AsSpan(^sizeof(uint)..), identity);
        return BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(input));
    }

    private static void Write(StringBuilder text, JsonNode? value, bool isInArray)
    {
        if (value is JsonObject members) WriteObject(text, members, isInArray);
        else if (value is JsonArray elements) WriteArray(text, elements);
        else if (value?.GetValueKind() == JsonValueKind.String) WriteString(text, value.GetValue<string>());
        else text.Append(value?.ToJsonString() ?? "null");
    }

    /// <summary>A node stores an array as text, so the objects in it keep their order.</summary>
    private static void WriteObject(StringBuilder text, JsonObject members, bool isInArray)
    {
        var ordered = isInArray ? members.AsEnumerable() : members.OrderBy(member => Encoding.UTF8.GetBytes(member.Key), ByBytes);
        text.Append('{');
        foreach (var (index, (name, value)) in ordered.Index())
        {
            if (index > 0) text.Append(',');
            WriteString(text, name);
            text.Append(':');
            Write(text, value, isInArray);
        }

        text.Append('}');
    }

    private static void WriteArray(StringBuilder text, JsonArray elements)
    {
        text.Append('[');
        foreach (var (index, element) in elements.Index())
        {
            if (index > 0) text.Append(',');
            Write(text, element, isInArray: true);
        }

        text.Append(']');
    }

    private static void WriteString(StringBuilder text, string value)
    {
        text.Append('"');
        foreach (var character in value)
        {
            if (char.IsAscii(character) && JsonText.Escaped.Contains((byte)character))
                text.Append(Encoding.ASCII.GetString(JsonText.EscapeOf((byte)character)));
            else text.Append(character);
        }

        text.Append('"');
    }
}
