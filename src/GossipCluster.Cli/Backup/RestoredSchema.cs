using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Gives a cluster the bucket types and properties of a backup.</summary>
internal sealed class RestoredSchema(GossipClusterClient node, BackupManifest backup, Action<string> progress)
{
    public bool HasIndexes => IndexedTypes.Any();

    private IEnumerable<JsonElement> IndexedTypes =>
        backup.Types.EnumerateArray().Where(type => IndexWait.IndexesIn(type.GetProperty("props")).Any());

    /// <summary>Quorums may need more nodes than this cluster has, and retired types refuse writes. So those are set at the end.</summary>
    /// <remarks>Indexes grow with the keys, as they did in the original. A well-filled node would not begin to build them.</remarks>
    public async Task CreateTypesAsync(CancellationToken cancel)
    {
        foreach (var type in backup.Types.EnumerateArray())
        {
            var atCreation = new JsonObject();
            foreach (var (name, value) in PropertiesOf(type))
            {
                if (name is "datatype" or "n_val" or "ttl" or "evict" or "atomic" or "indexes" or "storage")
                    atCreation[name] = value?.DeepClone();
            }

            await PutAsync($"/types/{Escape(type, "name")}", atCreation, cancel);
        }
    }

    /// <summary>The types of the backup that have unique indexes in this cluster, where an application may have declared more.</summary>
    public async Task<string[]> UniqueTypesAsync(CancellationToken cancel)
    {
        List<string> names = [];
        foreach (var type in backup.Types.EnumerateArray().Where(type => RestoreNotices.AreNeededFor(type.GetProperty("props"))))
        {
            var present = await node.GetAsync($"/types/{Escape(type, "name")}/props", cancel);
            if (RestoredDuplicates.ArePossibleIn(present.GetProperty("props"))) names.Add(type.GetProperty("name").GetString()!);
        }

        return [.. names];
    }

    /// <summary>Frees the memory of the indexes until <see cref="SetPropertiesAsync"/> declares them again.</summary>
    public async Task DropIndexesAsync(CancellationToken cancel)
    {
        foreach (var type in IndexedTypes)
        {
            await PutAsync($"/types/{Escape(type, "name")}/props", new JsonObject { ["indexes"] = new JsonArray() }, cancel);
        }
    }

    public async Task SetPropertiesAsync(CancellationToken cancel)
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

    private async Task PutAsync(string path, JsonObject props, CancellationToken cancel)
    {
        try
        {
            await node.JsonAsync(HttpMethod.Put, path, new JsonObject { ["props"] = props }.ToJsonString(), cancel);
        }
        catch (GossipClusterException failed) when (failed.Title is "index-has-duplicates" or "index-building" or "index-unconfirmed")
        {
            // The properties are stored, and the keys matter more.
            progress($"Warning: {failed.Sentence}");
        }
    }
}
