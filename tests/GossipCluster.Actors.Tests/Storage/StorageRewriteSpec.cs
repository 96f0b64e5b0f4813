using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Storage;

/// <summary>After a rewrite, the files have nothing that the replicas have forgotten.</summary>
[Slow]
public sealed class StorageRewriteSpec
{
    [Theory]
    [InlineData(StorageProvider.Sqlite, false)]
    [InlineData(StorageProvider.Sqlite, true)]
    [InlineData(StorageProvider.PostgreSql, false)]
    public async Task Deleted_keys_are_gone_and_all_others_stay(StorageProvider provider, bool writesMeanwhile)
    {
        using var database = TestDatabase.Create(provider);
        var options = database.Options with { TailBytesMax = 64 << 10 };
        var (storage, _) = await TestStorage.StartAndRecover(options);
        var shard = await WriteAndDelete(storage);
        Assert.True(HasSecret(database));

        var rewrite = StorePurges.RewriteAsync(storage.Actor);
        for (var i = 0; writesMeanwhile && !rewrite.IsCompleted; i++) await Write(shard, i, $"late-{i % 8}", Operation.AssignText($"{i}"));
        await shard.WaitUntil(() => rewrite.IsCompleted);
        await rewrite;

        Assert.False(HasSecret(database));
        await Write(shard, 0, "last", Operation.AssignText("1"));
        await storage.Close();
        var (again, left) = await TestStorage.StartAndRecover(options);
        await using var _2 = again;
        shard.AssertSame(left.Replicas);
    }

    [Fact]
    public async Task A_reader_that_keeps_old_pages_alive_makes_the_rewrite_fail_and_writes_go_on()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        var (storage, _) = await TestStorage.StartAndRecover(database.Options);
        await using var _2 = storage;
        var shard = await WriteAndDelete(storage);
        await using var reader = database.OpenLog();
        await using var command = reader.CreateCommand();
        command.CommandText = "BEGIN; SELECT COUNT(*) FROM commit_log";
        await command.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);

        var rewrite = StorePurges.RewriteAsync(storage.Actor);
        await shard.WaitUntil(() => rewrite.IsCompleted);

        var failed = await Assert.ThrowsAsync<IOException>(() => rewrite);
        Assert.StartsWith("Another program is reading", failed.Message, StringComparison.Ordinal);
        await Write(shard, 0, "last", Operation.AssignText("1"));
        Assert.Equal(0, shard.NotDurableCount);
    }

    /// <summary>The values have many sizes, so that some share a page with values that stay.</summary>
    private static async Task<TestShard> WriteAndDelete(TestStorage storage)
    {
        const int KeyCount = 40;
        var shard = new TestShard(storage);
        storage.Actor.Tell(new StorageProtocol.ShardStarted(0, 1), shard.Actor);
        for (var i = 0; i < KeyCount; i++)
        {
            await Write(shard, i, $"secret-{i}", Operation.AssignText(string.Concat(Enumerable.Repeat("secret", 1 + (i * i)))));
            await Write(shard, i, $"kept-{i}", Operation.AssignText("public"));
        }

        for (var i = 0; i < KeyCount; i++) await Write(shard, i, $"secret-{i}", Operation.Delete.Instance);
        return shard;
    }

    private static async Task Write(TestShard shard, int number, string key, Operation operation)
    {
        var address = new ReplicaAddress(3, number % 4);
        var replica = await shard.Open(address);
        shard.Write(address, DataType.Register, key, operation);
        await shard.Flush();
        replica.Trim(replica.Clock);
    }

    private static bool HasSecret(TestDatabase database)
    {
        if (database.Options.Provider == StorageProvider.Sqlite)
            return Directory.GetFiles(database.Options.DataDirectory, "*.db*").Where(file => file[^4..] != "-shm").Any(HasSecret);

        return database.CountOnLog("SELECT COUNT(*) FROM commit_log WHERE position('secret'::bytea IN message) > 0") > 0
            || database.CountOnSnapshots("SELECT COUNT(*) FROM snapshots WHERE position('secret'::bytea IN snapshot) > 0") > 0;
    }

    private static bool HasSecret(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.GetBuffer().AsSpan().IndexOf("secret"u8) >= 0;
    }
}
