using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Adds up the increments with ids in a range of paths of one counter.</summary>
/// <remarks>
/// A branch that lies inside the range keeps its tally. An edit replaces only the branches above one leaf, so a tally reads the leaves
/// at both ends of the range and those near recent edits: O(log n). A tally that a branch keeps never changes, so threads can share it.
/// </remarks>
internal sealed class IdTally
{
    // Items with the same id can continue in the next branch.
    private Increment _first;
    private Increment _last;

    private IdTally()
    {
    }

    public IdSum Sum { get; private set; }

    /// <summary>No item was written before <c>From</c>, and none ends before <c>Until</c>. Only for items with lifespans.</summary>
    /// <remarks><c>From</c> is 0 if an item ends before it begins.</remarks>
    public Lifespan Earliest { get; private set; } = new(Lifespan.Never, Lifespan.Never);

    /// <summary>For the parameters see <see cref="ItemTree.SumOfIds"/>.</summary>
    public static IdTally Of(ItemTree tree, ReadOnlySpan<byte> pathFrom, ReadOnlySpan<byte> pathTo, ReplicaTable table)
    {
        var tally = new IdTally();
        if (tree.Root is { } root && pathFrom.SequenceCompareTo(pathTo) < 0) tally.AddNode(root, pathFrom, pathTo, table);
        return tally;
    }

    /// <summary>A bound is empty if the whole node is known to keep it.</summary>
    private void AddNode(object node, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to, ReplicaTable table)
    {
        if (node is not ItemTree.Branch branch) AddLeaf((byte[])node, from, to, table);
        else if (from.IsEmpty && to.IsEmpty) Add(branch.Ids ??= OfWhole(branch, table), table);
        else AddChildren(branch, from, to, table);
    }

    private static IdTally OfWhole(ItemTree.Branch branch, ReplicaTable table)
    {
        var tally = new IdTally();
        tally.AddChildren(branch, from: default, to: default, table);
        return tally;
    }

    private void AddChildren(ItemTree.Branch branch, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to, ReplicaTable table)
    {
        var first = branch.FirstFor(from);
        var last = to.IsEmpty ? branch.Children.Length - 1 : branch.FirstFor(to);
        for (var i = first; i <= last; i++) AddNode(branch.Children[i], i == first ? from : default, i == last ? to : default, table);
    }

    private void AddLeaf(byte[] leaf, ReadOnlySpan<byte> from, ReadOnlySpan<byte> to, ReplicaTable table)
    {
        for (var offset = 0; offset < leaf.Length;)
        {
            ItemView.Read(leaf, ref offset, out var item);
            if (!to.IsEmpty && item.Path.SequenceCompareTo(to) >= 0) return;
            if (item.Payload.IsEmpty || (!from.IsEmpty && item.Path.SequenceCompareTo(from) < 0)) continue;

            var id = item.Path[^WriteId.ByteCount..];
            var sum = IdSum.Of(new WireReader(item.Payload).ReadSigned());
            var increment = new Increment(WriteId.NumberOf(id), item.Slot, item.Counter, sum);
            Add(increment, increment, sum, table);
            if (!item.HasLifespan) continue;

            var life = item.Lifespan;
            Include(life.Until < life.From ? life with { From = 0 } : life);
        }
    }

    private void Add(IdTally next, ReplicaTable table)
    {
        if (next.Sum.Count == 0) return;
        Add(next._first, next._last, next.Sum, table);
        Include(next.Earliest);
    }

    /// <summary>The amounts of one id differ only if a client has used it twice. Then the least dot counts.</summary>
    private void Add(in Increment first, in Increment last, in IdSum sum, ReplicaTable table)
    {
        if (Sum.Count == 0) _first = first;
        else if (_last.Id == first.Id)
        {
            var isKept = _last.DotIn(table) < first.DotIn(table);
            var counted = isKept ? _last : first;
            var repeated = isKept ? first : _last;
            if (Sum.Count == 1) _first = counted;
            _last = sum.Count == 1 ? counted : last;
            Sum += sum - repeated.Sum;
            return;
        }

        _last = last;
        Sum += sum;
    }

    private void Include(Lifespan life) =>
        Earliest = new Lifespan(Math.Min(Earliest.From, life.From), Math.Min(Earliest.Until, life.Until));

    private readonly record struct Increment(UInt128 Id, int Slot, long Counter, IdSum Sum)
    {
        public Dot DotIn(ReplicaTable table) => new(table[Slot], Counter);
    }
}
