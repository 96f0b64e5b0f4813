namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>One request in the history of a key.</summary>
/// <param name="Start">When it was sent.</param>
/// <param name="End">When it was answered. With <see cref="TimeSpan.MaxValue"/>, it may take effect at any later time, or never.</param>
/// <param name="Found">The value before it, as its answer says.</param>
/// <param name="Effect">The value after it, for any value before it.</param>
internal sealed record Step(TimeSpan Start, TimeSpan End, string Found, Func<string, string> Effect);

/// <summary>Searches for an order of requests that explains all answers and respects real time (Wing and Gong, 1993).</summary>
internal static class Linearizability
{
    /// <param name="steps">At most 128, in the order of their starts. The first value is empty.</param>
    /// <param name="mayBeSeen">False for a value that cannot lead to any answer. This keeps the search short.</param>
    public static bool Holds(IReadOnlyList<Step> steps, Func<string, bool> mayBeSeen)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(steps.Count, 128);
        var visited = new HashSet<(UInt128, string)>();
        return Search(0, string.Empty);

        bool Search(UInt128 done, string value)
        {
            if (!visited.Add((done, value))) return false;
            var open = Enumerable.Range(0, steps.Count).Where(i => (done >> i & 1) == 0).ToList();
            var horizon = open.Select(i => steps[i].End).DefaultIfEmpty(TimeSpan.MaxValue).Min();
            if (horizon == TimeSpan.MaxValue) return true;

            // Of the uncertain requests with one result, the earliest is as good as any.
            var results = new HashSet<string>(StringComparer.Ordinal) { value };
            foreach (var i in open.Where(i => steps[i].Start <= horizon).OrderBy(i => steps[i].End))
            {
                var next = steps[i].Effect(value);
                var fits = steps[i].End < TimeSpan.MaxValue ? steps[i].Found == value : mayBeSeen(next) && results.Add(next);
                if (fits && Search(done | (UInt128.One << i), next)) return true;
            }

            return false;
        }
    }
}
