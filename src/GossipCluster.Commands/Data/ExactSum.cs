using System.Globalization;
using System.Numerics;

namespace GossipCluster.Commands.Data;

/// <summary>Adds the parts of a sum. A <see cref="decimal"/> would round them to 28 digits.</summary>
internal sealed class ExactSum
{
    private BigInteger _units;
    private int _places;

    /// <summary>Adds a number as nodes write it, without an exponent.</summary>
    public void Add(string number)
    {
        var digits = number.Split('.', count: 2);
        if (!BigInteger.TryParse(string.Concat(digits), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var units))
            throw new CommandException($"The node has answered with the sum {number}, which is no decimal number.");

        var places = digits is [_, var fraction] ? fraction.Length : 0;
        var common = Math.Max(_places, places);
        _units = (_units * BigInteger.Pow(10, common - _places)) + (units * BigInteger.Pow(10, common - places));
        _places = common;
    }

    /// <summary>The sum has as many decimal places as the part with most.</summary>
    public override string ToString()
    {
        var sign = _units.Sign < 0 ? "-" : string.Empty;
        var digits = BigInteger.Abs(_units).ToString(CultureInfo.InvariantCulture).PadLeft(_places + 1, '0');
        return _places == 0 ? sign + digits : $"{sign}{digits[..^_places]}.{digits[^_places..]}";
    }
}
