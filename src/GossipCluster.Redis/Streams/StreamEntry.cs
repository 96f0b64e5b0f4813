using System.Buffers.Text;
using System.Globalization;
using GossipCluster.Core.Wire;

namespace GossipCluster.Redis.Streams;

/// <summary>The id of an entry of a stream: milliseconds in the upper half of the number, and a sequence number in the lower one.</summary>
/// <param name="Number">Ids have the order of these numbers.</param>
public readonly record struct StreamId(UInt128 Number)
{
    /// <summary>An id from its two parts.</summary>
    public StreamId(ulong milliseconds, ulong sequence)
        : this(new UInt128(milliseconds, sequence))
    {
    }

    internal static RedisCommandException Invalid => new("ERR Invalid stream ID specified as stream command argument");

    internal static StreamId Greatest => new(UInt128.MaxValue);

    internal ulong Milliseconds => (ulong)(Number >> 64);

    internal ulong Sequence => (ulong)(Number & ulong.MaxValue);

    internal ReadOnlyMemory<byte> Word => RedisText.WordOf(ToString());

    /// <summary>Parses <c>ms-seq</c>, or <c>ms</c> with the given sequence number; null for anything else.</summary>
    public static StreamId? TryParse(ReadOnlySpan<byte> text, ulong missingSequence = 0)
    {
        var dash = text.IndexOf((byte)'-');
        var milliseconds = NumberOf(dash < 0 ? text : text[..dash]);
        var sequence = dash < 0 ? missingSequence : NumberOf(text[(dash + 1)..]);
        return milliseconds is null || sequence is null ? null : new StreamId(milliseconds.Value, sequence.Value);
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Milliseconds}-{Sequence}");

    internal static StreamId Parse(ReadOnlySpan<byte> text, ulong missingSequence = 0) => TryParse(text, missingSequence) ?? throw Invalid;

    /// <summary>Also parses <c>-</c> and <c>+</c>.</summary>
    internal static StreamId ParseOrEnd(ReadOnlySpan<byte> text, ulong missingSequence = 0) => text switch
    {
        [(byte)'-'] => default,
        [(byte)'+'] => Greatest,
        _ => Parse(text, missingSequence),
    };

    /// <summary>Parses one end of a range, and returns the outermost id that the range includes.</summary>
    internal static StreamId ParseBound(ReadOnlySpan<byte> text, bool isUpper)
    {
        var missingSequence = isUpper ? ulong.MaxValue : 0;
        if (text is not [(byte)'(', _, ..]) return ParseOrEnd(text, missingSequence);

        var id = Parse(text[1..], missingSequence).Number;
        if (isUpper) return id > 0 ? new StreamId(id - 1) : throw new RedisCommandException("ERR invalid end ID for the interval");
        return id < UInt128.MaxValue ? new StreamId(id + 1) : throw new RedisCommandException("ERR invalid start ID for the interval");
    }

    private static ulong? NumberOf(ReadOnlySpan<byte> text)
    {
        // Like Redis, this allows white space before the number.
        var signed = text.TrimStart(" \t\n\v\f\r"u8);
        var digits = signed is [(byte)'+', .. var rest] ? rest : signed;
        return Utf8Parser.TryParse(digits, out ulong number, out var length) && length == digits.Length ? number : null;
    }
}

/// <summary>An entry of a stream, which is one element of a list.</summary>
/// <remarks><c>element := varint(milliseconds) varint(sequence) word(prefixed)...</c></remarks>
/// <param name="Id">Greater than those of the elements before it.</param>
/// <param name="Words">Fields and values in turn.</param>
public sealed record StreamEntry(StreamId Id, IReadOnlyList<ReadOnlyMemory<byte>> Words)
{
    /// <summary>Decodes an element; null if it is none, which only a write over HTTP can cause.</summary>
    public static StreamEntry? TryRead(ReadOnlyMemory<byte> element)
    {
        var reader = new WireReader(element.Span);
        var id = ReadId(ref reader);
        List<ReadOnlyMemory<byte>> words = [];
        while (reader.Remaining > 0 && !reader.Failed)
        {
            var length = reader.ReadPrefixed().Length;
            words.Add(element.Slice(reader.Position - length, length));
        }

        return reader.Failed || words.Count % 2 != 0 ? null : new StreamEntry(id, words);
    }

    /// <summary>The element of the list.</summary>
    public byte[] ToBytes()
    {
        var writer = new WireWriter();
        writer.WriteVarint(Id.Milliseconds);
        writer.WriteVarint(Id.Sequence);
        foreach (var word in Words) writer.WritePrefixed(word.Span);
        return writer.ToArray();
    }

    /// <summary>Reads only the id of an element.</summary>
    internal static StreamId IdOf(ReadOnlySpan<byte> element)
    {
        var reader = new WireReader(element);
        return ReadId(ref reader);
    }

    internal RedisReply ToReply() =>
        RedisReply.Many([RedisReply.Of(Id.Word), RedisReply.Many(Words.Select(word => new RedisReply.Bulk(word)))]);

    private static StreamId ReadId(ref WireReader reader)
    {
        var milliseconds = reader.ReadVarint();
        return new StreamId(milliseconds, reader.ReadVarint());
    }
}
