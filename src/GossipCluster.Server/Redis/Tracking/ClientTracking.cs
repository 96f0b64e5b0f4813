using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;

namespace GossipCluster.Node.Redis.Tracking;

/// <summary>Has a <see cref="TrackingHub"/> only while a client of this node has tracking on. Thread-safe.</summary>
internal sealed class ClientTracking(NodeStore store, ClusterDirectory directory, TimeProvider clock, ILogger<ClientTracking> log)
{
    private readonly Lock _gate = new();
    private TrackingHub? _hub;
    private int _clientCount;

    /// <inheritdoc cref="GossipCluster.Redis.Tracking.Tracker.Counts"/>
    public (int Clients, int Keys, int Items, int Prefixes) Counts => _hub?.Tracker.Counts ?? default;

    /// <summary>The caller must <see cref="Leave"/>.</summary>
    public TrackingHub Enter()
    {
        lock (_gate)
        {
            _clientCount++;
            return _hub ??= TrackingHub.Start(store, directory, clock, log);
        }
    }

    public void Leave()
    {
        lock (_gate)
        {
            _clientCount--;
            if (_clientCount > 0) return;

            _hub!.Stop();
            _hub = null;
        }
    }
}
