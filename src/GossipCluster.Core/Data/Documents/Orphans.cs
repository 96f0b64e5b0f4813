using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Finds the items of a document that are below a place without a marker. No reader sees them (docs/design.md#0078).</summary>
internal sealed class Orphans : ISweeper
{
    public static bool HasMarker(ItemTree tree, ReadOnlySpan<byte> place)
    {
        foreach (ref readonly var version in tree.At(DocumentPath.VersionsAt(place)))
        {
            if (new DocumentItem(version.Payload).IsMarker) return true;
        }

        return false;
    }

    /// <summary>True if the edits that have led to this document add an orphan, or remove the last marker above an item.</summary>
    public bool AreLeftBy(ReadOnlySpan<ItemEdit> edits, ItemTree tree)
    {
        ReadOnlySpan<byte> known = [];
        foreach (ref readonly var edit in edits)
        {
            if (edit.IsAdd ? LacksParent(tree, edit.Path.Span, ref known) : WasLastMarker(edit, tree)) return true;
        }

        return false;
    }

    /// <summary>True if an item in a slice of this document has no marker directly above it.</summary>
    public bool AreIn(ItemTree slice, ItemTree tree)
    {
        ReadOnlySpan<byte> known = [];
        foreach (ref readonly var item in slice)
        {
            if (LacksParent(tree, item.Path, ref known)) return true;
        }

        return false;
    }

    /// <summary>While a marker may still arrive, no orphan is swept, so that none leaves its object incomplete.</summary>
    public async Sliced<Leftovers> Find(ItemTree tree, ReplicaTable table, SettledItems settled, Slicer slicer)
    {
        var rules = DocumentRules.In(settled.Features);
        var parents = new Parents(tree, rules);
        List<(int Slot, long Counter)> dots = [];
        var mustWait = false;
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (parents.Keep(item.PathMemory)) continue;
                dots.Add((item.Slot, item.Counter));
                mustWait |= !rules.MaySweep(settled.CompleteSince.Contains(table[item.Slot], item.Counter));
            }

            await slicer.Visit(slice.ByteCount);
        }

        return new Leftovers(dots, mustWait);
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

    /// <summary>Remembers its last answer, because the members of an object follow each other.</summary>
    private sealed class Parents(ItemTree tree, DocumentRules rules)
    {
        private ReadOnlyMemory<byte> _lastParent;
        private bool _isLastKept = true;

        public bool Keep(ReadOnlyMemory<byte> path)
        {
            var parent = DocumentPath.ParentOf(path.Span);
            if (parent.SequenceEqual(_lastParent.Span)) return _isLastKept;

            _lastParent = path[..parent.Length];
            _isLastKept = true;
            for (; _isLastKept && !parent.IsEmpty; parent = DocumentPath.ParentOf(parent)) _isLastKept = rules.KeepsMembers(tree, parent);
            return _isLastKept;
        }
    }
}
