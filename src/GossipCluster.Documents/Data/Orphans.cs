using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>Finds the items of a document whose object or text is gone. No reader sees them.</summary>
/// <remarks>
/// An edit leaves such an <i>orphan</i> if its object is removed at the same time. But an edit that has overtaken its creation looks the
/// same. So the first primary sweeps orphans in a round of settling, once it has everything that all nodes had when the orphans arrived.
/// They therefore stay while a node is unreachable.
/// <para>
/// Faulty memory can also take a marker, and a sweep would then delete the object on all nodes. So the primary first compares its items
/// with their leaf of the hash tree, and does not sweep during an audit.
/// </para>
/// </remarks>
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

    /// <summary>A document exists only with a version, which comes before its members.</summary>
    public bool CanMakeKeyExist(ReadOnlySpan<byte> path) => path[1] <= ItemPath.Value;

    /// <summary>True if the edits that have led to this document may have left an orphan.</summary>
    /// <remarks>Every edit of a text counts, so that no commit has to parse that text. The sweep does it once for many edits.</remarks>
    public bool AreLeftBy(ReadOnlySpan<ItemEdit> edits, ItemTree tree)
    {
        ReadOnlySpan<byte> known = [];
        foreach (ref readonly var edit in edits)
        {
            if (edit.IsAdd ? LacksParent(tree, edit.Path.Span, ref known) : WasLastMarker(edit, tree) || HeldEdits(edit, tree)) return true;
        }

        return false;
    }

    /// <summary>True if an item in a slice of this document edits a text, or has no marker directly above it.</summary>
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
    /// <remarks>An edit of a text waits only for itself. A busy array may have a new orphan in every round.</remarks>
    public async Sliced<Leftovers> Find(ItemTree tree, ReplicaTable table, SettledItems settled, Slicer slicer)
    {
        var rules = DocumentRules.In(settled.Features);
        var parents = new Parents(tree, rules);
        var parts = new HeldParts(tree);
        var shared = new SharedEdits(tree, settled);
        List<(int Slot, long Counter)> dots = [];
        var lacksMarker = false;
        var lacksText = false;
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                var hasObject = parents.Keep(item.PathMemory);
                if (hasObject && parts.Keep(item.PathMemory)) continue;

                var sharing = rules.KeepsSharedEdits ? shared.Of(item.PathMemory) : SharedEdits.Sharing.None;
                lacksText |= sharing == SharedEdits.Sharing.Possible;
                if (sharing != SharedEdits.Sharing.None) continue;

                if (rules.MaySweep(settled.CompleteSince.Contains(table[item.Slot], item.Counter))) dots.Add((item.Slot, item.Counter));
                else if (hasObject) lacksText = true;
                else lacksMarker = true;
            }

            await slicer.Visit(slice.ByteCount);
        }

        return new Leftovers(lacksMarker ? [] : dots, lacksMarker || lacksText);
    }

    private static bool LacksParent(ItemTree tree, ReadOnlySpan<byte> path, ref ReadOnlySpan<byte> known)
    {
        if (!DocumentPath.HolderOf(path).IsEmpty) return true;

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

    private static bool HeldEdits(in ItemEdit dropped, ItemTree tree)
    {
        var path = dropped.Path.Span;
        if (!DocumentPath.IsVersion(path) && !DocumentPath.IsAppend(path)) return false;

        var text = new DocumentItem(dropped.Content).Text;
        var hasParts = JsonText.IsArray(text) || JsonText.IsObject(text);
        if (!hasParts) return false;

        byte[] place = [.. DocumentPath.PlaceOf(path)];
        return RivalPlaces.Of(tree, place).Prepend(place).Any(holder => DocumentPath.EditedParts(tree, holder).Any());
    }

    /// <summary>Remembers its last answer, because the members of an object follow each other.</summary>
    private sealed class Parents(ItemTree tree, DocumentRules rules)
    {
        private ReadOnlyMemory<byte> _lastParent;
        private bool _isLastKept = true;

        public bool Keep(ReadOnlyMemory<byte> path)
        {
            var outsideTexts = path.Span;
            while (DocumentPath.HolderOf(outsideTexts) is { IsEmpty: false } holder) outsideTexts = holder;

            var parent = DocumentPath.ParentOf(outsideTexts);
            if (parent.SequenceEqual(_lastParent.Span)) return _isLastKept;

            _lastParent = path[..parent.Length];
            _isLastKept = true;
            for (; _isLastKept && !parent.IsEmpty; parent = DocumentPath.ParentOf(parent)) _isLastKept = rules.KeepsMembers(tree, parent);
            return _isLastKept;
        }
    }
}
