namespace GossipCluster.Redis.Tracking;

/// <summary>The commands that a tracking client sends to one partition as one operation.</summary>
public sealed class TrackedRequest
{
    internal TrackedRequest(TrackingClient client, FollowedPartition partition)
    {
        Client = client;
        Partition = partition;
        Start = partition.Mark;
    }

    /// <summary>Set it before the first reply is passed to <see cref="Tracker.Answer"/>.</summary>
    public Footprint Footprint { get; set; } = Footprint.Unknown;

    internal TrackingClient Client { get; }

    internal FollowedPartition Partition { get; }

    internal ReportMark Start { get; }

    internal bool IsAnnounced { get; set; }

    /// <summary>True if the client wants no invalidations for the changes.</summary>
    internal bool IsSilent => Client.IgnoresOwnWrites && !Footprint.HasForeignChanges;

    internal ILookup<int, ReadKey> ReadsByCommand => field ??= Footprint.Reads.ToLookup(read => read.Command);
}
