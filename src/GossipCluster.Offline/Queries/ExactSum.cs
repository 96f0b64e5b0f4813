using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Offline.Queries;

/// <summary>Adds up a member with all its decimal digits, as a node does.</summary>
internal sealed class ExactSum(string pointer, JsonElement ifMissing)
{
    // The most characters of a number, and its greatest exponent. Every double is within this.
    private const int DigitsMax = 400;

    private BigInteger _units;
    private int _places;

    public void Add(Candidate match)
    {
        var members = JsonMembers.At(match.Json, pointer).Select(one => one.ValueKind == JsonValueKind.Undefined ? ifMissing : one);
        foreach (var value in members.SelectMany(one => one.ValueKind == JsonValueKind.Array ? one.EnumerateArray().ToArray() : [one]))
        {
            if (value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null) continue;
            if (value.ValueKind == JsonValueKind.Number && TryAdd(value.GetRawText())) continue;

            var sentence = $"The member {pointer} of the document '{match.Key}' is no number that a sum can add.";
            throw new GossipClusterException(Failure.Refused, sentence) { Title = "not-a-number", Status = HttpStatusCode.BadRequest };
        }
    }

    /// <exception cref="OverflowException">The type cannot hold the sum.</exception>
    public TNumber To<TNumber>()
        where TNumber : INumber<TNumber> =>
        TNumber.Parse(FormattableString.Invariant($"{_units}E-{_places}"), NumberStyles.Float, CultureInfo.InvariantCulture);

    private bool TryAdd(string number)
    {
        var parts = number.Split('e', 'E');
        var exponent = parts is [_, var written] ? double.Parse(written, CultureInfo.InvariantCulture) : 0;
        if (number.Length > DigitsMax || Math.Abs(exponent) > DigitsMax) return false;

        var digits = parts[0].Split('.');
        var units = BigInteger.Parse(string.Concat(digits), CultureInfo.InvariantCulture);
        var places = (digits is [_, var fraction] ? fraction.Length : 0) - (int)exponent;
        var common = Math.Max(_places, places);
        _units = (_units * BigInteger.Pow(10, common - _places)) + (units * BigInteger.Pow(10, common - places));
        _places = common;
        return true;
    }
}
