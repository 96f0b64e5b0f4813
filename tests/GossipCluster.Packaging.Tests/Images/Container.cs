using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Images;

/// <summary>Runs the image's entry point like a container engine: with only the image's user and environment, and with its own address and volume.</summary>
internal sealed class Container : IAsyncDisposable
{
    private readonly Dockerfile _image;
    private readonly string _app;
    private readonly string _volumes;
    private readonly NodeService _service;
    private readonly IReadOnlyDictionary<string, string> _addresses;
    private readonly ConcurrentQueue<string?> _output = new();
    private Process? _process;

    public Container(Dockerfile image, string app, string volumes, NodeService service, IReadOnlyDictionary<string, string> addresses) =>
        (_image, _app, _volumes, _service, _addresses) = (image, app, volumes, service, addresses);

    public string Name => _service.Name;

    /// <summary>The folder that the container sees as its data directory.</summary>
    public string Volume => Mapped(_image.Single("VOLUME").Arguments);

    /// <summary>UID:GID, as in <c>docker run --user</c>.</summary>
    public required string UserIds { get; init; }

    public string Url => $"http://{Address}:{_service.Port.ToString(CultureInfo.InvariantCulture)}";

    /// <summary>The output since the first start.</summary>
    public string Output => string.Join('\n', _output);

    public bool IsRunning => _process is { HasExited: false };

    private string Address => _addresses[Name];

    /// <summary>Switches to that user if the tests run as root.</summary>
    private string[] User => Platform.IsLinuxRoot && UserIds.Split(':') is [var uid, var gid]
        ? ["setpriv", "--reuid", uid, "--regid", gid, "--clear-groups", "--no-new-privs"]
        : [];

    /// <summary>Creates an empty volume with the same owner and mode as in the image.</summary>
    public async Task MakeVolumeAsync()
    {
        Directory.CreateDirectory(Volume);
        var creation = _image.Instructions.Single(instruction => instruction.Arguments.EndsWith("/system/data", StringComparison.Ordinal));
        if (User.Length > 0) await Command.SucceedAsync([.. creation.Arguments.Split(' ')[..^1], Volume]);
    }

    public void Start()
    {
        var entry = _image.Single("ENTRYPOINT").Exec;
        var init = Platform.Require(Path.GetFileName(entry[0]));
        string[] command = [.. User, init, .. entry[1..].Select(Mapped)];
        var start = new ProcessStartInfo(command[0]) { UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = Mapped(_image.Single("WORKDIR").Arguments) };
        foreach (var argument in command.Skip(1)) start.ArgumentList.Add(argument);
        start.Environment.Clear();
        foreach (var (name, value) in EnvironmentOfProcess()) start.Environment[name] = value;
        _process = Platform.Start(start);
        _process.OutputDataReceived += (_, line) => _output.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The image's HEALTHCHECK, as an engine runs it: in the container.</summary>
    public Task<(int Code, string Output)> CheckHealthAsync() => ExecAsync(_image.Single("HEALTHCHECK").Exec);

    /// <summary><c>docker exec</c>.</summary>
    public Task<(int Code, string Output)> ExecAsync(params string[] command) =>
        Command.RunAsync(
            [.. User, command[0].StartsWith('/') ? Mapped(command[0]) : Path.Combine(_app, command[0]), .. command[1..].Select(Mapped)],
            _app, EnvironmentOfProcess());

    /// <summary><c>docker stop</c>: sends SIGTERM, returns the exit code.</summary>
    public async Task<int> StopAsync(TimeSpan within)
    {
        Assert.Equal("SIGTERM", _image.Single("STOPSIGNAL").Arguments);
        Platform.Terminate(_process!.Id);
        await _process.WaitForExitAsync(TestContext.Current.CancellationToken).WaitAsync(within);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is null) return;
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private Dictionary<string, string> EnvironmentOfProcess()
    {
        var environment = _image.Environment;
        foreach (var (name, value) in _service.Environment) environment[name] = value;
        foreach (var (name, value) in environment) environment[name] = name == "PATH" ? value : Mapped(value);

        // Only outside a container: sets the path of .NET and ends the node with the tests.
        environment["DOTNET_ROOT"] = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        environment["GOSSIPCLUSTER__PARENT"] = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        return environment;
    }

    /// <summary>Replaces host names, addresses and paths of the container with local ones.</summary>
    private string Mapped(string value)
    {
        foreach (var mount in _service.Volumes.Select(volume => volume.Split(':')))
        {
            var (volume, path) = (mount[0], mount[1]);
            if (value.StartsWith(path, StringComparison.Ordinal)) return Path.Combine(_volumes, volume) + value[path.Length..];
        }

        if (value.StartsWith("/app", StringComparison.Ordinal)) return _app + value[4..];
        foreach (var (name, address) in _addresses) value = value.Replace($"{name}:", $"{address}:", StringComparison.Ordinal);
        value = value.Replace("[::]", "0.0.0.0", StringComparison.Ordinal);
        return value.Replace("0.0.0.0", Address, StringComparison.Ordinal).Replace("127.0.0.1", Address, StringComparison.Ordinal);
    }
}
