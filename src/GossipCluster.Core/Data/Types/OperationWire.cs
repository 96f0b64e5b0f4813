using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>The binary form of an <see cref="Operation"/>, for a node that forwards it to the coordinator: the data type, then what <see
/// cref="Operation.Write"/> writes. The data type of a delete is 0, of conditions 253, of commands 254, and of a touch 255.
/// That of a replacement is 251. 252 and the <see cref="SeenShares"/> may come first.
/// In an atomic bucket, commands have 250, a batch has 249, and operations for devices have 248.</summary>
/// <remarks>
/// Reading checks only the form, and that maps are nested no deeper than <see cref="OperationLimits.DepthMax"/>. <see cref="OperationValidator"/> checks the content.
/// </remarks>
public static class OperationWire
{
    private const byte DevicesType = 248;
    private const byte BatchType = 249;
    private const byte BucketCommandsType = 250;
    private const byte ReplaceType = 251;
    private const byte SeenType = 252;
    private const byte ConditionalType = 253;
    private const byte CommandsType = 254;
    private const byte TouchType = 255;

    /// <summary>Appends the bytes of an operation.</summary>
    public static void Write(WireWriter writer, Operation operation)
    {
        if (operation.Seen is { } seen)
        {
            writer.WriteByte(SeenType);
            writer.WritePrefixed(seen.Bytes.Span);
        }

        writer.WriteByte(operation switch
        {
            Operation.RunCommands => CommandsType,
            Operation.RunInBucket => BucketCommandsType,
            Operation.AtomicBatch => BatchType,
            Operation.OnDevices => DevicesType,
            Operation.Conditional => ConditionalType,
            Operation.Touch => TouchType,
            Operation.Replace => ReplaceType,
            _ => (byte)operation.Type.GetValueOrDefault(),
        });
        operation.Write(writer);
    }

    /// <summary>Reads an operation from bytes that may be hostile; returns null on failure.</summary>
    public static Operation? Read(ref WireReader reader)
    {
        var type = reader.ReadByte();
        var operation = type switch
        {
            ConditionalType => Operation.Conditional.Read(ref reader),
            BucketCommandsType => Operation.RunInBucket.Form.Read(ref reader),
            BatchType => Operation.AtomicBatch.Form.Read(ref reader),
            DevicesType => DeviceWire.Form.Read(ref reader),
            _ => Read(type, ref reader, depth: 0),
        };
        return reader.Failed ? null : operation;
    }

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
        if (type == SeenType && depth == 0) return ReadWithSeen(ref reader);
        if (type == ReplaceType && depth == 0) return Operation.Replace.Read(ref reader);
        if (type == 0) return Operation.Delete.Instance;
        if (type == TouchType) return Operation.Touch.Instance;
        if (type == CommandsType) return Operation.RunCommands.Form.Read(ref reader);
        if (!ItemPath.IsType(type) || depth > OperationLimits.DepthMax + 1)
        {
            reader.Fail("an operation, not nested too deeply");
            return null;
        }

        var operation = DataTypes.ReadOperation((DataType)type, ref reader, depth);
        return reader.Failed ? null : operation;
    }

    private static Operation? ReadWithSeen(ref WireReader reader)
    {
        var seen = SeenShares.TryRead(reader.ReadPrefixed(SeenShares.BytesMax));
        var type = reader.ReadByte();
        if (seen is null || type == SeenType) reader.Fail("the shares that a client has read, and its operation");
        return Read(type, ref reader, depth: 0)?.After(seen);
    }
}
