using System.Diagnostics;
using System.Globalization;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Actors.Tests.Storage;

/// <summary>After <c>kill -9</c>, everything that was reported as durable can be read back.</summary>
public sealed class StorageKillSpec
{
    private const string Variable = "GOSSIPCLUSTER_KILLED_DIRECTORY";
    private static readonly ReplicaAddress Address = new(3, 7);

    [Fact]
    public async Task Durable_writes_survive_a_kill()
    {
        using var database = TestDatabase.Create(StorageProvider.Sqlite);
        Directory.CreateDirectory(database.Options.DataDirectory);
        var arguments = $"-method {typeof(StorageKillSpec).FullName}.{nameof(Writer)} -explicit only";
        using var writer = Platform.Start(new ProcessStartInfo(Environment.ProcessPath!, arguments)
        {
            Environment = { [Variable] = database.Options.DataDirectory },
            RedirectStandardOutput = true,
            UseShellExecute = false,
        });
        var drain = writer.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        var deadline = DateTime.UtcNow + TestStorage.Patience;
        while (Durable(database) < 50)
        {
            Assert.True(DateTime.UtcNow < deadline && !writer.HasExited, "The writer does not write.");
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }

        writer.Kill();
        await writer.WaitForExitAsync(TestContext.Current.CancellationToken);
        await drain;

        var durable = Durable(database);
        var (storage, recovered) = await TestStorage.StartAndRecover(database.Options);
        await using var _ = storage;
        var counter = Assert.IsType<DataValue.Counter>(recovered.Replicas[Address].Read(Key.Of("t", "b", "key")));
        Assert.True(counter.Sum >= durable, $"{durable} writes were durable, but only {counter.Sum} were read back.");
    }

    [Fact(Explicit = true)]
    public async Task Writer()
    {
        var directory = Environment.GetEnvironmentVariable(Variable);
        Assert.SkipWhen(directory is null, "This test runs only in the process that the other test kills.");
        var (storage, _) = await TestStorage.StartAndRecover(new StorageOptions { DataDirectory = directory });
        var shard = new TestShard(storage);
        await using var told = File.AppendText(Path.Combine(directory, "durable"));
        for (var count = 1; count < 100_000; count++)
        {
            await shard.Increment(Address, "key");
            await shard.Flush();
            await told.WriteLineAsync(count.ToString(CultureInfo.InvariantCulture));
            await told.FlushAsync(TestContext.Current.CancellationToken);
        }
    }

    // The last line may be incomplete, and does not count.
    private static int Durable(TestDatabase database)
    {
        var path = Path.Combine(database.Options.DataDirectory, "durable");
        if (!File.Exists(path)) return 0;
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var reader = new StreamReader(file);
        var lines = reader.ReadToEnd().Split('\n');
        return lines.Length < 2 ? 0 : int.Parse(lines[^2], CultureInfo.InvariantCulture);
    }
}
