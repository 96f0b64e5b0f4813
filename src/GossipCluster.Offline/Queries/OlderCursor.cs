using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Offline.Queries;

/// <summary>Reads the values in a cursor of release 0.6, which an application may have kept.</summary>
/// <remarks>
/// <code>
/// value := 00 | 01 | 02                      a missing member, no scalar, null
///        | 03 00 | 03 01                     false, true
///        | 04 00 ~exponent ~digits FF        a negative number
///        | 04 01                             zero
///        | 04 02 exponent digits             0.digits times 10 to the exponent, to which 2^31 was added
///        | 05 text                           UTF-8
/// </code>
/// </remarks>
internal static class OlderCursor
{
    /// <summary>The same value as an <see cref="IndexValue"/>; null if the bytes are no value.</summary>
    public static byte[]? ValueOf(byte[] older) => older switch
    {
        [0] => IndexValue.Missing,
        [1] => IndexValue.NoScalar,
        [2] => [IndexValue.Null],
        [3, 0] => [IndexValue.Boolean, 1],
        [3, 1] => [IndexValue.Boolean, 2],
        [4, 0, .. var inverted] => NumberOf("-", Array.ConvertAll(inverted, part => (byte)~part)),
        [4, 1] => IndexValue.OfNumber("0"u8),
        [4, 2, .. var magnitude] => NumberOf(string.Empty, magnitude),
        [5, .. var text] => IndexValue.OfPrefix(text),
        _ => null,
    };

    private static byte[]? NumberOf(string sign, ReadOnlySpan<byte> magnitude)
    {
        if (!BinaryPrimitives.TryReadUInt32BigEndian(magnitude, out var scale)) return null;

        var digits = Encoding.ASCII.GetString(magnitude[sizeof(uint)..].TrimEnd((byte)0));
        var text = string.Create(CultureInfo.InvariantCulture, $"{sign}0.{digits}e{(long)scale + int.MinValue}");
        return digits.All(char.IsAsciiDigit) ? IndexValue.Kept(IndexValue.OfNumber(Encoding.ASCII.GetBytes(text))).ToArray() : null;
    }
}
