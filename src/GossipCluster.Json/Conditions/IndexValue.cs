using System.Globalization;
using System.Text;
using System.Text.Json;

namespace GossipCluster.Json.Conditions;

/// <summary>Encodes JSON scalars as bytes that sort like the values. No byte is 0, so a 0 can end the value in an entry.</summary>
/// <remarks>
/// <code>
/// value := 01 01 | 01 02                     a missing member, no scalar
///        | 02                                null
///        | 03 01 | 03 02                     false, true
///        | 04 01 ~exponent ~digits FF        a negative number
///        | 04 02                             zero
///        | 04 03 exponent digits             0.digits times 10 to the exponent
///        | 05 text                           UTF-8, with 1 added to each byte
///        | 07 text | 08 text                 only inside an index: see TimeOrder
/// </code>
/// </remarks>
internal static class IndexValue
{
    /// <summary>The first byte of a value.</summary>
    public const byte Null = 2, Boolean = 3, Number = 4, Text = 5;

    /// <summary>An entry keeps the kind and 256 more bytes of a value.</summary>
    public const int KeptBytesMax = 257;

    /// <summary>An index keeps no more values of one member.</summary>
    public const int ElementsMax = 4096;

    private const byte Negative = 1, Zero = 2, Positive = 3;
    private const int ExponentBytes = 5;
    private const int PlainPlacesMax = 40;
    private const long ExponentBias = 1L << 34;

    /// <summary>Stands for the values of an array that is too long for the index. It sorts before all values.</summary>
    public static byte[] LongArray { get; } = [1];

    /// <summary>The value of a member that is absent.</summary>
    public static byte[] Missing { get; } = [1, 1];

    /// <summary>Stands for an object, an empty array, or an array in an array.</summary>
    public static byte[] NoScalar { get; } = [1, 2];

    /// <summary>The value of every entry of the index <c>$key</c>.</summary>
    public static byte[] OfKeys { get; } = [6];

    public static IComparer<byte[]> Ascending { get; } = Comparer<byte[]>.Create(static (a, b) => a.SequenceCompareTo(b));

    /// <summary>The part of a value that an entry keeps.</summary>
    public static ReadOnlySpan<byte> Kept(ReadOnlySpan<byte> value) => value[..Math.Min(value.Length, KeptBytesMax)];

    /// <summary>Adds the value of a text, or those of its elements. An empty text is a missing member. Stops at too many.</summary>
    public static void AddAll(ReadOnlySpan<byte> text, List<byte[]> values)
    {
        if (text.IsEmpty)
        {
            values.Add(Missing);
            return;
        }

        var json = JsonText.FirstTokenOf(text);
        if (json.TokenType != JsonTokenType.StartArray) Add(ref json, values);
        else AddElements(ref json, values);
    }

    /// <summary>Encodes the token at which a reader stands; null if it is no scalar.</summary>
    public static byte[]? Of(ref Utf8JsonReader json, TimeOrder order = TimeOrder.ByMoment) => json.TokenType switch
    {
        JsonTokenType.Null => [Null],
        JsonTokenType.False => [Boolean, 1],
        JsonTokenType.True => [Boolean, 2],
        JsonTokenType.Number => OfNumber(json.ValueSpan),
        JsonTokenType.String => OfString(json.ValueIsEscaped ? Unescaped(json) : json.ValueSpan, order),
        _ => null,
    };

    public static byte[] OfString(ReadOnlySpan<byte> utf8, TimeOrder order) =>
        order == TimeOrder.ByMoment && TimeSpellings.MomentOf(utf8) is { } moment
            ? OfPrefix(moment)
            : OfPrefix(Timestamps.Normalized(utf8));

    /// <summary>The bytes with which the values of all strings with a prefix begin.</summary>
    public static byte[] OfPrefix(ReadOnlySpan<byte> utf8, byte kind = Text)
    {
        var value = new byte[1 + utf8.Length];
        value[0] = kind;
        for (var i = 0; i < utf8.Length; i++) value[i + 1] = (byte)(utf8[i] + 1);
        return value;
    }

    /// <summary>The UTF-8 in the value of a string, or in a bound between such values.</summary>
    public static byte[] TextIn(byte[] value) => Array.ConvertAll(value[1..], part => (byte)(part - 1));

    /// <summary>The JSON of a scalar. A time has lost its spelling, unless its operand keeps that.</summary>
    public static string ToJson(byte[] value) => value switch
    {
        [Boolean, var which] => which == 2 ? "true" : "false",
        [Number, Positive or Negative, ..] => NumberIn(value),
        [Number, ..] => "0",
        [Text, ..] => $"\"{JsonEncodedText.Encode(TextIn(value))}\"",
        _ => "null",
    };

    /// <summary>Encodes the text of a JSON number with all its digits.</summary>
    public static byte[] OfNumber(ReadOnlySpan<byte> text)
    {
        var mark = text.IndexOfAny("eE"u8);
        var mantissa = (mark < 0 ? text : text[..mark]).TrimStart((byte)'-');
        var point = mantissa.IndexOf((byte)'.');
        var digits = point < 0 ? mantissa : (byte[])[.. mantissa[..point], .. mantissa[(point + 1)..]];
        var zeros = digits.IndexOfAnyExcept((byte)'0');
        if (zeros < 0) return [Number, Zero];

        long exponent = (point < 0 ? digits.Length : point) - zeros;
        if (mark >= 0) exponent += int.CreateSaturating(double.Parse(text[(mark + 1)..], CultureInfo.InvariantCulture));
        return OfDigits(digits.Trim((byte)'0'), exponent, isNegative: text[0] == '-');
    }

    private static void AddElements(ref Utf8JsonReader json, List<byte[]> values)
    {
        var countBefore = values.Count;
        while (values.Count <= ElementsMax && json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            Add(ref json, values);
            json.Skip();
        }

        if (values.Count == countBefore) values.Add(NoScalar);
    }

    private static void Add(ref Utf8JsonReader json, List<byte[]> values)
    {
        if (json.TokenType == JsonTokenType.String) AddString(json.ValueIsEscaped ? Unescaped(json) : json.ValueSpan, values);
        else values.Add(Of(ref json) ?? NoScalar);
    }

    private static void AddString(ReadOnlySpan<byte> utf8, List<byte[]> values)
    {
        if (TimeSpellings.MomentOf(utf8) is not { } moment)
        {
            values.Add(OfString(utf8, TimeOrder.ByText));
            return;
        }

        values.Add(OfPrefix(utf8, (byte)TimeOrder.ByText));
        values.Add(OfPrefix(moment, (byte)TimeOrder.ByMoment));
    }

    private static byte[] OfDigits(ReadOnlySpan<byte> digits, long exponent, bool isNegative)
    {
        Span<byte> scale = stackalloc byte[ExponentBytes];
        var biased = ExponentBias + (isNegative ? -exponent : exponent);
        for (var i = 0; i < ExponentBytes; i++) scale[^(i + 1)] = (byte)((biased >> (7 * i)) | 0x80);
        if (!isNegative) return [Number, Positive, .. scale, .. digits];

        byte[] value = [Number, Negative, .. scale, .. digits, byte.MaxValue];
        foreach (ref var digit in value.AsSpan(2 + ExponentBytes, digits.Length)) digit = (byte)~digit;
        return value;
    }

    private static string NumberIn(byte[] value)
    {
        var isNegative = value[1] == Negative;
        var biased = value[2..(2 + ExponentBytes)].Aggregate(0L, (high, part) => (high << 7) | (part & 0x7FL));
        var exponent = isNegative ? ExponentBias - biased : biased - ExponentBias;
        var stored = value[(2 + ExponentBytes)..];
        var digits = Encoding.ASCII.GetString(isNegative ? Array.ConvertAll(stored[..^1], digit => (byte)~digit) : stored);
        var magnitude = exponent switch
        {
            < -PlainPlacesMax or > PlainPlacesMax => FormattableString.Invariant($"0.{digits}e{exponent}"),
            <= 0 => $"0.{new string('0', (int)-exponent)}{digits}",
            _ when exponent >= digits.Length => digits.PadRight((int)exponent, '0'),
            _ => digits.Insert((int)exponent, "."),
        };
        return isNegative ? $"-{magnitude}" : magnitude;
    }

    private static ReadOnlySpan<byte> Unescaped(scoped Utf8JsonReader json)
    {
        var text = new byte[json.ValueSpan.Length];
        return text.AsSpan(0, json.CopyString(text));
    }
}
