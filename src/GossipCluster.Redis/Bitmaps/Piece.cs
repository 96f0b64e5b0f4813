namespace GossipCluster.Redis.Bitmaps;

/// <summary>Bytes of a string, and the place of the first one.</summary>
internal readonly record struct Piece(int Offset, ReadOnlyMemory<byte> Bytes)
{
    public int End => Offset + Bytes.Length;

    /// <summary>The part that lies in a range, which excludes <paramref name="to"/>. It may be empty.</summary>
    public Piece Within(int from, int to)
    {
        var start = Math.Max(from, Offset);
        var end = Math.Min(to, End);
        return new Piece(start, start < end ? Bytes[(start - Offset)..(end - Offset)] : default);
    }
}
