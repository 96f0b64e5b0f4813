using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>
/// Says which orphans are edits of an element that another attempt has added, or may still add (see <see cref="RepeatedElements"/>).
/// </summary>
internal sealed class SharedEdits(ItemTree tree, SettledItems settled)
{
    private readonly Dictionary<ReadOnlyMemory<byte>, Sharing> _byPart = new(ElementList.ByContent);
    private readonly Dictionary<ReadOnlyMemory<byte>, HashSet<uint>> _rivalWrites = new(ElementList.ByContent);

    public enum Sharing
    {
        None,
        Possible,
        Certain,
    }

    private HashSet<uint> UnsettledWrites => field ??= [.. WriteReceipt.UnsettledIn(tree, settled).Select(DocumentItem.StampOf)];

    /// <summary>All items below an element stay or go together, because only some of them name its write.</summary>
    public Sharing Of(ReadOnlyMemory<byte> path)
    {
        var sharing = Sharing.None;
        for (var start = 1; DocumentPath.EndOfMember(path.Span, start) is > 0 and var end; start = end)
        {
            if (start == 1 || TextPart.At(path.Span, start) is not { IsHeld: true }) continue;

            var part = path[..end];
            if (!_byPart.ContainsKey(part)) _byPart[part] = OfPart(part.Span, holder: path[..start]);
            if (_byPart[part] > sharing) sharing = _byPart[part];
        }

        return sharing;
    }

    private Sharing OfPart(ReadOnlySpan<byte> part, ReadOnlyMemory<byte> holder)
    {
        HashSet<uint> owners = [];
        foreach (ref readonly var item in tree.Below(part))
        {
            if (!DocumentPath.MayHaveOwners(item.Path)) continue;
            foreach (var owner in new DocumentItem(item.Payload).Owners) owners.Add(owner.Stamp);
        }

        if (!_rivalWrites.ContainsKey(holder)) _rivalWrites[holder] = FindRivalWrites(holder.Span);
        if (owners.Any(_rivalWrites[holder].Contains)) return Sharing.Certain;
        return owners.Any(UnsettledWrites.Contains) ? Sharing.Possible : Sharing.None;
    }

    private HashSet<uint> FindRivalWrites(ReadOnlySpan<byte> holder)
    {
        HashSet<uint> stamps = [];
        foreach (var rival in RivalPlaces.Of(tree, holder))
        {
            foreach (ref readonly var item in tree.From(DocumentPath.VersionsAt(rival)))
            {
                if (!item.Path.StartsWith(rival) || item.Path[rival.Length] > ItemPath.Element) break;
                stamps.Add(new DocumentItem(item.Payload).Stamp);
            }
        }

        return stamps;
    }
}
