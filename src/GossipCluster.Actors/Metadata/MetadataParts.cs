using Akka.Event;
using GossipCluster.Actors.Membership;

namespace GossipCluster.Actors.Metadata;

/// <summary>What <see cref="LocalChanges"/>, <see cref="StartRunner"/> and <see cref="MetadataReceiver"/> share.</summary>
internal sealed class MetadataParts(TimeProvider clock)
{
    private readonly long _startedAt = clock.GetTimestamp();

    public required LocalNode Node { get; init; }

    public required OwnCluster Cluster { get; init; }

    public required ClusterDirectory Directory { get; init; }

    public required StagedTable Table { get; init; }

    public required PeerExchange Peers { get; init; }

    public required NodeStart Start { get; init; }

    public required MetadataTimers Timers { get; init; }

    public required MetadataWriter Writer { get; init; }

    public required MetadataSender Sender { get; init; }

    public required ViewSubscribers Subscribers { get; init; }

    public required ILoggingAdapter Log { get; init; }

    /// <summary>The time since the actor started.</summary>
    public TimeSpan Now => clock.GetElapsedTime(_startedAt);
}
