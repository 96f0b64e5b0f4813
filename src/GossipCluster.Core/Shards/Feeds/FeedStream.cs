using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Feeds;

/// <summary>
/// The changes of one scope that one replica sends to one node, in rounds. Each round ends with the clock that it completes.
/// </summary>
/// <remarks>
/// <code>
///   changes -> pending keys (each once) -> round (pending keys, clock at its start) -> parts of at most 64 KiB, current states -> the last one has the clock
/// </code>
/// With the last part of a round, the receiver has every change in the round's clock. States are read when a part is created, so no part
/// is older than the one before it.
/// </remarks>
internal sealed class FeedStream(Replica replica, FeedLimits limits, FeedScope scope, ulong call, bool isLive, Action<Func<Slicer, Sliced>> startWork)
{
    private const int KeysAheadMax = 256;

    private readonly Queue<Key> _round = new();
    private HashSet<Key> _pending = [];
    private bool _hasOverflown;
    private bool _inRound;
    private bool _isReset;
    private ulong? _walk;
    private DotSet _roundClock = DotSet.Empty;
    private DotSet? _position;
    private DotSet? _known;
    private DotSet? _toCover;
    private TimeSpan _coverUntil;
    private TimeSpan _nextRoundAt;
    private TimeSpan _sentAt;
    private int _sent;
    private int _acked;
    private int _transferCount = replica.Feed.TransferCount;
    private Dictionary<Key, DotSet>? _roundDots;

    // A part with a large key, which is encoded in slices. Nothing else is sent until it has its state.
    private CoordinationMessage.FeedPart? _large;
    private Slicer? _encoding;

    public FeedScope Scope => scope;

    public bool IsLive => isLive;

    /// <summary>True if keys have the dots of their changes, and no items. No keys follow a reset.</summary>
    public bool HasOnlyNames { get; init; }

    /// <summary>True for a catch-up that has sent everything, and for a stream that cannot complete its round.</summary>
    public bool IsOver { get; private set; }

    /// <summary>True while the stream has read a state that it has not sent yet.</summary>
    public bool IsEncoding => _large is not null;

    public TimeSpan ReceivedAt { get; set; }

    /// <summary>The shortest time between two rounds.</summary>
    public TimeSpan Interval { get; set; }

    /// <summary>True if there is something to send, or something depends on time.</summary>
    public bool IsBusy => !IsOver && (_toCover is not null || ((_inRound || _pending.Count > 0 || _hasOverflown) && HasRoom));

    private bool HasRoom => _sent - _acked < (isLive ? limits.WindowParts : 1);

    /// <summary>Starts or restarts the stream.</summary>
    /// <param name="known">What the reader has; null for nothing. Then a live stream starts with future changes, and a catch-up sends
    /// everything.</param>
    /// <param name="seen">What the reader has received beyond that.</param>
    /// <param name="now">The time.</param>
    public void Begin(DotSet? known, DotSet? seen, TimeSpan now)
    {
        (ReceivedAt, _sentAt) = (now, now);
        _known = known;
        var toCover = seen is null ? known : known is null ? seen : known.Union(seen);
        if (toCover is null) BeginRound();
        else (_toCover, _coverUntil) = (toCover, now + limits.CoverPatience);
    }

    /// <summary>Stops the work on a large key, because the stream has ended.</summary>
    public void Cancel() => _encoding?.Reset();

    public void Note(Key key)
    {
        if (_pending.Count < limits.PendingKeysMax) _pending.Add(key);
        else _hasOverflown = true;
    }

    public void Ack(int number, TimeSpan now)
    {
        ReceivedAt = now;
        if (number > _acked && number <= _sent) _acked = number;
    }

    /// <summary>Returns the next part; null if there is none now.</summary>
    public CoordinationMessage.FeedPart? Next(TimeSpan now)
    {
        if (IsOver || !HasRoom) return null;
        if (_large is not null) return TakeLarge(now);
        if (_toCover is { } toCover)
        {
            if (now < _coverUntil && !replica.Clock.Dominates(replica.Resolve(toCover))) return Heartbeat(now);
            _toCover = null;
            BeginRound();
        }

        if (HasOnlyNames && (_hasOverflown || _transferCount != replica.Feed.TransferCount)) SkipToNow();
        if (!_inRound && _hasOverflown)
        {
            // Find again what has changed since the last complete round. If that is impossible, send everything.
            _hasOverflown = false;
            _pending = new HashSet<Key>();
            StartRound();
            CatchUp(_position ?? DotSet.Empty);
        }

        if (!_inRound && _pending.Count > 0 && now >= _nextRoundAt)
        {
            StartRound();
            foreach (var key in _pending) _round.Enqueue(key);
            _pending.Clear();
            _nextRoundAt = now + Interval;
            if (HasOnlyNames) _roundDots = replica.Feed.DotsSince(_position!);
        }

        return _inRound ? PartOfRound(now) : Heartbeat(now);
    }

    private void BeginRound()
    {
        StartRound();

        // Changes that were recorded during the wait are found now, or the reader has them already.
        _pending.Clear();
        if (_known is { } known) CatchUp(known);
        else if (!isLive) TakeEverything();
    }

    private void StartRound()
    {
        (_inRound, _roundClock, _walk) = (true, replica.Clock, null);
        _round.Clear();
    }

    private void SkipToNow()
    {
        StartRound();
        _pending = [];
        _hasOverflown = false;
        _transferCount = replica.Feed.TransferCount;
        _isReset = true;
    }

    private void TakeEverything()
    {
        if (scope.IsKey) _round.Enqueue(scope.Key);
        else _walk = 0;
    }

    private void CatchUp(DotSet known)
    {
        // A single key is sent as it is, without a search for changes.
        if (scope.IsKey)
        {
            _round.Enqueue(scope.Key);
        }
        else if (replica.Feed.ChangedSince(known) is { } changed)
        {
            foreach (var key in changed)
            {
                if (scope.Covers(key)) _round.Enqueue(key);
            }
        }
        else
        {
            _isReset = true;
            TakeEverything();
        }
    }

    private CoordinationMessage.FeedPart? PartOfRound(TimeSpan now)
    {
        // A fallback has dropped its data after a handoff. The remaining keys would look deleted, so the reader must ask again.
        IsOver = !replica.HasAll(_roundClock);
        if (IsOver) return null;
        if (HasOnlyNames) return PartOfNames(now);
        if (_round.Count == 0 && _walk is { } from)
        {
            foreach (var key in replica.Feed.KeysFrom(from, out _walk))
            {
                if (scope.Covers(key)) _round.Enqueue(key);
            }

            // One step at a time, which covers a few thousand keys. The reader must know that the stream still exists.
            if (_round.Count == 0 && _walk is not null) return Heartbeat(now);
        }

        var builder = new KeyStates.Builder(replica.Table, replica.Clock, DotSet.Empty);
        var isReady = true;
        while (builder.BodyBytes < limits.PartBytesMax && _round.TryPeek(out var key) && !replica.IsLarge(key))
        {
            isReady = IsNextReady();
            if (!isReady) break;

            builder.Add(_round.Dequeue(), replica.Feed.ReportedTreeOf(key, Slicer.Unlimited).GetResult(), DotSet.Empty);
        }

        // Without heartbeats, the reader moves to another replica if this disk keeps failing.
        if (!isReady && builder.Count == 0) return null;
        if (builder.Count > 0 || !_round.TryDequeue(out var large)) return Send(NewPart(builder.Count > 0 ? builder.Build() : null), now);
        var part = _large = NewPart(states: null);
        startWork(async slicer => _large = part with { States = await replica.Feed.ValueStateOf(large, _encoding = slicer) });
        return TakeLarge(now);
    }

    /// <summary>If the next key is cold, begins to load it and those after it.</summary>
    private bool IsNextReady()
    {
        var durable = replica.Durable;
        return durable.Keys.ColdCount == 0
            || durable.Cold.TryWarm(_round.Take(KeysAheadMax).Select(name => durable.EntryOf(durable.HomeOf(name))));
    }

    private CoordinationMessage.FeedPart PartOfNames(TimeSpan now)
    {
        var builder = new KeyStates.Builder(replica.Table, _roundClock, DotSet.Empty);
        while (builder.BodyBytes < limits.PartBytesMax && _round.TryDequeue(out var key))
            builder.Add(key, ItemTree.Empty, _roundDots?.GetValueOrDefault(key) ?? DotSet.Empty);

        if (_round.Count == 0) _roundDots = null;
        return Send(NewPart(builder.Count > 0 ? builder.Build() : null), now);
    }

    private CoordinationMessage.FeedPart NewPart(Record? states)
    {
        var isComplete = _round.Count == 0 && _walk is null;
        return new CoordinationMessage.FeedPart(call, 0, _isReset, isComplete && !isLive, states, isComplete ? _roundClock : replica.Clock, isComplete);
    }

    private CoordinationMessage.FeedPart? TakeLarge(TimeSpan now) => _large!.States is null ? null : Send(_large, now);

    private CoordinationMessage.FeedPart Send(CoordinationMessage.FeedPart part, TimeSpan now)
    {
        if (part.IsComplete) (_inRound, _position) = (false, _roundClock);
        (_sentAt, _isReset, _large, _encoding, IsOver) = (now, false, null, null, part.IsLast);
        return part with { Number = ++_sent };
    }

    private CoordinationMessage.FeedPart? Heartbeat(TimeSpan now)
    {
        if (now - _sentAt < limits.Heartbeat) return null;
        _sentAt = now;
        var isQuiet = isLive && _toCover is null && !_inRound && _pending.Count == 0 && !_hasOverflown;
        if (isQuiet) _position = replica.Clock;
        return new CoordinationMessage.FeedPart(call, ++_sent, false, false, null, _position ?? DotSet.Empty, isQuiet);
    }
}
