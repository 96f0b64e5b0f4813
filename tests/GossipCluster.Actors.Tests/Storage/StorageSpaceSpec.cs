using GossipCluster.Actors.Storage;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Storage;

/// <summary>The space of deleted keys comes back without further writes.</summary>
[Slow]
public sealed class StorageSpaceSpec
{
    private const int KeyCount = 80;
    private const int ValueBytes = 50_000;
    private const int LeftBytesMax = KeyCount * ValueBytes / 4;

    [Theory]
    [InlineData(StorageProvider.Sqlite, false)]
    [InlineData(StorageProvider.Sqlite, true)]
    [InlineData(StorageProvider.PostgreSql, false)]
    public async Task The_database_shrinks_after_keys_are_deleted(StorageProvider provider, bool isAfterRestart)
    {
        using var database = TestDatabase.Create(provider);
        var options = database.Options with { TailBytesMax = 64 << 10, CutBytesMax = 512 << 10 };
        var (storage, _) = await TestStorage.StartAndRecover(options);
        var shard = new TestShard(storage);
        await WriteAll(shard, KeyCount, Operation.AssignText(new string('x', ValueBytes)));
        await shard.WaitUntil(() => database.CountOnSnapshots("SELECT COALESCE(SUM(LENGTH(snapshot)), 0) FROM snapshots") > LeftBytesMax);

        await WriteAll(shard, KeyCount - 1, Operation.Delete.Instance);
        if (isAfterRestart)
        {
            await storage.Close();
            (storage, var recovered) = await TestStorage.StartAndRecover(options);
            shard = new TestShard(storage, recovered);
            foreach (var replica in shard.Replicas.Values) replica.Trim(replica.Clock);
        }

        storage.Actor.Tell(new StorageProtocol.ShardStarted(0, 1), shard.Actor);
        await shard.WaitUntil(() =>
        {
            var held = shard.Replicas.Values.Sum(replica => replica.UnpackedBytes);
            storage.Actor.Tell(new StorageProtocol.ShardMeasured(0, 1, held), shard.Actor);
            return BytesOf(database) < LeftBytesMax;
        });

        await storage.Close();
        var (again, left) = await TestStorage.StartAndRecover(options);
        await using var _2 = again;
        shard.AssertSame(left.Replicas);
        Assert.Equal(1, left.Replicas.Values.Sum(replica => replica.Keys.Count()));
    }

    private static async Task WriteAll(TestShard shard, int count, Operation operation)
    {
        for (var key = 0; key < count; key++)
        {
            var address = new ReplicaAddress(3, key % 4);
            var replica = await shard.Open(address);
            shard.Write(address, DataType.Register, $"key-{key}", operation);
            await shard.Flush();
            replica.Trim(replica.Clock);
        }
    }

    // PostgreSQL keeps its files, and uses the space of deleted rows again.
    private static long BytesOf(TestDatabase database) => database.Options.Provider == StorageProvider.Sqlite
        ? new DirectoryInfo(database.Options.DataDirectory).EnumerateFiles().Sum(file => file.Length)
        : database.CountOnLog("SELECT (SELECT SUM(LENGTH(message)) FROM commit_log) + (SELECT SUM(LENGTH(snapshot)) FROM snapshots)");
}
