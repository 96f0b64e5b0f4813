using System.Runtime.CompilerServices;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>What a request spends its time on.</summary>
public enum TimeUse : byte
{
    /// <summary>It waits while its shard or its partition does other work.</summary>
    Queue,

    /// <summary>The shard works on it. If it is a write or a script, other writes of its partition wait.</summary>
    Run,

    /// <summary>It waits for the disk of this node.</summary>
    Disk,

    /// <summary>It waits for the answers of other nodes.</summary>
    Peers,

    /// <summary>It is a decision, and waits for a majority.</summary>
    Vote,
}

/// <summary>Divides the time of one request in its shard among the <see cref="TimeUse">uses</see>.</summary>
/// <remarks>
/// A request is timed if its <see cref="IReply{T}"/> derives from this class. A timer reads no clock of its own. It uses the time that each
/// input already has, so Core stays pure, and a quick request pays nothing for a clock. Traces would not do, because they are sampled
/// before it is known which request is slow.
/// <para>
/// The shard's tick shows whether the replica works for this request or for another one. So work that ends between two ticks counts as the
/// wait that follows it, and a pause of the process can count as <c>run</c>.
/// </para>
/// </remarks>
internal class RequestTimer(InputClock clock)
{
    private Milliseconds _spent;
    private TimeUse _use = TimeUse.Peers;
    private int _ticksOfWork;
    private TimeSpan _countedAt = clock.Now;
    private TimeSpan _stalled = clock.Stalled;

    public TimeSpan StartedAt { get; } = clock.Now;

    /// <summary>The number under which the request was forwarded, which both nodes know; 0 if it was not.</summary>
    public ulong Call { get; set; }

    /// <summary>True if its work has lasted for several ticks. A single tick can also find a small request at work.</summary>
    public bool IsSliced => _ticksOfWork > 2;

    /// <summary>The milliseconds of one use, up to the last <see cref="Enter"/>.</summary>
    public double this[TimeUse use] => _spent[(int)use];

    /// <summary>The time up to the current input belongs to the previous use, and the time from now on to this one.</summary>
    public void Enter(TimeUse next)
    {
        if (clock.Now != _countedAt) CountUpToNow();
        _use = next;
    }

    /// <summary>A tick has found the request in this use. Work shows only when it pauses, so it has begun before.</summary>
    public void Sample(TimeUse seen)
    {
        if (seen == TimeUse.Run)
        {
            _use = seen;
            _ticksOfWork++;
        }

        Enter(seen);
    }

    /// <summary>The request has only waited for another one, which has now ended. Its time has the same causes.</summary>
    public void Follow(RequestTimer other)
    {
        other.Enter(TimeUse.Run);
        var whole = clock.Now - other.StartedAt;
        var share = whole > TimeSpan.Zero ? (float)((clock.Now - _countedAt) / whole) : 0;
        for (var use = 0; use <= (int)TimeUse.Vote; use++) _spent[use] += share * other._spent[use];

        Call = other.Call;
        _ticksOfWork = other._ticksOfWork;
        _countedAt = clock.Now;
        _stalled = clock.Stalled;
    }

    /// <summary>Adds time that the shard's clock does not show: before the first input of the request, or within its last.</summary>
    public void Add(TimeUse use, TimeSpan time) => _spent[(int)use] += time.Ticks * (1f / TimeSpan.TicksPerMillisecond);

    private void CountUpToNow()
    {
        var stalled = clock.Stalled - _stalled;
        Add(_use, clock.Now - _countedAt - stalled);
        Add(_use == TimeUse.Run ? TimeUse.Run : TimeUse.Queue, stalled);
        _countedAt = clock.Now;
        _stalled = clock.Stalled;
    }

    [InlineArray((int)TimeUse.Vote + 1)]
    private struct Milliseconds
    {
        private float _first;
    }
}
