using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Devices;

/// <summary>One request of a device: check its mark, process its changes, and compare its ranges (docs/design.md#0081).</summary>
/// <remarks>All of it happens in one draft. So a mark is chosen together with its changes, and matches the documents beside it.</remarks>
internal sealed class DeviceSync(BucketDraft bucket, DeviceRoster roster, SyncDevice request)
{
    // A device that only downloads causes one write in this time.
    private static readonly TimeSpan LastSyncPrecision = TimeSpan.FromMinutes(10);

    private bool MayWait => request.WaitTime > TimeSpan.Zero;

    public async Sliced<DeviceReply> Run()
    {
        var mark = roster.Find(request.Device);
        var epoch = roster.Epoch;
        var status = request.Mark is null ? await CheckRegistration(mark) : await CheckMark(mark, epoch);
        var hasRoom = (mark is not null || bucket.Room.ForKey) && (bucket.Tags.IsBuilt(bucket.Key) || bucket.Room.ForIndex);
        if (status == DeviceStatus.Ok && !hasRoom) status = DeviceStatus.NoMemory;
        if (status != DeviceStatus.Ok) return new DeviceReply(status, Mark: 0, Revision: 0, Epoch: 0, Outcomes: null, Ranges: []);

        mark ??= await roster.Register(request.Device);
        var reply = await Serve(mark, epoch);
        var hasNoNews = reply.Outcomes is null && reply.Ranges.Count(answer => answer.IsEqual) == request.Ranges.Count;

        // A device that accepts any epoch must learn this one now, or it would also accept a restore during its wait.
        if (hasNoNews && request.Epoch is not null && MayWait)
            bucket.Awaited = [bucket.Key, roster.KeyOf(request.Device), roster.EpochKey];
        return reply;
    }

    private async Sliced<DeviceStatus> CheckRegistration(DeviceMark? existing)
    {
        if (existing is not null) return DeviceStatus.Ok;
        if (await roster.Count() >= bucket.SyncRules.Sizes.DevicesMax) return DeviceStatus.TooManyDevices;
        return await roster.CountOf(request.Device.User) >= request.UserDevicesMax ? DeviceStatus.TooManyDevicesOfUser : DeviceStatus.Ok;
    }

    private async Sliced<DeviceStatus> CheckMark(DeviceMark? mark, long epoch)
    {
        if (mark?.Id != request.Mark && bucket.SyncRules.ChecksMarkId) return DeviceStatus.MarkLost;
        if (mark is not null && HasGoneBack(mark) && bucket.SyncRules.ChecksRevision)
        {
            // Otherwise late requests and copies of the file could advance it, and so hide the loss.
            await roster.Forget(request.Device);
            return DeviceStatus.MarkLost;
        }

        return request.Epoch is { } known && known != epoch && bucket.SyncRules.ChecksEpoch
            ? DeviceStatus.BucketRestored
            : DeviceStatus.Ok;
    }

    /// <summary>True if the device knows outcomes that the mark lacks, because decisions were lost.</summary>
    private bool HasGoneBack(DeviceMark mark) => request.Revision > mark.Revision
        || (request.Changes.Count > 0 && request.Changes.DistinctBy(change => change.Run).Any(EditorOf(mark).IsAfterGap));

    private MarkEditor EditorOf(DeviceMark mark) => new(mark, request.Revision, bucket.SyncRules);

    private async Sliced<DeviceReply> Serve(DeviceMark before, long epoch)
    {
        var index = bucket.Tags.Use(bucket.Key, bucket.Now, bucket.SyncRules.Sizes.RecentSumsMin);
        var isCurrent = await new TagUpdate(bucket, index).TryFinish();
        var mark = before;
        if (isCurrent && request.Changes.Count > 0)
        {
            var advanced = await new Upload(bucket, request.Changes, EditorOf(before), index.Count).Run();
            if (bucket.SyncRules.StoresMarkWithChanges()) mark = advanced;
            isCurrent = await new TagUpdate(bucket, index).TryFinish();
        }

        var now = bucket.Context.Now;
        if (mark.Revision != before.Revision || (now - mark.LastSync).Duration() >= LastSyncPrecision)
            await roster.Store(request.Device, mark with { LastSync = now });

        var ranges = isCurrent ? await new RangeComparison(bucket, index, MayWait).Answer(request.Ranges) : [];
        var knowsOutcomes = request.Mark is not null && request.Changes.Count == 0 && request.Revision == mark.Revision;
        var refusedCount = (int)(mark.RefusedCount - before.RefusedCount);
        return new DeviceReply(DeviceStatus.Ok, mark.Id, mark.Revision, epoch, knowsOutcomes ? null : mark.Outcomes, ranges)
        {
            AppliedCount = (int)(mark.Revision - before.Revision) - refusedCount,
            RefusedCount = refusedCount,
        };
    }
}
