using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>One operation of an <see cref="AtomicBatch"/>.</summary>
/// <param name="Name">The key within the bucket.</param>
/// <param name="Operation">The change and its conditions.</param>
/// <param name="TimeToLive">As for a single write.</param>
/// <param name="ReturnsValue">True if the client wants the value after this operation.</param>
public sealed record BatchStep(string Name, Operation.Conditional Operation, TimeToLive? TimeToLive, bool ReturnsValue);

/// <summary>Applies operations in order. If one is refused, none takes effect.</summary>
public sealed record AtomicBatch : OnBucket
{
    internal const byte WireCode = 249;

    private static readonly Form<Conditional> ConditionalForm = new(Conditional.Read, (writer, operation) => operation.Write(writer));

    internal static readonly Form<BatchStep> StepForm = Forms.Fields(
        Forms.Text(Key.NameBytesMax).Where(name => name.Length > 0, "a key"), ConditionalForm, Forms.OptionalValue(TimeToLive.Form),
        Forms.Flag,
        (name, operation, timeToLive, returnsValue) => new BatchStep(name, operation, timeToLive, returnsValue),
        step => (step.Name, step.Operation, step.TimeToLive, step.ReturnsValue));

    internal static readonly Form<AtomicBatch> Form = Forms.Fields(
        Forms.Number(0, byte.MaxValue, "a data type").Where(type => ItemPath.IsType((byte)type), "a data type"), Forms.ListOf(StepForm),
        (type, steps) => new AtomicBatch((DataType)type, [.. steps.OfType<BatchStep>()]),
        batch => ((int)batch.Type!.Value, batch.Steps));

    /// <summary>Creates a batch for a bucket of this data type.</summary>
    public AtomicBatch(DataType type, IReadOnlyList<BatchStep> steps)
        : base(type)
    {
        Steps = steps;
        OnlyReads = steps.All(step => step.Operation.Inner is null);
        Grows = !steps.All(step => step.Operation.OnlyRemoves);
    }

    /// <summary>The operations.</summary>
    public IReadOnlyList<BatchStep> Steps { get; }

    /// <inheritdoc/>
    public override Capability? Needs => Steps.Max(step => step.Operation.Needs);

    internal override byte Code => WireCode;

    internal override ICase<OperationResult> ResultForm => BatchResult.Form;

    internal override Sliced<StageResult> Draft(BucketDraft bucket) => BatchRunner.Run(bucket, this);

    /// <summary>All operations together have the limits of one.</summary>
    internal override OperationError? Check(int depth, ref OperationBudget budget)
    {
        for (var i = 0; i < Steps.Count; i++)
        {
            if (OperationValidator.Check(Type!.Value, Steps[i].Operation, depth, ref budget) is { } error) return RefusalOf(i, error);
        }

        return null;
    }

    internal override void Write(WireWriter writer) => Form.Write(writer, this);

    /// <summary>Adds to the error of an operation which one it is.</summary>
    internal OperationError RefusalOf(int index, OperationError error) =>
        error with { Sentence = $"Nothing was changed. Operation {index + 1}, on \"{Steps[index].Name}\": {error.Sentence}" };
}
