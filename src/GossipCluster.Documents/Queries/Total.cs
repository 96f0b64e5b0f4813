using System.Globalization;
using System.Numerics;
using System.Text;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Queries;

/// <summary>A number of documents, and the exact sum of one of their members.</summary>
/// <param name="Count">The number of documents.</param>
/// <param name="Units">The digits of the sum.</param>
/// <param name="Places">How many of them follow the point.</param>
public readonly record struct Total(long Count, BigInteger Units, int Places)
{
    /// <summary>The most characters of an added number, and its greatest exponent. Every <see cref="double"/> is within this.</summary>
    public const int DigitsMax = 400;

    private static readonly Form<BigInteger> Digits = Bytes(4 * DigitsMax)
        .Where(bytes => new BigInteger(bytes.Span).GetByteCount() == bytes.Length, "an integer in its shortest form")
        .As(bytes => new BigInteger(bytes.Span), units => units.ToByteArray());

    internal static readonly Form<Total> Form = Fields(
        Long, Digits, Number(0, 2 * DigitsMax, "decimal places"),
        (count, units, places) => new Total(count, units, places), total => (total.Count, total.Units, total.Places));

    /// <summary>The sum as a JSON number, with as many decimal places as the value with most.</summary>
    public string Sum
    {
        get
        {
            var sign = Units.Sign < 0 ? "-" : string.Empty;
            var digits = BigInteger.Abs(Units).ToString(CultureInfo.InvariantCulture).PadLeft(Places + 1, '0');
            return sign + (Places == 0 ? digits : digits.Insert(digits.Length - Places, "."));
        }
    }

    internal static Total One => new(1, default, 0);

    /// <summary>The sum of a value or of its elements; null if one of them is neither a number nor null.</summary>
    internal static Total? OfMember(ReadOnlyMemory<byte> text)
    {
        var total = default(Total);
        foreach (var value in IndexedMember.IsArray(text) ? IndexedMember.ElementsOf(text) : [text])
        {
            if (value.IsEmpty || value.Span.SequenceEqual("null"u8)) continue;
            if (OfNumber(value.Span) is not { } number) return null;
            total = total.Plus(number);
        }

        return total;
    }

    /// <summary>Null for other JSON than a number, and for one beyond <see cref="DigitsMax"/>.</summary>
    private static Total? OfNumber(ReadOnlySpan<byte> json)
    {
        if (json.Length > DigitsMax || !char.IsAsciiDigit((char)json[^1])) return null;
        if (long.TryParse(json, CultureInfo.InvariantCulture, out var integer)) return new Total(0, integer, 0);

        var mark = json.IndexOfAny("eE"u8);
        var exponent = mark < 0 ? 0 : double.Parse(json[(mark + 1)..], CultureInfo.InvariantCulture);
        if (Math.Abs(exponent) > DigitsMax) return null;

        var digits = Encoding.ASCII.GetString(mark < 0 ? json : json[..mark]).Split('.');
        var places = (digits is [_, var fraction] ? fraction.Length : 0) - (int)exponent;
        return default(Total).Plus(new Total(0, BigInteger.Parse(string.Concat(digits), CultureInfo.InvariantCulture), places));
    }

    internal Total Plus(Total other)
    {
        var places = Math.Max(Places, other.Places);
        return new Total(Count + other.Count, UnitsAt(places) + other.UnitsAt(places), places);
    }

    private BigInteger UnitsAt(int places) => places == Places ? Units : Units * BigInteger.Pow(10, places - Places);
}
