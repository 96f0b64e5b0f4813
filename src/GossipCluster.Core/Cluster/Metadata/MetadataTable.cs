using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>All metadata of a cluster that one node knows: the greatest entry of each name. Immutable.</summary>
/// <remarks>
/// Merging takes the greater of two entries in a total order, name by name. Tables can therefore be merged in any order, any number of times and over
/// any route (links, DistributedData, disk), with the same result. The digest is the sum of the entries' hashes modulo 2^64. It does not depend on
/// the order, and a change costs one subtraction and one addition. Equal tables have equal digests. Different tables have equal digests with a
/// probability of 2^-64, and only until one of them changes again.
/// </remarks>
public sealed class MetadataTable : IEquatable<MetadataTable>
{
    /// <summary>The most entries that commands can create. Entries from other nodes are merged even beyond this limit, because all nodes must converge.</summary>
    public const int EntriesMax = 16_384;

    private readonly ImmutableSortedDictionary<string, MetadataEntry> _entries;

    private MetadataTable(ImmutableSortedDictionary<string, MetadataEntry> entries, ulong digest) => (_entries, Digest) = (entries, digest);

    /// <summary>The empty table.</summary>
    public static MetadataTable Empty { get; } = new(ImmutableSortedDictionary.Create<string, MetadataEntry>(StringComparer.Ordinal), 0);

    /// <summary>The digest: equal for equal tables, 0 for the empty table.</summary>
    public ulong Digest { get; }

    /// <summary>The number of entries.</summary>
    public int Count => _entries.Count;

    /// <summary>Where this cluster comes from. It is read once, because each message between nodes needs it.</summary>
    public Lineage Lineage => field ??= Lineage.Of(this);

    /// <summary>All entries, sorted by name.</summary>
    public IEnumerable<MetadataEntry> Entries => _entries.Values;

    /// <summary>The entry with the given name; null if there is none.</summary>
    public MetadataEntry? Find(string name) => _entries.GetValueOrDefault(name);

    /// <summary>The entries whose names start with <paramref name="prefix"/>, sorted by name.</summary>
    public IEnumerable<MetadataEntry> Under(string prefix)
    {
        foreach (var (name, entry) in _entries)
        {
            if (name.StartsWith(prefix, StringComparison.Ordinal)) yield return entry;
        }
    }

    /// <summary>Returns the table with this entry if it replaces the known entry of its name; otherwise returns the same table.</summary>
    /// <remarks>Node facts are accepted only from the node that they are about.</remarks>
    public MetadataTable Merge(MetadataEntry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        var known = Find(entry.Name);
        if (!entry.Beats(known) || !IsOwnWord(entry)) return this;
        return new MetadataTable(_entries.SetItem(entry.Name, entry), unchecked(Digest - (known?.Hash ?? 0) + entry.Hash));
    }

    /// <summary>Merges two tables.</summary>
    public MetadataTable Merge(MetadataTable other)
    {
        ArgumentNullException.ThrowIfNull(other);
        if (ReferenceEquals(this, other) || other.Count == 0) return this;
        return other.Entries.Aggregate(this, (table, entry) => table.Merge(entry));
    }

    /// <summary>Creates the entry that replaces the known entry of a name. Does not add it to the table.</summary>
    public MetadataEntry Next(string name, NodeName author, ReadOnlyMemory<byte> value) =>
        MetadataEntry.Of(name, Math.Min(MetadataEntry.EpochMax, (Find(name)?.Epoch ?? 0) + 1), author, value);

    /// <inheritdoc/>
    public bool Equals(MetadataTable? other) =>
        other is not null && Digest == other.Digest && Count == other.Count && Entries.SequenceEqual(other.Entries);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as MetadataTable);

    /// <inheritdoc/>
    public override int GetHashCode() => Digest.GetHashCode();

    /// <inheritdoc/>
    public override string ToString() => $"{Count} metadata entries, digest {Digest:x16}";

    private static bool IsOwnWord(MetadataEntry entry) =>
        !entry.Name.StartsWith(MetadataName.NodePrefix, StringComparison.Ordinal)
        || (MetadataName.TryNodeOf(entry.Name, MetadataName.NodePrefix, out var owner) && owner == entry.Author);
}
