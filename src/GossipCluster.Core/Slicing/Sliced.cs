using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace GossipCluster.Core.Slicing;

/// <summary>The result of an async method that a <see cref="Slicer"/> may pause. Allocates nothing unless the method pauses.</summary>
/// <remarks>A <c>ValueTask</c> would not do: it may continue on another thread, and Core must be deterministic.</remarks>
[AsyncMethodBuilder(typeof(SlicedBuilder<>))]
public readonly struct Sliced<T>(T result, PausedCall<T>? paused) : INotifyCompletion
{
    /// <summary>False while the work is paused.</summary>
    public bool IsCompleted => paused is null || paused.IsCompleted;

    /// <summary>Work that has ended with this result.</summary>
    public static implicit operator Sliced<T>(T result) => new(result, null);

    /// <summary>The result of work that has ended. Work with <see cref="Slicer.Unlimited"/> always has.</summary>
    public T GetResult() => paused is null ? result : paused.GetResult();

    /// <summary>For <c>await</c>.</summary>
    public Sliced<T> GetAwaiter() => this;

    /// <inheritdoc/>
    public void OnCompleted(Action continuation) => paused!.Caller = continuation;
}

/// <summary>A <see cref="Sliced{T}"/> without a result.</summary>
[AsyncMethodBuilder(typeof(SlicedBuilder))]
public readonly struct Sliced(Sliced<bool> work) : INotifyCompletion
{
    /// <summary>False while the work is paused.</summary>
    public bool IsCompleted => work.IsCompleted;

    /// <summary>Ends an <c>await</c>. The work must be complete.</summary>
    public void GetResult() => work.GetResult();

    /// <summary>For <c>await</c>.</summary>
    public Sliced GetAwaiter() => this;

    /// <inheritdoc/>
    public void OnCompleted(Action continuation) => work.OnCompleted(continuation);
}

/// <summary>An async method that has paused at least once.</summary>
public sealed class PausedCall<T>
{
    private T _result = default!;
    private ExceptionDispatchInfo? _error;

    /// <summary>True once the call has returned.</summary>
    public bool IsCompleted { get; private set; }

    /// <summary>Continues the method.</summary>
    internal Action Resume { get; set; } = null!;

    /// <summary>Continues the method that awaits this one; null if there is none.</summary>
    internal Action? Caller { get; set; }

    /// <summary>What the call has returned.</summary>
    public T GetResult()
    {
        _error?.Throw();
        return IsCompleted ? _result : throw new InvalidOperationException("The work has not ended.");
    }

    /// <summary>Passes the result or the exception to the caller. If there is no caller, throws the exception.</summary>
    internal void End(T result, Exception? error)
    {
        (_result, _error, IsCompleted) = (result, error is null ? null : ExceptionDispatchInfo.Capture(error), true);
        if (Caller is { } caller) caller();
        else _error?.Throw();
    }
}

#pragma warning disable CA1822, IDE0060 // The compiler calls the members of these builders, and needs exactly these signatures.

/// <summary>See "task-like types" in the C# specification.</summary>
public struct SlicedBuilder<T>
{
    private T _result;
    private PausedCall<T>? _paused;

    /// <inheritdoc cref="AsyncValueTaskMethodBuilder{T}.Task"/>
    public readonly Sliced<T> Task => new(_result, _paused);

    /// <inheritdoc cref="AsyncValueTaskMethodBuilder{T}.Create"/>
    [SuppressMessage("Design", "CA1000", Justification = "The compiler looks for it here.")]
    public static SlicedBuilder<T> Create() => default;

    /// <inheritdoc cref="AsyncValueTaskMethodBuilder{T}.Start"/>
    public readonly void Start<TMachine>(ref TMachine machine) where TMachine : IAsyncStateMachine => machine.MoveNext();

    /// <summary>Does nothing, because the machine is kept only when it pauses.</summary>
    public readonly void SetStateMachine(IAsyncStateMachine machine)
    {
    }

    /// <summary>Ends the work with its result.</summary>
    public void SetResult(T result)
    {
        if (_paused is null) _result = result;
        else _paused.End(result, null);
    }

    /// <summary>Ends the work with an exception.</summary>
    public readonly void SetException(Exception error)
    {
        if (_paused is null) ExceptionDispatchInfo.Throw(error);
        _paused.End(default!, error);
    }

    /// <summary>Keeps the machine until the awaited work goes on.</summary>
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
public struct SlicedBuilder
{
    private SlicedBuilder<bool> _builder;

    /// <inheritdoc cref="AsyncValueTaskMethodBuilder.Task"/>
    public readonly Sliced Task => new(_builder.Task);

    /// <inheritdoc cref="AsyncValueTaskMethodBuilder.Create"/>
    public static SlicedBuilder Create() => default;

    /// <inheritdoc cref="AsyncValueTaskMethodBuilder.Start"/>
    public readonly void Start<TMachine>(ref TMachine machine) where TMachine : IAsyncStateMachine => machine.MoveNext();

    /// <summary>Does nothing, because the machine is kept only when it pauses.</summary>
    public readonly void SetStateMachine(IAsyncStateMachine machine)
    {
    }

    /// <summary>Ends the work.</summary>
    public void SetResult() => _builder.SetResult(true);

    /// <summary>Ends the work with an exception.</summary>
    public readonly void SetException(Exception error) => _builder.SetException(error);

    /// <summary>Keeps the machine until the awaited work goes on.</summary>
    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine) where TAwaiter : INotifyCompletion where TMachine : IAsyncStateMachine =>
        _builder.AwaitOnCompleted(ref awaiter, ref machine);

    /// <summary>Called by the compiler for an awaiter of another kind.</summary>
    public readonly void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine) where TAwaiter : ICriticalNotifyCompletion where TMachine : IAsyncStateMachine =>
        _builder.AwaitUnsafeOnCompleted(ref awaiter, ref machine);
}
