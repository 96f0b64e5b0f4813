using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.Bitmaps.Bitmap;
using static GossipCluster.Redis.Bitmaps.BitmapLayout;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>A string while one command reads and writes its bits. Bit 0 is the highest bit of the first byte.</summary>
internal sealed class BitmapDraft
{
    private readonly KeyDraft _key;
    private readonly Bitmap _before;
    private readonly Dictionary<int, byte[]> _loaded = [];
    private readonly SortedSet<int> _changed = [];
    private int _length;

    public BitmapDraft(KeyDraft key)
    {
        _key = key;
        _before = Of(key);
        _length = _before.Length;
    }

    /// <summary>Makes the string long enough for so many bits. Call it before the first <see cref="Write"/>.</summary>
    public void Reserve(long bitCount)
    {
        const long BitsMax = (long)BytesMax * BitsPerByte;
        if (bitCount > BitsMax)
            throw _key.TooLarge($"ERR bit offset is out of range: a string has at most {BitsMax} bits. Use several keys.");

        var length = (int)((bitCount + BitsPerByte - 1) / BitsPerByte);
        if (length <= _length) return;
        _length = length;
        _changed.Add((length - 1) / ChunkBytes);
    }

    /// <summary>Reads up to 64 bits. Those after the end are 0.</summary>
    public ulong Read(long offset, int width)
    {
        var value = 0UL;
        for (var bit = offset; bit < offset + width; bit++) value = (value << 1) | (IsSet(bit) ? 1UL : 0);
        return value;
    }

    /// <summary>Writes the lowest bits of a value.</summary>
    public void Write(long offset, int width, ulong value)
    {
        for (var bit = offset + width - 1; bit >= offset; bit--, value >>= 1)
        {
            if (IsSet(bit) == ulong.IsOddInteger(value)) continue;
            ByteOf(bit) ^= MaskOf(bit);
            _changed.Add(IndexOf(bit));
        }
    }

    /// <summary>Stores the changed chunks in one operation.</summary>
    public Sliced Store()
    {
        if (_changed.Count == 0) return default;

        var generation = _before.Chunks?.Generation ?? NewGeneration();
        List<FieldUpdate> fields = [.. _changed.Select(index => new FieldUpdate(NameOf(generation, index), Assign(index)))];
        var isFirst = _before.Chunks is null;
        if (isFirst) fields.Add(new FieldUpdate(Head, new Operation.Assign(HeadOf(generation, _before.Base))));

        var update = new FieldUpdate(Field, new Operation.UpdateMap(fields, []));
        return _key.Apply(new Operation.UpdateMap([update], isFirst && _key.View.HasBits ? [Field] : []));
    }

    private static byte MaskOf(long bit) => (byte)(0x80 >> (int)(bit % BitsPerByte));

    private static int IndexOf(long bit) => (int)(bit / BitsPerByte / ChunkBytes);

    private string NewGeneration() => TextOf(((ulong)(_key.Now & uint.MaxValue) << 32) | (uint)_key.Random(int.MaxValue));

    private bool IsSet(long bit) => bit / BitsPerByte < _length && (ByteOf(bit) & MaskOf(bit)) != 0;

    private ref byte ByteOf(long bit) => ref Load(IndexOf(bit))[bit / BitsPerByte % ChunkBytes];

    private byte[] Load(int index)
    {
        if (_loaded.TryGetValue(index, out var known)) return known;

        var bytes = _before.Copy(index * ChunkBytes, (index + 1) * ChunkBytes);
        _loaded.Add(index, bytes);
        _key.Work += ChunkBytes;
        return bytes;
    }

    /// <summary>A chunk omits the zeros at its end, unless they hide bytes of the base or give the string its length.</summary>
    private Operation.Assign Assign(int index)
    {
        var bytes = Load(index);
        var start = index * ChunkBytes;
        var isLast = _length <= start + ChunkBytes;
        var needed = (isLast ? _length : _before.Base?.Length ?? 0) - start;
        var used = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        return new Operation.Assign(bytes.AsMemory(0, Math.Clamp(Math.Max(needed, used), 1, ChunkBytes)));
    }
}
