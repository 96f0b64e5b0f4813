using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace GossipCluster.Actors.Configuration;

/// <summary>Runs Akka's timers on a thread that wakes up only when a timer is due.</summary>
/// <remarks>
/// Akka's own scheduler wakes up a hundred times a second, which would be most of the CPU time of an idle node. Timers are accurate to
/// about a millisecond, and never early. A repeating timer keeps its rate and skips runs that it has missed. If its interval is a multiple
/// of 250 ms, its second run waits for the next such multiple of the clock, so that one wake-up serves all of these timers. A cancelled
/// timer is released when it would have been due.
/// </remarks>
public sealed class DueTimeScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    private static readonly TimeSpan Grain = TimeSpan.FromMilliseconds(250);

    private readonly long _origin = TimeProvider.System.GetTimestamp();

    // Also the monitor on which the thread waits. Timers that are due at the same time run in the order in which they were set.
    private readonly PriorityQueue<Due, (TimeSpan At, long Order)> _timers = new();
    private long _order;
    private bool _isStopped;

    /// <summary>Called by Akka.</summary>
    public DueTimeScheduler(Config scheduler, ILoggingAdapter log)
        : base(scheduler, log) => new Thread(RunAll) { Name = "gossip-timers", IsBackground = true }.UnsafeStart();

    /// <inheritdoc/>
    public override TimeSpan MonotonicClock => TimeProvider.System.GetElapsedTime(_origin);

    /// <inheritdoc/>
    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    /// <inheritdoc/>
    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    /// <summary>No timer runs any more.</summary>
    public void Dispose()
    {
        lock (_timers)
        {
            _isStopped = true;
            _timers.Clear();
            Monitor.Pulse(_timers);
        }
    }

    /// <inheritdoc/>
    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        Start(new Due(() => receiver.Tell(message, sender), Interval: null, cancelable), delay);

    /// <inheritdoc/>
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        Start(new Due(() => receiver.Tell(message, sender), interval, cancelable), initialDelay);

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) =>
        Start(new Due(action, Interval: null, cancelable), delay);

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) =>
        Start(new Due(action.Run, Interval: null, cancelable), delay);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        Start(new Due(action, interval, cancelable), initialDelay);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        Start(new Due(action.Run, interval, cancelable), initialDelay);

    /// <summary>When a repeating timer is due again, after a run that was due at <paramref name="last"/>.</summary>
    internal static TimeSpan NextRun(TimeSpan last, TimeSpan interval, TimeSpan now)
    {
        var next = last + interval < now ? now + interval : last + interval;
        var past = next.Ticks % Grain.Ticks;
        return past == 0 || interval.Ticks % Grain.Ticks != 0 ? next : next + Grain - TimeSpan.FromTicks(past);
    }

    private void Start(Due due, TimeSpan delay)
    {
        var now = MonotonicClock;
        Set(due, delay < TimeSpan.MaxValue - now ? now + delay : TimeSpan.MaxValue);
    }

    private void Set(Due due, TimeSpan at)
    {
        lock (_timers)
        {
            if (_isStopped) return;
            _timers.Enqueue(due, (at, _order++));
            if (ReferenceEquals(_timers.Peek(), due)) Monitor.Pulse(_timers);
        }
    }

    private void RunAll()
    {
        while (WaitForNext() is var (due, at))
        {
            if (due.Cancelable is { IsCancellationRequested: true }) continue;
            Run(due);
            if (due.Interval is { } interval) Set(due, NextRun(at, interval, MonotonicClock));
        }
    }

    /// <summary>Returns null once the scheduler has stopped.</summary>
    private (Due Due, TimeSpan At)? WaitForNext()
    {
        lock (_timers)
        {
            while (!_isStopped)
            {
                var left = _timers.TryPeek(out _, out var first) ? first.At - MonotonicClock : TimeSpan.MaxValue;
                if (left <= TimeSpan.Zero) return (_timers.Dequeue(), first.At);
                Monitor.Wait(_timers, (int)Math.Ceiling(Math.Min(left.TotalMilliseconds, int.MaxValue)));
            }

            return null;
        }
    }

    private void Run(Due due)
    {
        try
        {
            due.Action();
        }
        catch (Exception error)
        {
            // As in Akka's own scheduler, an action that fails does not stop the process.
            Log.Error(error, "A scheduled action failed");
        }
    }

    private sealed record Due(Action Action, TimeSpan? Interval, ICancelable? Cancelable);
}
