using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Numerics;

namespace GossipCluster.Redis;

/// <summary>Floating-point arguments. Redis reads them with C's <c>strtod</c>, and commands differ in how strict they are.</summary>
/// <remarks>Stored strings use <see cref="RedisText.RealOf"/>, because all versions must agree on which of them are numbers.</remarks>
internal static class FloatArgument
{
    // So many hexadecimal digits fit into a double.
    private const int HexBytesMax = 250;

    private static readonly SearchValues<byte> PartsOfZero = SearchValues.Create("+-0.xX"u8);

    /// <summary>An increment or a timeout: decimal, hexadecimal or infinite. Null for anything else.</summary>
    public static double? Of(ReadOnlySpan<byte> text) => RedisText.RealOf(text) ?? HexadecimalOf(text);

    /// <summary>A score, weight or coordinate. It must also not be so small that it would become 0.</summary>
    public static double? ScoreOf(ReadOnlySpan<byte> text)
    {
        var number = Of(text);
        if (number != 0) return number;

        var digits = text.IndexOfAny(text.ContainsAny("xX"u8) ? "pP"u8 : "eE"u8) is >= 0 and var end ? text[..end] : text;
        return digits.ContainsAnyExcept(PartsOfZero) ? null : number;
    }

    /// <summary>An end of a range of scores. It may be empty, begin with spaces, or overflow.</summary>
    public static double? BoundOf(ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty) return 0;

        text = WithoutIndent(text);
        if (Of(text) is { } bound) return bound;
        return Utf8Parser.TryParse(text, out double huge, out var length) && length == text.Length && double.IsInfinity(huge) ? huge : null;
    }

    public static ReadOnlySpan<byte> WithoutIndent(ReadOnlySpan<byte> text) => text.TrimStart(" \t\n\v\f\r"u8);

    /// <summary>A number such as <c>-0x1.8p3</c>, whose exponent counts bits.</summary>
    private static double? HexadecimalOf(ReadOnlySpan<byte> text)
    {
        var unsigned = text is [(byte)'+' or (byte)'-', .. var rest] ? rest : text;
        if (text.Length > HexBytesMax || unsigned is not [(byte)'0', (byte)'x' or (byte)'X', .. var body]) return null;

        var parts = System.Text.Encoding.ASCII.GetString(body).Split(['p', 'P'], 2);
        var aroundPoint = parts[0].Split('.', 2);
        var digits = string.Concat(aroundPoint);
        if (digits.Length == 0 || !digits.All(char.IsAsciiHexDigit)) return null;

        var power = parts is [_, var given] ? given : "0";
        if (!short.TryParse(power, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var exponent)) return null;

        var whole = BigInteger.Parse($"0{digits}", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        var number = Math.ScaleB((double)whole, exponent - (4 * (digits.Length - aroundPoint[0].Length)));
        if (double.IsInfinity(number)) return null;
        return text[0] == '-' ? -number : number;
    }
}
