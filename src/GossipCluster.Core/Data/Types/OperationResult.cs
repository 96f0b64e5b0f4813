using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>What an operation returns to its client, besides success. The kernel carries it without looking inside.</summary>
public abstract record OperationResult
{
    /// <summary>For the results of operations.</summary>
    protected OperationResult()
    {
    }

    /// <summary>The approximate size in bytes.</summary>
    public abstract long Size { get; }

    /// <summary>True if it contains stored data, and not only counts or confirmations.</summary>
    public abstract bool HasData { get; }

    /// <summary>Null if there are none. They have no form on the wire, because the node that ran the operation reports them.</summary>
    public IReadOnlyList<KeyEvent>? Events { get; init; }

    /// <summary>Appends what <see cref="ReturningOperation.ResultForm"/> reads.</summary>
    public abstract void Write(WireWriter writer);
}

/// <summary>A result as it arrives from another node. Only the operation that waits for it knows its form.</summary>
internal sealed record EncodedResult(byte[] Bytes) : OperationResult
{
    /// <summary>A result takes the rest of its message.</summary>
    public static readonly Form<OperationResult> Form = new(
        (ref reader) => new EncodedResult(LargeBytes.CopyOf(reader.ReadBytes(reader.Remaining))),
        (writer, result) => result.Write(writer));

    public override long Size => Bytes.Length;

    public override bool HasData => true;

    /// <summary>Null if the bytes are no result of this operation. They need not be trusted.</summary>
    public OperationResult? ReadFor(Operation operation)
    {
        var reader = new WireReader(Bytes);
        var result = (operation as ReturningOperation)?.ResultForm.Read(ref reader);
        return reader.AtEnd ? result : null;
    }

    public override void Write(WireWriter writer) => writer.WriteBytes(Bytes);
}
