using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Adds and supersedes items at the place of a cursor.</summary>
public sealed class ItemWriter(KeyCursor cursor, DeltaBuilder delta)
{
    /// <summary>The payload of the next item.</summary>
    public WireWriter Payload { get; } = new(64);

    /// <summary>When the items of this write exist, if the key can expire.</summary>
    internal Lifespan Life { get; private set; }

    /// <inheritdoc cref="DeltaBuilder.ItemCount"/>
    public int ItemCount => delta.ItemCount;

    /// <summary>Begins the payload of an item that exists in this time.</summary>
    internal void Start(Lifespan life)
    {
        Life = life;
        Payload.Clear();
        if (ItemPath.IsTimed(cursor.Root)) life.Write(Payload);
    }

    /// <summary>Adds an item with the <see cref="Payload"/>.</summary>
    public void Add()
    {
        delta.EndGroup(cursor.Path, isBelow: false);
        delta.Add(cursor.Path, Payload.Written);
        Start(Life);
    }

    /// <summary>Adds a note about this place, with the <see cref="Payload"/>.</summary>
    internal void AddNote(byte node) => AddAt([cursor.Root, node, .. cursor.Path.IsEmpty ? [] : cursor.Path[1..]]);

    /// <summary>Adds an item at any path, with the <see cref="Payload"/>.</summary>
    public void AddAt(ReadOnlySpan<byte> path)
    {
        delta.Add(path, Payload.Written);
        Start(Life);
    }

    /// <summary>Supersedes one item at this place. <see cref="Add"/> must follow.</summary>
    internal void Supersede(in ItemView item) => delta.Supersede(item.Slot, item.Counter);

    /// <summary>Supersedes all items at this place that are not kept. <see cref="Add"/> must follow.</summary>
    public void SupersedeAll()
    {
        foreach (ref readonly var item in cursor.Items)
        {
            if (!cursor.IsKept(item)) Supersede(item);
        }
    }

    /// <summary>Supersedes one item at any place, and adds nothing.</summary>
    public void Delete(in ItemView item)
    {
        Supersede(item);
        delta.EndGroup(item.Path, isBelow: false);
    }
}
