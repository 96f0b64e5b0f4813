using System.Text;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using GossipCluster.Redis;

namespace GossipCluster.Node.Http.Overview;

/// <summary>Finds keys and buckets page by page, for the dashboard.</summary>
internal sealed class SearchEndpoints(IStore store, ICluster cluster, TimeProvider clock)
{
    private const int LimitMax = 1000;
    private const int MatchBytesMax = 256;

    // The names are in the query, so the endpoint checks the permission itself.
    public void Map(IEndpointRouteBuilder lists) => lists.MapRead("/search", SearchAsync).RequireAuthorization(AccessRules.AnyToken);

    /// <summary>Search keys or buckets</summary>
    /// <remarks>
    /// Returns up to `limit` keys of `bucket`; without `bucket`, the buckets of `type` that the token may read. A name matches if it
    /// contains `match` in any letter case, or if `match` has a `*` and fits as a Redis pattern. A page ends after about half a second,
    /// even if it is empty. Send its `next` as `after` to continue. A bucket can be on several pages. `incomplete` says that some keys
    /// had no reachable replica.
    /// </remarks>
    internal async Task<IResult> SearchAsync(
        HttpContext http, string? type = null, string? bucket = null, string match = "", string after = "0", int limit = 100)
    {
        if (string.IsNullOrEmpty(type)) return Refusal.BadParameter("'type' must name a bucket type.");
        if (!Key.TryCreate(type, bucket ?? "b", "k", out _, out var badName)) return Refusal.BadKey(badName);
        var caller = (Caller)http.User;
        if (!(bucket is null ? caller.MayReadPartOf(type) : caller.May(Access.Read, type, bucket)))
            return AccessRequirement.Refuse(new Permission(Access.Read, type, bucket).ToString());
        if (store.Status is { IsReady: false } status) return Refusal.Unavailable(status.RecoveryProgress);
        if (store.Schema.Find(type) is null) return Refusal.UnknownType(type);
        if (limit is < 1 or > LimitMax) return Refusal.BadParameter($"'limit' must be 1 to {LimitMax}.");
        if (Encoding.UTF8.GetByteCount(match) > MatchBytesMax) return Refusal.BadParameter($"'match' has more than {MatchBytesMax} bytes.");
        var partitions = cluster.State.Ring.PartitionCount;
        if (SearchPosition.Parse(after, partitions) is not { } position)
            return Refusal.BadParameter("'after' must be the 'next' of a page.");
        if (!Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;

        var pattern = match.Contains('*', StringComparison.Ordinal) ? new Glob(Encoding.UTF8.GetBytes(match)) : null;
        var walk = new PartitionWalk();
        var search = new NameSearch(partition => store.NamesInAsync(type, bucket, partition, walk, http.RequestAborted), partitions, clock);
        return Answer.Json(await search.PageAsync(position, name => IsVisible(name) && Matches(name), limit));

        bool IsVisible(string name) => bucket is not null || caller.May(Access.Read, type, name);

        bool Matches(string name) =>
            name.Contains(match, StringComparison.OrdinalIgnoreCase) || pattern?.Matches(Encoding.UTF8.GetBytes(name)) == true;
    }
}
