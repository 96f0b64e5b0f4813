using System.Data.Common;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.AkkaPersistence;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using Microsoft.Data.Sqlite;
using SQLitePCL;
using DataType = GossipCluster.Core.Data.Items.DataType;

namespace GossipCluster.Actors.Tests.Storage.AkkaPersistence;

/// <summary>The log writes directly to the journal's table. The rows must be the same as those of Akka.Persistence.Sql.</summary>
public sealed class CommitLogJournalSpec
{
    private static readonly ReplicaAddress Address = new(3, 7);

    [Theory]
    [InlineData(StorageProvider.Sqlite)]
    [InlineData(StorageProvider.PostgreSql)]
    public async Task The_row_is_the_one_that_the_plugin_writes(StorageProvider provider)
    {
        using var database = TestDatabase.Create(provider);
        var (storage, _) = await TestStorage.StartAndRecover(database.Options);
        var shard = new TestShard(storage);
        await shard.Increment(Address, "key");
        await shard.Flush();
        await storage.Close();

        var written = Rows(database, "1 = 1");
        await WriteByPlugin(database.Options, Bytes(database));
        var byPlugin = Assert.Single(Rows(database, "persistence_id = 'by-plugin'"));
        Assert.NotEmpty(written);
        foreach (var row in written) Assert.Equal(byPlugin.Where(column => column.Key is not "message"), row.Where(column => column.Key is not "message"));
        Assert.Contains(byPlugin["message"], written.Select(row => row["message"]));
    }

    [Slow]
    [Fact]
    public async Task An_event_that_is_too_large_is_refused_and_the_next_one_is_not()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        var (storage, _) = await TestStorage.StartAndRecover(
            database.Options, new LogConnectionSetup(connection => raw.sqlite3_limit(((SqliteConnection)connection).Handle, raw.SQLITE_LIMIT_LENGTH, 100_000)));
        var (shard, other) = (new TestShard(storage), new TestShard(storage));
        await shard.Open(Address);
        shard.Write(Address, DataType.Register, "large", Operation.AssignText(new string('x', 200_000)));
        await shard.Flush();
        Assert.Equal(1, shard.NotDurableCount);

        await other.Increment(new ReplicaAddress(2, 1), "small");
        await other.Flush();
        await storage.Close();
        var (again, recovered) = await TestStorage.StartAndRecover(database.Options);
        await using var _2 = again;
        TestShard.AssertSame(other.Replicas[new ReplicaAddress(2, 1)], recovered.Replicas[new ReplicaAddress(2, 1)], withCounter: false);
        Assert.False(recovered.Replicas[Address].Keys.Any());
    }

    /// <summary>Writes with an unchanged journal and a persistent actor, as early versions of a node did.</summary>
    private static async Task WriteByPlugin(StorageOptions options, byte[] bytes)
    {
        var config = ConfigurationFactory.ParseString($"{PluginConfig.JournalPluginId}.class = \"Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql\"")
            .WithFallback(StorageConfig.Hocon(options)).WithFallback(ConfigurationFactory.ParseString("akka { loglevel = OFF, stdout-loglevel = OFF }"));
        var system = ActorSystem.Create("by-plugin", config);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(Props.Create(() => new Persisting(done))).Tell(new StoredRow(StoredRow.Event, bytes));
        await done.Task.WaitAsync(TestStorage.Patience, TestContext.Current.CancellationToken);
        await system.Terminate();
    }

    private static byte[] Bytes(TestDatabase database)
    {
        using var connection = database.OpenLog();
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT message FROM commit_log ORDER BY ordering DESC";
        return (byte[])command.ExecuteScalar()!;
    }

    /// <summary>All columns except counters and times, with their types.</summary>
    private static List<SortedDictionary<string, string>> Rows(TestDatabase database, string which)
    {
        using var connection = database.OpenLog();
        using var command = connection.CreateCommand();
        var type = connection is SqliteConnection ? "typeof" : "pg_typeof";
        command.CommandText = $"SELECT *, {string.Join(", ", ((string[])["created", "deleted", "persistence_id", "sequence_number", "message", "tags", "manifest", "identifier"]).Select(name => $"CAST({type}({name}) AS TEXT) AS type_{name}"))} FROM commit_log WHERE {which}";
        using DbDataReader reader = command.ExecuteReader();
        var rows = new List<SortedDictionary<string, string>>();
        while (reader.Read())
        {
            var row = new SortedDictionary<string, string>(StringComparer.Ordinal);
            for (var i = 0; i < reader.FieldCount; i++)
            {
                if (reader.GetName(i) is not ("ordering" or "created" or "persistence_id" or "sequence_number")) row[reader.GetName(i)] = Text(reader.GetValue(i));
            }

            Assert.InRange(new DateTime(reader.GetInt64(reader.GetOrdinal("created")), DateTimeKind.Utc), DateTime.UtcNow.AddMinutes(-5), DateTime.UtcNow.AddSeconds(1));
            rows.Add(row);
        }

        return rows;
    }

    private static string Text(object value) => value switch
    {
        byte[] bytes => Convert.ToHexString(bytes),
        DBNull => "NULL",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private sealed class Persisting : ReceivePersistentActor
    {
        public Persisting(TaskCompletionSource done)
        {
            (JournalPluginId, SnapshotPluginId) = (PluginConfig.JournalPluginId, PluginConfig.SnapshotPluginId);
            Command<StoredRow>(written => Persist(written, _ => done.SetResult()));
        }

        public override string PersistenceId => "by-plugin";

        public override Akka.Persistence.Recovery Recovery => Akka.Persistence.Recovery.None;
    }
}
