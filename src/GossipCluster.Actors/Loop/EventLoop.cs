using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace GossipCluster.Actors.Loop;

/// <summary>A dispatcher with one thread. Messages between its actors wake no thread (docs/design.md#inside-a-node).</summary>
/// <remarks>
/// If one actor holds the thread for too long, the others continue on the thread pool, so that a huge write does not stop the heartbeats. The thread ends with the ActorSystem.
/// <para>
/// The thread sleeps on an <c>eventfd</c>, so systems other than 64-bit Linux use the ordinary dispatcher. Links and storage run on the
/// first loop, so one thread serves all links, and a journal thread waits for the disk. Application code never runs on a loop. Socket
/// threads parse small requests themselves, so that code must not block either.
/// </para>
/// </remarks>
internal sealed class EventLoop : MessageDispatcher
{
    private const int MessagesInTurn = 16;
    private static readonly TimeSpan SleepMax = TimeSpan.FromMinutes(1);

    [ThreadStatic]
    private static EventLoop? _current;

    private readonly ConcurrentQueue<IRunnable> _work = new();
    private readonly PriorityQueue<(IActorRef Actor, object Message), TimeSpan> _timers = new();
    private readonly WakeUp _wakeUp;
    private readonly LoopMetrics? _metrics;
    private long _overdueAt = long.MaxValue;
    private bool _isAsleep;
    private volatile bool _isStopped;

    private EventLoop(MessageDispatcherConfigurator configurator, ActorSystem system, string id, WakeUp wakeUp, bool blocks)
        : base(configurator)
    {
        (Id, Throughput, ShutdownTimeout, _wakeUp) = (id, MessagesInTurn, SleepMax, wakeUp);
        _metrics = blocks ? null : new LoopMetrics(Logging.GetLogger(system.EventStream, id, system.Settings.LogFormatter), Now);
        _ = system.WhenTerminated.ContinueWith(_ => Stop(), TaskScheduler.Default);
        new Thread(Run) { Name = id, IsBackground = true }.UnsafeStart();
    }

    /// <summary>The loop of the calling thread; null on other threads.</summary>
    public static EventLoop? Current => _current;

    private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>The dispatcher id of the loop with this number, which starts if necessary. On systems without a <see cref="WakeUp"/>, the id of the ordinary dispatcher.</summary>
    public static string IdOf(ActorSystem system, int number) => $"gossip-loop-{number}" is var id && TryRegister(system, id, blocks: false) ? id : Dispatchers.DefaultDispatcherId;

    /// <summary>Makes a dispatcher id a loop, unless the id is in use. False on systems without a <see cref="WakeUp"/>.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="id">The id, and the name of the thread.</param>
    /// <param name="blocks">True for a loop whose only actor waits for the disk. It is not measured.</param>
    public static bool TryRegister(ActorSystem system, string id, bool blocks)
    {
        if (WakeUp.Create() is not { } wakeUp) return false;
        system.Dispatchers.RegisterConfigurator(id, new Factory(system, id, wakeUp, blocks));
        return true;
    }

    /// <summary>Sends the calling actor a message after a delay. The message also arrives after a restart of the actor.</summary>
    public static void Remind(IActorContext actor, object message, TimeSpan delay)
    {
        if (_current is { } loop) loop._timers.Enqueue((actor.Self, message), Now + delay);
        else actor.System.Scheduler.ScheduleTellOnce(delay, actor.Self, message, ActorRefs.NoSender);
    }

    /// <summary>Runs work on this loop, outside any actor.</summary>
    public void Post(IRunnable work) => ExecuteTask(work);

    public override void Dispatch(ActorCell cell, Envelope envelope)
    {
        base.Dispatch(cell, envelope);
        if (_current != this && Environment.TickCount64 > Volatile.Read(ref _overdueAt)) MoveWorkToPool();
    }

    protected override void ExecuteTask(IRunnable run)
    {
        _work.Enqueue(run);
        if (_current == this) return;
        if (Interlocked.Exchange(ref _isAsleep, false)) _wakeUp.Wake();
        if (_isStopped) MoveWorkToPool();
    }

    protected override void Shutdown()
    {
        // Akka calls this when the loop has no actors. The node may start them again.
    }

    private void Stop()
    {
        _isStopped = true;
        _wakeUp.Wake();
    }

    private void MoveWorkToPool()
    {
        while (_work.TryDequeue(out var work)) ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
    }

    private void Run()
    {
        _current = this;
        while (!_isStopped)
        {
            // One round: the timers that are due, and the work that waits now.
            var start = Now;
            while (_timers.TryPeek(out var timer, out var due) && due <= start)
            {
                _timers.Dequeue();
                timer.Actor.Tell(timer.Message, ActorRefs.NoSender);
            }

            var count = _work.Count;
            for (var left = count; left > 0 && _work.TryDequeue(out var work); left--)
            {
                Volatile.Write(ref _overdueAt, Environment.TickCount64 + LoopMetrics.HeldMillisecondsMax);
                work.Run();
            }

            Volatile.Write(ref _overdueAt, long.MaxValue);
            if (count > 0) _metrics?.Held(start, Now);
            else Sleep(_timers.TryPeek(out _, out var next) ? next - start : SleepMax);
        }

        MoveWorkToPool();
    }

    private void Sleep(TimeSpan time)
    {
        // The exchange is a full fence: either this thread sees new work, or its sender sees the flag.
        Interlocked.Exchange(ref _isAsleep, true);
        if (_work.IsEmpty) _wakeUp.Sleep(time);
        Volatile.Write(ref _isAsleep, false);
    }

    private sealed class Factory : MessageDispatcherConfigurator
    {
        private readonly Lazy<EventLoop> _loop;

        public Factory(ActorSystem system, string id, WakeUp wakeUp, bool blocks)
            : base(ConfigurationFactory.ParseString($"id = {id}").WithFallback(system.Dispatchers.DefaultDispatcherConfig), system.Dispatchers.Prerequisites) =>
            _loop = new(() => new EventLoop(this, system, id, wakeUp, blocks));

        public override MessageDispatcher Dispatcher() => _loop.Value;
    }
}
