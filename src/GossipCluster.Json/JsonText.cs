using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace GossipCluster.Json;

/// <summary>Checks, compares and splits the JSON text of documents.</summary>
internal static class JsonText
{
    /// <summary>How many objects, or how many arrays, can be inside each other.</summary>
    public const int NestingMax = 32;

    // Objects can be nested to the limit, and so can the arrays in them.
    private const int DepthMax = (2 * NestingMax) + 1;

    public static readonly SearchValues<byte> Escaped =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(control => (byte)control), (byte)'"', (byte)'\\']);

    public static Comparer<ReadOnlyMemory<byte>> NameOrder { get; } =
        Comparer<ReadOnlyMemory<byte>>.Create((one, other) => one.Span.SequenceCompareTo(other.Span));

    public static bool IsArray(ReadOnlySpan<byte> text) => text is [(byte)'[', ..];

    public static bool IsObject(ReadOnlySpan<byte> text) => text is [(byte)'{', ..];

    public static Utf8JsonReader ReaderOf(ReadOnlySpan<byte> json) => new(json, new JsonReaderOptions { MaxDepth = DepthMax });

    /// <summary>Null unless the text is an integer of 64 bits, without a fraction or an exponent.</summary>
    public static long? IntegerOf(ReadOnlySpan<byte> text) =>
        Utf8Parser.TryParse(text, out long number, out var length) && length == text.Length ? number : null;

    /// <summary>True for one JSON value that is nested no deeper than allowed, and has no space at its ends.</summary>
    public static bool IsValid(ReadOnlySpan<byte> text)
    {
        if (text is [] or [<= (byte)' ', ..] or [(byte)'[', <= (byte)' ', ..] || !Utf8.IsValid(text)) return false;
        try
        {
            var reader = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = NestingMax });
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
        var reader = ReaderOf(json.Span);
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

    /// <summary>The members of an object, or the elements of an array without names.</summary>
    public static List<(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Text)> PartsOf(ReadOnlyMemory<byte> json)
    {
        List<(ReadOnlyMemory<byte>, ReadOnlyMemory<byte>)> parts = [];
        try
        {
            var reader = ReaderOf(json.Span);
            reader.Read();
            while (reader.Read() && reader.CurrentDepth > 0)
            {
                var name = reader.TokenType == JsonTokenType.PropertyName ? ReadName(ref reader, json) : default;
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                parts.Add((name, json[start..(int)reader.BytesConsumed]));
            }
        }
        catch (Exception damaged) when (damaged is JsonException or InvalidOperationException)
        {
            // A damaged item lacks parts until an audit repairs it. It must not stop the commit of its replica.
        }

        return parts;
    }

    /// <summary>A reader that stands at the first token.</summary>
    public static Utf8JsonReader FirstTokenOf(ReadOnlySpan<byte> text)
    {
        var json = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = int.MaxValue });
        json.Read();
        return json;
    }

    /// <summary>The texts of the elements of an array; none for other JSON.</summary>
    public static List<ReadOnlyMemory<byte>> ElementsOf(ReadOnlyMemory<byte> text)
    {
        List<ReadOnlyMemory<byte>> elements = [];
        if (!IsArray(text.Span)) return elements;

        var json = FirstTokenOf(text.Span);
        while (json.Read() && json.TokenType != JsonTokenType.EndArray) elements.Add(Take(ref json, text));
        return elements;
    }

    /// <summary>Empty if the text is no object, or lacks the member.</summary>
    public static ReadOnlyMemory<byte> MemberOf(ReadOnlyMemory<byte> text, byte[] name)
    {
        if (text.Span is not [(byte)'{', ..]) return default;

        var json = FirstTokenOf(text.Span);
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            if (json.ValueTextEquals(name) && json.Read()) return Take(ref json, text);
            json.Skip();
        }

        return default;
    }

    private static ReadOnlyMemory<byte> Take(ref Utf8JsonReader json, ReadOnlyMemory<byte> text)
    {
        var start = (int)json.TokenStartIndex;
        json.Skip();
        return text[start..(int)json.BytesConsumed];
    }

    /// <summary>Moves to the value of the member.</summary>
    private static ReadOnlyMemory<byte> ReadName(ref Utf8JsonReader reader, ReadOnlyMemory<byte> json)
    {
        var name = reader.ValueIsEscaped
            ? Encoding.UTF8.GetBytes(reader.GetString()!)
            : json.Slice((int)reader.TokenStartIndex + 1, reader.ValueSpan.Length);
        reader.Read();
        return name;
    }

    /// <summary>The escapes are part of the ETag, so they must not depend on a library's version.</summary>
    public static ReadOnlySpan<byte> EscapeOf(byte character) => (char)character switch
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
