using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>Finds the places that one member has in rival objects: below a marker, or below the part of a whole object.</summary>
/// <remarks>
/// A path does not show whether a part is an object or an element. If no text shows it either, both readings are tried. So the result has
/// all places that <see cref="RepeatedElements"/> would merge, and may have more.
/// </remarks>
internal static class RivalPlaces
{
    /// <summary>The other places of this member that have items.</summary>
    public static List<byte[]> Of(ItemTree tree, ReadOnlySpan<byte> place) => Of(tree, place, prefix: [place[0]]);

    /// <summary>The same for items whose paths have this prefix in place of the type, such as notes.</summary>
    public static List<byte[]> Of(ItemTree tree, ReadOnlySpan<byte> place, byte[] prefix)
    {
        var own = place.ToArray();
        return Along(tree, own, prefix)[^1].FindAll(rival => !rival.SequenceEqual(own));
    }

    /// <summary>The rivals of each place from the document down to this one. They include that place itself, if it has items.</summary>
    public static List<List<byte[]>> Along(ItemTree tree, byte[] place, byte[] prefix)
    {
        List<List<byte[]>> levels = [[[place[0]]]];
        for (var start = 1; DocumentPath.EndOfMember(place, start) is > 0 and var end; start = end)
        {
            var next = TextPart.At(place, start) is { } part
                ? PartsIn(tree, levels[^1], part, place[..start], hasMembers: IsMemberAt(place, end))
                : MembersIn(tree, levels[^1], place[start..end], prefix);
            var found = next.Where(rival => tree.Below([.. prefix, .. rival.AsSpan(1)]).MoveNext());
            levels.Add([.. found.DistinctBy(rival => (ReadOnlyMemory<byte>)rival, ElementList.ByContent)]);
        }

        return levels;
    }

    private static IEnumerable<byte[]> MembersIn(ItemTree tree, List<byte[]> objects, byte[] member, byte[] prefix)
    {
        foreach (var place in objects)
        {
            yield return [.. place, .. member];
            foreach (var part in DocumentPath.EditedParts(tree, [.. prefix, .. place.AsSpan(1)]))
            {
                if (KindAt(tree, place) == Kind.Array) break;
                yield return [place[0], .. part.AsSpan(prefix.Length), .. member];
            }
        }
    }

    private static IEnumerable<byte[]> PartsIn(ItemTree tree, List<byte[]> holders, TextPart part, byte[] holder, bool hasMembers)
    {
        var mayBeObject = part.IsHeld && (hasMembers || holder.Length == 1);
        var kind = mayBeObject ? KindAt(tree, holder) : Kind.Array;
        foreach (var place in holders)
        {
            if (kind != Kind.Array) yield return place;
            if (kind == Kind.Object) continue;

            yield return (part with { IsHeld = true }).Below(place);
            yield return (part with { IsHeld = false }).Below(place);
        }
    }

    private static bool IsMemberAt(byte[] place, int node) =>
        DocumentPath.EndOfMember(place, node) > 0 && TextPart.At(place, node) is null;

    private static Kind KindAt(ItemTree tree, byte[] place)
    {
        if (place.Length == 1) return Kind.Object;

        var hasArray = tree.Below(DocumentPath.AppendsAt(place)).MoveNext();
        var hasObject = false;
        foreach (ref readonly var item in tree.At(DocumentPath.VersionsAt(place)))
        {
            var version = new DocumentItem(item.Payload);
            hasArray |= JsonText.IsArray(version.Text);
            hasObject |= version.IsMarker || JsonText.IsObject(version.Text);
        }

        if (hasArray == hasObject) return Kind.Unknown;
        return hasArray ? Kind.Array : Kind.Object;
    }

    private enum Kind
    {
        Unknown,
        Object,
        Array,
    }
}
