using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Finds changes that are safe to join only after the earlier changes of their key (see <see cref="PastLimit"/>).</summary>
/// <remarks>
/// A share includes the previous share of its node, and supersedes only that one. Shares of older versions have no chain, so a replica
/// that has the first and the third counts the first one twice. A fold names its parts by dots that a replica far behind may not know.
/// </remarks>
internal static class ShareGaps
{
    /// <summary>True if the record may replace a share that the replica has not seen.</summary>
    public static bool MaySkipShare(Record record, ReplicaTable table, PendingChanges pending) => record.Kind switch
    {
        RecordKind.Delta => Delta.TryRead(record.Bytes, table, null, out var one, out _)
            && HasShares(one) && !one.Superseded().All(pending.HasSeenAll),

        // A joined delta does not say which of its superseded dots came before its first write.
        RecordKind.JoinedDelta => JoinedDelta.TryRead(record.Bytes, table, null, out var joined, out _) && HasShares(joined),
        _ => false,
    };

    private static bool HasShares(Delta delta)
    {
        for (var items = delta.Items; items.MoveNext();)
        {
            if (NeedsPast(items.Path.Span, items.Payload.Span)) return true;
        }

        return false;
    }

    private static bool HasShares(JoinedDelta delta)
    {
        for (var pieces = delta.Pieces; pieces.MoveNext();)
        {
            if (pieces.IsLive && NeedsPast(pieces.Path.Span, pieces.Payload.Span)) return true;
        }

        return false;
    }

    private static bool NeedsPast(ReadOnlySpan<byte> path, ReadOnlySpan<byte> stored)
    {
        if (!ItemPath.IsPlaceOfShares(path)) return false;
        var payload = ItemPath.HasLifespan(path) ? stored[Lifespan.ByteCount..] : stored;
        return !Share.Is(payload) || Fold.MergedOf(payload) is not null;
    }
}
