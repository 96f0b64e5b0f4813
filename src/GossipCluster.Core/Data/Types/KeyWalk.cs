using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>Visits the items of a key in order. Of many increments with ids, it visits the first ones and then one run.</summary>
/// <param name="tree">The items of the key.</param>
/// <param name="table">The replica ids of the slots.</param>
/// <param name="notes">The notes of the key.</param>
public abstract class KeyWalk(ItemTree tree, ReplicaTable table, KeyNotes? notes)
{
    /// <summary>A counter with fewer increments with ids has no run.</summary>
    internal const int SingleIdsMin = 64;

    // Finding a run takes about as long as visiting this many bytes of items.
    private const int RunBytes = 16 << 10;

    private ReadOnlyMemory<byte> _next;
    private ReadOnlyMemory<byte> _last;
    private int _idCount;
    private bool _hasEnded;

    /// <summary>The replica ids of the slots.</summary>
    protected ReplicaTable Table => table;

    /// <summary>The notes of the key; null if it has none.</summary>
    protected KeyNotes? Notes => notes;

    /// <summary>Goes through the items, from the first one or from a path.</summary>
    public async Sliced Run(Slicer slicer, ReadOnlyMemory<byte> from = default)
    {
        _next = from;
        while (!_hasEnded) await Visit(slicer, Step(Math.Max(slicer.SliceBytes, ItemTree.LeafBytesMax)));
    }

    private protected virtual Slicer.Pause Visit(Slicer slicer, long bytes) => slicer.Visit(bytes);

    /// <summary>True if neither this path nor a later one is wanted.</summary>
    protected virtual bool EndsAt(ReadOnlySpan<byte> path) => false;

    /// <summary>Gets each item that counts.</summary>
    protected abstract void Take(in ItemView item);

    /// <summary>Returns false to get the items of the run one by one.</summary>
    protected abstract bool TryTake(IdRun run);

    /// <summary>Returns how many bytes it has visited. It stops only between paths, because it continues at a path.</summary>
    private long Step(int bytesMax)
    {
        var bytes = 0L;
        foreach (ref readonly var item in tree.From(_next.Span))
        {
            if (!item.Path.SequenceEqual(_last.Span))
            {
                if (EndsAt(item.Path)) break;
                _next = item.PathMemory;
                if (bytes >= bytesMax) return bytes;
                CountId(item.PathMemory);
                if (TryTakeRun(item)) return bytes + RunBytes;
            }

            Take(item);
            bytes += item.ByteCount;
        }

        _hasEnded = true;
        return bytes;
    }

    /// <summary>Counts the paths in a row that differ only where an id would be.</summary>
    private void CountId(ReadOnlyMemory<byte> path)
    {
        var place = path.Length - WriteId.ByteCount;
        var isNextId = place > 0 && path.Span[place - 1] == ItemPath.Write && _last.Span.StartsWith(path.Span[..place]);
        _idCount = isNextId ? _idCount + 1 : 0;
        _last = path;
    }

    /// <summary>Hidden increments are usually the oldest ones, so a run is looked for again after twice as many.</summary>
    private bool TryTakeRun(in ItemView item)
    {
        if (_idCount < SingleIdsMin || !int.IsPow2(_idCount)) return false;
        if (IdRun.From(item, tree, table, notes) is not { } run || !TryTake(run)) return false;
        _next = run.End;
        return true;
    }
}
