using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>The result of an <see cref="AtomicBatch"/>: the state of the key after each operation that has asked for it.</summary>
public sealed record BatchResult : OperationResult
{
    internal static readonly Form<BatchResult> Form =
        Forms.ListOf(StepResult.Form).As(steps => new BatchResult(steps), result => result._steps);

    private const int StepOverheadBytes = 32;

    private readonly IReadOnlyList<StepResult> _steps;

    internal BatchResult(IReadOnlyList<StepResult> steps) => _steps = steps;

    /// <inheritdoc/>
    public override long Size => _steps.Sum(step => (long)StepOverheadBytes + (step is StepResult.State state ? state.Bytes.Length : 0));

    /// <inheritdoc/>
    public override bool HasData => _steps.Any(step => step is StepResult.State);

    /// <summary>One key for each operation. Its value is null if the key does not exist, or was not asked for.</summary>
    public IEnumerable<KeyReader> ReadKeys() => _steps.Select(Read);

    /// <summary>For each operation, the number that its <see cref="KeyNumbering"/> has given; null for other operations.</summary>
    public IEnumerable<long?> ReadNumbers() => _steps.Select(step => (step as StepResult.Number)?.Value);

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => Form.Write(writer, this);

    private static KeyReader Read(StepResult step)
    {
        var reader = new KeyReader();
        if (step is StepResult.State state) reader.TryJoin(new Record(RecordKind.KeyStates, state.Bytes), DotSet.Empty, out _);
        return reader;
    }
}

/// <summary>What one step of a batch returns.</summary>
public abstract record StepResult
{
    internal static readonly Empty Nothing = new();

    /// <summary>Receipts store this form. The flag of an empty result has no meaning.</summary>
    internal static readonly Form<StepResult> Form = Forms.Union<StepResult>(
        "the result of a step",
        (3, Forms.Long.As(value => new Number(value), number => number.Value)),
        (5, Forms.Bytes(int.MaxValue).As(bytes => new State(bytes), state => state.Bytes)),
        (6, Forms.Flag.As(_ => Nothing, _ => false)));

    internal sealed record Empty : StepResult;

    internal sealed record Number(long Value) : StepResult;

    /// <summary>The bytes of a record with the state of the key.</summary>
    internal sealed record State(ReadOnlyMemory<byte> Bytes) : StepResult;
}
