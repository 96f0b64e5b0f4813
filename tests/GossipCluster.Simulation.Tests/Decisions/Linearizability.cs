namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>One request in the history of a key.</summary>
/// <param name="Commands">Equal for requests with equal effects.</param>
/// <param name="Start">When it was sent.</param>
/// <param name="End">When it was answered. With <see cref="TimeSpan.MaxValue"/>, it may take effect at any later time, or never.</param>
/// <param name="Found">The value before it, as its answer says.</param>
/// <param name="Effect">The value after it, for any value before it.</param>
internal sealed record Step(string Commands, TimeSpan Start, TimeSpan End, string Found, Func<string, string> Effect)
{
    public bool IsAnswered => End < TimeSpan.MaxValue;
}

/// <summary>Searches for an order of requests that explains all answers and respects real time (Wing and Gong, 1993).</summary>
internal static class Linearizability
{
    /// <param name="steps">At most 128, in the order of their starts. The first value is empty.</param>
    /// <param name="mayBeSeen">False for a value that cannot lead to any answer. This keeps the search short.</param>
    public static bool Holds(IReadOnlyList<Step> steps, Func<string, bool> mayBeSeen)
    {
        Assert.InRange(steps.Count, 0, 128);
        var visited = new HashSet<(UInt128, string)>();
        return Search(0, string.Empty);

        bool Search(UInt128 done, string value)
        {
            if (!visited.Add((done, value))) return false;
            var open = Enumerable.Range(0, steps.Count).Where(i => (done >> i & 1) == 0).ToList();
            var horizon = open.Select(i => steps[i].End).DefaultIfEmpty(TimeSpan.MaxValue).Min();
            if (horizon == TimeSpan.MaxValue) return true;

            open.RemoveAll(i => steps[i].Start > horizon || (steps[i].IsAnswered && steps[i].Found != value));

            // No later place is better for a request that changes nothing.
            if (open.FindIndex(i => steps[i].IsAnswered && steps[i].Effect(value) == value) is >= 0 and var read)
                return Search(done | (UInt128.One << open[read]), value);

            // Of equal requests, the one that must end first is as good as any.
            foreach (var i in open.OrderBy(i => steps[i].End).DistinctBy(i => (steps[i].Commands, steps[i].IsAnswered)))
            {
                var next = steps[i].Effect(value);
                if (next != value && (steps[i].IsAnswered || mayBeSeen(next)) && Search(done | (UInt128.One << i), next)) return true;
            }

            return false;
        }
    }
}
