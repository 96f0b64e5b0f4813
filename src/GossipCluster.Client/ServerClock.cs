using System.Buffers.Binary;

namespace GossipCluster.Client;

/// <summary>Makes idempotency keys. They contain the time, which must be about that of the nodes: a node refuses a key that seems too old.</summary>
internal sealed class ServerClock(TimeProvider clock)
{
    // The Date header has whole seconds, and an answer takes time.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private long _ticksAhead;

    // The time in the newest id of a list's write that was acknowledged, in milliseconds since 1970 UTC.
    private long _orderedUpTo;

    // The time of the clock at that acknowledgement. A test's clock may stand still, while the ids run ahead of it.
    private long _orderedAtTicks;

    private DateTimeOffset Now => clock.GetUtcNow().AddTicks(Volatile.Read(ref _ticksAhead));

    /// <summary>Compares this machine's clock with the Date header of an answer. Returns true if the difference is new.</summary>
    public bool Note(DateTimeOffset? date)
    {
        if (date is not { } theirs) return false;
        var ahead = theirs - clock.GetUtcNow();
        if (ahead.Duration() <= Tolerance) ahead = TimeSpan.Zero;
        return (new TimeSpan(Interlocked.Exchange(ref _ticksAhead, ahead.Ticks)) - ahead).Duration() > Tolerance;
    }

    /// <summary>Returns a new UUID of version 7.</summary>
    public Guid NewId() => Guid.CreateVersion7(Now);

    /// <summary>Returns an id that is later than those of <see cref="NoteOrdered"/>. Its time orders the elements of a list.</summary>
    public async ValueTask<Guid> NewOrderedIdAsync(CancellationToken cancel)
    {
        var (now, next) = (Now, DateTimeOffset.FromUnixTimeMilliseconds(Volatile.Read(ref _orderedUpTo) + 1));
        var isSetBack = Volatile.Read(ref _orderedAtTicks) - now.UtcTicks > Tolerance.Ticks;
        if (next <= now || isSetBack) return Guid.CreateVersion7(now);

        // Without the wait, the ids of fast writes would run ahead of the clock.
        await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, cancel);
        return Guid.CreateVersion7(next);
    }

    /// <summary>A write to a list with this id was acknowledged.</summary>
    public void NoteOrdered(Guid id)
    {
        var madeAt = (long)(BinaryPrimitives.ReadUInt64BigEndian(id.ToByteArray(bigEndian: true)) >> 16);
        lock (_gate)
        {
            // A much earlier id means that the clock was set back.
            if (madeAt > _orderedUpTo || _orderedUpTo - madeAt > Tolerance.TotalMilliseconds) Volatile.Write(ref _orderedUpTo, madeAt);
            Volatile.Write(ref _orderedAtTicks, Now.UtcTicks);
        }
    }
}
