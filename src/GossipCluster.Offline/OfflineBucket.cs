using System.Diagnostics;
using GossipCluster.Client;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Recovery;
using GossipCluster.Offline.Sync;

namespace GossipCluster.Offline;

/// <summary>The documents of one bucket on a device. Reads and writes use only the file, and a write is durable when it returns.</summary>
/// <remarks>
/// Thread-safe. Events are raised on threads of the pool. A handler may read and write, but must not block until a sync ends.
/// A write throws <see cref="GossipClusterException"/> if it does not fit the local documents, and <see cref="IOException"/> if the
/// disk is full. Nothing is changed then.
/// </remarks>
public sealed partial class OfflineBucket
{
    private readonly DocumentJson _json;
    private readonly OfflineOptions _options;
    private readonly FailureResolver _resolver;
    private OfflineStatus _reported;
    private int _statusReportsDue;

    internal OfflineBucket(string name, GuardedCopy copy, SyncEndpoint endpoint, DocumentJson json, OfflineOptions options)
    {
        _json = json;
        _options = options;
        _reported = copy.Status;
        _resolver = new FailureResolver(name, copy, options.Clock);
        Name = name;
        Copy = copy;
        Loop = new SyncLoop(copy, new SyncExchange(name, copy, endpoint, options.Clock, ResolveAndReport), options, ReportStatus);
    }

    /// <summary>Raised after a write, a download, or the outcome of a change.</summary>
    public event EventHandler<DocumentsChangedEventArgs>? Changed;

    /// <summary>Raised when a change joins <see cref="FailedChanges"/>. A crash can lose the event, so also read that list.</summary>
    public event EventHandler<ChangeFailedEventArgs>? ChangeFailed;

    /// <summary>Raised when <see cref="Status"/> has changed.</summary>
    public event EventHandler<StatusChangedEventArgs>? StatusChanged;

    /// <summary>The name of the bucket.</summary>
    public string Name { get; }

    /// <inheritdoc cref="OfflineStatus"/>
    public OfflineStatus Status => Copy.Status;

    internal GuardedCopy Copy { get; }

    internal SyncLoop Loop { get; }

    /// <summary>Syncs now. Afterwards, all earlier changes have an outcome, and the copy has all that the bucket had at the call.</summary>
    /// <param name="cancel">Stops waiting. The sync goes on.</param>
    /// <exception cref="GossipClusterException">A request has failed. A refused change is no such failure.</exception>
    public Task SyncAsync(CancellationToken cancel = default) => Loop.SyncAsync().WaitAsync(cancel);

    /// <summary>Starts a sync without waiting for it, for example when the network is back. Errors go to <see cref="Status"/>.</summary>
    public void StartSync() => _ = Loop.SyncAsync();

    /// <summary>The changes that have no outcome yet, oldest first. That includes those that a restored cluster lacks.</summary>
    public IReadOnlyList<StoredChange> WaitingChanges() => Copy.Use(rules => rules.Stored.Unprocessed
        .Where(change => !KeptChange.IsRefusal(change))
        .Select(change => new StoredChange(this, change))
        .ToList());

    /// <summary>Gives up a waiting change. The next sync refuses it, unless an earlier attempt has reached the cluster.</summary>
    /// <returns>False if the change has an outcome, or is already going to be refused.</returns>
    public Task<bool> WithdrawAsync(StoredChange change, CancellationToken cancel = default)
    {
        var id = IdOf(change);
        return WriteAsync((rules, _) => rules.Withdraw(id), cancel);
    }

    /// <summary>The refused and uncertain changes, oldest first.</summary>
    public IReadOnlyList<FailedChange> FailedChanges() =>
        Copy.Use(rules => rules.Failed.Select(change => new FailedChange(this, change)).ToList());

    /// <summary>Deletes a failed change from the file. Returns false if it was dismissed or repeated before.</summary>
    public Task<bool> DismissAsync(FailedChange change, CancellationToken cancel = default)
    {
        var id = IdOf(change);
        return Task.Run(Dismiss, cancel);

        bool Dismiss()
        {
            var existed = Copy.Use(rules => rules.Dismiss(id));
            ReportStatus();
            return existed;
        }
    }

    /// <summary>Replaces a failed change with a new one that has the same steps. An uncertain change may then count twice.</summary>
    /// <remarks>A parked change that does not fit goes to the handler of conflicts.</remarks>
    /// <returns>False if it was dismissed or repeated before.</returns>
    /// <exception cref="GossipClusterException">
    /// The steps do not fit the local documents, or build on a refused change that was not repeated. The failed change stays.
    /// </exception>
    public Task<bool> RepeatAsync(FailedChange change, CancellationToken cancel = default)
    {
        var id = IdOf(change);
        return Task.Run(Repeat, cancel);

        bool Repeat()
        {
            if (_resolver.ResolveParked(id) is not { } resolved) return Write((rules, now) => rules.Repeat(id, now));

            Loop.NoteChange();
            Report(resolved);
            return true;
        }
    }

    /// <summary>Lets the sync go on after a <see cref="OfflineStatus.Reset"/>. It then saves and replaces the local documents.</summary>
    /// <remarks>Waiting changes become uncertain, except after a restore of the bucket. Without a reset, nothing happens.</remarks>
    public async Task AcceptResetAsync(CancellationToken cancel = default)
    {
        await Task.Run(() => Report(Copy.Use(rules => rules.AcceptReset())), cancel).ConfigureAwait(false);
        if (_options.SyncsInBackground) StartSync();
    }

    /// <summary>Returns false if the callback has made no change. The disk is never awaited on the caller's thread.</summary>
    internal Task<bool> WriteAsync(Func<BucketCopy, DateTimeOffset, Change?> make, CancellationToken cancel) =>
        Task.Run(() => Write(make), cancel);

    internal long IdOf(StoredChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        return change.Bucket == this ? change.Id : throw new ArgumentException("The change is of another bucket or copy.", nameof(change));
    }

    private bool Write(Func<BucketCopy, DateTimeOffset, Change?> make)
    {
        var change = Copy.Use(rules => make(rules, _options.Clock.GetUtcNow()));
        if (change is null) return false;

        Loop.NoteChange();
        if (change.ChangedKeys() is [_, ..] keys) Raise(Changed, new DocumentsChangedEventArgs(keys, isLocal: true));
        ReportStatus();
        return true;
    }

    private void ResolveAndReport(Received received, CancellationToken cancel)
    {
        RaiseFor(_resolver.HoldBack(received));
        Report(_resolver.Run(cancel));
    }

    private void Report(Received received)
    {
        RaiseFor(received);
        ReportStatus();
    }

    private void RaiseFor(Received received)
    {
        if (received.SavedKeys.Count > 0) Raise(DocumentsSaved, new DocumentsSavedEventArgs(received.SavedKeys));
        if (received.ChangedKeys.Count > 0) Raise(Changed, new DocumentsChangedEventArgs(received.ChangedKeys, isLocal: false));
        foreach (var change in received.Failed) Raise(ChangeFailed, new ChangeFailedEventArgs(new FailedChange(this, change)));
    }

    /// <summary>The first thread also reports for those that arrive meanwhile, so the last event has the newest status.</summary>
    private void ReportStatus()
    {
        if (Interlocked.Increment(ref _statusReportsDue) > 1) return;
        do
        {
            var status = Status;
            if (status != _reported) Raise(StatusChanged, new StatusChangedEventArgs(status));
            _reported = status;
        }
        while (Interlocked.Decrement(ref _statusReportsDue) > 0);
    }

    private void Raise<T>(EventHandler<T>? handlers, T data)
    {
        foreach (var handler in Delegate.EnumerateInvocationList(handlers))
        {
            try
            {
                handler(this, data);
            }
            catch (Exception failed)
            {
                // If a stored write threw, the application would make it a second time.
                Trace.TraceError($"A handler of the offline bucket '{Name}' has thrown: {failed}");
            }
        }
    }
}
