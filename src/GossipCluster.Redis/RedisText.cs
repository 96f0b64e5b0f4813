using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace GossipCluster.Redis;

/// <summary>Numbers and names as Redis writes them.</summary>
public static class RedisText
{
    internal const int NumberBytesMax = 400;

    private static ReadOnlySpan<byte> Escape => "base64:"u8;

    /// <summary>Parses an integer without a plus sign, spaces or leading zeros; null for anything else.</summary>
    public static long? IntegerOf(ReadOnlySpan<byte> text) =>
        text is not ([(byte)'+', ..] or [(byte)'0', _, ..] or [(byte)'-', (byte)'0', ..]) && Utf8Parser.TryParse(text, out long number, out var length) && length == text.Length ? number : null;

    /// <summary>Parses a floating-point number, also <c>inf</c>; null for anything else.</summary>
    public static double? RealOf(ReadOnlySpan<byte> text)
    {
        var digits = text is [(byte)'+' or (byte)'-', .. var rest] ? rest : text;
        if (Ascii.EqualsIgnoreCase(digits, "inf"u8) || Ascii.EqualsIgnoreCase(digits, "infinity"u8)) return text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity;
        return text.Length <= NumberBytesMax && Utf8Parser.TryParse(text, out double number, out var length) && length == text.Length && double.IsFinite(number) ? number : null;
    }

    /// <summary>The shortest text that gives the same number again. Integers of up to 17 digits have no exponent.</summary>
    public static string Format(double number) =>
        double.IsInfinity(number) ? number > 0 ? "inf" : "-inf"
        : number.ToString(double.IsInteger(number) && Math.Abs(number) < 1e17 ? "f0" : "g", CultureInfo.InvariantCulture);

    /// <summary>An integer as an argument of a command.</summary>
    public static ReadOnlyMemory<byte> WordOf(long number) => WordOf(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>A name or an option as an argument of a command.</summary>
    public static ReadOnlyMemory<byte> WordOf(string text) => Encoding.ASCII.GetBytes(text);

    /// <summary>The stored name of a key or a field of a hash. HTTP and backups need text, so other names are stored in base64.</summary>
    public static ReadOnlyMemory<byte> ToStored(ReadOnlyMemory<byte> name) =>
        !name.IsEmpty && Utf8.IsValid(name.Span) && !name.Span.StartsWith(Escape) ? name : (byte[])[.. Escape, .. Base64Url.EncodeToUtf8(name.Span)];

    /// <summary>The reverse of <see cref="ToStored"/>.</summary>
    public static ReadOnlyMemory<byte> FromStored(ReadOnlyMemory<byte> name) =>
        name.Span.StartsWith(Escape) && Base64Url.IsValid(name.Span[Escape.Length..]) ? Base64Url.DecodeFromUtf8(name.Span[Escape.Length..]) : name;
}
