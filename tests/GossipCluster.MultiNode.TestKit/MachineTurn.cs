using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A fixture of the test projects that load the machine with processes: only one of them runs at a time.</summary>
/// <remarks>
/// <c>dotnet test</c> runs projects side by side. With the long tests of two of them, a node can wait a minute for a processor. They take
/// turns by locking the file that GOSSIPCLUSTER_TURNS names. Without that variable, nothing waits.
/// </remarks>
public sealed class MachineTurn : IAsyncLifetime
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private FileStream? _lock;

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        if (Environment.GetEnvironmentVariable("GOSSIPCLUSTER_TURNS") is not { Length: > 0 } path) return;
        for (_lock = TryLock(path); _lock is null; _lock = TryLock(path))
            await Task.Delay(RetryInterval, TestContext.Current.CancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _lock?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static FileStream? TryLock(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None);
        }
        catch (IOException) when (File.Exists(path))
        {
            return null;
        }
    }
}
