using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Devices;

/// <summary>An atomic bucket of documents, of which devices can have copies.</summary>
internal readonly record struct SharedBucket(BucketType Type, string Name)
{
    public const string Route = "/types/{type}/buckets/{bucket}";

    /// <summary>Looks up the bucket that the path names.</summary>
    public static Refusal? Resolve(StoreGateway gateway, HttpContext http, out SharedBucket bucket)
    {
        var path = RequestPath.Of(http);
        var bad = AtomicEndpoints.Resolve(gateway, path, out var type, out _);
        bucket = new SharedBucket(type, path.Bucket);
        if (bad is not null) return bad;
        if (type.DataType != DataType.Document)
            return new Refusal(400, "not-documents", $"Devices sync documents, but the bucket type '{type.Name}' has another data type.");

        return Negotiation.AcceptsJson(http.Request) ? null : Refusal.NotAcceptable;
    }

    /// <summary>A decision by a majority in the home region.</summary>
    public WriteCommand CommandOf(HttpContext http, OnBucket operation, TimeSpan timeout)
    {
        _ = WriteQuorum.TryResolve(Type.N, QuorumParameters.None, QuorumProperties.Standard, [], out var majority);
        return new WriteCommand(Key.OfAtomicBucket(Type.Name, Name), DataType.Document, operation, majority)
        {
            Timeout = timeout,
            TimeToLive = null,
            Deciding = Deciding.Always,
            Source = new HttpSource(http),
        };
    }
}
