namespace GossipCluster.Client.Differences;

/// <summary>Finds the elements of a list that need not move.</summary>
internal static class Sequences
{
    public const int None = -1;

    // Keeps the search for a common sequence linear in the length of the lists.
    private const int DifferencesMax = 128;

    /// <summary>The indexes of a longest ascending subsequence, without <see cref="None"/>. O(n log n), by patience sorting.</summary>
    public static IEnumerable<int> LongestAscending(int[] values)
    {
        // For each length, the smallest value with which a subsequence of that length ends, and its index.
        var ends = new int[values.Length];
        var endIndexes = new int[values.Length];
        var previous = new int[values.Length];
        var longest = 0;
        foreach (var (index, value) in values.Index().Where(entry => entry.Item != None))
        {
            var length = ~Array.BinarySearch(ends, 0, longest, value);
            ends[length] = value;
            endIndexes[length] = index;
            previous[index] = length == 0 ? None : endIndexes[length - 1];
            longest = Math.Max(longest, length + 1);
        }

        var found = new Stack<int>(longest);
        for (var index = longest == 0 ? None : endIndexes[longest - 1]; index != None; index = previous[index]) found.Push(index);
        return found;
    }

    /// <summary>The pairs of indexes of a longest common subsequence, by Myers' algorithm. Empty if the lists differ too much.</summary>
    public static IEnumerable<(int Old, int New)> LongestCommon(int[] old, int[] edited)
    {
        // For each number of removes among the differences so far, the path that gets furthest.
        Run[] paths = [Follow(0, 0, previous: null)];
        for (var differences = 1; differences <= DifferencesMax; differences++)
        {
            if (Array.Find(paths, path => path.OldEnd >= old.Length && path.NewEnd >= edited.Length) is { } whole) return PairsOf(whole);

            var longer = new Run[differences + 1];
            for (var removes = 0; removes <= differences; removes++)
            {
                var inserts = removes == 0 || (removes < differences && paths[removes - 1].OldEnd < paths[removes].OldEnd);
                var from = paths[inserts ? removes : removes - 1];
                longer[removes] = inserts ? Follow(from.OldEnd, from.NewEnd + 1, from) : Follow(from.OldEnd + 1, from.NewEnd, from);
            }

            paths = longer;
        }

        return [];

        Run Follow(int oldStart, int newStart, Run? previous)
        {
            var isInside = oldStart < old.Length && newStart < edited.Length;
            var length = isInside ? old.AsSpan(oldStart).CommonPrefixLength(edited.AsSpan(newStart)) : 0;
            return new Run(oldStart + length, newStart + length, length, previous);
        }
    }

    private static IEnumerable<(int Old, int New)> PairsOf(Run last)
    {
        for (var run = last; run is not null; run = run.Previous)
        {
            for (var back = 1; back <= run.Length; back++) yield return (run.OldEnd - back, run.NewEnd - back);
        }
    }

    /// <summary>Elements that are equal in both lists, and the path that leads to them.</summary>
    private sealed record Run(int OldEnd, int NewEnd, int Length, Run? Previous);
}
