using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;

namespace GossipCluster.Node.Http.Schema;

/// <summary>Names the documents that break unique indexes, because they are older than the index or were restored.</summary>
internal sealed class DuplicateEndpoints(IStore store, ICluster cluster)
{
    public void Map(IEndpointRouteBuilder types)
    {
        types.MapRead("/types/{type}/duplicates", ListAsync);
        types.MapRead("/types/{type}/buckets/{bucket}/duplicates", ListAsync);
    }

    /// <summary>List documents that have the same value in a unique index</summary>
    /// <remarks>It names up to 100 pairs for each index. Without `other`, the document has too many values for the index.</remarks>
    internal async Task<IResult> ListAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);
        var bucket = path.Bucket.Length > 0 ? path.Bucket : null;
        if (store.Schema.Find(path.Type) is not { } type) return Refusal.UnknownType(path.Type);
        if (bucket is not null && StoreGateway.KeyOf(type, path, "k", out _) is { } badBucket) return badBucket;

        List<object> duplicates = [];
        foreach (var index in type.Properties.Indexes.Names.Where(IndexDefinition.IsUnique))
        {
            var (found, failure) = await new DuplicateSearch(store, cluster.State.Ring, type, index).RunAsync(bucket, http.RequestAborted);
            if (failure is not null) return Refusal.Unavailable(failure);

            duplicates.AddRange(found.Select(one => new { Index = index, one.Bucket, one.Key, one.Other }));
        }

        return Answer.Json(new { Duplicates = duplicates });
    }
}
