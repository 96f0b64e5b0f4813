using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Counts elements in a HyperLogLog.</summary>
    public sealed record AddToHll(IReadOnlyList<ReadOnlyMemory<byte>> Add) : Operation(DataType.Hll)
    {
        /// <summary>The registers of another HyperLogLog, from <see cref="DataValue.Hll.ToRegisters"/>: counts everything that it has counted. Empty for none.</summary>
        public ReadOnlyMemory<byte> Merge { get; init; }

        /// <summary>If an HLL has this many items, the next write of a client replaces all items that it has seen with one.</summary>
        internal const int ItemsMax = 16;

        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget) =>
            HllRegisters.IsValid(Merge.Span) ? ElementList.Check(Add, DataType.Hll, ref budget) : new OperationError(OperationProblem.BadRegisters, "The registers to merge are malformed.", DataType.Hll);

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
            ElementList.Write(writer, Add);
            writer.WritePrefixed(Merge.Span);
        }

        /// <summary>Adds an item with the registers that increase.</summary>
        public override Sliced<OperationError?> Stage(OperationStager stager)
        {
            if (stager.Ids.IsNoted()) return null;
            stager.Ids.NoteDone();
            using var value = stager.Cursor.Enter(ItemPath.Value);
            var registers = new HllRegisters();
            var items = 0;
            foreach (ref readonly var item in stager.Cursor.Items)
            {
                if (stager.Cursor.IsKept(item)) continue;
                if (!stager.Cursor.IsRemoved(item)) registers.Join(item.Payload);
                items++;
            }

            var changed = new SortedSet<int>(registers.Join(Merge.Span));
            foreach (var element in Add)
            {
                if (registers.Add(element.Span, out var index)) changed.Add(index);
            }

            if (changed.Count == 0 && items > 0) return null;
            if (items >= ItemsMax)
            {
                // Joining registers is idempotent, so one item can replace all items that this write has seen, whichever replica made them.
                stager.Writer.SupersedeAll();
                registers.WriteAll(stager.Writer.Payload);
            }
            else
            {
                registers.WriteSparse(stager.Writer.Payload, [.. changed]);
            }

            stager.Writer.Add();
            return null;
        }
    }
}

public abstract partial record DataValue
{
    /// <summary>The estimated number of distinct elements.</summary>
    public sealed record Hll(long Estimate) : DataValue(DataType.Hll)
    {
        internal HllRegisters? Registers { get; init; }

        /// <summary>The registers, to count the same elements in another HyperLogLog (<see cref="Operation.AddToHll.Merge"/>). At most 12,289 bytes.</summary>
        public byte[] ToRegisters()
        {
            var writer = new WireWriter(256);
            Registers?.WriteAll(writer);
            return writer.ToArray();
        }

        /// <summary>Counts the elements of several HyperLogLogs together.</summary>
        /// <param name="parts">Results of <see cref="ToRegisters"/>.</param>
        public static Hll Union(IEnumerable<ReadOnlyMemory<byte>> parts)
        {
            var registers = new HllRegisters();
            foreach (var part in parts) registers.Join(part.Span);
            return new Hll(registers.Estimate()) { Registers = registers };
        }

        /// <summary>Compares the estimates.</summary>
        public bool Equals(Hll? other) => other?.Estimate == Estimate;

        /// <inheritdoc/>
        public override int GetHashCode() => Estimate.GetHashCode();
    }
}

internal sealed class HllBuilder : ValueBuilder
{
    private readonly HllRegisters _registers = new();

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes) =>
        _registers.Join(item.Payload);

    public override DataValue ToValue() => new DataValue.Hll(_registers.Estimate()) { Registers = _registers };
}

internal sealed class HllType() : TypeDefinition(DataType.Hll, new ItemShape { CanBeField = true })
{
    public override ValueBuilder NewValue() => new HllBuilder();

    public override Operation ReadOperation(ref WireReader reader, int depth) =>
        new Operation.AddToHll(ElementList.Read(ref reader)) { Merge = reader.ReadPrefixed().ToArray() };

    public override Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer) =>
        ValueTag.Add(tag, ((DataValue.Hll)value).Estimate);

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) => default;

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) => node == ItemPath.Value && HllRegisters.IsValid(payload);
}
