using GossipCluster.Cli.Processes;
using GossipCluster.Client;
using GossipCluster.Commands.Security;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A node process of a cluster under test. Tests can stop, pause and restart it.</summary>
public sealed class ClusterNode : IAsyncDisposable
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(20);

    private readonly string _logFile;
    private NodeBinary _binary;
    private NodeSettings _settings;
    private PortLease _http;
    private PortLease _remote;
    private PortLease? _redis;
    private NodeProcess? _process;
    private GossipClusterClient _client;

    internal ClusterNode(NodeBinary binary, string name, string folder, string loopback, NetworkHost? host = null)
    {
        _binary = binary;
        _logFile = Path.Combine(folder, $"{name}.log");
        _http = PortLease.Take();
        _remote = PortLease.Take();
        _settings = new NodeSettings(name, _http.Port, _remote.Port, [], Path.Combine(folder, name)) { Host = loopback };
        if (host is not null) _settings = _settings with { Host = host.Address, Launcher = host.Launcher };
        Host = host;
        _client = new GossipClusterClient(_settings.Http);
    }

    /// <summary>The node's name in the ring. It never changes.</summary>
    public string Name => _settings.Name;

    /// <summary>The base address for clients. A restart can change it.</summary>
    public Uri Url => new(_settings.Http);

    /// <summary>The address for other nodes: host:port.</summary>
    public string Remote => _settings.Remote;

    /// <summary>The port for Redis clients. It stays the same after a restart.</summary>
    public int RedisPort => _redis?.Port ?? throw new InvalidOperationException($"Set {nameof(ClusterPlan.Redis)} in the plan.");

    /// <summary>The data directory.</summary>
    public string DataFolder => _settings.DataFolder;

    /// <summary>The node's host in a network of the test. Null on loopback.</summary>
    public NetworkHost? Host { get; }

    /// <summary>Process id of the last start.</summary>
    public int ProcessId => Process.Id;

    /// <summary>Whether the process exists, even if paused.</summary>
    public bool IsRunning => _process is { HasExited: false };

    /// <summary>A client for only this node. A restart can replace the client.</summary>
    public GossipClusterClient Client => _client;

    /// <summary>The administrator's token; null if the node asks for none.</summary>
    public string? Token => _client.Options.Token;

    /// <summary>Completes with the exit code.</summary>
    public Task<int> Exited => Process.Exited;

    internal string LogFile => _logFile;

    private NodeProcess Process => _process ?? throw new InvalidOperationException($"{Name} was never started.");

    /// <summary>SIGKILL: no clean shutdown.</summary>
    public Task KillAsync() => Process.KillAsync();

    /// <summary>Sends SIGTERM and waits for the exit. Fails if the node must be killed.</summary>
    public Task StopAsync() => StopAsync(StopPatience);

    /// <inheritdoc cref="StopAsync()"/>
    public async Task StopAsync(TimeSpan patience)
    {
        Platform.RequireUnix("signals");
        if (await Process.StopAsync(patience)) return;
        throw new InvalidOperationException($"{Name} did not stop within {patience.TotalSeconds} s of SIGTERM and was killed.");
    }

    /// <summary>SIGSTOP: the node looks like a machine that hangs. Connections stay open, but nothing answers.</summary>
    public async Task PauseAsync()
    {
        if (IsRunning) Platform.Pause(ProcessId);

        // Signals are asynchronous.
        await Eventually.TrueAsync(_ => Task.FromResult(Platform.IsPaused(ProcessId) == false ? "it still runs" : null), StopPatience);
    }

    /// <summary>SIGCONT: the process continues.</summary>
    public Task ResumeAsync()
    {
        if (IsRunning) Platform.Resume(ProcessId);
        return Task.CompletedTask;
    }

    /// <summary>Restarts the node with its name and data.</summary>
    /// <param name="otherPorts">Uses other ports, like a container that moved.</param>
    /// <param name="emptyDisk">Deletes the data, like a replaced machine.</param>
    /// <param name="disk">Restores this copy from <see cref="CopyDisk"/>, like a backup.</param>
    /// <param name="host">Uses this loopback address, like a container that moved.</param>
    public async Task RestartAsync(bool otherPorts = false, bool emptyDisk = false, string? disk = null, string? host = null)
    {
        if (IsRunning) throw new InvalidOperationException($"{Name} is running; kill or stop it first.");
        if (_process is not null) await _process.DisposeAsync();
        if ((emptyDisk || disk is not null) && Directory.Exists(_settings.DataFolder)) Directory.Delete(_settings.DataFolder, recursive: true);
        if (disk is not null) CopyFolder(disk, _settings.DataFolder);
        if (otherPorts)
        {
            _http.Dispose();
            _remote.Dispose();
            _http = PortLease.Take();
            _remote = PortLease.Take();
            _settings = _settings with { HttpPort = _http.Port, RemotePort = _remote.Port };
        }

        if (host is not null) _settings = _settings with { Host = host };
        if (otherPorts || host is not null)
        {
            UseClient(Token);
        }

        Start();
    }

    /// <summary>Later starts use this GossipCluster.Node.dll. Null: the node from the same build.</summary>
    public void Install(string? binary) => _binary = new NodeBinary(binary ?? ProcessCluster.BuiltAlong);

    /// <summary>A node with the same name and a copy of the disk, on other ports. Start it with <see cref="RestartAsync"/>.</summary>
    public ClusterNode Clone()
    {
        var clone = new ClusterNode(_binary, Name, $"{DataFolder}-clone", _settings.Host) { EnvironmentAtStart = EnvironmentAtStart };
        CopyFolder(CopyDisk(), clone.DataFolder);
        clone.Prepare(_settings.Seeds, _settings.Extra, launcher: [], servesRedis: false);
        clone.UseTimeout(_client.Options.RequestTimeout);
        return clone;
    }

    /// <summary>Copies the data directory. The node must not run.</summary>
    public string CopyDisk()
    {
        if (IsRunning) throw new InvalidOperationException($"{Name} is running; kill or stop it first.");
        var copy = $"{_settings.DataFolder}-copy-{Guid.NewGuid():n}";
        CopyFolder(_settings.DataFolder, copy);
        return copy;
    }

    /// <summary>Waits until the node is ready. Fails at once if the process ends.</summary>
    public Task WaitReadyAsync(TimeSpan within, CancellationToken cancel = default) => Eventually.TrueAsync(
        async token =>
        {
            if (!IsRunning) throw new InvalidOperationException($"{Name} ended with exit code {await Exited}.");
            var readiness = await _client.ReadinessAsync(token);
            return readiness.IsReady ? null : $"{Name}: {readiness.Sentence}";
        },
        within,
        cancel);

    /// <summary>The last lines of the log.</summary>
    public IReadOnlyList<string> LogTail(int lines) => _process?.Tail(lines) ?? [];

    /// <summary>Kills the process and releases its ports.</summary>
    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        if (_process is not null) await _process.DisposeAsync();
        _http.Dispose();
        _remote.Dispose();
        _redis?.Dispose();
    }

    /// <summary>The complete log since the first start.</summary>
    public async Task<string> LogAsync(CancellationToken cancel = default)
    {
        using var log = new StreamReader(new FileStream(_logFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return await log.ReadToEndAsync(cancel);
    }

    internal Func<IReadOnlyDictionary<string, string>> EnvironmentAtStart { get; set; } = () => new Dictionary<string, string>(StringComparer.Ordinal);

    private static void CopyFolder(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var folder in Directory.GetDirectories(from, "*", SearchOption.AllDirectories)) Directory.CreateDirectory(Path.Combine(to, Path.GetRelativePath(from, folder)));
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories)) File.Copy(file, Path.Combine(to, Path.GetRelativePath(from, file)));
    }

    /// <summary>Sets the arguments of all starts.</summary>
    internal void Prepare(IReadOnlyList<string> seeds, IReadOnlyList<string> extra, IReadOnlyList<string> launcher, bool servesRedis)
    {
        _redis = servesRedis ? PortLease.Take() : null;
        _settings = _settings with { Seeds = seeds, Extra = extra, Launcher = [.. _settings.Launcher, .. launcher], RedisPort = _redis?.Port };
    }

    internal void Start()
    {
        var environment = EnvironmentAtStart();
        var secret = environment.GetValueOrDefault("GOSSIPCLUSTER__CLUSTER_SECRET");
        var token = secret is null || environment.ContainsKey("GOSSIPCLUSTER__OPEN") ? null : AdminToken.Of(ClusterSecret.TryParse(secret)!)[0];
        if (token != Token) UseClient(token);
        _process = NodeProcess.Start(_binary, _settings with { Environment = environment }, _logFile);
    }

    internal void UseTimeout(TimeSpan timeout) => UseClient(_client.Options with { RequestTimeout = timeout });

    private void UseClient(string? token) => UseClient(_client.Options with { Nodes = [Url], Token = token });

    private void UseClient(GossipClusterClientOptions options)
    {
        _client.Dispose();
        _client = new GossipClusterClient(options);
    }
}
