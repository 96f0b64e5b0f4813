using System.Globalization;
using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>How bit writes are stored: as chunks that lie over the <em>base</em>, the string that other commands wrote.</summary>
/// <remarks>
/// <code>
/// bits_map := head_register               generation(16 hex digits) digest(16 hex digits; nothing if there is no base)
///             generation.NNNN_register    up to 512 bytes, which replace those of the base from NNNN * 512 on
/// </code>
/// A chunk counts only while the head names its generation, and the base has the head's digest. The head is never rewritten, so a chunk
/// cannot outlive the value into which it was written.
/// <para>
/// A chunk repeats the older bits around the written one. If it outlived a concurrent delete, as other items do, deleted bits would return.
/// Splitting the base into chunks would have the same fault. One item for each bit would merge, but take hundreds of times the memory. The
/// head has a digest because a restore changes dots and timestamps.
/// </para>
/// <para>
/// Bit writes decide, because two concurrent versions of a chunk cannot be merged. SET and DEL stay plain, and undo concurrent bit writes.
/// If one has seen the head, it removes the head. Otherwise the digest no longer fits, or the base is the same and the bit writes count as
/// later.
/// </para>
/// <para>
/// A string that was set and then changed everywhere is stored twice. Hidden chunks stay until the key is set, is deleted, gets new bits or
/// expires, and HTTP shows them as a map. If a replica misses a write across two chunks, and has a later version of one of them, it shows
/// half of that write until it catches up.
/// </para>
/// </remarks>
internal static class BitmapLayout
{
    public const int ChunkBytes = 512;

    /// <summary>The longest bitmap. It must fit into one register, because SET, COPY and imports store it there.</summary>
    public const int BytesMax = 4 << 20;

    public const int IndexDigits = 4;

    public static readonly FieldName Field = FieldName.Of(DataType.Map, "bits");
    public static readonly FieldName Head = FieldName.Of(DataType.Register, "head");

    private const int GenerationDigits = 16;

    public static string TextOf(ulong number) => number.ToString("x16", CultureInfo.InvariantCulture);

    public static ReadOnlyMemory<byte> HeadOf(string generation, ReadOnlyMemory<byte>? text) =>
        RedisText.WordOf(generation + DigestOf(text));

    /// <summary>The generation of the chunks that count; null if the head was written for another base.</summary>
    public static string? GenerationOf(ReadOnlySpan<byte> head, ReadOnlyMemory<byte>? text) =>
        head.Length >= GenerationDigits && Ascii.Equals(head[GenerationDigits..], DigestOf(text))
            ? Encoding.ASCII.GetString(head[..GenerationDigits])
            : null;

    public static FieldName NameOf(string generation, int index) =>
        FieldName.Of(DataType.Register, string.Create(CultureInfo.InvariantCulture, $"{generation}.{index:d4}"));

    /// <summary>The chunk whose name ends with these digits. Null if it is invalid: a client of HTTP can write any field.</summary>
    public static Piece? ChunkOf(ReadOnlySpan<byte> digits, ReadOnlyMemory<byte> bytes)
    {
        if (digits.Length != IndexDigits || bytes.Length is 0 or > ChunkBytes) return null;
        var isNumber = !digits.ContainsAnyExceptInRange((byte)'0', (byte)'9');
        var offset = isNumber ? int.Parse(digits, CultureInfo.InvariantCulture) * ChunkBytes : BytesMax;
        return offset < BytesMax ? new Piece(offset, bytes) : null;
    }

    /// <summary>The string of a key that was read whole, given its base. Null if it has none.</summary>
    public static ReadOnlyMemory<byte>? Decode(DataValue.Map key, ReadOnlyMemory<byte>? text)
    {
        if (key[Field] is not DataValue.Map bits || bits[Head] is not DataValue.Register head) return text;
        if (GenerationOf(head.Value.Span, text) is not { } generation) return text;

        var prefix = NameOf(generation, 0).Bytes.Span[..^IndexDigits];
        List<Piece> pieces = [new(0, text ?? default)];
        foreach (var (name, value) in bits.Fields)
        {
            if (value is not DataValue.Register register || !name.Bytes.Span.StartsWith(prefix)) continue;
            if (ChunkOf(name.Bytes.Span[prefix.Length..], register.Value) is { } chunk) pieces.Add(chunk);
        }

        var whole = LargeBytes.New(pieces.Max(piece => piece.End));
        foreach (var piece in pieces) piece.Bytes.CopyTo(whole.AsMemory(piece.Offset));
        return whole;
    }

    private static string DigestOf(ReadOnlyMemory<byte>? text) => text is { } bytes ? TextOf(BaseDigests.Of(bytes)) : string.Empty;
}
