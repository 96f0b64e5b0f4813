using System.Text.Json;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Profiling;
using GossipCluster.Actors.Store;
using GossipCluster.Commands.Top;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Documents.Devices;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Queries;
using GossipCluster.Node.Security;
using GossipCluster.Node.Telemetry;

namespace GossipCluster.Node.Http.Overview;

/// <summary>This node's part of <c>/cluster/top</c>. Names that the caller may not read never leave this class.</summary>
internal sealed class NodeTop(
    ICluster cluster, RequestProfile profile, DiskPace disk, TimeProvider clock, ScanLog scans, StoreSizes? sizes = null,
    INodeCapacities? own = null, TrafficHistory? history = null)
{
    /// <summary>The lists are neither sorted nor cut: see <see cref="TopMerge"/>.</summary>
    public async Task<TopReport> ReadAsync(Caller caller, bool withSizes, CancellationToken cancel)
    {
        var measured = withSizes && sizes is not null ? await sizes.ReadAsync(cancel) : null;
        var shards = measured?.Shards ?? [];
        var traffic = profile.ReadTraffic();
        var threshold = profile.Slow.Threshold;
        var state = cluster.State;
        var self = state.Self.Text;
        return new TopReport
        {
            Nodes = [self],
            Measuring = withSizes && measured is null ? [self] : [],
            Filtered = !caller.May(Access.Read),
            SlowMs = threshold == TimeSpan.MaxValue ? null : threshold.TotalMilliseconds,
            SlowRequests = [.. SlowRequests(caller, self, state.Ring)],
            Disks = caller.May(Access.Observe) && disk.MeanWriteMs is { } ms ? [new DiskTime(self, Math.Round(ms, 1))] : [],
            Cold = caller.May(Access.Observe) ? [.. Cold(self)] : [],
            Damaged = [.. Damaged(caller, self, shards)],
            HotKeys = [.. HotKeys(caller, traffic, state.Ring)],
            BigKeys = [.. BigKeys(caller, shards, state.Ring)],
            Buckets = [.. Buckets(caller, shards)],
            Scans = scans.Read().FindAll(scan => caller.MaySee(scan.Type, scan.Bucket)),
            NearLimits = withSizes ? [.. NearLimits(caller, self, shards)] : [],
            Requests = caller.May(Access.Observe) ? traffic.Requests : null,
            SizesAgeSeconds = Math.Round(measured?.Age.TotalSeconds ?? 0, 1),
            BucketsEstimated = shards.Any(shard => !shard.IsExact),
        };
    }

    /// <summary>A token that observes sees the times of all requests, because they show a slow disk or network.</summary>
    private IEnumerable<SlowEntry> SlowRequests(Caller caller, string self, Ring ring)
    {
        var now = clock.GetUtcNow();
        return
            from request in profile.Slow.Read()
            let mayRead = MayRead(caller, request.Key)
            where mayRead || caller.May(Access.Observe)
            let entry = mayRead ? SlowEntries.Named(self, request) : SlowEntries.Anonymous(self, request)
            select entry with
            {
                At = Answer.Time(request.At),
                SecondsAgo = Math.Round(Math.Max(0, (now - request.At).TotalSeconds), 3),
                Partition = request.IsListing ? null : ring.PartitionOf(request.Key.PlacementHash),
            };
    }

    private IEnumerable<ColdValues> Cold(string self) =>
        from last in history?.Last(TrafficHistory.IntervalSeconds) ?? []
        where last.ColdBytes is not null
        select new ColdValues(self, last.ColdBytes ?? 0, last.DiskFreeBytes, last.FromDiskPercent, last.ColdReadsFailed ?? 0);

    private static IEnumerable<DamagedValue> Damaged(Caller caller, string self, IReadOnlyList<Sizes> shards) =>
        from key in shards.SelectMany(shard => shard.Damaged)
        let mayRead = MayRead(caller, key)
        where mayRead || caller.May(Access.Observe)
        select mayRead ? new DamagedValue(self, key.Type, key.Bucket, key.Name) : new DamagedValue(self);

    private static IEnumerable<HotKey> HotKeys(Caller caller, RecentTraffic traffic, Ring ring) =>
        from used in traffic.Keys
        let key = used.Key
        where MayRead(caller, key)
        let perSecond = (used.Reads + used.Writes) / traffic.Period.TotalSeconds
        select new HotKey(key.Type, key.Bucket, key.Name, ring.PartitionOf(key.PlacementHash), used.Reads, used.Writes, perSecond);

    private static IEnumerable<BigKey> BigKeys(Caller caller, IReadOnlyList<Sizes> shards, Ring ring) =>
        from size in shards.SelectMany(shard => shard.Keys)
        let key = size.Key
        where MayRead(caller, key)
        select new BigKey(key.Type, key.Bucket, key.Name, ring.PartitionOf(key.PlacementHash), size.Bytes);

    private static IEnumerable<BigBucket> Buckets(Caller caller, IReadOnlyList<Sizes> shards) =>
        from size in shards.SelectMany(shard => shard.Buckets)
        where caller.MaySee(size.Type, size.Bucket)
        select new BigBucket(size.Type, size.Bucket, size.Keys, size.Bytes) { IndexBytes = size.IndexBytes, ColdBytes = size.ColdBytes };

    /// <summary>A token that observes learns of every limit that is near, so that its doctor misses none.</summary>
    private IEnumerable<NearLimit> NearLimits(Caller caller, string self, IReadOnlyList<Sizes> shards)
    {
        var uses = shards.SelectMany(shard => shard.Capacities).Select(WithLimitOfApplication).Concat(own?.Measure() ?? []);
        foreach (var use in uses.Where(use => use.IsNearLimit))
        {
            var limit = new NearLimit(JsonNamingPolicy.KebabCaseLower.ConvertName(use.Kind.ToString()), use.Used, use.Max, [self]);
            if (use.Place is { } key && MayRead(caller, key))
                yield return limit with { Type = key.Type, Bucket = key.Bucket, Key = key.Name is "" ? null : key.Name, Part = use.Part };
            else if (caller.May(Access.Observe))
                yield return limit with { Part = use.Place is null ? use.Part : null };
        }
    }

    /// <summary>Until a device has synced, the default applies, unless the user has more devices than that allows.</summary>
    private CapacityUse WithLimitOfApplication(CapacityUse use)
    {
        if (use is not { Kind: Capacity.UserDevices, Place: { } bucket }) return use;

        var assumed = use.Used <= use.Max ? use.Max : DeviceLimits.DevicesMax;
        return use with { Max = profile.Features.UserDevicesMaxOf(bucket.Type) ?? assumed };
    }

    private static bool MayRead(Caller caller, Key key) => caller.MaySee(key.Type, key.Bucket);
}
