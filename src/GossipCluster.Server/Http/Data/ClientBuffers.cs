using System.Collections.Concurrent;

namespace GossipCluster.Node.Http.Data;

/// <summary>The memory that waits for clients: to read their replies and messages, or to finish their requests. Thread-safe.</summary>
/// <remarks>These clients are slowed or disconnected before the writes of others are refused.</remarks>
/// <param name="limitBytes">The memory that the process may use.</param>
/// <param name="clock">Measures how long a client has made no progress.</param>
internal sealed class ClientBuffers(long limitBytes, TimeProvider clock)
{
    /// <summary>After this time without progress, a client counts as stalled.</summary>
    public static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(3);

    // Disconnecting clients that hold less would free nothing of note.
    private const int NotableBytes = 1 << 20;

    private readonly ConcurrentDictionary<Holder, bool> _holders = [];
    private long _bytes;
    private long _messageBytes;
    private long _disconnected;

    /// <summary>All that clients hold. Small buffers do not count, because the number of connections limits them.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>How many clients were disconnected to free memory.</summary>
    public long Disconnected => Volatile.Read(ref _disconnected);

    /// <summary>True if clients must read their replies before they get more.</summary>
    public bool IsOver => Bytes > limitBytes / 8;

    /// <param name="disconnect">Closes the connection. Any thread may call it.</param>
    public Holder Open(Action disconnect) => new(this, disconnect);

    /// <summary>Counts a published message once, until all its subscribers have released it.</summary>
    public SharedMessage Share(long bytes) => new(this, bytes);

    /// <summary>Disconnects the clients that make no progress. Returns what they hold, which is about to be free.</summary>
    public long DisconnectStalled()
    {
        if (Bytes < NotableBytes) return 0;

        var bytes = 0L;
        foreach (var (holder, _) in _holders)
        {
            if (clock.GetElapsedTime(holder.ProgressAt) < StalledAfter) continue;

            bytes += holder.Bytes;
            holder.Disconnect();
        }

        return bytes;
    }

    /// <summary>Messages cannot wait. While they take too much, the subscriber that is furthest behind is disconnected.</summary>
    /// <param name="roomBytes">What is left until writes are refused.</param>
    public void LimitMessages(long roomBytes)
    {
        var bytesMax = Math.Clamp(roomBytes, limitBytes / 64, limitBytes / 16);
        var excess = Volatile.Read(ref _messageBytes) - bytesMax;
        if (excess <= 0) return;

        var subscribers = _holders.Keys.Where(holder => holder.IsSubscriber).Select(holder => (Holder: holder, holder.Bytes));
        foreach (var (holder, bytes) in subscribers.OrderByDescending(subscriber => subscriber.Bytes))
        {
            holder.Disconnect();
            excess -= bytes;
            if (excess <= 0) return;
        }
    }

    private long Now => clock.GetTimestamp();

    private void Add(long bytes, long messageBytes)
    {
        Interlocked.Add(ref _bytes, bytes);
        Interlocked.Add(ref _messageBytes, messageBytes);
    }

    /// <summary>One buffer of one connection. Only one thread at a time may change it.</summary>
    public sealed class Holder(ClientBuffers all, Action disconnect) : IDisposable
    {
        private long _ownBytes;
        private long _ownMessageBytes;
        private int _isDisconnected;

        /// <summary>What the client holds, including shared messages.</summary>
        public long Bytes { get; private set; }

        public bool IsSubscriber { get; set; }

        public long ProgressAt { get; private set; }

        /// <summary>The client holds so many bytes now. Of these, <see cref="Share"/> has counted <paramref name="sharedBytes"/>.</summary>
        public void Set(long bytes, long sharedBytes = 0)
        {
            if (bytes == 0 && Bytes == 0) return;

            if (Bytes == 0) NoteProgress();
            if (Bytes == 0) all._holders[this] = true;
            else if (bytes == 0) all._holders.TryRemove(this, out _);

            var own = bytes - sharedBytes;
            var ofMessages = IsSubscriber ? own : 0;
            all.Add(own - _ownBytes, ofMessages - _ownMessageBytes);
            Bytes = bytes;
            _ownBytes = own;
            _ownMessageBytes = ofMessages;
        }

        /// <summary>Like <see cref="Set"/>, and makes room if that is too much. The caller must hold no lock.</summary>
        public void Take(long bytes)
        {
            Set(bytes);
            if (all.IsOver) all.DisconnectStalled();
        }

        public void NoteProgress() => ProgressAt = all.Now;

        public void Disconnect()
        {
            if (Interlocked.Exchange(ref _isDisconnected, 1) == 1) return;

            Interlocked.Increment(ref all._disconnected);
            MemoryMetrics.CountDisconnect();
            disconnect();
        }

        public void Dispose() => Set(0);
    }

    /// <summary>A message that the outputs of several subscribers refer to. Its creator and each of them disposes it once.</summary>
    public sealed class SharedMessage : IDisposable
    {
        private readonly ClientBuffers _all;
        private int _owners = 1;

        public SharedMessage(ClientBuffers all, long bytes)
        {
            _all = all;
            Bytes = bytes;
            all.Add(bytes, bytes);
        }

        public long Bytes { get; }

        public SharedMessage AddOwner()
        {
            Interlocked.Increment(ref _owners);
            return this;
        }

        public void Dispose()
        {
            if (Interlocked.Decrement(ref _owners) == 0) _all.Add(-Bytes, -Bytes);
        }
    }
}
