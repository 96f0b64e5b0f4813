using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Applies another operation if the key meets the conditions, which may be none. Only for writes that decide.</summary>
    /// <remarks>
    /// A decision sees all earlier ones. So its items need no id: one receipt tells a retry that it was done, even if the key has changed.
    /// </remarks>
    /// <param name="Inner">The change; null for a read.</param>
    public sealed record Conditional(Operation? Inner) : Operation(type: null)
    {
        /// <summary>The most tags in one condition.</summary>
        public const int TagsMax = 64;

        private static readonly Form<IReadOnlyList<ulong>?> Tags = Forms.Optional(Forms.ListOf(Forms.Fixed64, TagsMax));

        /// <summary>The key must exist with one of these tags (<see cref="ValueTag"/>); null if it need not.</summary>
        public IReadOnlyList<ulong>? IfMatch { get; init; }

        /// <summary>The key must not exist with any of these tags.</summary>
        public IReadOnlyList<ulong>? IfNoneMatch { get; init; }

        /// <summary>Without <see cref="Inner"/>: a change of other keys whose receipt this key keeps. It has no form on the wire.</summary>
        internal Operation? ReceiptFor { get; init; }

        /// <inheritdoc/>
        public override Operation? WithoutConditions() => Inner;

        /// <inheritdoc/>
        public override bool Removes => Inner is { Removes: true };

        /// <inheritdoc/>
        public override bool IsRepeatable => Inner is null;

        /// <inheritdoc/>
        public override Capability? Needs => Inner?.Needs;

        /// <summary>True if a condition needs the whole value.</summary>
        internal bool ComparesValue => IfMatch?.Contains(ValueTag.Any) == false || IfNoneMatch?.Contains(ValueTag.Any) == false;

        /// <inheritdoc/>
        public override bool OnlyRemoves => Inner is null or Delete or { OnlyRemoves: true };

        /// <inheritdoc/>
        public override bool FitsFullKey => OnlyRemoves || Inner!.FitsFullKey;

        /// <inheritdoc/>
        public override byte Code => OperationWire.ConditionalCode;

        internal static Conditional Read(ref WireReader reader) =>
            new(Forms.Flag.Read(ref reader) ? OperationWire.Read(ref reader, depth: 0) : null)
            {
                IfMatch = Tags.Read(ref reader),
                IfNoneMatch = Tags.Read(ref reader),
            };

        internal OperationError? Check(DataType type, int depth, ref OperationBudget budget) =>
            type == DataType.Limit
                ? new(OperationProblem.WrongType, "A limit takes no condition and does not decide. It never goes below zero anyway.", type)
            : depth > 0 || Inner is Conditional or ReturningOperation
                ? new(OperationProblem.WrongType, "A condition applies to one operation on a whole key.", type)
            : Inner is null ? null : OperationValidator.Check(type, Inner, depth, ref budget);

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
            Forms.Flag.Write(writer, Inner is not null);
            if (Inner is not null) OperationWire.Write(writer, Inner);
            Tags.Write(writer, IfMatch);
            Tags.Write(writer, IfNoneMatch);
        }

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            if ((Inner ?? ReceiptFor) is null) return await Refuse(stager);
            var receipt = stager.Context.Id is { } id ? new WriteReceipt(id, ReceiptFor ?? Inner!.After(seen: null)) : null;
            if (receipt?.IsIdIn(stager.Cursor) == true) return receipt.RefuseOther(stager);

            // A restore of missing keys has a condition too, but takes no locks.
            if ((IfMatch ?? IfNoneMatch) is not null && Inner is not Replace) stager.NoteCondition();
            if (Inner is not null && (await Refuse(stager) ?? await stager.Stage(Inner)) is { } refused) return refused;
            receipt?.Add(stager);
            return null;
        }

        private static async Sliced<bool> Matches(OperationStager stager, IReadOnlyList<ulong> tags) => tags.Contains(ValueTag.Any)
            ? stager.Cursor.HasValue
            : await stager.Cursor.ReadValue(stager.Slicer) is { } value && tags.Contains(await ValueTag.Of(value, stager.Slicer));

        private async Sliced<OperationError?> Refuse(OperationStager stager)
        {
            var reason = IfMatch is not null && !await Matches(stager, IfMatch) ? stager.Cursor.HasValue ? "has changed" : "does not exist"
                : IfNoneMatch is not null && await Matches(stager, IfNoneMatch) ? "exists"
                : null;
            return reason is null ? null : new OperationError(
                OperationProblem.ConditionFailed, $"The condition failed: the key {reason}.", stager.Type);
        }
    }
}
