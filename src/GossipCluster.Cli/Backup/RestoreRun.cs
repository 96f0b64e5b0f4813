using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Cli.Backup;

/// <summary>Writes a whole backup into an empty cluster.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="folder">Where the backups are.</param>
/// <param name="progress">Receives sentences about the progress.</param>
internal sealed class RestoreRun(GossipClusterClient node, BackupFolder folder, Action<string> progress)
{
    private const int ParallelMax = 8;

    // Exists during a restore, so that a second one notices the first.
    private static readonly DataKey Marker = new("sets", "gossip-restore", "running");
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    /// <summary>Restores a backup. Returns how many keys were written, and how many had expired.</summary>
    /// <param name="chain">From <see cref="BackupFolder.ChainOf"/>.</param>
    /// <param name="cancel">Ends the run.</param>
    /// <exception cref="CommandException">The cluster holds data, the backup is damaged, or the cluster refuses a value.</exception>
    public async Task<(long Keys, long Expired)> RunAsync(IReadOnlyList<BackupManifest> chain, CancellationToken cancel)
    {
        if (await folder.VerifyAsync(chain, cancel) is [var wrong, ..]) throw new CommandException(wrong);
        await RequireEmptyAsync(cancel);
        if (await LoadNotice.SendAsync(node, cancel) is { } warning) progress(warning);
        await ClaimAsync(cancel);

        // The quorums of a type may need more nodes than this cluster has, and retired types refuse writes. So all properties are set at the end.
        foreach (var type in chain[0].Types.EnumerateArray())
        {
            var atCreation = new JsonObject();
            foreach (var (name, value) in PropertiesOf(type))
            {
                if (name is "datatype" or "n_val" or "ttl" or "evict") atCreation[name] = value?.DeepClone();
            }

            await PutAsync($"/types/{Escape(type, "name")}", atCreation, cancel);
        }

        using var cluster = await WholeClusterAsync(cancel);
        var (keys, expired, next) = (0L, 0L, DateTime.UtcNow + ProgressInterval);
        await Parallel.ForEachAsync(BackupReader.PartitionsOf(chain), new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel }, async (partition, stop) =>
        {
            var writer = new KeyWriter(cluster, withCounters: true);
            await foreach (var key in BackupReader.KeysOfAsync(folder, chain, partition.N, partition.Partition, stop))
            {
                if (!await writer.AddAsync(key, stop)) Interlocked.Increment(ref expired);
                if (Interlocked.Increment(ref keys) % 1_000 != 0 || DateTime.UtcNow < next) continue;
                next = DateTime.UtcNow + ProgressInterval;
                progress($"{Interlocked.Read(ref keys)} keys");
            }

            await writer.FlushAsync(stop);
        });

        await node.DeleteAsync(Marker, cancel: cancel);
        await SetPropertiesAsync(chain[0], cancel);
        return (keys - expired, expired);
    }

    private async Task SetPropertiesAsync(BackupManifest backup, CancellationToken cancel)
    {
        // A precision can only be reduced, and a bucket may have kept a higher one than its type. So that of the type comes last.
        const string Precision = "hll_precision";
        foreach (var type in backup.Types.EnumerateArray())
        {
            var props = PropertiesOf(type);
            props.Remove(Precision);
            await PutAsync($"/types/{Escape(type, "name")}/props", props, cancel);
        }

        foreach (var bucket in backup.Buckets.EnumerateArray())
        {
            await PutAsync($"/types/{Escape(bucket, "type")}/buckets/{Escape(bucket, "bucket")}/props", PropertiesOf(bucket), cancel);
        }

        foreach (var type in backup.Types.EnumerateArray().Where(type => PropertiesOf(type).ContainsKey(Precision)))
        {
            await PutAsync($"/types/{Escape(type, "name")}/props", PropertiesOf(type), cancel);
        }
    }

    private static JsonObject PropertiesOf(JsonElement typeOrBucket) => JsonObject.Create(typeOrBucket.GetProperty("props"))!;

    private static string Escape(JsonElement json, string name) => Uri.EscapeDataString(json.GetProperty(name).GetString()!);

    /// <summary>A client that spreads its requests over all members.</summary>
    private async Task<GossipClusterClient> WholeClusterAsync(CancellationToken cancel)
    {
        Uri[] members = [.. (await node.MembersAsync(cancel)).Select(member => MemberUrl.Of(member.Http, member.Remote)).OfType<Uri>()];
        return new GossipClusterClient(members.Length == 0 ? node.Options : node.Options with { Nodes = members });
    }

    private async Task RequireEmptyAsync(CancellationToken cancel)
    {
        var types = (await node.JsonAsync(HttpMethod.Get, "/types", cancel: cancel)).GetProperty("types");
        foreach (var type in types.EnumerateArray().Select(type => type.GetProperty("name").GetString()!))
        {
            await foreach (var bucket in node.BucketsAsync(type, cancel))
            {
                throw new CommandException(
                    $"This cluster holds data already (the bucket {type}/{bucket}), so nothing was restored. Restore into a new cluster, or write single keys back: gossip backup show DIR TYPE BUCKET KEY --put");
            }
        }
    }

    /// <summary>Two restores at once would add every count twice. Each one adds itself to a set on all nodes, and ends if it is not alone.</summary>
    private async Task ClaimAsync(CancellationToken cancel)
    {
        await node.Sets.AddAsync(Marker.Bucket, Marker.Key, $"{Guid.NewGuid()}", new WriteOptions { W = Quorum.All }, cancel);
        if ((await node.Sets.ReadAsync(Marker.Bucket, Marker.Key!, new ReadOptions { R = Quorum.All }, cancel)).Value!.Count > 1)
            throw new CommandException("Another restore into this cluster has just begun. Stop both, and start again with empty data directories.");
    }

    private Task<JsonElement> PutAsync(string path, JsonObject props, CancellationToken cancel) => node.JsonAsync(HttpMethod.Put, path, new JsonObject { ["props"] = props }.ToJsonString(), cancel);
}
