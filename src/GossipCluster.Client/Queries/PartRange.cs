using System.Globalization;

namespace GossipCluster.Client;

/// <summary>Which elements of a list or sorted set to read. The scores select first, and the ranks count within that selection.</summary>
public sealed record PartRange
{
    /// <summary>The ranks, such as <c>..10</c> for the first ten or <c>^3..</c> for the last three. They may exceed the size.</summary>
    /// <value>Default: all.</value>
    public Range Ranks { get; init; } = Range.All;

    /// <summary>True reverses the order, so that the last element or highest score has rank 0.</summary>
    public bool Descending { get; init; }

    /// <summary>For a sorted set: the lowest score, which is included. To exclude it, use <see cref="Math.BitIncrement"/>.</summary>
    public double? MinScore { get; init; }

    /// <summary>For a sorted set: the highest score, which is included.</summary>
    public double? MaxScore { get; init; }

    internal string Query()
    {
        // Over HTTP, the last rank is included, and -1 is the end. So these two empty ranges need another form.
        var isEmpty = Ranks.Start.Equals(Index.End) || Ranks.End.Equals(Index.Start);
        var (start, stop) = isEmpty ? (1, 0) : (RankOf(Ranks.Start), RankOf(Ranks.End) - 1);
        return QueryText.Of(
            ("start", TextOf(start)), ("stop", TextOf(stop)), ("descending", Descending ? "true" : null),
            ("min_score", TextOf(MinScore)), ("max_score", TextOf(MaxScore)));
    }

    private static int RankOf(Index index) => index.IsFromEnd ? -index.Value : index.Value;

    private static string? TextOf(double? number) => number switch
    {
        double.PositiveInfinity => "inf",
        double.NegativeInfinity => "-inf",
        _ => number?.ToString(CultureInfo.InvariantCulture),
    };
}

/// <summary>Some elements of a list or sorted set. A key that does not exist has none.</summary>
/// <param name="Elements">The elements, in the order that was asked for.</param>
/// <param name="Rank">The rank of the first of them in the whole value, in that order.</param>
/// <param name="Total">How many elements the whole value has.</param>
public sealed record ValuePart<T>(IReadOnlyList<T> Elements, long Rank, long Total);
