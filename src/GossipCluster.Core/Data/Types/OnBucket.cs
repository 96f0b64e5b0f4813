using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Names a request that its node may send again, so that it takes effect once (docs/design.md#0063).</summary>
/// <param name="Session">A name that only one running request has. Later requests use it again.</param>
/// <param name="Number">Greater than that of the session's earlier requests.</param>
/// <param name="IsRepeat">True if an earlier attempt may have taken effect, or still may.</param>
internal readonly record struct RequestId(ulong Session, ulong Number, bool IsRepeat);

/// <summary>One operation of an <see cref="Operation.AtomicBatch"/>.</summary>
/// <param name="Name">The key within the bucket.</param>
/// <param name="Operation">The change and its conditions.</param>
/// <param name="TimeToLive">As for a single write.</param>
/// <param name="ReturnsValue">True if the client wants the value after this operation.</param>
public sealed record BatchStep(string Name, Operation.Conditional Operation, TimeToLive? TimeToLive, bool ReturnsValue);

public abstract partial record Operation
{
    /// <summary>An operation on any keys of an atomic bucket. Its request has the key from <see cref="Key.OfAtomicBucket"/>.</summary>
    public abstract record OnBucket : Operation
    {
        private protected OnBucket(DataType type)
            : base(type)
        {
        }

        /// <summary>True if it changes no key that clients can see, and may be repeated.</summary>
        public bool OnlyReads { get; init; }

        /// <summary>True if it can add data, so that a node without free memory must not run it.</summary>
        public bool Grows { get; init; }

        /// <summary>How long the answer may wait for a change, if the request only reads and finds nothing that it wants.</summary>
        public TimeSpan Patience { get; init; }

        /// <inheritdoc/>
        public override bool IsRepeatable => OnlyReads;

        internal override Sliced<OperationError?> Stage(OperationStager stager) =>
            throw new InvalidOperationException("A proposer turns it into operations on single keys.");
    }

    /// <summary>Runs Redis commands in order. Each is atomic over all its keys.</summary>
    /// <param name="Commands">Each is its name and all its arguments.</param>
    /// <param name="Seed">A random number, for commands that choose members.</param>
    /// <param name="IsTransaction">True if all commands run or none. Otherwise there may be replies only for the first ones.</param>
    public sealed record RunInBucket(IReadOnlyList<IReadOnlyList<ReadOnlyMemory<byte>>> Commands, ulong Seed, bool IsTransaction)
        : OnBucket(DataType.Map)
    {
        private static readonly Form<RequestId?> IdForm = Forms.OptionalValue(Forms.Fields(
            Forms.Fixed64, Forms.Varint, Forms.Flag,
            (session, number, isRepeat) => new RequestId(session, number, isRepeat), id => (id.Session, id.Number, id.IsRepeat)));

        private static readonly Form<(bool IsTransaction, bool OnlyReads, bool Grows)> FlagsForm = Forms.Fields(
            Forms.Flag, Forms.Flag, Forms.Flag, (isTransaction, onlyReads, grows) => (isTransaction, onlyReads, grows), all => all);

        internal static readonly Form<RunInBucket> Form = Forms.Fields(
            SharedWords.Form, Forms.Fixed64, FlagsForm, Forms.Long, Forms.Milliseconds(0, int.MaxValue), IdForm,
            (commands, seed, flags, room, patience, id) => new RunInBucket(commands, seed, flags.IsTransaction)
            {
                OnlyReads = flags.OnlyReads,
                Grows = flags.Grows,
                Room = room,
                Patience = patience,
                Id = id,
            },
            run => (run.Commands, run.Seed, (run.IsTransaction, run.OnlyReads, run.Grows), run.Room, run.Patience, run.Id));

        /// <summary>The bytes that the replies may have; 0 for no limit.</summary>
        public long Room { get; init; }

        /// <summary>Null for a request that only reads.</summary>
        internal RequestId? Id { get; init; }

        internal override void Write(WireWriter writer) => Form.Write(writer, this);
    }

    /// <summary>Applies operations in order. If one is refused, none takes effect.</summary>
    public sealed record AtomicBatch : OnBucket
    {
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
}
