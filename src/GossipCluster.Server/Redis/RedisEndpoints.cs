using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Redis;

/// <summary>Lets a tool that knows the HTTP address of a node find its port for Redis clients.</summary>
internal static class RedisEndpoints
{
    public static void Map(IEndpointRouteBuilder cluster) => cluster.MapRead("/redis", Port).RequireAuthorization(AccessRules.AnyToken);

    /// <summary>Show the port for Redis clients</summary>
    /// <remarks>
    /// `address` is the IP:PORT at which this node listens, and `cluster` is the id that INFO shows there as `gossipcluster_id`. Both are
    /// null if the node serves no Redis clients. `ttl` is the time to live of new Redis keys in seconds; 0 if they do not expire.
    /// `refused` counts the commands that clients have sent to this node and that it does not offer.
    /// With `needs_atomic`, an atomic database has that command.
    /// </remarks>
    internal static IResult Port(HttpContext http)
    {
        var listener = http.RequestServices.GetService<RedisListener>();
        return Answer.Json(new
        {
            Address = Answer.OrNull(listener?.Address.ToString()),
            Cluster = Answer.OrNull(listener?.Keyspace.ClusterId),
            Ttl = listener?.Keyspace.DefaultTimeToLive?.TotalSeconds ?? 0,
            Refused = listener?.Statistics.Refused() ?? [],
        });
    }
}
