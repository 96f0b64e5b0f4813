using System.Diagnostics.CodeAnalysis;

namespace GossipCluster.Core.Data.Items;

/// <summary>A key as a table has it at one moment: its items, or its <see cref="Items.Stub"/>.</summary>
[SuppressMessage("Performance", "CA1815", Justification = "An entry is not compared.")]
public readonly struct KeyEntry
{
    private readonly ColdRows? _cold;

    /// <summary>An entry with items.</summary>
    public KeyEntry(Key key, ItemTree items)
        : this(key, items, cold: null)
    {
    }

    internal KeyEntry(Key key, ItemTree kept, ColdRows? cold)
    {
        Key = key;
        Kept = kept;
        _cold = cold;
    }

    /// <summary>The key.</summary>
    public Key Key { get; }

    /// <summary>True if the key has no items.</summary>
    public bool IsEmpty => Kept.IsEmpty;

    /// <summary>True if the items are on disk.</summary>
    public bool IsCold => Items.Stub.Is(Kept);

    /// <summary>Null unless the items are on disk.</summary>
    public Stub? Stub => Items.Stub.In(Kept);

    /// <summary>The items. Those of a cold key come from the cache, or else the thread waits for the disk.</summary>
    /// <remarks>Work that can pause loads them instead: see <see cref="ColdRows.Load"/> and <see cref="RowsAhead"/>.</remarks>
    /// <exception cref="RowUnavailableException">The disk has not delivered them.</exception>
    public ItemTree Value => Stub is { } stub ? _cold!.Read(Key, stub) : PackedLeaf.Unpack(Kept);

    /// <summary>The items; empty for a cold key. That is enough to find an alias, because a key with an alias is never cold.</summary>
    public ItemTree InMemory => IsCold ? default : PackedLeaf.Unpack(Kept);

    /// <summary>The size of the items, wherever they are.</summary>
    public int ByteCount => Stub?.ItemBytes ?? PackedLeaf.ItemBytesOf(Kept);

    /// <summary>The data type. The key must have items.</summary>
    public DataType Type => Stub?.Type ?? Value.Type;

    /// <summary>A tree, a <see cref="PackedLeaf"/> or a stub.</summary>
    internal ItemTree Kept { get; }

    /// <summary>Reads <see cref="Value"/>.</summary>
    public void Deconstruct(out Key key, out ItemTree items)
    {
        key = Key;
        items = Value;
    }
}
