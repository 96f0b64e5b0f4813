using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Items;

/// <summary>Where a node keeps the items of its cold keys. Any thread may call it.</summary>
public interface IRowFile
{
    /// <summary>Reads a row, and blocks meanwhile. It gives up if the disk is late.</summary>
    RowRead Read(long number);
}

/// <summary>The result of a read. The default means that the disk has failed or is late.</summary>
/// <param name="Bytes">The row; empty if there is no result.</param>
/// <param name="IsLost">True if the file has answered that it has no such row, or that the row is damaged.</param>
public readonly record struct RowRead(ReadOnlyMemory<byte> Bytes, bool IsLost = false);

/// <summary>The items of a cold key are needed at once, and cannot be read. A key is never taken for missing instead.</summary>
public sealed class RowUnavailableException(Key key) : Exception($"The disk has not delivered the value of the key {key}.")
{
    /// <summary>True if the row is missing or damaged, so that another attempt cannot help.</summary>
    public bool IsLost { get; init; }
}

/// <summary>Reads rows without blocking the shard.</summary>
internal interface IRowLoader
{
    /// <summary>A later input ends the load, within a bounded time.</summary>
    void Begin(RowLoad load);
}

/// <summary>A read of the rows of some cold keys.</summary>
internal sealed class RowLoad(List<KeyEntry> entries) : Awaited
{
    public List<KeyEntry> Entries => entries;

    public long[] Numbers => [.. entries.Select(entry => entry.Stub!.Value.Row)];

    /// <summary>One result for each entry; null until the load has ended.</summary>
    public RowRead[]? Reads { get; private set; }

    /// <summary>Runs when the load ends.</summary>
    public Action<RowLoad>? Then { get; set; }

    public override bool HasEnded => Reads is not null;

    /// <summary>Only the first call counts.</summary>
    /// <param name="reads">Null if the disk is late.</param>
    public void End(RowRead[]? reads)
    {
        if (HasEnded) return;

        Reads = reads ?? new RowRead[entries.Count];
        Then?.Invoke(this);
    }
}
