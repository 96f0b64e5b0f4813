namespace GossipCluster.Core.Data.Items;

/// <summary>A snapshot of the keys in one table. They are copied only when the table is about to change (copy on write).</summary>
internal sealed class FrozenKeys(IReadOnlyCollection<KeyValuePair<Key, ItemTree>> entries)
{
    private IReadOnlyCollection<KeyValuePair<Key, ItemTree>> _entries = entries;

    public int Count => _entries.Count;

    /// <summary>Returns a copy of the entries, in no particular order.</summary>
    public KeyValuePair<Key, ItemTree>[] ToArray() => [.. _entries];

    /// <summary>Stops sharing the table.</summary>
    public void Detach() => _entries = ToArray();
}
