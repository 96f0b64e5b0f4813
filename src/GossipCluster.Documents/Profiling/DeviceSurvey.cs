using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Documents.Profiling;

/// <summary>Counts the documents and devices of the buckets in one replica. A bucket with devices is atomic, so it is all there.</summary>
internal sealed class DeviceSurvey
{
    private readonly HeavyHitters<Tally> _documents = new(Sizes.BucketsMax);
    private readonly HeavyHitters<Tally> _devices = new(Sizes.BucketsMax);
    private readonly HeavyHitters<Tally> _users = new(Sizes.BucketsMax);

    /// <summary>The users who may be near their limit. Applications choose that limit, so these have the default.</summary>
    public IEnumerable<CapacityUse> Users =>
        from user in _users.Entries
        where CapacityUse.IsNear(user.Value.Count, CapacityUse.WatchedLimitMin)
        select UseOf(Capacity.UserDevices, user, DeviceLimits.UserDevicesMax) with { Part = user.Key.Name };

    public static bool HasDevices(KeyTable keys, Key inBucket) => !keys[DeviceNames.KeyOf(inBucket)].IsEmpty;

    public void AddKey(ReadOnlySpan<byte> bucketPrefix) => _documents.EntryOf(bucketPrefix).Add();

    public void AddHidden(Key key)
    {
        if (DeviceRoster.UserOf(key) is not { } user) return;

        var devices = _devices.EntryOf(key.BucketPrefix);
        devices.Add();
        devices.Marks.Add(key);
        _users.EntryOf([.. key.BucketPrefix, .. Encoding.UTF8.GetBytes(user)]).Add();
    }

    public async Sliced<List<CapacityUse>> NearLimits(DurableState durable, Slicer slicer)
    {
        var uses = _devices.Entries.Select(bucket => UseOf(Capacity.Devices, bucket, DeviceLimits.DevicesMax)).ToList();
        foreach (var bucket in _documents.Entries.Where(bucket => CapacityUse.IsNear(bucket.Value.Count, DeviceLimits.DocumentsMax)))
        {
            var marks = _devices.Entries.FirstOrDefault(devices => devices.Key == bucket.Key).Value?.Marks;
            var count = await LargestSelection(marks ?? [], durable, slicer) ?? bucket.Value.Count;
            uses.Add(new CapacityUse(Capacity.SyncedDocuments, count, DeviceLimits.DocumentsMax, Key.OfFlat(bucket.Key.BucketPrefix)));
        }

        return uses.FindAll(use => use.IsNearLimit && HasDevices(durable.Keys, use.Place!.Value));
    }

    /// <summary>Null if a device may get the whole bucket.</summary>
    private static async Sliced<long?> LargestSelection(List<Key> marks, DurableState durable, Slicer slicer)
    {
        long? largest = null;
        foreach (var tree in marks.Select(durable.TreeOf))
        {
            if (DeviceMark.In(tree, durable.Table)?.SelectedCount is not { } count) return null;

            largest = Math.Max(largest ?? 0, count);
            await slicer.Visit(tree.ByteCount);
        }

        return largest;
    }

    private static CapacityUse UseOf(Capacity kind, KeyValuePair<Key, Tally> entry, int max) =>
        new(kind, entry.Value.Count, max, Key.OfFlat(entry.Key.BucketPrefix));

    private sealed class Tally : Weighted
    {
        public long Count { get; private set; }

        public List<Key> Marks => field ??= [];

        public void Add()
        {
            Count++;
            Weight++;
        }
    }
}
