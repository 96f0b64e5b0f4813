namespace GossipCluster.Redis.Tracking;

/// <summary>The rules that keep caches current. The simulator breaks each, to show that its checks need it.</summary>
internal sealed record TrackingRules
{
    public static readonly TrackingRules Standard = new();

    /// <summary>A read is invalidated if its replica lacked a change that was reported before it began.</summary>
    public bool ChecksLag { get; init; } = true;

    /// <summary>A read is invalidated if a change of its key was reported while it ran.</summary>
    public bool ChecksOvertaking { get; init; } = true;

    /// <summary>Everything is invalidated if the feed may have left out changes.</summary>
    public bool InvalidatesAtGaps { get; init; } = true;

    /// <summary>Everything is invalidated if the feed does not get a change that a client has seen.</summary>
    public bool AwaitsSeenChanges { get; init; } = true;

    /// <summary>A key is invalidated when it expires by the clock of the replica that has read it.</summary>
    public bool TimesExpiry { get; init; } = true;

    /// <summary>The write of a tracking client invalidates its keys without waiting for the feed.</summary>
    public bool AnnouncesWrites { get; init; } = true;
}
