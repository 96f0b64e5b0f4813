using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Platforms;

/// <summary>A test with machines of several platforms, which share a folder and ports.</summary>
public abstract class PlatformTest : IAsyncDisposable
{
    /// <summary>No code page has all of these characters.</summary>
    private protected const string Text = "mjölk-牛乳-молоко";

    private readonly List<Machine> _machines = [];
    private readonly PortRange _ports = PortRange.Take();
    private ClusterTurn? _turn;

    private protected PlatformTest() => Store = new GossipClusterClient(new GossipClusterClientOptions
    {
        Nodes = [new Uri($"http://{Address}")],
        RequestTimeout = TimeSpan.FromMinutes(2),
    });

    private protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected string Folder { get; } = Directory.CreateTempSubdirectory($"gossip {Text} ").FullName;

    /// <summary>The first of three ports.</summary>
    private protected int HttpPort => _ports.First;

    /// <summary>The first of three ports.</summary>
    private protected int RemotePort => HttpPort + 3;

    private protected int DashboardPort => HttpPort + 6;

    private protected int RedisPort => HttpPort + 7;

    /// <summary>HOST:PORT of the first node.</summary>
    private protected string Address => $"127.0.0.1:{HttpPort}";

    private protected GossipClusterClient Store { get; }

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in _machines) await machine.ShutDownAsync();
        Store.Dispose();
        _ports.Dispose();
        _turn?.Dispose();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    private protected async Task<Machine> InstallAsync(string rid)
    {
        var machine = new Machine(rid, Folder, await Prepared.UnpackAsync(rid, Folder));
        _turn ??= ClusterTurn.ForCompiler();
        _machines.Add(machine);
        await machine.BootAsync();
        return machine;
    }

    /// <summary>Starts a single node. It has the same data directory on all machines.</summary>
    private protected RunningProgram StartNode(Machine machine) => machine.Start(
        "GossipCluster.Node",
        ["--name", "n1", "--http", $"http://{Address}", "--remote", $"127.0.0.1:{RemotePort}", "--redis", $"127.0.0.1:{RedisPort}"]);

    private protected async Task<bool> IsReadyAsync() => (await Store.ReadinessAsync(Cancel)).IsReady;

    private protected async Task<string> RedisAsync(params string[] command)
    {
        using var redis = await RedisClient.ConnectAsync(RedisPort);
        return await redis.CallAsync(command);
    }
}
