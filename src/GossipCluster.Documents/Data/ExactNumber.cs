using System.Globalization;
using System.Numerics;
using System.Text;

namespace GossipCluster.Documents.Data;

/// <summary>A number with decimal places. A sum is exact, and has as many places as the operand with most.</summary>
/// <param name="Units">The digits.</param>
/// <param name="Places">How many of them follow the point.</param>
internal readonly record struct ExactNumber(BigInteger Units, int Places)
{
    /// <summary>As many as a <see cref="decimal"/> has.</summary>
    public const int PlacesMax = 28;

    private const int TextBytesMax = 64;
    private const int WholeDigitsMax = 19;

    /// <summary>True within the range of a <see cref="long"/>.</summary>
    public bool IsInRange => !IsLessThan(new ExactNumber(long.MinValue, 0)) && !new ExactNumber(long.MaxValue, 0).IsLessThan(this);

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    public static ExactNumber operator +(ExactNumber left, ExactNumber right)
    {
        var places = Math.Max(left.Places, right.Places);
        return new ExactNumber(left.UnitsAt(places) + right.UnitsAt(places), places);
    }

    public static BigInteger PowerOfTen(int exponent) => BigInteger.Pow(10, exponent);

    public static ExactNumber Of(decimal number)
    {
        Span<int> bits = stackalloc int[4];
        decimal.GetBits(number, bits);
        var units = new decimal(bits[0], bits[1], bits[2], decimal.IsNegative(number), scale: 0);
        return new ExactNumber(new BigInteger(units), number.Scale);
    }

    /// <summary>Null for other JSON, and for a number beyond the limits. Its length and exponent are checked first.</summary>
    public static ExactNumber? Parse(ReadOnlySpan<byte> json)
    {
        if (DocumentText.IntegerOf(json) is { } integer) return new ExactNumber(integer, 0);
        if (json.Length > TextBytesMax) return null;

        var parts = Encoding.ASCII.GetString(json).Split(['e', 'E'], count: 2);
        sbyte exponent = 0;
        if (parts.Length > 1 && !sbyte.TryParse(parts[1], NumberStyles.AllowLeadingSign, Invariant, out exponent)) return null;

        var digits = parts[0].Split('.', count: 2);
        var places = (digits.Length > 1 ? digits[1].Length : 0) - exponent;
        if (places is > PlacesMax or < -WholeDigitsMax) return null;
        if (!BigInteger.TryParse(string.Concat(digits), NumberStyles.AllowLeadingSign, Invariant, out var units)) return null;

        var number = places < 0 ? new ExactNumber(units * PowerOfTen(-places), 0) : new ExactNumber(units, places);
        return number.IsInRange ? number : null;
    }

    public bool IsLessThan(ExactNumber other) => UnitsAt(other.Places) < other.UnitsAt(Places);

    public override string ToString()
    {
        var sign = Units.Sign < 0 ? "-" : string.Empty;
        var digits = BigInteger.Abs(Units).ToString(Invariant).PadLeft(Places + 1, '0');
        return Places == 0 ? sign + digits : $"{sign}{digits[..^Places]}.{digits[^Places..]}";
    }

    private BigInteger UnitsAt(int places) => places <= Places ? Units : Units * PowerOfTen(places - Places);
}
