using System.IO.Compression;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>Compresses the frames between regions. Their messages repeat the same names, paths and replica ids.</summary>
/// <remarks>
/// The form is <c>3 length:varint brotli(frame)</c>, where other frames begin with their version. Each frame stands alone, because any
/// may be lost.
/// </remarks>
internal static class FrameCompression
{
    private const byte Marker = 3;

    // A smaller frame has one or two messages, and little that repeats.
    private const int FrameBytesMin = 384;

    // The greatest value of the setting for the size of frames.
    private const int FrameBytesMax = 8 << 20;

    // A fast level, because all other links wait meanwhile.
    private const int Quality = 2;
    private const int WindowBits = 16;

    /// <summary>Returns the compressed form in <paramref name="room"/>, or the frame itself if that is shorter.</summary>
    public static ReadOnlySpan<byte> Compress(ReadOnlySpan<byte> frame, WireWriter room)
    {
        if (frame.Length < FrameBytesMin) return frame;
        room.Clear();
        room.WriteByte(Marker);
        room.WriteCount(frame.Length);
        if (!BrotliEncoder.TryCompress(frame, room.GetSpan(frame.Length), out var written, Quality, WindowBits)) return frame;
        room.Advance(written);
        return room.Length < frame.Length ? room.Written : frame;
    }

    /// <summary>Returns the original frame; null if the bytes are not a valid compressed one.</summary>
    public static PooledBytes? Expand(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [Marker, .. var rest]) return null;
        var reader = new WireReader(rest);
        var length = reader.ReadInt(FrameBytesMax, "the size of a frame");
        if (reader.Failed || length < FrameBytesMin) return null;
        var frame = new PooledBytes(length);
        if (!BrotliDecoder.TryDecompress(rest[reader.Position..], frame.Writer.GetSpan(length), out var written) || written != length)
        {
            frame.Release();
            return null;
        }

        frame.Writer.Advance(length);
        return frame;
    }
}
