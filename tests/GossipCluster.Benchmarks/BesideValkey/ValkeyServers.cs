using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideValkey;

/// <summary>A primary and two replicas, each of which writes every change to its disk at once.</summary>
internal sealed class ValkeyServers : IDisposable
{
    private const int Count = 3;

    private readonly PortRange _ports = PortRange.Take();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-valkey-");
    private readonly List<Process> _processes = [];

    public int Port => _ports.First;

    public async Task StartAsync(string program)
    {
        Start(program, Port, "--min-replicas-to-write", "2");
        for (var replica = 1; replica < Count; replica++) Start(program, Port + replica, "--replicaof", "127.0.0.1", Invariant($"{Port}"));
        await Eventually.EqualAsync("+OK", _ => TryWriteAsync(), TimeSpan.FromMinutes(1));
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        _folder.Delete(recursive: true);
        _ports.Dispose();
    }

    private void Start(string program, int port, params string[] role)
    {
        var number = Invariant($"{port}");
        string[] network = ["--bind", "127.0.0.1", "--port", number, "--repl-diskless-sync-delay", "0"];
        string[] files = ["--dir", _folder.CreateSubdirectory(number).FullName, "--logfile", "log", "--save", ""];
        _processes.Add(Platform.Start(program, [.. network, .. files, "--appendonly", "yes", "--appendfsync", "always", .. role]));
    }

    private async Task<string> TryWriteAsync()
    {
        try
        {
            using var client = await RedisClient.ConnectAsync(Port);
            return await client.RunAsync("SET started yes");
        }
        catch (IOException refused)
        {
            return refused.Message;
        }
    }
}
