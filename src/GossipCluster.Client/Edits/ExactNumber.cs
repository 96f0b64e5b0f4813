using System.Globalization;
using System.Numerics;
using System.Text;

namespace GossipCluster.Client.Edits;

/// <summary>A number that increments work on. A <see cref="decimal"/> would round a sum of more than 28 digits.</summary>
/// <param name="Units">The digits without the point.</param>
/// <param name="Places">How many of the digits follow the point.</param>
internal readonly record struct ExactNumber(BigInteger Units, int Places)
{
    private const int LengthMax = 64;
    private const int PlacesMax = 28;
    private const int ExponentMax = 99;

    /// <summary>True within the range of a <see cref="long"/>.</summary>
    public bool IsInRange => !IsLessThan(new ExactNumber(long.MinValue, 0)) && !new ExactNumber(long.MaxValue, 0).IsLessThan(this);

    public static ExactNumber Of(decimal value) => new(UnitsOf(value.ToString(CultureInfo.InvariantCulture)), value.Scale);

    /// <summary>Reads a valid JSON number; null if it is beyond the limits. The text is checked before any arithmetic.</summary>
    public static ExactNumber? Parse(ReadOnlySpan<byte> number)
    {
        if (number.Length > LengthMax) return null;

        var exponent = 0;
        if (number.IndexOfAny("eE"u8) is >= 0 and var mark)
        {
            if (!int.TryParse(number[(mark + 1)..], CultureInfo.InvariantCulture, out exponent)) return null;
            if (exponent is < -ExponentMax or > ExponentMax) return null;
            number = number[..mark];
        }

        var point = number.IndexOf((byte)'.');
        var places = (point < 0 ? 0 : number.Length - point - 1) - exponent;
        if (places > PlacesMax) return null;

        var parsed = new ExactNumber(UnitsOf(Encoding.ASCII.GetString(number)), places).Widen(0);
        return parsed.IsInRange ? parsed : null;
    }

    /// <summary>Reads a valid JSON number as the amount of an increment. Returns false unless a decimal holds it exactly.</summary>
    public static bool TryReadAmount(ReadOnlySpan<byte> number, out decimal amount)
    {
        var isInteger = long.TryParse(number, CultureInfo.InvariantCulture, out var integer);
        amount = integer;
        return isInteger || (Parse(number) is { } exact && exact.TryAsAmount(out amount));
    }

    public bool TryAsAmount(out decimal amount) =>
        decimal.TryParse(ToString(), CultureInfo.InvariantCulture, out amount) && IsInRange && Of(amount).Widen(Places) == this;

    /// <summary>The sum has as many places as the operand with most.</summary>
    public ExactNumber Plus(ExactNumber other) =>
        new(Widen(other.Places).Units + other.Widen(Places).Units, Math.Max(Places, other.Places));

    public bool IsLessThan(ExactNumber other) => Widen(other.Places).Units < other.Widen(Places).Units;

    public override string ToString()
    {
        var digits = BigInteger.Abs(Units).ToString(CultureInfo.InvariantCulture).PadLeft(Places + 1, '0');
        if (Places > 0) digits = digits.Insert(digits.Length - Places, ".");
        return Units.Sign < 0 ? $"-{digits}" : digits;
    }

    private static BigInteger UnitsOf(string number) =>
        BigInteger.Parse(number.Replace(".", string.Empty, StringComparison.Ordinal), CultureInfo.InvariantCulture);

    /// <summary>The same value with at least this many places.</summary>
    private ExactNumber Widen(int places) => places <= Places ? this : new ExactNumber(Units * BigInteger.Pow(10, places - Places), places);
}
