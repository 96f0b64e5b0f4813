namespace GossipCluster.Node.Network;

/// <summary>Ignores signals. The host of the process handles them and stops the hosts inside it.</summary>
internal sealed class NoLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
