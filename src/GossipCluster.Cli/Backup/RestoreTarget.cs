using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Makes sure that a cluster holds nothing but what an interrupted restore of the same backup has written.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="backup">The backup to restore.</param>
/// <param name="times">How long a read is repeated.</param>
internal sealed class RestoreTarget(GossipClusterClient node, BackupManifest backup, RetryTimes times)
{
    /// <summary>A set that exists from before the first key of a restore until its end. Its element names the backup.</summary>
    public static readonly DataKey Marker = new("sets", "gossip-restore", "running");

    // Begins the claim of a restore that the CLI of 0.4 has run beside older nodes.
    private const string Exclusive = "exclusive ";

    // The bucket type with the records of subscriptions, and the bucket with their leases.
    private const string Subscriptions = "gossipcluster-subscriptions";

    // The restored properties of the type may ask for more nodes than this cluster has.
    private static readonly ReadOptions Reads = new() { R = Quorum.All, PR = Quorum.TryParse("0")!.Value };
    private static readonly WriteOptions Writes = new() { W = Quorum.All, PW = Quorum.TryParse("0")!.Value };

    // Hashes, because the names of a whole cluster may not fit into memory.
    private readonly HashSet<UInt128> _restored = [];

    /// <summary>True if <see cref="CheckAsync"/> has found an interrupted restore of the same backup.</summary>
    public bool IsContinued { get; private set; }

    private string Claim => $"{backup.Id} {backup.Cluster}";

    /// <summary>True if <see cref="CheckAsync"/> has found the key with the value of the backup.</summary>
    public bool Has(KeyContent key) => _restored.Count > 0 && _restored.Contains(HashOf(key.Name));

    /// <param name="keys">The keys of the backup. They are read only after an interruption.</param>
    /// <param name="progress">Receives sentences about the progress.</param>
    /// <param name="cancel">Ends the check.</param>
    /// <exception cref="CommandException">The cluster holds other data.</exception>
    public async Task CheckAsync(IAsyncEnumerable<KeyContent> keys, Action<string> progress, CancellationToken cancel)
    {
        var claims = await ClaimsAsync(cancel);
        if (claims.FirstOrDefault(claim => claim != Claim) is { } other) throw OtherRestore(other);

        // Devices are let in only after the marker is gone, so a restore can be interrupted in between.
        var unfinished = (await node.GetAsync("/cluster/self", cancel)).TextOf("unfinished_restore");
        if (unfinished.Length > 0 && unfinished != backup.Id) throw OtherRestore(unfinished);

        IsContinued = claims.Count > 0 || unfinished.Length > 0;
        if (!IsContinued)
        {
            await foreach (var (type, bucket) in BucketsAsync(cancel))
            {
                if (await KeysAsync(type, bucket, cancel).AnyAsync(cancel)) throw HoldsData($"the bucket {type}/{bucket}");
            }

            return;
        }

        progress("Continuing an interrupted restore. First the keys of the cluster are compared with the backup.");
        var unknown = await KeysAsync(cancel).Select(HashOf).ToHashSetAsync(cancellationToken: cancel);

        // A key that has parts cannot be read whole, so it is written again.
        var comparable = keys.Where(key => unknown.Remove(HashOf(key.Name)) && key.Parts is null);
        await foreach (var group in comparable.InGroupsAsync()) await CompareAsync(group, cancel);
        if (unknown.Count == 0) return;
        await foreach (var key in KeysAsync(cancel))
        {
            if (unknown.Contains(HashOf(key))) throw HoldsData($"{KeyWriter.NameOf(key)} is not in the backup");
        }
    }

    /// <summary>Two restores at once would mix their backups. Each one adds itself to the marker, and ends if it is not alone.</summary>
    public async Task ClaimAsync(CancellationToken cancel)
    {
        // An interrupted restore may have retired the type of the marker.
        if (IsContinued) return;
        await node.Sets.AddAsync(Marker.Bucket, Marker.Key, Claim, Writes, cancel);
        if ((await ClaimsAsync(cancel)).FirstOrDefault(claim => claim != Claim) is not { } other) return;
        await node.Sets.RemoveAsync(Marker.Bucket, Marker.Key!, Claim, Writes, cancel);
        throw OtherRestore(other);
    }

    /// <summary>Deletes the marker.</summary>
    public async Task ReleaseAsync(CancellationToken cancel)
    {
        var delete = new { type = Marker.BucketType, bucket = Marker.Bucket, key = Marker.Key, delete = true };
        await times.RepeatAsync(() => RunAsync("w=all&pw=0&node_confirms=0", [delete], cancel), cancel);
    }

    private static UInt128 HashOf(DataKey key) =>
        XxHash128.HashToUInt128(JsonSerializer.SerializeToUtf8Bytes<string?[]>([key.BucketType, key.Bucket, key.Key]));

    /// <summary>An application with an embedded node writes these as soon as it runs. The restore replaces them.</summary>
    private static bool IsOfSubscriptions(string type, string bucket) =>
        (type, bucket) is (Subscriptions, _) or ("registers", Subscriptions);

    private static CommandException HoldsData(string example) => new($"This cluster holds data already ({example}), so nothing was "
        + "restored. Restore into a new cluster, or write single keys back: gossip backup restore-keys DIR TYPE BUCKET KEY");

    private static CommandException OtherRestore(string claim) => new(claim.StartsWith(Exclusive, StringComparison.Ordinal)
        ? "This cluster has an unfinished restore that began with older nodes, and cannot be continued. "
            + "If it no longer runs, start again with empty data directories."
        : $"This cluster has an unfinished restore of another backup, {claim.Split(' ')[0]}. "
            + "Continue that one with --backup, or start again with empty data directories.");

    private async Task<IReadOnlyCollection<string>> ClaimsAsync(CancellationToken cancel) =>
        [.. (await node.Sets.ReadAsync(Marker.Bucket, Marker.Key!, Reads, cancel)).Value ?? Enumerable.Empty<string>()];

    private async IAsyncEnumerable<(string Type, string Bucket)> BucketsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var type in (await node.GetAsync("/types", cancel)).GetProperty("types").EnumerateArray())
        {
            var name = type.TextOf("name");
            await foreach (var bucket in node.BucketsAsync(name, cancel))
            {
                if (!IsOfSubscriptions(name, bucket)) yield return (name, bucket);
            }
        }
    }

    private IAsyncEnumerable<DataKey> KeysAsync(CancellationToken cancel) =>
        BucketsAsync(cancel).SelectMany(place => KeysAsync(place.Type, place.Bucket, cancel));

    private IAsyncEnumerable<DataKey> KeysAsync(string type, string bucket, CancellationToken cancel) =>
        node.KeysAsync(type, bucket, cancel).Select(key => new DataKey(type, bucket, key)).Where(key => key != Marker);

    private async Task CompareAsync(List<KeyContent> keys, CancellationToken cancel)
    {
        object[] reads = [.. keys.Select(key => new { type = key.Type, bucket = key.Bucket, key = key.Key, read = true })];
        foreach (var (key, result) in keys.Zip(await times.RepeatAsync(() => RunAsync("r=all&pr=0", reads, cancel), cancel)))
        {
            if (!result.TryGetProperty("value", out var value)) continue;
            if (ValueEquality.Holds(key.Datatype, key.Value, value)) _restored.Add(HashOf(key.Name));
            else if (KeyWriter.FitsOneWrite(key)) throw HoldsData($"{KeyWriter.NameOf(key.Name)} has changed since it was restored");
        }
    }

    /// <summary>Runs a batch, and throws if an operation fails. A missing key is no failure.</summary>
    private async Task<JsonElement[]> RunAsync(string query, object[] operations, CancellationToken cancel)
    {
        var body = JsonSerializer.Serialize(new { operations });
        using var answer = await node.SendAsync(HttpMethod.Post, $"/batch?include_context=false&{query}", body, cancel: cancel);
        var json = JsonSerializer.Deserialize<JsonElement>(await answer.Content.ReadAsByteArrayAsync(cancel), KeyContent.Json);
        JsonElement[] results = [.. json.GetProperty("results").EnumerateArray()];
        foreach (var result in results)
        {
            var status = result.GetProperty("status").GetInt32();
            if (status < 400 || result.TextOf("title") == "not-found") continue;
            throw new GossipClusterException(status < 500 ? Failure.Refused : Failure.Unavailable, result.TextOf("error"));
        }

        return results;
    }
}
