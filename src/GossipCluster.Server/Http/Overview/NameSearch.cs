using System.Globalization;

namespace GossipCluster.Node.Http.Overview;

/// <summary>One page of a search.</summary>
/// <param name="Names">The names that were found, in order.</param>
/// <param name="Next">Where the search continues; null at its end.</param>
/// <param name="Searched">How many partitions this page and the earlier ones have finished.</param>
/// <param name="Partitions">The number of all partitions.</param>
/// <param name="Incomplete">True if a partition of this page had no reachable primary, so that names may be missing.</param>
internal sealed record SearchPage(IReadOnlyList<string> Names, string? Next, int Searched, int Partitions, bool Incomplete);

/// <summary>A place in a search: a partition, and the last of its names that was already returned.</summary>
internal readonly record struct SearchPosition(int Partition, string? Name = null)
{
    /// <summary>Reads the result of <see cref="ToString"/>; null for any other text.</summary>
    public static SearchPosition? Parse(string text, int partitions)
    {
        var parts = text.Split(':', 2);
        return int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var partition) && partition < partitions
            ? new SearchPosition(partition, parts.ElementAtOrDefault(1))
            : null;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Partition}{(Name is null ? null : ":")}{Name}");
}

/// <summary>Searches names one partition after another. It stops when the page is full or its time is over, and keeps no state.</summary>
/// <param name="list">Lists the names in a partition. A null part means that no primary was reachable.</param>
/// <param name="partitions">The number of partitions.</param>
/// <param name="clock">Measures the time of a page.</param>
internal sealed class NameSearch(Func<int, IAsyncEnumerable<IReadOnlyList<string>?>> list, int partitions, TimeProvider clock)
{
    /// <summary>After this time, a page starts no further partition.</summary>
    public static readonly TimeSpan PageTime = TimeSpan.FromMilliseconds(500);

    public async Task<SearchPage> PageAsync(SearchPosition position, Func<string, bool> matches, int limit)
    {
        var (names, isIncomplete, startedAt) = (new SortedSet<string>(StringComparer.Ordinal), false, clock.GetTimestamp());
        do
        {
            // One name more than fits shows whether the partition is finished. A bucket can be in many partitions.
            var (first, room) = (new SortedSet<string>(StringComparer.Ordinal), limit - names.Count);
            await foreach (var part in list(position.Partition))
            {
                isIncomplete |= part is null;
                foreach (var name in part ?? [])
                {
                    if (string.CompareOrdinal(name, position.Name) <= 0 || names.Contains(name) || !matches(name)) continue;
                    if (first.Add(name) && first.Count > room + 1) first.Remove(first.Max!);
                }
            }

            names.UnionWith(first.Take(room));
            position = first.Count > room ? position with { Name = first.ElementAt(room - 1) } : new(position.Partition + 1);
        }
        while (position.Partition < partitions && names.Count < limit && clock.GetElapsedTime(startedAt) < PageTime);

        var next = position.Partition < partitions ? position.ToString() : null;
        return new SearchPage([.. names], next, position.Partition, partitions, isIncomplete);
    }
}
