using System.Text.Json;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;

namespace GossipCluster.Node.Http.Overview;

/// <summary>Shows a key as each node has it.</summary>
internal sealed class ReplicaEndpoints(StoreGateway gateway, ICluster cluster, IRepairs repairs, MemberReader members)
{
    public void Map(IEndpointRouteBuilder data) =>
        data.MapRead("/types/{type}/buckets/{bucket}/keys/{key}/replicas", ReplicasAsync).WithQuery("view").DisableHttpMetrics();

    /// <summary>Show each copy of a datum</summary>
    /// <remarks>
    /// The value and context on each primary, and on the first fallbacks if they have the key. Nothing is merged or repaired. With
    /// `local=true`, only the copy of this node. With `view=full`, each copy of a Redis key also has `redis`: the value as Redis shows it.
    /// </remarks>
    internal async Task<IResult> ReplicasAsync(HttpContext http, bool local = false)
    {
        var path = RequestPath.Of(http);
        if (gateway.Resolve(path.Type, path.Bucket, out var place) is { } unknown) return unknown;
        if (StoreGateway.KeyOf(place.Type, path, path.Key, out var key) is { } badKey) return badKey;
        if (FullView.Parse(http.Request, out var isFull) is { } badView) return badView;
        var (state, n, asRedis) = (cluster.State, place.Type.N, isFull && place.Type.IsRedis);
        if (local) return Answer.Json(await OwnCopyAsync(state.Self, key, n, asRedis, http.RequestAborted));

        var target = $"/types/{Uri.EscapeDataString(path.Type)}/buckets/{Uri.EscapeDataString(path.Bucket)}/keys/{Uri.EscapeDataString(path.Key)}/replicas?local=true";
        if (asRedis) target += "&view=full";
        var partition = state.Ring.PartitionOf(key.PlacementHash);
        var list = state.Ring.PreferenceList(partition);
        var copies = await Task.WhenAll(list.Regions.SelectMany(region => region.Take(2 * n)).Select(async name =>
        {
            var copy = name == state.Self ? await OwnCopyAsync(name, key, n, asRedis, http.RequestAborted)
                : state.Find(name) is { } node ? await members.GetAsync<Copy>(node, target, http) : null;

            // A node that is starting passes the request on to another one.
            return (copy?.Node == name.Text ? copy : new Copy(name.Text)) with { Primary = list.IsPrimary(name, n) };
        }));
        return Answer.Json(new
        {
            Type = TypeJson.Of(place.Type.DataType).Name,
            place.Type.IsRedis,
            CanExpire = place.Type.Properties.TimeToLive is not null,
            Partition = partition,
            Replicas = copies.Where(copy => copy.Primary == true || copy.Value is not null),
        });
    }

    private async Task<Copy> OwnCopyAsync(NodeName self, Key key, int n, bool asRedis, CancellationToken cancel)
    {
        if (await repairs.CopyAsync(key, n, cancel) is not var (value, clock)) return new Copy(self.Text);
        var copy = new Copy(self.Text, Answers: true, gateway.Encode(key, n, clock, value: null));
        if (value is null) return copy;
        using var json = new JsonBuffer();
        TypeJson.WriteValue(json, value, allVersions: false);
        copy = copy with { Value = JsonElement.Parse(json.Written.Span) };
        if (!asRedis) return copy;
        json.Clear();
        new FullView(key.IsAtomic ? BucketType.RedisAtomic : BucketType.Redis, Expires: null, gateway.Now)
            .WriteDatum(json, value, context: null, allVersions: false);
        return copy with { Redis = JsonElement.Parse(json.Written.Span) };
    }

    private sealed record Copy(
        string Node, bool Answers = false, string? Context = null, JsonElement? Value = null, bool? Primary = null,
        JsonElement? Redis = null);
}
