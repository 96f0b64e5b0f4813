using System.Text.Json;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>The properties of bucket types and buckets that an export names. It sets or reports those that are missing.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="note">Receives a sentence for each type or bucket that differs from the file.</param>
internal sealed class FileProperties(GossipClusterClient node, Action<string> note)
{
    private const int BucketsMax = 100_000;

    private readonly Dictionary<string, FileKey> _ofTypes = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Type, string Bucket), PropertySet> _ofBuckets = [];

    public void Add(FileKey key)
    {
        if (!key.Props.IsEmpty || (key.IsAtomic && !_ofTypes.ContainsKey(key.Type))) _ofTypes[key.Type] = key with { Value = default };
        if (!key.BucketProps.IsEmpty) _ofBuckets[(key.Type, key.Bucket)] = key.BucketProps;
        if (_ofBuckets.Count > BucketsMax) throw new CommandException($"The file has properties of more than {BucketsMax} buckets.");
    }

    /// <summary>Gives existing types the properties of the file, except those that were set in this cluster.</summary>
    /// <remarks>A type that has keys stays as it is: its clients rely on its quorums, and <c>evict</c> would delete its keys.</remarks>
    public async Task SetOnEmptyTypesAsync(CancellationToken cancel)
    {
        foreach (var key in _ofTypes.Values)
        {
            if (await StoredType.FindAsync(node, key.Type, key.Bucket, cancel) is not { } type) continue;

            var unset = key.Props.Except(type.Properties).Without(type.ChosenProperties.Values.Keys).Without("n_val");
            if (type.Ttl is null) unset = unset.Without("ttl", "evict");
            if (unset.IsEmpty) continue;

            await TrySetAsync(async () =>
            {
                if (!await node.BucketsAsync(type.Name, cancel).AnyAsync(cancel)) await PutAsync(type.Name, bucket: null, unset, cancel);
            });
        }
    }

    /// <summary>Gives the buckets the properties of the file, unless they have their own.</summary>
    public async Task SetOnBucketsAsync(CancellationToken cancel)
    {
        foreach (var ((typeName, bucket), wanted) in _ofBuckets)
        {
            var type = await StoredType.FindAsync(node, typeName, bucket, cancel);
            var present = type is null ? PropertySet.Defaults : await type.PropertiesOfAsync(node, bucket, cancel);
            if (type is null || present.Except(type.Properties).IsEmpty)
                await TrySetAsync(() => PutAsync(typeName, bucket, wanted, cancel));
        }
    }

    /// <summary>Names the properties that the cluster does not have now.</summary>
    /// <param name="mayCreateTypes">True if the user has given <c>--create-types</c>.</param>
    /// <param name="cancel">Ends the requests.</param>
    public async Task NoteDifferencesAsync(bool mayCreateTypes, CancellationToken cancel)
    {
        var advice = mayCreateTypes ? string.Empty : " With --create-types, buckets and new or empty types get them.";
        foreach (var key in _ofTypes.Values)
        {
            var type = await StoredType.FindAsync(node, key.Type, key.Bucket, cancel);
            if (type is null && mayCreateTypes) continue;

            var name = $"The bucket type {Excerpt.Quote(key.Type)}";
            if (key.IsAtomic && (type ?? StoredType.Offered(key.Type)) is { Atomic: false })
                note($"{name} is not atomic, but that of the export was.");
            NoteLack(name, key.Props.Except(type?.Properties ?? PropertySet.Defaults));
        }

        foreach (var ((typeName, bucket), wanted) in _ofBuckets)
        {
            var type = await StoredType.FindAsync(node, typeName, bucket, cancel);
            if (type is null && mayCreateTypes) continue;

            var present = type is null ? PropertySet.Defaults : await type.PropertiesOfAsync(node, bucket, cancel);
            NoteLack($"The bucket {Excerpt.Quote(bucket)}", wanted.Except(present));
        }

        void NoteLack(string owner, PropertySet lacking)
        {
            if (!lacking.IsEmpty) note($"{owner} lacks properties that the file names: {lacking}.{advice}");
        }
    }

    /// <summary>The keys can be imported all the same, for example with a token that may only write.</summary>
    private async Task TrySetAsync(Func<Task> set)
    {
        try
        {
            await set();
        }
        catch (GossipClusterException refused) when (refused.Failure == Failure.Refused)
        {
            note($"The cluster has refused properties of the file: {refused.Message}");
        }
    }

    private Task<JsonElement> PutAsync(string type, string? bucket, PropertySet props, CancellationToken cancel) =>
        node.JsonAsync(HttpMethod.Put, StoredType.PropertiesPath(type, bucket), $"{{\"props\":{props.ToJson()}}}", cancel);
}
