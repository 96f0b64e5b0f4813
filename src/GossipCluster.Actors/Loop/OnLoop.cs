using System.Runtime.CompilerServices;
using Akka.Dispatch;

namespace GossipCluster.Actors.Loop;

/// <summary>Awaits a reply of the store, and continues on the event loop that made it. That saves a change of threads.</summary>
/// <remarks>Only for the node's own servers: the code that follows must be short and must never block. A plain <c>await</c> never continues on a loop.</remarks>
/// <param name="reply">The reply.</param>
/// <param name="isAllowed">False for a plain <c>await</c>.</param>
public readonly struct OnLoop<T>(ValueTask<T> reply, bool isAllowed) : ICriticalNotifyCompletion
{
    private readonly ValueTaskAwaiter<T> _reply = reply.GetAwaiter();

    /// <summary>For <c>await</c>.</summary>
    public bool IsCompleted => _reply.IsCompleted;

    /// <summary>For <c>await</c>.</summary>
    public OnLoop<T> GetAwaiter() => this;

    /// <summary>For <c>await</c>.</summary>
    public T GetResult() => _reply.GetResult();

    /// <inheritdoc/>
    public void OnCompleted(Action continuation) => _reply.OnCompleted(continuation);

    /// <inheritdoc/>
    public void UnsafeOnCompleted(Action continuation)
    {
        var before = SynchronizationContext.Current;
        if (isAllowed) SynchronizationContext.SetSynchronizationContext(SameLoop.Instance);
        _reply.UnsafeOnCompleted(continuation);
        SynchronizationContext.SetSynchronizationContext(before);
    }

    /// <summary>A task calls <see cref="Post"/> on the thread that completes it.</summary>
    private sealed class SameLoop : SynchronizationContext
    {
        public static readonly SameLoop Instance = new();

        public override void Post(SendOrPostCallback d, object? state)
        {
            if (EventLoop.Current is { } loop) loop.Post(new Continuation(d, state));
            else base.Post(d, state);
        }
    }

    private sealed class Continuation(SendOrPostCallback callback, object? state) : IRunnable
    {
        public void Run() => callback(state);

        public void Execute() => Run();
    }
}
