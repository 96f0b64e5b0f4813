namespace GossipCluster.Client;

/// <summary>Lets the edits of one client that have had a conflict on a key run one after the other, so that few need a third run.</summary>
internal sealed class EditTurn(IGossipCluster client, DataKey key) : IDisposable
{
    // The queue only saves work. A callback that waits for another edit of its key must not block that edit for good.
    private static readonly TimeSpan LengthMax = TimeSpan.FromSeconds(1);

    private static readonly Lock Gate = new();
    private static readonly Dictionary<(IGossipCluster, DataKey), Task> LastTurns = [];

    private TaskCompletionSource? _end;
    private Timer? _limit;

    /// <summary>Waits for the edits that were queued earlier. Later calls return at once.</summary>
    public async Task TakeAsync(CancellationToken cancel)
    {
        if (_end is not null) return;

        _end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task previous;
        lock (Gate)
        {
            previous = LastTurns.GetValueOrDefault((client, key), Task.CompletedTask);
            LastTurns[(client, key)] = _end.Task;
        }

        await previous.WaitAsync(cancel);
        _limit = new Timer(_ => _end.TrySetResult(), state: null, LengthMax, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        if (_end is null) return;

        _limit?.Dispose();
        _end.TrySetResult();
        lock (Gate)
        {
            if (LastTurns.GetValueOrDefault((client, key)) == _end.Task) LastTurns.Remove((client, key));
        }
    }
}
