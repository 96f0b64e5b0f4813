using System.Diagnostics;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Telemetry;

/// <summary>Names the trace of the next message in the same lane to the same replica. Sent only for traced writes.</summary>
/// <remarks>
/// <code>call:varint trace:16 span:8</code>
/// It is a message of its own, so that other messages have the same form with and without tracing. Nodes that do not know its kind ignore it.
/// <para>
/// Untraced writes pay nothing for tracing. The cost is that a lost envelope ends its trace, and that traces of reads show only the
/// coordinator.
/// </para>
/// </remarks>
internal static class TraceEnvelope
{
    private const int TraceBytes = 16;
    private const int SpanBytes = 8;

    public static void Write(WireWriter writer, ulong call, in ActivityContext context)
    {
        writer.WriteVarint(call);
        Span<byte> ids = stackalloc byte[TraceBytes + SpanBytes];
        context.TraceId.CopyTo(ids[..TraceBytes]);
        context.SpanId.CopyTo(ids[TraceBytes..]);
        writer.WriteBytes(ids);
    }

    /// <summary>Reads the binary form. False if the bytes are malformed or an id is zero.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out ulong call, out ActivityContext context)
    {
        context = default;
        var reader = new WireReader(bytes);
        call = reader.ReadVarint();
        var trace = reader.ReadBytes(TraceBytes);
        var span = reader.ReadBytes(SpanBytes);
        if (!reader.AtEnd || !trace.ContainsAnyExcept((byte)0) || !span.ContainsAnyExcept((byte)0)) return false;
        context = new ActivityContext(ActivityTraceId.CreateFromBytes(trace), ActivitySpanId.CreateFromBytes(span), ActivityTraceFlags.Recorded, isRemote: true);
        return true;
    }
}
