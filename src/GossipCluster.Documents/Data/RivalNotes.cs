using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>
/// Finds the notes which say that another attempt of a write was superseded in a rival object (see <see cref="RepeatedElements"/>).
/// </summary>
internal sealed class RivalNotes(ItemTree tree, byte root, KeyNotes notes)
{
    private readonly Dictionary<ReadOnlyMemory<byte>, List<byte[]>> _pathsByPlace = new(ElementList.ByContent);

    /// <summary>True if the append was superseded with its array, or with its last element.</summary>
    public bool NameAppend(in ItemView append)
    {
        var id = new DocumentItem(append.Payload).Id;
        if (id.IsEmpty) return false;
        if (Name(append, id)) return true;

        var ofWrite = DocumentNotes.SupersededPath([root], id);
        if (!tree.Below(ofWrite).MoveNext()) return false;

        foreach (var rival in RivalPlaces.Of(tree, DocumentPath.PlaceOf(append.Path), prefix: ofWrite))
        {
            if (tree.AnyAt(DocumentNotes.SupersededPath(DocumentPath.AppendsAt(rival), id))) return true;
        }

        return false;
    }

    /// <summary>True if an append or increment with this id was superseded with its member, or with a member above.</summary>
    public bool Name(in ItemView item, ReadOnlySpan<byte> id)
    {
        if (!notes.HasRemoves) return false;

        foreach (var path in PathsFor(item.PathMemory[..DocumentPath.PlaceOf(item.Path).Length]))
        {
            if (notes.HasId(path, id)) return true;
        }

        return false;
    }

    /// <summary>A path at each rival of this place and of the places above it, as far as there are notes about them.</summary>
    private List<byte[]> PathsFor(ReadOnlyMemory<byte> place)
    {
        if (_pathsByPlace.TryGetValue(place, out var paths)) return paths;

        var noted = RivalPlaces.Along(tree, place.ToArray(), prefix: [root, ItemPath.Removed]).SelectMany(level => level);
        paths = [.. noted.Where(rival => !place.Span.StartsWith(rival)).Select(rival => DocumentPath.VersionsAt(rival))];
        _pathsByPlace[place] = paths;
        return paths;
    }
}
