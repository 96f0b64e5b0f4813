using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>The metadata table and the changes that are on their way to the disk.</summary>
/// <remarks>
/// New changes are decided on <see cref="Staged"/>, so that each sees the ones before it. Everything that leaves the node comes from <see cref="Durable"/>.
/// At most one write per name is under way; a newer entry of the same name is written after it.
/// </remarks>
internal sealed class StagedTable(MetadataTable recovered)
{
    private readonly Dictionary<string, MetadataEntry> _writing = new(StringComparer.Ordinal);

    /// <summary>What is on this node's disk, and the entries of <see cref="UseUnwritten"/>.</summary>
    public MetadataTable Durable { get; private set; } = recovered;

    /// <summary>What will be on disk when all writes are done.</summary>
    public MetadataTable Staged { get; private set; } = recovered;

    /// <summary>Entries that storage has not confirmed yet.</summary>
    public IReadOnlyCollection<MetadataEntry> Writing => _writing.Values;

    /// <summary>True if storage has not confirmed the last entry of this name yet.</summary>
    public bool IsWriting(string name) => _writing.ContainsKey(MetadataName.FactOf(name));

    /// <summary>True if a write of this fact is under way.</summary>
    public bool Awaits(string fact) => _writing.ContainsKey(fact);

    /// <summary>Adds an entry. True if the caller must write it to disk now.</summary>
    public bool Stage(MetadataEntry entry)
    {
        var staged = Staged.Merge(entry);
        if (ReferenceEquals(staged, Staged)) return false;
        Staged = staged;
        return _writing.TryAdd(MetadataName.FactOf(entry.Name), entry);
    }

    /// <summary>The staged entries that <see cref="Durable"/> lacks.</summary>
    public IReadOnlyList<MetadataEntry> Waiting() =>
        [.. Writing.Select(entry => Staged.Find(entry.Name)!).Where(entry => entry.Beats(Durable.Find(entry.Name)))];

    /// <summary>Counts an entry as durable before it is on disk. It stays among those that are being written.</summary>
    public void UseUnwritten(MetadataEntry entry)
    {
        Staged = Staged.Merge(entry);
        Durable = Durable.Merge(entry);
        _writing.TryAdd(MetadataName.FactOf(entry.Name), entry);
    }

    /// <summary>Storage has written a fact.</summary>
    /// <param name="fact">Its name.</param>
    /// <param name="next">A newer entry of the same name, to write now; null if there is none.</param>
    /// <returns>The entry that is durable now; null if no write of this fact was under way.</returns>
    public MetadataEntry? Confirm(string fact, out MetadataEntry? next)
    {
        next = null;
        if (!_writing.Remove(fact, out var entry)) return null;
        Durable = Durable.Merge(entry);
        if (Staged.Find(entry.Name) is { } newer && newer.Beats(entry)) _writing[fact] = next = newer;
        return entry;
    }
}
