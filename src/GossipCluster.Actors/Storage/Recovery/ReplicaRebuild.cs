using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Recovery;

/// <summary>Rebuilds one replica from its records, in the order in which they were written.</summary>
/// <remarks>Consecutive deltas share a batch, because nobody reads in between. Every other record has a batch of its own, as most kinds require.</remarks>
/// <param name="address">The replica.</param>
/// <param name="options">Its limits.</param>
/// <param name="memory">Receives what the replica takes.</param>
/// <param name="logBytesMax">Returns how much memory its log may take now. No peer has said yet what it has, so the log only grows.</param>
internal sealed class ReplicaRebuild(ReplicaAddress address, ReplicaOptions options, RecoveryMemory memory, Func<long> logBytesMax)
{
    // The memory of larger batches would not be reused.
    private const int SharedRecordsMax = 256;

    // A batch holds its values twice, and also those that they replace.
    private const int SharedBytesMax = 256 << 10;

    // Names no dots: the records hold the replica's own id.
    private static readonly ReplicaId Nobody = new(NodeName.Of("nobody"), 1);

    private readonly Replica _replica = new(Nobody, options) { Pending = { IsReplaying = true } };
    private long _notedBytes;

    /// <inheritdoc cref="ColdRows.HighestStored"/>
    public long HighestRow => _replica.Durable.Cold.HighestStored;

    /// <summary>The replica, with nothing pending.</summary>
    public Replica Finish()
    {
        Commit();
        _replica.Pending.IsReplaying = false;
        return _replica;
    }

    /// <exception cref="StorageDamagedException">A record does not fit the ones before it.</exception>
    public void Add(IReadOnlyList<Record> records, Func<string> where)
    {
        foreach (var record in records)
        {
            var isShared = record.Kind is RecordKind.Delta or RecordKind.JoinedDelta;
            if (!isShared || _replica.GatheredCount >= SharedRecordsMax) Commit();
            if (!_replica.Stage(record, out var error)) throw new StorageDamagedException($"{where()}: a record of replica {address} does not fit: {error}");
            if (!isShared || _replica.Pending.HeapBytes > SharedBytesMax) Commit();
        }
    }

    /// <summary>Applies what is staged, and frees what only the next records would need.</summary>
    public void Commit()
    {
        _replica.Commit(_replica.Seal());
        _replica.Pending.ReleaseCommitted();
        _replica.Log.Shorten(logBytesMax());

        var bytes = _replica.KeyBytes + _replica.QueuedBytes;
        memory.NoteHeld(bytes - _notedBytes);
        _notedBytes = bytes;
    }
}
