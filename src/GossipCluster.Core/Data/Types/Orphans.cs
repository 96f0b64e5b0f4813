using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>Finds the items of a document that are below a place without a marker. No reader sees them (docs/design.md#0078).</summary>
internal sealed class Orphans(ItemTree tree, ReplicaTable table, DotSet complete, DocumentRules rules)
{
    private ReadOnlyMemory<byte> _lastParent;
    private bool _isLastKept = true;

    public List<(int Slot, long Counter)> Dots { get; } = [];

    /// <summary>True if a marker may still arrive. Then no orphan is swept, so that none leaves its object incomplete.</summary>
    public bool MustWait { get; private set; }

    public static bool HasMarker(ItemTree tree, ReadOnlySpan<byte> place)
    {
        foreach (ref readonly var version in tree.At(DocumentPath.VersionsAt(place)))
        {
            if (new DocumentItem(version.Payload).IsMarker) return true;
        }

        return false;
    }

    /// <summary>True if the edits that have led to this document add an orphan, or remove the last marker above an item.</summary>
    public static bool AreLeftBy(ReadOnlySpan<ItemEdit> edits, ItemTree tree)
    {
        ReadOnlySpan<byte> known = [];
        foreach (ref readonly var edit in edits)
        {
            if (edit.IsAdd ? LacksParent(tree, edit.Path.Span, ref known) : WasLastMarker(edit, tree)) return true;
        }

        return false;
    }

    /// <summary>True if an item in a slice of this document has no marker directly above it.</summary>
    public static bool AreIn(ItemTree slice, ItemTree tree)
    {
        ReadOnlySpan<byte> known = [];
        foreach (ref readonly var item in slice)
        {
            if (LacksParent(tree, item.Path, ref known)) return true;
        }

        return false;
    }

    public async Sliced Find(Slicer slicer)
    {
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (IsKept(item.PathMemory)) continue;
                Dots.Add((item.Slot, item.Counter));
                MustWait |= !rules.MaySweep(complete.Contains(table[item.Slot], item.Counter));
            }

            await slicer.Visit(slice.ByteCount);
        }
    }

    private static bool LacksParent(ItemTree tree, ReadOnlySpan<byte> path, ref ReadOnlySpan<byte> known)
    {
        var parent = DocumentPath.ParentOf(path);
        if (parent.IsEmpty || parent.SequenceEqual(known)) return false;

        known = parent;
        return !HasMarker(tree, parent);
    }

    private static bool WasLastMarker(in ItemEdit dropped, ItemTree tree)
    {
        var path = dropped.Path.Span;
        if (!DocumentPath.IsVersion(path) || !new DocumentItem(dropped.Content).IsMarker) return false;
        return !HasMarker(tree, path[..^1]) && tree.Below(DocumentPath.MembersOf(path[..^1])).MoveNext();
    }

    private bool IsKept(ReadOnlyMemory<byte> path)
    {
        var parent = DocumentPath.ParentOf(path.Span);
        if (parent.SequenceEqual(_lastParent.Span)) return _isLastKept;

        _lastParent = path[..parent.Length];
        _isLastKept = true;
        for (; _isLastKept && !parent.IsEmpty; parent = DocumentPath.ParentOf(parent)) _isLastKept = rules.KeepsMembers(tree, parent);
        return _isLastKept;
    }
}
