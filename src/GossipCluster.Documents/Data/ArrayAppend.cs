using System.IO.Hashing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Data;

/// <summary>The elements that one write has added to an array. If it was repeated on another node, the first item counts.</summary>
internal sealed class ArrayAppend(ulong firstId, ItemEdit first)
{
    public static Comparer<ItemEdit> ByPosition { get; } =
        Comparer<ItemEdit>.Create((one, other) => PositionOf(one).SequenceCompareTo(PositionOf(other)));

    /// <summary>The id of its first element. The others have the following numbers.</summary>
    public ulong FirstId => firstId;

    public List<ItemEdit> Attempts { get; } = [first];

    public ReadOnlyMemory<byte> Text => first.Payload[^new DocumentItem(first.Content).Text.Length..];

    public bool IsEmpty => Text.Span.SequenceEqual("[]"u8);

    public ReadOnlySpan<byte> Position => PositionOf(first);

    /// <summary>Each attempt of a write has another position, so its id is used if it has one.</summary>
    public static ulong FirstIdOf(ReadOnlySpan<byte> writeId, ReadOnlySpan<byte> position, long timestamp) =>
        writeId.IsEmpty ? XxHash3.HashToUInt64(position, timestamp) : XxHash3.HashToUInt64(writeId);

    public static List<ArrayAppend> AllOf(List<ItemEdit> items)
    {
        OrderedDictionary<ulong, ArrayAppend> appends = new(items.Count);
        foreach (var item in items)
        {
            var content = new DocumentItem(item.Content);
            var id = FirstIdOf(content.Id, PositionOf(item), content.Timestamp);

            // Two writes without ids may have appended the same text at the same moment.
            while (content.Id.IsEmpty && appends.ContainsKey(id)) id = unchecked(id + uint.MaxValue);
            if (!appends.TryAdd(id, new ArrayAppend(id, item))) appends[id].Attempts.Add(item);
        }

        return [.. appends.Values];
    }

    /// <summary>Writes an array whose elements have no edits. That needs neither their ids, nor a parser.</summary>
    public static void WriteAll(WireWriter json, ReadOnlySpan<byte> array, List<ItemEdit> items)
    {
        HashSet<UInt128> writes = [];
        var start = json.Length + 1;
        json.WriteBytes(array[..^1]);
        foreach (var item in items)
        {
            var append = new DocumentItem(item.Content);
            var isFirst = append.Id.IsEmpty || writes.Add(WriteId.NumberOf(append.Id));
            var elements = append.Text[1..^1];
            if (!isFirst || elements.IsEmpty) continue;

            if (json.Length > start) json.WriteByte((byte)',');
            json.WriteBytes(elements);
        }

        json.WriteByte((byte)']');
    }

    private static ReadOnlySpan<byte> PositionOf(ItemEdit item) => item.Path.Span[^DocumentPath.PositionBytes..];
}
