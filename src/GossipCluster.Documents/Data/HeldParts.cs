using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>Says which elements and whole objects are in the texts of a document, whether these count or not.</summary>
internal sealed class HeldParts(ItemTree tree)
{
    private readonly Dictionary<ReadOnlyMemory<byte>, HashSet<ulong>> _idsByPlace = new(ElementList.ByContent);

    /// <summary>False if the item edits a part that no text has, at any level of its path.</summary>
    public bool Keep(ReadOnlyMemory<byte> path)
    {
        for (var start = 1; DocumentPath.EndOfMember(path.Span, start) is > 0 and var end; start = end)
        {
            if (TextPart.At(path.Span, start) is not { IsHeld: true } part) continue;

            var place = path[..start];
            if (!_idsByPlace.ContainsKey(place)) _idsByPlace[place] = IdsAt(place.Span);
            if (!_idsByPlace[place].Contains(part.Id)) return false;
        }

        return true;
    }

    private static IEnumerable<ulong> IdsIn(MemberNode array) =>
        new ArrayElements(new EditedText(array)).Visible.Select(element => element.Part.Id);

    private HashSet<ulong> IdsAt(ReadOnlySpan<byte> place)
    {
        List<ItemEdit> appends = [];
        foreach (ref readonly var item in tree.Below(DocumentPath.AppendsAt(place))) appends.Add(ItemEdit.Add(item));

        HashSet<ulong> ids = [.. IdsIn(new MemberNode { Appends = appends })];
        foreach (ref readonly var item in tree.At(DocumentPath.VersionsAt(place)))
        {
            var version = MemberVersion.Of(item);
            if (version.IsWholeObject) ids.Add(TextPart.OfObject(version).Id);
            if (version.IsArray) ids.UnionWith(IdsIn(new MemberNode { Winner = version }));
        }

        return ids;
    }
}
