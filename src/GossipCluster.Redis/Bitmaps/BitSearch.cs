using System.Numerics;
using System.Runtime.InteropServices;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.Bitmaps.Bitmap;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>BITCOUNT and BITPOS. They skip the parts of a bitmap that were never written.</summary>
internal static class BitSearch
{
    // The work can pause after so many bytes.
    private const int WindowBytes = 128 << 10;

    public static async Sliced<RedisReply> Count(KeyDraft key, Arguments args)
    {
        var bitmap = Of(key);
        if (!bitmap.Exists) return RedisReply.Of(0);
        if (args.Left is not (0 or 2 or 3)) throw RedisCommandException.Syntax;
        var first = args.Left > 0 ? args.NextInteger() : 0;
        var last = args.Left > 0 ? args.NextInteger() : -1;
        if (last < first && first < 0) return RedisReply.Of(0);

        var count = 0L;
        foreach (var piece in PiecesOf(bitmap, BitRange.Of(bitmap, first, last, ReadUnit(args)), outside: 0))
        {
            count += CountOnes(piece.Bytes.Span);
            await Visit(key, piece);
        }

        return RedisReply.Of(count);
    }

    public static async Sliced<RedisReply> Find(KeyDraft key, Arguments args)
    {
        var bit = args.NextInteger();
        if (bit is not (0 or 1)) throw new RedisCommandException("ERR The bit argument must be 1 or 0.");
        var bitmap = Of(key);
        if (!bitmap.Exists) return RedisReply.Of(bit == 1 ? -1 : 0);
        if (args.Left > 3) throw RedisCommandException.Syntax;

        // Redis reports a wrong unit before a wrong end.
        var first = args.Left > 0 ? args.NextInteger() : 0;
        var hasEnd = args.Left > 0;
        var last = hasEnd ? RedisText.IntegerOf(args.Next().Span) : -1;
        var unit = ReadUnit(args);
        var range = BitRange.Of(bitmap, first, last ?? throw new RedisCommandException(Arguments.NotInteger), unit);
        if (range.IsEmpty) return RedisReply.Of(-1);

        // Unless the client has named an end, zeros follow the string.
        var found = await Find(key, bitmap, range, wantsZero: bit == 0);
        return RedisReply.Of(found ?? (bit == 0 && !hasEnd ? range.Last + 1 : -1));
    }

    private static async Sliced<long?> Find(KeyDraft key, Bitmap bitmap, BitRange range, bool wantsZero)
    {
        var skipped = wantsZero ? byte.MaxValue : byte.MinValue;
        var next = range.FirstByte;
        foreach (var piece in PiecesOf(bitmap, range, outside: skipped))
        {
            if (wantsZero && piece.Offset > next) return (long)next * BitsPerByte;
            var index = piece.Bytes.Span.IndexOfAnyExcept(skipped);
            if (index >= 0)
                return ((long)(piece.Offset + index) * BitsPerByte) + byte.LeadingZeroCount((byte)(piece.Bytes.Span[index] ^ skipped));

            next = piece.End;
            await Visit(key, piece);
        }

        return null;
    }

    private static int ReadUnit(Arguments args)
    {
        if (args.Left == 0 || args.Take("BYTE")) return BitsPerByte;
        return args.Take("BIT") ? 1 : throw RedisCommandException.Syntax;
    }

    /// <summary>The two outer bytes, and the stored ones between. Bits beyond the range are as in <paramref name="outside"/>.</summary>
    private static IEnumerable<Piece> PiecesOf(Bitmap bitmap, BitRange range, byte outside)
    {
        if (range.IsEmpty) yield break;
        yield return Edge(range.FirstByte);
        for (var from = range.FirstByte + 1; from < range.LastByte; from += WindowBytes)
        {
            foreach (var piece in bitmap.Pieces(from, Math.Min(from + WindowBytes, range.LastByte))) yield return piece;
        }

        if (range.LastByte > range.FirstByte) yield return Edge(range.LastByte);

        Piece Edge(int offset)
        {
            var bytes = bitmap.Copy(offset, offset + 1);
            var inside = range.MaskAt(offset);
            bytes[0] = (byte)((bytes[0] & inside) | (outside & ~inside));
            return new Piece(offset, bytes);
        }
    }

    private static long CountOnes(ReadOnlySpan<byte> bytes)
    {
        var count = 0L;
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(bytes)) count += BitOperations.PopCount(word);
        foreach (var rest in bytes[^(bytes.Length % sizeof(ulong))..]) count += byte.PopCount(rest);
        return count;
    }

    /// <summary>Nothing is copied, so a word costs about as much as a byte does elsewhere.</summary>
    private static Slicer.Pause Visit(KeyDraft key, Piece piece)
    {
        var work = Slicer.LookupBytes + (piece.Bytes.Length / sizeof(ulong));
        key.Work += work;
        return key.Slicer.Visit(work);
    }

    /// <summary>The offsets of the first and the last bit.</summary>
    private readonly record struct BitRange(long First, long Last)
    {
        public bool IsEmpty => First > Last;

        public int FirstByte => (int)(First / BitsPerByte);

        public int LastByte => (int)(Last / BitsPerByte);

        /// <summary>Indexes count units of so many bits, and negative ones count from the end.</summary>
        public static BitRange Of(Bitmap bitmap, long first, long last, int unit)
        {
            var count = (long)bitmap.Length * BitsPerByte / unit;
            var from = Math.Clamp(first < 0 ? first + count : first, 0, count);
            var to = Math.Min(count - 1, Math.Max(0, last < 0 ? last + count : last));
            return new BitRange(from * unit, ((to + 1) * unit) - 1);
        }

        /// <summary>The bits of a byte that are in the range.</summary>
        public int MaskAt(int offset)
        {
            var before = offset == FirstByte ? (int)(First % BitsPerByte) : 0;
            var after = offset == LastByte ? BitsPerByte - 1 - (int)(Last % BitsPerByte) : 0;
            return (byte.MaxValue >> before) & (byte.MaxValue << after);
        }
    }
}
