using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>The head of a frame: sender, receiver, and what has arrived.</summary>
/// <remarks>
/// <code><![CDATA[
/// frame   = signal:byte from:prefixed to:prefixed incarnation:varint sequence:varint ackedIncarnation:varint acked:varint
///           sentAt:varint sentAtThere:varint address:prefixed message*
/// message = kind:byte body:prefixed                    kind 0 is a fragment: stream:varint total:varint offset:varint bytes
/// ]]></code>
/// </remarks>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver. A node that listens on another node's former port ignores frames for that node.</param>
/// <param name="Incarnation">The sender's incarnation: it grows with each start.</param>
/// <param name="Sequence">Counts the frames with messages from this incarnation to this peer, from 1; 0 for a frame without messages.</param>
/// <param name="AckedIncarnation">The receiver's incarnation as the sender knows it, 0 for none. The acknowledgement and the messages are for that incarnation only.</param>
/// <param name="Acked">The last sequence that arrived from that incarnation.</param>
/// <param name="SentAt">When the frame was sent, on the sender's monotonic clock; whole microseconds on the wire.</param>
/// <param name="SentAtThere">The same moment on the receiver's clock, or earlier: the time in the receiver's last frame plus the time since. Zero if no frame has arrived in this incarnation.</param>
/// <param name="Address">Where the sender listens, so that the receiver finds a node that has moved. Empty if it is known.</param>
public readonly record struct FrameHead(
    NodeName From, NodeName To, long Incarnation, long Sequence, long AckedIncarnation, long Acked, TimeSpan SentAt, TimeSpan SentAtThere, string Address)
{
    /// <summary>The longest address, in bytes.</summary>
    public const int AddressBytesMax = 512;

    private static readonly Form<string> AddressForm = Forms.Text(AddressBytesMax);

    /// <summary>What the sender wants of the link. No signal is 3, which marks a compressed frame.</summary>
    public LinkSignal Signal { get; init; } = LinkSignal.Permanent;

    internal LinkHead OfLink => new(Signal, Incarnation, Sequence, AckedIncarnation, Acked, SentAt, SentAtThere);

    /// <summary>Appends the head.</summary>
    public void Write(WireWriter writer)
    {
        writer.WriteByte((byte)Signal);
        NodeName.Form.Write(writer, From);
        NodeName.Form.Write(writer, To);
        writer.WriteVarint((ulong)Incarnation);
        writer.WriteVarint((ulong)Sequence);
        writer.WriteVarint((ulong)AckedIncarnation);
        writer.WriteVarint((ulong)Acked);
        WriteTime(writer, SentAt);
        WriteTime(writer, SentAtThere);
        AddressForm.Write(writer, Address);
    }

    /// <summary>Reads a head. The reader fails on anything else.</summary>
    public static FrameHead Read(ref WireReader reader)
    {
        var signal = (LinkSignal)reader.ReadByte();
        if (signal is not (LinkSignal.Permanent or (>= LinkSignal.Asking and <= LinkSignal.Closed))) reader.Fail("a frame of version 2");
        var from = ReadName(ref reader);
        var to = ReadName(ref reader);
        return new FrameHead(
            from, to, reader.ReadLong(), reader.ReadLong(), reader.ReadLong(), reader.ReadLong(), ReadTime(ref reader), ReadTime(ref reader),
            AddressForm.Read(ref reader))
        {
            Signal = signal,
        };
    }

    internal static FrameHead Of(NodeName from, NodeName to, in LinkHead head, string address) =>
        new(from, to, head.Incarnation, head.Sequence, head.AckedIncarnation, head.Acked, head.SentAt, head.SentAtThere, address)
        {
            Signal = head.Signal,
        };

    private static NodeName ReadName(ref WireReader reader)
    {
        if (NodeName.TryParse(reader.ReadPrefixed(NodeName.LengthMax), out var name)) return name;
        reader.Fail("a node name");
        return default;
    }

    private static TimeSpan ReadTime(ref WireReader reader) =>
        TimeSpan.FromTicks(Math.Min(reader.ReadLong(), TimeSpan.MaxValue.Ticks / TimeSpan.TicksPerMicrosecond) * TimeSpan.TicksPerMicrosecond);

    // Rounded down, as the definition of SentAtThere allows.
    private static void WriteTime(WireWriter writer, TimeSpan time) => writer.WriteVarint((ulong)(time.Ticks / TimeSpan.TicksPerMicrosecond));
}

/// <summary>Messages one after another, as a frame contains them.</summary>
public static class MessageRun
{
    /// <summary>Marks a fragment of a message; no message has this kind.</summary>
    internal const byte Fragment = 0;

    /// <summary>Appends a message.</summary>
    public static void Write(WireWriter writer, MessageKind kind, ReadOnlySpan<byte> body)
    {
        writer.WriteByte((byte)kind);
        writer.WritePrefixed(body);
    }

    /// <summary>Takes the next message off the front. False at the end, and if the bytes are malformed.</summary>
    internal static bool TryNext(ref ReadOnlyMemory<byte> rest, out byte kind, out ReadOnlyMemory<byte> body)
    {
        body = default;
        var reader = new WireReader(rest.Span);
        kind = reader.ReadByte();
        var length = reader.ReadInt(int.MaxValue, "the length of a message");
        if (reader.Failed || length > reader.Remaining) return false;
        body = rest.Slice(reader.Position, length);
        rest = rest[(reader.Position + length)..];
        return true;
    }
}
