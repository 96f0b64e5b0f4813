using System.Collections.Immutable;

namespace GossipCluster.Commands.Doctor;

/// <summary>Formats lists of nodes in findings.</summary>
internal static class Phrases
{
    /// <summary>The most things that a sentence lists.</summary>
    public const int ListedMax = 12;

    /// <summary>What a node needs to start without its data. In PostgreSQL, it would find its old rows by its name.</summary>
    public const string EmptyStorage = "an empty data directory (with PostgreSQL, also an empty database)";

    /// <summary>The distinct names in order.</summary>
    public static ImmutableArray<string> Names(IEnumerable<string> names) => [.. names.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>Names as a part of a sentence: <c>a, b and c</c>. A long list ends with the number of the others.</summary>
    public static string List(IEnumerable<string> names)
    {
        var all = Names(names);
        var each = all.Length > ListedMax ? [.. all[..(ListedMax - 1)], $"{all.Length - ListedMax + 1} more"] : all;
        return each.Length > 1 ? $"{string.Join(", ", each[..^1])} and {each[^1]}" : string.Concat(each);
    }

    /// <summary>The nodes that report something other than the majority; all nodes if there is no majority.</summary>
    public static IEnumerable<string> Odd(IReadOnlyCollection<(string Node, string Says)> replies)
    {
        var groups = replies.GroupBy(one => one.Says, one => one.Node, StringComparer.Ordinal).OrderByDescending(group => group.Count()).ToArray();
        return groups.Skip(groups.Length > 1 && groups[0].Count() > groups[1].Count() ? 1 : 0).SelectMany(group => group);
    }

    /// <summary>The different values with their nodes: <c>a on n1 and n2; b on n3</c>. Null if all values are equal.</summary>
    public static string? Difference(IEnumerable<(string Node, string Says)> replies)
    {
        var groups = replies.GroupBy(one => one.Says, one => one.Node, StringComparer.Ordinal).OrderByDescending(group => group.Count()).ThenBy(group => group.Key, StringComparer.Ordinal).ToArray();
        return groups.Length < 2 ? null : string.Join("; ", groups.Select(group => $"{group.Key} on {List(group)}"));
    }
}
