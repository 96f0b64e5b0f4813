using GossipCluster.Client;
using GossipCluster.Client.Queries;
using GossipCluster.Offline.Queries;

namespace GossipCluster.Offline;

/// <content>Queries.</content>
public sealed partial class OfflineBucket
{
    internal IBucketIndexes Indexes { private get; init; } = null!;

    /// <summary>Starts a query for one class. It sees the waiting changes, and needs no network.</summary>
    /// <remarks>The first query that tests or sorts by a member builds its index, which stays in the file.</remarks>
    public DocumentQuery<T> Query<T>()
    {
        return new DocumentQuery<T>(Start, Name, new QueryExpressions(typeof(T), _json), new QueryOptions());

        DeviceQueryRun Start(QueryExpressions query, QueryOptions options, bool showsPartial) =>
            new(Copy, Indexes, query, options, showsPartial);
    }
}
