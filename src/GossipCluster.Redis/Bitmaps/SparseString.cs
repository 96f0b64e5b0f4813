using GossipCluster.Core.Data.Items;
using static GossipCluster.Redis.Bitmaps.BitmapLayout;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>A long string that has mostly zero bytes, as bit writes leave it. Tools copy only its other bytes.</summary>
/// <param name="Length">The length of the string.</param>
/// <param name="Pieces">In the order of their offsets. Each lies at the start of a chunk.</param>
public sealed record SparseString(int Length, IReadOnlyList<(int Offset, ReadOnlyMemory<byte> Bytes)> Pieces)
{
    private const int LengthMin = 16 * ChunkBytes;

    /// <summary>The field of a Redis key's map that holds <see cref="ToRegisters"/>.</summary>
    public static FieldName Map => Field;

    /// <summary>Null if the string is short, or if more than half of its chunks have a set bit.</summary>
    public static SparseString? Of(ReadOnlyMemory<byte> text)
    {
        if (text.Length is < LengthMin or > BytesMax) return null;

        List<(int, ReadOnlyMemory<byte>)> pieces = [];
        for (var offset = 0; offset < text.Length; offset += ChunkBytes)
        {
            var chunk = text.Slice(offset, Math.Min(ChunkBytes, text.Length - offset));
            var used = chunk.Span.LastIndexOfAnyExcept((byte)0) + 1;
            if (used > 0) pieces.Add((offset, chunk[..used]));
        }

        return 2 * pieces.Count * ChunkBytes <= text.Length ? new SparseString(text.Length, pieces) : null;
    }

    /// <summary>The stored form, without a base.</summary>
    /// <param name="generation">A random number.</param>
    public IEnumerable<(FieldName Name, ReadOnlyMemory<byte> Bytes)> ToRegisters(ulong generation)
    {
        var name = TextOf(generation);
        yield return (Head, HeadOf(name, text: null));

        // The end of the last chunk is the length of the string, so that chunk keeps its zeros.
        var lastIndex = (Length - 1) / ChunkBytes;
        var last = new byte[Length - (lastIndex * ChunkBytes)];
        foreach (var (offset, bytes) in Pieces)
        {
            if (offset / ChunkBytes == lastIndex) bytes.CopyTo(last);
            else yield return (NameOf(name, offset / ChunkBytes), bytes);
        }

        yield return (NameOf(name, lastIndex), last);
    }
}
