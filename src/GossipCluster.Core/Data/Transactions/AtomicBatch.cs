using System.Text;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>One operation of an <see cref="AtomicBatch"/>.</summary>
/// <param name="Name">The key within the bucket.</param>
/// <param name="Operation">The change and its conditions.</param>
/// <param name="TimeToLive">As for a single write.</param>
/// <param name="ReturnsValue">True if the client wants the value after this operation.</param>
public sealed record BatchStep(string Name, Operation.Conditional Operation, TimeToLive? TimeToLive, bool ReturnsValue)
{
    /// <summary>Gives the key a number, after <see cref="Operation"/>. The step then returns that number, and no value.</summary>
    public KeyNumbering? Numbering { get; init; }

    internal bool HasReply => ReturnsValue || Numbering is not null;
}

/// <summary>Applies operations in order. If one is refused, none takes effect.</summary>
public sealed record AtomicBatch : OnBucket
{
    internal const byte WireCode = 249;

    // In the place of the flag that says whether a step returns its value.
    private const int ReturnsNumber = 2;

    private static readonly Form<(bool IsValue, KeyNumbering? Numbering)> ReplyForm = new(
        (ref reader) => reader.ReadInt(ReturnsNumber, "what a step returns") is var kind and not ReturnsNumber
            ? (kind == 1, null)
            : (false, Catalog.NumberingForm.Read(ref reader)),
        (writer, reply) =>
        {
            writer.WriteCount(reply.Numbering is not null ? ReturnsNumber : reply.IsValue ? 1 : 0);
            if (reply.Numbering is not null) Catalog.NumberingForm.Write(writer, reply.Numbering);
        });

    private static readonly Form<Conditional> ConditionalForm = new(Conditional.Read, (writer, operation) => operation.Write(writer));

    /// <summary>The binary form of one step.</summary>
    public static readonly Form<BatchStep> StepForm = Forms.Fields(
        Forms.Text(Key.NameBytesMax).Where(name => name.Length > 0, "a key"), ConditionalForm, Forms.OptionalValue(TimeToLive.Form),
        ReplyForm,
        (name, operation, timeToLive, reply) => new BatchStep(name, operation, timeToLive, reply.IsValue) { Numbering = reply.Numbering },
        step => (step.Name, step.Operation, step.TimeToLive, (step.ReturnsValue, step.Numbering)));

    internal static readonly Form<AtomicBatch> Form = Forms.Fields(
        Forms.Number(0, byte.MaxValue, "a data type").Where(type => ItemPath.IsType((byte)type), "a data type"), Forms.ListOf(StepForm),
        (type, steps) => new AtomicBatch((DataType)type, [.. steps.OfType<BatchStep>()]),
        batch => ((int)batch.Type!.Value, batch.Steps));

    /// <summary>Creates a batch for a bucket of this data type.</summary>
    public AtomicBatch(DataType type, IReadOnlyList<BatchStep> steps)
        : base(type)
    {
        Steps = steps;
        OnlyReads = steps.All(step => step.Operation.Inner is null && step.Numbering is null);
        Grows = !steps.All(step => step.Operation.OnlyRemoves && step.Numbering is null);
    }

    /// <summary>The operations.</summary>
    public IReadOnlyList<BatchStep> Steps { get; }

    /// <inheritdoc/>
    public override Capability? Needs => Steps.Max(step => step.Operation.Needs);

    /// <inheritdoc/>
    public override byte Code => WireCode;

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => BatchResult.Form;

    /// <inheritdoc/>
    public override Sliced<StageResult> Draft(BucketDraft bucket) => BatchRunner.Run(bucket, this);

    /// <summary>All operations together have the limits of one.</summary>
    public override OperationError? Check(int depth, ref OperationBudget budget)
    {
        Dictionary<string, KeyNumbering>? numbered = null;
        for (var i = 0; i < Steps.Count; i++)
        {
            if (OperationValidator.Check(Type!.Value, Steps[i].Operation, depth, ref budget) is { } error) return RefusalOf(i, error);
            if (numbered?.GetValueOrDefault(Steps[i].Name)?.RefuseLater(Steps[i]) is { } loss) return RefusalOf(i, loss);
            if (Steps[i].Numbering is not { } numbering) continue;
            if (numbering.Check(Type.Value, Steps[i].Name, ref budget) is { } bad) return RefusalOf(i, bad);

            numbered ??= new Dictionary<string, KeyNumbering>(StringComparer.Ordinal);
            numbered[Steps[i].Name] = numbering;
        }

        return null;
    }

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => Form.Write(writer, this);

    /// <summary>The keys that the batch writes or deletes, including counters.</summary>
    public IEnumerable<Key> WrittenKeysIn(Key bucket) => Steps
        .Where(step => step.Operation.Inner is not null || step.Numbering is not null)
        .Select(step => step.Name)
        .Union(Steps.Select(step => step.Numbering?.Counter).OfType<string>(), StringComparer.Ordinal)
        .Select(name => bucket.AtomicSibling(Encoding.UTF8.GetBytes(name)));

    /// <summary>Adds to the error of an operation which one it is.</summary>
    internal OperationError RefusalOf(int index, OperationError error) =>
        error with { Sentence = $"Nothing was changed. Operation {index + 1}, on \"{Steps[index].Name}\": {error.Sentence}" };
}
