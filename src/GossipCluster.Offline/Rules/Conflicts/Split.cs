namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>Says that a handler has divided a change into its result and a remainder (see <see cref="Remainders"/>).</summary>
/// <param name="Whole">The lines of the change that was divided.</param>
/// <param name="Rest">The line of the remainder.</param>
internal sealed record Split(IReadOnlyList<ulong> Whole, ulong Rest)
{
    /// <summary>The line that takes effect only with the result. The remainder waits for it.</summary>
    public ulong ResultLine() => ChangeIds.Mix(Rest, "result");

    /// <summary>The splits of several changes. Each follows those from which its own change has come. Null if there are none.</summary>
    public static IReadOnlyList<Split>? Of(IEnumerable<Change> changes)
    {
        Split[] splits = [.. changes.SelectMany(change => change.Splits ?? []).DistinctBy(split => split.Rest)];
        return splits is [] ? null : splits;
    }
}
