using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Adds elements to a set and removes others. An element in both lists is added.</summary>
    public sealed record UpdateSet(IReadOnlyList<ReadOnlyMemory<byte>> Add, IReadOnlyList<ReadOnlyMemory<byte>> Remove)
        : Operation(DataType.Set)
    {
        /// <inheritdoc/>
        public override bool Removes => Remove.Count > 0;

        /// <inheritdoc/>
        public override bool OnlyRemoves => Add.Count == 0 && Remove.Count > 0;

        /// <inheritdoc/>
        public override bool FitsFullKey => Add.Count == 0;

        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget) =>
            ElementList.Check(Add, DataType.Set, ref budget) ?? ElementList.Check(Remove, DataType.Set, ref budget);

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
            ElementList.Write(writer, Add);
            ElementList.Write(writer, Remove);
        }

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            if (Remove.Count > 0 && stager.RefuseRemoves(DataType.Set) is { } refused) return refused;
            var added = Remove.Count == 0 || Add.Count == 0 ? null : new HashSet<ReadOnlyMemory<byte>>(Add, ElementList.ByContent);
            foreach (var element in ElementList.Distinct(Remove))
            {
                await stager.Visit(element.Length);

                // If the operation also adds the element, the add supersedes all its items.
                using var place = stager.Cursor.Enter(ItemPath.Element, element.Span);
                if (added is not null && added.Contains(element) && stager.Cursor.Exists) continue;
                if (!await stager.Removes.Remove(isBelow: false)) return ElementList.NotPresent(element, DataType.Set);
            }

            await ElementList.StageAdds(stager, Add);
            return null;
        }
    }

    /// <summary>Adds elements to a grow-only set.</summary>
    public sealed record AddToGSet(IReadOnlyList<ReadOnlyMemory<byte>> Add) : Operation(DataType.GSet)
    {
        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget) => ElementList.Check(Add, DataType.GSet, ref budget);

        /// <inheritdoc/>
        public override void Write(WireWriter writer) => ElementList.Write(writer, Add);

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            await ElementList.StageAdds(stager, Add);
            return null;
        }
    }
}

public abstract partial record DataValue
{
    /// <summary>The elements of a set or gset, each once and ordered by their bytes; or those of a list, in order.</summary>
    public sealed record Elements(DataType Kind, IReadOnlyList<ReadOnlyMemory<byte>> Items) : DataValue(Kind)
    {
        /// <summary>The elements as text.</summary>
        public IEnumerable<string> Texts => Items.Select(item => Encoding.UTF8.GetString(item.Span));
    }
}

internal sealed class SetBuilder(DataType type) : ValueBuilder
{
    private readonly List<ReadOnlyMemory<byte>> _elements = [];

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        // Items with the same path follow each other, so comparing with the last element is enough to find a duplicate.
        if (path[0] != ItemPath.Element || (_elements.Count > 0 && _elements[^1].Span.SequenceEqual(path[1..]))) return;
        _elements.Add(item.PathMemory[^(path.Length - 1)..]);
    }

    public override DataValue ToValue() => new DataValue.Elements(type, _elements);
}

/// <summary>What the operations of sets, gsets and HLLs have in common: lists of elements.</summary>
public static class ElementList
{
    /// <summary>Compares elements by their bytes.</summary>
    public static readonly IEqualityComparer<ReadOnlyMemory<byte>> ByContent = EqualityComparer<ReadOnlyMemory<byte>>.Create(
        (x, y) => x.Span.SequenceEqual(y.Span), element => (int)Key.HashOf(element.Span));

    /// <summary>The elements without repetitions.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Distinct(IReadOnlyList<ReadOnlyMemory<byte>> elements) =>
        elements.Count <= 1 ? elements : elements.Distinct(ByContent);

    /// <summary>A set for finding duplicates among so many elements; null if there can be none.</summary>
    public static HashSet<ReadOnlyMemory<byte>>? NewSeen(int count) => count > 1 ? new(ByContent) : null;

    internal static OperationError? Check(IReadOnlyList<ReadOnlyMemory<byte>> elements, DataType type, ref OperationBudget budget)
    {
        for (var i = 0; i < elements.Count; i++)
        {
            budget.Spend(elements[i].Length);
            if (elements[i].Length <= OperationLimits.ElementBytesMax) continue;
            return OperationError.TooLarge($"An element has {elements[i].Length} bytes; at most {OperationLimits.ElementBytesMax} are allowed.", type);
        }

        return null;
    }

    /// <summary>Adds each element. Concurrent removes have not seen the new dot, so the element survives them.</summary>
    internal static async Sliced StageAdds(OperationStager stager, IReadOnlyList<ReadOnlyMemory<byte>> elements)
    {
        stager.EnsurePresence();
        var seen = NewSeen(elements.Count);
        for (var i = 0; i < elements.Count; i++)
        {
            if (seen?.Add(elements[i]) == false) continue;
            using var place = stager.Cursor.Enter(ItemPath.Element, elements[i].Span);
            stager.AddMember();
            await stager.Visit(elements[i].Length);
        }
    }

    internal static OperationError NotPresent(ReadOnlyMemory<byte> element, DataType type) =>
        OperationError.NotPresent(Encoding.UTF8.GetString(element.Span), type);

    /// <summary>Appends the count, and then each element.</summary>
    public static void Write(WireWriter writer, IReadOnlyList<ReadOnlyMemory<byte>> elements)
    {
        writer.WriteCount(elements.Count);
        for (var i = 0; i < elements.Count; i++) writer.WritePrefixed(elements[i].Span);
    }

    /// <summary>Reads what <see cref="Write"/> wrote. The result is void if the reader has failed.</summary>
    public static ReadOnlyMemory<byte>[] Read(ref WireReader reader)
    {
        var elements = new ReadOnlyMemory<byte>[reader.ReadCount(1)];
        for (var i = 0; i < elements.Length && !reader.Failed; i++) elements[i] = LargeBytes.CopyOf(reader.ReadPrefixed());
        return elements;
    }
}

internal sealed class SetType(DataType type) : TypeDefinition(type, new ItemShape { CanBeField = true, HasParts = true })
{
    public override ValueBuilder NewValue() => new SetBuilder(Type);

    public override Operation ReadOperation(ref WireReader reader, int depth) =>
        Type == DataType.GSet
            ? new Operation.AddToGSet(ElementList.Read(ref reader))
            : new Operation.UpdateSet(ElementList.Read(ref reader), ElementList.Read(ref reader));

    public override Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer) =>
        ValueTag.Add(tag, (DataValue.Elements)value, slicer);

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) => payload;

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) =>
        node is ItemPath.Element or ItemPath.Presence && IsEmptyOrId(payload);
}
