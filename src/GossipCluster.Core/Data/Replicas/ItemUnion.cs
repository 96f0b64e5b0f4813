using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The items that are in any of several states of a key. If two different items have the same dot, the greater one stays.</summary>
internal sealed class ItemUnion(Slicer slicer)
{
    private readonly KeyEditor _items = new KeyEditor().Start(ItemTree.Empty, slicer);
    private readonly DotBitmap _dots = new();

    // Items that differ from the first item with their dot; of several, the greatest. Only damage causes this.
    private readonly Dictionary<(int Slot, long Counter), ItemEdit> _rivals = [];

    /// <summary>Adds those items of a state whose slot and counter <paramref name="isValid"/> accepts.</summary>
    public async Sliced Add(ItemTree state, Func<int, long, bool> isValid)
    {
        var before = _items.Apply();
        foreach (var slice in state.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (!isValid(item.Slot, item.Counter)) continue;
                if (_dots.Add(item.Slot, item.Counter)) _items.Add(ItemEdit.Add(item));
                else if (!Has(before, item) && (!_rivals.TryGetValue((item.Slot, item.Counter), out var rival) || IsLess(rival, ItemEdit.Add(item)))) _rivals[(item.Slot, item.Counter)] = ItemEdit.Add(item);
            }

            await _items.Visit(4 * slice.ByteCount);
        }
    }

    public async Sliced<ItemTree> ToTree()
    {
        foreach (var slice in _items.Apply().Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (!_rivals.TryGetValue((item.Slot, item.Counter), out var rival) || !IsLess(ItemEdit.Add(item), rival)) continue;

                // If both have the same path, the editor removes the old item first.
                _items.Add(ItemEdit.Drop(item));
                _items.Add(rival);
            }

            await _items.Visit(slice.ByteCount);
        }

        return _items.Apply();
    }

    private static bool Has(ItemTree tree, in ItemView item)
    {
        foreach (ref readonly var other in tree.At(item.Path))
        {
            if (other.Slot == item.Slot && other.Counter == item.Counter) return other.StoredPayload.Span.SequenceEqual(item.StoredPayload.Span);
        }

        return false;
    }

    private static bool IsLess(in ItemEdit left, in ItemEdit right) =>
        (left.Path.Span.SequenceCompareTo(right.Path.Span) is not 0 and var paths ? paths : left.Payload.Span.SequenceCompareTo(right.Payload.Span)) < 0;
}
