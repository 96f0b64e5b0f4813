using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Redis.Tracking;

/// <summary>The changes of a partition that had been reported at some moment.</summary>
internal readonly record struct ReportMark(DotSet Clock, long Number);

/// <summary>Knows which changes of one partition have been reported to the tracking clients, and so will not be reported again.</summary>
internal sealed class FollowedPartition(TrackingRules rules)
{
    // Keys that share a slot can invalidate each other's running reads, which does no harm.
    private const int SlotCount = 256;

    // Three heartbeats of a source, each of which brings its clock.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    // The number of the last report, by a hash of its key.
    private readonly long[] _reportedAt = new long[SlotCount];
    private long _number;

    // The clock of the feed's last complete round, and the changes beyond it that the writes of clients have reported.
    private DotSet _position = DotSet.Empty;
    private DotSet _announced = DotSet.Empty;

    // Both of them, and the clock of a round that has begun.
    private DotSet _reported = DotSet.Empty;

    // Changes that clients have seen, and the feed has not. The older ones must arrive by a deadline.
    private DotSet _awaited = DotSet.Empty;
    private DotSet _due = DotSet.Empty;
    private TimeSpan _dueAt;

    /// <summary>True while a source reports all further changes.</summary>
    public bool IsLive { get; private set; }

    public ReportMark Mark => new(_reported, _number);

    /// <summary>Begins after a gap. Any key may have changed while the running reads were on their way.</summary>
    public void Start(DotSet clock)
    {
        IsLive = true;
        _position = _reported = clock;
        _announced = _awaited = _due = DotSet.Empty;
        _number++;
        Array.Fill(_reportedAt, _number);
    }

    public void Stop() => IsLive = false;

    /// <summary>The feed has reported some of the changes in a clock, or all of them.</summary>
    public void Advance(DotSet clock, bool isComplete)
    {
        if (isComplete)
        {
            _position = clock;
            _announced = _announced.Except(clock);
            _awaited = _awaited.Except(clock);
            _due = _due.Except(clock);
        }

        _reported = clock.Union(_announced);
    }

    /// <summary>Those of the dots that neither the feed nor a client's write has reported.</summary>
    public DotSet NewOf(DotSet dots) => dots.Except(_position).Except(_announced);

    public void NoteReport(Key key)
    {
        _number++;
        _reportedAt[key.Hash % SlotCount] = _number;
    }

    /// <summary>The changes of a client's write were reported ahead of the feed.</summary>
    public void Announce(DotSet dots)
    {
        if (!IsLive) return;

        _announced = _announced.Union(dots);
        _reported = _reported.Union(dots);
        Await(dots);
    }

    /// <summary>A client has seen these changes. If their only disk is lost, no feed reports that they are gone.</summary>
    public void Await(DotSet dots) => _awaited = _awaited.Union(dots);

    /// <summary>True if each change of a key that a read has missed is still to be reported.</summary>
    /// <param name="key">The key.</param>
    /// <param name="seen">The clock of the read.</param>
    /// <param name="start">The <see cref="Mark"/> from before the read.</param>
    public bool IsCurrent(Key key, DotSet seen, ReportMark start)
    {
        var isOvertaken = rules.ChecksOvertaking && _reportedAt[key.Hash % SlotCount] > start.Number;
        return IsLive && (isOvertaken ? seen.Dominates(_reported) : !rules.ChecksLag || seen.Dominates(start.Clock));
    }

    /// <summary>Returns true if awaited changes are overdue. They are then given up, which is a gap.</summary>
    public bool GiveUpOverdue(TimeSpan now)
    {
        if (_due.IsEmpty)
        {
            _due = _awaited;
            _dueAt = now + Patience;
        }

        if (!IsLive || now < _dueAt || !rules.AwaitsSeenChanges) return false;

        // A round that has begun stays reported.
        var byFeed = _reported.Except(_announced);
        Start(_position);
        _reported = byFeed;
        return true;
    }
}
