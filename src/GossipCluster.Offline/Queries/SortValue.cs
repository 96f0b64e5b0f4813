using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using GossipCluster.Client.Queries;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Offline.Queries;

/// <summary>Encodes JSON values as bytes that SQLite sorts as a node sorts the values. Indexes store these bytes.</summary>
/// <remarks>
/// <code>
/// value := 00 | 01 | 02                      a missing member, no scalar, null
///        | 03 00 | 03 01                     false, true
///        | 04 00 ~exponent ~digits FF        a negative number
///        | 04 01                             zero
///        | 04 02 exponent digits             0.digits times 10 to the exponent
///        | 05 text                           UTF-8; a time is in UTC
/// </code>
/// </remarks>
internal static class SortValue
{
    public const byte Text = 5;

    /// <summary>An index and an order use only so much of a value, as on a node.</summary>
    public const int KeptBytesMax = 257;

    private const byte NoScalar = 1, Null = 2, Boolean = 3, Number = 4;
    private const byte Negative = 0, Zero = 1, Positive = 2;

    public static byte[] Missing { get; } = [0];

    public static Comparer<byte[]> Ascending { get; } = Comparer<byte[]>.Create(Compare);

    public static int Compare(byte[] one, byte[] other) => one.AsSpan().SequenceCompareTo(other);

    public static byte[] Kept(byte[] value) => value.Length > KeptBytesMax ? value[..KeptBytesMax] : value;

    /// <summary>The least bytes that are greater than a value.</summary>
    public static byte[] After(byte[] value) => [.. value, 0];

    public static byte[] OfText(string text, bool ignoresCase = false) =>
        [Text, .. Encoding.UTF8.GetBytes(Scalars.Fold(text, ignoresCase))];

    public static byte[] Of(JsonElement value, bool ignoresCase) => value.ValueKind switch
    {
        JsonValueKind.Undefined => Missing,
        JsonValueKind.Null => [Null],
        JsonValueKind.False => [Boolean, 0],
        JsonValueKind.True => [Boolean, 1],
        JsonValueKind.Number => OfNumber(JsonMarshal.GetRawUtf8Value(value)),
        JsonValueKind.String when ignoresCase => OfText(value.GetString()!, ignoresCase),
        JsonValueKind.String => OfTextOrTime(Encoding.UTF8.GetBytes(value.GetString()!)),
        _ => [NoScalar],
    };

    private static byte[] OfTextOrTime(byte[] utf8) => [Text, .. TimeSpellings.MomentOf(utf8) ?? Timestamps.Normalized(utf8)];

    private static byte[] OfNumber(ReadOnlySpan<byte> json)
    {
        var mark = json.IndexOfAny("eE"u8);
        var mantissa = (mark < 0 ? json : json[..mark]).TrimStart((byte)'-');
        var point = mantissa.IndexOf((byte)'.');
        var digits = point < 0 ? mantissa : (byte[])[.. mantissa[..point], .. mantissa[(point + 1)..]];
        var zeros = digits.IndexOfAnyExcept((byte)'0');
        if (zeros < 0) return [Number, Zero];

        var written = mark < 0 ? 0 : double.Parse(json[(mark + 1)..], CultureInfo.InvariantCulture);
        var exponent = written + (point < 0 ? digits.Length : point) - zeros;
        Span<byte> scale = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(scale, uint.CreateSaturating(exponent - int.MinValue));

        byte[] magnitude = [.. scale, .. digits.Trim((byte)'0')];
        if (json[0] != '-') return [Number, Positive, .. magnitude];
        return [Number, Negative, .. magnitude.Select(part => (byte)~part), byte.MaxValue];
    }
}
