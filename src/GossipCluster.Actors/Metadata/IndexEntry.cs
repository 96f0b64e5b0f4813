using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Actors.Metadata;

/// <summary>The metadata entry <c>index/type/name</c>: whether a bucket type has one index.</summary>
/// <remarks>
/// Of two concurrent changes of a type, only one entry <c>type/name</c> survives, with its list of indexes. These entries correct that
/// list, so that changes of different indexes all stay. The value is the byte 0 or 1, or 2 for a confirmed unique index.
/// </remarks>
internal sealed record IndexEntry(string Type, string Index, bool Exists)
{
    private const byte Confirmed = 2;

    public bool IsConfirmed { get; init; }

    public string Name => $"{MetadataName.IndexPrefix}{Uri.EscapeDataString(Type)}/{Index}";

    /// <summary>Null for any other entry.</summary>
    public static IndexEntry? Read(MetadataEntry entry)
    {
        if (!entry.Name.StartsWith(MetadataName.IndexPrefix, StringComparison.Ordinal)) return null;
        if (entry.Name.Split('/', 3) is not [_, var type, var index] || entry.Value.Span is not [<= Confirmed and var flag]) return null;
        return new IndexEntry(Uri.UnescapeDataString(type), index, flag > 0) { IsConfirmed = flag == Confirmed };
    }

    /// <summary>The indexes of a stored type after its entries. Concurrent additions can make them more than a type may have.</summary>
    public static List<string> Correct(BucketType stored, IEnumerable<IndexEntry> entries)
    {
        var names = stored.Properties.Indexes.Names.ToList();
        foreach (var (_, index, exists) in entries.Where(entry => entry.Type == stored.Name))
        {
            // The entry may be meant for a type of the same name that has lost against this one.
            var fits = new IndexList([index]).ConflictWith(stored.DataType) is null
                && (stored.IsAtomic || !IndexDefinition.IsUnique(index));
            if (!exists) names.Remove(index);
            else if (fits && !names.Contains(index)) names.Add(index);
        }

        return names;
    }

    public byte[] ToValue() => [IsConfirmed ? Confirmed : Exists ? (byte)1 : (byte)0];
}
