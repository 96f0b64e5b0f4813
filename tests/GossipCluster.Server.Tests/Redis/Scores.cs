using System.Globalization;
using System.Text.RegularExpressions;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Redis 7.0 writes a score with 17 digits. A node writes the fewest that give the same number, and no sign for zero.</summary>
internal static partial class Scores
{
    [GeneratedRegex(@"(?<=^|[ ,\[])(-?\d+\.\d+(e[+-]\d+)?|-0)(?=$|[ ;\]])", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Fraction { get; }

    /// <summary>Gives equal numbers in a reply the same text.</summary>
    public static string Shortest(string reply) => Fraction.Replace(reply, number =>
        number.Value == "-0" ? "0" : double.Parse(number.Value, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture));
}
