namespace GossipCluster.Core.Data.Types;

/// <summary>The arithmetic of ZINCRBY. Redis adds each increment to a double, but here a score is a sum of shares.</summary>
internal static class ScoreSum
{
    /// <summary>Adds numbers so that large ones that cancel do not hide small ones (Neumaier's summation).</summary>
    public static double Of(IEnumerable<double> terms) => WithError(terms).Sum;

    /// <summary>The shares that replace those of a replica, so that the score is the one that Redis would compute.</summary>
    /// <param name="others">The last score, and the shares of other replicas.</param>
    /// <param name="own">The shares to replace.</param>
    /// <param name="by">The increment.</param>
    /// <returns>Two shares. The second one is 0 if the first is enough.</returns>
    public static (double High, double Low) Increment(List<double> others, List<double> own, double by)
    {
        var after = Of([.. others, .. own]) + by;
        var (high, low) = WithError([after, .. others.Select(term => -term)]);
        return !double.IsFinite(high) ? (own.Sum() + by, 0) : (high, Of([.. others, high]) == after ? 0 : low);
    }

    /// <summary>The rounded sum, and what the rounding has lost.</summary>
    public static (double Sum, double Error) WithError(IEnumerable<double> terms)
    {
        var (sum, errors) = (0.0, 0.0);

        // Rounding depends on the order, which must be the same on every replica.
        foreach (var term in terms.Order())
        {
            (sum, var error) = Add(sum, term);
            errors += error;
        }

        return double.IsFinite(sum) ? Add(sum, errors) : (sum, 0);
    }

    /// <summary>The rounded sum, and exactly what the rounding has lost.</summary>
    private static (double Sum, double Error) Add(double x, double y)
    {
        var sum = x + y;
        return (sum, Math.Abs(x) >= Math.Abs(y) ? x - sum + y : y - sum + x);
    }
}
