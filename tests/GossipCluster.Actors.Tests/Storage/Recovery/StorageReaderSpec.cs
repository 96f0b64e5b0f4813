using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Format;
using GossipCluster.Actors.Storage.Recovery;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Storage.Recovery;

/// <summary>A start needs no more memory than the node had. Here the heap consists only of what the replicas count.</summary>
[Slow]
public sealed class StorageReaderSpec
{
    private const int ValueBytes = 50_000;

    private static readonly ReplicaAddress First = new(3, 0);
    private static readonly ReplicaAddress Second = new(3, 1);

    private StorageEngine? _engine;

    public static TheoryData<StorageProvider> Providers => [StorageProvider.Sqlite, StorageProvider.PostgreSql];

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task A_read_of_the_log_ends_at_its_size_and_returns_a_larger_row_alone(StorageProvider provider)
    {
        using var database = TestDatabase.Create(provider);
        await using var storage = Start(database.Options);
        var shard = new TestShard(storage, await storage.Recover());
        await WriteAsync(shard, First, keys: 5);
        var (from, to) = (shard.LastPosition - 4, shard.LastPosition);

        Assert.Equal([from, from + 1], (await _engine!.Log.Read(from, to, 100, 5 * ValueBytes / 2)).Select(row => row.Position));
        Assert.Equal([from], (await _engine.Log.Read(from, to, 100, bytesMax: 1)).Select(row => row.Position));
        Assert.Equal(3, (await _engine.Log.Read(from, to, 3, long.MaxValue)).Count);
        Assert.Empty(await _engine.Log.Read(to + 1, to + 9, 100, long.MaxValue));
    }

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task A_log_with_many_times_the_memory_in_overwritten_values_is_read(StorageProvider provider)
    {
        using var database = TestDatabase.Create(provider);
        await using var storage = Start(database.Options);
        var shard = new TestShard(storage, await storage.Recover());
        for (var round = 0; round < 5; round++)
        {
            for (var partition = 0; partition < 10; partition++) await WriteAsync(shard, new ReplicaAddress(3, partition), keys: 1);
        }

        shard.AssertSame((await ReadAsync(database, shard, limitBytes: 15 * ValueBytes)).Replicas);
    }

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task An_old_snapshot_of_deleted_keys_is_not_held_beside_a_newer_one(StorageProvider provider)
    {
        using var database = TestDatabase.Create(provider);
        await using var storage = Start(database.Options);
        var shard = new TestShard(storage, await storage.Recover());
        await WriteAsync(shard, First, keys: 20);
        var old = await SaveSnapshotAsync(shard, First, set: 1);
        for (var key = 0; key < 20; key++) shard.Write(First, DataType.Register, $"k{key}", Operation.Delete.Instance);
        await WriteAsync(shard, Second, keys: 20);
        await SaveCatalogueAsync(shard, old, await SaveSnapshotAsync(shard, Second, set: 2));

        shard.AssertSame((await ReadAsync(database, shard, limitBytes: 30 * ValueBytes)).Replicas);
    }

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task Data_that_does_not_fit_names_a_limit_that_is_enough(StorageProvider provider)
    {
        using var database = TestDatabase.Create(provider);
        await using var storage = Start(database.Options);
        var shard = new TestShard(storage, await storage.Recover());
        await WriteAsync(shard, First, keys: 100);

        var refusal = await Assert.ThrowsAsync<TooLittleMemoryException>(() => ReadAsync(database, shard, limitBytes: 1 << 20));

        Assert.Contains("its heap may use 1 MiB, and it needs about 9 MiB", refusal.Message, StringComparison.Ordinal);
        shard.AssertSame((await ReadAsync(database, shard, limitBytes: 9 << 20)).Replicas);
    }

    [Fact]
    public async Task A_compaction_in_the_log_is_noted_for_a_snapshot()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        await using var storage = Start(database.Options);
        var shard = new TestShard(storage, await storage.Recover());
        await WriteAsync(shard, First, keys: 1);
        await WriteAsync(shard, Second, keys: 1);
        var replica = shard.Replicas[Second];
        replica.OwnRecords.StageIdentity(replica.Self with { Generation = replica.Self.Generation + 1 });
        await shard.Flush();
        Assert.True(replica.Stage(replica.Compactions.OfRetiredIds()!.Value, out _));
        await shard.Flush();

        Assert.Equal([Second], (await ReadAsync(database, shard, limitBytes: 8 << 20)).Tail.Compacted);
    }

    private static async Task WriteAsync(TestShard shard, ReplicaAddress address, int keys)
    {
        await shard.Open(address);
        for (var key = 0; key < keys; key++)
        {
            shard.Write(address, DataType.Register, $"k{key}", new Operation.Assign(new byte[ValueBytes]));
            await shard.Flush();
        }
    }

    private TestStorage Start(StorageOptions options) => TestStorage.Start(options, engine => _engine = engine);

    private async Task<SnapshotManifest> SaveSnapshotAsync(TestShard shard, ReplicaAddress address, long set)
    {
        var replica = shard.Replicas[address];
        replica.Trim(replica.Clock);
        var snapshot = new SnapshotInProgress(address, set, shard.Actor);
        foreach (var record in replica.Snapshot(ValueBytes))
        {
            var chunk = new StorageProtocol.SnapshotChunk(address, set, snapshot.NextIndex, [record], shard.LastPosition, IsLast: false);
            await _engine!.Snapshots.Save(RowNames.Replica(address), snapshot.Take(chunk, shard.Actor));
        }

        return snapshot.ToManifest();
    }

    private Task SaveCatalogueAsync(TestShard shard, params SnapshotManifest[] manifests)
    {
        var empty = SnapshotCatalogue.Empty;
        var catalogue = empty with
        {
            Position = shard.LastPosition,
            NeededFrom = manifests[0].Position + 1,
            LastSet = manifests[^1].Set,
            Manifests = empty.Manifests.SetItems(manifests.Select(manifest => KeyValuePair.Create(manifest.Replica, manifest))),
        };
        return _engine!.Snapshots.Save(RowNames.Catalogue, new SnapshotRow(1, catalogue.ToBytes()));
    }

    private Task<StorageContent> ReadAsync(TestDatabase database, TestShard shard, long limitBytes) => new StorageReader(
        _engine!.Log, _engine.Snapshots, database.Options, ReplicaOptions.Default, new ReadScope(0, 1, shard.LastPosition),
        new RecoveryMemory(limitBytes, _ => 0), _ => { }, TestContext.Current.CancellationToken).Read();
}
