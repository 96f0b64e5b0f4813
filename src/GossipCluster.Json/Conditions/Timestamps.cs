using System.Globalization;
using System.Text;

namespace GossipCluster.Json.Conditions;

/// <summary>Gives the timestamps of ISO 8601 a form whose bytes sort by time.</summary>
/// <remarks>
/// The form is UTC without the Z and without zeros at the end of the fraction. It is still text, so a date or a month is a prefix of it.
/// <code>
/// 2027-03-01T12:00:00.500+02:00   ->   2027-03-01T10:00:00.5
/// </code>
/// </remarks>
internal static class Timestamps
{
    private static ReadOnlySpan<byte> Shape => "0000-00-00T00:00:00"u8;

    /// <summary>Returns any other text unchanged. A timestamp without an offset counts as UTC.</summary>
    public static ReadOnlySpan<byte> Normalized(ReadOnlySpan<byte> text)
    {
        if (!StartsLike(text, Shape)) return text;

        var rest = text[Shape.Length..];
        var zone = rest is [(byte)'.', .. var digits] ? digits.TrimStart("0123456789"u8) : rest;
        var fraction = rest[..^zone.Length].TrimEnd((byte)'0').TrimEnd((byte)'.');
        if (zone is [] or [(byte)'Z'] || zone.SequenceEqual("+00:00"u8)) return text[..(Shape.Length + fraction.Length)];

        // In a URL, a plus sign that was not escaped arrives as a space.
        if (zone is not [(byte)'+' or (byte)'-' or (byte)' ', _, _, (byte)':', _, _]) return text;
        var local = Encoding.ASCII.GetString([.. text[..Shape.Length], .. zone]).Replace(' ', '+');
        if (!DateTimeOffset.TryParseExact(local, "yyyy-MM-ddTHH:mm:sszzz", CultureInfo.InvariantCulture, default, out var time))
            return text;

        byte[] utc = [.. Shape, .. fraction];
        time.UtcDateTime.TryFormat(utc, out _, "s", CultureInfo.InvariantCulture);
        return utc;
    }

    /// <summary>True if <see cref="Normalized"/> reads the text, or it has that form already.</summary>
    public static bool IsTimestamp(ReadOnlySpan<byte> text)
    {
        if (!StartsLike(text, Shape)) return false;

        var hasNoZone = text[Shape.Length..].TrimEnd("0123456789"u8) is [] or [(byte)'.'];
        return hasNoZone || Normalized(text).Length < text.Length;
    }

    /// <summary>A 0 in the shape stands for any digit.</summary>
    public static bool StartsLike(ReadOnlySpan<byte> text, ReadOnlySpan<byte> shape)
    {
        if (text.Length < shape.Length) return false;
        for (var i = 0; i < shape.Length; i++)
        {
            var fits = shape[i] == '0' ? char.IsAsciiDigit((char)text[i]) : text[i] == shape[i];
            if (!fits) return false;
        }

        return true;
    }
}
