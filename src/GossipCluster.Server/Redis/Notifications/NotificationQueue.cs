namespace GossipCluster.Node.Redis.Notifications;

/// <summary>Passes notifications to a handler on the thread pool, in order and in batches. Thread-safe.</summary>
/// <remarks>Shards and links must not wait, so a full queue drops new notifications and counts them.</remarks>
internal sealed class NotificationQueue(long bytesMax, Func<List<Notification>, Task> handle)
{
    public const string Dropped = "keyspace events";

    private const int BatchBytesMax = 64 << 10;

    private readonly Lock _gate = new();

    // Null while no task drains it, so that a burst leaves no large array behind.
    private Queue<Notification>? _waiting;
    private long _bytes;

    public void Add(Notification notification)
    {
        lock (_gate)
        {
            if (_bytes + notification.HeapBytes > bytesMax)
            {
                RedisLimits.Count(Dropped);
                return;
            }

            var isIdle = _waiting is null;
            _waiting ??= new Queue<Notification>();
            _waiting.Enqueue(notification);
            _bytes += notification.HeapBytes;
            if (isIdle) _ = Task.Run(DrainAsync);
        }
    }

    /// <summary>A batch that fails, for example for lack of memory, must not stop the later ones.</summary>
    private async Task DrainAsync()
    {
        while (TakeBatch() is [_, ..] batch)
        {
            var handling = HandleAsync(batch);
            await handling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (handling.IsFaulted) batch.ForEach(_ => RedisLimits.Count(Dropped));
        }

        async Task HandleAsync(List<Notification> batch) => await handle(batch);
    }

    private List<Notification> TakeBatch()
    {
        List<Notification> batch = [];
        lock (_gate)
        {
            var before = _bytes;
            while (before - _bytes < BatchBytesMax && _waiting!.TryDequeue(out var next))
            {
                batch.Add(next);
                _bytes -= next.HeapBytes;
            }

            if (batch.Count == 0) _waiting = null;
        }

        return batch;
    }
}
