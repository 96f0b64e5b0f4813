using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>The figures of one name in <see cref="HeavyHitters{T}"/>.</summary>
public abstract class Weighted
{
    /// <summary>Decides whether the name is kept. Its user adds to it.</summary>
    public long Weight { get; set; }
}

/// <summary>Keeps figures for the heaviest of any number of names, in bounded memory.</summary>
/// <remarks>
/// This is the summary of Misra and Gries, with weights. A full table subtracts its median weight from all names, and drops those that
/// have nothing left. A name loses at most 2 / capacity of the total weight, so every heavier name is in the table.
/// </remarks>
public sealed class HeavyHitters<T>(int capacity)
    where T : Weighted, new()
{
    private readonly Dictionary<Key, T> _entries = new(Key.Comparer.Instance);

    /// <summary>The keys that are kept, with what was counted for them.</summary>
    public IReadOnlyDictionary<Key, T> Entries => _entries;

    /// <summary>False once a name was dropped. Figures can then be too low.</summary>
    internal bool IsExact { get; private set; } = true;

    /// <summary>Finds or adds a name: the flat form of a key, or its beginning. The next call may drop it again.</summary>
    public T EntryOf(ReadOnlySpan<byte> name)
    {
        var byBytes = _entries.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (byBytes.TryGetValue(name, out var entry)) return entry;

        if (_entries.Count == capacity) DropLighterHalf();
        entry = new T();
        byBytes[name] = entry;
        return entry;
    }

    private void DropLighterHalf()
    {
        long[] weights = [.. _entries.Values.Select(entry => entry.Weight)];
        Array.Sort(weights);
        var median = weights[capacity / 2];
        foreach (var (name, entry) in _entries)
        {
            entry.Weight -= median;
            if (entry.Weight <= 0) _entries.Remove(name);
        }

        IsExact = false;
    }
}
