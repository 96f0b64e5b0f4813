using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>A key in an export with its value, or with a part of it.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value, or some of its fields and elements.</param>
/// <param name="ExpiresAt">Without an end: <see cref="DateTimeOffset.MaxValue"/> if the bucket type has a time to live, else null.</param>
public sealed record ExportedValue(Key Key, DataValue Value, DateTimeOffset? ExpiresAt)
{
    /// <summary>The leaf of the hash tree that changes with the value.</summary>
    public int Leaf { get; private init; }

    /// <summary>The visible items of the key, for a feature that stores more than the value.</summary>
    public (ItemTree Tree, ReplicaTable Table) Items { get; private init; }

    /// <summary>Reads a chunk, for readers that have no replica. Empty if it is malformed.</summary>
    public static IEnumerable<ExportedValue> AllIn(Record chunk)
    {
        var table = new ReplicaTable();
        if (TransferChunk.Read(new WireCursor(chunk.Bytes), table, Slicer.Unlimited).GetResult() is not { } read) yield break;
        foreach (var (key, tree) in read.Entries)
        {
            if (Of(key, tree, table) is { } value) yield return value;
        }
    }

    /// <summary>Null if the items have no value.</summary>
    internal static ExportedValue? Of(Key key, ItemTree tree, ReplicaTable table)
    {
        if (ValueReader.Read(tree, table, now: 0) is not { } value) return null;

        var never = ItemPath.IsTimed(tree.RootByte) ? DateTimeOffset.MaxValue : (DateTimeOffset?)null;
        var end = ValueReader.TimeOfEnd(tree, table, now: 0) ?? never;
        return new ExportedValue(Aliases.NameOf(key, tree), value, end) { Leaf = MerkleTree.LeafOf(key.Hash), Items = (tree, table) };
    }
}
