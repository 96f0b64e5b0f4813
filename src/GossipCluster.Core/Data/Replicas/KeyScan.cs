using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Computes the digest and the value of a large key in slices.</summary>
internal sealed class KeyScan(Key key, ItemTree tree, ReplicaTable table, long now)
{
    // Read now, because a later id compaction would rename their dots.
    private readonly KeyNotes? _notes = KeyNotes.Of(tree, table, now);

    // When the first item of the value expires; 0 if the value is not read.
    private long _validUntil;

    public UInt128 Digest { get; private set; }

    public DataValue? Value { get; private set; }

    /// <summary>The items that count now. Notes about removes can use names of dots that only replicas know, so they apply here.</summary>
    /// <remarks>Notes about chains stay, because a share counts only what they have not reset.</remarks>
    public static async Sliced<ItemTree> VisibleOf(ItemTree tree, ReplicaTable names, long now, Slicer slicer)
    {
        if (KeyNotes.Of(tree, names, now) is not { } notes) return tree;
        KeyEditor? visible = null;

        // A value can outlive the record of its key. A reader without a clock would take that record for the end of the value.
        var dropsEnded = ValueReader.Exists(tree, notes);
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (ResetNote.Is(item.Path, item.Payload) && ResetNote.ChainOf(item.Payload) is not null) continue;
                var isHidden = ItemPath.IsOfValue(item.Path) ? notes.Has(item) : dropsEnded && notes.HasExpired(item);
                if (isHidden || ItemPath.IsAboutRemoves(item.Path))
                    (visible ??= new KeyEditor().Start(tree, slicer)).Add(ItemEdit.Drop(item));
            }

            await (visible?.Visit(slice.ByteCount) ?? slicer.Visit(slice.ByteCount));
        }

        return visible?.Apply() ?? tree;
    }

    /// <summary>True if <see cref="Value"/> is also the value at another time, because no item of it has expired since.</summary>
    public bool IsValidAt(long time) => time < _validUntil;

    public async Sliced Run(Slicer slicer, bool withValue)
    {
        Digest = await StateHash.Cached(key, tree, table, slicer);
        if (!withValue) return;
        _validUntil = Lifespan.Never;
        if (tree.IsEmpty) return;

        var walk = new ValueWalk(tree, table, _notes);
        await walk.Run(slicer);
        _validUntil = walk.ValidUntil;
        if (walk.Value is { HasValue: true } value) Value = await value.ToValue(slicer);
    }
}
