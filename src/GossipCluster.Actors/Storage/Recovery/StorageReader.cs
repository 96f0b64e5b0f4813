using System.Collections.Immutable;
using System.Runtime.Serialization;
using GossipCluster.Actors.Storage.Format;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Recovery;

/// <summary>Which part of a node's data to read.</summary>
/// <param name="Shard">Only partitions with this remainder.</param>
/// <param name="ShardCount">The divisor.</param>
/// <param name="To">The last position of the log to read.</param>
internal sealed record ReadScope(int Shard, int ShardCount, long To)
{
    public bool Has(ReplicaAddress replica) => replica.Partition % ShardCount == Shard;
}

/// <summary>Everything that was read.</summary>
internal sealed record StorageContent(
    IReadOnlyDictionary<ReplicaAddress, Replica> Replicas, ImmutableDictionary<string, ReadOnlyMemory<byte>> Facts, SnapshotCatalogue Catalogue, long CatalogueNumber, LogTail Tail)
{
    public int DuplicateCount { get; init; }
}

/// <summary>Reads replicas and facts back: the list of snapshots, then the snapshots and the log. One object reads once.</summary>
/// <remarks>
/// <code>
///   log --window of events--> LogReader (checks) --batches--> ReplicaRebuild, several replicas at once
/// </code>
/// The next window is read while the replicas of the window before are rebuilt, so at most two windows are in memory.
/// <para>
/// Replicas have their snapshots at different positions. A snapshot is read only when the log has almost reached its position, so that the
/// replicas together are never much larger than they once were. An old snapshot may hold data that was deleted before a newer one grew.
/// </para>
/// </remarks>
internal sealed class StorageReader(
    ICommitLog log, ISnapshotStore snapshots, StorageOptions options, ReplicaOptions replicaOptions, ReadScope scope,
    RecoveryMemory memory, Action<StorageProtocol.Progress> progress, CancellationToken stop)
{
    private const int WindowEventsMax = 1024;
    private const int WindowBytesMax = 16 << 20;

    // Bytes are held as a row, as records, as the keys of a transfer and as those of the replica.
    private const int CopiesWhileRead = 4;

    private readonly long _windowBytes = Math.Min(WindowBytesMax, memory.LimitBytes / 128);
    private readonly ParallelOptions _sequential = new() { MaxDegreeOfParallelism = 1, CancellationToken = stop };
    private readonly Queue<SnapshotManifest> _unread = new();
    private readonly Dictionary<ReplicaAddress, ReplicaRebuild> _rebuilds = [];
    private readonly ParallelOptions _parallel = new()
    {
        MaxDegreeOfParallelism = options.RecoveryLaneCount > 0 ? options.RecoveryLaneCount : Math.Clamp(Environment.ProcessorCount, 1, 8),
        CancellationToken = stop,
    };

    private SnapshotCatalogue _catalogue = SnapshotCatalogue.Empty;
    private long _snapshotBytes;
    private RecoveryProgress _progress = new(snapshotBytes: 0, eventCount: 0, _ => { });

    /// <summary>Reads everything in the scope.</summary>
    /// <exception cref="TooLittleMemoryException">The data does not fit into the memory.</exception>
    /// <exception cref="StorageDamagedException">The data is damaged. After any other exception another attempt may help.</exception>
    public async Task<StorageContent> Read()
    {
        try
        {
            return await ReadAll();
        }
        catch (Exception exception) when (SerializationErrorIn(exception) is { } error)
        {
            throw new StorageDamagedException(error.Message);
        }
        catch (Exception exception) when (exception.GetBaseException() is RowUnavailableException { IsLost: true } lost)
        {
            throw new StorageDamagedException($"The log changes a value that is damaged in {SqliteRowFile.FileName}. {lost.Message}");
        }
        catch (Exception exception) when (exception.GetBaseException() is HeapIsFullException or OutOfMemoryException)
        {
            _rebuilds.Clear();
            throw new TooLittleMemoryException(memory.LimitBytes, memory.LimitNeededFor(await MeasureStored()));
        }
    }

    private async Task<StorageContent> ReadAll()
    {
        progress(new StorageProtocol.Progress(0, "Reading the list of snapshots."));
        var (catalogue, number) = (SnapshotCatalogue.Empty, 0L);
        if (await InTime(snapshots.Load(RowNames.Catalogue, long.MaxValue)) is { } row)
        {
            if (!SnapshotCatalogue.TryRead(row.Bytes, out catalogue, out var error)) throw new StorageDamagedException($"The list of snapshots is damaged: {error}");
            number = row.Number;
        }

        _catalogue = catalogue;
        var manifests = catalogue.Manifests.Values.Where(manifest => scope.Has(manifest.Replica));
        foreach (var manifest in manifests.OrderBy(manifest => manifest.Position)) _unread.Enqueue(manifest);
        _snapshotBytes = _unread.Sum(manifest => manifest.Bytes);
        _progress = new RecoveryProgress(_snapshotBytes, eventCount: scope.To - catalogue.NeededFrom + 1, progress);

        var (reader, tail) = (new LogReader(catalogue), LogTail.For(options));
        reader.CheckEnd(await InTime(log.FindEnd()));
        await ReadLog(reader, tail);
        await ReadSnapshots(before: long.MaxValue);
        tail.EndsAt(scope.To);
        return new StorageContent(_rebuilds.ToDictionary(entry => entry.Key, entry => entry.Value.Finish()), reader.Facts, catalogue, number, tail) { DuplicateCount = reader.DuplicateCount };
    }

    /// <summary>Reads the snapshots that were made before a position, and some later ones, so that several are read at once.</summary>
    private async Task ReadSnapshots(long before)
    {
        while (_unread.TryPeek(out var first) && first.Position < before)
        {
            var group = new List<SnapshotManifest>();
            var bytes = 0L;
            while (_unread.TryPeek(out var next) && (group.Count == 0 || MayJoin(next, bytes + next.Bytes)))
            {
                group.Add(_unread.Dequeue());
                bytes += next.Bytes;
                _rebuilds[next.Replica] = NewRebuild(next.Replica);
            }

            var hasRoom = memory.HasRoomFor(CopiesWhileRead * bytes);
            await Parallel.ForEachAsync(group, hasRoom ? _parallel : _sequential, (manifest, _) => ReadSnapshot(manifest, hasRoom));
            ShortenLogs();
        }

        bool MayJoin(SnapshotManifest next, long bytes) =>
            memory.HasRoomFor(CopiesWhileRead * bytes) && (next.Position < before || bytes <= memory.LimitBytes / 32);
    }

    private async ValueTask ReadSnapshot(SnapshotManifest manifest, bool readsAhead)
    {
        var (name, hash) = (RowNames.Replica(manifest.Replica), new SnapshotHash());
        var rebuild = _rebuilds[manifest.Replica];
        Task<SnapshotRow?>? next = null;
        for (var index = 0; index < manifest.ChunkCount; index++)
        {
            // Without this chunk the store returns none, or an older one.
            var row = await InTime(next ?? snapshots.Load(name, RowNames.Chunk(manifest.Set, index)));
            if (row?.Number != RowNames.Chunk(manifest.Set, index))
                throw new StorageDamagedException($"{Where(manifest, index)} is missing.");

            next = readsAhead && index + 1 < manifest.ChunkCount ? snapshots.Load(name, RowNames.Chunk(manifest.Set, index + 1)) : null;
            if (!SnapshotChunks.TryRead(row.Bytes, manifest.Set, index, out var records, out var error))
                throw new StorageDamagedException($"{Where(manifest, index)} is damaged: {error}");

            hash.Add(row.Bytes);
            rebuild.Add(records, () => Where(manifest, index));
            memory.NoteRead(row.Bytes.Length);
            memory.Check();
            _progress.NoteApplied(row.Bytes.Length);
        }

        CheckRows(rebuild.HighestRow);
        if (hash.Value == manifest.Hash) return;

        throw new StorageDamagedException(
            $"Snapshot {manifest.Set} of replica {manifest.Replica} is damaged: "
            + "its chunks are intact, but not the ones that were written.");
    }

    /// <summary>Other nodes repair single lost rows. A node that has lost all its recent rows must be refilled.</summary>
    private void CheckRows(long highestNeeded)
    {
        if (highestNeeded == 0 || (replicaOptions.RowFile as SqliteRowFile)?.FindHighest() >= highestNeeded) return;
        throw new StorageDamagedException($"The file {SqliteRowFile.FileName} is missing, or is older than the snapshots beside it.");
    }

    private ReplicaRebuild NewRebuild(ReplicaAddress replica) => new(replica, replicaOptions, memory, LogBytesMax);

    private long LogBytesMax() =>
        memory.Use is { ExcessBytes: > 0 } use ? use.QueueBytesMin / (_rebuilds.Count * scope.ShardCount) : long.MaxValue;

    /// <summary>Replicas that get no further records must give way too. No rebuild may be running.</summary>
    private void ShortenLogs()
    {
        if (memory.Use.ExcessBytes <= 0) return;

        foreach (var rebuild in _rebuilds.Values) rebuild.Commit();
    }

    private static string Where(SnapshotManifest manifest, int index) => $"Chunk {index} of {manifest.ChunkCount} of snapshot {manifest.Set} of replica {manifest.Replica}";

    private async Task ReadLog(LogReader reader, LogTail tail)
    {
        await foreach (var window in Windows())
        {
            var bytes = window.Sum(row => (long)row.Bytes.Length);
            _progress.NoteFetched(window.Count, bytes);
            await ReadSnapshots(before: window[^1].Position);
            await Rebuild(Take(window, reader, tail));
            ShortenLogs();
            memory.Check();
            _progress.NoteApplied(bytes);
        }
    }

    /// <summary>The events that a start needs. The next window is read in advance, except after an event larger than a window.</summary>
    private async IAsyncEnumerable<IReadOnlyList<LogRow>> Windows()
    {
        Task<IReadOnlyList<LogRow>>? next = null;
        for (var from = _catalogue.NeededFrom; from <= scope.To;)
        {
            var window = await InTime(next ?? log.Read(from, scope.To, WindowEventsMax, _windowBytes));
            if (window.Count == 0) yield break;

            from = window[^1].Position + 1;
            var readsAhead = from <= scope.To && window[0].Bytes.Length <= _windowBytes;
            next = readsAhead ? log.Read(from, scope.To, WindowEventsMax, _windowBytes) : null;
            yield return window;
        }
    }

    /// <summary>Checks the events, and sorts their batches by replica.</summary>
    private Dictionary<ReplicaAddress, List<(long Position, ReadOnlyMemory<byte> Batch)>> Take(
        IReadOnlyList<LogRow> window, LogReader reader, LogTail tail)
    {
        var batches = new Dictionary<ReplicaAddress, List<(long Position, ReadOnlyMemory<byte> Batch)>>();
        foreach (var (position, bytes) in window)
        {
            tail.Add(position, bytes.Length);
            reader.Take(position, bytes, (replica, batch) =>
            {
                if (!IsNeeded(replica, position)) return;

                tail.Needs(replica, position);
                if (Batch.IsCompaction(batch.Span)) tail.NoteCompaction(replica, position);
                if (!batches.TryGetValue(replica, out var own)) batches[replica] = own = [];
                own.Add((position, batch));
                if (!_rebuilds.ContainsKey(replica)) _rebuilds[replica] = NewRebuild(replica);
            });
        }

        return batches;
    }

    private bool IsNeeded(ReplicaAddress replica, long position) =>
        scope.Has(replica) && !(_catalogue.Manifests.TryGetValue(replica, out var manifest) && position <= manifest.Position);

    /// <summary>The end of a transfer and a compaction of ids copy a whole replica. So they take turns if memory is short.</summary>
    private Task Rebuild(Dictionary<ReplicaAddress, List<(long Position, ReadOnlyMemory<byte> Batch)>> batches)
    {
        var work = batches.Select(entry => (Rebuild: _rebuilds[entry.Key], Batches: entry.Value)).ToList();
        return Parallel.ForEachAsync(work, memory.Use.ExcessBytes > 0 ? _sequential : _parallel, (replica, _) =>
        {
            foreach (var (position, bytes) in replica.Batches)
            {
                if (!Batch.TryRead(bytes.Span, out var records, out var error)) throw new StorageDamagedException($"The event at position {position} is damaged: {error}");
                replica.Rebuild.Add(records, () => $"The event at position {position}");
                memory.NoteRead(bytes.Length);
            }

            replica.Rebuild.Commit();
            return ValueTask.CompletedTask;
        });
    }

    /// <summary>The size of the snapshots and batches in the scope. Builds nothing.</summary>
    private async Task<long> MeasureStored()
    {
        var stored = _snapshotBytes;
        var reader = new LogReader(_catalogue);
        await foreach (var window in Windows())
        {
            foreach (var (position, bytes) in window)
                reader.Take(position, bytes, (replica, batch) => stored += IsNeeded(replica, position) ? batch.Length : 0);
        }

        return stored;
    }

    private Task<T> InTime<T>(Task<T> task) => task.WaitAsync(options.RecoveryEventTimeout, stop);

    private static SerializationException? SerializationErrorIn(Exception? exception)
    {
        while (exception is not null and not SerializationException) exception = exception.InnerException;
        return exception as SerializationException;
    }
}

/// <summary>The data on disk is not what was written. Another attempt does not help.</summary>
internal sealed class StorageDamagedException(string message) : Exception(message);
