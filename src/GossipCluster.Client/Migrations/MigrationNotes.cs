using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Replies;

namespace GossipCluster.Client;

/// <summary>The list of migrations that an atomic bucket keeps for its devices.</summary>
internal sealed class MigrationNotes(IGossipCluster client, string bucketType, string bucket)
{
    public const string Route = "migrations";

    /// <summary>Does nothing where no device could hear of it: in a plain bucket, or while a node runs version 0.6.</summary>
    public async Task AddAsync(Migration migration, CancellationToken cancel)
    {
        var json = new JsonObject { ["member"] = migration.Member, ["to"] = migration.To, ["prefix"] = migration.Prefix };
        try
        {
            (await SendAsync(json.ToJsonString(), cancel)).Dispose();
        }
        catch (Exception refused) when (HasNoList(refused))
        {
            // The listing of the keys reports a missing bucket type.
        }
    }

    public async Task<Migration[]> ListAsync(CancellationToken cancel)
    {
        using var response = await SendAsync(json: string.Empty, cancel);
        return ReplyJson.MigrationsIn(JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(cancel)));
    }

    private static bool HasNoList(Exception refused) => refused
        is NotSupportedException
        or GossipClusterException { Title: "not-atomic" or Problem.OlderNodes }
        or GossipClusterException { Status: HttpStatusCode.NotFound };

    private Task<HttpResponseMessage> SendAsync(string json, CancellationToken cancel) => client.SyncDeviceAsync(
        new DeviceSync { BucketType = bucketType, Bucket = bucket, User = string.Empty, Json = json, Route = Route }, cancel);
}
