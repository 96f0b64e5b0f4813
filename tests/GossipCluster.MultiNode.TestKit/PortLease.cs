using System.Globalization;
using GossipCluster.Cli.Processes;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>Reserves a port for this test run until disposed, even while nothing listens on it.</summary>
/// <remarks>
/// If the system chose the port, another process could get it before the node listens, or after kill -9. These ports are therefore below the range from
/// which systems choose. A file lock reserves each port, and the system releases the lock even if this process crashes.
/// </remarks>
internal sealed class PortLease : IDisposable
{
    private const int First = 21_000;
    private const int Count = 9_000;
    private static int _next = Random.Shared.Next(Count);
    private readonly FileStream _lock;

    private PortLease(int port, FileStream @lock)
    {
        Port = port;
        _lock = @lock;
    }

    public int Port { get; }

    public static PortLease Take()
    {
        var folder = Path.Combine(Path.GetTempPath(), "gossip-test-ports");
        for (var attempt = 0; attempt < Count; attempt++)
        {
            var port = First + (int)((uint)Interlocked.Increment(ref _next) % Count);
            if (FileLock.TryTake(folder, port.ToString(CultureInfo.InvariantCulture)) is not { } held) continue;
            if (Ports.IsFree(port)) return new PortLease(port, held);
            held.Dispose();
        }

        throw new InvalidOperationException($"None of the ports {First} to {First + Count - 1} is free.");
    }

    public void Dispose() => _lock.Dispose();
}
