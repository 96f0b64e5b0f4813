using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Redis.Tracking;

/// <summary>Decides which keys the Redis clients of one node must drop from their caches.</summary>
/// <remarks>
/// Invariant: if a client has a reply that lacks a change of its key, then an invalidation waits for that client, or the key is tracked
/// and the change is still to be reported. There are two feeds of names, for the plain and for the atomic databases.
/// <para>
/// Reads and feeds can use different replicas, so the order of their messages proves nothing, and the tracker compares their clocks. If
/// replicas kept the tracked keys instead, these tables would have to survive failovers and changes of the ring. The tracker takes the
/// <see cref="Footprint"/> of a request when the reply is written, so no invalidation on that connection can overtake the reply.
/// </para>
/// <list type="bullet">
/// <item>If the feed has reported a write that a read did not see, the read is invalidated at once.</item>
/// <item>
/// A read can see a write that never reaches the feed, because its disk is lost. If the feed lacks such dots for 15 s, everything is
/// invalidated.
/// </item>
/// <item>
/// A node with a slower clock can return a value after the feed has reported its expiry. So the footprint has the time that is left, and
/// the tracker sets a timer.
/// </item>
/// <item>
/// A client can read from its cache right after its write. So its changes are reported with the reply, and the feed's report of the same
/// dots is ignored.
/// </item>
/// </list>
/// <para>
/// Each node with a tracking client receives the names of all changed keys. A clock covers a whole partition, so a read from a lagging
/// replica is invalidated even if its own key is current. Each process numbers its connections from a random start, so a REDIRECT that
/// reaches another node finds no connection.
/// </para>
/// </remarks>
/// <param name="bytesMax">The memory for tracked keys. To stay below it, the keys with the oldest reads are invalidated.</param>
public sealed class Tracker(long bytesMax)
{
    // The clocks of nodes differ by less. So the feed reports a later expiry after the read, which is enough for a client with prefixes.
    private const long NearExpiryMs = 60_000;

    // A key with a longer life is invalidated after this time, which no TimeSpan overflows.
    private const long LifeMsMax = 365L * 24 * 3600 * 1000;

    // For all clients together. Each has an equal share.
    private const int WaitingKeysMax = 500_000;

    // The time for a reply to arrive before its invalidation does on another connection.
    private static readonly TimeSpan RedirectDelay = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<(bool IsAtomic, int Number), FollowedPartition> _partitions = [];
    private readonly HashSet<TrackingClient> _clients = [];
    private readonly HashSet<TrackingClient> _ready = [];
    private readonly TrackedKeys _keys = new();
    private long _readCount;

    /// <summary>The prefixes of all clients.</summary>
    public TrackedPrefixes Prefixes { get; } = new();

    /// <summary>The numbers of clients, of different keys, of pairs of client and key, and of different prefixes.</summary>
    public (int Clients, int Keys, int Items, int Prefixes) Counts => (_clients.Count, _keys.KeyCount, _keys.Count, Prefixes.Count);

    /// <summary>How many partitions of both feeds have a source.</summary>
    public int LiveCount => _partitions.Values.Count(partition => partition.IsLive);

    /// <summary>The keys that were invalidated to make room, since the start.</summary>
    public long Evicted { get; private set; }

    internal TrackingRules Rules { get; init; } = TrackingRules.Standard;

    /// <summary>A client has turned tracking on.</summary>
    public void Add(TrackingClient client) => _clients.Add(client);

    /// <summary>A client has turned tracking off, or is gone.</summary>
    public void Remove(TrackingClient client)
    {
        if (!_clients.Remove(client)) return;

        _ready.Remove(client);
        _keys.RemoveAll(client);
        Prefixes.Remove(client);
        _ = client.Take();
    }

    /// <summary>Call it before the request is sent.</summary>
    public TrackedRequest Begin(TrackingClient client, bool isAtomic, int partition) => new(client, PartitionOf(isAtomic, partition));

    /// <summary>The reply to a command is on its way to the client, so that no invalidation can come before it.</summary>
    /// <param name="request">The request.</param>
    /// <param name="command">The place of the command in it.</param>
    /// <param name="isCached">False if the client does not keep this reply.</param>
    /// <param name="now">The time.</param>
    public void Answer(TrackedRequest request, int command, bool isCached, TimeSpan now)
    {
        if (!request.Footprint.IsKnown) InvalidateAll(request.Client);
        if (!request.IsAnnounced && Rules.AnnouncesWrites) Announce(request);
        if (!isCached) return;

        foreach (var read in request.ReadsByCommand[command]) Track(request, read, now);
    }

    /// <summary>Takes the next notice of a feed.</summary>
    public void Receive(bool isAtomic, in FeedNotice notice)
    {
        var partition = PartitionOf(isAtomic, notice.Partition);
        if (notice.Part is not { } part)
        {
            Lose(partition);
            return;
        }

        KeyStates? names = null;
        var isDamaged = part.States is { } record && !KeyStates.TryRead(record.Bytes, new ReplicaTable(), out names, out _);
        if (!partition.IsLive || part.IsReset || isDamaged)
        {
            partition.Start(part.Clock);
            NoteGap(partition);
            return;
        }

        foreach (var (key, dots, _) in names?.Entries ?? [])
        {
            var news = partition.NewOf(dots);
            if (dots.IsEmpty || !news.IsEmpty) Report(partition, key, news);
        }

        if (part.IsComplete) partition.Advance(part.Clock, isComplete: true);
        else if (names is not null) partition.Advance(names.Clock, isComplete: false);
    }

    /// <summary>A feed has ended.</summary>
    public void Lose(bool isAtomic)
    {
        foreach (var partition in _partitions.Where(partition => partition.Key.IsAtomic == isAtomic)) Lose(partition.Value);
    }

    /// <summary>Handles expiry and deadlines.</summary>
    public void Tick(TimeSpan now)
    {
        while (_keys.FirstToExpire is { } first && first.ExpiresAt <= now) Drop(first);
        foreach (var partition in _partitions.Values)
        {
            if (partition.GiveUpOverdue(now)) NoteGap(partition);
        }
    }

    /// <summary>Makes a client empty its cache.</summary>
    public void InvalidateAll(TrackingClient client)
    {
        client.InvalidateAll();
        _ready.Add(client);
    }

    /// <summary>To be repeated while a partition has no source. Clients with prefixes may read on other connections.</summary>
    public void InvalidatePrefixes()
    {
        foreach (var client in _clients.Where(client => client.Prefixes.Count > 0)) InvalidateAll(client);
    }

    /// <summary>The clients that have got invalidations since the last call.</summary>
    public TrackingClient[] TakeReady()
    {
        TrackingClient[] ready = [.. _ready];
        _ready.Clear();
        return ready;
    }

    /// <summary>Returns what must be sent to a client, and stops tracking these keys; null if there is nothing.</summary>
    /// <remarks>The feed can report a write before its reply comes. So wait while a client that ignores its own writes runs one.</remarks>
    public Invalidation? Take(TrackingClient client)
    {
        if (!client.HasInvalidations) return null;

        var invalidation = client.Take();
        if (invalidation.Keys is null) _keys.RemoveAll(client);
        foreach (var key in invalidation.Keys ?? []) _keys.Remove(client, key);
        return invalidation;
    }

    private FollowedPartition PartitionOf(bool isAtomic, int number)
    {
        if (_partitions.TryGetValue((isAtomic, number), out var partition)) return partition;

        partition = new FollowedPartition(Rules);
        _partitions.Add((isAtomic, number), partition);
        return partition;
    }

    /// <summary>A client reads from its cache right after its write, which is too early for the feed.</summary>
    private void Announce(TrackedRequest request)
    {
        request.IsAnnounced = true;
        var all = new DotSet.Builder();
        foreach (var (key, dots) in request.Footprint.Changes)
        {
            var news = request.Partition.NewOf(dots);
            if (!news.IsEmpty) Report(request.Partition, key, news);
            if (request.IsSilent) request.Client.Withdraw(key, dots);
            all.Add(news);
        }

        request.Partition.Announce(all.ToSet());
    }

    private void Track(TrackedRequest request, ReadKey read, TimeSpan now)
    {
        var (client, partition) = (request.Client, request.Partition);
        var hasPrefixes = client.Prefixes.Count > 0;
        if (hasPrefixes && !TrackedPrefixes.Covers(client, read.Key)) return;
        if ((read.ChangesLater && !request.IsSilent) || !partition.IsCurrent(read.Key, request.Footprint.Clock, request.Start))
        {
            if (client.Redirects && !read.ChangesLater) Keep(client, read.Key, DotSet.Empty, now + RedirectDelay);
            else Invalidate(client, read.Key, DotSet.Empty);
            return;
        }

        var ahead = partition.NewOf(request.Footprint.Clock);
        partition.Await(ahead);
        client.Partitions.Add(partition);
        if (hasPrefixes && read.LifeMs is 0 or > NearExpiryMs) return;

        var expires = read.LifeMs > 0 && Rules.TimesExpiry;
        Keep(client, read.Key, ahead, expires ? now + TimeSpan.FromMilliseconds(Math.Min(read.LifeMs, LifeMsMax)) : TimeSpan.MaxValue);
    }

    private void Keep(TrackingClient client, Key key, DotSet ahead, TimeSpan expiresAt)
    {
        // The client may still have the reply to another command on this key.
        if (_keys.Remove(client, key) is { } earlier)
        {
            ahead = ahead.Intersect(earlier.Ahead);
            if (earlier.ExpiresAt < expiresAt) expiresAt = earlier.ExpiresAt;
        }

        _readCount++;
        var tracked = new TrackedKey(client, key, _readCount, ahead, expiresAt);
        while (_keys.Bytes + tracked.Bytes > bytesMax && _keys.Oldest is { } oldest)
        {
            Evicted++;
            Drop(oldest);
        }

        _keys.Add(tracked);
    }

    /// <summary>The dots are empty if they are unknown, or if the key has expired.</summary>
    private void Report(FollowedPartition partition, Key key, DotSet dots)
    {
        partition.NoteReport(key);
        foreach (var client in Prefixes.ClientsOf(key)) Invalidate(client, key, dots);
        foreach (var tracked in _keys.Of(key))
        {
            if (dots.IsEmpty || !tracked.Ahead.Dominates(dots)) Invalidate(tracked.Client, key, dots);
        }
    }

    private void Lose(FollowedPartition partition)
    {
        if (partition.IsLive) NoteGap(partition);
        partition.Stop();
    }

    private void NoteGap(FollowedPartition partition)
    {
        if (!Rules.InvalidatesAtGaps) return;

        foreach (var client in _clients.Where(client => client.Prefixes.Count > 0 || client.Partitions.Contains(partition)))
            InvalidateAll(client);
    }

    private void Drop(TrackedKey tracked)
    {
        _keys.Remove(tracked.Client, tracked.Key);
        Invalidate(tracked.Client, tracked.Key, DotSet.Empty);
    }

    private void Invalidate(TrackingClient client, Key key, DotSet dots)
    {
        client.Invalidate(key, dots, WaitingKeysMax / _clients.Count);
        _ready.Add(client);
    }
}
