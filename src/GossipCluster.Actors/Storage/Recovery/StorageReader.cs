using System.Collections.Immutable;
using System.Runtime.Serialization;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Storage.Format;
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

/// <summary>Reads replicas and facts back: the list of snapshots, the snapshots, then the rest of the log. One object reads once.</summary>
/// <remarks>
/// <code>
///   log --window of events--> LogReader (checks) --batches--> ReplicaRebuild, several replicas at once
/// </code>
/// The next window is read while the replicas of the window before are rebuilt, so at most two windows are in memory.
/// </remarks>
internal sealed class StorageReader(
    ICommitLog log, ISnapshotStore snapshots, StorageOptions options, ReplicaOptions replicaOptions, ReadScope scope, Action<StorageProtocol.Progress> progress, CancellationToken stop)
{
    private const int WindowEventsMin = 4;
    private const int WindowEventsMax = 1024;
    private const int WindowBytesMax = 16 << 20;

    private readonly long _heapBytes = HeapUse.OfProcess.Use.LimitBytes;
    private readonly Dictionary<ReplicaAddress, ReplicaRebuild> _rebuilds = [];
    private readonly ParallelOptions _parallel = new()
    {
        MaxDegreeOfParallelism = options.RecoveryLaneCount > 0 ? options.RecoveryLaneCount : Math.Clamp(Environment.ProcessorCount, 1, 8),
        CancellationToken = stop,
    };

    /// <summary>Reads everything in the scope.</summary>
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

        await ReadSnapshots(catalogue);
        var (reader, tail) = (new LogReader(catalogue), LogTail.For(options));
        reader.CheckEnd(await InTime(log.FindEnd()));
        await ReadLog(catalogue, reader, tail);
        tail.EndsAt(scope.To);
        return new StorageContent(_rebuilds.ToDictionary(entry => entry.Key, entry => entry.Value.Finish()), reader.Facts, catalogue, number, tail) { DuplicateCount = reader.DuplicateCount };
    }

    private Task ReadSnapshots(SnapshotCatalogue catalogue)
    {
        var manifests = catalogue.Manifests.Values.Where(manifest => scope.Has(manifest.Replica)).ToList();
        var (bytesRead, bytes) = (0L, Math.Max(1, catalogue.SnapshotBytes));
        foreach (var manifest in manifests) _rebuilds[manifest.Replica] = NewRebuild(manifest.Replica);
        return Parallel.ForEachAsync(manifests, _parallel, async (manifest, _) =>
        {
            var (name, hash) = (RowNames.Replica(manifest.Replica), new SnapshotHash());
            var next = snapshots.Load(name, RowNames.Chunk(manifest.Set, 0));
            for (var index = 0; index < manifest.ChunkCount; index++)
            {
                // Without this chunk the store returns none, or an older one.
                var row = await InTime(next);
                if (row?.Number != RowNames.Chunk(manifest.Set, index)) throw new StorageDamagedException($"{Where(manifest, index)} is missing.");
                if (index + 1 < manifest.ChunkCount) next = snapshots.Load(name, RowNames.Chunk(manifest.Set, index + 1));
                if (!SnapshotChunks.TryRead(row.Bytes, manifest.Set, index, out var records, out var error)) throw new StorageDamagedException($"{Where(manifest, index)} is damaged: {error}");
                hash.Add(row.Bytes);
                _rebuilds[manifest.Replica].Add(records, () => Where(manifest, index));
                var done = Interlocked.Add(ref bytesRead, row.Bytes.Length);
                progress(new StorageProtocol.Progress(0.5 * done / bytes, $"Reading snapshots: {done >> 20} of {bytes >> 20} MiB."));
            }

            if (hash.Value != manifest.Hash) throw new StorageDamagedException($"Snapshot {manifest.Set} of replica {manifest.Replica} is damaged: its chunks are intact, but not the ones that were written.");
        });
    }

    private ReplicaRebuild NewRebuild(ReplicaAddress replica) => new(replica, replicaOptions, LogBytesMax);

    /// <summary>The estimate of the heap knows nothing of what is being read, so this counts the garbage too.</summary>
    private long LogBytesMax()
    {
        var memory = new MemoryUse(GC.GetTotalMemory(forceFullCollection: false), _heapBytes);
        return memory.ExcessBytes > 0 ? memory.QueueBytesMin / (_rebuilds.Count * scope.ShardCount) : long.MaxValue;
    }

    private static string Where(SnapshotManifest manifest, int index) => $"Chunk {index} of {manifest.ChunkCount} of snapshot {manifest.Set} of replica {manifest.Replica}";

    private async Task ReadLog(SnapshotCatalogue catalogue, LogReader reader, LogTail tail)
    {
        var (from, countMax, rebuilding) = (catalogue.NeededFrom, WindowEventsMin, Task.CompletedTask);
        Task<IReadOnlyList<LogRow>>? next = null;
        while (from <= scope.To)
        {
            var window = await InTime(next ?? log.Read(from, scope.To, countMax));
            await rebuilding;
            from = window.Count < countMax ? long.MaxValue : window[^1].Position + 1;
            countMax = WindowSize(window);
            if (from <= scope.To) next = log.Read(from, scope.To, countMax);
            rebuilding = Rebuild(Take(window, catalogue, reader, tail));
            progress(new StorageProtocol.Progress(
                0.5 + (0.5 * (reader.Position - catalogue.NeededFrom + 1) / Math.Max(1, scope.To - catalogue.NeededFrom + 1)), $"Reading the log: position {reader.Position} of {scope.To}."));
        }

        await rebuilding;
    }

    private int WindowSize(IReadOnlyList<LogRow> before)
    {
        var bytes = before.Sum(row => (long)row.Bytes.Length) / Math.Max(1, before.Count);
        return (int)Math.Clamp(Math.Min(WindowBytesMax, _heapBytes / 128) / Math.Max(1, bytes), WindowEventsMin, WindowEventsMax);
    }

    /// <summary>Checks the events, and sorts their batches by replica.</summary>
    private Dictionary<ReplicaAddress, List<(long Position, ReadOnlyMemory<byte> Batch)>> Take(IReadOnlyList<LogRow> window, SnapshotCatalogue catalogue, LogReader reader, LogTail tail)
    {
        var batches = new Dictionary<ReplicaAddress, List<(long Position, ReadOnlyMemory<byte> Batch)>>();
        foreach (var (position, bytes) in window)
        {
            tail.Add(position, bytes.Length);
            reader.Take(position, bytes, (replica, batch) =>
            {
                if (!scope.Has(replica)) return;
                if (catalogue.Manifests.TryGetValue(replica, out var manifest) && position <= manifest.Position) return;
                tail.Needs(replica, position);
                if (!batches.TryGetValue(replica, out var own)) batches[replica] = own = [];
                own.Add((position, batch));
                if (!_rebuilds.ContainsKey(replica)) _rebuilds[replica] = NewRebuild(replica);
            });
        }

        return batches;
    }

    private Task Rebuild(Dictionary<ReplicaAddress, List<(long Position, ReadOnlyMemory<byte> Batch)>> batches)
    {
        var work = batches.Select(entry => (Rebuild: _rebuilds[entry.Key], Batches: entry.Value)).ToList();
        return Parallel.ForEachAsync(work, _parallel, (replica, _) =>
        {
            foreach (var (position, bytes) in replica.Batches)
            {
                if (!Batch.TryRead(bytes.Span, out var records, out var error)) throw new StorageDamagedException($"The event at position {position} is damaged: {error}");
                replica.Rebuild.Add(records, () => $"The event at position {position}");
            }

            return ValueTask.CompletedTask;
        });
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
