using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>The binary form of an <see cref="Operation"/>, for a node that forwards it to the coordinator.</summary>
/// <remarks>
/// It begins with the <see cref="Operation.Code"/>: the data type, 0 for a delete, a constant below, or one of <see cref="Catalog"/>.
/// The <see cref="SeenShares"/> may come before it.
/// Reading checks only the form, and that maps are nested no deeper than <see cref="OperationLimits.DepthMax"/>. <see cref="OperationValidator"/> checks the content.
/// </remarks>
public static class OperationWire
{
    internal const byte RestoreCode = 247;
    internal const byte ReplaceCode = 251;
    internal const byte ConditionalCode = 253;
    internal const byte TouchCode = 255;
    private const byte SeenCode = 252;

    /// <summary>Appends the bytes of an operation.</summary>
    public static void Write(WireWriter writer, Operation operation)
    {
        if (operation.Seen is { } seen)
        {
            writer.WriteByte(SeenCode);
            writer.WritePrefixed(seen.Bytes.Span);
        }

        writer.WriteByte(operation.Code);
        operation.Write(writer);
    }

    /// <summary>Reads an operation from bytes that may be hostile; returns null on failure.</summary>
    public static Operation? Read(ref WireReader reader)
    {
        var type = reader.ReadByte();
        var operation = type switch
        {
            ConditionalCode => Operation.Conditional.Read(ref reader),
            _ when Catalog.FormOf(type) is { } form => form.Read(ref reader),
            _ => Read(type, ref reader, depth: 0),
        };
        return reader.Failed ? null : operation;
    }

    /// <summary>True for a code that no module can use.</summary>
    internal static bool IsReserved(byte code) =>
        code is 0 or RestoreCode or ReplaceCode or ConditionalCode or TouchCode or SeenCode || ItemPath.IsType(code);

    /// <summary>Reads an operation inside another one, where it cannot have conditions.</summary>
    internal static Operation? Read(ref WireReader reader, int depth) => Read(reader.ReadByte(), ref reader, depth);

    /// <summary>Reads the content of a replacement. Only an operation of a data type is one, so replacements cannot be nested.</summary>
    internal static Operation? ReadContent(ref WireReader reader)
    {
        var type = reader.ReadByte();
        if (!ItemPath.IsType(type)) reader.Fail("an operation of a data type");
        return Read(type, ref reader, depth: 0);
    }

    private static Operation? Read(byte type, ref WireReader reader, int depth)
    {
        if (reader.Failed) return null;
        if (type == SeenCode && depth == 0) return ReadWithSeen(ref reader);
        if (type is ReplaceCode or RestoreCode && depth == 0) return Operation.Replace.Read(ref reader, type);
        if (type == 0) return Operation.Delete.Instance;
        if (type == TouchCode) return Operation.Touch.Instance;
        if (!ItemPath.IsType(type) || depth > OperationLimits.DepthMax + 1)
        {
            reader.Fail("an operation, not nested too deeply");
            return null;
        }

        var operation = TypeDefinition.Of((DataType)type).ReadOperation(ref reader, depth);
        return reader.Failed ? null : operation;
    }

    private static Operation? ReadWithSeen(ref WireReader reader)
    {
        var seen = SeenShares.TryRead(reader.ReadPrefixed(SeenShares.BytesMax));
        var type = reader.ReadByte();
        if (seen is null || type == SeenCode) reader.Fail("the shares that a client has read, and its operation");
        return Read(type, ref reader, depth: 0)?.After(seen);
    }
}
