namespace GossipCluster.Offline;

/// <summary>Why a bucket does not sync until the application calls <see cref="OfflineBucket.AcceptResetAsync"/>.</summary>
public enum ResetCause
{
    /// <summary>The bucket is the one that the file knows.</summary>
    None,

    /// <summary>The bucket does not know this device: it was forgotten, or the cluster was replaced.</summary>
    MarkLost,

    /// <summary>A backup was restored into the bucket, so the device may have newer documents than the cluster.</summary>
    BucketRestored,

    /// <summary>The copy belongs to another user than the one who is signed in. The sync goes on when that user signs in again.</summary>
    OtherUser,
}

/// <summary>The state of one bucket on a device.</summary>
public sealed record OfflineStatus
{
    /// <summary>True if the last request has succeeded, or has only met the rate limit.</summary>
    public bool IsOnline { get; init; }

    /// <summary>The number of changes whose outcome the device does not know yet.</summary>
    public int WaitingCount { get; init; }

    /// <summary>The number of <see cref="OfflineBucket.FailedChanges"/>.</summary>
    public int FailedCount { get; init; }

    /// <summary>The number of <see cref="OfflineBucket.SavedDocuments"/>.</summary>
    public int SavedCount { get; init; }

    /// <summary>True while the device sends its changes to a restored cluster again, and compares its documents with it.</summary>
    public bool IsRecovering { get; init; }

    /// <summary>When the device last finished a download, by its own clock; null before the first one.</summary>
    public DateTimeOffset? LastSync { get; init; }

    /// <summary>Why the last sync has failed; null if it has succeeded.</summary>
    public Exception? LastError { get; init; }

    /// <inheritdoc cref="ResetCause"/>
    public ResetCause Reset { get; init; }
}
