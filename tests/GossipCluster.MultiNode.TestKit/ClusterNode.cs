using GossipCluster.Cli.Processes;
using GossipCluster.Client;
using GossipCluster.Commands.Security;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A node of a cluster under test. Tests can stop and restart it, and kill or pause it if it has its own process.</summary>
public sealed class ClusterNode : IAsyncDisposable
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(20);

    private readonly string _logFile;
    private readonly List<INodeRun> _runs = [];
    private readonly List<string> _unexpectedEnds = [];
    private string? _binary;
    private NodeSettings _settings;
    private PortLease _http;
    private PortLease _remote;
    private PortLease? _redis;
    private bool _isEndExpected;
    private int _logLengthAtStart;
    private GossipClusterClient _client;

    internal ClusterNode(string? binary, string name, string folder, string loopback, NetworkHost? host = null)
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

    /// <summary>Whether the node has started and not ended. It may be paused.</summary>
    public bool IsRunning => _runs is [.., { HasExited: false }];

    /// <summary>A client for only this node. A restart can replace the client.</summary>
    public GossipClusterClient Client => _client;

    /// <summary>The administrator's token; null if the node asks for none.</summary>
    public string? Token => _client.Options.Token;

    internal string LogPath => _logFile;

    /// <summary>All starts of the node.</summary>
    internal IReadOnlyList<INodeRun> Runs => _runs;

    /// <summary>Whether the plan gives the node its own process, even if it could share that of the tests.</summary>
    internal bool IsProcessByPlan { get; set; }

    /// <summary>Whether a start would now create a process.</summary>
    internal bool NeedsProcess => IsProcessByPlan
        || _binary is not null
        || _settings.Launcher.Count > 0
        || EnvironmentAtStart().Keys.Any(name => !IsSetting(name));

    private INodeRun Run => _runs is [.., var last] ? last : throw new InvalidOperationException($"{Name} was never started.");

    private ProcessRun Process => Run as ProcessRun ?? throw new InvalidOperationException(
        $"{Name} runs in the process of the tests. Add it to {nameof(ClusterPlan)}.{nameof(ClusterPlan.Processes)}.");

    /// <summary>Waits for the end of the node. Without this call, a node that ends by itself fails the test.</summary>
    public Task<int> ExitCodeAsync(TimeSpan within, CancellationToken cancel = default)
    {
        _isEndExpected = true;
        return Run.Exited.WaitAsync(within, cancel);
    }

    /// <summary>SIGKILL: no clean shutdown.</summary>
    public async Task KillAsync()
    {
        var process = Process;
        await ExpectEndAsync();
        await process.KillAsync();
    }

    /// <summary>Stops the node in order, as SIGTERM does. Fails if that takes too long.</summary>
    public Task StopAsync() => StopAsync(StopPatience);

    /// <inheritdoc cref="StopAsync()"/>
    public async Task StopAsync(TimeSpan patience)
    {
        await ExpectEndAsync();
        if (await Run.StopAsync(patience)) return;
        throw new InvalidOperationException($"{Name} did not stop within {patience.TotalSeconds} s.");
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
        await EndRunAsync();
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
    public void Install(string? binary) => _binary = binary;

    /// <summary>A node with the same name and a copy of the disk, on other ports. Start it with <see cref="RestartAsync"/>.</summary>
    public ClusterNode Clone()
    {
        var clone = new ClusterNode(_binary, Name, $"{DataFolder}-clone", _settings.Host) { EnvironmentAtStart = EnvironmentAtStart };
        clone.IsProcessByPlan = IsProcessByPlan;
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
            if (!IsRunning) throw new InvalidOperationException($"{Name} ended with exit code {await Run.Exited}.");
            var readiness = await _client.ReadinessAsync(token);
            return readiness.IsReady ? null : $"{Name}: {readiness.Sentence}";
        },
        within,
        cancel);

    /// <summary>The last lines that the node has logged since its last start.</summary>
    public IReadOnlyList<string> LogTail(int lines) =>
        [.. LogFile.Read(_logFile)[_logLengthAtStart..].Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).TakeLast(lines)];

    /// <summary>Ends the node and releases its ports.</summary>
    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await EndRunAsync();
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

    /// <summary>What has gone wrong with the node although the test did not ask for it. Call it before the node is disposed.</summary>
    internal async Task<IReadOnlyList<string>> FailuresAsync(bool partsMayFail)
    {
        await ExpectEndAsync();
        var failure = partsMayFail ? null : NodeFailures.FirstIn(LogFile.Read(_logFile));
        return failure is null ? _unexpectedEnds : [.. _unexpectedEnds, $"A part of {Name} failed:\n{failure}"];
    }

    private static bool IsSetting(string variable) =>
        variable.StartsWith("GOSSIPCLUSTER__", StringComparison.Ordinal) || variable == "GOSSIPCLUSTER_TESTING";

    /// <summary>The test is about to end the node. If the node has already ended by itself, that is a failure.</summary>
    private async Task ExpectEndAsync()
    {
        var wasExpected = _isEndExpected;
        _isEndExpected = true;
        if (wasExpected || _runs is not [.., { HasExited: true } run]) return;

        var exitCode = await run.Exited;
        _unexpectedEnds.Add($"{Name} ended by itself, with exit code {exitCode}:\n{string.Join('\n', LogTail(12))}");
    }

    private async Task EndRunAsync()
    {
        await ExpectEndAsync();
        if (_runs is [.., var last]) await last.DisposeAsync();
    }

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
        var settings = _settings with { Environment = environment };
        _logLengthAtStart = LogFile.Read(_logFile).Length;
        var program = new NodeBinary(_binary ?? ProcessCluster.BuiltAlong);
        _runs.Add(NeedsProcess ? new ProcessRun(NodeProcess.Start(program, settings, _logFile)) : new HostedRun(settings, _logFile));
        _isEndExpected = false;
    }

    internal void UseTimeout(TimeSpan timeout) => UseClient(_client.Options with { RequestTimeout = timeout });

    private void UseClient(string? token) => UseClient(_client.Options with { Nodes = [Url], Token = token });

    private void UseClient(GossipClusterClientOptions options)
    {
        _client.Dispose();
        _client = new GossipClusterClient(options);
    }
}
