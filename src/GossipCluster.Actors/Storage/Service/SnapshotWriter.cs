using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Storage.Format;
using GossipCluster.Actors.Storage.Recovery;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>Snapshots, one replica at a time: which replica is due, one chunk after the other, and what can be deleted afterwards.</summary>
/// <remarks>
/// <code>
///   SnapshotWanted --> shard --> chunk --> row --> the next chunk ... after the last: new list of snapshots --> rows of the old snapshot are deleted
/// </code>
/// The chunks count only once the new list of snapshots is on disk. Until then the snapshot before is valid.
/// <para>
/// A start repeats each id compaction that is in the log, and that rewrites all keys of a replica. So such a replica gets a new snapshot
/// after 15 minutes, or as soon as the node is calm. The cost is that after a restart of a node, its peers write the shared replicas to
/// disk once more. A calm node also keeps a shorter log, because a start reads snapshots many times faster than events.
/// </para>
/// </remarks>
internal sealed class SnapshotWriter(
    ISnapshotStore store, SqliteRowFile? rowFile, RowSweeps sweeps, StorageOptions options, IActorRef storage, ILoggingAdapter log)
{
    // An earlier process may have left chunks of snapshots that it gave up. They are deleted only with a snapshot of a higher number.
    private const long AbandonedSetsMax = 1 << 20;

    // A calm node lets its log have only this part of the usual length.
    private const int CalmTailPart = 16;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    // Each restart of a node causes a compaction. One round of snapshots serves all within this time.
    private static readonly TimeSpan CompactionDelay = TimeSpan.FromMinutes(15);

    private readonly List<(int Shard, int ShardCount, IActorRef Owner)> _shards = [];
    private readonly SnapshotRenewal _renewal = new(slackBytes: options.TailBytesMax / 8);
    private readonly LogPace _pace = new();

    // The replicas whose shards need a snapshot. They take turns with those that the log needs.
    private readonly List<ReplicaAddress> _asked = [];
    private bool _wasAsked;
    private SnapshotCatalogue _catalogue = SnapshotCatalogue.Empty;
    private long _catalogueNumber;
    private long _snapshotBytes;
    private long _lastSet;
    private TimeSpan _restUntil;
    private ImmutableArray<(string Name, long NumberMax)> _oldRows = [];
    private TimeSpan? _compactedSince;
    private bool _isUntidy;
    private bool _isCleaningUp;

    // The snapshots and the events up to these numbers must be replaced.
    private (long Set, long Position)? _outdated;

    /// <summary>The part of the log that the next start has to read. It decides when a snapshot is due.</summary>
    public LogTail Tail { get; private set; } = LogTail.For(options);

    /// <summary>The first position of the log that a start needs. Earlier events can be cut.</summary>
    public long NeededFrom => _catalogue.NeededFrom;

    /// <summary>The free space that the log keeps: no more than it will use again before the next cut.</summary>
    public long LogFreeBytesMax => Math.Min(options.FreeBytesMax, TailBytesMax);

    /// <summary>The snapshot under way; null if there is none.</summary>
    public SnapshotInProgress? Current { get; private set; }

    /// <summary>True if all that <see cref="RenewAll"/> has found is replaced, and no row is being written or deleted.</summary>
    public bool HasRenewedAll => Current is null && !_isUntidy && !_isCleaningUp && sweeps.IsDone && !Outdated().Any();

    /// <summary>Makes a snapshot of every replica due.</summary>
    public void RenewAll()
    {
        _lastSet += AbandonedSetsMax;
        _outdated = (_lastSet, Tail.Last);
    }

    /// <summary>The storage has been read back.</summary>
    public void Start(StorageContent content)
    {
        (Tail, _catalogue, _catalogueNumber) = (content.Tail, content.Catalogue, content.CatalogueNumber);
        (_snapshotBytes, _lastSet) = (_catalogue.SnapshotBytes, _catalogue.LastSet);

        // The process before may have left free space.
        _isUntidy = _catalogueNumber > 0;
    }

    /// <summary>A batch is in the log. Call it before its shard learns that, because the shard reuses the batch.</summary>
    public void NoteLogged(in StagedBatch staged, long position, IActorRef shard)
    {
        Tail.Needs(staged.Replica, position, shard);
        if (staged.Batch is { IsAlone: true, Records: [{ Kind: RecordKind.IdCompaction }] }) Tail.NoteCompaction(staged.Replica, position);
    }

    /// <summary>A shard has reported the size of its data.</summary>
    public void Measure(StorageProtocol.ShardMeasured measured) => _renewal.Measure(measured, _catalogue, _lastSet);

    /// <summary>A shard started. It provides the snapshots of its replicas.</summary>
    public void Register(int shard, int shardCount, IActorRef owner)
    {
        _shards.RemoveAll(known => known.ShardCount != shardCount || known.Shard == shard);
        _shards.Add((shard, shardCount, owner));
        _restUntil = TimeSpan.Zero;

        // Only the shard that has made a snapshot knows its rows.
        foreach (var replica in sweeps.Expected.Where(replica => replica.Partition % shardCount == shard)) Ask(replica);
    }

    /// <summary>A snapshot of the replica is due soon.</summary>
    public void Ask(ReplicaAddress replica)
    {
        if (!_asked.Contains(replica)) _asked.Add(replica);
    }

    /// <summary>Requests the next chunk, or begins a snapshot if one is due.</summary>
    /// <param name="isIdle">No events wait. Otherwise snapshots are slower.</param>
    /// <param name="now">Monotonic time.</param>
    public void Proceed(bool isIdle, TimeSpan now)
    {
        if (Current is { NextChunkFrom: { } from } waiting && (isIdle || now >= from))
        {
            waiting.Expect(now + options.SnapshotTimeout);
            waiting.Owner.Tell(new StorageProtocol.SnapshotChunkSaved(waiting.Replica, waiting.Set, waiting.NextIndex - 1));
        }

        if (Current?.Deadline < now) Fail("the shard did not send the next chunk in time", now);

        var isCalm = _pace.IsCalm(Tail.BytesEver, now);
        if (Current is null && !_isCleaningUp && !_isUntidy && now >= _restUntil) Begin(isCalm, now);
    }

    /// <summary>Saves a chunk.</summary>
    public void Take(StorageProtocol.SnapshotChunk chunk, IActorRef sender)
    {
        if (Current is { } current && current.Set == chunk.Set && current.Replica == chunk.Replica && current.NextIndex == chunk.Index)
            Save(current, chunk, sender);
        else sender.Tell(new StorageProtocol.SnapshotDropped(chunk.Replica, chunk.Set));
    }

    /// <summary>A row is on disk, or could not be saved. True if the snapshot is complete.</summary>
    /// <param name="saved">The row.</param>
    /// <param name="lastPosition">The end of the log.</param>
    /// <param name="facts">All durable facts.</param>
    /// <param name="now">Monotonic time.</param>
    public bool Continue(RowSaved saved, long lastPosition, ImmutableDictionary<string, ReadOnlyMemory<byte>> facts, TimeSpan now)
    {
        if (Current is not { } current || current.Row != saved.Row) return false;
        if (saved.Cause is not null)
        {
            Fail(saved.Cause.Reason(), now);
            return false;
        }

        if (current.Catalogue is { } catalogue)
        {
            Complete(current, catalogue);
            return true;
        }

        if (current.HasAllChunks) Save(RowNames.Catalogue, ListWith(current, lastPosition, facts));
        else current.NextChunkFrom = current.HasRows ? now : now + options.SnapshotPause;
        return false;
    }

    /// <summary>Gives the current snapshot up, if there is one. Another one begins after a pause.</summary>
    public void Drop(TimeSpan now)
    {
        if (Current is not { } current) return;
        StorageMetrics.SnapshotsDropped.Add(1);
        current.Owner.Tell(new StorageProtocol.SnapshotDropped(current.Replica, current.Set));
        Current = null;
        Rest(now);
    }

    /// <summary>Deletes the rows that the last snapshot replaced. Nobody may be reading them.</summary>
    public void CleanUp()
    {
        if (!_isUntidy) return;
        (var rows, _oldRows, _isUntidy, _isCleaningUp) = (_oldRows, [], false, true);
        Delete(rows, Math.Min(options.FreeBytesMax, _snapshotBytes)).ReportTo(storage, cause => new CleanedUp(cause));
    }

    /// <summary>The old rows are deleted, or could not be.</summary>
    public void EndCleanUp(CleanedUp ended)
    {
        _isCleaningUp = false;
        if (ended.Cause is not null) log.Warning("Old snapshots could not be deleted ({Reason}). The next snapshot deletes them. If this continues, check the free space on the disk", ended.Cause.Reason());
    }

    private long TailBytesMax => Math.Max(options.TailBytesMax, _snapshotBytes / 100 * options.TailPercentOfSnapshots);

    /// <summary>If the log is too long, the replica that needs the oldest part of it comes first.</summary>
    private void Begin(bool isCalm, TimeSpan now)
    {
        if (!Outdated().Any()) _outdated = null;
        foreach (var replica in Outdated())
        {
            if (TryBegin(replica, OwnerOf(replica), now)) return;
        }

        if (!_wasAsked && TryBeginAsked(now)) return;

        _wasAsked = false;
        if (Tail.BytesToReplay > (isCalm ? TailBytesMax / CalmTailPart : TailBytesMax))
        {
            foreach (var (replica, sender) in Tail.OldestFirst)
            {
                if (TryBegin(replica, sender ?? OwnerOf(replica), now)) return;
            }

            // The shards of these replicas have not started yet.
            Rest(now);
        }

        foreach (var replica in _renewal.Due(_catalogue).Concat(DueAfterCompaction(isCalm, now)))
        {
            if (TryBegin(replica, OwnerOf(replica), now)) return;
        }

        TryBeginAsked(now);
    }

    private bool TryBeginAsked(TimeSpan now)
    {
        _wasAsked = _asked is [var first, ..] && TryBegin(first, OwnerOf(first), now);
        return _wasAsked;
    }

    private IEnumerable<ReplicaAddress> Outdated() => _outdated is var (set, position) ? OutdatedUpTo(set, position) : [];

    private IEnumerable<ReplicaAddress> OutdatedUpTo(long set, long position) =>
        Tail.Needing(position).Concat(_catalogue.Manifests.Values.Where(old => old.Set <= set).Select(old => old.Replica));

    private IReadOnlyCollection<ReplicaAddress> DueAfterCompaction(bool isCalm, TimeSpan now)
    {
        // With little data, a start repeats a compaction in no time.
        var isCostly = Tail.Compacted.Count > 0 && _snapshotBytes + Tail.Bytes > options.TailBytesMax / 8;
        _compactedSince = isCostly ? _compactedSince ?? now : null;
        return now - _compactedSince >= (isCalm ? TimeSpan.Zero : CompactionDelay) ? Tail.Compacted : [];
    }

    private bool TryBegin(ReplicaAddress replica, IActorRef? owner, TimeSpan now)
    {
        if (owner is null) return false;
        _asked.Remove(replica);
        Current = new SnapshotInProgress(replica, ++_lastSet, owner);
        Current.Expect(now + options.SnapshotTimeout);
        owner.Tell(new StorageProtocol.SnapshotWanted(replica, Current.Set, options.SnapshotChunkBytesMax));
        return true;
    }

    private void Fail(string reason, TimeSpan now)
    {
        log.Warning("A snapshot of replica {Replica} was given up ({Reason}). Another one follows. If this continues, the log grows and the next start takes longer: check the disk", Current?.Replica, reason);
        Drop(now);
    }

    /// <summary>The rows go into their own file. Like the chunk, they are durable before the list of snapshots names this one.</summary>
    private void Save(SnapshotInProgress current, StorageProtocol.SnapshotChunk chunk, IActorRef sender)
    {
        var rows = chunk.Records.RemoveAll(record => record.Kind != RecordKind.Row);
        var others = current.Take(chunk with { Records = chunk.Records.RemoveAll(record => record.Kind == RecordKind.Row) }, sender);
        current.HasRows |= !rows.IsEmpty;
        var writing = rows.IsEmpty ? Task.CompletedTask : Task.Run(() => rowFile!.Write(chunk.Replica, rows));
        Task.WhenAll(writing, store.Save(RowNames.Replica(chunk.Replica), others)).ReportTo(storage, cause => new RowSaved(others, cause));
    }

    private void Save(string name, SnapshotRow row) => store.Save(name, row).ReportTo(storage, cause => new RowSaved(row, cause));

    private SnapshotRow ListWith(SnapshotInProgress current, long lastPosition, ImmutableDictionary<string, ReadOnlyMemory<byte>> facts)
    {
        current.Catalogue = new SnapshotCatalogue(
            lastPosition, Tail.NeededFromWith(current.Replica, current.Position), _lastSet, _catalogue.Manifests.SetItem(current.Replica, current.ToManifest()), facts);
        return current.Row = new SnapshotRow(++_catalogueNumber, current.Catalogue.ToBytes());
    }

    private void Complete(SnapshotInProgress current, SnapshotCatalogue catalogue)
    {
        log.Debug("Snapshot {Set} of {Replica}: {Chunks} chunks, {Bytes} bytes, up to position {Position}", current.Set, current.Replica, current.NextIndex, current.Bytes, current.Position);
        _oldRows = [(RowNames.Catalogue, _catalogueNumber - 1), .. OldChunks(current)];
        (_catalogue, _snapshotBytes, Current, _isUntidy) = (catalogue, catalogue.SnapshotBytes, null, true);
        Tail.Covered(current.Replica, current.Position);
        sweeps.Expect(current.Replica, current.Set);
        current.Owner.Tell(new StorageProtocol.SnapshotChunkSaved(current.Replica, current.Set, current.NextIndex - 1));
    }

    private async Task Delete(ImmutableArray<(string Name, long NumberMax)> rows, long freeBytesMax)
    {
        foreach (var (name, numberMax) in rows) await store.Delete(name, numberMax);
        while (await store.Tidy(freeBytesMax))
        {
        }
    }

    private void Rest(TimeSpan now) => _restUntil = now + (RetryPause < options.BackoffMax ? RetryPause : options.BackoffMax);

    private IActorRef? OwnerOf(ReplicaAddress replica) =>
        _shards.Where(shard => replica.Partition % shard.ShardCount == shard.Shard).Select(shard => shard.Owner).FirstOrDefault();

    /// <summary>The chunks of all earlier snapshots of the replica, complete or not, in steps of a bounded size.</summary>
    private IEnumerable<(string Name, long NumberMax)> OldChunks(SnapshotInProgress current)
    {
        var name = RowNames.Replica(current.Replica);
        var step = Math.Max(1, options.CutBytesMax / options.SnapshotChunkBytesMax);
        if (_catalogue.Manifests.TryGetValue(current.Replica, out var before))
        {
            for (var index = step; index < before.ChunkCount; index += step) yield return (name, RowNames.Chunk(before.Set, index - 1));
        }

        yield return (name, RowNames.Chunk(current.Set, 0) - 1);
    }

    /// <summary>To the storage: a row is on disk, or could not be saved.</summary>
    public sealed record RowSaved(SnapshotRow Row, Exception? Cause) : INoSerializationVerificationNeeded;

    /// <summary>To the storage: the old rows are deleted, or could not be.</summary>
    public sealed record CleanedUp(Exception? Cause) : INoSerializationVerificationNeeded;
}
