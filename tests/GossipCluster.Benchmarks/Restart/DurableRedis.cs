using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Benchmarks.Restart;

/// <summary>A redis-server with an append-only file, which can be killed and started again.</summary>
internal sealed class DurableRedis : IDisposable
{
    private readonly PortRange _ports = PortRange.Take();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-redis-");
    private Process? _process;

    public int Port => _ports.First;

    /// <summary>Returns the id of the process.</summary>
    public int Start()
    {
        string[] address = ["--bind", "127.0.0.1", "--port", $"{Port}"];
        string[] files = ["--dir", _folder.FullName, "--logfile", "log", "--save", "", "--appendonly", "yes", "--appendfsync", "always"];
        _process = Platform.Start("redis-server", [.. address, .. files]);
        return _process.Id;
    }

    public void Kill()
    {
        _process?.Kill(entireProcessTree: true);
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    public void Dispose()
    {
        Kill();
        _folder.Delete(recursive: true);
        _ports.Dispose();
    }
}
