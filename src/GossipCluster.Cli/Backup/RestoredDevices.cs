using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Net;
using System.Text.Json;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Cli.Backup;

/// <summary>Keeps devices away from a cluster while it is restored, and gives it their marks (docs/design.md#offline-devices).</summary>
/// <remarks>
/// The cluster joins the family of the backup only at the end. Otherwise a device whose mark is still missing would look as if it had
/// registered after the backup, and would send everything again. For the same reason, a backup without all marks of one moment passes no
/// family on.
/// </remarks>
internal sealed class RestoredDevices(GossipClusterClient node, BackupFolder folder, IReadOnlyList<BackupManifest> chain, RetryTimes times)
{
    // This leaves room for the record that fills a group.
    private const int GroupBytesMax = RestoreDevices.BytesMax / 4;
    private const int ParallelMax = 4;

    private readonly HashSet<string> _types = chain[0].Types.EnumerateArray()
        .Where(type => RestoreNotices.AreNeededFor(type.GetProperty("props")))
        .Select(type => type.TextOf("name"))
        .ToHashSet(StringComparer.Ordinal);

    private readonly ConcurrentDictionary<(string Type, string Bucket), bool> _hasRecords = [];

    // Hashes of the names of marks. A device has a mark in each of its buckets, and counts once.
    private readonly ConcurrentDictionary<ulong, bool> _devices = [];
    private string? _family;
    private bool _arePaused;
    private bool _takesRecords;

    /// <summary>How many devices the cluster knows from the backup.</summary>
    public long Count => _devices.Count;

    /// <summary>Why devices will not send their changes again; null if they will, or if no bucket can have any.</summary>
    public string? Warning => _types.Count == 0 || _takesRecords ? null
        : "Devices with offline copies will stop syncing until their applications accept a reset, because " + (_family is null
            ? "this backup has no marks: it was made with version 0.5, or without a majority."
            : "this cluster is not new, or has nodes of version 0.5.");

    /// <summary>What devices do after the restore; null if no marks were restored.</summary>
    public string? Outlook => _types.Count == 0 || !_takesRecords ? null
        : $"The backup knows {Count} {(Count == 1 ? "device" : "devices")}. At their next sync, devices send the changes that it lacks. "
            + "Those of version 0.5 stop until their applications accept a reset.";

    /// <summary>Call it before the first type is created. From then on, devices get 503, even if this process ends.</summary>
    /// <param name="isTorn">True if the backup may have a mark without the changes that it counts, or the reverse.</param>
    /// <param name="cancel">Ends the call.</param>
    public async Task PauseAsync(bool isTorn, CancellationToken cancel)
    {
        _family = isTorn ? null : await BackupReader.FamilyOfAsync(folder, chain, cancel);
        try
        {
            var begun = await SendAsync(HttpMethod.Put, "/cluster/restore", new { backup = chain[0].Id, family = _family }, cancel);
            _takesRecords = begun.GetProperty("takes_devices").GetBoolean();
            _arePaused = true;
        }
        catch (GossipClusterException older) when (older.Status is HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed)
        {
            // A node of 0.5 has only the notices.
        }
    }

    /// <summary>Call it before a key is written. A cluster whose keys were all deleted still has its own devices to tell.</summary>
    public async Task AnnounceAsync(string type, string bucket, RestoreNotices notices, CancellationToken cancel)
    {
        if (!_types.Contains(type)) return;

        // A notice would also stop the devices of the backup. So it waits until the bucket is known to have none.
        if (_takesRecords) _hasRecords.TryAdd((type, bucket), false);
        else await notices.SendAsync(type, bucket, cancel);
    }

    /// <summary>Call it after all keys. A bucket with a mark then has its documents, even if the restore is given up.</summary>
    public async Task WriteAsync(RestoreNotices notices, CancellationToken cancel)
    {
        if (!_takesRecords || _types.Count == 0) return;

        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
        await Parallel.ForEachAsync(BackupReader.PartitionsOf(chain), options, WritePartitionAsync);

        var others = _hasRecords.Where(bucket => !bucket.Value).Select(bucket => bucket.Key);
        await Parallel.ForEachAsync(others, options, async (name, _) => await notices.SendAsync(name.Type, name.Bucket, cancel));
    }

    /// <summary>The last step of a restore. Devices change keys from then on, so it can no longer be continued.</summary>
    public Task AdmitAsync(CancellationToken cancel) =>
        _arePaused ? times.RepeatAsync(() => node.PostAsync("/cluster/restore/complete", cancel), cancel) : Task.CompletedTask;

    private async ValueTask WritePartitionAsync((int N, int Partition) place, CancellationToken cancel)
    {
        // A type that was created during the backup is not restored.
        var records = BackupReader.RecordsOfAsync(folder, chain, place.N, place.Partition, cancel).Where(one => _types.Contains(one.Type));
        await foreach (var group in records.InGroupsAsync(RestoreDevices.RecordsMax, GroupBytesMax, one => one.ByteCount))
        {
            foreach (var bucket in group.GroupBy(one => (one.Type, one.Bucket)))
            {
                var body = new { records = bucket.Select(one => new { record = one.Record, content = one.Content }) };
                await SendAsync(HttpMethod.Post, $"{RestoreNotices.PathOf(bucket.Key.Type, bucket.Key.Bucket)}/devices", body, cancel);
                if (bucket.Any(one => !one.ListsMigrations)) _hasRecords[bucket.Key] = true;
            }

            foreach (var mark in group.Where(one => one.IsMark)) _devices[XxHash3.HashToUInt64(mark.Record)] = true;
        }
    }

    private Task<JsonElement> SendAsync(HttpMethod method, string path, object body, CancellationToken cancel) =>
        times.RepeatAsync(() => node.JsonAsync(method, path, JsonSerializer.Serialize(body), cancel), cancel);
}
