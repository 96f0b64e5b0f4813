using System.Numerics;
using GossipCluster.Core.Wire;
using GossipCluster.Json;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Queries;

/// <summary>A number of documents, and the exact sum of one of their members.</summary>
/// <param name="Count">The number of documents.</param>
/// <param name="Units">The digits of the sum.</param>
/// <param name="Places">How many of them follow the point.</param>
public readonly record struct Total(long Count, BigInteger Units, int Places)
{
    /// <summary>The most characters of an added number, and its greatest exponent. Every <see cref="double"/> is within this.</summary>
    public const int DigitsMax = ExactNumber.DigitsMax;

    private static readonly Form<BigInteger> Digits = Bytes(4 * DigitsMax)
        .Where(bytes => new BigInteger(bytes.Span).GetByteCount() == bytes.Length, "an integer in its shortest form")
        .As(bytes => new BigInteger(bytes.Span), units => units.ToByteArray());

    internal static readonly Form<Total> Form = Fields(
        Long, Digits, Number(0, 2 * DigitsMax, "decimal places"),
        (count, units, places) => new Total(count, units, places), total => (total.Count, total.Units, total.Places));

    /// <summary>The sum as a JSON number, with as many decimal places as the value with most.</summary>
    public string Sum => Number.ToString();

    internal static Total One => new(1, default, 0);

    private ExactNumber Number => new(Units, Places);

    /// <inheritdoc cref="ExactNumber.SumOf"/>
    internal static Total? OfMember(ReadOnlyMemory<byte> text) => ExactNumber.SumOf(text) is { } sum ? new(0, sum.Units, sum.Places) : null;

    internal Total Plus(Total other)
    {
        var sum = Number + other.Number;
        return new Total(Count + other.Count, sum.Units, sum.Places);
    }
}
