using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Feeds;

/// <summary>A part of a feed and its receiver, which may be this node.</summary>
public readonly record struct FeedDelivery(NodeName To, CoordinationMessage.FeedPart Part);

/// <summary>One replica as the source of change feeds. Pure: requests and time are inputs, parts are outputs.</summary>
/// <remarks>
/// Exists from the first request for its partition until no reader has asked for longer than readers may take to come back.
/// </remarks>
internal sealed class FeedSource
{
    private readonly Replica _replica;
    private readonly FeedLimits _limits;
    private readonly Action<Func<Slicer, Sliced>> _startWork;
    private readonly Dictionary<(NodeName Node, ulong Call), FeedStream> _streams = [];
    private readonly Dictionary<Key, List<FeedStream>> _byKey = [];
    private readonly Dictionary<byte[], List<FeedStream>> _byPrefix = new(BytesComparer.Instance);
    private readonly Dictionary<byte[], List<FeedStream>>.AlternateLookup<ReadOnlySpan<byte>> _ofPrefix;
    private readonly List<(NodeName Node, FeedStream Stream)> _encoding = [];
    private TimeSpan _keepUntil;

    /// <summary>Starts to follow the replica's changes. <paramref name="startWork"/> runs the slices of work on a key.</summary>
    public FeedSource(Replica replica, FeedLimits limits, Action<Func<Slicer, Sliced>> startWork)
    {
        (_replica, _limits, _startWork) = (replica, limits, startWork);
        _ofPrefix = _byPrefix.GetAlternateLookup<ReadOnlySpan<byte>>();
        replica.Feed.Watch(key => Note(key, isOnlyForNames: false), limits.JournalEntriesMax);
        replica.Feed.ExpiredKeyChanged = key => Note(key, isOnlyForNames: true);
    }

    /// <summary>The number of streams.</summary>
    public int StreamCount => _streams.Count;

    /// <summary>True if something depends on time.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Streams that ended because their reader was silent, since the start.</summary>
    public long Expired { get; private set; }

    /// <summary>A node requests changes, or asks this replica to record which keys change.</summary>
    public void Open(NodeName from, CoordinationMessage.FeedRequest request, TimeSpan now)
    {
        var hasOnlyNames = request.Kind == FeedRequestKind.Names;
        if (!hasOnlyNames) _keepUntil = now + _limits.ResumeWindow;
        if (request.Kind == FeedRequestKind.Keep) return;
        Remove((from, request.Call));
        var stream = new FeedStream(_replica, _limits, request.Scope, request.Call, request.Kind != FeedRequestKind.CatchUp,
            _startWork) { Interval = request.Interval, HasOnlyNames = hasOnlyNames };
        stream.Begin(request.Known, request.Seen, now);
        _streams.Add((from, request.Call), stream);
        if (stream.IsLive) ListOf(stream, create: true)!.Add(stream);
        IsBusy = true;
    }

    /// <summary>A node has processed a part and can take more.</summary>
    /// <returns>False if the stream no longer exists.</returns>
    public bool Ack(NodeName from, CoordinationMessage.FeedAck ack, TimeSpan now)
    {
        var stream = _streams.GetValueOrDefault((from, ack.Call));
        if (stream is not { HasOnlyNames: true }) _keepUntil = now + _limits.ResumeWindow;
        if (stream is null) return false;
        stream.Ack(ack.Number, now);
        stream.Interval = ack.Interval;
        IsBusy |= stream.IsBusy;
        return true;
    }

    public bool HasOnlyNames(NodeName from, ulong call) => _streams.GetValueOrDefault((from, call)) is { HasOnlyNames: true };

    /// <summary>A node ends its stream.</summary>
    public void Stop(NodeName from, ulong call) => Remove((from, call));

    /// <summary>Collects all parts that can be sent now.</summary>
    public void Step(TimeSpan now, List<FeedDelivery> deliveries)
    {
        IsBusy = false;
        List<(NodeName, ulong)>? over = null;
        foreach (var (to, stream) in _streams)
        {
            Step(to.Node, stream, now, deliveries);
            var isSilent = now - stream.ReceivedAt > _limits.Lease;
            if (isSilent) Expired++;
            if (isSilent || stream.IsOver) (over ??= []).Add(to);
            else IsBusy |= stream.IsBusy;
        }

        foreach (var id in over ?? []) Remove(id);
    }

    /// <summary>
    /// Ends this source if no reader has asked for longer than readers may take to come back. Returns whether it has ended.
    /// </summary>
    public bool TryEnd(TimeSpan now)
    {
        if (_streams.Count > 0 || now < _keepUntil) return false;
        _replica.Feed.Unwatch();
        return true;
    }

    /// <summary>
    /// A reader must get states in the order in which they were read, also across its streams. So while one of them encodes a large key, the others wait.
    /// They get their turn before that stream continues.
    /// </summary>
    private void Step(NodeName to, FeedStream stream, TimeSpan now, List<FeedDelivery> deliveries)
    {
        foreach (var (node, other) in _encoding)
        {
            if (node == to && other != stream && other.Scope.Flat.SequenceEqual(stream.Scope.Flat)) return;
        }

        var wasEncoding = stream.IsEncoding;
        while (stream.Next(now) is { } part)
        {
            deliveries.Add(new FeedDelivery(to, part));
            if (wasEncoding && _encoding.Remove((to, stream))) return;
        }

        if (stream.IsEncoding && !wasEncoding) _encoding.Add((to, stream));
    }

    private void Note(Key key, bool isOnlyForNames)
    {
        if (_byKey.Count > 0 && _byKey.TryGetValue(key, out var ofKey)) Tell(ofKey, key, isOnlyForNames);
        if (_byPrefix.Count == 0 || key.IsHidden) return;

        if (_ofPrefix.TryGetValue(key.BucketPrefix, out var ofBucket)) Tell(ofBucket, key, isOnlyForNames);
        if (_ofPrefix.TryGetValue(key.TypePrefix, out var ofType)) Tell(ofType, key, isOnlyForNames);
    }

    private void Tell(List<FeedStream> streams, Key key, bool isOnlyForNames)
    {
        foreach (var stream in streams)
        {
            if (isOnlyForNames && !stream.HasOnlyNames) continue;

            stream.Note(key);
            IsBusy = true;
        }
    }

    private List<FeedStream>? ListOf(FeedStream stream, bool create)
    {
        if (stream.Scope.IsKey)
        {
            if (!_byKey.TryGetValue(stream.Scope.Key, out var ofKey) && create) _byKey[stream.Scope.Key] = ofKey = [];
            return ofKey;
        }

        if (!_ofPrefix.TryGetValue(stream.Scope.Flat, out var ofBucket) && create) _byPrefix[stream.Scope.Flat.ToArray()] = ofBucket = [];
        return ofBucket;
    }

    private void Remove((NodeName Node, ulong Call) id)
    {
        if (!_streams.Remove(id, out var stream)) return;
        stream.Cancel();
        _encoding.Remove((id.Node, stream));
        if (!stream.IsLive || ListOf(stream, create: false) is not { } list) return;
        list.Remove(stream);
        if (list.Count > 0) return;
        if (stream.Scope.IsKey) _byKey.Remove(stream.Scope.Key);
        else _byPrefix.Remove(stream.Scope.Flat.ToArray());
    }

    private sealed class BytesComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
    {
        public static readonly BytesComparer Instance = new();

        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public int GetHashCode(byte[] obj) => (int)Core.Cluster.Placement.KeyHash.Of(obj);

        public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

        public int GetHashCode(ReadOnlySpan<byte> alternate) => (int)Core.Cluster.Placement.KeyHash.Of(alternate);

        public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
    }
}
