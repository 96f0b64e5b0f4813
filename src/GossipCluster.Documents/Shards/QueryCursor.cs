using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Shards;

/// <summary>The text with which a client asks any node for the next page: a checksum, and the position where a page has ended.</summary>
/// <remarks>
/// The checksum covers bucket, index, order, and the values of fixed members. It leaves out the bounds of ranges, which clients often
/// compute from the time.
/// </remarks>
public static class QueryCursor
{
    private const int ChecksumBytes = 4;

    /// <summary>Returns the query for the page after a cursor; null if the cursor is damaged or belongs to another query.</summary>
    public static Query? Resume(Query query, string cursor)
    {
        ArgumentNullException.ThrowIfNull(query);
        if (!Base64Url.IsValid(cursor, out var length) || length - ChecksumBytes is <= 0 or >= IndexPosition.BytesMax) return null;

        var bytes = new byte[length];
        if (Base64Url.DecodeFromChars(cursor, bytes, out _, out _) != System.Buffers.OperationStatus.Done) return null;
        var position = bytes[ChecksumBytes..];
        if (Of(query, position, TimeOrder.ByMoment) == cursor) return query with { After = position };

        // Pages that began with version 0.5 keep its order.
        if (query.Filter is not { } filter || Of(query, position, TimeOrder.ByText) != cursor) return null;
        return query with { After = position, Filter = filter.ByText, Plan = filter.Times == TimeOrder.ByText ? query.Plan : null };
    }

    /// <summary>Continues with the plan that has made a cursor, also if a better index was declared since.</summary>
    public static Query? Resume(Query query, IEnumerable<QueryPlan?> plans, string cursor) =>
        Resume(query, plans, cursor, IndexRules.Default);

    internal static Query? Resume(Query query, IEnumerable<QueryPlan?> plans, string cursor, IndexRules rules)
    {
        var resumed = plans.Select(plan => Resume(query with { Plan = plan }, cursor)).FirstOrDefault(one => one is not null);
        return rules.KeepsPlans || resumed is null ? resumed : resumed with { Plan = plans.First() };
    }

    internal static string Of(Query query, byte[] position) => Of(query, position, query.Filter?.Times ?? TimeOrder.ByMoment);

    private static string Of(Query query, byte[] position, TimeOrder times)
    {
        var path = query.Plan?.Path;
        var seed = (path?.IsDescending ?? query.IsDescending) ? 1 : 0;
        if (times == TimeOrder.ByMoment) seed += 2;
        if (query.Plan is { IsTotal: true }) seed += 4;
        seed += 8 * (path?.FixedCount ?? 0);

        byte[] covered = [.. query.Bucket.BucketPrefix, .. Encoding.UTF8.GetBytes(query.Index), .. path?.FixedValues ?? [], .. position];
        return Base64Url.EncodeToString([.. XxHash32.Hash(covered, seed), .. position]);
    }
}
