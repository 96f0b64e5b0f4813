using System.Text.Json;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Redis.Bitmaps;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>A Redis string with mostly zero bytes in a file: <c>{"length":3750001,"pieces":[[0,"AQ=="],…]}</c>.</summary>
internal static class SparseJson
{
    private const string LengthName = "length";
    private const string PiecesName = "pieces";

    /// <summary>Returns any other string as it is.</summary>
    public static JsonElement Shorten(JsonElement text)
    {
        if (SparseString.Of(JsonValues.Bytes(text, "value")) is not { } sparse) return text;

        var pieces = sparse.Pieces.Select(piece => new object[] { piece.Offset, Convert.ToBase64String(piece.Bytes.Span) });
        return JsonSerializer.SerializeToElement(new { length = sparse.Length, pieces });
    }

    /// <summary>Reads a string in any of its forms.</summary>
    /// <exception cref="InvalidDataException">The value is no string, or a sparse one of more than so many bytes.</exception>
    public static byte[] Read(JsonElement value, int bytesMax)
    {
        if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(PiecesName, out var pieces))
            return JsonValues.Bytes(value, "value");

        var length = value.TryGetProperty(LengthName, out var given) ? JsonValues.Whole(given, LengthName) : -1;
        if (length < 0 || length > bytesMax) throw new InvalidDataException($"A value with pieces needs a length from 0 to {bytesMax:N0}.");

        var whole = new byte[length];
        var end = 0L;
        foreach (var piece in JsonValues.Items(pieces, PiecesName))
        {
            var (offset, bytes) = PieceOf(piece);
            if (offset < end || offset > length - bytes.Length)
                throw new InvalidDataException("Pieces must be in order, must not overlap, and must lie within the length.");

            bytes.CopyTo(whole, offset);
            end = offset + bytes.Length;
        }

        return whole;
    }

    private static (long Offset, byte[] Bytes) PieceOf(JsonElement piece) =>
        JsonValues.Items(piece, "A piece").ToArray() is [var offset, { ValueKind: JsonValueKind.String } text]
        && text.TryGetBytesFromBase64(out var bytes)
            ? (JsonValues.Whole(offset, "The offset of a piece"), bytes)
            : throw new InvalidDataException("A piece is an array: its offset, and its bytes in base64.");
}
