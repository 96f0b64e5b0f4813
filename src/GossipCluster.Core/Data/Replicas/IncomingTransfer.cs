using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Keeps the chunks of a full transfer or of a snapshot, until its end puts all of them into effect.</summary>
internal sealed class IncomingTransfer(ColdRows cold)
{
    private KeyTable _keys = new(cold);
    private (ulong Transfer, int NextKey) _staged;

    // Only a faulty sender repeats a key or an item. The end of its transfer is refused.
    private bool _hasRepeats;

    /// <summary>A chunk of transfer 0 without keys. It discards the stored chunks, also when the log is read back.</summary>
    public static Record Discarding => TransferChunk.Write(0, 0, 0, new LocalIds(new ReplicaTable()), 0, []);

    /// <inheritdoc cref="Replica.Incoming"/>
    public (ulong Transfer, int NextKey)? Progress { get; private set; }

    /// <summary>The approximate memory that the durable chunks take.</summary>
    public long Bytes => _keys.Bytes;

    /// <summary>The keys that have arrived.</summary>
    public KeyTable Keys => _keys;

    /// <summary>True if the keys are those of this replica in its own snapshot, and not those of a peer.</summary>
    public bool IsOwnState { get; private set; }

    /// <summary>The keys of a transfer with so many places; null if they have not all arrived, each once.</summary>
    /// <remarks>An empty partition has no chunks, even if those of another transfer are stored here.</remarks>
    public KeyTable? KeysOf(ulong transfer, int places) =>
        Progress?.Transfer != transfer ? places == 0 ? new KeyTable(cold) : null
        : Progress.Value.NextKey == places && !_hasRepeats ? _keys
        : null;

    /// <summary>The keys that have arrived, to be saved for the same transfer; null if none is running.</summary>
    public KeyBucket[]? Freeze() => Progress is not null && !_hasRepeats ? _keys.Freeze() : null;

    /// <summary>Stages a chunk. Returns null, or why it is refused.</summary>
    public async Sliced<WireError?> Stage(Record record, ReplicaTable table, PendingChanges pending, Slicer slicer)
    {
        var input = new WireCursor(record.Bytes);
        if (await TransferChunk.Read(input, table, slicer) is not { } chunk) return input.Error;

        // A repeated or early chunk is ignored. It will be sent again in order.
        if (chunk.From != (_staged.Transfer == chunk.Transfer ? _staged.NextKey : 0)) return null;
        _staged = (chunk.Transfer, chunk.Next);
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
            if (chunk is { Transfer: 0, Entries: [] }) continue;

            if (chunk.Entries is [var (key, piece)] && _keys[key] is { IsEmpty: false } before) Append(key, before, piece);
            else Load(chunk.Entries);
            Progress = (chunk.Transfer, chunk.Next);
        }
    }

    /// <summary>Stores a page of a snapshot. It takes no places. A page of another transfer discards the stored keys.</summary>
    public void Keep(ulong transfer, HashRange range, KeyPage page, bool isOwnState)
    {
        if (Progress?.Transfer != transfer) Discard();
        _hasRepeats |= !_keys.TryLoad(range, page);
        IsOwnState = isOwnState;
        Progress ??= (transfer, 0);
        _staged = Progress.Value;
    }

    /// <summary>Forgets the chunks that are not durable.</summary>
    public void Abort() => _staged = Progress ?? default;

    public void Clear()
    {
        Discard();
        Abort();
    }

    private void Load((Key Key, ItemTree Items)[] entries)
    {
        var countAfter = _keys.Count + entries.Length;
        foreach (var (key, items) in entries)
        {
            NoteEnds(key, items);
            _keys.Load(key, items);
        }

        _hasRepeats |= _keys.Count != countAfter;
    }

    private void Append(Key key, ItemTree before, ItemTree piece)
    {
        var first = piece.GetEnumerator();
        _hasRepeats |= !first.MoveNext() || before.From(first.Current.Path).MoveNext();
        if (_hasRepeats) return;

        var editor = new KeyEditor().Start(before, Slicer.Unlimited);
        foreach (ref readonly var item in piece) editor.Add(ItemEdit.Add(item));
        NoteEnds(key, piece);
        _keys.Load(key, editor.Apply());
    }

    /// <summary>An empty replica adopts the table. A page takes the ends of its keys when it is packed, so they are noted now.</summary>
    private void NoteEnds(Key key, ItemTree items) => _keys.Expiring.Add(key, items.FirstEnd());

    private void Discard()
    {
        _keys = new KeyTable(cold);
        IsOwnState = false;
        _hasRepeats = false;
        Progress = null;
    }
}
