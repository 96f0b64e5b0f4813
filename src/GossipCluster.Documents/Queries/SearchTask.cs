using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Queries;

/// <summary>The part of a query that one search of some replicas answers.</summary>
/// <param name="Bucket">Any key of the bucket.</param>
/// <param name="Plan">The plan.</param>
/// <param name="After">The position after which it begins; null for the start.</param>
/// <param name="Limit">The most rows.</param>
/// <param name="BytesMax">It ends with the row that brings the values to this size.</param>
/// <param name="ReturnsValues">False if the rows have only keys.</param>
internal sealed record SearchTask(Key Bucket, QueryPlan Plan, byte[]? After, int Limit, int BytesMax, bool ReturnsValues)
{
    public const int LimitMax = 1000;

    /// <summary>A scan can return more keys at once, because each further page costs another scan.</summary>
    public const int ScannedKeysMax = 10_000;

    private static readonly Form<int> RowCount = Number(1, ScannedKeysMax, "a number of rows");

    public static readonly Form<SearchTask> Form = Fields(
        Key.Form, QueryPlan.Form, Optional(IndexPosition.Form), RowCount, Number(1, 4 << 20, "a size"), Flag,
        (bucket, plan, after, limit, bytes, values) => new SearchTask(bucket, plan, after, limit, bytes, values),
        task => (task.Bucket, task.Plan, task.After, task.Limit, task.BytesMax, task.ReturnsValues));
}
