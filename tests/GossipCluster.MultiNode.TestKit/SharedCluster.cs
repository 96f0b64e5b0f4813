namespace GossipCluster.MultiNode.TestKit;

/// <summary>A fixture with three nodes for tests without faults, because starting nodes costs more than most tests.</summary>
/// <remarks>The nodes start when the first test asks for them. Each test must use keys and bucket types that no other test uses.</remarks>
public sealed class SharedCluster : IAsyncDisposable
{
    private readonly Lazy<Task<ProcessCluster>> _complete;
    private ProcessCluster? _cluster;

    /// <summary>Starts no node yet.</summary>
    public SharedCluster() => _complete = new(StartAsync);

    /// <summary>Waits until all nodes are ready and reach each other.</summary>
    public Task<ProcessCluster> CompleteAsync() => _complete.Value;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<ProcessCluster> StartAsync() => _cluster = await ProcessCluster.StartSharedAsync(nodes: 3, new ClusterPlan());
}
