using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Redis.Bitmaps.BitmapLayout;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>Finds the chunks of one generation among the items of a key. See <see cref="BitmapLayout"/>.</summary>
internal sealed class Chunks
{
    public static readonly byte[] Path = KeyView.PathsOf([KeyView.Root], [Field])[0];

    private static readonly byte[] HeadPath = KeyView.PathsOf(Path, [Head])[0];

    private readonly KeyView _view;

    // The paths of all chunks begin with this, and continue with the digits of their index.
    private readonly byte[] _prefix;

    private Chunks(KeyView view, string generation)
    {
        _view = view;
        Generation = generation;
        _prefix = PathOf(0)[..^IndexDigits];
        End = FindEnd();
    }

    public string Generation { get; }

    /// <summary>The end of the last chunk, in bytes.</summary>
    public int End { get; }

    private int FieldLength => _prefix.Length + IndexDigits;

    /// <summary>The chunks that lie over this base; null if no bit was written into it.</summary>
    public static Chunks? Over(KeyView view, ReadOnlyMemory<byte>? text) =>
        GenerationOver(view, text) is { } generation ? new Chunks(view, generation) : null;

    public static string? GenerationOver(KeyView view, ReadOnlyMemory<byte>? text) =>
        view.ReadRegister(HeadPath) is { } head ? GenerationOf(head.Span, text) : null;

    /// <summary>The chunks that can have bytes of a range, in order.</summary>
    public List<Piece> Around(int from, int to)
    {
        List<Piece> found = [];
        if (from >= End) return found;

        foreach (ref readonly var item in _view.Tree.From(PathOf(from / ChunkBytes)))
        {
            if (!item.Path.StartsWith(_prefix)) break;
            if (item.Path[FieldLength] != ItemPath.Value || !_view.Counts(item)) continue;
            var bytes = item.PayloadMemory[^RegisterBuilder.ValueOf(item.Payload).Length..];
            if (ChunkOf(item.Path[_prefix.Length..FieldLength], bytes) is not { } chunk) continue;
            if (chunk.Offset >= to) break;

            // A replica that has missed a version of a chunk can have the one before it and the one after it.
            if (found is [.., var last] && last.Offset == chunk.Offset) found[^1] = Read(PathOf(chunk.Offset / ChunkBytes)) ?? last;
            else found.Add(chunk);
        }

        return found;
    }

    private byte[] PathOf(int index) => KeyView.PathsOf(Path, [NameOf(Generation, index)])[0];

    private Piece? Read(byte[] field) => _view.ReadRegister(field) is { } bytes ? ChunkOf(field.AsSpan(_prefix.Length), bytes) : null;

    private int FindEnd()
    {
        byte[] field = [.. _prefix, byte.MaxValue];
        while (_view.Tree.PathBefore(field) is var before && before.StartsWith(_prefix))
        {
            field = before[..FieldLength].ToArray();
            if (Read(field) is { } chunk) return chunk.End;
        }

        return 0;
    }
}
