using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Format;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Storage.Service;

/// <summary>When a snapshot is due, and what it replaces.</summary>
public sealed class SnapshotWriterTests
{
    private static readonly StorageOptions Options = new() { TailBytesMax = 16 << 10, TailPercentOfSnapshots = 0, CutBytesMax = 2 << 20, SnapshotChunkBytesMax = 1 << 20 };
    private static readonly ReplicaAddress Old = new(3, 1);
    private static readonly ReplicaAddress New = new(3, 2);
    private readonly Store _store = new();
    private SnapshotWriter _snapshots;

    public SnapshotWriterTests() => _snapshots = WriterWith(Options);

    [Fact]
    public void The_replica_that_needs_the_oldest_part_of_the_log_comes_first()
    {
        Log(1, Old, 1 << 10);
        Log(2, New, 1 << 10);
        _snapshots.Proceed(isIdle: true, TimeSpan.Zero);
        Assert.Null(_snapshots.Current);

        Log(3, New, 16 << 10);
        _snapshots.Proceed(isIdle: true, TimeSpan.Zero);
        Assert.Equal(Old, _snapshots.Current?.Replica);
    }

    [Fact]
    public void A_complete_snapshot_frees_the_log_and_the_rows_of_the_one_before()
    {
        Log(1, Old, 20 << 10);
        Log(2, New, 1 << 10);
        Complete(chunkCount: 5, position: 2);
        Assert.Equal(2, _snapshots.NeededFrom);
        CleanUp();

        _snapshots.Tail.Covered(New, 2);
        Log(3, Old, 20 << 10);
        Complete(chunkCount: 1, position: 3);
        _store.Deleted.Clear();
        CleanUp();
        Assert.Equal([("catalogue", 1), ("replica/3-1", RowNames.Chunk(1, 1)), ("replica/3-1", RowNames.Chunk(1, 3)), ("replica/3-1", RowNames.Chunk(2, 0) - 1)], _store.Deleted);
    }

    [Fact]
    public void If_a_shard_does_not_answer_the_next_snapshot_starts_after_a_pause()
    {
        Log(1, Old, 20 << 10);
        _snapshots.Proceed(isIdle: true, TimeSpan.Zero);
        _snapshots.Proceed(isIdle: true, Options.SnapshotTimeout + TimeSpan.FromSeconds(1));
        Assert.Null(_snapshots.Current);

        _snapshots.Take(new StorageProtocol.SnapshotChunk(Old, 1, 0, [], 1, true), ActorRefs.Nobody);
        Assert.Empty(_store.Saved);
        _snapshots.Proceed(isIdle: true, Options.SnapshotTimeout + TimeSpan.FromSeconds(10));
        Assert.Equal(2, _snapshots.Current?.Set);
    }

    [Fact]
    public void A_compaction_of_ids_calls_for_a_snapshot_that_includes_it_unless_there_is_little_data()
    {
        var compaction = new Batch(1, new Batch.Contents());
        compaction.AddAlone(new(RecordKind.IdCompaction, default), () => { });
        _snapshots = WriterWith(Options with { TailBytesMax = 16 << 20 });
        _snapshots.Register(shard: 0, shardCount: 1, ActorRefs.Nobody);
        Log(1, Old, 1 << 10);
        _snapshots.NoteLogged(new StagedBatch(New, compaction), position: 2, ActorRefs.Nobody);
        Assert.Null(DueAt(minute: 0));
        Assert.Null(DueAt(minute: 60));

        Log(3, Old, 4 << 20);
        Assert.Null(DueAt(minute: 60));
        Assert.Equal(New, DueWhileBusyAt(minute: 75));
        Complete(chunkCount: 1, position: 1);
        CleanUp();
        Assert.Equal(New, DueWhileBusyAt(minute: 75));

        Complete(chunkCount: 1, position: 3);
        CleanUp();
        Assert.Null(DueWhileBusyAt(minute: 120));
    }

    [Fact]
    public void A_calm_node_keeps_a_shorter_log()
    {
        _snapshots = WriterWith(Options with { TailBytesMax = 16 << 20 });
        Log(1, Old, 2 << 20);

        Assert.Null(DueAt(minute: 1));
        Assert.Null(DueWhileBusyAt(minute: 2));
        Assert.Equal(Old, DueAt(minute: 3));
    }

    private SnapshotWriter WriterWith(StorageOptions options)
    {
        var sweeps = new RowSweeps(file: null, ActorRefs.Nobody, NoLogger.Instance);
        return new SnapshotWriter(_store, rowFile: null, sweeps, options, ActorRefs.Nobody, NoLogger.Instance);
    }

    private ReplicaAddress? DueWhileBusyAt(int minute)
    {
        Log(_snapshots.Tail.Last + 1, Old, 100 << 10);
        return DueAt(minute);
    }

    private ReplicaAddress? DueAt(int minute)
    {
        _snapshots.Proceed(isIdle: true, TimeSpan.FromMinutes(minute));
        return _snapshots.Current?.Replica;
    }

    private void Log(long position, ReplicaAddress replica, int bytes)
    {
        _snapshots.Tail.Add(position, bytes);
        _snapshots.Tail.Needs(replica, position, ActorRefs.Nobody);
    }

    private void Complete(int chunkCount, long position)
    {
        _snapshots.Proceed(isIdle: true, TimeSpan.Zero);
        var current = _snapshots.Current!;
        for (var i = 0; i < chunkCount; i++)
        {
            _snapshots.Take(new StorageProtocol.SnapshotChunk(current.Replica, current.Set, i, [], position, i == chunkCount - 1), ActorRefs.Nobody);
            Assert.False(Saved(position));
        }

        Assert.True(Saved(position));
        Assert.Null(_snapshots.Current);
    }

    private bool Saved(long position) =>
        _snapshots.Continue(new SnapshotWriter.RowSaved(_store.Saved[^1], null), position, ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty, TimeSpan.Zero);

    private void CleanUp()
    {
        _snapshots.CleanUp();
        _snapshots.EndCleanUp(new SnapshotWriter.CleanedUp(null));
    }

    private sealed class Store : ISnapshotStore
    {
        public List<SnapshotRow> Saved { get; } = [];

        public List<(string Name, long NumberMax)> Deleted { get; } = [];

        public Task<SnapshotRow?> Load(string name, long numberMax) => throw new NotSupportedException();

        public Task Save(string name, SnapshotRow row)
        {
            Saved.Add(row);
            return Task.CompletedTask;
        }

        public Task Delete(string name, long numberMax)
        {
            Deleted.Add((name, numberMax));
            return Task.CompletedTask;
        }

        public Task<bool> Tidy(long freeBytesMax) => Task.FromResult(false);

        public Task Scrub() => Task.CompletedTask;
    }
}
