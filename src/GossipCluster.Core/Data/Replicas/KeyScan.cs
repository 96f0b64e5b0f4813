using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Computes the digest and the value of a large key in slices.</summary>
internal sealed class KeyScan(Key key, ItemTree tree, ReplicaTable table, long now)
{
    // Read now, because a later id compaction would rename their dots.
    private readonly KeyNotes? _notes = KeyNotes.Of(tree, table, now);

    /// <summary>The time that decides what has expired.</summary>
    public long Now => now;

    public UInt128 Digest { get; private set; }

    public DataValue? Value { get; private set; }

    public IEnumerable<Pause> Run(Slicer slicer, bool withValue)
    {
        if (tree.IsEmpty) yield break;
        var root = tree.RootByte;
        ValueBuilder? value = null;
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            Digest = unchecked(Digest + StateHash.Of(key, slice, table));
            foreach (ref readonly var item in withValue ? slice : default)
            {
                if (item.Path[0] == root && ItemPath.IsOfValue(item.Path)) ValueReader.Take(item, table, _notes, ref value);
            }

            if (slicer.IsFullAfter(slice.ByteCount)) yield return default;
        }

        Value = ValueReader.ValueOf(value);
    }
}
