using System.Globalization;
using System.Numerics;
using System.Text;

namespace GossipCluster.Json;

/// <summary>A number with decimal places. A sum is exact, and has as many places as the operand with most.</summary>
/// <param name="Units">The digits.</param>
/// <param name="Places">How many of them follow the point.</param>
internal readonly record struct ExactNumber(BigInteger Units, int Places)
{
    /// <summary>As many as a <see cref="decimal"/> has.</summary>
    public const int PlacesMax = 28;

    /// <summary>The most characters of a number that queries add up, and its greatest exponent. Every double is within this.</summary>
    public const int DigitsMax = 400;

    private const int TextBytesMax = 64;
    private const int WholeDigitsMax = 19;

    /// <summary>True within the range of a <see cref="long"/>.</summary>
    public bool IsInRange => !IsLessThan(new ExactNumber(long.MinValue, 0)) && !new ExactNumber(long.MaxValue, 0).IsLessThan(this);

    private ExactNumber WithoutExponent => Places < 0 ? new ExactNumber(UnitsAt(0), 0) : this;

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

    /// <summary>Reads a number that an increment can change. Null for other JSON, and for a number beyond the limits.</summary>
    /// <remarks>The values of stored documents depend on these limits, so they never change.</remarks>
    public static ExactNumber? Parse(ReadOnlySpan<byte> json)
    {
        if (JsonText.IntegerOf(json) is { } integer) return new ExactNumber(integer, 0);
        if (json.Length > TextBytesMax || Read(json) is not { Places: <= PlacesMax and >= -WholeDigitsMax } read) return null;

        var number = read.WithoutExponent;
        return number.IsInRange ? number : null;
    }

    /// <summary>Reads a number that a query adds up. Null for other JSON, and for a number beyond <see cref="DigitsMax"/>.</summary>
    public static ExactNumber? ParseAny(ReadOnlySpan<byte> json) =>
        JsonText.IntegerOf(json) is { } integer ? new ExactNumber(integer, 0) : Read(json)?.WithoutExponent;

    /// <summary>The sum of a value or of its elements; null if one is neither a number nor null. A missing value adds nothing.</summary>
    public static ExactNumber? SumOf(ReadOnlyMemory<byte> json)
    {
        var sum = default(ExactNumber);
        foreach (var value in JsonText.IsArray(json.Span) ? JsonText.ElementsOf(json) : [json])
        {
            if (value.IsEmpty || value.Span.SequenceEqual("null"u8)) continue;
            if (ParseAny(value.Span) is not { } number) return null;
            sum += number;
        }

        return sum;
    }

    /// <summary>Reads the amount of an increment. Returns false unless a decimal holds it exactly.</summary>
    public static bool TryReadAmount(ReadOnlySpan<byte> json, out decimal amount)
    {
        var integer = JsonText.IntegerOf(json);
        amount = integer ?? 0;
        return integer is not null
            || (json.Length <= TextBytesMax && ParseAny(json) is { Places: <= PlacesMax } exact && exact.TryAsAmount(out amount));
    }

    public bool TryAsAmount(out decimal amount) =>
        decimal.TryParse(ToString(), Invariant, out amount) && IsInRange && Of(amount).UnitsAt(Places) == Units;

    public bool IsLessThan(ExactNumber other) => UnitsAt(other.Places) < other.UnitsAt(Places);

    /// <summary>True if an increment has taken it beyond a limit, in the direction of its <paramref name="amount"/>.</summary>
    public bool Passes(decimal? limit, decimal amount) =>
        limit is { } last && amount != 0 && (amount < 0 ? IsLessThan(Of(last)) : Of(last).IsLessThan(this));

    public override string ToString()
    {
        var sign = Units.Sign < 0 ? "-" : string.Empty;
        var digits = BigInteger.Abs(Units).ToString(Invariant).PadLeft(Places + 1, '0');
        return Places == 0 ? sign + digits : $"{sign}{digits[..^Places]}.{digits[^Places..]}";
    }

    /// <summary>The places are negative for a large exponent. Length and exponent are checked before any arithmetic.</summary>
    private static ExactNumber? Read(ReadOnlySpan<byte> json)
    {
        if (json.Length > DigitsMax) return null;

        var parts = Encoding.ASCII.GetString(json).Split(['e', 'E'], count: 2);
        var exponent = 0;
        if (parts.Length > 1 && !int.TryParse(parts[1], NumberStyles.AllowLeadingSign, Invariant, out exponent)) return null;
        if (exponent is < -DigitsMax or > DigitsMax) return null;

        var digits = parts[0].Split('.', count: 2);
        var places = (digits.Length > 1 ? digits[1].Length : 0) - exponent;
        return BigInteger.TryParse(string.Concat(digits), NumberStyles.AllowLeadingSign, Invariant, out var units)
            ? new ExactNumber(units, places)
            : null;
    }

    private BigInteger UnitsAt(int places) => places <= Places ? Units : Units * PowerOfTen(places - Places);
}
