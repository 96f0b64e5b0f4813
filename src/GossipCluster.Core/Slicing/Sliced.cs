using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace GossipCluster.Core.Slicing;

/// <summary>The result of an async method that a <see cref="Slicer"/> may pause. Allocates nothing unless the method pauses.</summary>
/// <remarks>A <c>ValueTask</c> would not do: it may continue on another thread, and Core must be deterministic.</remarks>
[AsyncMethodBuilder(typeof(SlicedBuilder<>))]
internal readonly struct Sliced<T>(T result, PausedCall<T>? paused) : INotifyCompletion
{
    public bool IsCompleted => paused is null || paused.IsCompleted;

    public static implicit operator Sliced<T>(T result) => new(result, null);

    /// <summary>The result of work that has ended. Work with <see cref="Slicer.Unlimited"/> always has.</summary>
    public T GetResult() => paused is null ? result : paused.GetResult();

    public Sliced<T> GetAwaiter() => this;

    public void OnCompleted(Action continuation) => paused!.Caller = continuation;
}

/// <summary>A <see cref="Sliced{T}"/> without a result.</summary>
[AsyncMethodBuilder(typeof(SlicedBuilder))]
internal readonly struct Sliced(Sliced<bool> work) : INotifyCompletion
{
    public bool IsCompleted => work.IsCompleted;

    public void GetResult() => work.GetResult();

    public Sliced GetAwaiter() => this;

    public void OnCompleted(Action continuation) => work.OnCompleted(continuation);
}

/// <summary>An async method that has paused at least once.</summary>
internal sealed class PausedCall<T>
{
    private T _result = default!;
    private ExceptionDispatchInfo? _error;

    public bool IsCompleted { get; private set; }

    /// <summary>Continues the method.</summary>
    public Action Resume { get; set; } = null!;

    /// <summary>Continues the method that awaits this one; null if there is none.</summary>
    public Action? Caller { get; set; }

    public T GetResult()
    {
        _error?.Throw();
        return IsCompleted ? _result : throw new InvalidOperationException("The work has not ended.");
    }

    /// <summary>Passes the result or the exception to the caller. If there is no caller, throws the exception.</summary>
    public void End(T result, Exception? error)
    {
        (_result, _error, IsCompleted) = (result, error is null ? null : ExceptionDispatchInfo.Capture(error), true);
        if (Caller is { } caller) caller();
        else _error?.Throw();
    }
}

#pragma warning disable CA1822, IDE0060 // The compiler calls the members of these builders, and needs exactly these signatures.

/// <summary>See "task-like types" in the C# specification.</summary>
internal struct SlicedBuilder<T>
{
    private T _result;
    private PausedCall<T>? _paused;

    public readonly Sliced<T> Task => new(_result, _paused);

    public static SlicedBuilder<T> Create() => default;

    public readonly void Start<TMachine>(ref TMachine machine) where TMachine : IAsyncStateMachine => machine.MoveNext();

    public readonly void SetStateMachine(IAsyncStateMachine machine)
    {
    }

    public void SetResult(T result)
    {
        if (_paused is null) _result = result;
        else _paused.End(result, null);
    }

    public readonly void SetException(Exception error)
    {
        if (_paused is null) ExceptionDispatchInfo.Throw(error);
        _paused.End(default!, error);
    }

    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine) where TAwaiter : INotifyCompletion where TMachine : IAsyncStateMachine
    {
        if (_paused is null)
        {
            // The machine contains this builder. It is copied to the heap after the field is set, so both copies share the call.
            _paused = new PausedCall<T>();
            _paused.Resume = ((IAsyncStateMachine)machine).MoveNext;
        }

        awaiter.OnCompleted(_paused.Resume);
    }

    /// <summary>Only awaiters of tasks and other threads lead here.</summary>
    public readonly void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine) where TAwaiter : ICriticalNotifyCompletion where TMachine : IAsyncStateMachine =>
        throw new NotSupportedException("Sliced work can only await other sliced work.");
}

/// <inheritdoc cref="SlicedBuilder{T}"/>
internal struct SlicedBuilder
{
    private SlicedBuilder<bool> _builder;

    public readonly Sliced Task => new(_builder.Task);

    public static SlicedBuilder Create() => default;

    public readonly void Start<TMachine>(ref TMachine machine) where TMachine : IAsyncStateMachine => machine.MoveNext();

    public readonly void SetStateMachine(IAsyncStateMachine machine)
    {
    }

    public void SetResult() => _builder.SetResult(true);

    public readonly void SetException(Exception error) => _builder.SetException(error);

    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine) where TAwaiter : INotifyCompletion where TMachine : IAsyncStateMachine =>
        _builder.AwaitOnCompleted(ref awaiter, ref machine);

    public readonly void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine) where TAwaiter : ICriticalNotifyCompletion where TMachine : IAsyncStateMachine =>
        _builder.AwaitUnsafeOnCompleted(ref awaiter, ref machine);
}
