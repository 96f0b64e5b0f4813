using GossipCluster.Core.Data.Items;

namespace GossipCluster.Documents.Data;

/// <summary>The versions and appends at a place that have not expired. An edit of their text lives as long as they do.</summary>
internal sealed class LiveTexts
{
    private readonly HashSet<uint> _stamps = [];

    /// <summary>Adds the texts at a place.</summary>
    public void Add(ItemTree tree, KeyNotes notes, byte[] place)
    {
        foreach (ref readonly var item in tree.From(DocumentPath.VersionsAt(place)))
        {
            if (!item.Path.StartsWith(place) || item.Path[place.Length] > ItemPath.Element) break;
            if (notes.HasExpired(item)) continue;

            _stamps.Add(new DocumentItem(item.Payload).Stamp);
            NextEnd = Math.Min(NextEnd, notes.NextEndOf(item));
        }
    }

    /// <summary>None of them expires before this time.</summary>
    public long NextEnd { get; private set; } = Lifespan.Never;

    /// <summary>True if the edit names one of them, or came with the same write.</summary>
    public bool Own(in DocumentItem edit)
    {
        foreach (var owner in edit.Owners)
        {
            if (_stamps.Contains(owner.Stamp)) return true;
        }

        return _stamps.Contains(edit.Stamp);
    }
}
