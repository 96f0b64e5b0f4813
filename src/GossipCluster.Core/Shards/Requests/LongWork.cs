using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Gives patient requests more time while their replica is busy with one long piece of work.</summary>
/// <remarks>Other requests keep the timeout that they have asked for: see <see cref="Patience.OutlastsLongWork"/>.</remarks>
internal sealed class LongWork(RequestParts parts) : ShardPart
{
    /// <summary>The most that the time of one request grows.</summary>
    public static readonly TimeSpan ExtensionMax = TimeSpan.FromMinutes(30);

    // After the work here, the other replicas must do the same, and they may be slower.
    private const int TimeFactor = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private Dictionary<HostedReplica, object> _workOf = [];
    private TimeSpan _lookedAt;

    private ShardContext Shard => parts.Shard;

    public override void AddRoutes(Routes routes) =>
        routes.On<CoordinationMessage.Extended>((_, extended) => parts.Running[extended.Call]?.ExtendTo(Shard.Now + extended.Left));

    public override void Tick()
    {
        var elapsed = Shard.Now - _lookedAt;
        if (elapsed < Interval) return;

        _lookedAt = Shard.Now;
        var before = _workOf;
        _workOf = [];
        foreach (var request in parts.Running.All)
        {
            if (!WaitsHere(request) || WorkOf(request.Hosted) is not { } work) continue;

            _workOf[request.Hosted] = work;
            if (!ReferenceEquals(before.GetValueOrDefault(request.Hosted), work)) continue;

            var waited = Shard.Now - request.StartedAt;
            request.ExtendTo(request.EndsAt + (TimeFactor * (waited < elapsed ? waited : elapsed)));
        }
    }

    private static bool WaitsHere(KeyRequest request) =>
        request is { Phase: not RequestPhase.Routing, MayWait: false, Operation: ReturningOperation { Patience.OutlastsLongWork: true } };

    private object? WorkOf(HostedReplica hosted) =>
        hosted.Protocol.Commit.PausedWork ?? parts.LargeReads.GetValueOrDefault(hosted)?.FirstOrDefault();
}
