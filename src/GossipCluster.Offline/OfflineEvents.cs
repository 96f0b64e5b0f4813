namespace GossipCluster.Offline;

/// <summary>The data of <see cref="OfflineBucket.Changed"/>.</summary>
public sealed class DocumentsChangedEventArgs(IReadOnlyList<string> keys, bool isLocal) : EventArgs
{
    /// <summary>The documents that may have been created, changed or deleted.</summary>
    public IReadOnlyList<string> Keys => keys;

    /// <summary>True for a write of the application, and false for the result of a sync.</summary>
    public bool IsLocal => isLocal;
}

/// <summary>The data of <see cref="OfflineBucket.ChangeFailed"/>.</summary>
public sealed class ChangeFailedEventArgs(FailedChange change) : EventArgs
{
    /// <summary>The change that was refused or is uncertain.</summary>
    public FailedChange Change => change;
}

/// <summary>The data of <see cref="OfflineBucket.StatusChanged"/>.</summary>
public sealed class StatusChangedEventArgs(OfflineStatus status) : EventArgs
{
    /// <summary>The new status.</summary>
    public OfflineStatus Status => status;
}

/// <summary>The data of <see cref="OfflineBucket.DocumentsSaved"/>.</summary>
public sealed class DocumentsSavedEventArgs(IReadOnlyList<string> keys) : EventArgs
{
    /// <summary>The documents that were saved, and then overwritten or deleted.</summary>
    public IReadOnlyList<string> Keys => keys;
}
