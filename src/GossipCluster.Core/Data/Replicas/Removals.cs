using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Tells the records of a peer that free memory from those that take it.</summary>
internal static class Removals
{
    /// <summary>The records of those keys whose last delta adds nothing to the value, and the compactions of ids.</summary>
    /// <remarks>Hidden keys count too. Even a delete in an atomic bucket replaces a receipt, and their number is limited.</remarks>
    public static List<Record> In(IReadOnlyList<Record> records, ReplicaTable table)
    {
        var deltas = records.Select(record => DeltaOf(record, table)).ToList();
        var isRemoved = new Dictionary<Key, bool>();
        foreach (var delta in deltas.OfType<LoggedDelta>())
            isRemoved[delta.Key] = delta.Key.IsHidden || (delta is Delta plain && !AddsContent(plain));
        return [.. records.Where((record, i) => deltas[i] is { } delta ? isRemoved[delta.Key] : record.Kind == RecordKind.IdCompaction)];
    }

    /// <summary>False for an item that only says that something exists, was removed or was done.</summary>
    public static bool IsContent(ReadOnlySpan<byte> path, ReadOnlySpan<byte> payload) =>
        ItemPath.IsOfValue(path) && !ItemPath.IsNote(path, payload) && path[ItemPath.LastNodeOf(path, out _)] != ItemPath.Presence;

    private static LoggedDelta? DeltaOf(Record record, ReplicaTable table) => record.Kind switch
    {
        RecordKind.Delta when Delta.TryRead(record.Bytes, table, keys: null, out var delta, out _) => delta,
        RecordKind.JoinedDelta when JoinedDelta.TryRead(record.Bytes, table, keys: null, out var joined, out _) => joined,
        _ => null,
    };

    private static bool AddsContent(Delta delta)
    {
        for (var items = delta.Items; items.MoveNext();)
        {
            var path = items.Path.Span;
            var payload = items.Payload.Span[(ItemPath.HasLifespan(path) ? Lifespan.ByteCount : 0)..];
            if (IsContent(path, payload)) return true;
        }

        return false;
    }
}
