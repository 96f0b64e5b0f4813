using System.Text;
using GossipCluster.Core.Data.Devices;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>Counts the documents and devices of the buckets in one replica. A bucket with devices is atomic, so it is all there.</summary>
internal sealed class DeviceSurvey
{
    private readonly HeavyHitters<Tally> _documents = new(SizeSurvey.BucketsMax);
    private readonly HeavyHitters<Tally> _devices = new(SizeSurvey.BucketsMax);
    private readonly HeavyHitters<Tally> _users = new(SizeSurvey.BucketsMax);

    /// <summary>The users who may be near their limit. Applications choose that limit, so these have the default.</summary>
    public IEnumerable<CapacityUse> Users =>
        from user in _users.Entries
        where CapacityUse.IsNear(user.Value.Count, CapacityUse.WatchedLimitMin)
        select UseOf(Capacity.UserDevices, user, DeviceLimits.UserDevicesMax) with { Part = user.Key.Name };

    public static bool HasDevices(KeyTable keys, Key inBucket) => !keys[DeviceRoster.NamesKeyOf(inBucket)].IsEmpty;

    public void AddKey(ReadOnlySpan<byte> bucketPrefix) => _documents.EntryOf(bucketPrefix).Add();

    public void AddHidden(Key key)
    {
        if (DeviceRoster.UserOf(key) is not { } user) return;

        _devices.EntryOf(key.BucketPrefix).Add();
        _users.EntryOf([.. key.BucketPrefix, .. Encoding.UTF8.GetBytes(user)]).Add();
    }

    public IEnumerable<CapacityUse> NearLimits(KeyTable keys)
    {
        var documents = _documents.Entries.Select(bucket => UseOf(Capacity.SyncedDocuments, bucket, DeviceLimits.DocumentsMax));
        var devices = _devices.Entries.Select(bucket => UseOf(Capacity.Devices, bucket, DeviceLimits.DevicesMax));
        return documents.Concat(devices).Where(use => use.IsNearLimit && HasDevices(keys, use.Place!.Value));
    }

    private static CapacityUse UseOf(Capacity kind, KeyValuePair<Key, Tally> entry, int max) =>
        new(kind, entry.Value.Count, max, Key.OfFlat(entry.Key.BucketPrefix));

    private sealed class Tally : Weighted
    {
        public long Count { get; private set; }

        public void Add()
        {
            Count++;
            Weight++;
        }
    }
}
