using System.Threading.Channels;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The clients of this node that wait in a blocking pop, in one queue for each key. Thread-safe.</summary>
/// <remarks>
/// While the change feed says that a key exists, the first client of its queue is woken. An empty key costs no requests. In an atomic
/// database the first client is woken at once, and waits at the key's proposer.
/// </remarks>
internal sealed class PopWaiters(NodeStore store, TimeProvider clock)
{
    // The feed can show an element before a majority has it. So a client is woken again, after growing pauses.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<(Key Key, string Type), KeyQueue> _queues = [];

    public int Count { get; private set; }

    public int CountKeys()
    {
        lock (_gate) return _queues.Count;
    }

    /// <summary>Puts a client at the end of the queue of each key. It must <see cref="Leave"/> them.</summary>
    public Waiter Enter(string bucket, IEnumerable<ReadOnlyMemory<byte>> names, string type, bool isAtomic = false)
    {
        var typeName = (isAtomic ? BucketType.RedisAtomic : BucketType.Redis).Name;
        var keys = names.Select(name => Key.TryCreate(typeName, bucket, KeyCall.KeyOf(name), out var key, out var error)
            ? (key, type)
            : throw new RedisCommandException($"ERR {error}"));
        var waiter = new Waiter([.. keys.Distinct()]);
        lock (_gate)
        {
            var added = waiter.Keys.Count(key => !_queues.ContainsKey(key));
            RedisLimits.Check(_queues.Count + added, RedisLimits.AwaitedKeysMax, "keys of blocking pops on this node");
            foreach (var key in waiter.Keys)
            {
                if (!_queues.TryGetValue(key, out var queue))
                {
                    _queues[key] = queue = new KeyQueue { MayHaveElements = isAtomic };
                    if (isAtomic) waiter.Wake();
                    else _ = Task.Run(() => FollowAsync(key.Key, queue));
                }

                queue.Waiters.Add(waiter);
            }

            Count++;
        }

        return waiter;
    }

    /// <summary>True if it is the client's turn for one of its keys.</summary>
    public bool IsFirst(Waiter waiter)
    {
        lock (_gate) return Array.Exists(waiter.Keys, key => _queues[key].Waiters[0] == waiter);
    }

    /// <summary>There is enough for so many further clients. They try together with the first, and so can share its decision.</summary>
    public void WakeOthers(Waiter first, int count)
    {
        lock (_gate)
        {
            var others = first.Keys.SelectMany(key => _queues[key].Waiters).Where(waiter => waiter != first);
            foreach (var other in others.Take(count)) other.Wake();
        }
    }

    public void Leave(Waiter waiter)
    {
        lock (_gate)
        {
            Count--;
            foreach (var key in waiter.Keys)
            {
                var queue = _queues[key];
                queue.Waiters.Remove(waiter);
                if (queue.Waiters.Count == 0 && _queues.Remove(key)) _ = queue.End.CancelAsync();
                else if (queue.MayHaveElements) queue.Waiters[0].Wake();
            }
        }
    }

    private async Task FollowAsync(Key key, KeyQueue queue)
    {
        using var end = queue.End;
        try
        {
            while (true)
            {
                var copies = (store.Schema.Find(key.Type) ?? BucketType.Redis).N;
                var request = new FeedRequest(FeedScope.Of(key), copies) { Snapshot = true, IsBrief = true };
                if (store.Feeds.Watch(request) is FeedReply.Opened opened) await ReadAsync(opened.Watch, queue);

                // Without a feed, the first client checks the key once a second.
                await Task.Delay(PauseMax, clock, end.Token);
                Report(queue, mayHaveElements: true);
            }
        }
        catch (OperationCanceledException)
        {
            // The last client has left.
        }
    }

    private async Task ReadAsync(IFeedWatch opened, KeyQueue queue)
    {
        await using var feed = opened;
        var (exists, pause) = (false, PauseMax);
        while (await feed.ReadAsync(pause, queue.End.Token) is { End: null } batch)
        {
            queue.End.Token.ThrowIfCancellationRequested();
            if (batch.Events is [.., var last]) (exists, pause) = (last.Value is not null, PauseMin);
            else pause = pause * 2 < PauseMax ? pause * 2 : PauseMax;
            Report(queue, exists);
        }
    }

    private void Report(KeyQueue queue, bool mayHaveElements)
    {
        lock (_gate)
        {
            queue.MayHaveElements = mayHaveElements;
            if (mayHaveElements) queue.Waiters.FirstOrDefault()?.Wake();
        }
    }

    /// <summary>One blocking pop. If it is woken while it does not wait, its next wait ends at once.</summary>
    public sealed class Waiter((Key Key, string Type)[] keys)
    {
        private readonly Channel<bool> _woken = Channel.CreateBounded<bool>(1);

        public (Key Key, string Type)[] Keys => keys;

        public void Wake() => _woken.Writer.TryWrite(true);

        /// <summary>Returns false once the wait is cancelled.</summary>
        public async Task<bool> WaitAsync(CancellationToken cancel)
        {
            await ((Task)_woken.Reader.ReadAsync(cancel).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return !cancel.IsCancellationRequested;
        }
    }

    private sealed class KeyQueue
    {
        public List<Waiter> Waiters { get; } = [];

        public CancellationTokenSource End { get; } = new();

        public bool MayHaveElements { get; set; }
    }
}
