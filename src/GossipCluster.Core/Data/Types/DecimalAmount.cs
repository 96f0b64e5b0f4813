using System.Globalization;
using System.Numerics;

namespace GossipCluster.Core.Data.Types;

/// <summary>A finite number with 15 decimal places, whose sums are exact. The arithmetic of INCRBYFLOAT.</summary>
/// <remarks>
/// Redis adds with more bits than a double has, and then rounds, so 19.99 minus 19.98 is 0.01. Here a share is stored as a double, which
/// keeps any 15 decimal digits. So a share stands for those digits, and a second share holds the next 15 if there are more.
/// </remarks>
/// <param name="Units">The number times 10^15.</param>
public readonly record struct DecimalAmount(BigInteger Units)
{
    private const int Places = 15;
    private const int Digits = 15;

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <summary>The exact sum.</summary>
    public static DecimalAmount operator +(DecimalAmount left, DecimalAmount right) => new(left.Units + right.Units);

    /// <summary>The exact difference.</summary>
    public static DecimalAmount operator -(DecimalAmount left, DecimalAmount right) => new(left.Units - right.Units);

    /// <summary>An amount without decimal places.</summary>
    public static DecimalAmount Of(Int128 whole) => new(whole * BigInteger.Pow(10, Places));

    /// <summary>Parses text that is valid for a finite double.</summary>
    public static DecimalAmount Parse(string text)
    {
        // Only such a number can have an exponent that is too long to compute with.
        if (double.Parse(text, Invariant) == 0) return default;
        var parts = text.Split('e', 'E');
        var places = parts[0].IndexOf('.', StringComparison.Ordinal) is >= 0 and var point ? parts[0].Length - point - 1 : 0;
        var digits = BigInteger.Parse(parts[0].Replace(".", string.Empty, StringComparison.Ordinal), Invariant);
        var shift = Places - places + (parts.Length > 1 ? int.Parse(parts[1], Invariant) : 0);
        return new DecimalAmount(shift >= 0 ? digits * BigInteger.Pow(10, shift) : WithoutLastDigits(digits, -shift));
    }

    /// <summary>The sum of stored shares, which must be finite.</summary>
    public static DecimalAmount SumOf(IEnumerable<double> shares) =>
        shares.Aggregate(default(DecimalAmount), (sum, share) => sum + OfShare(share));

    /// <summary>The shares that replace those of a replica after an increment. The second one is 0 if the first has all digits.</summary>
    internal static (double High, double Low) Increment(List<double> own, double by)
    {
        var rough = own.Sum() + by;
        if (!double.IsFinite(rough)) return (rough, 0);
        var sum = SumOf(own) + Parse(by.ToString(Invariant));
        if (!double.IsFinite(sum.ToDouble())) return (rough, 0);
        var high = OfShare(sum.ToDouble());
        return (high.ToDouble(), (sum - high).ToDouble());
    }

    /// <summary>The whole part, and decimal places up to 15 digits in all. Like Redis, it writes no exponent.</summary>
    public override string ToString()
    {
        var surplus = Math.Clamp(BigInteger.Abs(Units).ToString(Invariant).Length - Digits, 0, Places);
        var (rounded, places) = (WithoutLastDigits(Units, surplus), Places - surplus);
        var digits = BigInteger.Abs(rounded).ToString(Invariant).PadLeft(places + 1, '0');
        return $"{(rounded.Sign < 0 ? "-" : string.Empty)}{digits[..^places]}.{digits[^places..].TrimEnd('0')}".TrimEnd('.');
    }

    private static DecimalAmount OfShare(double share) => Parse(share.ToString(Math.Abs(share) < 1e15 ? "e14" : "r", Invariant));

    /// <summary>Rounds half away from zero.</summary>
    private static BigInteger WithoutLastDigits(BigInteger number, int count)
    {
        var divisor = BigInteger.Pow(10, count);
        return (number + (number.Sign * divisor / 2)) / divisor;
    }

    private double ToDouble() => double.Parse(string.Create(Invariant, $"{Units}e-{Places}"), Invariant);
}
