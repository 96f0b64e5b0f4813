using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Adds stock to a limit, or takes stock from it. A node takes only what it has rights for, so the limit never goes below zero.</summary>
    /// <param name="By">Positive to add, negative to take, 0 to only create the limit.</param>
    /// <param name="Initial">The stock with which the limit begins. Many clients may send it: only the greatest number counts, and only once.</param>
    /// <remarks>A bounded counter with escrow, after Balegas et al., SRDS 2015. See <c>Escrow</c>.</remarks>
    public sealed record ChangeLimit(long By, long Initial = 0) : Operation(DataType.Limit)
    {
        /// <summary>The most stock that can be added to a limit over its whole life.</summary>
        public const long StockMax = long.MaxValue / 2;

        /// <inheritdoc/>
        public override bool IsRepeatable => false;

        internal override long Takes => Math.Max(0, -By);

        /// <inheritdoc/>
        public override bool FitsFullKey => By <= 0;

        internal static OperationError Overflow => new(OperationProblem.CounterOverflow, $"The total stock of a limit must be from 0 to {StockMax}. Nothing was changed.", DataType.Limit);

        internal static OperationError TooOld =>
            new(OperationProblem.Expired, "The write is too old for this limit. Check the clocks of client and node.", DataType.Limit);

        internal static OperationError Reached(long withinReach, bool isSoldOut = false) =>
            new(isSoldOut ? OperationProblem.SoldOut : OperationProblem.LimitReached, $"only {withinReach} within reach", DataType.Limit);

        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget) =>
            By is < -StockMax or > StockMax || Initial is < 0 or > StockMax ? Overflow : null;

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
            writer.WriteSigned(By);
            writer.WriteVarint((ulong)Initial);
        }

        /// <inheritdoc/>
        public override Sliced<OperationError?> Stage(OperationStager stager) => new LimitStaging(stager).Change(By, Initial);
    }

    /// <summary>A node changes its own rights to a limit. Clients cannot send this operation, and nodes do not forward it.</summary>
    internal sealed record ChangeRights(Action<LimitStaging> Change) : Operation(DataType.Limit)
    {
        public override bool FitsFullKey => true;

        public override void Write(WireWriter writer) => throw new UnreachableException("A change of rights stays on its node.");

        public override Sliced<OperationError?> Stage(OperationStager stager)
        {
            Change(new LimitStaging(stager));
            return null;
        }
    }
}

public abstract partial record DataValue
{
    /// <summary>The value of a limit.</summary>
    /// <param name="Remaining">What was added and not taken yet; 0 or more.</param>
    /// <param name="Initial">The greatest <see cref="Operation.ChangeLimit.Initial"/> so far.</param>
    public sealed record Limit(long Remaining, long Initial) : DataValue(DataType.Limit);
}

internal sealed class LimitType() : TypeDefinition(DataType.Limit, new ItemShape(), Writes)
{
    // Rights rely on rule 5 (durable before sent), so there are no early copies.
    private static WritePolicy Writes => new() { IsSum = true, NeedsCensus = true, RemovesByContext = false, AllowsEarlyCopies = false };

    public override ValueBuilder NewValue() => new LimitLedger();

    public override Operation ReadOperation(ref WireReader reader, int depth) =>
        new Operation.ChangeLimit(reader.ReadSigned(), reader.ReadLong());

    public override Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer) =>
        ValueTag.Add(tag, ((DataValue.Limit)value).Remaining);

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) => default;

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) =>
        (node == ItemPath.Value && AreNumbers(payload, 2))
        || (node == ItemPath.Element && AreNumbers(payload, 6))
        || (node == ItemPath.Write && SignedSize(payload) is > 0 and var size && AreNumbers(payload[size..], 1));

    private static bool AreNumbers(ReadOnlySpan<byte> payload, int count)
    {
        var reader = new WireReader(payload);
        for (var i = 0; i < count; i++) reader.ReadLong();
        return reader.AtEnd;
    }
}
