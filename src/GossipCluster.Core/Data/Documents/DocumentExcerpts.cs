using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Reads a document with only some of its top members. Other members can appear too, without their edits.</summary>
internal sealed class DocumentExcerpts(IEnumerable<IndexedMember> members) : ExcerptReader
{
    private readonly byte[][] _fields =
        [.. new SortedSet<byte[]>(members.Select(member => IndexedItems.FieldOf(member.Names[0])), IndexPosition.Ascending)];

    public override async Sliced<Excerpt> Read(ItemTree tree, ReplicaTable table, long now, Slicer slicer)
    {
        var found = new Found();
        var notes = KeyNotes.Of(tree, table, now);
        foreach (var place in PlacesIn(tree, found)) await new Walk(tree, table, notes, place, found).Run(slicer, place);

        var json = found.Document.HasValue ? await found.Document.ToJson(slicer) : default;
        return new Excerpt(json, found.ValidUntil, found.HasIncrements);
    }

    /// <summary>The versions of the document come first. They show whether there is a text that can have edits.</summary>
    private IEnumerable<byte[]> PlacesIn(ItemTree tree, Found found)
    {
        byte[] root = [tree.RootByte];
        yield return DocumentPath.VersionsAt(root);

        foreach (var field in _fields) yield return [.. root, .. field];
        if (found.Document.AsText.Base is not { IsWholeObject: true }) yield break;

        foreach (var part in DocumentPath.EditedParts(tree, root))
        {
            foreach (var field in _fields) yield return [.. part, .. field];
        }
    }

    private sealed class Found
    {
        public DocumentBuilder Document { get; } = new();

        public long ValidUntil { get; set; } = Lifespan.Never;

        public bool HasIncrements { get; set; }
    }

    private sealed class Walk(ItemTree tree, ReplicaTable table, KeyNotes? notes, byte[] place, Found found) : KeyWalk(tree, table, notes)
    {
        protected override bool EndsAt(ReadOnlySpan<byte> path) => !path.StartsWith(place) || !ItemPath.IsOfValue(path);

        protected override void Take(in ItemView item)
        {
            found.HasIncrements |= item.Path[DocumentPath.PlaceOf(item.Path).Length] == ItemPath.Field;
            if (item.Payload.IsEmpty || Notes?.Has(item) == true) return;

            found.Document.Take(item.Path[1..], item, Table, Notes);
            found.ValidUntil = Math.Min(found.ValidUntil, Notes?.NextEndOf(item) ?? Lifespan.Never);
        }

        protected override bool TryTake(IdRun run)
        {
            found.ValidUntil = Math.Min(found.ValidUntil, run.CountsUntil);
            return found.Document.TryTake(run.First.Path[1..], run);
        }
    }
}
