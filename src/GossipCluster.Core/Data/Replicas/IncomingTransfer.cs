using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Keeps the chunks of a full transfer or of a snapshot, until its end puts all of them into effect.</summary>
internal sealed class IncomingTransfer
{
    private KeyTable _keys = new();
    private (ulong Transfer, int NextKey) _staged;

    /// <inheritdoc cref="Replica.Incoming"/>
    public (ulong Transfer, int NextKey)? Progress { get; private set; }

    /// <summary>The approximate memory that the durable chunks take.</summary>
    public long Bytes => _keys.Bytes;

    /// <summary>The keys that have arrived of a transfer.</summary>
    public KeyTable KeysOf(ulong transfer) => Progress?.Transfer == transfer ? _keys : new KeyTable();

    /// <summary>The keys that have arrived, to be saved as chunks of the same transfer; null if none is running.</summary>
    public FrozenReplica? Freeze(ReplicaTable table) =>
        Progress is var (transfer, _) ? new FrozenReplica(transfer, DotSet.Empty, table, _keys.Freeze(), []) : null;

    /// <summary>Stages a chunk. Returns null, or why it is refused.</summary>
    public async Sliced<WireError?> Stage(Record record, ReplicaTable table, PendingChanges pending, Slicer slicer)
    {
        var input = new WireCursor(record.Bytes);
        if (await FrozenReplica.ReadChunk(input, table, slicer) is not { } chunk) return input.Error;

        // A repeated or early chunk is ignored. It will be sent again in order.
        if (chunk.From != (_staged.Transfer == chunk.Transfer ? _staged.NextKey : 0)) return null;
        _staged = (chunk.Transfer, chunk.From + chunk.Entries.Length);
        (pending.Gathering.Chunks ??= []).Add(chunk);
        pending.Gathering.Add(record);
        return null;
    }

    /// <summary>Stores durable chunks. A chunk of another transfer discards the stored ones.</summary>
    public void Keep(List<TransferChunk> chunks)
    {
        foreach (var chunk in chunks)
        {
            if (Progress?.Transfer != chunk.Transfer) Discard();
            foreach (var (key, items) in chunk.Entries) _keys.Load(key, items);
            Progress = (chunk.Transfer, (Progress?.NextKey ?? 0) + chunk.Entries.Length);
        }
    }

    /// <summary>Forgets the chunks that are not durable.</summary>
    public void Abort() => _staged = Progress ?? default;

    public void Clear()
    {
        Discard();
        Abort();
    }

    private void Discard() => (_keys, Progress) = (new KeyTable(), null);
}
