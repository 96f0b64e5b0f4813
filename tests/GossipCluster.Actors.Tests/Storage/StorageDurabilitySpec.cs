using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Actors.Tests.Storage;

/// <summary>What the database has confirmed is on its disk. If it loses that anyway, the node says so.</summary>
public sealed class StorageDurabilitySpec
{
    private const string NoWaiting = "Options=-c synchronous_commit=off";
    private static readonly ReplicaAddress Address = new(3, 7);

    [Theory]
    [InlineData(StorageProvider.Sqlite)]
    [InlineData(StorageProvider.PostgreSql)]
    public async Task Every_connection_waits_for_the_disk(StorageProvider provider)
    {
        using var database = TestDatabase.Create(provider);
        var options = database.Options with { TailBytesMax = 16 << 10, TailPercentOfSnapshots = 0 };
        if (provider == StorageProvider.PostgreSql) options = options with { ConnectionString = $"{options.ConnectionString};{NoWaiting}" };
        var (storage, _) = await TestStorage.StartAndRecover(options);
        await using var _2 = storage;
        database.OnLog(Watch(provider, "commit_log"));
        database.OnSnapshots(Watch(provider, "snapshots"));

        // The plugin must not get the connections with which the storage has prepared the files.
        using var files = new SqliteDatabase(options);
        foreach (var file in (string[])[files.LogConnectionString, files.SnapshotConnectionString])
        {
            using var connection = new SqliteConnection(file);
            SqliteConnection.ClearPool(connection);
        }

        var shard = new TestShard(storage);
        await shard.Open(Address);

        while (shard.SnapshotCount < 2)
        {
            shard.Write(Address, DataType.Register, "key", Operation.AssignText(new string('x', 4000)));
            await shard.Flush();
        }

        await AssertAllWaited("commit_log", database.CountOnLog);
        await AssertAllWaited("snapshots", database.CountOnSnapshots);

        async Task AssertAllWaited(string table, Func<string, long> count)
        {
            await shard.WaitUntil(() => count($"SELECT COUNT(DISTINCT change) FROM {table}_seen") == 2);
            Assert.Equal(0, count($"SELECT COUNT(*) FROM {table}_seen WHERE NOT waits"));
        }
    }

    [Theory]
    [InlineData("DELETE FROM commit_log WHERE sequence_number = (SELECT MAX(sequence_number) FROM commit_log)", true)]
    [InlineData("UPDATE commit_log SET sequence_number = 99 WHERE sequence_number = (SELECT MAX(sequence_number) FROM commit_log)", false)]
    public async Task A_log_that_became_shorter_is_noted_and_one_that_grew_is_not(string change, bool isShorter)
    {
        using var database = TestDatabase.Create(StorageProvider.PostgreSql);
        Directory.CreateDirectory(database.Options.DataDirectory);
        var (storage, _) = await TestStorage.StartAndRecover(database.Options with { LockCheckInterval = TimeSpan.FromMilliseconds(100) });
        await using var _2 = storage;
        var (ended, errors) = (storage.Watch(), storage.LogErrors());
        var shard = new TestShard(storage);
        await shard.Increment(Address, "lost");
        await shard.Flush();

        database.OnLog(change);
        database.EndLockSession();
        await ended.WaitAsync(TestStorage.Patience, TestContext.Current.CancellationToken);

        var logged = $"{(await errors.Next()).Message}";
        Assert.StartsWith(isShorter ? "The log became shorter" : "Another process", logged, StringComparison.Ordinal);
        Assert.Equal(isShorter, DataDirectory.LogShortenedAt(database.Options.DataDirectory) is not null);
    }

    /// <summary>Triggers that note for each insert and delete whether its connection waits for the disk.</summary>
    private static string Watch(StorageProvider provider, string table) => provider == StorageProvider.Sqlite
        ? $"""
            CREATE TABLE {table}_seen (change TEXT, waits BOOLEAN);
            CREATE VIEW settings AS SELECT synchronous = 2 AND fullfsync AND checkpoint_fullfsync AS waits
                FROM pragma_synchronous, pragma_fullfsync, pragma_checkpoint_fullfsync;
            CREATE TRIGGER i AFTER INSERT ON {table} BEGIN INSERT INTO {table}_seen SELECT 'INSERT', waits FROM settings; END;
            CREATE TRIGGER d AFTER DELETE ON {table} BEGIN INSERT INTO {table}_seen SELECT 'DELETE', waits FROM settings; END;
            """
        : $"""
            CREATE TABLE {table}_seen (change TEXT, waits BOOLEAN);
            CREATE FUNCTION see_{table}() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN INSERT INTO {table}_seen VALUES (TG_OP, current_setting('synchronous_commit') = 'on'); RETURN NULL; END $$;
            CREATE TRIGGER see AFTER INSERT OR DELETE ON {table} FOR EACH ROW EXECUTE FUNCTION see_{table}();
            """;
}
