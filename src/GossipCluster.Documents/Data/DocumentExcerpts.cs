using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Data;

/// <summary>Reads a document with only some of its members. Other members can appear too, without their edits.</summary>
internal sealed class DocumentExcerpts(IEnumerable<IndexedMember> members) : ExcerptReader
{
    private const int DepthMax = 16;

    private readonly Wanted[] _top = Wanted.At(depth: 0, members);

    private ExcerptItems Items => field ??= new ExcerptItems(Array.ConvertAll(_top, member => member.Field));

    public override bool AreSame(ItemTree one, ItemTree other) => Items.AreSame(one, other);

    public override Sliced<Excerpt> Read(ItemTree tree, ReplicaTable table, long now, Slicer slicer) =>
        Items.TryRead(tree, table) is { } small
            ? new Excerpt(small.Json, Lifespan.Never, HasIncrements: false)
            : ReadPlaces(tree, table, now, slicer);

    private async Sliced<Excerpt> ReadPlaces(ItemTree tree, ReplicaTable table, long now, Slicer slicer)
    {
        var found = new Found();
        var notes = KeyNotes.Of(tree, table, now);
        foreach (var place in PlacesIn(tree)) await new Walk(tree, table, notes, place, found).Run(slicer, place);

        var json = found.Document.HasValue ? await found.Document.ToJson(slicer) : default;
        return new Excerpt(json, found.ValidUntil, found.HasIncrements);
    }

    /// <summary>Even a whole object that does not show can have edits of the elements that do.</summary>
    private IEnumerable<byte[]> PlacesIn(ItemTree tree)
    {
        byte[] root = [tree.RootByte];
        var marks = RemovedElements.PartOfMarks.Below(root);
        yield return DocumentPath.VersionsAt(root);

        foreach (var place in PlacesBelow(tree, root, _top)) yield return place;
        foreach (var part in DocumentPath.EditedParts(tree, root).Concat(DocumentPath.EditedParts(tree, marks)))
        {
            foreach (var member in _top) yield return [.. part, .. member.Field];
        }
    }

    private static IEnumerable<byte[]> PlacesBelow(ItemTree tree, byte[] parent, Wanted[] wanted)
    {
        foreach (var (field, inner) in wanted)
        {
            byte[] place = [.. parent, .. field];
            if (inner is null || !IsOnlyObject(tree, place))
            {
                yield return place;
                continue;
            }

            yield return DocumentPath.VersionsAt(place);
            foreach (var below in PlacesBelow(tree, place, inner)) yield return below;
        }
    }

    /// <summary>True if the member can be nothing but an object whose members have their own items.</summary>
    private static bool IsOnlyObject(ItemTree tree, byte[] place)
    {
        if (DocumentPath.EditedParts(tree, place).Any()) return false;

        foreach (ref readonly var item in tree.Below(place))
        {
            var node = item.Path[place.Length];
            if (node > ItemPath.Value) return DocumentPath.EndOfMember(item.Path, place.Length) > 0;
            if (node == ItemPath.Value && !new DocumentItem(item.Payload).IsMarker) return false;
        }

        return true;
    }

    /// <summary>A member, and those of its own members that are wanted; null for all.</summary>
    private sealed record Wanted(byte[] Field, Wanted[]? Inner)
    {
        public static Wanted[] At(int depth, IEnumerable<IndexedMember> members) =>
        [
            .. from alike in members.GroupBy(member => (ReadOnlyMemory<byte>)member.Names[depth], ElementList.ByContent)
               let isWhole = alike.Any(member => member.Names.ElementAtOrDefault(depth + 1) is null or [(byte)'*'])
               select new Wanted(IndexedItems.FieldOf(alike.Key.ToArray()), isWhole || depth == DepthMax ? null : At(depth + 1, alike)),
        ];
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
