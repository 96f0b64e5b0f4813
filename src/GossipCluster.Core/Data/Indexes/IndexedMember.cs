using System.Text;
using System.Text.Json;

namespace GossipCluster.Core.Data.Indexes;

/// <summary>The member of documents that a JSON pointer (RFC 6901) names.</summary>
internal sealed class IndexedMember(string pointer)
{
    /// <summary>The names of the objects around the member, and then its own, in UTF-8.</summary>
    public byte[][] Names { get; } = [.. pointer.Split('/').Skip(1).Select(Unescaped)];

    /// <summary>The <see cref="IndexValue"/>s that the member has in a document.</summary>
    public List<byte[]> ValuesIn(ReadOnlySpan<byte> document)
    {
        var json = ReaderOf(document);
        foreach (var name in Names)
        {
            if (!TryEnter(ref json, name)) return [];
        }

        List<byte[]> values = [];
        IndexValue.AddAll(ref json, values, int.MaxValue);
        return values;
    }

    /// <summary>A reader that stands at the first token.</summary>
    public static Utf8JsonReader ReaderOf(ReadOnlySpan<byte> text)
    {
        var json = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = int.MaxValue });
        json.Read();
        return json;
    }

    private static bool TryEnter(ref Utf8JsonReader json, byte[] name)
    {
        if (json.TokenType != JsonTokenType.StartObject) return false;
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            if (json.ValueTextEquals(name)) return json.Read();
            json.Skip();
        }

        return false;
    }

    private static byte[] Unescaped(string name) =>
        Encoding.UTF8.GetBytes(name.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal));
}
