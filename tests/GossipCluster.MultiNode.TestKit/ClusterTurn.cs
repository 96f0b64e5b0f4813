using System.Globalization;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A permit to run clusters in a test. All test processes share a few permits, so that no test fails from overload.</summary>
/// <remarks>A permit is a file lock, which the system releases even if the process crashes. A test takes one permit for all its clusters, which prevents deadlocks.</remarks>
public sealed class ClusterTurn : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);
    private static long _givenBackAt = -1_000_000;
    private readonly FileStream _lock;

    private ClusterTurn(FileStream @lock) => _lock = @lock;

    // Most tests mainly wait, once their nodes have started. Published nodes start with much less CPU time, so more tests fit.
    private static int Count => Environment.ProcessorCount * (ProcessCluster.Published is null ? 1 : 2);

    /// <summary>Waits for a permit. End the test's clusters before you dispose the permit.</summary>
    public static ClusterTurn Take()
    {
        LongTests.RequireUnlessQuick();
        var folder = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), "gossip-test-turns")).FullName;

        // Waits after a release, so that other test processes get a permit.
        if (Environment.TickCount64 - Interlocked.Read(ref _givenBackAt) < 3 * CheckInterval.TotalMilliseconds) Thread.Sleep(3 * CheckInterval);
        while (true)
        {
            for (var turn = 0; turn < Count; turn++)
            {
                try
                {
                    return new ClusterTurn(new FileStream(Path.Combine(folder, turn.ToString(CultureInfo.InvariantCulture)), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
                }
                catch (IOException)
                {
                    // Another test has it.
                }
            }

            Thread.Sleep(CheckInterval);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Interlocked.Exchange(ref _givenBackAt, Environment.TickCount64);
        _lock.Dispose();
    }
}
