using GossipCluster.Commands.Nodes;

namespace GossipCluster.Node.Testing;

/// <summary>Follows the <see cref="DevFile"/>. Only nodes of <c>gossip dev</c> have this service.</summary>
internal sealed class DevFileWatcher(string path) : BackgroundService
{
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(500);

    private volatile DevFile? _file = DevFile.Read(path);

    public string? Dashboard => _file?.Dashboard;

    /// <summary>Whether the nodes with these ports cannot reach each other.</summary>
    public bool IsCut(int port, int other) => _file?.IsCut(port, other) == true;

    /// <inheritdoc cref="DevFile.DelayBetween"/>
    public TimeSpan DelayBetween(int port, int other) => _file?.DelayBetween(port, other) ?? TimeSpan.Zero;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(ReadInterval);
        while (await timer.WaitForNextTickAsync(stoppingToken)) _file = DevFile.Read(path) ?? _file;
    }
}
