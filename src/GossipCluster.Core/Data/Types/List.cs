using System.Buffers.Binary;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Removes elements from a list, then adds others at its ends.</summary>
    /// <remarks>
    /// Each element has a position that never changes. The elements of one write stay together. Lists grow only at their ends. An
    /// append with an id takes its position from the time in that id, so it can land before elements that are already in the list.
    /// <code>
    /// position := order(8) writer(8) index(4)     the order is the time of an append, or minus the time of a prepend
    /// payload  := [00 id] 01 value
    /// </code>
    /// </remarks>
    /// <param name="Prepend">The new first elements, in their order in the list.</param>
    /// <param name="Append">The new last elements.</param>
    public sealed record UpdateList(IReadOnlyList<ReadOnlyMemory<byte>> Prepend, IReadOnlyList<ReadOnlyMemory<byte>> Append)
        : Operation(DataType.List)
    {
        /// <summary>Values whose elements are all removed. O(n). A value that is not in the list is no error.</summary>
        public IReadOnlyList<ReadOnlyMemory<byte>> Remove { get; init; } = [];

        /// <summary>Positions whose elements are removed.</summary>
        public IReadOnlyList<ReadOnlyMemory<byte>> RemoveAt { get; init; } = [];

        /// <summary>Elements that get a given position. It has no form on the wire: only Redis commands use it, where they run.</summary>
        public IReadOnlyList<(ReadOnlyMemory<byte> Position, ReadOnlyMemory<byte> Value)> Put { get; init; } = [];

        /// <inheritdoc/>
        public override bool Removes => Remove.Count + RemoveAt.Count > 0;

        /// <inheritdoc/>
        public override bool IsRepeatable => false;

        /// <inheritdoc/>
        public override bool OnlyRemoves => Removes && Prepend.Count + Append.Count + Put.Count == 0;

        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget)
        {
            foreach (var value in Prepend.Concat(Append).Concat(Remove).Concat(Put.Select(element => element.Value)))
            {
                budget.Spend(value.Length);
                if (value.Length <= budget.Limits.RegisterBytesMax) continue;
                return OperationError.TooLarge($"An element has {value.Length} bytes; at most {budget.Limits.RegisterBytesMax} are allowed.", DataType.List);
            }

            return ElementList.Check(RemoveAt, DataType.List, ref budget);
        }

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
            foreach (var list in new[] { Prepend, Append, Remove, RemoveAt }) ElementList.Write(writer, list);
        }

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            if (Removes && stager.RefuseRemoves(DataType.List) is { } refused) return refused;
            foreach (var position in ElementList.Distinct(Remove.Count == 0 ? RemoveAt : [.. RemoveAt, .. await PositionsOfValues(stager)]))
            {
                using var place = stager.Cursor.Enter(ItemPath.Element, position.Span);
                await stager.Removes.Remove(isBelow: false);
            }

            stager.EnsurePresence();
            for (var i = 0; i < Put.Count; i++)
            {
                using var place = stager.Cursor.Enter(ItemPath.Element, Put[i].Position.Span);
                stager.AddMember([1, .. Put[i].Value.Span]);
                await stager.Visit(Put[i].Value.Length);
            }

            // A write with an id must get the same positions on every node. Other writes go to the end even if this node's clock is behind.
            var time = stager.Ids.Ticks ?? stager.Context.Now.UtcTicks;
            var error = Prepend.Count == 0 ? null
                : await Add(stager, Prepend, stager.Ids.Id is null ? Math.Min(-time, FirstOrder(stager.Cursor) - 1) : -time);
            if (error is not null || Append.Count == 0) return error;
            return await Add(stager, Append, stager.Ids.Id is null ? Math.Max(time, LastOrder(stager.Cursor) + 1) : time);
        }

        private async Sliced<List<ReadOnlyMemory<byte>>> PositionsOfValues(OperationStager stager)
        {
            var (values, positions) = (Remove.ToHashSet(ElementList.ByContent), new List<ReadOnlyMemory<byte>>());
            using var elements = stager.Cursor.Enter(ItemPath.Element);
            foreach (var slice in stager.Cursor.Tree.Slices(stager.Slicer.SliceBytes, stager.Cursor.Path))
            {
                foreach (ref readonly var item in slice.Below(stager.Cursor.Path))
                {
                    if (values.Contains(ListBuilder.ValueOf(item))) positions.Add(item.PathMemory[^ItemPath.PositionBytes..]);
                }

                await stager.Visit(slice.ByteCount);
            }

            return positions;
        }

        private static long FirstOrder(KeyCursor cursor)
        {
            using var elements = cursor.Enter(ItemPath.Element);
            var items = cursor.ItemsBelow;
            return items.MoveNext() ? OrderOf(items.Current.Path) : 0;
        }

        private static long LastOrder(KeyCursor cursor) =>
            cursor.Tree.PathBefore([.. cursor.Path, ItemPath.Element + 1]) is var last
            && last.StartsWith([.. cursor.Path, ItemPath.Element]) ? OrderOf(last) : 0;

        private static long OrderOf(ReadOnlySpan<byte> path) =>
            BinaryPrimitives.ReadInt64BigEndian(path[^ItemPath.PositionBytes..]) ^ long.MinValue;

        private static async Sliced<OperationError?> Add(OperationStager stager, IReadOnlyList<ReadOnlyMemory<byte>> values, long order)
        {
            var position = new byte[ItemPath.PositionBytes];
            BinaryPrimitives.WriteInt64BigEndian(position, order ^ long.MinValue);
            BinaryPrimitives.WriteUInt64BigEndian(position.AsSpan(8), stager.Ids.Id?.Number ?? stager.Cursor.SelfId.Generation);
            for (var i = 0; i < values.Count; i++)
            {
                BinaryPrimitives.WriteInt32BigEndian(position.AsSpan(16), i);
                using var place = stager.Cursor.Enter(ItemPath.Element, position);
                if (!stager.Ids.IsDone()) stager.AddMember([1, .. values[i].Span]);
                else if (stager.Ids.RefuseOther(values[i].Span, payload => WriteId.Skip(payload)[1..]) is { } reused) return reused;
                await stager.Visit(values[i].Length);
            }

            return null;
        }
    }
}

/// <summary>Computes the value of a list.</summary>
public sealed class ListBuilder : ValueBuilder
{
    private readonly List<ReadOnlyMemory<byte>> _values = [];
    private ReadOnlyMemory<byte> _last;

    /// <summary>The element in the item of a position.</summary>
    public static ReadOnlyMemory<byte> ValueOf(in ItemView item) => item.PayloadMemory[^(WriteId.Skip(item.Payload).Length - 1)..];

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        if (path[0] != ItemPath.Element) return;

        // Items at one position are the same write, applied on several nodes. Their values differ only if a client used an id twice.
        var value = ValueOf(item);
        if (!item.Path.SequenceEqual(_last.Span)) _values.Add(value);
        else if (value.Span.SequenceCompareTo(_values[^1].Span) > 0) _values[^1] = value;
        _last = item.PathMemory;
    }

    /// <inheritdoc/>
    public override DataValue ToValue() => new DataValue.Elements(DataType.List, _values);
}

internal sealed class ListType()
    : TypeDefinition(DataType.List, new ItemShape { CanBeField = true, HasParts = true, ElementBytes = ItemPath.PositionBytes })
{
    public override ValueBuilder NewValue() => new ListBuilder();

    public override Operation ReadOperation(ref WireReader reader, int depth) =>
        new Operation.UpdateList(ElementList.Read(ref reader), ElementList.Read(ref reader))
        {
            Remove = ElementList.Read(ref reader),
            RemoveAt = ElementList.Read(ref reader),
        };

    public override Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer) =>
        ValueTag.Add(tag, (DataValue.Elements)value, slicer);

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) =>
        node == ItemPath.Presence ? payload : LeadingId(payload);

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) =>
        (node == ItemPath.Presence && IsEmptyOrId(payload)) || (node == ItemPath.Element && WriteId.Skip(payload) is [1, ..]);
}
