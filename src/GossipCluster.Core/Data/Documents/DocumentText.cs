using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Checks, compares and writes the JSON text of documents.</summary>
internal static class DocumentText
{
    // Objects can be nested to the limit, and so can the arrays in them.
    private const int DepthMax = (2 * OperationLimits.DepthMax) + 1;

    private static readonly SearchValues<byte> Escaped =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(control => (byte)control), (byte)'"', (byte)'\\']);

    public static bool IsArray(ReadOnlySpan<byte> text) => text is [(byte)'[', ..];

    /// <summary>Null unless the text is an integer of 64 bits, without a fraction or an exponent.</summary>
    public static long? IntegerOf(ReadOnlySpan<byte> text) =>
        Utf8Parser.TryParse(text, out long number, out var length) && length == text.Length ? number : null;

    /// <summary>True for one JSON value that is nested no deeper than allowed, and has no space at its ends.</summary>
    public static bool IsValid(ReadOnlySpan<byte> text)
    {
        if (text is [] or [<= (byte)' ', ..] or [(byte)'[', <= (byte)' ', ..] || !Utf8.IsValid(text)) return false;
        try
        {
            var reader = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = OperationLimits.DepthMax });
            while (reader.Read())
            {
                // This throws for half of a surrogate pair.
                if (reader.ValueIsEscaped) _ = reader.GetString();
            }

            return text[^1] > ' ';
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>True if two texts have the same value. An empty text stands for a missing member.</summary>
    public static bool AreEqual(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other)
    {
        if (one.Span.SequenceEqual(other.Span)) return true;
        if (one.IsEmpty || other.IsEmpty) return false;
        try
        {
            var options = new JsonDocumentOptions { MaxDepth = DepthMax };
            using var first = JsonDocument.Parse(one, options);
            using var second = JsonDocument.Parse(other, options);
            return JsonElement.DeepEquals(first.RootElement, second.RootElement);
        }
        catch (Exception error) when (error is JsonException or ArgumentOutOfRangeException)
        {
            // An exponent beyond 32 bits equals only the same text.
            return false;
        }
    }

    /// <summary>The member or element that a token of a JSON pointer names (RFC 6901); empty if there is none.</summary>
    public static ReadOnlyMemory<byte> PartOf(ReadOnlyMemory<byte> json, ReadOnlySpan<byte> token)
    {
        if (json.Span is not [(byte)'[' or (byte)'{', ..]) return default;

        var wanted = token is [(byte)'0'] or [>= (byte)'1', ..] ? IntegerOf(token) : null;
        var reader = new Utf8JsonReader(json.Span, new JsonReaderOptions { MaxDepth = DepthMax });
        reader.Read();
        for (var index = 0; reader.Read() && reader.CurrentDepth > 0; index++)
        {
            var isMember = reader.TokenType == JsonTokenType.PropertyName;
            var isWanted = isMember ? reader.ValueTextEquals(token) : index == wanted;
            if (isMember) reader.Read();
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            if (isWanted) return json[start..(int)reader.BytesConsumed];
        }

        return default;
    }

    public static byte[] ArrayOf(IReadOnlyList<ReadOnlyMemory<byte>> elements)
    {
        var text = new WireWriter();
        text.WriteByte((byte)'[');
        for (var i = 0; i < elements.Count; i++)
        {
            if (i > 0) text.WriteByte((byte)',');
            text.WriteBytes(elements[i].Span);
        }

        text.WriteByte((byte)']');
        return text.Finish();
    }

    /// <summary>Writes a name and its colon. The escapes are part of the ETag, so they must not depend on a library's version.</summary>
    public static void WriteName(WireWriter json, ReadOnlySpan<byte> name)
    {
        json.WriteByte((byte)'"');
        while (name.IndexOfAny(Escaped) is >= 0 and var next)
        {
            json.WriteBytes(name[..next]);
            json.WriteBytes(EscapeOf(name[next]));
            name = name[(next + 1)..];
        }

        json.WriteBytes(name);
        json.WriteBytes("\":"u8);
    }

    private static ReadOnlySpan<byte> EscapeOf(byte character) => (char)character switch
    {
        '"' => "\\\""u8,
        '\\' => @"\\"u8,
        '\b' => @"\b"u8,
        '\f' => @"\f"u8,
        '\n' => @"\n"u8,
        '\r' => @"\r"u8,
        '\t' => @"\t"u8,
        _ => Encoding.ASCII.GetBytes($"\\u{character:x4}"),
    };
}
