using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>The string of a key, with all bit writes. Reading a part of it costs only that part.</summary>
/// <param name="Base">The string that other commands wrote; null if there is none.</param>
/// <param name="Chunks">Null if no bit was written into it.</param>
internal readonly record struct Bitmap(ReadOnlyMemory<byte>? Base, Chunks? Chunks)
{
    public const int BitsPerByte = 8;

    public bool Exists => Base is not null || Chunks is not null;

    /// <summary>In bytes.</summary>
    public int Length => Math.Max(Base?.Length ?? 0, Chunks?.End ?? 0);

    /// <summary>Throws if the key has another type.</summary>
    public static Bitmap Of(KeyDraft key)
    {
        var view = key.As(DataType.Register);
        if (view.IsOneRegister(out var only)) return new Bitmap(only, Chunks: null);

        var text = StringPlace.OfKey.Read(view);
        return new Bitmap(text, Chunks.Over(view, text));
    }

    /// <summary>The stored bytes of a range, in order. All bytes between them are 0.</summary>
    public List<Piece> Pieces(int from, int to)
    {
        var text = new Piece(0, Base ?? default);
        List<Piece> pieces = [];
        foreach (var chunk in Chunks?.Around(from, to) ?? [])
        {
            Add(text.Within(from, chunk.Offset));
            Add(chunk.Within(from, to));
            from = Math.Max(from, chunk.End);
        }

        Add(text.Within(from, to));
        return pieces;

        void Add(Piece piece)
        {
            if (!piece.Bytes.IsEmpty) pieces.Add(piece);
        }
    }

    /// <summary>A copy of a range. Bytes after the end are 0.</summary>
    public byte[] Copy(int from, int to)
    {
        var bytes = LargeBytes.New(to - from);
        foreach (var piece in Pieces(from, to)) piece.Bytes.CopyTo(bytes.AsMemory(piece.Offset - from));
        return bytes;
    }

    /// <summary>A range within the string. A few stored bytes can stand for megabytes, so a copy needs room first.</summary>
    public ReadOnlyMemory<byte> Read(KeyDraft key, int from, int to)
    {
        if (Chunks is null) return Base.GetValueOrDefault()[from..to];
        key.Require(to - from);
        return Copy(from, to);
    }
}
