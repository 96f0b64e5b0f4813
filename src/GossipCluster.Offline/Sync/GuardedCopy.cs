using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Sync;

/// <summary>Lets the application and the sync use the rules of a bucket in turn. All buckets of a file share one lock.</summary>
internal sealed class GuardedCopy(BucketCopy copy, Lock fileLock)
{
    private OfflineStatus _status = StatusOf(copy, new OfflineStatus());
    private bool _isClosed;

    /// <summary>Does not wait for the lock, so a user interface can read it while the disk is busy.</summary>
    public OfflineStatus Status => Volatile.Read(ref _status);

    public T Use<T>(Func<BucketCopy, T> call)
    {
        lock (fileLock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(OfflineBucket));
            var result = call(copy);
            _status = StatusOf(copy, _status);
            return result;
        }
    }

    public void Use(Action<BucketCopy> call) => Use(rules =>
    {
        call(rules);
        return true;
    });

    public void NoteConnection(bool isOnline, Exception? error)
    {
        lock (fileLock) _status = _status with { IsOnline = isOnline, LastError = error };
    }

    public void Close()
    {
        lock (fileLock) _isClosed = true;
    }

    private static OfflineStatus StatusOf(BucketCopy copy, OfflineStatus before) => before with
    {
        WaitingCount = copy.WaitingCount + copy.Stored.Kept.LostCount,
        FailedCount = copy.FailedCount,
        SavedCount = copy.Stored.Saved.All.Count,
        IsRecovering = copy.State.IsRecovering,
        LastSync = copy.LastSync,
        Reset = copy.Reset,
    };
}
