using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Enables or disables a flag.</summary>
    public sealed record SetFlag(bool Enabled) : Operation(DataType.Flag)
    {
        /// <inheritdoc/>
        public override bool Removes => !Enabled;

        /// <inheritdoc/>
        public override bool OnlyRemoves => !Enabled;

        /// <inheritdoc/>
        public override void Write(WireWriter writer) => writer.WriteByte(Enabled ? (byte)1 : (byte)0);

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            if (!Enabled && stager.RefuseRemoves(DataType.Flag) is { } refused) return refused;
            stager.EnsurePresence();
            using var value = stager.Cursor.Enter(ItemPath.Value);
            if (Enabled) stager.AddMember();
            else await stager.Removes.Remove(isBelow: false);
            return null;
        }
    }
}

public abstract partial record DataValue
{
    /// <summary>The value of a flag: true if an enable is live.</summary>
    public sealed record Flag(bool Enabled) : DataValue(DataType.Flag);
}

internal sealed class FlagBuilder : ValueBuilder
{
    private bool _enabled;

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes) =>
        _enabled |= path[0] == ItemPath.Value;

    public override DataValue ToValue() => new DataValue.Flag(_enabled);
}

internal sealed class FlagType() : TypeDefinition(DataType.Flag, new ItemShape { CanBeField = true })
{
    public override ValueBuilder NewValue() => new FlagBuilder();

    public override Operation ReadOperation(ref WireReader reader, int depth) => new Operation.SetFlag(reader.ReadByte() == 1);

    public override Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer) =>
        ValueTag.Add(tag, ((DataValue.Flag)value).Enabled ? 1 : 0);

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) => payload;

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) =>
        node is ItemPath.Value or ItemPath.Presence && IsEmptyOrId(payload);
}
