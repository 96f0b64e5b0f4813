using System.Collections.Immutable;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Transfer.Redis;

/// <summary>One real node that needs tokens and serves Redis clients. It starts when the first test asks for it.</summary>
public sealed class ImportNode : IAsyncDisposable
{
    private ProcessCluster? _cluster;

    public ClusterNode Node => _cluster![0];

    /// <summary>Deletes all Redis keys, and returns a connection.</summary>
    public async Task<RedisClient> EmptyAsync()
    {
        _cluster ??= await ProcessCluster.StartSharedAsync(1, new ClusterPlan
        {
            Redis = true,
            Extra = ["--partitions", "8"],
            Environment = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create(),
            },
        });
        var client = await RedisClient.ConnectAsync(Node.RedisPort);
        await Eventually.EqualAsync("+OK; +OK", _ => client.RunAsync($"AUTH {Node.Token}; FLUSHALL"), client.Patience);
        return client;
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;
}

[CollectionDefinition(Name)]
public sealed class ImportNodeTests : ICollectionFixture<ImportNode>
{
    public const string Name = "node for imports from Redis";
}

/// <summary>A test with an empty Redis and an empty node. It runs the import in its own process.</summary>
public abstract class RedisImportTest(ImportNode node) : IAsyncLifetime
{
    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    protected ClusterNode Node => node.Node;

    protected RedisClient Ours { get; private set; } = null!;

    private protected RedisServer Source { get; private set; } = null!;

    private protected RetryTimes Times { get; set; } =
        new(TimeSpan.FromMinutes(2), TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(10));

    /// <summary>The client with which the import finds the node; null for that of the administrator.</summary>
    protected GossipClusterClient? Client { get; set; }

    public async ValueTask InitializeAsync()
    {
        Source = await RedisServer.StartAsync("--databases", "20");
        Ours = await node.EmptyAsync();
    }

    public ValueTask DisposeAsync()
    {
        Client?.Dispose();
        Ours?.Dispose();
        Source?.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    protected static string Words(int count, Func<int, string> word) => string.Join(' ', Enumerable.Range(0, count).Select(word));

    /// <summary>Returns the output and the exit code, or the message and the exit code of a failure.</summary>
    /// <param name="url">The source; null for <see cref="Source"/>.</param>
    /// <param name="options">Such as <c>--dry-run</c> and <c>--match=a*</c>.</param>
    protected async Task<string> ImportAsync(string? url = null, params string[] options)
    {
        var given = options.Append($"URL={url ?? Source.Url}").Select(option => option.Split('=', 2))
            .ToImmutableDictionary(option => option[0], option => option.Skip(1).ToImmutableArray(), StringComparer.Ordinal);
        var output = new Lines();
        try
        {
            var run = new CommandRun(Client ?? Node.Client, output, isJson: false, given);
            output.Add($"exit {await RedisImportCommand.RunAsync(run, Times, Cancel)}");
        }
        catch (CommandException failed)
        {
            output.Add($"{failed.Message}\nexit {failed.ExitCode}");
        }

        return string.Join('\n', output);
    }

    /// <summary>Imports, and expects that so many keys are equal afterwards.</summary>
    protected async Task<string> ImportAllAsync(int keys, string? url = null, params string[] options)
    {
        var output = await ImportAsync(url, options);
        Assert.True(output.EndsWith($"sides: {keys:N0} equal, 0 different, 0 not copied.\nexit 0", StringComparison.Ordinal), output);
        return output;
    }

    /// <summary>Runs commands on both sides. This comparison shares no code with that of the import.</summary>
    protected async Task AssertSameAsync(string commands) =>
        Assert.Equal(await Source.Client.RunAsync(commands), await Ours.RunAsync(commands));

    private sealed class Lines : List<string>, ICommandOutput
    {
        public void Line(string text) => Add(text);

        public void Table(IReadOnlyList<string> headers, IReadOnlyList<IReadOnlyList<string>> rows) => throw new NotSupportedException();

        public void Progress(string text)
        {
        }
    }
}
